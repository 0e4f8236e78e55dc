package io.tidemark.server.http;

import io.tidemark.record.Bytes;
import io.tidemark.server.lambda.HttpReply;
import io.tidemark.server.lambda.HttpRequest;
import io.tidemark.server.lambda.LambdaPayloadLimit;
import io.tidemark.server.lambda.PathAndQuery;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request and its response. The methods {@link #send}, {@link #sendEvents}, {@link #endEvents}, {@link #ended}
 * and {@link #cutOff} are thread-safe. All other methods run on the event loop of the connection.
 */
final class HttpExchange {
    /** Idle timeout of a connection while the client is sending a large request body. */
    private static final Duration MAX_STALL = Duration.ofSeconds(2);

    /** How long a client may continue to send its request after the server has rejected it. */
    private static final Duration MAX_DISCARD = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);

    private final Context context;
    private final HttpServerRequest request;
    private final HttpRequestDispatcher requests;
    private final RequestBodyMemoryLimiter largeBodies;
    private final HttpAccessSettings access;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Buffer body = Buffer.buffer();
    private boolean isLarge;
    private boolean isAnswered;

    HttpExchange(
            Context context,
            HttpServerRequest request,
            HttpRequestDispatcher requests,
            RequestBodyMemoryLimiter largeBodies,
            HttpAccessSettings access) {
        this.context = context;
        this.request = request;
        this.requests = requests;
        this.largeBodies = largeBodies;
        this.access = access;
    }

    /** Returns a future that completes when the client has received the response or has disconnected. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    void start() {
        request.response().closeHandler(closed -> ended.complete(null));
        request.exceptionHandler(lost -> ended.complete(null));
        request.handler(this::receive);
        request.endHandler(end -> received());
        Optional<HttpReply> rejection = RequestHeaderValidator.rejection(request, access);
        if (rejection.isPresent()) {
            reject(rejection.get());
        } else if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
    }

    private void receive(Buffer part) {
        if (isAnswered) {
            return;
        }
        body.appendBuffer(part);
        if (body.length() > LambdaPayloadLimit.LIMIT_BYTES) {
            reject(HttpReply.error(413, LambdaPayloadLimit.TOO_LARGE));
        } else if (!isLarge && body.length() > HttpRequestDispatcher.SMALL_BODY_BYTES) {
            isLarge = true;
            request.pause();
            largeBodies.acquire(() -> context.runOnContext(free -> receiveLargeBody()));
        }
    }

    private void receiveLargeBody() {
        CompletableFuture<?> unused = ended.whenComplete((done, failure) -> largeBodies.release());
        if (!ended.isDone()) {
            request.resume();
            closeIfStalled(body.length());
        }
    }

    private void closeIfStalled(int receivedBefore) {
        context.owner().setTimer(MAX_STALL.toMillis(), timer -> {
            if (request.isEnded() || ended.isDone()) {
                return;
            }
            if (body.length() == receivedBefore) {
                LOG.info("the client stalled while sending its request, client={}", request.remoteAddress());
                cutOff();
            } else {
                closeIfStalled(body.length());
            }
        });
    }

    private void received() {
        if (isAnswered) {
            return;
        }
        crossOrigin().preflight(request).ifPresentOrElse(this::write, () -> requests.handle(complete(), this));
    }

    private HttpRequest complete() {
        return new HttpRequest(
                request.method().name(),
                PathAndQuery.of(request.uri()),
                request.version() == HttpVersion.HTTP_1_0 ? "HTTP/1.0" : "HTTP/1.1",
                request.remoteAddress().hostAddress(),
                HttpRequest.lowerCased(request.headers()),
                Bytes.wrap(body.getBytes()));
    }

    /** Rejects a request before its body is complete. Ignores the rest of the body, and closes the connection. */
    private void reject(HttpReply reply) {
        write(reply.with("Connection", "close"));
        Runnable close = () -> request.connection().close();
        if (request.isEnded()) {
            CompletableFuture<?> unused = ended.thenRun(close);
        } else {
            request.endHandler(end -> close.run());
            context.owner().setTimer(MAX_DISCARD.toMillis(), timer -> close.run());
        }
    }

    /** Sends the response, unless the client has disconnected. */
    void send(HttpReply reply) {
        try {
            context.runOnContext(ready -> write(reply));
        } catch (RejectedExecutionException e) {
            LOG.debug("the server has stopped before the answer was ready", e);
            ended.complete(null);
        }
    }

    private void write(HttpReply reply) {
        HttpServerResponse response = request.response();
        if (isAnswered || response.closed()) {
            return;
        }
        isAnswered = true;
        response.setStatusCode(reply.status());
        reply.headers().forEach(response::putHeader);
        crossOrigin().addTo(request, response);
        boolean hasBody = !reply.body().isEmpty() && !request.method().equals(HttpMethod.HEAD);
        Buffer bytes = hasBody ? Buffer.buffer(reply.body().toByteArray()) : Buffer.buffer();
        report(reply.status(), bytes.length());
        response.end(bytes).onComplete(sent -> ended.complete(null));
    }

    private void report(int status, int sizeBytes) {
        long elapsedNanos = System.nanoTime() - startNanos;
        String path = PathAndQuery.of(request.uri()).rawPath();
        requests.metrics().add(request.method().name(), path, status, elapsedNanos);
        LOG.info(
                "{} {} status={} bytes={} ms={} client={}",
                request.method(),
                request.uri(),
                status,
                sizeBytes,
                elapsedNanos / 1_000_000,
                request.remoteAddress());
    }

    private CrossOriginHeaders crossOrigin() {
        return new CrossOriginHeaders(access.allowedOrigins());
    }

    /**
     * Sends the next part of an event stream. The first call begins the response.
     *
     * @return a future that completes when the part is sent; it never completes if the client has disconnected
     */
    CompletableFuture<Void> sendEvents(String events) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        context.runOnContext(ready -> writeEvents(events, sent));
        return sent;
    }

    private void writeEvents(String events, CompletableFuture<Void> sent) {
        HttpServerResponse response = request.response();
        if (response.closed()) {
            return;
        }
        if (!isAnswered) {
            isAnswered = true;
            response.setChunked(true).putHeader(HttpHeaders.CONTENT_TYPE, "text/event-stream");
            response.putHeader(HttpHeaders.CACHE_CONTROL, "no-cache");
            crossOrigin().addTo(request, response);
            report(200, 0);
        }
        response.write(events).onSuccess(done -> sent.complete(null));
    }

    /** Ends an event stream. */
    void endEvents() {
        context.runOnContext(ready -> request.response().end().onComplete(done -> ended.complete(null)));
    }

    /** Closes the connection, even if the request is not answered yet. */
    void cutOff() {
        context.runOnContext(now -> request.connection().close());
    }
}
