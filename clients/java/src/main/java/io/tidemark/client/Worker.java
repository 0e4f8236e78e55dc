package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Works on a queue: receives what free handlers can begin, renews the locks, and acknowledges. One thread makes all
 * requests, and owns all fields. Handlers report to it through {@code outcomes}.
 */
final class Worker {
    // The limits of one request.
    private static final int MAX_RECORDS = 500;
    private static final int MAX_LOCKS = 20;

    private static final long SHORTEST_TIMEOUT_MS = 2000;
    private static final int FAILURES_BEFORE_PAUSE = 3;
    private static final long FIRST_PAUSE_MS = 250;
    private static final long LONGEST_PAUSE_MS = 10_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final Queue queue;
    private final RecordHandler handler;
    private final int concurrency;
    private final long lockMs;
    private final long maxWaitMs;
    private final long startNanos = System.nanoTime();
    /** An empty entry only wakes the thread. */
    private final BlockingQueue<Optional<Outcome>> outcomes = new LinkedBlockingQueue<>();
    /** The lock of each running handler. */
    private final List<String> running = new ArrayList<>();

    private final Map<String, Long> renewAtMs = new HashMap<>();
    private final List<Outcome> unsent = new ArrayList<>();
    private long receiveAtMs;
    private long slowUntilMs;
    private long outageUntilMs;
    private int failures;
    private boolean mayCreate = true;
    private boolean sendsReasons = true;
    private boolean wasInterrupted;
    private Optional<TidemarkException> fatal = Optional.empty();

    private record Outcome(String lock, long offset, String type, Optional<String> reason) {}

    Worker(Queue queue, RecordHandler handler, int concurrency, Duration lockTime, Duration maxWait) {
        this.queue = queue;
        this.handler = handler;
        this.concurrency = concurrency;
        this.lockMs = lockTime.toMillis();
        this.maxWaitMs = maxWait.toMillis();
    }

    void wakeUp() {
        outcomes.add(Optional.empty());
    }

    void run() {
        ExecutorService threads =
                Executors.newFixedThreadPool(concurrency, task -> new Thread(task, "tidemark-worker"));
        try {
            while (!isEnding() || !running.isEmpty() || !unsent.isEmpty()) {
                collect(nextRequestAtMs() - nowMs());
                if (nextRequestAtMs() <= nowMs()) {
                    request().forEach(delivery -> threads.execute(() -> outcomes.add(Optional.of(handle(delivery)))));
                }
            }
        } finally {
            threads.shutdown();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        fatal.ifPresent(error -> {
            throw error;
        });
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private boolean isEnding() {
        return queue.isStopped() || wasInterrupted || fatal.isPresent();
    }

    private int free() {
        int free = isEnding() ? 0 : Math.min(MAX_RECORDS, concurrency - running.size());
        return slowUntilMs > 0 ? Math.min(free, 1) : free;
    }

    private long nextRequestAtMs() {
        long receiveMs = free() > 0 ? Math.max(receiveAtMs, slowUntilMs) : NEVER;
        return Math.max(
                outageUntilMs, unsent.isEmpty() ? renewAtMs.values().stream().reduce(receiveMs, Math::min) : 0);
    }

    /** Takes the outcomes of handlers. Waits for the first one, or for a stop. */
    private void collect(long waitMs) {
        try {
            for (Optional<Outcome> next = outcomes.poll(waitMs, TimeUnit.MILLISECONDS);
                    next != null;
                    next = outcomes.poll()) {
                next.ifPresent(this::note);
            }
        } catch (InterruptedException e) {
            // The flag is set again at the end. Before that, it would end the retries of the last acknowledgements.
            wasInterrupted = true;
        }
    }

    private void note(Outcome outcome) {
        unsent.add(outcome);
        running.remove(outcome.lock());
        if (!running.contains(outcome.lock())) {
            renewAtMs.remove(outcome.lock());
        }
        // While everything fails, the fault is probably not in the records. Each further try would use up a delivery.
        failures = outcome.type().equals("RELEASE") ? failures + 1 : 0;
        int excess = failures - Math.max(FAILURES_BEFORE_PAUSE, concurrency);
        slowUntilMs = excess < 0 ? 0 : nowMs() + Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS << Math.min(excess, 10));
    }

    /** Sends what is due, and returns the records that it has received. */
    private List<JsonNode> request() {
        long beganMs = nowMs();
        List<String> renewed = renewAtMs.entrySet().stream()
                .filter(lock -> lock.getValue() <= beganMs + lockMs / 6)
                .map(Map.Entry::getKey)
                .limit(MAX_LOCKS)
                .toList();
        List<String> locks = Stream.concat(renewed.stream(), unsent.stream().map(Outcome::lock))
                .distinct()
                .limit(MAX_LOCKS)
                .toList();
        List<Outcome> sent = unsent.stream()
                .filter(outcome -> locks.contains(outcome.lock()))
                .limit(MAX_RECORDS - MAX_LOCKS)
                .toList();
        ObjectNode request = acknowledgements(renewed, sent);
        int limit = free();
        boolean receives = limit > 0 && beganMs >= slowUntilMs && (!sent.isEmpty() || beganMs >= receiveAtMs);
        long waitMs = receives && running.isEmpty() && sent.size() == unsent.size() ? maxWaitMs : 0;
        if (receives) {
            Json.withFormats(request).put("limit", limit).put("max_wait_ms", waitMs);
        }
        // While handlers run, a request that hangs must leave time to renew their locks.
        Optional<Duration> time = running.isEmpty()
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(SHORTEST_TIMEOUT_MS, lockMs / 3)));
        JsonNode answer;
        try {
            answer = waitMs > 0
                    ? queue.poll(request, waitMs)
                    : queue.post(receives ? "/deliveries:receive" : "/deliveries:acknowledge", request, time);
        } catch (TidemarkException e) {
            wasInterrupted |= Thread.interrupted();
            if (!(waitMs > 0 && e.isOutage() && isEnding())) {
                recover(e, renewed);
            }
            return List.of();
        }
        mayCreate = false;
        unsent.removeAll(sent);
        if (answer.path("results")
                .valueStream()
                .limit(renewed.size())
                .anyMatch(result -> result.asText().equals("LOCK_LOST"))) {
            Api.LOG.log(
                    Level.WARNING,
                    "A lock has ended while its handler ran, so another worker may handle the same record.");
        }
        List<JsonNode> deliveries = answer.path("data").valueStream().toList();
        List<String> received = deliveries.stream()
                .map(delivery -> delivery.path("lock").asText())
                .toList();
        running.addAll(received);
        Stream.concat(renewed.stream(), received.stream()).forEach(lock -> renewAtMs.put(lock, beganMs + lockMs / 3));
        if (receives) {
            receiveAtMs = nowMs() + answer.path("retry_after_ms").asLong();
        }
        return deliveries;
    }

    private ObjectNode acknowledgements(List<String> renewed, List<Outcome> finished) {
        ObjectNode request = Json.object().put("lock_ms", lockMs);
        ArrayNode all = request.putArray("acknowledgements");
        renewed.forEach(lock -> all.addObject().put("lock", lock).put("type", "RENEW"));
        for (Outcome outcome : finished) {
            ObjectNode entry = all.addObject().put("lock", outcome.lock()).put("type", outcome.type());
            entry.putArray("offsets").add(outcome.offset());
            outcome.reason().filter(any -> sendsReasons).ifPresent(reason -> entry.put("reason", reason));
        }
        return request;
    }

    private void recover(TidemarkException error, List<String> renewed) {
        boolean mayGoOn = !running.isEmpty() || !(mayCreate || isEnding());
        if (sendsReasons && error.lacksField("reason")) {
            sendsReasons = false;
        } else if (mayCreate && error.is("RESOURCE_NOT_FOUND")) {
            mayCreate = false;
            queue.create();
        } else if (error.isOutage() && mayGoOn) {
            Api.LOG.log(Level.WARNING, "The worker goes on after this error: " + error.reason());
            outageUntilMs = nowMs() + (running.isEmpty() ? Api.OUTAGE_PAUSE.toMillis() : FIRST_PAUSE_MS);
        } else {
            // The records that cannot be acknowledged come again when their locks end.
            fatal = fatal.or(() -> Optional.of(error));
            unsent.clear();
            renewed.forEach(lock -> renewAtMs.put(lock, NEVER));
        }
    }

    private Outcome handle(JsonNode delivery) {
        TopicRecord record = queue.record(delivery);
        String lock = delivery.path("lock").asText();
        try {
            if (delivery.has("too_large")) {
                throw new RejectException("The record is too large for HTTP.");
            }
            handler.handle(record);
            return new Outcome(lock, record.offset(), "ACCEPT", Optional.empty());
        } catch (Throwable failure) {
            // Also after an Error: without an outcome, the lock would be renewed for ever.
            String type = failure instanceof RejectException ? "REJECT" : "RELEASE";
            return new Outcome(lock, record.offset(), type, Optional.of(Handlers.report(record, failure)));
        }
    }
}
