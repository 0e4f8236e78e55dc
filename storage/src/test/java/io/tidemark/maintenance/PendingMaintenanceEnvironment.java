package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Test environment with a maintenance backlog. Each batch has one record.
 *
 * <p>Maintenance must delete an expired page, an orphan object and the data of a deleted topic. It must also merge
 * pages, and move batches from the partition head into a page.
 */
final class PendingMaintenanceEnvironment extends SweepEnvironment {
    static final int BATCHES = 60;
    static final Duration DAY = Duration.ofDays(1);

    private static final int FIRST_PAGE = 16;

    final Topic topic;
    private final TopicPartition partition;

    /** The timestamps of all appended records. The index in the list is the offset. */
    private final List<Long> timestampsMs = new ArrayList<>();

    PendingMaintenanceEnvironment(long seed) {
        super(seed);
        topic = create("orders", 1, Map.of("retention.ms", "864000000"));
        partition = new TopicPartition(topic.name(), 0);
        Topic deleted = create("deleted", 2);
        append(deleted, 1, 5);
        process().topics().delete(deleted.name());
        for (int i = 0; i < BATCHES; i++) {
            append(START.minus(Duration.ofDays(ageDays(i))).toEpochMilli() + i);
        }
        passes(DAY.plusHours(1));
        garbage(DAY);
    }

    private static int ageDays(int offset) {
        if (offset < FIRST_PAGE) {
            return 10;
        }
        return offset < 2 * FIRST_PAGE ? 8 : 1;
    }

    void append(long timestampMs) {
        assertThat(append(topic, 0, timestampMs)).isEqualTo(timestampsMs.size());
        timestampsMs.add(timestampMs);
    }

    void deleteBefore(long offset) {
        deleteBefore(partition, offset);
    }

    PartitionHead.Offsets offsets() {
        return head(topic.partition(0)).offsets();
    }

    /**
     * Checks that the stored data is consistent, and that no record is missing. Lookups by timestamp must give the same
     * results as a search through all records.
     */
    void assertConsistent(String where) {
        assertAudited(where);
        long low = offsets().low();
        assertThat(offsets().high()).as(where).isEqualTo(timestampsMs.size());
        assertThat(readAll(topic, 0)).as(where).isEqualTo((int) (timestampsMs.size() - low));
        for (int i = 0; i < timestampsMs.size(); i += 7) {
            long asked = timestampsMs.get(i);
            assertThat(value(list(process(), partition, asked)).offset())
                    .as(where + ", timestamp " + asked)
                    .isEqualTo(scan(low, asked));
        }
    }

    private Optional<Long> scan(long low, long timestampMs) {
        return LongStream.range(low, timestampsMs.size())
                .filter(offset -> timestampsMs.get((int) offset) >= timestampMs)
                .boxed()
                .findFirst();
    }

    /** Runs maintenance for several simulated days, and then checks that no work is left. */
    void assertAllWorkCompleted(String where) {
        for (int run = 0; run < 3; run++) {
            passes(DAY);
            MaintenanceReport report = runDue(StoreInterceptor.NONE);
            assertThat(report.failed()).as(where).isEmpty();
            assertThat(report.skipped()).as(where).isEmpty();
            assertConsistent(where + ", after run " + run);
        }
        swept();
        passes(DAY);
        sweepAllOrphans();
        assertAuditedAfterSweep(where);
        assertThat(audit().orphanObjects()).as(where).isZero();
        assertThat(items().query(PendingTopicPurge.range(1)).entries())
                .as(where)
                .isEmpty();
        PartitionHead.Offsets offsets = offsets();
        assertThat(Math.max(offsets.low(), offsets.merged())).as(where).isEqualTo(offsets.high());
        assertThat(offsets.low()).as(where).isGreaterThanOrEqualTo(FIRST_PAGE);
    }
}
