package io.tidemark.maintenance;

import static io.tidemark.maintenance.MaintenanceStepName.ADD_PLACES;
import static io.tidemark.maintenance.MaintenanceStepName.MERGE;
import static io.tidemark.maintenance.MaintenanceStepName.REBUILD_INDEX;
import static io.tidemark.maintenance.MaintenanceStepName.REMOVE;
import static io.tidemark.maintenance.MaintenanceStepName.SEAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.ItemSize;
import io.tidemark.topic.SegmentCompression;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the index entries of segments get their batch locations, and how long they keep them. */
final class AddBatchLocationsStepTest {
    private static final int BATCHES_PER_SEGMENT = 150;
    private static final long RECORDS_PER_SEGMENT = (long) BATCHES_PER_SEGMENT * TimedLog.RECORDS_PER_BATCH;

    private final TimedLog log = new TimedLog(1);

    private List<TimeIndexEntry> twoSegments() {
        log.appendBatchesOf16Kb(BATCHES_PER_SEGMENT).merge();
        log.appendBatchesOf16Kb(BATCHES_PER_SEGMENT).merge();
        return log.entries();
    }

    /** Leaves one entry without batch locations for each segment, as an earlier release writes them. */
    private void dropLocations() {
        TimeIndexEntry first = log.entries().get(0);
        for (TimeIndexEntry entry : log.entries()) {
            boolean isSameSegment = TimedLog.spansOf(entry)
                    .object()
                    .equals(TimedLog.spansOf(first).object());
            if (isSameSegment && !entry.equals(first)) {
                log.delete(new TimeIndexEntry(entry.previousMaxMs(), 0, 0, 0));
            }
            if (!isSameSegment) {
                first = entry;
            }
            log.put(new TimeIndexEntry(entry.timestampMs(), first.offset(), first.previousMaxMs(), first.fromOffset()));
        }
    }

    @Test
    void mergeWritesEntriesOfOneWriteUnitWithASpanForEachBatch() {
        List<TimeIndexEntry> entries = twoSegments();

        assertThat(entries).hasSize(4);
        assertThat(entries.stream().flatMap(entry -> TimedLog.spansOf(entry).spans().stream()))
                .hasSize(2 * BATCHES_PER_SEGMENT);
        assertThat(entries)
                .isNotEmpty()
                .allMatch(entry -> ItemSize.bytes(
                                TimeIndexEntry.key(log.topic().partition(0), 1, entry.timestampMs()), entry.encode())
                        <= 1_024);
        log.assertAudited("after the merges");
    }

    @Test
    void segmentsWithLocationsAreCheckedOnceAndNotRead() {
        twoSegments();
        FaultInjector first = new FaultInjector();
        FaultInjector second = new FaultInjector();

        assertThat(log.run(first, ADD_PLACES).done()).isEmpty();
        log.run(second, ADD_PLACES);

        assertThat(first.count(CallType.GET_OBJECT)).isZero();
        assertThat(first.count(CallType.PUT)).as("the cursor").isEqualTo(1);
        assertThat(second.count(CallType.QUERY) + second.count(CallType.PUT)).isZero();
    }

    @Test
    void idlePartitionOfAnEarlierReleaseGetsLocationsAfterTheDailySweep() {
        List<TimeIndexEntry> located = twoSegments();
        log.runDue(StoreInterceptor.NONE);
        dropLocations();
        log.items().delete(BatchLocationsCursor.key(log.topic().partition(0)), List.of());
        assertThat(log.entries()).hasSize(2);

        log.passes(Duration.ofHours(25));
        log.runDue(StoreInterceptor.NONE);
        log.passes(Duration.ofMinutes(11));
        MaintenanceReport report = log.runDue(StoreInterceptor.NONE);

        assertThat(report.done()).containsKey(ADD_PLACES);
        assertThat(log.entries()).isEqualTo(located);
    }

    @ParameterizedTest
    @CsvSource({"NONE, 3", "ZSTD, 1"})
    void oldSegmentsAreReadOnce(SegmentCompression form, int storedMib) {
        SegmentForms.configure(log.process(), log.topic().name(), form);
        twoSegments();
        dropLocations();
        FaultInjector calls = new FaultInjector();

        log.run(calls, ADD_PLACES);

        assertThat(calls.count(CallType.GET_OBJECT)).as("one for each MiB").isEqualTo(2L * storedMib);
        assertThat(calls.count(CallType.PUT)).as("entries and cursor").isEqualTo(4 + 1);
    }

    @Test
    void firstSegmentGetsLocationsThoughAnEarlierReleaseHasDeletedItsEntry() {
        List<TimeIndexEntry> located = twoSegments();
        dropLocations();
        log.delete(log.entries().get(0));

        log.run(StoreInterceptor.NONE, ADD_PLACES);

        assertThat(log.entries()).isEqualTo(located);
    }

    @Test
    void rebuiltIndexGetsItsLocationsBack() {
        List<TimeIndexEntry> located = twoSegments();
        log.run(StoreInterceptor.NONE, ADD_PLACES);

        log.run(StoreInterceptor.NONE, REBUILD_INDEX, ADD_PLACES);

        assertThat(log.head(log.topic().partition(0)).timeIndex().indexVersion())
                .isEqualTo(2);
        assertThat(log.entries()).isEqualTo(located);
    }

    @Test
    @Exhaustive
    void mergeThatStopsAtAnyCallIsCompletedByTheNextRun() {
        for (int call = 1; ; call++) {
            TimedLog stopped = new TimedLog(1).append(1, 1, 5_000).merge().append(33, 1, 5_000);
            stopped.passes(Duration.ofHours(25));
            FaultInjector faults = new FaultInjector().stopAfter(call);
            try {
                stopped.run(faults, SEAL, MERGE);
            } catch (RuntimeException _) {
                assertThat(faults.triggered()).isTrue();
            }
            stopped.assertAudited("stopped after call " + call);

            stopped.run(StoreInterceptor.NONE, SEAL, REMOVE, MERGE, ADD_PLACES);

            assertThat(stopped.entries().stream().flatMap(entry -> TimedLog.spansOf(entry).spans().stream()))
                    .as("stopped after call %d", call)
                    .hasSize(34);
            if (!faults.triggered()) {
                return;
            }
        }
    }

    @Test
    @Exhaustive
    void visitEndsAtItsLimitAndSchedulesTheNext() {
        for (int segment = 0; segment < AddBatchLocationsStep.SEGMENTS_PER_VISIT + 2; segment++) {
            log.append(1, 1, 1).merge();
        }
        dropLocations();

        log.runDue(StoreInterceptor.NONE);
        assertThat(log.entries())
                .filteredOn(entry -> entry.locations().isEmpty())
                .hasSize(2);

        log.passes(Duration.ofMinutes(11));
        log.runDue(StoreInterceptor.NONE);
        assertThat(log.entries())
                .isNotEmpty()
                .allMatch(entry -> entry.locations().isPresent());
    }

    @Test
    void lostObjectDoesNotKeepLaterSegmentsFromTheirLocations() {
        List<TimeIndexEntry> located = twoSegments();
        dropLocations();
        log.objects()
                .delete(List.of(
                        TimedLog.spansOf(located.get(0)).objectKey(log.topic().partition(0))));

        log.run(StoreInterceptor.NONE, ADD_PLACES);

        assertThat(log.entries()).hasSize(3).endsWith(located.get(2), located.get(3));
    }

    @Test
    void entryAtTheLogStartStaysWhileItHasALocation() {
        List<TimeIndexEntry> located = twoSegments();
        log.deleteBefore(log.partition(0), RECORDS_PER_SEGMENT + 1);

        log.run(StoreInterceptor.NONE, REMOVE);

        assertThat(log.entries()).isEqualTo(located.subList(2, 4));
    }
}
