package io.tidemark.client.transport;

import io.tidemark.client.transport.HttpTransport.Response;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Sends a request again if it had no effect, or if it may be repeated and its outcome is unknown. Thread-safe. */
public final class Retrier {
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
    private static final Duration SHORTEST_ATTEMPT = Duration.ofMillis(200);
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

    /** A write on condition has met an open transaction, or a busy partition. */
    private static final Pattern NOTHING_STORED = Pattern.compile("\"error_code\":\\s*5030[12]\\b");

    private final HttpTransport http;
    private final Credentials credentials;
    private final Patience patience;
    private volatile boolean hasAnswered;

    /**
     * @param attemptsBeforeContact the limit while the URL has never answered, and so is probably wrong
     * @param repeatsCrashes whether status 500 of a gateway, and an exception of the credentials, count as temporary
     */
    public record Patience(
            int attempts,
            int attemptsBeforeContact,
            Duration attemptTime,
            Duration firstPause,
            boolean repeatsCrashes) {}

    /** @param isAbandoned for a long poll; another thread asks it each second, and true ends the request */
    @SuppressWarnings("ArrayRecordComponent") // a batch of records is too large to copy
    public record Request(
            String method,
            URI uri,
            Map<String, String> headers,
            byte[] body,
            boolean isRepeatable,
            Optional<BooleanSupplier> isAbandoned) {
        public Request(String method, URI uri, Map<String, String> headers, byte[] body, boolean isRepeatable) {
            this(method, uri, headers, body, isRepeatable, Optional.empty());
        }

        private boolean isWanted() {
            return isAbandoned.filter(BooleanSupplier::getAsBoolean).isEmpty();
        }
    }

    /**
     * How the last attempt has ended: with an answer of any status, or else with a problem.
     *
     * @param problem an {@link IOException} of the connection, or what the credentials have thrown
     * @param isTemporary whether the same request could succeed later
     * @param mayHaveApplied whether any attempt of a failed request may have had an effect
     */
    public record Outcome(
            Optional<Response> response, Optional<Exception> problem, boolean isTemporary, boolean mayHaveApplied) {}

    public Retrier(HttpTransport http, Credentials credentials, Patience patience) {
        this.http = http;
        this.credentials = credentials;
        this.patience = patience;
    }

    /** Returns a retrier with the same connections. */
    public Retrier with(Patience other, boolean hasAnswered) {
        Retrier copy = new Retrier(http, credentials, other);
        copy.hasAnswered = hasAnswered;
        return copy;
    }

    /** Returns a retrier that leaves all repetitions to its caller. */
    public Retrier once() {
        Patience none = new Patience(1, 1, patience.attemptTime(), patience.firstPause(), /* repeatsCrashes= */ true);
        return with(none, /* hasAnswered= */ true);
    }

    public boolean hasAnswered() {
        return hasAnswered;
    }

    /** Ends after the time, and also if the thread is interrupted. */
    public Outcome send(Request request, Duration time) {
        return send(request, time, _ -> false);
    }

    /** @param isLast whether to return this answer, although its status is temporary */
    public Outcome send(Request request, Duration time, Predicate<Response> isLast) {
        long endNanos = System.nanoTime() + time.toNanos();
        boolean mayHaveApplied = false;
        boolean hasRenewed = false;
        for (int attempt = 1; ; attempt++) {
            Outcome last = sendOnce(request, Duration.ofNanos(endNanos - System.nanoTime()));
            mayHaveApplied |= last.mayHaveApplied();
            // A token can expire on its way, and its function then gives a new one.
            if (!hasRenewed
                    && credentials.canRenew()
                    && last.response()
                            .filter(response -> response.status() == 401)
                            .isPresent()) {
                hasRenewed = true;
                continue;
            }
            long pauseNanos = pause(attempt)
                    .plus(last.response().map(Response::retryAfter).orElse(Duration.ZERO))
                    .toNanos();
            if (last.isTemporary()
                    && request.isWanted()
                    && last.response().filter(isLast).isEmpty()
                    && (request.isRepeatable() || !mayHaveApplied)
                    && attempt < (hasAnswered ? patience.attempts() : patience.attemptsBeforeContact())
                    && hasTimeToRetry(pauseNanos, endNanos)) {
                LockSupport.parkNanos(pauseNanos);
                if (!Thread.currentThread().isInterrupted()) {
                    continue;
                }
            }
            return new Outcome(last.response(), last.problem(), last.isTemporary(), mayHaveApplied);
        }
    }

    /** An attempt just before the end would time out, and its error would hide the real cause. */
    static boolean hasTimeToRetry(long pauseNanos, long endNanos) {
        return pauseNanos < endNanos - System.nanoTime() - SHORTEST_ATTEMPT.toNanos();
    }

    /** Returns a time that doubles with each attempt, with jitter. */
    public Duration pause(int attempt) {
        long nanos = Math.min(LONGEST_PAUSE.toNanos(), patience.firstPause().toNanos() << Math.min(attempt - 1, 10));
        return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    }

    public Outcome sendOnce(Request request, Duration time) {
        Map<String, String> login;
        try {
            login = credentials.headersFor(request.method(), request.uri(), request.body());
        } catch (RuntimeException e) {
            return new Outcome(Optional.empty(), Optional.of(e), patience.repeatsCrashes(), false);
        }
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.putAll(login);
        try {
            Duration limit = time.compareTo(patience.attemptTime()) < 0 ? time : patience.attemptTime();
            Response response =
                    http.send(request.method(), request.uri(), headers, request.body(), limit, request.isAbandoned());
            hasAnswered = true;
            return response.isSuccess()
                    ? new Outcome(Optional.of(response), Optional.empty(), false, false)
                    : refused(request, response, login);
        } catch (IOException e) {
            boolean isHandshake = e instanceof SSLException && !hasAnswered;
            return new Outcome(
                    Optional.empty(), Optional.of(e), !isHandshake, !isHandshake && !(e instanceof ConnectException));
        }
    }

    private Outcome refused(Request request, Response response, Map<String, String> login) {
        // A gateway can repeat the request's headers in its message.
        String text = new String(response.body(), StandardCharsets.UTF_8);
        for (String name : Set.of("Authorization", "X-Amz-Security-Token")) {
            String secret = login.get(name);
            if (secret != null) {
                text = text.replace(secret.substring(secret.lastIndexOf(' ') + 1), "…");
            }
        }
        int status = response.status();
        boolean isOwn = text.contains("\"error_code\"");
        // An API of release 0.12.0 can store a part of a request with an idempotency key, and then respond with 503.
        boolean mayBePartial =
                request.isRepeatable() && !NOTHING_STORED.matcher(text).find();
        // A gateway also answers 503 when it stops waiting for a function that goes on.
        return new Outcome(
                Optional.of(new Response(
                        status,
                        text.getBytes(StandardCharsets.UTF_8),
                        response.user(),
                        response.retryAfter(),
                        response.blamesClock())),
                Optional.empty(),
                TEMPORARY.contains(status) || (status == 500 && !isOwn && patience.repeatsCrashes()),
                status >= 500 && (status != 503 || !isOwn || mayBePartial));
    }
}
