package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.LruCache;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.produce.pacing.ClientPace;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.produce.pacing.FlushSchedule;
import io.tidemark.produce.pacing.Sender;
import io.tidemark.produce.pacing.Timing;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.transaction.CommitMarkerQueue;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.TransactionCoordinator;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Appends the requests of Kafka connections. It validates and queues them in their order, and runs the flushes when
 * {@link FlushSchedule} says so. A waiting request holds no thread. Thread-safe.
 */
public final class IntervalWriter {
    /** Without an interval, a client's requests wait at most this long for the others that it usually sends with them. */
    static final Duration GATHER_TIME = Duration.ofMillis(3);

    /** A write of the group coordinator blocks the heartbeats of its groups. So a cap delays it only this long. */
    private static final Duration MAX_OWN_WAIT = Duration.ofSeconds(1);

    private static final int MAX_IDLE_CONNECTIONS = 2_000;

    /** A quarter of the threads that a server has for appends. */
    private static final int MAX_LONG_REQUESTS = 64;

    private final CpuLimit cpu = new CpuLimit(MAX_LONG_REQUESTS);
    private final BatchProduceService append;
    private final FlushQueue queue;
    private final CommitMarkerQueue markers;
    private final Timing timing;
    private final Scheduler scheduler;
    private final AvoidableWrites avoidable;

    // All fields below, and the state of the connections, are guarded by this.
    private final FlushSchedule schedule;
    private final Map<String, Connection> busy = new HashMap<>();
    private final LruCache<String, Connection> idle = new LruCache<>(MAX_IDLE_CONNECTIONS);
    private final Set<Received> unanswered = new HashSet<>();

    private record Received(
            Sender sender,
            FlushSchedule.Request scheduled,
            RequestParts parts,
            CompletableFuture<List<ResultOrError<BatchAppendResult>>> answer) {}

    private static final class Connection {
        private final ClientPace pace;
        private final List<Received> unread = new ArrayList<>();
        private long unreadBytes;
        private long gatheredGroups;
        private Duration pause = Duration.ZERO;

        /** Whether a thread validates and queues the requests. Only one does, so they keep their order. */
        private boolean hasReader;

        Connection(Duration interval) {
            this.pace = new ClientPace(interval);
        }
    }

    public IntervalWriter(
            BatchProduceService append,
            TransactionCoordinator coordinator,
            Timing timing,
            Scheduler scheduler,
            Clock clock) {
        this.append = append;
        this.queue = append.queue();
        this.timing = timing;
        this.scheduler = scheduler;
        this.schedule = new FlushSchedule(timing, clock, queue, this::runStepLater);
        this.markers = coordinator.newMarkerQueue(schedule::nextInterval, scheduler);
        this.avoidable = new AvoidableWrites(timing.interval(), clock);
        queue.serve(new QueueHooks());
    }

    private final class QueueHooks implements FlushQueue.Server {
        @Override
        public CompletableFuture<?> hold(QueuedRequest request) {
            synchronized (IntervalWriter.this) {
                if (!schedule.holdsOwnWrite(request.batches().get(0).partition())) {
                    return CompletableFuture.completedFuture(true);
                }
            }
            CompletableFuture<Boolean> timeout = new CompletableFuture<>();
            scheduler.schedule(MAX_OWN_WAIT, () -> timeout.complete(true));
            return CompletableFuture.anyOf(request.results(), timeout);
        }

        @Override
        public void flushed(List<PendingBatch> batches) {
            if (!hasImmediateTopic(batches)) {
                avoidable.flushed(batches);
            }
        }
    }

    private void runStepLater(Duration delay, Runnable step) {
        scheduler.schedule(delay, () -> {
            synchronized (this) {
                step.run();
            }
            queue.flushIfDue();
        });
    }

    /**
     * Appends the batches of a request. Does not block. Call this in the order in which the requests have arrived.
     *
     * @param sizeBytes the size of its batches
     * @param request builds the request. It runs on another thread, so it may read from the stores.
     * @return one result for each batch, in the order of the request
     */
    public CompletableFuture<List<ResultOrError<BatchAppendResult>>> produce(
            Sender sender, int sizeBytes, Supplier<ProduceRequest> request) {
        CompletableFuture<List<ResultOrError<BatchAppendResult>>> answer = new CompletableFuture<>();
        RequestParts parts = new RequestParts(() -> append.newValidation(request.get(), answer));
        Connection connection;
        synchronized (this) {
            connection = busy.computeIfAbsent(
                    sender.connectionId(), id -> idle.getOrPut(id, () -> new Connection(timing.interval())));
            Received received = new Received(sender, schedule.arrived(connection.pace, sender), parts, answer);
            connection.unread.add(received);
            connection.unreadBytes += sizeBytes;
            unanswered.add(received);
            if (connection.hasReader || gathers(connection)) {
                return answer;
            }
            connection.hasReader = true;
        }
        startReader(connection);
        return answer;
    }

    /**
     * Notes that a batch has got KAFKA_STORAGE_ERROR, because the name of its topic could not be read. The next batch of
     * its producer then cannot overtake it. Call this while {@link #produce} builds the request.
     */
    public void topicNotRead(TopicId topic, int partition, Bytes batch) {
        if (partition >= 0) {
            append.failedBatches().add(new PartitionId(topic, partition), batch, KafkaError.KAFKA_STORAGE_ERROR);
        }
    }

    private void startReader(Connection connection) {
        try {
            scheduler.execute(() -> read(connection));
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            for (List<Received> lost = takeUnread(connection); !lost.isEmpty(); lost = takeUnread(connection)) {
                lost.forEach(received -> fail(connection, received, e));
            }
        }
    }

    /**
     * Without an interval, lets requests wait for the others that their client usually sends with them. They then share
     * one thread and one flush, and the client gets their answers together. So its next requests come together too.
     */
    private boolean gathers(Connection connection) {
        Received first = connection.unread.get(0);
        if (timing.hasInterval()
                || connection.unread.size() >= first.scheduled().window()
                || connection.unreadBytes >= ClientPace.BULK_BYTES) {
            return false;
        }
        if (connection.unread.size() == 1) {
            long group = ++connection.gatheredGroups;
            scheduler.schedule(GATHER_TIME, () -> stopGathering(connection, group));
        }
        return true;
    }

    private void stopGathering(Connection connection, long group) {
        synchronized (this) {
            if (connection.hasReader || connection.gatheredGroups != group) {
                return;
            }
            connection.hasReader = true;
        }
        read(connection);
    }

    /** Queues the requests of a connection. Then runs their flush, if it is due, which saves a change of threads. */
    private void read(Connection connection) {
        List<Received> next = takeUnread(connection);
        while (!next.isEmpty()) {
            TransactionBinder binder = append.newTransactionBinder();
            for (int i = 0; i < next.size(); i++) {
                if (!enqueue(connection, next.get(i), binder)) {
                    awaitMemory(connection, next.subList(i, next.size()));
                    return;
                }
            }
            next = takeUnread(connection);
            if (!next.isEmpty()) {
                queue.startFlushIfDue();
            }
        }
        queue.flushIfDue();
    }

    /** Returns the requests that are not queued yet. If there are none, the calling thread stops being the reader. */
    private synchronized List<Received> takeUnread(Connection connection) {
        List<Received> taken = List.copyOf(connection.unread);
        connection.unread.clear();
        connection.unreadBytes = 0;
        connection.hasReader = !taken.isEmpty();
        return taken;
    }

    /** Reads these requests again when the first one has memory. Until then, no other thread becomes the reader. */
    private void awaitMemory(Connection connection, List<Received> rest) {
        synchronized (this) {
            connection.unread.addAll(0, rest);
        }
        CompletableFuture<?> _ = rest.get(0).parts().awaitMemory().thenRun(() -> startReader(connection));
        queue.makeAllDueExcept(Set.of());
        queue.flushIfDue();
    }

    /** Queues the next part of a request. Returns false if a further part must wait for memory. */
    private boolean enqueue(Connection connection, Received received, TransactionBinder binder) {
        RequestParts parts = received.parts();
        QueuedRequest request;
        boolean isUrgent;
        try {
            request = cpu.call(() -> parts.next(scheduler));
            isUrgent = schedule.mayWait(received.scheduled())
                    && (parts.hasSeveral() || hasImmediateTopic(request.batches()) || !binder.bind(request.batches()));
        } catch (RuntimeException | Error e) {
            fail(connection, received, e);
            return true;
        }
        synchronized (this) {
            queue.add(request, Optional.of(received.sender().connectionId()));
            if (!parts.isComplete()) {
                return false;
            }
            schedule.queued(received.scheduled(), sizes(request), isUrgent);
            if (isUrgent && hasImmediateTopic(request.batches())) {
                schedule.count(received.scheduled(), EarlyFlushCause.IMMEDIATE);
            } else if (isUrgent && parts.hasSeveral()) {
                schedule.count(received.scheduled(), EarlyFlushCause.BULK);
            }
        }
        CompletableFuture<?> _ = parts.results().whenComplete((results, failure) -> {
            if (failure == null) {
                forget(connection, received);
                received.answer().complete(results);
            } else {
                fail(connection, received, failure);
            }
        });
        return true;
    }

    private static boolean hasImmediateTopic(List<PendingBatch> batches) {
        return batches.stream().anyMatch(batch -> batch.found().topic().config().isCommitImmediate());
    }

    private static ClientPace.Batches sizes(QueuedRequest request) {
        Map<PartitionId, Integer> bytes = new LinkedHashMap<>();
        long records = 0;
        for (PendingBatch batch : request.batches()) {
            bytes.put(batch.partition(), batch.content().uncompressedSizeBytes());
            records += batch.content().recordCount();
        }
        return new ClientPace.Batches(bytes, records, request::isWaiting);
    }

    private void fail(Connection connection, Received received, Throwable failure) {
        received.parts().abandon();
        forget(connection, received);
        received.answer().completeExceptionally(failure);
    }

    private synchronized void forget(Connection connection, Received received) {
        unanswered.remove(received);
        connection.pause = schedule.answered(received.scheduled());
        if (connection.pace.isIdle()) {
            busy.remove(received.sender().connectionId());
            idle.put(received.sender().connectionId(), connection);
        }
    }

    /** Returns how long a connection should send nothing after the answer that it has just got. */
    public synchronized Duration pause(String connectionId) {
        return Optional.ofNullable(busy.get(connectionId))
                .or(() -> idle.get(connectionId))
                .map(connection -> connection.pause)
                .orElse(Duration.ZERO);
    }

    /**
     * Commits or aborts a transaction. Blocks while the decision is stored. Commit markers wait for an interval of their
     * own, unless that would slow the producer, or one of its topics forbids it.
     */
    public CompletableFuture<ResultOrError<EndTransactionResult>> endTransaction(EndTransactionRequest request) {
        boolean mayWait;
        synchronized (this) {
            mayWait = schedule.transactionEnds(request.transactionalId());
        }
        return markers.endTransaction(request, mayWait, append::isCommitImmediate)
                .whenComplete((_, _) -> answered(request.transactionalId()));
    }

    /** Notes that the server has answered a request of this transactional id. The next Produce may then be prompt. */
    public synchronized void answered(String transactionalId) {
        schedule.transactionAnswered(transactionalId);
    }

    /** Returns how many requests did not wait for the interval, because their client waits for each answer. */
    public long promptRequests() {
        return earlyRequests(EarlyFlushCause.PROMPT);
    }

    /** Returns how many requests were planned for an early flush, for this cause. */
    public synchronized long earlyRequests(EarlyFlushCause cause) {
        return schedule.earlyRequests(cause);
    }

    /** Returns the writes that a cap of 0 would have saved so far. */
    public AvoidableWrites.Totals avoidableWrites() {
        return avoidable.totals();
    }

    /** Returns how many times longer than its setting the interval is, because a store throttles appends. */
    public double stretch() {
        return schedule.stretch();
    }

    /**
     * Flushes all that waits, and lets no later request wait. For a server that stops.
     *
     * @return completes with true when all earlier Produce requests are answered
     */
    public CompletableFuture<Boolean> stopWaiting() {
        CompletableFuture<?> allAnswered;
        synchronized (this) {
            schedule.stop();
            allAnswered = CompletableFuture.allOf(
                    unanswered.stream().map(Received::answer).toArray(CompletableFuture<?>[]::new));
        }
        queue.startFlushIfDue();
        markers.stopWaiting();
        return allAnswered.handle((_, _) -> true);
    }
}
