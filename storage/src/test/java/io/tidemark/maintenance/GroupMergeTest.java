package io.tidemark.maintenance;

import static io.tidemark.maintenance.SharedObjectEnvironment.PAGE;
import static io.tidemark.maintenance.SharedObjectEnvironment.batchReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.maintenance.MaintenanceReport.Incident;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.SegmentCompression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the merge of neighbouring partitions, whose batches share objects. */
final class GroupMergeTest {
    private static final Duration OLD = Duration.ofHours(25);
    private static final Duration NEXT_VISIT = Duration.ofMinutes(20);

    /** With values of this size, an object is too large for an item. */
    private static final int LARGE = 4_000;

    private static SharedObjectEnvironment old(int partitions, int valueBytes, int requests) {
        SharedObjectEnvironment env = new SharedObjectEnvironment(partitions, valueBytes);
        env.write(requests);
        env.passes(OLD);
        return env;
    }

    @Test
    void eachGroupOf32PartitionsReadsASharedObjectOnce() {
        SharedObjectEnvironment env = old(40, 200, 2 * PAGE);
        FaultInjector calls = new FaultInjector();

        MaintenanceReport report = env.runDue(calls);

        assertThat(report.done()).containsEntry(MaintenanceStepName.MERGE, 40);
        assertThat(batchReads(calls)).isEqualTo(2 * 2 * PAGE);
        assertThat(calls.count(CallType.PUT_OBJECT)).isEqualTo(40);
        assertThat(env.merged()).containsOnly(2 * PAGE);
        env.assertAllRecordsAreReadable("merged");
        env.assertAudited("merged");
    }

    @Test
    void objectIsReadOnceAlsoIfTheMergeNeedsManyWindows() {
        SharedObjectEnvironment env = old(3, LARGE, 4 * PAGE);
        FaultInjector calls = new FaultInjector();

        // The window has 256 KiB, and the objects have 780 KB together.
        env.runDue(calls, MaintenanceSettings.USUAL, new MergeLimits(2 << 20, 1));

        assertThat(batchReads(calls)).isEqualTo(4 * PAGE);
        assertThat(env.merged()).containsOnly(4 * PAGE);
        env.assertAllRecordsAreReadable("merged");
    }

    @Test
    void thousandReferencesStartAMergeThatTakesNeighboursWithAHundredAlong() {
        SharedObjectEnvironment env = new SharedObjectEnvironment(3, 20);
        env.write(96, 0, 1, 2);
        env.write(4, 0, 1);
        env.write(899, 0);
        env.passes(NEXT_VISIT);
        env.runDue(StoreInterceptor.NONE);
        assertThat(env.merged()).as("with 999 references").containsExactly(0, 0, 0);

        env.write(1, 0);
        env.write(1, 1, 2);
        env.passes(NEXT_VISIT);
        env.runDue(StoreInterceptor.NONE);

        assertThat(env.merged()).containsExactly(1_000, 101, 0);
        env.assertAllRecordsAreReadable("merged");
    }

    @Test
    void groupShrinksUntilItsUploadsFitIntoMemory() {
        SharedObjectEnvironment env = old(6, LARGE, PAGE);
        // A small compressed segment begins its upload only at the end, so its calls do not show the group.
        SegmentForms.configure(env.process(), env.topic.name(), SegmentCompression.NONE);
        AtomicInteger open = new AtomicInteger();
        AtomicInteger mostOpen = new AtomicInteger();
        FaultInjector calls = new FaultInjector().afterEach(call -> {
            if (call.kind() == CallType.BEGIN_OBJECT) {
                mostOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
            } else if (call.kind() == CallType.PUT_OBJECT) {
                open.decrementAndGet();
            }
        });

        // Half of this memory is for the partitions, and each of them needs 68 KB.
        env.runDue(calls, MaintenanceSettings.USUAL, new MergeLimits(300_000, 1));

        assertThat(mostOpen).hasValue(2);
        assertThat(batchReads(calls)).isEqualTo(3 * PAGE);
        assertThat(env.merged()).containsOnly(PAGE);
    }

    @Test
    void fullSegmentsOf32PartitionsFitIntoTheFunctionAndThoseOf3IntoASmallServer() {
        long fullSegment = (8 << 20) + MergePlan.MAX_REFERENCES * 200L;

        assertThat(new MergeLimits((1_500L << 20) / 4, 2).groupBytes() / fullSegment)
                .isGreaterThanOrEqualTo(PartitionMaintenanceRunner.GROUP_SIZE);
        assertThat(new MergeLimits((256L << 20) / 4, 2).groupBytes() / fullSegment)
                .isEqualTo(3);
    }

    @Test
    void damagedBatchFailsOnlyItsPartition() {
        SharedObjectEnvironment env = old(3, LARGE, 2 * PAGE);
        BatchReference.InObject damaged = reference(env, 1, PAGE);
        String key = damaged.object().objectKey();
        byte[] content = env.objects().get(key, 0, 1 << 20).orElseThrow().toByteArray();
        content[damaged.position() + 100] ^= 1;
        env.objects().delete(List.of(key));
        env.objects().putIfAbsent(key, Bytes.wrap(content));

        assertOnlyPartition1Fails(env, 2 * PAGE);
    }

    @Test
    void missingObjectFailsOnlyThePartitionsInIt() {
        SharedObjectEnvironment env = withOwnObjectsOfPartition1();
        env.objects().delete(List.of(reference(env, 1, PAGE).object().objectKey()));

        assertOnlyPartition1Fails(env, PAGE);
    }

    @Test
    void unreadableSmallObjectFailsOnlyThePartitionsInIt() {
        SharedObjectEnvironment env = withOwnObjectsOfPartition1();
        ItemKey key = SmallObjectItem.key(reference(env, 1, PAGE).object().objectKey())
                .orElseThrow();
        env.items().put(key, Item.EMPTY, List.of());

        assertOnlyPartition1Fails(env, PAGE);
    }

    private static SharedObjectEnvironment withOwnObjectsOfPartition1() {
        SharedObjectEnvironment env = new SharedObjectEnvironment(3, 20);
        env.write(PAGE);
        env.write(PAGE, 1);
        env.passes(OLD);
        return env;
    }

    private static BatchReference.InObject reference(SharedObjectEnvironment env, int partition, long pageOffset) {
        ItemKey key = BatchReferencePage.key(env.topic.partition(partition), pageOffset);
        return (BatchReference.InObject)
                BatchReferencePage.decode(key, env.items().get(key).orElseThrow())
                        .references()
                        .get(3);
    }

    private static void assertOnlyPartition1Fails(SharedObjectEnvironment env, int othersEnd) {
        for (int run = 0; run < 2; run++) {
            assertThat(env.runDue(StoreInterceptor.NONE).failed())
                    .filteredOn(incident -> !incident.topic().isEmpty())
                    .extracting(Incident::partition)
                    .containsExactly(1);
        }
        assertThat(env.merged()).containsExactly(othersEnd, 0, othersEnd);
        assertThat(env.keys("segments/")).hasSize(2);
        env.assertRecordsAreReadable(0, "beside damage");
        env.assertRecordsAreReadable(2, "beside damage");
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    @Exhaustive
    void groupIsMergedAfterACrashAtEachCall(Stop stop) {
        List<StoreCall> calls = callsOfRun();
        for (int at = firstClaim(calls); at <= lastQueueChange(calls); at++) {
            String where = stop + " " + calls.get(at - 1);
            SharedObjectEnvironment env = smallGroup();
            env.runDue(new FaultInjector().stopAt(at, stop));
            env.assertAllRecordsAreReadable(where);

            env.passes(MaintenanceRunner.MAX_RUN_TIME.plusMinutes(1));
            MaintenanceReport next = env.runDue(StoreInterceptor.NONE);

            assertThat(next.failed()).as(where).isEmpty();
            assertThat(env.merged()).as(where).containsOnly(PAGE);
            env.assertAllRecordsAreReadable(where);
            env.assertAudited(where);
        }
    }

    @Test
    @Exhaustive
    void secondRunThatStartsAtAnyCallDoesNotRepeatTheMerge() {
        List<StoreCall> calls = callsOfRun();
        for (int at = firstClaim(calls) - 1; at <= lastQueueChange(calls); at++) {
            String where = "before " + calls.get(at - 1);
            SharedObjectEnvironment env = smallGroup();
            FaultInjector second = new FaultInjector();
            List<Incident> failed = new ArrayList<>();
            FaultInjector first = new FaultInjector()
                    .beforeCall(at, () -> failed.addAll(env.runDue(second).failed()));

            failed.addAll(env.runDue(first).failed());

            assertThat(failed).as(where).isEmpty();
            assertThat(first.count(CallType.BEGIN_OBJECT) + second.count(CallType.BEGIN_OBJECT))
                    .as(where)
                    .isEqualTo(2);
            assertThat(env.merged()).as(where).containsOnly(PAGE);
            env.assertAllRecordsAreReadable(where);
            // A partition whose step was skipped is due at once. A claim would be due only later.
            env.runDue(StoreInterceptor.NONE);
            env.passes(OLD);
            assertThat(env.runDue(StoreInterceptor.NONE).partitionsVisited())
                    .as("no claim is left, %s", where)
                    .isZero();
        }
    }

    @Test
    void batchesThatArriveDuringAMergeStayScheduled() {
        SharedObjectEnvironment env = smallGroup();
        env.runDue(new FaultInjector().beforeFirst(SharedObjectEnvironment::readsBatches, () -> env.write(1)));

        env.passes(NEXT_VISIT);

        assertThat(env.runDue(StoreInterceptor.NONE).done()).containsEntry(MaintenanceStepName.SEAL, 2);
    }

    private static SharedObjectEnvironment smallGroup() {
        return old(2, 20, PAGE);
    }

    private static List<StoreCall> callsOfRun() {
        FaultInjector calls = new FaultInjector();
        smallGroup().runDue(calls);
        return calls.calls();
    }

    private static boolean changesQueue(StoreCall call) {
        return call.isWrite() && call.key().contains(" due#");
    }

    /** Returns the number of the call, counted from 1. */
    private static int firstClaim(List<StoreCall> calls) {
        return calls.stream().map(GroupMergeTest::changesQueue).toList().indexOf(true) + 1;
    }

    private static int lastQueueChange(List<StoreCall> calls) {
        return calls.stream().map(GroupMergeTest::changesQueue).toList().lastIndexOf(true) + 1;
    }

    @Test
    void runWhoseTimeEndsCommitsThePagesThatItHasBegun() {
        SharedObjectEnvironment env = old(3, LARGE, 4 * PAGE);
        FaultInjector slow = new FaultInjector()
                .beforeFirst(SharedObjectEnvironment::readsBatches, () -> env.passes(Duration.ofMinutes(12)));

        // A window takes 11 objects.
        MaintenanceReport report = env.runDue(slow, MaintenanceSettings.USUAL, new MergeLimits(2 << 20, 1));

        assertThat(report.failed()).isEmpty();
        assertThat(env.merged()).containsOnly(PAGE);
        FaultInjector next = new FaultInjector();
        env.runDue(next);
        assertThat(batchReads(slow) + batchReads(next)).isEqualTo(4 * PAGE);
        assertThat(env.merged()).containsOnly(4 * PAGE);
        env.assertAllRecordsAreReadable("merged in two runs");
        env.assertAudited("merged in two runs");
    }

    @Test
    void throttledDownloadKeepsThePagesThatAreCopied() {
        SharedObjectEnvironment env = old(3, LARGE, 4 * PAGE);
        AtomicInteger reads = new AtomicInteger();
        // The third window fails. Then the store only serves the rest of the second page.
        FaultInjector throttling = new FaultInjector().withCause(Kind.THROTTLED).fail(call -> {
            int number = SharedObjectEnvironment.readsBatches(call) ? reads.incrementAndGet() : 0;
            return number == 23 || number > 33 + 10;
        });

        MaintenanceReport report = env.runDue(throttling, MaintenanceSettings.USUAL, new MergeLimits(2 << 20, 1));

        assertThat(report.failed()).isEmpty();
        assertThat(report.leftDue()).isEqualTo(3);
        assertThat(env.merged()).containsOnly(2 * PAGE);
        env.runDue(StoreInterceptor.NONE);
        assertThat(env.merged()).containsOnly(4 * PAGE);
        env.assertAllRecordsAreReadable("merged in two runs");
    }

    /** The 40 partitions form two groups, and each object has batches of both. */
    @Test
    @Exhaustive
    void onlyProcessFreesSpaceWhileItMerges() {
        SharedObjectEnvironment env = old(40, 2_000, 16 * PAGE);
        // This is the default of a data directory.
        SegmentForms.configure(env.process(), env.topic.name(), SegmentCompression.NONE);
        long backlogBytes = storedBytes(env);
        AtomicLong mostBytes = new AtomicLong();
        FaultInjector disk = new FaultInjector().local().afterEach(call -> {
            if (call.kind() == CallType.PUT_OBJECT) {
                mostBytes.accumulateAndGet(storedBytes(env), Math::max);
            }
        });

        MaintenanceReport report = env.runDue(
                disk,
                MaintenanceSettings.ONLY_PROCESS,
                new MergeLimits(1 << 28, 2, 2 << 20, LogSegment.MAX_SIZE_BYTES));

        assertThat(report.failed()).isEmpty();
        assertThat(report.partitionsVisited()).isEqualTo(40);
        assertThat(env.merged()).containsOnly(16 * PAGE);
        assertThat(mostBytes.get()).isLessThan(backlogBytes * 5 / 4);
        assertThat(storedBytes(env)).isEqualTo(backlogBytes);
        env.assertAllRecordsAreReadable("merged between sweeps");
    }

    private static long storedBytes(SharedObjectEnvironment env) {
        List<StoredObject> all = env.objects().list("", "", 1_000);
        assertThat(all).hasSizeLessThan(1_000);
        return all.stream().mapToLong(StoredObject::sizeBytes).sum();
    }
}
