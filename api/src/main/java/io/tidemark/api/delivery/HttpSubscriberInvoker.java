package io.tidemark.api.delivery;

import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.HttpEntityWrapper;

/**
 * Invokes a subscriber function at an HTTP URL, for example in Lambda's runtime interface emulator. The request body is
 * the event, and the response body is the function's result. Thread-safe.
 *
 * <p>Each call has a new connection. If a used one ends without an answer, nobody can tell whether the function has
 * seen the event.
 */
public final class HttpSubscriberInvoker implements SubscriberInvoker, AutoCloseable {
    private static final int CONNECT_SECONDS = 5;

    /**
     * Python's servers let so many connections wait. Linux confirms further ones too, takes their request, and then resets
     * some. So with more calls than this, a reset means that the function was not called.
     */
    private static final int SMALL_BACKLOG = 5;

    /** Lambda has the same limit. The rest of a larger answer is not read. */
    private static final int MAX_ANSWER_BYTES = 6 << 20;

    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_HEADERS = 200;

    /** Statuses that no record is to blame for: the login, the address or the load is the cause. */
    private static final Set<Integer> NOT_CALLED = Set.of(401, 403, 404, 405, 429, 503);

    /** After a timeout, Lambda's runtime interface emulator answers with this text and status 200. */
    private static final String TIMED_OUT = "Task timed out after ";

    private static final Response STOPPING = new Response.Unavailable("the server is stopping", false);

    private final String clusterId;
    private final Duration timeout;
    private final Clock clock;
    private final Map<HttpPost, HttpHost> running = new ConcurrentHashMap<>();

    private Optional<CloseableHttpClient> http = Optional.empty();
    private volatile boolean closed;

    /** A request body that knows whether all of it has left this process. */
    private static final class Event extends HttpEntityWrapper {
        private boolean isSent;

        Event(byte[] json) {
            super(new ByteArrayEntity(json, null));
        }

        @Override
        public void writeTo(OutputStream connection) {
            try {
                super.writeTo(connection);
                connection.flush();
                isSent = true;
            } catch (IOException _) {
                // The server may have answered without reading all, for example with 413. So the client must go on.
            }
        }
    }

    /** @param timeout how long to wait for the subscriber function's response */
    public HttpSubscriberInvoker(String clusterId, Duration timeout, Clock clock) {
        this.clusterId = clusterId;
        this.timeout = timeout;
        this.clock = clock;
    }

    @Override
    public Response call(String function, List<DeliveredRecord> records) {
        Optional<FunctionUrl> url = FunctionUrl.parse(function);
        if (url.isEmpty()) {
            return new Response.Unavailable("the URL is not valid: " + UrlSecrets.hide(function), false);
        }
        Event event = new Event(LambdaKafkaEventCodec.event(clusterId, records).toByteArray());
        HttpPost request = request(url.get(), event);
        running.put(request, url.get().host());
        boolean wasCrowded = isCrowded(url.get());
        // The timeout of a socket ends neither a write nor an answer that trickles.
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        var _ = ended.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> request.cancel());
        boolean isAnswered = false;
        try {
            if (closed) {
                return STOPPING;
            }
            ClassicHttpResponse response = http().executeOpen(url.get().host(), request, null);
            isAnswered = true;
            Response reply = response(function, response, records);
            return reply instanceof Response.Failed failed ? UrlSecrets.hideIn(function, failed) : reply;
        } catch (IOException | RuntimeException e) {
            // A call that is cancelled while it takes its connection can throw anything.
            if (e instanceof RuntimeException unexpected && !request.isCancelled()) {
                throw unexpected;
            }
            if (closed) {
                return STOPPING;
            }
            boolean isReset = e instanceof SocketException && !request.isCancelled() && !isAnswered;
            boolean isTurnedAway = isReset && (wasCrowded || isCrowded(url.get()));
            return event.isSent && !isTurnedAway ? unanswered(request) : unsent(function, e);
        } finally {
            ended.complete(true);
            running.remove(request);
            // Closes the connection. To close the response would first read all of it.
            request.cancel();
        }
    }

    private boolean isCrowded(FunctionUrl url) {
        return running.values().stream().filter(url.host()::equals).count() > SMALL_BACKLOG;
    }

    private static HttpPost request(FunctionUrl url, Event event) {
        HttpPost request = new HttpPost("/");
        request.setPath(url.target());
        request.setEntity(event);
        request.setHeader("Content-Type", "application/json");
        request.setHeader("Accept-Encoding", "identity");
        request.setHeader("Connection", "close");
        url.login()
                .map(login ->
                        Base64.getEncoder().encodeToString(Bytes.utf8(login).toByteArray()))
                .ifPresent(login -> request.setHeader("Authorization", "Basic " + login));
        return request;
    }

    private static Response unsent(String function, Exception failure) {
        String url = UrlSecrets.hide(function);
        return new Response.Unavailable(
                failure instanceof SSLException
                        ? "no TLS connection to " + url + ": " + failure.getMessage()
                        : "cannot connect to " + url,
                false);
    }

    private Response unanswered(HttpPost request) {
        if (request.isCancelled()) {
            return new Response.Failed(Optional.empty(), "no response within " + timeout.toSeconds() + " seconds");
        }
        String error =
                "the connection was closed without a response; make the function return status 500 when it fails";
        return new Response.Failed(Optional.empty(), error, Set.of(), Map.of(), Set.of(), /* mayRun= */ true);
    }

    /** Cancels all running invocations, and rejects new ones. */
    @Override
    public void close() {
        closed = true;
        running.keySet().forEach(HttpPost::cancel);
    }

    private Response response(String function, ClassicHttpResponse response, List<DeliveredRecord> records)
            throws IOException {
        int status = response.getCode();
        byte[] body = response.getEntity() == null
                ? new byte[0]
                : response.getEntity().getContent().readNBytes(MAX_ANSWER_BYTES + 1);
        if (NOT_CALLED.contains(status)) {
            return refusal(function, response, body, records);
        }
        String head = "HTTP status " + status + redirect(response);
        for (Header encoding : response.getHeaders("Content-Encoding")) {
            if (body.length > 0 && !encoding.getValue().matches("(?i)(identity)?")) {
                return new Response.Failed(
                        Optional.empty(),
                        head + " with Content-Encoding " + encoding.getValue() + "; send the response uncompressed");
            }
        }
        if (body.length > MAX_ANSWER_BYTES) {
            return new Response.Failed(Optional.empty(), "the response is larger than 6 MiB");
        }
        // Look for an error in the body. When a function fails, Lambda's runtime interface emulator still returns 200,
        // with no error header.
        Optional<String> error = LambdaKafkaEventCodec.error(body);
        String text = LambdaKafkaEventCodec.shown(body).strip();
        if (status / 100 != 2 || error.isPresent() || text.startsWith(TIMED_OUT)) {
            return new Response.Failed(Optional.empty(), error.orElse(head + (text.isEmpty() ? "" : ": " + text)));
        }
        return LambdaKafkaEventCodec.pause(function, body, records, clock.instant())
                .orElseGet(() -> LambdaKafkaEventCodec.response(body, records));
    }

    private Response refusal(
            String function, ClassicHttpResponse response, byte[] body, List<DeliveredRecord> records) {
        int status = response.getCode();
        Duration pause = RetryAfter.of(status, name -> header(response, name), clock.instant());
        String head = "HTTP status " + status;
        Optional<Response> partly = status == 429 || status == 503
                ? LambdaKafkaEventCodec.partlyHandled(function, head, pause, body, records)
                : Optional.empty();
        // Many web frameworks answer 404 if a record names something that does not exist.
        return partly.orElseGet(
                () -> new Response.Unavailable("the function was not called: " + head, false, pause, status == 404));
    }

    /** Names the target of a redirect, without its login, query and fragment. */
    private static String redirect(ClassicHttpResponse response) {
        if (response.getCode() / 100 != 3) {
            return "";
        }
        return header(response, "Location")
                .map(target -> " to " + target.replaceFirst("//[^/]*@", "//").split("[?#]", 2)[0])
                .orElse("");
    }

    private static Optional<String> header(ClassicHttpResponse response, String name) {
        return Optional.ofNullable(response.getFirstHeader(name)).map(Header::getValue);
    }

    /** Returns the HTTP client. Creates it at the first delivery, because it would slow down the server's start. */
    private synchronized CloseableHttpClient http() {
        if (http.isEmpty()) {
            http = Optional.of(HttpClients.custom()
                    .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                            .setTlsSocketStrategy(DefaultClientTlsStrategy.createDefault())
                            .setMaxConnTotal(Integer.MAX_VALUE)
                            .setMaxConnPerRoute(Integer.MAX_VALUE)
                            .setDefaultConnectionConfig(ConnectionConfig.custom()
                                    .setConnectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                                    .setSocketTimeout(0, TimeUnit.SECONDS)
                                    .build())
                            .setDefaultTlsConfig(TlsConfig.custom()
                                    .setHandshakeTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                                    .build())
                            .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
                                    .http1Config(Http1Config.custom()
                                            .setMaxLineLength(MAX_HEADER_BYTES)
                                            .setMaxHeaderCount(MAX_HEADERS)
                                            .build())
                                    .build())
                            .build())
                    .setConnectionReuseStrategy((_, _, _) -> false)
                    .setRoutePlanner(new SystemDefaultRoutePlanner(null))
                    .setDefaultRequestConfig(RequestConfig.custom()
                            .setAuthenticationEnabled(false)
                            .setProtocolUpgradeEnabled(false)
                            .build())
                    .setUserAgent("tidemark")
                    .disableCookieManagement()
                    .disableAutomaticRetries()
                    .disableRedirectHandling()
                    .disableContentCompression()
                    .build());
        }
        return http.get();
    }
}
