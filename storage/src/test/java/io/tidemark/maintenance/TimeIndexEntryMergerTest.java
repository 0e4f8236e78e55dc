package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that merging pages into a segment replaces the pages' time index entries with one entry. The log has pages 0 to
 * 9, and pages 3 to 5 are merged.
 */
final class TimeIndexEntryMergerTest {
    private static final int PAGES = 10;
    private static final int FIRST = 3;
    private static final int LAST = 5;

    private final LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, PAGES);
    private final List<TimeIndexEntry> before = log.entries(1);

    private void merge(ItemStore items) {
        merge(items, log, merged());
    }

    private static void merge(ItemStore items, LogWithStoreCallCounter log, List<BatchReferencePage> pages) {
        List<LogSegment.Block> blocks = pages.stream()
                .map(page -> new LogSegment.Block(page.baseOffset(), 0, page.maxTimestampMs()))
                .toList();
        LogSegment segment = new LogSegment(
                pages.get(0).baseOffset(),
                pages.getLast().lastOffset(),
                ObjectId.create(Instant.EPOCH, new Random(1)),
                1,
                0,
                blocks);
        new TimeIndexEntryMerger(items, log.env.partition, log.head(), segment, pages.size(), ParallelLoop.ONE)
                .mergeIntoOne();
    }

    private List<BatchReferencePage> merged() {
        List<BatchReferencePage> merged = new ArrayList<>();
        for (int page = FIRST; page <= LAST; page++) {
            merged.add(page(page));
        }
        return merged;
    }

    private BatchReferencePage page(int page) {
        ItemKey key = BatchReferencePage.key(log.env.partition, LogWithStoreCallCounter.begin(page));
        return BatchReferencePage.decode(key, log.plain().get(key).orElseThrow());
    }

    private void lose(int page) {
        log.plain()
                .delete(TimeIndexEntry.key(log.env.partition, 1, LogWithStoreCallCounter.timestampMs(page)), List.of());
    }

    private List<TimeIndexEntry> expectedWith(TimeIndexEntry mergedEntry) {
        List<TimeIndexEntry> expected = new ArrayList<>(before.subList(0, FIRST));
        expected.add(mergedEntry);
        expected.addAll(before.subList(LAST + 1, PAGES));
        return expected;
    }

    private static TimeIndexEntry mergedEntry(int highest, int lowest) {
        return new TimeIndexEntry(
                LogWithStoreCallCounter.timestampMs(highest),
                LogWithStoreCallCounter.begin(lowest),
                LogWithStoreCallCounter.timestampMs(lowest - 1),
                0);
    }

    @Test
    void timeIndexEntriesOfMergedPagesBecomeOneEntry() {
        merge(log.plain());

        assertThat(log.entries(1)).isEqualTo(expectedWith(mergedEntry(LAST, FIRST)));

        merge(log.plain());
        assertThat(log.entries(1))
                .as("a second merge changes nothing")
                .isEqualTo(expectedWith(mergedEntry(LAST, FIRST)));
    }

    @Test
    void timeIndexIsMergedEvenIfTheFirstPageHasNoEntry() {
        lose(FIRST);

        merge(log.plain());

        assertThat(log.entries(1)).isEqualTo(expectedWith(mergedEntry(LAST, FIRST + 1)));
    }

    @Test
    void timeIndexIsMergedEvenIfTheLastPageHasNoEntry() {
        lose(LAST);

        merge(log.plain());

        assertThat(log.entries(1)).isEqualTo(expectedWith(mergedEntry(LAST - 1, FIRST)));
    }

    @Test
    void timeIndexIsUnchangedIfTheMergedPagesHaveOnlyOneEntry() {
        lose(FIRST);
        lose(FIRST + 1);

        assertThat(log.costOf(() -> merge(log.items())).itemWrites().requests()).isZero();
        assertThat(log.entries(1)).isEqualTo(expectedWith(before.get(LAST)));
    }

    @Test
    void timeIndexEntriesAreNotMergedIfTheLastOneChangesConcurrently() {
        TimeIndexEntry changed = new TimeIndexEntry(
                LogWithStoreCallCounter.timestampMs(LAST),
                LogWithStoreCallCounter.begin(1),
                LogWithStoreCallCounter.timestampMs(0),
                0);
        merge(new InterceptedItemStore(log.plain(), new FaultInjector().beforeCall(2, () -> log.put(1, changed))));

        List<TimeIndexEntry> expected = new ArrayList<>(before);
        expected.set(LAST, changed);
        assertThat(log.entries(1)).isEqualTo(expected);
    }

    @Test
    void mergeSendsNoTimeIndexQueriesIfPartitionHasNoTimeIndex() {
        log.set(ItemUpdate.builder().set(PartitionHead.INDEX, ItemValue.of(0)));

        assertThat(log.costOf(() -> merge(log.items())).itemReads().queries()).isZero();
    }

    /**
     * Merges three pages at the end of a long log. One has a very old timestamp, and two have the newest timestamps.
     * Almost all 300 index entries lie between these timestamps, but the merge must read only a few entries.
     */
    @Test
    void mergingPagesDoesNotScanTheWholeTimeIndex() {
        LogWithStoreCallCounter longer = new LogWithStoreCallCounter(0, 300);
        List<BatchReferencePage> merged = List.of(
                longer.page(LogWithStoreCallCounter.timestampMs(2)),
                longer.page(LogWithStoreCallCounter.timestampMs(301)),
                longer.page(LogWithStoreCallCounter.timestampMs(302)));

        long returned = longer.costOf(() -> merge(longer.items(), longer, merged))
                .itemReads()
                .returned();

        assertThat(returned).isLessThanOrEqualTo(merged.size() + 1);
        assertThat(longer.entries(1))
                .hasSize(301)
                .last()
                .isEqualTo(new TimeIndexEntry(
                        LogWithStoreCallCounter.timestampMs(302),
                        LogWithStoreCallCounter.begin(301),
                        LogWithStoreCallCounter.timestampMs(299),
                        0));
    }
}
