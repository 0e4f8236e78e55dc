package io.tidemark.produce.pacing;

import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What {@link FlushSchedule} knows about one connection: its unanswered requests, and its habits. Waiting saves nothing
 * if the client cannot send more before it has an answer. Does no I/O. Not thread-safe.
 */
public final class ClientPace {
    /** A client with random arrivals is prompt now and then. So only a longer series exempts it. */
    public static final int PROMPT_SERIES = 3;

    /** An idempotent producer has at most this many unanswered requests. */
    private static final int FULL_WINDOW_REQUESTS = 5;

    /** Half of a Java producer's usual batch. If each request has this much for one partition, its batches are full. */
    private static final int FULL_BATCH_BYTES = 8 << 10;

    /** If each request has a batch of this size, the partitions do not matter. */
    private static final int LARGE_BATCH_BYTES = 40 << 10;

    /** Nearly five times the usual size limit of a request. */
    private static final int FULL_WINDOW_BYTES = 4_500_000;

    /** This many bytes for one partition are flushed early, however many requests they have. */
    public static final int BULK_BYTES = 512 << 10;

    /** For so many ticks after a sign of a backlog, the probe does not take the client for a stream. */
    private static final int BACKLOG_TICKS = 16;

    /** This many requests are flushed early, so that the server never stops reading from the connection. */
    public static final int MAX_HELD_REQUESTS = 512;

    /** A narrow client gets enough answers to send a batch for each of its partitions in this time. */
    private static final Duration NARROW_ROUND = Duration.ofMillis(1_250);

    /** With a short interval, callers can need more than half of it for an upload and their work. */
    private static final long MAX_ROUND_TRIP_MS = 150;

    /** A client that was flushed early gets no pause for so many ticks. It could have a backlog. */
    private static final int TICKS_WITHOUT_PAUSE = 4;

    private static final int MAX_COUNTED_PARTITIONS = 2_048;

    private final Duration interval;
    private final SpeedProbe probe;
    private final StreamPauses pauses;
    private final RequestSpacing spacing;
    private final Deque<Batches> held = new ArrayDeque<>();
    private final Map<PartitionId, Long> heldBytes = new LinkedHashMap<>();
    private int unanswered;
    private int unansweredAtLastArrival;
    private int promptInARow;
    private boolean followsAnswer;
    private boolean isTransactional;
    private Optional<Instant> lastAnswer = Optional.empty();

    /** Whether the client has never had several partitions in a request, nor more requests than a window. */
    private boolean isNarrow = true;

    /** Whether requests have overlapped like those of a stream, since the client last had none unanswered. */
    private boolean isStreaming;

    private boolean mayEverPause = true;
    private long firstTickWithPause;

    private final BitSet partitionsInCycle = new BitSet(0);
    private int partitionsInLastCycle;
    private long cycle;
    private long fullWindowTick = Long.MIN_VALUE;
    private long backlogTick = Long.MIN_VALUE;

    /**
     * What is known about a request when it arrives.
     *
     * @param isExempt whether the request continues a series of prompt requests
     * @param window how many requests the client seems to send without waiting for an answer
     */
    record Arrival(Instant time, boolean isExempt, int window) {}

    /**
     * The valid batches of a request.
     *
     * @param bytes the size of each batch before compression, because clients close a batch by that size
     * @param isWaiting whether a batch is still in the queue
     */
    public record Batches(Map<PartitionId, Integer> bytes, long records, BooleanSupplier isWaiting) {}

    public ClientPace(Duration interval) {
        this.interval = interval;
        this.probe = new SpeedProbe(interval);
        this.pauses = new StreamPauses(interval);
        this.spacing = new RequestSpacing(interval);
    }

    /**
     * Notes the arrival of a request. It is <i>prompt</i> if no other request is unanswered, and it follows the last
     * answer within the prompt window.
     *
     * @param otherAnswer when the server last answered the client's transactional id, maybe on another connection
     */
    Arrival arrived(Instant now, Sender sender, Optional<Instant> otherAnswer, Duration promptWindow) {
        Instant since = now.minus(promptWindow);
        followsAnswer = lastAnswer.filter(at -> !at.isBefore(since)).isPresent();
        // A lane with one busy partition looks prompt, although its client streams.
        boolean isPrompt = sender.wantsAnswer()
                && !sender.isOnLane()
                && !sender.isThrottled()
                && unanswered == 0
                && (followsAnswer
                        || otherAnswer.filter(at -> !at.isBefore(since)).isPresent());
        boolean isExempt = isPrompt && promptInARow == PROMPT_SERIES;
        promptInARow = isPrompt ? Math.min(promptInARow + 1, PROMPT_SERIES) : 0;
        unanswered++;
        isNarrow &= sender.wantsAnswer() && unanswered <= FULL_WINDOW_REQUESTS;
        isTransactional = sender.transactionalId().isPresent();
        // With more requests in flight, no record misses a flush. A transaction must not wait longer.
        mayEverPause &= unanswered <= FULL_WINDOW_REQUESTS && !isTransactional;
        pauses.requestArrived(now);
        int window = Math.max(unanswered, unansweredAtLastArrival);
        unansweredAtLastArrival = unanswered;
        return new Arrival(now, isExempt, window);
    }

    /**
     * Notes a request that has been validated. A busy server does that in clumps, so its spacing follows its arrival.
     *
     * @param waits whether the client waits for an answer that only a probe could make come earlier
     */
    void hold(Instant now, Arrival arrival, Batches request, boolean waits) {
        forgetFlushed();
        held.add(request);
        request.bytes().forEach((partition, bytes) -> heldBytes.merge(partition, (long) bytes, Long::sum));
        long totalBytes =
                request.bytes().values().stream().mapToLong(Integer::longValue).sum();
        spacing.add(arrival.time(), request.records(), totalBytes, probe.nanosBetweenRecords());
        boolean isLikeAStream = isLikeAStream(now);
        isStreaming = unanswered > 1 && (isStreaming || isLikeAStream);
        probe.sent(now, request.records(), waits, isLikeAStream && backlogTick < probe.tick() - BACKLOG_TICKS);
        if (isLikeABacklog()) {
            backlogTick = probe.tick();
        }
        isNarrow &= request.bytes().size() <= 1;
        if (isNarrow) {
            request.bytes().keySet().forEach(this::countPartition);
        }
        if (!isNarrow || unanswered == FULL_WINDOW_REQUESTS) {
            fullWindowTick = probe.tick();
            probe.setGrowsSlowly(isNarrow && partitionCount() > 2 * FULL_WINDOW_REQUESTS);
        }
    }

    /** Callers that wait for their answers send in clumps, soon after the flush. A stream sends at any time. */
    private boolean isLikeAStream(Instant now) {
        // After a pause or a commit, even a stream can only send for a short time.
        boolean goesOn = unanswered > 1 && spacing.isLastSpaced();
        if (pauses.hasResumed() || (isTransactional && goesOn)) {
            return goesOn;
        }
        // A full window hides the rest of the tick.
        boolean isWindowFull = unanswered == FULL_WINDOW_REQUESTS;
        if (isWindowFull && spacing.isWindowSpaced()) {
            return true;
        }
        long intervalMs = Math.max(1, interval.toMillis());
        long lateMs = Math.max(intervalMs / 2, Math.min(MAX_ROUND_TRIP_MS, intervalMs * 3 / 5));
        if (Math.floorMod(now.toEpochMilli(), intervalMs) >= lateMs) {
            Instant since = now.minusMillis(intervalMs / 4);
            return lastAnswer.filter(since::isBefore).isEmpty();
        }
        // A narrow client fills its window at once with partitions that have waited.
        return isWindowFull && isNarrow && partitionCount() > 1;
    }

    /**
     * A backlog in a small buffer sends whenever any server answers, so its times are those of a stream. Without keys, each
     * batch goes to another partition, so it is not bulk either. A batch that is full with one record is no sign.
     */
    private boolean isLikeABacklog() {
        return held.size() == FULL_WINDOW_REQUESTS
                && eachRequestHasABatchOf(FULL_BATCH_BYTES)
                && held.stream()
                        .allMatch(request -> request.records() > request.bytes().size());
    }

    private void countPartition(PartitionId partition) {
        if (cycle != probe.tick() / SpeedProbe.CYCLE_TICKS) {
            cycle = probe.tick() / SpeedProbe.CYCLE_TICKS;
            partitionsInLastCycle = partitionsInCycle.cardinality();
            partitionsInCycle.clear();
        }
        partitionsInCycle.set(
                Math.floorMod(partition.topic().hashCode() + partition.partition(), MAX_COUNTED_PARTITIONS));
    }

    /** @param records those that {@link #hold} got for the request */
    void answered(Instant now, long records) {
        unanswered--;
        lastAnswer = Optional.of(now);
        probe.answered(now, records);
        forgetFlushed();
    }

    /** Returns how long the client should send nothing after the answer that it gets now. */
    Duration pause(Instant now, Optional<Instant> nextFlush) {
        boolean mayPause = mayEverPause && !probe.isReleased() && probe.tick() >= firstTickWithPause;
        if (isStreaming && mayPause && nextFlush.isPresent()) {
            return pauses.begin(now, nextFlush.get());
        }
        pauses.skip();
        return Duration.ZERO;
    }

    /** Notes that the client has sent a request that must not wait. Its next one must not wait in a pause either. */
    void neverPause() {
        mayEverPause = false;
    }

    void flushedEarly() {
        firstTickWithPause = probe.tick() + TICKS_WITHOUT_PAUSE;
    }

    private void forgetFlushed() {
        while (!held.isEmpty() && !held.getFirst().isWaiting().getAsBoolean()) {
            held.removeFirst()
                    .bytes()
                    .forEach((partition, bytes) ->
                            heldBytes.computeIfPresent(partition, (_, sum) -> sum > bytes ? sum - bytes : null));
        }
    }

    public boolean isIdle() {
        return unanswered == 0;
    }

    SpeedProbe probe() {
        return probe;
    }

    /** Returns whether the client cannot make its batches or requests any larger, now that this request is held. */
    boolean isBulk(Batches newest) {
        return held.size() >= MAX_HELD_REQUESTS
                || newest.bytes().keySet().stream().anyMatch(id -> heldBytes.getOrDefault(id, 0L) >= BULK_BYTES)
                || (held.size() == FULL_WINDOW_REQUESTS && isWindowFullOfBytes(newest));
    }

    private boolean isWindowFullOfBytes(Batches newest) {
        return newest.bytes().keySet().stream().anyMatch(this::hasOnlyFullBatches)
                || eachRequestHasABatchOf(LARGE_BATCH_BYTES)
                || heldBytes.values().stream().mapToLong(Long::longValue).sum() >= FULL_WINDOW_BYTES;
    }

    private boolean hasOnlyFullBatches(PartitionId partition) {
        return held.stream().allMatch(request -> request.bytes().getOrDefault(partition, 0) >= FULL_BATCH_BYTES);
    }

    private boolean eachRequestHasABatchOf(int leastBytes) {
        return held.stream()
                .allMatch(request -> request.bytes().values().stream().anyMatch(bytes -> bytes >= leastBytes));
    }

    /**
     * Returns how many flushes in an interval a <i>narrow</i> client with a full window needs. Returns 1 for other
     * clients. A narrow client, like librdkafka with idempotence, gets only five partitions written by a flush.
     */
    int flushesOfNarrowWindow() {
        // With Nagle's algorithm, four requests can wait in the client's socket until the first one is answered.
        boolean beginsFullWindow = followsAnswer && fullWindowTick >= probe.tick() - 1;
        if (!isNarrow || (unanswered < FULL_WINDOW_REQUESTS && !beginsFullWindow)) {
            return 1;
        }
        long flushes =
                interval.multipliedBy(partitionCount()).dividedBy(NARROW_ROUND.multipliedBy(FULL_WINDOW_REQUESTS));
        return (int) Math.max(1, Math.min(flushes, interval.toMillis()));
    }

    private int partitionCount() {
        return Math.max(partitionsInLastCycle, partitionsInCycle.cardinality());
    }

    /** Forgets the held requests, and returns their partitions. */
    Set<PartitionId> release() {
        forgetFlushed();
        Set<PartitionId> partitions = new LinkedHashSet<>(heldBytes.keySet());
        held.clear();
        heldBytes.clear();
        return partitions;
    }
}
