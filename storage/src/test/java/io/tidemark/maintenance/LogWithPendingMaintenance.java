package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/** Test partition with overdue maintenance, for testing lookups while data is moved or deleted. */
final class LogWithPendingMaintenance {
    static final int RECORDS_A_BATCH = 3;
    static final int BATCHES_A_SEGMENT = 16;
    static final int PAGED_BATCHES = 36;

    /** The log start offset. The first segment is deleted, and so is the first record of the next segment. */
    static final long LOG_START = RECORDS_A_BATCH * BATCHES_A_SEGMENT + 1;

    /** The first offset that is stored in pages. All earlier batches were merged into two segments. */
    static final long PAGED = 2L * RECORDS_A_BATCH * BATCHES_A_SEGMENT;

    private static final Duration BUDGET = Duration.ofMinutes(10);
    private static final String THIRTY_DAYS_MS = "2592000000";
    private static final int LATEST_AT = 5;

    final SweepEnvironment env = new SweepEnvironment(23);
    final Topic topic;

    /** The timestamps of all appended records. The index in the list is the offset. */
    private final List<Long> timestampsMs = new ArrayList<>();

    LogWithPendingMaintenance(boolean expires) {
        topic = env.create("orders", 1, Map.of("retention.ms", expires ? THIRTY_DAYS_MS : "-1"));
        append(BATCHES_A_SEGMENT, 20);
        env.mergeAll();
        append(BATCHES_A_SEGMENT, 35);
        env.mergeAll();
        env.process()
                .deleteRecords(new DeleteRecordsRequest(
                        topic.name(), List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(LOG_START)))));
        append(PAGED_BATCHES, 10);
        env.passes(Duration.ofHours(25));
    }

    /**
     * Appends batches with unordered timestamps, from about {@code daysAgo} days ago.
     *
     * <p>One record in the log's sixth batch gets the largest timestamp of all. The constructor later moves the log
     * start past that record, so tests can check that lookups ignore deleted records.
     */
    private void append(int count, int daysAgo) {
        long fromMs = SweepEnvironment.START.minus(Duration.ofDays(daysAgo)).toEpochMilli();
        for (int i = 0; i < count; i++) {
            long[] times = new long[RECORDS_A_BATCH];
            for (int record = 0; record < RECORDS_A_BATCH; record++) {
                boolean latest = timestampsMs.size() == LATEST_AT * RECORDS_A_BATCH + 1;
                times[record] =
                        latest ? SweepEnvironment.START.toEpochMilli() : fromMs + 1_000L * (i * 7 % 13) + 10L * i;
                timestampsMs.add(times[record]);
            }
            env.append(topic, 0, times);
        }
    }

    PartitionHead.Offsets offsets() {
        return env.head(topic.partition(0)).offsets();
    }

    long timestampMs(long offset) {
        return timestampsMs.get((int) offset);
    }

    /**
     * Returns the expected result of a time lookup: the first offset whose timestamp is at least {@code timestampMs}.
     * Ignores records before the log start.
     */
    Optional<Long> scan(long logStart, long timestampMs) {
        return LongStream.range(logStart, timestampsMs.size())
                .filter(offset -> timestampMs(offset) >= timestampMs)
                .boxed()
                .findFirst();
    }

    /** Returns the expected offset for a MAX_TIMESTAMP lookup. Ignores records before the log start. */
    Optional<Long> scanMaximum(long logStart) {
        return LongStream.range(logStart, timestampsMs.size())
                .map(this::timestampMs)
                .boxed()
                .max(Long::compare)
                .flatMap(maximum -> scan(logStart, maximum));
    }

    /** Runs maintenance once, and checks that it neither fails nor skips a step. */
    MaintenanceReport run(StoreInterceptor faults) {
        MaintenanceReport report = env.maintain(faults, MaintenanceRequest.due(BUDGET));
        assertThat(report.failed()).isEmpty();
        assertThat(report.skipped()).isEmpty();
        return report;
    }
}
