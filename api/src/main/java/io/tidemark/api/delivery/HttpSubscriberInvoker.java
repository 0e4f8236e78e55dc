package io.tidemark.api.delivery;

import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Invokes a subscriber function at an HTTP URL, for example in Lambda's runtime interface emulator. The request body is
 * the event, and the response body is the function's result. Thread-safe.
 */
public final class HttpSubscriberInvoker implements SubscriberInvoker, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Lambda has the same limit. The rest of a larger answer is not kept. */
    private static final int MAX_ANSWER_BYTES = 6 << 20;

    /** Statuses that no record is to blame for: the login, the address or the load is the cause. */
    private static final Set<Integer> NOT_CALLED = Set.of(401, 403, 404, 405, 429, 503);

    /** After a timeout, Lambda's runtime interface emulator answers with this text and status 200. */
    private static final String TIMED_OUT = "Task timed out after ";

    private static final Answer STOPPING = new Answer.Unavailable("the server is stopping", false);

    private final String clusterId;
    private final Duration timeout;
    /** Actions that {@link #close} runs to cancel the HTTP calls in progress, one for each call. */
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();

    private Optional<HttpClient> http = Optional.empty();
    private volatile boolean closed;

    /** @param timeout how long to wait for the subscriber function's response */
    public HttpSubscriberInvoker(String clusterId, Duration timeout) {
        this.clusterId = clusterId;
        this.timeout = timeout;
    }

    @Override
    public Answer call(String function, List<DeliveredRecord> records) {
        if (closed) {
            return STOPPING;
        }
        byte[] event = LambdaKafkaEventCodec.event(clusterId, records).toByteArray();
        HttpRequest request = request(URI.create(function), event);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> call = http().sendAsync(
                        request,
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(
                                part -> part.filter(bytes -> body.size() <= MAX_ANSWER_BYTES)
                                        .ifPresent(body::writeBytes)));
        Runnable cancellation = () -> call.cancel(true);
        cancellations.add(cancellation);
        try {
            // close() may have run before this call was registered. Then cancel the call here.
            if (closed) {
                cancellation.run();
            }
            // The timeout of HttpRequest covers only the wait for the response headers. The timeout of get() also
            // covers the response body.
            Answer answer = answer(
                    call.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode(), body.toByteArray(), records);
            // The error goes into dead letters and the log, whose readers may not see all of the URL.
            return answer instanceof Answer.Failed failed
                    ? new Answer.Failed(
                            failed.firstFailed(), UrlSecrets.hideInError(function, failed.error()), failed.onlyFailed())
                    : answer;
        } catch (TimeoutException e) {
            call.cancel(true);
            return failed(function, new HttpTimeoutException("the answer is incomplete"));
        } catch (InterruptedException e) {
            call.cancel(true);
            Thread.currentThread().interrupt();
            return STOPPING;
        } catch (CancellationException e) {
            return STOPPING;
        } catch (ExecutionException e) {
            // A cancelled call can also end with an I/O error. That is not a failure of the function.
            return closed ? STOPPING : failed(function, e.getCause());
        } finally {
            cancellations.remove(cancellation);
        }
    }

    private HttpRequest request(URI function, byte[] event) {
        HttpRequest.Builder request = HttpRequest.newBuilder(function)
                .timeout(timeout)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(event));
        String login = function.getUserInfo();
        if (login != null) {
            byte[] userAndPassword = (login.contains(":") ? login : login + ":").getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(userAndPassword));
        }
        return request.build();
    }

    Answer failed(String function, @Nullable Throwable failure) {
        // The client sometimes wraps the reason in a plain IOException.
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
                return new Answer.Unavailable("cannot connect to " + UrlSecrets.hide(function), false);
            }
            if (cause instanceof SSLException) {
                return new Answer.Unavailable(
                        "no TLS connection to " + UrlSecrets.hide(function) + ": " + cause.getMessage(), false);
            }
        }
        String reason = failure instanceof HttpTimeoutException
                ? "no answer within " + timeout.toSeconds() + " seconds"
                : "the connection ended without an answer";
        return new Answer.Failed(Optional.empty(), reason);
    }

    /** Cancels all running invocations, and rejects new ones. */
    @Override
    public void close() {
        closed = true;
        cancellations.forEach(Runnable::run);
    }

    private static Answer answer(int status, byte[] body, List<DeliveredRecord> records) {
        if (NOT_CALLED.contains(status)) {
            return new Answer.Unavailable("the function was not called: HTTP status " + status, false);
        }
        if (body.length > MAX_ANSWER_BYTES) {
            return new Answer.Failed(Optional.empty(), "the answer is larger than 6 MiB");
        }
        // Look for an error in the body. When a function fails, Lambda's runtime interface emulator still returns 200,
        // with no error header.
        Optional<String> error = LambdaKafkaEventCodec.error(body);
        String text = LambdaKafkaEventCodec.shown(body).strip();
        if (status / 100 != 2 || error.isPresent() || text.startsWith(TIMED_OUT)) {
            return new Answer.Failed(
                    Optional.empty(), error.orElse("HTTP status " + status + (text.isEmpty() ? "" : ": " + text)));
        }
        return LambdaKafkaEventCodec.answer(body, records);
    }

    /** Returns the HTTP client. Creates it at the first delivery, because it would slow down the server's start. */
    private synchronized HttpClient http() {
        if (http.isEmpty()) {
            http = Optional.of(HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build());
        }
        return http.get();
    }
}
