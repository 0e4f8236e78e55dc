package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.LogSegment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that a compaction needs only a few store calls. Each segment of the test log has about 1 MiB. */
final class CompactionCostTest {
    private static final int SEGMENTS = 5;
    private static final int BATCHES = 16;
    private static final int RECORDS = 60;
    private static final String VALUE = "v".repeat(1_000);

    private final CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(
            1, "min.cleanable.dirty.ratio", "0", "segment.bytes", Integer.toString(1 << 20));

    @Test
    void compactionReadsCleanSegmentsOnceAndDirtySegmentsTwice() {
        for (int segment = 0; segment < SEGMENTS; segment++) {
            fill(segment * BATCHES, BATCHES);
        }
        compacted.merge();
        compacted.compact();
        assertThat(compacted.segments()).hasSizeGreaterThanOrEqualTo(SEGMENTS);
        List<LogSegment> before = compacted.segments();
        assertIdleStepReadsNoSegments();

        // overwrite keys from the first segment only, so that compaction rewrites no other segment
        fill(BATCHES - 4, 3);
        compacted.merge();
        StoreUsage cost = metered();

        List<LogSegment> after = compacted.segments();
        LogSegment dirty = after.get(before.size());
        assertThat(after.get(0).object()).isNotEqualTo(before.get(0).object());
        assertThat(after.subList(1, before.size())).isEqualTo(before.subList(1, before.size()));
        long storedBytes = before.stream().mapToLong(LogSegment::storedBytes).sum() + dirty.storedBytes();
        // Every segment is read once to compact it. The new (dirty) segment is read once more, to collect its keys.
        assertThat(cost.objectReads().bytes()).isEqualTo(storedBytes + dirty.storedBytes());
        assertThat(cost.objectReads().gets()).isLessThanOrEqualTo(2L * after.size() + 2);
        assertThat(cost.objectWrites().bytes()).isEqualTo(after.get(0).storedBytes());
        assertThat(cost.objectWrites().puts()).isEqualTo(1);
        assertThat(cost.itemWrites().puts())
                .as("the swap, the segment, and the end of the pass")
                .isEqualTo(3);
        assertThat(cost.itemWrites().updates()).isEqualTo(1);
        assertThat(cost.itemWrites().deletes()).isZero();
        // Compaction makes 6 single-item reads: the mark of a copy, the topic (twice), the head, the time and its
        // progress. It also runs 6 queries: 5 for segments and 1 for aborted transactions.
        assertThat(cost.itemReads().gets()).isEqualTo(6);
        assertThat(cost.itemReads().queries()).isEqualTo(6);
    }

    private void assertIdleStepReadsNoSegments() {
        StoreUsage idle = metered();
        assertThat(idle.itemReads().gets())
                .as("mark of a copy, topic, twice, head, and when tombstones expire")
                .isEqualTo(5);
        assertThat(idle.itemReads().queries()).isZero();
        assertThat(idle.objectReads().gets()).isZero();
        assertThat(idle.itemWrites().requests()).isZero();
    }

    private StoreUsage metered() {
        StoreUsageCounter meter = new StoreUsageCounter();
        MaintenanceRunner maintenance = new MaintenanceRunner(
                new MeteredObjectStore(compacted.objects(), meter),
                new MeteredItemStore(compacted.items(), meter),
                compacted.environment(),
                MaintenanceSettings.USUAL);
        maintenance.run(new MaintenanceRequest(
                Duration.ofMinutes(5), Set.of(MaintenanceStepName.COMPACT), Set.of(compacted.topic.name())));
        return meter.reading();
    }

    /**
     * Appends batches with the numbers {@code first}, {@code first + 1} and so on. Batches with the same number have
     * the same keys, so the newer batch replaces the records of the older one.
     */
    private void fill(int first, int batches) {
        for (int batch = first; batch < first + batches; batch++) {
            String[] records = new String[RECORDS];
            for (int i = 0; i < RECORDS; i++) {
                records[i] = "key-" + batch + "-" + i + "=" + VALUE + "@" + (batch + 1);
            }
            compacted.append(records);
        }
    }
}
