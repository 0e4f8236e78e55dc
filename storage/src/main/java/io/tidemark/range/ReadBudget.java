package io.tidemark.range;

import io.tidemark.common.RequestDeadline;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.layout.LogSegment;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Limits the time and the bytes that one call spends on reading. Thread-safe. */
final class ReadBudget {
    static final Duration MAX_TIME = Duration.ofSeconds(10);

    /** A call may also read one block of each partition. Otherwise a wide topic would give only tiny pages. */
    static final long BASE_BYTES = 64 << 20;

    private final Clock clock;
    private final Instant end;
    private final RequestDeadline deadline;
    private final AtomicLong bytesLeft;
    private final AtomicLong spentBytes = new AtomicLong();
    private final LongConsumer searched;
    private volatile long allowedAtNanos;

    ReadBudget(Clock clock, RequestDeadline deadline, int partitions, Duration time, LongConsumer searched) {
        this.clock = clock;
        this.end = clock.instant().plus(time);
        this.deadline = deadline;
        this.bytesLeft = new AtomicLong(BASE_BYTES + (long) partitions * LogSegment.BLOCK_SIZE_BYTES);
        this.searched = searched;
    }

    void spend(long bytes) {
        bytesLeft.addAndGet(-bytes);
        spentBytes.addAndGet(bytes);
    }

    /** Lets the call end as soon as it has advanced. */
    void useUp() {
        bytesLeft.set(0);
    }

    long spentBytes() {
        return spentBytes.get();
    }

    /** Tells the caller of bytes that were read, and that the size of the answer does not show. */
    void reportSearched(long bytes) {
        searched.accept(bytes);
    }

    long bytesLeft() {
        return bytesLeft.get();
    }

    boolean isUsedUp() {
        return bytesLeft.get() <= 0 || isLate();
    }

    /** Returns whether to stop even within bytes that are downloaded. A slow store alone is no reason for that. */
    boolean isOutOfCpuTime() {
        // Each record asks, and clocks are slow to read. The CPU time moves about once in a millisecond.
        long usedNanos = CpuBudget.usedNanos();
        if (usedNanos != allowedAtNanos) {
            if (CpuBudget.isLong() && (CpuBudget.isUsedUp() || isLate())) {
                return true;
            }
            allowedAtNanos = usedNanos;
        }
        return false;
    }

    /** Returns whether to test no further record. */
    boolean mustStopTesting(RangeQuery query) {
        return query.isFilterSpent() || isOutOfCpuTime();
    }

    /** Returns whether to download nothing more. */
    boolean isSpent(RangeQuery query) {
        return isUsedUp() || mustStopTesting(query);
    }

    private boolean isLate() {
        return deadline.hasPassed(clock) || clock.instant().isAfter(end);
    }
}
