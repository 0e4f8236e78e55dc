package io.tidemark.sweep;

import static io.tidemark.sweep.SweepEnvironment.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditFinding;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(SilencedLogger.LOCK)
final class MaintenancePauseTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Duration DAY = Duration.ofDays(1);
    private static final MaintenanceRequest DUE = MaintenanceRequest.due(Duration.ofMinutes(5));
    private static final MaintenanceRequest SWEEP =
            new MaintenanceRequest(DUE.budget(), Set.of(MaintenanceStepName.SWEEP), Set.of());

    private final SweepEnvironment env = new SweepEnvironment(1);
    private final ObjectStore bucket = SizeRoutingObjectStore.bucketOf(env.objects());
    private final ItemStore live = named("live", env.items());

    private TestProcess open(StoreInterceptor calls) {
        return new TestProcess(
                new InterceptedObjectStore(bucket, calls), new InterceptedItemStore(live, calls), env.environment());
    }

    private MaintenanceReport run(MaintenanceRequest request) {
        return open(StoreInterceptor.NONE).maintain(request);
    }

    private Instant pause() {
        return MaintenancePause.begin(live, env.clock());
    }

    /** Returns a topic whose partitions are all due for a merge. */
    private Topic dueTopic(int partitions) {
        Topic topic = env.create("orders", partitions);
        run(DUE);
        IntStream.range(0, partitions)
                .forEach(i -> env.append(topic, i, LongStream.range(0, 500).toArray()));
        env.passes(DAY.plusHours(1));
        return topic;
    }

    private String orphanThatIsDue() {
        run(DUE);
        String orphan = env.garbage(DAY);
        run(SWEEP);
        env.passes(DAY.plusHours(1));
        return orphan;
    }

    private AuditReport audit(AuditScope scope) {
        return new DataIntegrityAudit(bucket, live, env.clock(), Runnable::run).run(scope);
    }

    @Test
    void noKindOfRunWritesOrFailsDuringAPause() {
        Topic topic = dueTopic(1);
        env.garbage(DAY);
        env.process().topics().delete(env.create("gone", 1).name());
        Instant until = pause();
        FaultInjector calls = new FaultInjector();

        List<MaintenanceReport> reports = List.of(
                open(calls).maintain(DUE),
                open(calls).maintain(SWEEP),
                open(calls).maintain(new MaintenanceRequest(DAY, Set.of(), Set.of(topic.name()))),
                open(calls).maintenance().help(env.now().plus(DUE.budget())));

        assertThat(calls.calls())
                .filteredOn(StoreCall::isWrite)
                .extracting(StoreCall::key)
                .containsExactly("N run");
        assertThat(reports).allSatisfy(report -> {
            assertThat(report.failed()).isEmpty();
            assertThat(report.skipped())
                    .singleElement()
                    .satisfies(skip -> assertThat(skip.reason()).contains("paused until " + until));
        });
        MaintenancePause.end(live);
        assertThat(run(DUE).done()).containsKeys(MaintenanceStepName.MERGE, MaintenanceStepName.SWEEP);
    }

    @Test
    void transactionEndsDuringAPause() {
        Topic topic = dueTopic(1);
        TestProcess process = open(StoreInterceptor.NONE);
        process.addToTransaction(
                "t",
                TestEnvironment.value(
                        process.initProducer(InitProducerIdParameters.begin(Optional.of("t"), Duration.ofMinutes(1)))),
                List.of(new TopicPartition(topic.name(), 0)),
                RequestDeadline.NONE);
        pause();
        env.passes(DAY);

        assertThat(run(DUE).done()).containsOnlyKeys(MaintenanceStepName.END_TRANSACTIONS);

        assertThat(TestEnvironment.value(process.describeTransaction("t")).state())
                .isEqualTo("CompleteAbort");
    }

    @Test
    void pauseEndsThreeDaysAfterItsLastRenewal() {
        String orphan = orphanThatIsDue();
        pause();
        env.passes(DAY.multipliedBy(2));
        pause();

        env.passes(DAY.multipliedBy(3).minusSeconds(1));
        run(DUE);
        assertThat(env.exists(orphan)).isTrue();
        env.passes(Duration.ofSeconds(1));
        assertThat(run(DUE).skipped()).isEmpty();
        assertThat(env.exists(orphan)).isFalse();
    }

    @Test
    void idleProcessSeesAPauseBeforeItsNextSweep() {
        TestProcess process = open(StoreInterceptor.NONE);
        env.garbage(DAY);
        run(DUE);
        process.maintain(DUE);
        env.passes(DAY.plusHours(1));
        pause();

        MaintenanceReport report = process.maintain(DUE);

        assertThat(report.swept()).isEmpty();
        assertThat(report.skipped()).hasSize(1);
    }

    @Test
    void afterAnAdoptionTheOldTableIsQuietAndTheRestoredOneWorks() {
        dueTopic(1);
        TestProcess old = open(StoreInterceptor.NONE);
        pause();
        ItemStore restored = named("restored", env.copyOfTable().items());
        assertThat(restored.get(MaintenancePause.KEY)).isPresent();

        new BucketOwnership(bucket, restored).adopt(env.environment());

        assertThat(old.maintain(DUE).failed()).isEmpty();
        assertThat(old.maintain(SWEEP).failed()).isEmpty();
        assertThat(new TestProcess(bucket, restored, env.environment())
                        .maintain(DUE)
                        .done())
                .containsKey(MaintenanceStepName.MERGE);
    }

    @Test
    void runThatHasBegunVisitsNoFurtherPartitionAndGivesBackItsClaims() {
        Topic topic = dueTopic(4);
        FaultInjector calls =
                new FaultInjector().beforeFirst(call -> call.isFor(PartitionHead.key(topic.partition(1))), this::pause);

        MaintenanceReport report = open(calls).maintain(DUE);

        assertThat(report.partitionsVisited()).isEqualTo(2);
        assertThat(report.failed()).isEmpty();
        assertThat(report.done()).doesNotContainKeys(MaintenanceStepName.MERGE, MaintenanceStepName.SWEEP);
        MaintenancePause.end(live);
        assertThat(run(DUE).done()).containsEntry(MaintenanceStepName.MERGE, 4);
    }

    @Test
    void pauseThatBeginsDuringAMergeStopsTheErasureAfterIt() {
        Topic topic = dueTopic(1);
        TopicPartition first = new TopicPartition(topic.name(), 0);
        NewRecord record = new NewRecord(1, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.utf8("v")), List.of());
        TestEnvironment.produce(
                env.process(),
                first,
                BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false));
        TestEnvironment.value(env.process().erasures().erase(first, Bytes.utf8("k"), RequestDeadline.NONE));
        env.passes(DAY);
        FaultInjector calls =
                new FaultInjector().beforeFirst(call -> call.kind() == StoreCall.CallType.BEGIN_OBJECT, this::pause);

        assertThat(open(calls).maintain(DUE).done())
                .containsKey(MaintenanceStepName.MERGE)
                .doesNotContainKey(MaintenanceStepName.ERASE);

        MaintenancePause.end(live);
        assertThat(run(DUE).done()).containsKey(MaintenanceStepName.ERASE);
    }

    @Test
    void sweepThatHasBegunKeepsObjectsNotesAndCursor() {
        String due = orphanThatIsDue();
        env.garbage(DAY);
        Map<ItemKey, Item> before = stateOfTheSweep();
        FaultInjector calls = new FaultInjector().beforeFirst(call -> call.key().startsWith("O "), this::pause);

        assertThat(open(calls).maintain(DUE).failed()).isEmpty();

        assertThat(calls.triggered()).isTrue();
        assertThat(env.exists(due)).isTrue();
        assertThat(stateOfTheSweep()).hasSize(2).isEqualTo(before);
        MaintenancePause.end(live);
        run(DUE);
        assertThat(env.exists(due)).isFalse();
    }

    @Test
    void sweepOfThreePagesStopsAfterThePageInWhichThePauseBegins() {
        run(DUE);
        IntStream.range(1, 3 * OrphanObjectSweep.MAX_LISTED).forEach(_ -> env.garbage(DAY));
        orphanThatIsDue();
        FaultInjector calls =
                new FaultInjector().beforeFirst(call -> call.kind() == StoreCall.CallType.DELETE_OBJECTS, this::pause);

        assertThat(open(calls).maintain(DUE).swept().orElseThrow().objectsDeleted())
                .isEqualTo(1_000);

        MaintenancePause.end(live);
        assertThat(run(DUE).swept().orElseThrow().objectsDeleted()).isEqualTo(2_000);
    }

    private Map<ItemKey, Item> stateOfTheSweep() {
        Map<ItemKey, Item> items = new HashMap<>(env.scan());
        items.keySet().removeIf(key -> !key.partitionKey().equals("O") && !key.equals(OrphanSweepCursor.key()));
        return items;
    }

    @Test
    void pauseThatCannotBeReadFailsTheRunAndDeletesNothing() {
        String orphan = orphanThatIsDue();
        live.put(MaintenancePause.KEY, new Item(Map.of("v", ItemValue.of(2))), List.of());

        assertThat(run(DUE).failed()).hasSize(1);

        assertThat(env.exists(orphan)).isTrue();
        assertThat(audit(AuditScope.quick()).findings())
                .extracting(AuditFinding::rule)
                .containsExactly(AuditRule.ITEM_IS_READABLE);
    }

    @Test
    void auditShowsAPauseAndNoLateOrphanDuringIt() {
        Topic topic = env.create("orders", 1);
        orphanThatIsDue();
        env.passes(DAY.multipliedBy(4));
        assertThat(audit(AuditScope.quick()).text())
                .contains("ORPHANS_ARE_DELETED")
                .doesNotContain("paused");

        Instant until = pause();

        for (AuditScope scope : List.of(AuditScope.quick(), new AuditScope(false, DAY, Set.of(topic.name())))) {
            assertThat(audit(scope).text())
                    .endsWith("paused    maintenance does nothing except end transactions until " + until
                            + "\nfindings  none\n");
        }
    }
}
