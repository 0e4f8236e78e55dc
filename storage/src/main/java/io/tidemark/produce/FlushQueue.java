package io.tidemark.produce;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.produce.pacing.FlushSchedule;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Groups the batches of all requests of this process into flushes. A flush stores its batches in one object, and
 * appends them with one head update for each partition. Thread-safe.
 *
 * <p>A batch waits until its partition is <i>due</i> and another upload may start. A flush takes the batches of a
 * partition in arrival order. So a batch never waits for a predecessor that is still in the queue.
 *
 * <p>The queue has no thread and no clock. A thread that waits for its request runs the flush itself, which is
 * sufficient on Lambda. On a server, the requests of the {@link IntervalWriter} have no waiting thread, and provide an
 * executor for their flushes instead.
 */
final class FlushQueue implements FlushSchedule.Queue {
    /** A flush takes at most this many bytes, or one larger batch. */
    static final int MAX_FLUSH_BYTES = 8 << 20;

    /**
     * When this many bytes are waiting, all partitions become due. The limit is high, because each such early flush
     * costs a head update for every busy partition.
     */
    static final long MAX_WAITING_BYTES = Math.max(MAX_FLUSH_BYTES, HeapShare.WAITING_BATCHES.bytes());

    /**
     * Maximum number of concurrent uploads. While the limit is reached, requests accumulate and share the next object.
     */
    private static final int MAX_UPLOADS = 3;

    /**
     * Maximum number of concurrent uploads while enough bytes wait to fill an object. More waiting would not make that
     * object larger.
     */
    private static final int MAX_FULL_UPLOADS = 8;

    /** Up to this size, the time to store a batch on a local disk is dominated by the fsync. */
    private static final int SMALL_BATCH_BYTES = 4 << 10;

    /** The order of the partitions in an object. A merge reads neighbouring partitions with one request. */
    private static final Comparator<PartitionId> OBJECT_ORDER =
            Comparator.comparing((PartitionId id) -> id.topic().value()).thenComparingInt(PartitionId::partition);

    private static final Logger LOG = LoggerFactory.getLogger(FlushQueue.class);

    private final BatchAppendPipeline pipeline;
    private final PartitionHeadStore heads;
    private final boolean isLocal;
    private final RuntimeEnvironment environment;
    private final ProducerBatchOrderEnforcer order;
    private final AtomicBoolean isThrottled = new AtomicBoolean();

    private volatile Optional<Server> server = Optional.empty();

    // All fields below are guarded by this.
    private final Map<PartitionId, Deque<Entry>> waiting = new LinkedHashMap<>();
    private final Set<PartitionId> due = new LinkedHashSet<>();
    private final Deque<Caller> callers = new ArrayDeque<>();
    private long waitingBytes;
    private int uploads;

    /** Partitions that join no flush until their current one has ended; see {@link #gathersBehind}. */
    private final Set<PartitionId> gathering = new HashSet<>();

    /** Whether a thread was chosen for the next flush, but has not taken its batches yet. */
    private boolean isStarting;

    /** The {@link IntervalWriter} of this process. */
    interface Server {
        /**
         * Makes a write to an internal topic, such as an offset commit, obey {@code --max-early-flushes}. The write may
         * start its own flush only when the future completes: once a scheduled flush has stored it, after a short
         * timeout, or at once if there is no cap.
         */
        CompletableFuture<?> hold(QueuedRequest request);

        /**
         * Reports a flush, so that {@link AvoidableWrites} can count what a cap on early flushes would save. No cap
         * delays HTTP requests or a flush that the memory limit forces, so those are not reported. Must not block.
         */
        void flushed(List<PendingBatch> batches);
    }

    private record Entry(PendingBatch batch, QueuedRequest request) {}

    /**
     * A thread that waits for its request, and can run a flush.
     *
     * @param turn completes with true if the thread must run a flush, and with false if its request is finished
     */
    private record Caller(QueuedRequest request, CompletableFuture<Boolean> turn) {}

    /**
     * @param isLocal whether objects are on a local disk. Only one upload then runs at a time, so that more requests
     *     share an fsync.
     */
    FlushQueue(
            BatchAppendPipeline pipeline,
            FailedBatches failed,
            PartitionHeadStore heads,
            boolean isLocal,
            RuntimeEnvironment environment) {
        this.pipeline = pipeline;
        this.order = new ProducerBatchOrderEnforcer(failed);
        this.heads = heads;
        this.isLocal = isLocal;
        this.environment = environment;
    }

    void serve(Server writer) {
        server = Optional.of(writer);
    }

    /**
     * Queues the batches of a request. They join this queue and the queues of their producers under one lock, so both
     * have the same order. Makes nothing due.
     *
     * @param source orders the batches without a producer id, such as a connection; empty if they need no order
     */
    synchronized void add(QueuedRequest request, Optional<Object> source) {
        order.enter(request.batches(), source, heads.nextLogicalTime());
        for (PendingBatch batch : request.batches()) {
            waiting.computeIfAbsent(batch.partition(), _ -> new ArrayDeque<>()).add(new Entry(batch, request));
            waitingBytes += batch.sizeBytes();
            batch.onThrottled(() -> isThrottled.set(true));
        }
    }

    /** Flushes the partitions of a queued request as soon as possible, and returns its results. */
    List<ResultOrError<BatchAppendResult>> await(QueuedRequest request) {
        if (request.isInternal()) {
            server.ifPresent(writer -> await(writer.hold(request)));
        }
        while (awaitTurn(request)) {
            flush();
        }
        await(request.results());
        return request.resultsOrThrow();
    }

    /** Returns true when this thread must run a flush, and false if other threads have taken the request's batches. */
    private boolean awaitTurn(QueuedRequest request) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        synchronized (this) {
            if (!request.isWaiting()) {
                return false;
            }
            request.batches().forEach(batch -> makeDue(batch.partition()));
            if (reserveUpload()) {
                return true;
            }
            callers.add(new Caller(request, turn));
        }
        CompletableFuture<?> _ = request.results().whenComplete((_, _) -> turn.complete(false));
        await(turn);
        return turn.join();
    }

    private void await(CompletableFuture<?> future) {
        if (!future.isDone()) {
            environment.sleeper().await(future);
        }
    }

    @Override
    public synchronized void makeDue(PartitionId partition) {
        if (waiting.containsKey(partition)) {
            due.add(partition);
        }
    }

    @Override
    public synchronized boolean makeAllDueExcept(Set<PartitionId> skipped) {
        // If the batches need several objects, each gets neighbouring partitions. A merge then reads fewer objects.
        waiting.keySet().stream()
                .filter(id -> !skipped.contains(id))
                .sorted(OBJECT_ORDER)
                .forEach(due::add);
        return !waiting.isEmpty();
    }

    @Override
    public boolean takeThrottled() {
        return isThrottled.getAndSet(false);
    }

    /** Runs a flush on this thread, if one is due and another upload may start. */
    void flushIfDue() {
        if (reserveUpload()) {
            flush();
        }
    }

    /** Starts a flush on another thread, if one is due and another upload may start. */
    void startFlushIfDue() {
        Optional<Caller> caller;
        Optional<Executor> threads;
        synchronized (this) {
            threads = threadsOfWaitingRequests();
            if ((callers.isEmpty() && threads.isEmpty()) || !reserveUpload()) {
                return;
            }
            caller = Optional.ofNullable(callers.poll());
        }
        if (caller.isPresent()) {
            caller.get().turn().complete(true);
            return;
        }
        try {
            threads.orElseThrow().execute(this::flush);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            LOG.warn(
                    "no thread is available for a flush; its batches wait for the next flush, reason={}", e.toString());
            synchronized (this) {
                isStarting = false;
                uploads--;
            }
            if (hasCallers()) {
                startFlushIfDue();
            }
        }
    }

    private synchronized Optional<Executor> threadsOfWaitingRequests() {
        for (Deque<Entry> entries : waiting.values()) {
            for (Entry entry : entries) {
                if (entry.request().threads().isPresent()) {
                    return entry.request().threads();
                }
            }
        }
        return Optional.empty();
    }

    private synchronized boolean hasCallers() {
        return !callers.isEmpty();
    }

    /**
     * Reserves an upload for the next flush, if one can start now. If this returns true, some thread must call
     * {@link #flush}.
     */
    private synchronized boolean reserveUpload() {
        if (isStarting || uploads >= maxUploads() || !hasFlushablePartition()) {
            return false;
        }
        isStarting = true;
        uploads++;
        return true;
    }

    /** A partition can be flushed if it is due and not gathering. At the memory limit, every partition can. */
    private synchronized boolean hasFlushablePartition() {
        return !gathering.containsAll(due) || waitingBytes >= MAX_WAITING_BYTES;
    }

    private synchronized int maxUploads() {
        if (isLocal) {
            return 1;
        }
        return waitingBytes >= MAX_FLUSH_BYTES ? MAX_FULL_UPLOADS : MAX_UPLOADS;
    }

    private void flush() {
        List<List<Entry>> partitions = take();
        try {
            store(partitions);
        } catch (RuntimeException | Error e) {
            partitions.forEach(entries -> finish(entries, Optional.of(e)));
            return;
        }
        ParallelTaskRunner.map(environment.executor(), partitions, entries -> {
            finish(entries, commit(entries));
            return true;
        });
    }

    /** Removes the batches of the next flush from the queue. Returns them by partition, in the order of the object. */
    private synchronized List<List<Entry>> take() {
        boolean lacksMemory = waitingBytes >= MAX_WAITING_BYTES;
        if (lacksMemory) {
            makeAllDueExcept(Set.of());
            gathering.clear();
        }
        Map<PartitionId, List<Entry>> taken = new TreeMap<>(OBJECT_ORDER);
        long sizeBytes = 0;
        for (PartitionId partition : List.copyOf(due)) {
            if (gathering.contains(partition)) {
                continue;
            }
            Deque<Entry> entries =
                    Optional.ofNullable(waiting.remove(partition)).orElseThrow();
            due.remove(partition);
            while (!entries.isEmpty()
                    && (sizeBytes == 0 || sizeBytes + entries.getFirst().batch().sizeBytes() <= MAX_FLUSH_BYTES)) {
                Entry next = entries.removeFirst();
                next.request().batchTaken();
                sizeBytes += next.batch().sizeBytes();
                taken.computeIfAbsent(partition, _ -> new ArrayList<>()).add(next);
            }
            if (!entries.isEmpty()) {
                // The flush is full. The rest goes to the end, so that one busy partition cannot starve the others.
                waiting.put(partition, entries);
                due.add(partition);
                break;
            }
        }
        waitingBytes -= sizeBytes;
        callers.removeIf(caller -> !caller.request().isWaiting());
        taken.forEach((partition, entries) -> {
            if (gathersBehind(entries)) {
                gathering.add(partition);
            }
        });
        isStarting = false;
        if (!lacksMemory) {
            server.ifPresent(writer -> report(taken.values(), writer));
        }
        return List.copyOf(taken.values());
    }

    private static void report(Collection<List<Entry>> partitions, Server writer) {
        List<Entry> entries = partitions.stream().flatMap(List::stream).toList();
        if (entries.stream()
                .map(Entry::request)
                .allMatch(request -> request.isFromKafkaClient() || request.isInternal())) {
            writer.flushed(entries.stream().map(Entry::batch).toList());
        }
    }

    /**
     * Returns whether the partition's next batches should wait until the head update for these entries has finished, so
     * that they share one upload. This delays nothing, because their own head update would have to wait for it anyway.
     * It does not apply to batches that must keep an order, because those may be waiting for other batches.
     */
    private boolean gathersBehind(List<Entry> entries) {
        return isLocal
                && entries.stream()
                        .map(Entry::batch)
                        .allMatch(batch -> batch.queuePosition().isEmpty() && batch.sizeBytes() <= SMALL_BATCH_BYTES);
    }

    private synchronized boolean endGathering(PartitionId partition) {
        return gathering.remove(partition);
    }

    private void store(List<List<Entry>> partitions) {
        try {
            // No other flush could start until this one had taken its batches. Now one can upload in parallel.
            startFlushIfDue();
            pipeline.checkAndStore(
                    partitions.stream().flatMap(List::stream).map(Entry::batch).toList());
        } finally {
            synchronized (this) {
                uploads--;
            }
            startFlushIfDue();
        }
    }

    /** Appends the batches of one partition. Returns what was thrown, which must reach the threads of the requests. */
    private Optional<Throwable> commit(List<Entry> entries) {
        try {
            pipeline.commit(entries.stream().map(Entry::batch).toList());
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    private void finish(List<Entry> entries, Optional<Throwable> thrown) {
        PartitionId partition = entries.get(0).batch().partition();
        boolean wasGathering = endGathering(partition);
        for (Entry entry : entries) {
            entry.batch().queuePosition().ifPresent(ProducerBatchOrderEnforcer.QueuePosition::leave);
            entry.request().batchFinished(entry.batch().answer().isPresent() ? Optional.empty() : thrown);
        }
        if (wasGathering) {
            startFlushIfDue();
        }
        if (mustRefuseWaitingBatch(partition)) {
            // A batch whose predecessor has failed must fail too, but only a flush rejects it, so flush now. The client
            // will soon retry its failed batch. If the batches behind it were still waiting at that point, the retry
            // would queue behind them and fail too, again and again.
            makeDue(partition);
            startFlushIfDue();
        }
    }

    private synchronized boolean mustRefuseWaitingBatch(PartitionId partition) {
        return Optional.ofNullable(waiting.get(partition)).stream()
                .flatMap(Deque::stream)
                .anyMatch(entry -> entry.batch().inheritedError().isPresent());
    }
}
