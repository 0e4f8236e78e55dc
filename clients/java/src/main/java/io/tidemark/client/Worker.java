package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.wire.AcknowledgementBatch;
import io.tidemark.wire.AcknowledgementData;
import io.tidemark.wire.AcknowledgementResult;
import io.tidemark.wire.DeliveryList;
import io.tidemark.wire.DeliveryQuery;
import io.tidemark.wire.Format;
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
import java.util.concurrent.atomic.AtomicReference;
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
    /** A handler can ignore its interrupt. With so many that hang, the worker takes no further records. */
    private static final int MAX_HANGING = 100;

    private static final long NEVER = Long.MAX_VALUE;

    private final Queue queue;
    private final RecordHandler handler;
    private final int concurrency;
    private final long lockMs;
    private final long maxWaitMs;
    private final Optional<Long> limitMs;
    private final long startNanos = System.nanoTime();
    /** An empty entry only wakes the thread. */
    private final BlockingQueue<Optional<Outcome>> outcomes = new LinkedBlockingQueue<>();

    private final ExecutorService threads = Executors.newCachedThreadPool(this::newThread);
    /** The oldest comes first. */
    private final List<Call> running = new ArrayList<>();

    private final Map<String, Long> renewAtMs = new HashMap<>();
    private final List<Outcome> unsent = new ArrayList<>();
    private long receiveAtMs;
    private long slowUntilMs;
    private long outageUntilMs;
    private int failures;
    private int hanging;
    private boolean mayCreate = true;
    private boolean wasInterrupted;
    private Optional<TidemarkException> fatal = Optional.empty();

    /** @param thread empty before and after the handler runs */
    private record Call(String lock, TopicRecord record, long giveUpAtMs, AtomicReference<Optional<Thread>> thread) {}

    private record Outcome(Call call, AcknowledgementData.Type type, Optional<String> reason) {
        String lock() {
            return call.lock();
        }
    }

    Worker(
            Queue queue,
            RecordHandler handler,
            int concurrency,
            Duration lockTime,
            Duration maxWait,
            Optional<Duration> limit) {
        this.queue = queue;
        this.handler = handler;
        this.concurrency = concurrency;
        this.lockMs = lockTime.toMillis();
        this.maxWaitMs = maxWait.toMillis();
        this.limitMs = limit.map(Duration::toMillis);
    }

    void wakeUp() {
        outcomes.add(Optional.empty());
    }

    void run() {
        try {
            while (!isEnding() || !running.isEmpty() || !unsent.isEmpty()) {
                collect(Math.min(
                                nextRequestAtMs(),
                                running.isEmpty() ? NEVER : running.get(0).giveUpAtMs())
                        - nowMs());
                giveUpLateHandlers();
                if (nextRequestAtMs() <= nowMs()) {
                    request();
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

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "tidemark-worker");
        // One that hangs must not keep the process.
        thread.setDaemon(thread.isDaemon() || limitMs.isPresent());
        return thread;
    }

    private void giveUpLateHandlers() {
        while (!running.isEmpty() && running.get(0).giveUpAtMs() <= nowMs()) {
            Call late = running.get(0);
            letGo(late);
            Api.LOG.log(
                    Level.WARNING,
                    "The handler for " + late.record().position() + " has run for more than " + limitMs.orElseThrow()
                            + " ms. Its lock is no longer renewed.");
            synchronized (late.thread()) {
                late.thread().get().ifPresent(Thread::interrupt);
            }
            hanging++;
            if (hanging == MAX_HANGING) {
                Api.LOG.log(
                        Level.WARNING,
                        MAX_HANGING
                                + " handlers are hanging. The worker receives no records until one of them returns.");
            }
        }
    }

    /** Returns false if the worker has let go of the call before. */
    private boolean letGo(Call call) {
        boolean wasRunning = running.remove(call);
        if (running.stream().noneMatch(other -> other.lock().equals(call.lock()))) {
            renewAtMs.remove(call.lock());
        }
        return wasRunning;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private boolean isEnding() {
        return queue.isStopped() || wasInterrupted || fatal.isPresent();
    }

    private int free() {
        int free = isEnding() || hanging >= MAX_HANGING ? 0 : Math.min(MAX_RECORDS, concurrency - running.size());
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
        } catch (InterruptedException _) {
            // The flag is set again at the end. Before that, it would end the retries of the last acknowledgements.
            wasInterrupted = true;
        }
    }

    private void note(Outcome outcome) {
        boolean isLate = !letGo(outcome.call());
        if (isLate) {
            hanging--;
        }
        // A handler that catches its interrupt returns without its work.
        unsent.add(
                isLate && outcome.type() == AcknowledgementData.Type.ACCEPT
                        ? new Outcome(
                                outcome.call(),
                                AcknowledgementData.Type.RELEASE,
                                Optional.of("The handler was interrupted, because it timed out."))
                        : outcome);
        // While everything fails, the fault is probably not in the records. Each further try would use up a delivery.
        failures = outcome.type() == AcknowledgementData.Type.RELEASE ? failures + 1 : 0;
        int excess = failures - Math.max(FAILURES_BEFORE_PAUSE, concurrency);
        slowUntilMs = excess < 0 ? 0 : nowMs() + Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS << Math.min(excess, 10));
    }

    /** Sends what is due, and begins to handle the records that it has received. */
    private void request() {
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
        List<AcknowledgementData> acknowledgements = acknowledgements(renewed, sent);
        int limit = free();
        boolean receives = limit > 0 && beganMs >= slowUntilMs && (!sent.isEmpty() || beganMs >= receiveAtMs);
        long waitMs = receives && running.isEmpty() && sent.size() == unsent.size() ? maxWaitMs : 0;

        // While handlers run, a request that hangs must leave time to renew their locks.
        Optional<Duration> time = running.isEmpty()
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(SHORTEST_TIMEOUT_MS, lockMs / 3)));
        DeliveryList answer;
        try {
            answer = receives ? receive(acknowledgements, limit, waitMs, time) : acknowledge(acknowledgements, time);
        } catch (TidemarkException e) {
            wasInterrupted |= Thread.interrupted();
            if (!(waitMs > 0 && e.isOutage() && isEnding())) {
                recover(e, renewed);
            }
            return;
        }
        mayCreate = false;
        if (answer.retryBackoffUnset()) {
            Warnings.ofUnsetWait(queue.group());
        }
        unsent.removeAll(sent);
        if (answer.results().stream().limit(renewed.size()).anyMatch(AcknowledgementResult.LOCK_LOST::equals)) {
            Api.LOG.log(
                    Level.WARNING,
                    "A lock expired while its handler was running, so another worker may handle" + " the same record.");
        }
        renewed.forEach(lock -> renewAtMs.put(lock, beganMs + lockMs / 3));
        long giveUpAtMs = limitMs.map(ms -> nowMs() + ms).orElse(NEVER);
        for (JsonNode delivery : answer.data()) {
            Call call = new Call(
                    delivery.path("lock").asText(),
                    queue.record(delivery),
                    giveUpAtMs,
                    new AtomicReference<>(Optional.empty()));
            running.add(call);
            renewAtMs.put(call.lock(), beganMs + lockMs / 3);
            threads.execute(() -> outcomes.add(Optional.of(handle(call, delivery.has("too_large")))));
        }
        if (receives) {
            receiveAtMs = nowMs() + answer.retryAfterMs();
        }
    }

    /** Text comes as it is, and all else as base64. So the stored bytes are known, and records with a schema are decoded. */
    private DeliveryList receive(
            List<AcknowledgementData> acknowledgements, int limit, long waitMs, Optional<Duration> time) {
        Optional<Format> format = Optional.of(Format.STRING);
        return queue.receive(
                new DeliveryQuery(
                        acknowledgements, Optional.of(lockMs), Optional.of(limit), Optional.of(waitMs), format, format),
                time);
    }

    /** Returns the results in the form of a receive that has found no records. */
    private DeliveryList acknowledge(List<AcknowledgementData> acknowledgements, Optional<Duration> time) {
        List<AcknowledgementResult> results =
                queue.acknowledge(new AcknowledgementBatch(acknowledgements, Optional.of(lockMs)), time);
        return new DeliveryList(results, 0, /* full= */ false, /* retryBackoffUnset= */ false, List.of());
    }

    private static List<AcknowledgementData> acknowledgements(List<String> renewed, List<Outcome> finished) {
        List<AcknowledgementData> all = new ArrayList<>();
        renewed.forEach(lock -> all.add(
                new AcknowledgementData(lock, AcknowledgementData.Type.RENEW, Optional.empty(), Optional.empty())));
        for (Outcome outcome : finished) {
            List<Long> offsets = List.of(outcome.call().record().offset());
            all.add(new AcknowledgementData(outcome.lock(), outcome.type(), Optional.of(offsets), outcome.reason()));
        }
        return all;
    }

    private void recover(TidemarkException error, List<String> renewed) {
        boolean mayGoOn = !running.isEmpty() || !(mayCreate || isEnding());
        if (mayCreate && error.is("RESOURCE_NOT_FOUND")) {
            mayCreate = false;
            queue.create();
        } else if (error.isOutage() && mayGoOn) {
            Api.LOG.log(Level.WARNING, "The worker continues after this error: " + error.reason());
            outageUntilMs = nowMs() + (running.isEmpty() ? Api.OUTAGE_PAUSE.toMillis() : FIRST_PAUSE_MS);
        } else {
            // The records that cannot be acknowledged come again when their locks end.
            fatal = fatal.or(() -> Optional.of(error));
            unsent.clear();
            renewed.forEach(lock -> renewAtMs.put(lock, NEVER));
        }
    }

    private Outcome handle(Call call, boolean isTooLarge) {
        call.thread().set(Optional.of(Thread.currentThread()));
        try {
            if (isTooLarge) {
                throw new RejectException("The record is too large for HTTP.");
            }
            handler.handle(call.record());
            return new Outcome(call, AcknowledgementData.Type.ACCEPT, Optional.empty());
        } catch (Throwable failure) {
            // Also after an Error: without an outcome, the lock would be renewed for ever.
            AcknowledgementData.Type type = failure instanceof RejectException
                    ? AcknowledgementData.Type.REJECT
                    : AcknowledgementData.Type.RELEASE;
            return new Outcome(call, type, Optional.of(Handlers.report(call.record(), failure)));
        } finally {
            // An interrupt for this call must not reach the thread's next one.
            synchronized (call.thread()) {
                call.thread().set(Optional.empty());
            }
        }
    }
}
