package io.tidemark.produce.pacing;

import io.tidemark.concurrent.LruCache;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when the requests of Kafka connections are flushed, and whether a commit waits. All partitions are due at each
 * <i>tick</i>, which is a multiple of the commit interval on the wall clock. The partitions of a client that this would
 * slow are due earlier. With a {@linkplain Timing#maxEarlyFlushes ceiling}, all clients share a few early flushes, which
 * divide the interval evenly. Does no I/O, and has no thread. Not thread-safe.
 */
public final class FlushSchedule {
    /** A shorter wait saves no flush, and a timer cannot keep it. */
    private static final long MIN_WAIT_MS = 2;

    private static final double STRETCH_AFTER_THROTTLING = 1.5;
    private static final double STRETCH_AFTER_QUIET_FLUSH = 0.95;
    private static final double MAX_STRETCH = 8;

    /** While the interval is stretched, no client gets more flushes in it. */
    private static final int MAX_STRETCHED_FLUSHES = 16;

    /** With an interval up to this, a pause gains little. */
    private static final long LONGEST_MS_WITHOUT_PAUSES = 250;

    private static final int MAX_TRANSACTIONAL_IDS = 10_000;

    private final Timing timing;
    private final InstantSource clock;
    private final Queue queue;
    private final Timer timer;

    /** The next regular flush skips these partitions. It would split the requests that a bulk producer sends at once. */
    private final Set<PartitionId> flushedInBulk = new HashSet<>();

    /** What makes the partitions of each early flush due, by its time in epoch milliseconds. */
    private final Map<Long, List<Runnable>> earlyFlushes = new HashMap<>();

    // The keys are hash codes, because an id that is not validated yet can be large. A collision changes only when a
    // request is flushed.
    private final LruCache<Integer, TransactionPace> transactions = new LruCache<>(MAX_TRANSACTIONAL_IDS);

    private final Map<EarlyFlushCause, Long> earlyRequests = new EnumMap<>(EarlyFlushCause.class);
    private boolean isIntervalRunning;
    private long earlyFlushesInInterval;
    private Instant nextFlush = Instant.EPOCH;
    private boolean isStopping;
    private volatile double stretch = 1;
    private boolean hasJustStretched;

    /** The batches that wait. */
    public interface Queue {
        void makeDue(PartitionId partition);

        /** Makes all other partitions due. Returns whether any batch waits, also in a skipped partition. */
        boolean makeAllDueExcept(Set<PartitionId> skipped);

        /** Returns whether a store has throttled an append since the last call. */
        boolean takeThrottled();
    }

    /** Runs a step of the schedule after a delay, and then flushes what is due. */
    public interface Timer {
        void after(Duration delay, Runnable step);
    }

    /** A request from its arrival to its answer. */
    public static final class Request {
        private final ClientPace client;
        private final Sender sender;
        private final ClientPace.Arrival arrival;
        private final boolean mayWait;
        private long records;

        private Request(ClientPace client, Sender sender, ClientPace.Arrival arrival, boolean mayWait) {
            this.client = client;
            this.sender = sender;
            this.arrival = arrival;
            this.mayWait = mayWait;
        }

        /** Returns how many requests the client seems to send without waiting for an answer. */
        public int window() {
            return arrival.window();
        }
    }

    /** A producer can send its commits on another connection than its batches, and to another server. */
    private static final class TransactionPace {
        private final SpeedProbe commits;
        private Optional<Instant> lastAnswer = Optional.empty();
        private boolean hasBatches;
        private boolean hasWaited;

        TransactionPace(Duration interval) {
            this.commits = new SpeedProbe(interval);
        }
    }

    public FlushSchedule(Timing timing, InstantSource clock, Queue queue, Timer timer) {
        this.timing = timing;
        this.clock = clock;
        this.queue = queue;
        this.timer = timer;
    }

    /** Notes a request before it is validated. Call {@link #answered} for each. */
    public Request arrived(ClientPace client, Sender sender) {
        Optional<Instant> otherAnswer = sender.transactionalId().flatMap(id -> transaction(id).lastAnswer);
        ClientPace.Arrival arrival = client.arrived(clock.instant(), sender, otherAnswer, timing.promptWindow());
        return new Request(client, sender, arrival, timing.hasInterval() && (!arrival.isExempt() || isRationed()));
    }

    /** Returns false if the request will be flushed at once, whatever it contains. */
    public boolean mayWait(Request request) {
        return request.mayWait;
    }

    /**
     * Decides when a request that has joined the queue is due. Answers keep their order, so the earlier requests of its
     * connection are due with it.
     *
     * @param isUrgent whether its batches must not wait
     */
    public void queued(Request request, ClientPace.Batches batches, boolean isUrgent) {
        ClientPace client = request.client;
        boolean waits = mayWait(request) && !isUrgent && !isStopping;
        request.records = batches.records();
        boolean isPrompt = timing.hasInterval() && request.arrival.isExempt();
        boolean isProbed = request.sender.wantsAnswer() && !request.sender.isThrottled();
        client.hold(clock.instant(), request.arrival, batches, waits && !isPrompt && isProbed);
        request.sender.transactionalId().map(this::transaction).ifPresent(transaction -> {
            transaction.hasBatches = true;
            transaction.hasWaited |= waits && !isPrompt && !client.probe().isReleased();
        });
        if (isPrompt) {
            countUnlessForbidden(request, EarlyFlushCause.PROMPT);
        }
        if (!waits) {
            makeDue(client);
        } else if (isPrompt) {
            planFlushes(client, Integer.MAX_VALUE);
        } else if (client.isBulk(batches)) {
            countUnlessForbidden(request, EarlyFlushCause.BULK);
            flushBulk(client);
        } else if (isIntervalRunning) {
            planEarlyFlush(request);
        } else if (timing.hasCap()) {
            planFlushes(client, Integer.MAX_VALUE);
        } else {
            queue.makeAllDueExcept(Set.of());
            beginInterval(untilTickAfter(0));
        }
    }

    /**
     * Plans the next flush that the cap allows for a partition that the server itself writes to.
     *
     * @return false if the write need not wait
     */
    public boolean holdsOwnWrite(PartitionId partition) {
        if (!timing.hasCap() || isStopping) {
            return false;
        }
        planFlushes(() -> queue.makeDue(partition), Integer.MAX_VALUE);
        return true;
    }

    /** Notes the answer to a request, and returns how long its client should then send nothing. */
    public Duration answered(Request request) {
        request.client.answered(clock.instant(), request.records);
        if (timing.hasInterval() && !isIntervalRunning && !isStopping && queue.takeThrottled()) {
            // Prompt and bulk clients alone begin no interval.
            stretch = STRETCH_AFTER_THROTTLING;
            beginInterval(nextInterval());
        }
        Instant now = clock.instant();
        return request.client.pause(now, flushForPause(now));
    }

    private Optional<Instant> flushForPause(Instant now) {
        if (!isIntervalRunning || isStopping || stretchedMs() <= LONGEST_MS_WITHOUT_PAUSES) {
            return Optional.empty();
        }
        // A flush that is not within two intervals shows a jump of the clock.
        return Optional.of(nextFlush).filter(at -> at.isAfter(now) && at.isBefore(now.plusMillis(2 * stretchedMs())));
    }

    private void flushBulk(ClientPace client) {
        if (isRationed()) {
            planFlushes(client, Integer.MAX_VALUE);
            return;
        }
        Set<PartitionId> partitions = client.release();
        partitions.forEach(queue::makeDue);
        if (isIntervalRunning) {
            flushedInBulk.addAll(partitions);
        }
    }

    private void planEarlyFlush(Request request) {
        int narrow = request.client.flushesOfNarrowWindow();
        int probed = request.sender.isThrottled() ? 1 : request.client.probe().flushesPerInterval();
        int flushes = Math.max(narrow, probed);
        if (flushes > 1) {
            countUnlessForbidden(request, flushes == narrow ? EarlyFlushCause.NARROW : EarlyFlushCause.PROBE);
            planFlushes(request.client, flushes);
        }
    }

    private void makeDue(ClientPace client) {
        client.release().forEach(queue::makeDue);
    }

    private void planFlushes(ClientPace client, int wanted) {
        planFlushes(() -> makeDue(client), wanted);
    }

    /** Divides the interval into so many parts, and makes batches due at the end of the current one. */
    private void planFlushes(Runnable makeDue, int wanted) {
        int flushes = isStretched() ? Math.min(wanted, MAX_STRETCHED_FLUSHES) : wanted;
        long nowMs = clock.millis();
        long dueMs = endOfPart(nowMs, flushes);
        if (timing.hasCap()) {
            dueMs = endOfPart(dueMs - 1, timing.earlyFlushesAllowed() + 1L);
            if (!isIntervalRunning) {
                beginInterval(untilTickAfter(0));
            }
        } else if (stretchedMs() < MIN_WAIT_MS * flushes) {
            makeDue.run();
            return;
        }
        boolean isRegularFlushInTime =
                isIntervalRunning && flushedInBulk.isEmpty() && nextFlush.toEpochMilli() <= dueMs + MIN_WAIT_MS;
        if (!isRegularFlushInTime) {
            joinEarlyFlush(nowMs, dueMs, makeDue);
        }
    }

    /** Divides each interval into equal parts, and returns when the part with this time ends. */
    private long endOfPart(long timeMs, long wantedParts) {
        long intervalMs = stretchedMs();
        long parts = Math.min(wantedParts, intervalMs);
        long inTickMs = Math.floorMod(timeMs, intervalMs);
        long part = inTickMs * parts / intervalMs + 1;
        return timeMs + Math.ceilDiv(part * intervalMs, parts) - inTickMs;
    }

    private void joinEarlyFlush(long nowMs, long dueMs, Runnable makeDue) {
        if (!earlyFlushes.containsKey(dueMs)) {
            // The times alone do not keep the cap: a timer can run early, and a stretched interval begins at any
            // time.
            if (timing.hasCap()) {
                earlyFlushesInInterval++;
                if (earlyFlushesInInterval > timing.earlyFlushesAllowed()) {
                    return;
                }
            }
            timer.after(Duration.ofMillis(dueMs - nowMs), () -> flushEarly(dueMs));
        }
        earlyFlushes.computeIfAbsent(dueMs, _ -> new ArrayList<>()).add(makeDue);
    }

    private void flushEarly(long dueMs) {
        earlyFlushes.getOrDefault(dueMs, List.of()).forEach(Runnable::run);
        earlyFlushes.remove(dueMs);
    }

    private void beginInterval(Duration length) {
        isIntervalRunning = true;
        earlyFlushesInInterval = 0;
        nextFlush = clock.instant().plus(length);
        timer.after(length, this::endInterval);
    }

    /** Returns the length of an interval that follows another one. Any thread may call this. */
    public Duration nextInterval() {
        if (isStretched()) {
            return Duration.ofMillis(stretchedMs());
        }
        // The timer of the last interval can run a little before the clock shows its tick.
        return untilTickAfter(timing.interval().toMillis() / 10);
    }

    private Duration untilTickAfter(long leastMs) {
        long intervalMs = Math.max(1, timing.interval().toMillis());
        return Duration.ofMillis(leastMs + intervalMs - Math.floorMod(clock.millis() + leastMs, intervalMs));
    }

    private void endInterval() {
        isIntervalRunning = false;
        adaptStretch(queue.takeThrottled());
        // A stretched interval goes on without batches, so that it can shrink again.
        if (queue.makeAllDueExcept(flushedInBulk) || !flushedInBulk.isEmpty() || (isStretched() && !isStopping)) {
            beginInterval(nextInterval());
        }
        flushedInBulk.clear();
    }

    /** The interval after a stretch still repeats the appends that have caused it. So its throttling does not count. */
    private void adaptStretch(boolean wasThrottled) {
        hasJustStretched = wasThrottled && !hasJustStretched;
        if (hasJustStretched) {
            stretch = Math.min(stretch * STRETCH_AFTER_THROTTLING, MAX_STRETCH);
        } else if (!wasThrottled) {
            // It shrinks with time, not with flushes. Otherwise a long interval would leave units unused for minutes.
            stretch = Math.max(stretch * Math.pow(STRETCH_AFTER_QUIET_FLUSH, stretch), 1);
        }
    }

    /** Returns how many times longer than its setting the interval is, because a store throttles. Thread-safe. */
    public double stretch() {
        return stretch;
    }

    private boolean isStretched() {
        return stretch > 1;
    }

    /** Returns whether even the clients that waiting slows most get only some flushes in an interval. */
    private boolean isRationed() {
        return isStretched() || timing.hasCap();
    }

    private long stretchedMs() {
        return Math.round(stretch * (double) timing.interval().toMillis());
    }

    /**
     * Notes the end of a transaction, and returns whether its markers may wait. They do if one of its batches has waited.
     * If all batches went to other servers, a probe of the commits decides.
     */
    public boolean transactionEnds(String transactionalId) {
        TransactionPace transaction = transaction(transactionalId);
        transaction.commits.sent(clock.instant(), 1, !transaction.hasBatches, /* isLikeAStream= */ true);
        transaction.commits.answered(clock.instant(), 1);
        boolean waits = transaction.hasBatches ? transaction.hasWaited : !transaction.commits.isReleased();
        transaction.hasBatches = false;
        transaction.hasWaited = false;
        return (waits || timing.earlyFlushesAllowed() == 0) && timing.hasInterval();
    }

    /** Notes an answer to this transactional id. Its next Produce may then be prompt. */
    public void transactionAnswered(String transactionalId) {
        transaction(transactionalId).lastAnswer = Optional.of(clock.instant());
    }

    private TransactionPace transaction(String transactionalId) {
        return transactions.getOrPut(transactionalId.hashCode(), () -> new TransactionPace(timing.interval()));
    }

    /** Makes all that waits due, and lets no later request wait. */
    public void stop() {
        isStopping = true;
        queue.makeAllDueExcept(Set.of());
    }

    private void countUnlessForbidden(Request request, EarlyFlushCause cause) {
        if (timing.earlyFlushesAllowed() > 0) {
            count(request, cause);
        }
    }

    public void count(Request request, EarlyFlushCause cause) {
        earlyRequests.merge(cause, 1L, Long::sum);
        if (cause == EarlyFlushCause.IMMEDIATE) {
            request.client.neverPause();
        } else if (cause != EarlyFlushCause.PROBE) {
            request.client.flushedEarly();
        }
        // A refused request has no records, and causes no write.
        if (request.records > 0) {
            request.sender.onEarlyFlush().accept(cause);
        }
    }

    public long earlyRequests(EarlyFlushCause cause) {
        return earlyRequests.getOrDefault(cause, 0L);
    }
}
