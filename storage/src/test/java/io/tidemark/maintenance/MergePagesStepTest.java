package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which pages the merge step copies into one segment. In some tests, another maintenance run has already written
 * a segment for these pages.
 */
final class MergePagesStepTest {
    private static final int PAGE = ConcurrentChangeEnvironment.PAGE;
    private static final Duration MAX_AGE = Duration.ofMinutes(30);

    private final ConcurrentChangeEnvironment env = new ConcurrentChangeEnvironment();

    private MaintenanceStep merge(ItemStore items) {
        return new SinglePartitionMerge(env, items, MAX_AGE);
    }

    private MaintenanceStepResult run(ItemStore items) {
        return merge(items).run(env.job());
    }

    private void pages(int count) {
        for (int i = 0; i < count; i++) {
            env.append(ConcurrentChangeEnvironment.CONTESTED, PAGE, 3);
        }
    }

    private void oldPages(int count) {
        pages(count);
        env.passes(MAX_AGE);
    }

    private LogSegment segment(long begin) {
        ItemKey key = LogSegment.key(env.contested, begin);
        return LogSegment.decode(key, env.items().get(key).orElseThrow());
    }

    private boolean hasPage(long base) {
        return env.items().get(BatchReferencePage.key(env.contested, base)).isPresent();
    }

    private List<String> objects() {
        return env.keys(LogSegment.objectPrefix(env.contested));
    }

    /** Simulates another maintenance run that writes the merged segment, but crashes before it updates the head. */
    private void anotherRunCrashesBeforeItsCommit() {
        ItemStore stopping = env.items(new FaultInjector().beforeFirst(call -> call.isHeadUpdate(), () -> {
            throw new StoreUnavailableException(Effect.NONE, "stopped");
        }));
        assertThatThrownBy(() -> run(stopping)).hasMessage("stopped");
    }

    @Test
    void mergeReplacesConsecutivePagesByOneSegment() {
        oldPages(3);

        assertThat(run(env.items())).isInstanceOf(MaintenanceStepResult.Done.class);

        assertThat(env.head().offsets().merged()).isEqualTo(3 * PAGE);
        assertThat(segment(0).lastOffset()).isEqualTo(3 * PAGE - 1);
        assertThat(List.of(hasPage(0), hasPage(PAGE), hasPage(2 * PAGE))).containsOnly(false);
        assertThat(run(env.items())).isEqualTo(MaintenanceStepResult.idle());
        env.assertConsistent("merged");
    }

    @Test
    void singlePageIsMergedOnceItIsOldEnough() {
        pages(1);
        Instant since = env.now();
        MaintenanceStepInput early = env.job();

        MaintenanceStepResult.Idle waiting =
                (MaintenanceStepResult.Idle) merge(env.items()).run(early);

        assertThat(waiting.next()).contains(since.plus(MAX_AGE));
        assertThat(waiting.unmergedSince()).contains(since);
        env.passes(MAX_AGE.minusMillis(1));
        assertThat(run(env.items())).isInstanceOf(MaintenanceStepResult.Idle.class);
        env.passes(Duration.ofMillis(1));
        assertThat(run(env.items())).isInstanceOf(MaintenanceStepResult.Done.class);
    }

    @Test
    void segmentOfCrashedMergeIsCommittedByNextMerge() {
        oldPages(1);
        anotherRunCrashesBeforeItsCommit();
        assertThat(env.head().offsets().merged()).isZero();
        LogSegment standing = segment(0);
        oldPages(2);

        assertThat(run(env.items())).isInstanceOf(MaintenanceStepResult.Done.class);

        assertThat(segment(0)).isEqualTo(standing);
        assertThat(objects()).hasSize(1);
        assertThat(env.head().offsets().merged()).isEqualTo(PAGE);
        assertThat(hasPage(0)).isFalse();
        assertThat(hasPage(PAGE)).as("the page after the committed segment").isTrue();
        run(env.items());
        assertThat(env.head().offsets().merged()).isEqualTo(3 * PAGE);
        env.assertConsistent("adopted");
    }

    /**
     * Two merges race. The first writes its segment, but crashes before it updates the head. The second must commit
     * that segment instead of its own.
     */
    @Test
    void mergeReusesTheSegmentOfAConcurrentMerge() {
        oldPages(1);
        MaintenanceStepInput seenByTheOther = env.job();
        oldPages(1);
        List<LogSegment> otherSegment = new ArrayList<>();
        ItemStore items = env.items(new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.PUT
                                && call.key().contains(" S#"),
                        () -> {
                            merge(env.items()).run(seenByTheOther);
                            otherSegment.add(segment(0));
                            // undo the competing merge's head update, to simulate a crash just before it
                            env.update(
                                    ConcurrentChangeEnvironment.CONTESTED,
                                    ItemUpdate.builder().set(PartitionHead.MERGED, ItemValue.of(0)));
                        }));

        assertThat(run(items)).isInstanceOf(MaintenanceStepResult.Done.class);

        assertThat(segment(0)).isEqualTo(otherSegment.get(0));
        assertThat(segment(0).lastOffset()).isEqualTo(PAGE - 1);
        assertThat(objects()).as("the committed segment and an orphan").hasSize(2);
        assertThat(env.head().offsets().merged()).isEqualTo(PAGE);
        assertThat(hasPage(PAGE)).isTrue();
        env.assertConsistent("adopted");
    }

    @Test
    void mergingStopsAtAMissingPage() {
        oldPages(3);
        env.items().delete(BatchReferencePage.key(env.contested, PAGE), List.of());

        assertThat(run(env.items())).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(env.head().offsets().merged()).isEqualTo(PAGE);

        assertThat(run(env.items())).isInstanceOf(MaintenanceStepResult.Skipped.class);
        assertThat(env.head().offsets().merged())
                .as("the missing page is not skipped")
                .isEqualTo(PAGE);
        assertThat(hasPage(2 * PAGE)).isTrue();
    }

    @Test
    void mergeBeginsWithTheBatchAtTheLogStart() {
        oldPages(3);
        env.deleteBefore(ConcurrentChangeEnvironment.CONTESTED, PAGE + 5);

        run(env.items());

        LogSegment segment = segment(0);
        assertThat(segment.blocks().get(0).baseOffset()).isEqualTo(PAGE + 5);
        assertThat(segment.lastOffset()).isEqualTo(3 * PAGE - 1);
        assertThat(hasPage(0))
                .as("the page is left for DeleteObsoletePagesAndSegmentsStep")
                .isTrue();
        env.assertConsistent("cut");
    }

    /**
     * Writes two new pages of 16 offsets each, and merges. The segment size is the size of both pages plus
     * {@code spareBytes}. With -1, only the first page fits and is merged. With 0, both are merged. With 1, the segment
     * is not full yet, so nothing is merged.
     */
    @ParameterizedTest
    @CsvSource({"-1, 16", "0, 32", "1, 0"})
    void newPagesAreMergedImmediatelyIfTheyFillASegment(int spareBytes, long mergedOffsets) {
        LargePageBuilder large = new LargePageBuilder();
        large.create(2 * large.pageSizeBytes() + spareBytes);
        large.append(2);

        large.merge();

        assertThat(large.head().offsets().merged()).isEqualTo(mergedOffsets);
    }

    @ParameterizedTest
    @CsvSource({"-1, 16", "0, 32", "1, 32"})
    void mergedSegmentIsNotLargerThanConfiguredSegmentSize(int spareBytes, long mergedOffsets) {
        LargePageBuilder large = new LargePageBuilder();
        large.create(2 * large.pageSizeBytes() + spareBytes);
        large.append(3);

        large.merge();

        assertThat(large.head().offsets().merged()).isEqualTo(mergedOffsets);
    }
}
