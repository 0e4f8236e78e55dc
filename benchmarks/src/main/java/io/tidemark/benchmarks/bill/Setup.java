package io.tidemark.benchmarks.bill;

import java.time.Duration;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * All that decides a run.
 *
 * @param writeUnits what the table allows in a second; empty for no limit
 * @param wantsAnswers false for {@code acks=0}. Such producers are never probed, so they have the lowest bill.
 */
record Setup(
        Workload workload,
        Duration interval,
        OptionalInt maxEarlyFlushes,
        int servers,
        int slowMotion,
        OptionalDouble writeUnits,
        boolean wantsAnswers) {
    /** An old connection has streamed for so many intervals. Its first probes are over then. */
    private static final int EARLIER_INTERVALS = 40;

    Setup withInterval(Duration other) {
        return new Setup(workload, other, maxEarlyFlushes, servers, slowMotion, writeUnits, wantsAnswers);
    }

    Setup withWriteUnits(double units) {
        return new Setup(
                workload, interval, maxEarlyFlushes, servers, slowMotion, OptionalDouble.of(units), wantsAnswers);
    }

    Setup withoutAnswers() {
        return new Setup(workload, interval, maxEarlyFlushes, servers, slowMotion, writeUnits, false);
    }

    Setup slower() {
        return new Setup(workload, interval, maxEarlyFlushes, servers, 2 * slowMotion, writeUnits, wantsAnswers);
    }

    /** Returns how long the producers stream before their habit begins. */
    Duration earlierStream() {
        return interval.multipliedBy(workload.earlierRecordsPerInterval() > 0 ? EARLIER_INTERVALS : 0);
    }

    /** Returns the records per second of that stream. */
    double earlierRate() {
        return workload.earlierRecordsPerInterval() * 1_000.0 / Math.max(1, interval.toMillis());
    }
}
