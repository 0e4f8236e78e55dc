package io.tidemark.log;

import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a READ_COMMITTED consumer never sees an aborted record while maintenance deletes old records and their
 * aborted-transaction items.
 */
final class ReadCommittedDuringMaintenanceTest {
    @ParameterizedTest
    @EnumSource
    void abortedRecordsStayHiddenWhileTheyAreBeingDeleted(TailPageOrSegment location) {
        int calls = callsOfOneFetch(location);
        assertThat(calls).isGreaterThan(3);
        for (int at = 1; at <= calls; at++) {
            TopicEnvironment env = createLog(location);
            AtomicInteger count = new AtomicInteger();
            int chosen = at;
            FaultInjector faults = new FaultInjector()
                    .beforeFirst(_ -> count.incrementAndGet() == chosen, () -> deleteAndRemoveAll(env));
            TransactionWritingProcess reader = new TransactionWritingProcess(env, faults);

            FetchResult answer = reader.tryFetchCommitted(0, 0, 1 << 20);

            assertThat(faults.triggered()).isTrue();
            assertThat(aborted(env))
                    .as("aborted transactions, first in %s", location)
                    .isZero();
            if (answer instanceof FetchedBatches fetched) {
                assertThat(ReadCommittedFilter.shown(fetched, 0))
                        .as("call %d of %d", at, calls)
                        .hasSize(1)
                        .allSatisfy(shown -> assertThat(shown.offset()).isEqualTo(2));
            } else {
                assertThat(answer).isInstanceOf(FetchResult.OutOfRange.class);
            }
        }
    }

    /**
     * Crashes maintenance at each store call while it deletes old records. Separate items list which transactions were
     * aborted. Maintenance must delete these items after the records. Otherwise, a consumer would see aborted records.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TAIL")
    @Exhaustive
    void abortedRecordsStayHiddenIfMaintenanceCrashesWhileDeleting(TailPageOrSegment location) {
        int calls = callsOfOneFetch(location);
        for (int at = 1; at <= calls; at++) {
            long aborted = 2;
            for (int stop = 0; aborted > 0; stop++) {
                TopicEnvironment env = createLog(location);
                AtomicInteger count = new AtomicInteger();
                int chosen = at;
                FaultInjector stopping = new FaultInjector().stopAfter(stop);
                TransactionWritingProcess reader = new TransactionWritingProcess(
                        env, new FaultInjector().beforeFirst(_ -> count.incrementAndGet() == chosen, () -> {
                                    deleteAll(env);
                                    remove(env, stopping);
                                }));

                FetchResult answer = reader.tryFetchCommitted(0, 0, 1 << 20);

                aborted = aborted(env);
                assertThat(
                                answer instanceof FetchedBatches fetched
                                        ? ReadCommittedFilter.shown(fetched, 0)
                                        : List.<StoredRecord>of())
                        .as("call %d of %d, maintenance stops after call %d", at, calls, stop)
                        .allSatisfy(shown -> assertThat(shown.offset()).isEqualTo(2));
            }
        }
    }

    /**
     * Tests a race between two maintenance runs. The first run deletes the data below the log start offset. Meanwhile,
     * the second run merges a page with an aborted record into a segment.
     *
     * <p>The first run must keep the item that marks the record as aborted, or consumers would see the record. The
     * first run could miss the record while the record moves from the page to the segment. That run would then delete
     * that item as unneeded.
     */
    @Test
    void abortedRecordStaysHiddenIfMergeRunsWhileOldItemsAreDeleted() {
        FaultInjector counted = new FaultInjector();
        remove(createLogWithSegmentAndPage(), counted);
        assertThat(counted.calls()).hasSizeGreaterThan(5);
        for (int at = 0; at < counted.calls().size(); at++) {
            TopicEnvironment env = createLogWithSegmentAndPage();
            remove(env, new FaultInjector().beforeCall(at + 1, () -> maintain(env, Duration.ofHours(25))));

            assertThat(env.head(0).offsets().merged()).isEqualTo(4);
            assertThat(aborted(env)).as("before call %d", at).isEqualTo(1);
            assertThat(ReadCommittedFilter.shown(new TransactionWritingProcess(env).fetchCommitted(0, 2), 2))
                    .isEmpty();
        }
    }

    /**
     * Creates a partition with one segment to delete and one page to merge. The segment has offsets 0 and 1, and the
     * log starts at 2. The page has an aborted record at offset 2.
     */
    private static TopicEnvironment createLogWithSegmentAndPage() {
        TopicEnvironment env = TopicEnvironment.inMemory(1);
        TransactionWritingProcess process = new TransactionWritingProcess(env);
        value(process.write(0, transaction(1, 0), 0));
        process.commit(0, transaction(1, 0));
        maintain(env, Duration.ofMinutes(20));
        maintain(env, Duration.ofHours(25));
        value(process.write(0, transaction(2, 0), 0));
        process.abort(0, transaction(2, 0));
        maintain(env, Duration.ofMinutes(20));
        value(process.tidemark()
                .deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(2L)))))
                .get(0));
        return env;
    }

    private static void remove(TopicEnvironment env, StoreInterceptor faults) {
        env.maintain(
                faults,
                new MaintenanceRequest(
                        Duration.ofMinutes(10), Set.of(MaintenanceStepName.REMOVE), Set.of(TopicEnvironment.TOPIC)));
    }

    private static int callsOfOneFetch(TailPageOrSegment location) {
        TopicEnvironment env = createLog(location);
        AtomicInteger count = new AtomicInteger();
        FaultInjector faults = new FaultInjector().beforeFirst(_ -> count.incrementAndGet() == 0, () -> {});
        assertThat(new TransactionWritingProcess(env, faults)
                        .fetchCommitted(0, 0)
                        .batches())
                .hasSize(6);
        return count.get();
    }

    /**
     * Creates a partition with six offsets: 0 and 3 are aborted records, 2 is a committed record, and 1, 4 and 5 are
     * markers. The parameter says whether they are in the tail, a page or a segment.
     */
    private static TopicEnvironment createLog(TailPageOrSegment location) {
        TopicEnvironment env = TopicEnvironment.inMemory(1);
        TransactionWritingProcess process = new TransactionWritingProcess(env);
        value(process.write(0, transaction(1, 0), 0));
        process.abort(0, transaction(1, 0));
        value(process.write(0, transaction(3, 0), 0));
        value(process.write(0, transaction(2, 0), 0));
        process.commit(0, transaction(3, 0));
        process.abort(0, transaction(2, 0));
        if (location != TailPageOrSegment.TAIL) {
            maintain(env, Duration.ofMinutes(20));
        }
        if (location == TailPageOrSegment.SEGMENT) {
            maintain(env, Duration.ofHours(25));
        }
        PartitionHead.Offsets offsets = env.head(0).offsets();
        assertThat(offsets.low()).isZero();
        assertThat(offsets.sealed()).isEqualTo(location == TailPageOrSegment.TAIL ? 0 : 6);
        assertThat(offsets.merged()).isEqualTo(location == TailPageOrSegment.SEGMENT ? 6 : 0);
        return env;
    }

    private static void deleteAndRemoveAll(TopicEnvironment env) {
        deleteAll(env);
        maintain(env, Duration.ofMinutes(20));
    }

    private static void deleteAll(TopicEnvironment env) {
        value(env.process()
                .deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.empty()))))
                .get(0));
    }

    private static void maintain(TopicEnvironment env, Duration later) {
        env.clock().advance(later);
        new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL)
                .run(new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(TopicEnvironment.TOPIC)));
    }

    private static int aborted(TopicEnvironment env) {
        return env.items()
                .query(AbortedTransaction.from(env.topic().partition(0), 0, 9))
                .entries()
                .size();
    }
}
