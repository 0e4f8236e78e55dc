package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.partition.LogStartUpdateBuilder;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.metered.StoreUsage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that maintenance deletes the items below the log start, with only a few store calls. */
final class DeleteObsoletePagesAndSegmentsStepTest {
    private static final int PARTS = 400;

    private static List<Long> offsets(LogWithStoreCallCounter log) {
        return log.entries(1).stream().map(TimeIndexEntry::offset).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 40, 150})
    void deletingSegmentsDoesNotScanTheWholeLog(int removed) {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(PARTS, 0);
        log.moveLogStart(removed);

        StoreUsage cost = log.costOf(new DeleteObsoletePagesAndSegmentsStep(log.items()));

        // The step reads about 3 items for each deleted segment, however long the log is. It deletes each segment and
        // its time-index entry. It also deletes the entry that points to the new log start: a search starts there
        // anyway.
        assertThat(cost.itemReads().returned()).isLessThanOrEqualTo(3L * removed + 4);
        assertThat(cost.itemWrites().deletes()).isEqualTo(2L * removed + 1);
        assertThat(offsets(log)).isEqualTo(LogWithStoreCallCounter.begins(removed + 1, PARTS));
    }

    @Test
    void deletingPagesDoesNotScanTheWholeLog() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, PARTS);
        log.moveLogStart(3);

        StoreUsage cost = log.costOf(new DeleteObsoletePagesAndSegmentsStep(log.items()));

        assertThat(cost.itemReads().returned()).isLessThanOrEqualTo(3L * 3 + 4);
        assertThat(offsets(log)).isEqualTo(LogWithStoreCallCounter.begins(4, PARTS));
    }

    @Test
    void mergedPagesAreDeletedWithoutReadingTheWholeTimeIndex() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, PARTS);
        log.set(ItemUpdate.builder().set(PartitionHead.MERGED, ItemValue.of(LogWithStoreCallCounter.begin(2))));

        StoreUsage cost = log.costOf(new DeleteObsoletePagesAndSegmentsStep(log.items()));

        // Allowed reads: the 2 pages that the step deletes, 3 time-index entries, and the first page that it keeps. The
        // index query asks for one entry per deleted page, plus one.
        assertThat(cost.itemReads().returned()).isLessThanOrEqualTo(2 + 3 + 1);
        assertThat(offsets(log)).isEqualTo(LogWithStoreCallCounter.begins(1, PARTS));
    }

    /**
     * All records are deleted, and then records with lower timestamps are appended. The time index is sorted by
     * timestamp, so its old and new entries are mixed. Maintenance must delete only the old entries.
     */
    @Test
    void cleanupRemovesOnlyObsoleteIndexEntriesIfTimestampsAreUnordered() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, 5);
        log.set(LogStartUpdateBuilder.move(log.head(), LogWithStoreCallCounter.begin(5)));
        log.page(LogWithStoreCallCounter.timestampMs(1) + 1);
        log.page(LogWithStoreCallCounter.timestampMs(3) + 1);
        log.page(LogWithStoreCallCounter.timestampMs(9));
        log.moveLogStart(6);
        assertThat(offsets(log)).isEqualTo(List.of(0L, 10L, 50L, 20L, 30L, 60L, 40L, 70L));

        MaintenanceStepResult outcome = log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());

        assertThat(outcome).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(offsets(log)).containsExactly(70L);
    }

    @Test
    void staleIndexEntryWrittenLateIsRemovedWhenTheNextPageIsDeleted() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, 5);
        log.set(LogStartUpdateBuilder.move(log.head(), LogWithStoreCallCounter.begin(5)));
        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());
        log.page(LogWithStoreCallCounter.timestampMs(1));
        log.page(LogWithStoreCallCounter.timestampMs(3));
        log.page(LogWithStoreCallCounter.timestampMs(4));
        TimeIndexEntry late = new TimeIndexEntry(
                LogWithStoreCallCounter.timestampMs(2), 20, LogWithStoreCallCounter.timestampMs(1), 0);
        log.put(1, late);
        log.moveLogStart(5);

        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());
        assertThat(log.entries(1))
                .as("without deleted data, index entries are not checked")
                .contains(late);

        log.moveLogStart(6);
        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());
        assertThat(offsets(log)).containsExactly(70L);
    }

    @Test
    void nextCleanupRemovesTimeIndexEntriesLeftByACrash() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(PARTS, 0);
        log.moveLogStart(5);
        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());
        for (int part = 0; part < 5; part++) {
            log.put(
                    1,
                    new TimeIndexEntry(
                            LogWithStoreCallCounter.timestampMs(part),
                            LogWithStoreCallCounter.begin(part),
                            LogWithStoreCallCounter.timestampMs(part - 1),
                            0));
        }
        log.moveLogStart(6);

        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());

        assertThat(offsets(log)).isEqualTo(LogWithStoreCallCounter.begins(7, PARTS));
    }

    @Test
    void maintenanceReadsNoItemsIfNothingIsBelowLogStart() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(PARTS, 50);
        log.moveLogStart(7);
        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());

        StoreUsage cost = log.costOf(new DeleteObsoletePagesAndSegmentsStep(log.items()));

        assertThat(cost.itemReads().returned()).isZero();
        assertThat(cost.itemReads().queries()).isLessThanOrEqualTo(2);
        assertThat(cost.itemWrites().requests()).isZero();
    }
}
