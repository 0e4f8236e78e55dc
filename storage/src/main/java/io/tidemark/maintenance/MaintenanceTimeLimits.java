package io.tidemark.maintenance;

import io.tidemark.common.RequestDeadline;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** Time limits of one maintenance run. Thread-safe. */
final class MaintenanceTimeLimits {
    /**
     * After this time, a maintenance run starts no new work. This is one minute less than
     * {@link MaintenanceRunner#MAX_RUN_TIME}, so that work in progress can still commit.
     */
    private static final Duration MAX_BUDGET = MaintenanceRunner.MAX_RUN_TIME.minusMinutes(1);

    /**
     * Scheduled maintenance reserves 1/5 of its time to remove deleted topics and unused objects. Otherwise, work on
     * partitions could use up all the time of every run.
     */
    private static final int RESERVED_PART = 5;

    private final Clock clock;
    private final Instant start;
    private final Instant partitionsEnd;
    private final Instant end;
    private volatile boolean hasEndedEarly;

    /** Creates the time limits of a maintenance run that starts now. */
    MaintenanceTimeLimits(Clock clock, MaintenanceRequest request) {
        this(clock, request.budget(), request.isScheduled());
    }

    MaintenanceTimeLimits(Clock clock, Duration wanted, boolean reservesForSweep) {
        this.clock = clock;
        this.start = clock.instant();
        Duration budget = wanted.compareTo(MAX_BUDGET) < 0 ? wanted : MAX_BUDGET;
        this.end = start.plus(budget);
        this.partitionsEnd = reservesForSweep ? end.minus(budget.dividedBy(RESERVED_PART)) : end;
    }

    Instant start() {
        return start;
    }

    /**
     * Returns the time after which this maintenance run starts no more work on partitions or transactions. Any time
     * left is for removing deleted topics and unused objects.
     */
    Instant partitionsEnd() {
        return partitionsEnd;
    }

    /**
     * Returns the time after which this maintenance run must not write to partitions.
     * {@link MaintenanceRunner#MAX_RUN_TIME} gives the reason.
     */
    RequestDeadline writeDeadline() {
        return new RequestDeadline(start.plus(MaintenanceRunner.MAX_RUN_TIME));
    }

    /** Lets the run start no more work. */
    void endNow() {
        hasEndedEarly = true;
    }

    boolean isOverForPartitions() {
        return hasEndedEarly || !clock.instant().isBefore(partitionsEnd);
    }

    /** Returns whether half of the time for partitions is over. */
    boolean isHalfOver() {
        return elapsed().multipliedBy(2).compareTo(Duration.between(start, partitionsEnd)) >= 0;
    }

    boolean isOver() {
        return hasEndedEarly || !clock.instant().isBefore(end);
    }

    Duration elapsed() {
        return Duration.between(start, clock.instant());
    }
}
