package io.tidemark.sweep;

import static io.tidemark.sweep.SweepEnvironment.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.SweepItem;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.migration.Migration;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ResourceLock(SilencedLogger.LOCK)
final class BucketOwnershipTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Duration DAY = Duration.ofDays(1);
    private static final MaintenanceRequest DUE = MaintenanceRequest.due(Duration.ofMinutes(5));
    private static final MaintenanceRequest END_TRANSACTIONS =
            new MaintenanceRequest(DUE.budget(), Set.of(MaintenanceStepName.END_TRANSACTIONS), Set.of());
    private static final long[] LARGE = LongStream.range(0, 500).toArray();

    private final SweepEnvironment env = new SweepEnvironment(1);
    private final ObjectStore bucket = SizeRoutingObjectStore.bucketOf(env.objects());
    private final ItemStore live = named("live", env.items());
    private final Topic topic = env.create("orders", 1);

    private static ItemStore empty(String name) {
        return named(name, EmbeddedStore.inMemory().items());
    }

    private ItemStore restored() {
        return named("restored", env.copyOfTable().items());
    }

    private TestProcess open(ItemStore table) {
        return new TestProcess(bucket, table, env.environment());
    }

    private TestProcess openLive(StoreInterceptor calls) {
        return new TestProcess(
                new InterceptedObjectStore(bucket, calls), new InterceptedItemStore(live, calls), env.environment());
    }

    private void writeAndMaintain(int days) {
        for (int day = 0; day < days; day++) {
            env.append(topic, 0, LARGE);
            env.passes(DAY.plusHours(1));
            assertThat(open(live).maintain(DUE).failed()).isEmpty();
        }
    }

    private void assertRefused(TestProcess process, String owner) {
        List<StoredObject> before = bucket.list("", "", 1_000);
        for (MaintenanceRequest request : List.of(
                DUE,
                DUE,
                new MaintenanceRequest(DAY, Set.of(MaintenanceStepName.SWEEP), Set.of()),
                new MaintenanceRequest(DAY, Set.of(), Set.of(topic.name())))) {
            env.passes(DAY);
            MaintenanceReport report = process.maintain(request);
            assertThat(report.failed()).hasSize(1);
            assertThat(report.failed().get(0).reason())
                    .contains("belongs to " + owner, "adopt-bucket", "`tidemark repair` first", "4,000 bytes");
            assertThat(report.done().keySet()).isSubsetOf(MaintenanceStepName.END_TRANSACTIONS);
        }
        assertThat(bucket.list("", "", 1_000)).isEqualTo(before);
    }

    @Test
    void emptyRestoredAndRecreatedTablesChangeNothing() {
        writeAndMaintain(1);
        ItemStore restored = restored();
        writeAndMaintain(2);

        assertRefused(open(empty("typo")), "the table live, and not to this DynamoDB table, typo");
        assertRefused(open(restored), "the table live, and not to this DynamoDB table, restored");
        assertRefused(open(empty("live")), "an earlier table named live");
    }

    @Test
    void otherTableTakesWritesAndEndsTransactions() {
        writeAndMaintain(1);
        TestProcess other = open(restored());
        beginTransaction(other);

        assertRefused(other, "the table live");

        assertTransactionHasEnded(other);
    }

    private void beginTransaction(TestProcess other) {
        TopicPartition orders = new TopicPartition(topic.name(), 0);
        ProducerEpoch producer = TestEnvironment.value(
                other.initProducer(InitProducerIdParameters.begin(Optional.of("t"), Duration.ofMinutes(1))));
        Bytes batch = BatchWriter.write(
                List.of(new NewRecord(1, Optional.empty(), Optional.empty(), List.of())),
                CompressionCodec.UNCOMPRESSED,
                Optional.of(new ProducerIdAndSequence(producer.producerId(), producer.epoch(), 0)),
                true);
        other.produce(new ProduceRequest(Optional.of("t"), List.of(new PartitionBatch(orders, batch))));
    }

    private void assertTransactionHasEnded(TestProcess other) {
        TopicPartition orders = new TopicPartition(topic.name(), 0);
        assertThat(TestEnvironment.value(TestEnvironment.list(other, orders, -1, IsolationLevel.READ_COMMITTED))
                        .offset())
                .contains(LARGE.length + 2L);
    }

    /** Releases before 0.9.0 mark no bucket. */
    @Test
    void runThatOnlyEndsTransactionsMarksNoBucket() {
        env.append(topic, 0, LARGE);
        ItemStore restored = restored();
        TestProcess temporary = open(restored);
        beginTransaction(temporary);
        env.passes(DAY);

        assertThat(temporary.maintain(END_TRANSACTIONS).failed()).isEmpty();

        assertTransactionHasEnded(temporary);
        assertThat(bucket.list(BucketMark.KEY_PREFIX, "", 1)).isEmpty();
        assertThat(TableIdItem.read(restored)).isEmpty();
        assertThat(open(live).maintain(DUE).failed()).isEmpty();
        assertThat(temporary.maintain(END_TRANSACTIONS).failed())
                .singleElement()
                .satisfies(failure -> assertThat(failure.reason()).contains("belongs to the table live"));
    }

    @Test
    void helperOfAnotherTableVisitsNothing() {
        writeAndMaintain(1);
        env.append(topic, 0, LARGE);
        env.passes(DAY.plusHours(1));

        assertHelperOnlyReads(restored(), "belongs to the table live");
    }

    @Test
    void helperVisitsNothingDuringACopy() {
        env.append(topic, 0, LARGE);
        env.passes(DAY.plusHours(1));
        live.put(UnfinishedCopy.KEY, new UnfinishedCopy("", 1, UnfinishedCopy.Phase.TOPICS, 1).encode(), List.of());

        assertHelperOnlyReads(live, UnfinishedCopy.MESSAGE);
    }

    /** The live table must have due work, which a helper does when nothing forbids it. */
    private void assertHelperOnlyReads(ItemStore table, String reason) {
        FaultInjector calls = new FaultInjector();
        Instant deadline = env.now().plus(DUE.budget());

        MaintenanceReport report = new MaintenanceRunner(
                        new InterceptedObjectStore(bucket, calls),
                        new InterceptedItemStore(table, calls),
                        env.environment(),
                        MaintenanceSettings.USUAL)
                .help(deadline);

        assertThat(calls.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
        assertThat(report.toString()).contains(reason);
        live.delete(UnfinishedCopy.KEY, List.of());
        assertThat(new MaintenanceRunner(env.objects(), live, env.environment(), MaintenanceSettings.USUAL)
                        .help(deadline)
                        .done())
                .containsKey(MaintenanceStepName.MERGE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "tail", "page", "segment", "earlier sweep"})
    void unmarkedBucketIsTakenWithoutAStep(String evidence) {
        bucket.putIfAbsent("data/readme", Bytes.utf8("x"));
        switch (evidence) {
            case "nothing" -> env.smallGarbage(DAY);
            case "earlier sweep" -> {
                env.garbage(DAY);
                live.put(
                        OrphanSweepCursor.key(),
                        OrphanSweepCursor.begin(env.now()).encode(),
                        List.of());
            }
            default -> IntStream.range(0, evidence.equals("page") ? 16 : 1).forEach(_ -> env.append(topic, 0, LARGE));
        }
        if (evidence.equals("segment")) {
            env.mergeAll();
        }

        assertThat(open(live).maintain(DUE).failed()).isEmpty();

        assertRefused(open(empty("typo")), "the table live");
    }

    /** The table refers to objects, but in its own bucket. Its sweep would delete all objects of this one. */
    @ParameterizedTest
    @CsvSource({"tail, data/", "page, data/", "segment, data/", "tail, segments/"})
    void tableWhoseObjectsAreElsewhereTakesNoUnmarkedBucket(String reference, String folder) {
        SweepEnvironment elsewhere = new SweepEnvironment(2);
        Topic own = elsewhere.create("orders", 1);
        IntStream.range(0, reference.equals("page") ? 16 : 1).forEach(_ -> elsewhere.append(own, 0, LARGE));
        if (reference.equals("segment")) {
            elsewhere.mergeAll();
        }
        assertThat(folder.equals("data/") ? env.garbage(DAY) : env.segmentGarbage(topic.partition(0), DAY))
                .startsWith(folder);

        assertRefused(open(named("typo", elsewhere.items())), "an unknown table");
    }

    @Test
    void objectOfAnotherLogIsFoundBehindAWholePageOfOtherFiles() {
        IntStream.range(0, ObjectStore.MAX_LISTED).forEach(i -> bucket.putIfAbsent("data/-" + i, Bytes.utf8("x")));
        BucketOwnership ownership = new BucketOwnership(bucket, empty("typo"));
        assertThat(ownership.isAnotherLogs()).isFalse();

        env.garbage(DAY);

        assertThat(ownership.isAnotherLogs()).isTrue();
    }

    @Test
    void adoptionFailsIfAnotherTableTakesItsMarkFirst() {
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.PUT_OBJECT,
                        () -> new BucketOwnership(bucket, restored()).adopt(env.environment()));

        assertThatThrownBy(() ->
                        new BucketOwnership(new InterceptedObjectStore(bucket, calls), live).adopt(env.environment()))
                .hasMessageContaining("belongs to the table restored");
    }

    @Test
    void cursorOfThisReleaseOrOfAMigrationTakesNoUnmarkedBucket() {
        env.append(topic, 0, LARGE);
        ItemStore ofOtherBucket = empty("other");
        new TestProcess(EmbeddedStore.inMemory().objects(), ofOtherBucket, env.environment()).maintain(DUE);

        for (ItemStore table : List.of(empty("typo"), ofOtherBucket)) {
            table.put(StoreLayout.key(), StoreLayout.encode(4), List.of());
            new Migration(table, env.environment()).run(Migration.Mode.UNPACED, _ -> {});
            assertThat(SweepItem.read(table)).isPresent();
            assertRefused(open(table), "an unknown table");
        }
    }

    @ParameterizedTest
    @CsvSource({"PUT, N id", "PUT_OBJECT, segments/owner/"})
    void firstRunsThatOverlapAgree(StoreCall.CallType kind, String key) {
        FaultInjector calls = new FaultInjector()
                .beforeFirst(call -> call.kind() == kind && call.key().startsWith(key), () -> writeAndMaintain(1));

        assertThat(openLive(calls).maintain(DUE).failed()).isEmpty();

        assertThat(calls.triggered()).isTrue();
        writeAndMaintain(1);
    }

    @Test
    void adoptionVoidsTheNotesAndStopsARunningProcessOfTheOldTable() {
        writeAndMaintain(1);
        String noted = env.garbage(DAY);
        writeAndMaintain(1);
        TestProcess old = open(live);
        old.maintain(DUE);
        ItemStore restored = restored();
        env.passes(DAY);

        new BucketOwnership(bucket, restored).adopt(env.environment());

        assertRefused(old, "the table restored");
        assertThat(open(restored).maintain(DUE).swept()).isPresent();
        assertThat(env.exists(noted)).isTrue();
        env.passes(DAY);
        assertThat(open(restored).maintain(DUE).failed()).isEmpty();
        assertThat(env.exists(noted)).isFalse();
    }

    /** The restored table will use the offsets of that segment again, and an erasure there does not know its records. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void segmentOfTheAbandonedHistoryGetsOnlyItsDayAlsoIfMaintenanceBeginsLate(int daysWithoutMaintenance) {
        writeAndMaintain(1);
        ItemStore restored = restored();
        List<String> kept = env.keys(LogSegment.KEY_PREFIX + topic.id());
        writeAndMaintain(1);
        assertThat(env.keys(LogSegment.KEY_PREFIX + topic.id())).hasSize(2);
        new BucketOwnership(bucket, restored).adopt(env.environment());
        env.passes(DAY.multipliedBy(daysWithoutMaintenance));

        for (int day = 0; day < 3; day++) {
            assertThat(open(restored).maintain(DUE).failed()).isEmpty();
            env.passes(DAY);
        }

        assertThat(env.keys(LogSegment.KEY_PREFIX + topic.id())).isEqualTo(kept);
    }

    @Test
    void segmentWithoutDeletedRecordsIsKeptAgainTwoDaysAfterAnAdoption() {
        new BucketOwnership(bucket, live).adopt(env.environment());
        open(live).maintain(DUE);
        env.passes(DAY.multipliedBy(2));
        String replaced = env.segmentGarbage(topic.partition(0), DAY);

        writeAndMaintain(3);

        assertThat(env.exists(replaced)).isTrue();
    }

    @Test
    void segmentThatTheFirstSweepAfterAnAdoptionSkipsGetsOnlyItsDayAlsoAfterALongPause() {
        String abandoned = env.segmentGarbage(topic.partition(0), Duration.ofMinutes(30));
        new BucketOwnership(bucket, live).adopt(env.environment());
        assertThat(open(live).maintain(DUE).swept()).isPresent();
        env.passes(DAY.multipliedBy(3));
        String replaced =
                env.segmentGarbage(topic.partition(0), DAY.multipliedBy(3).plusHours(2));

        writeAndMaintain(3);

        assertThat(env.exists(abandoned)).isFalse();
        assertThat(env.exists(replaced)).isTrue();
    }

    @Test
    void sweepDeletesNothingAfterAnAdoptionDuringItsRun() {
        writeAndMaintain(1);
        String noted = env.garbage(DAY);
        writeAndMaintain(1);
        env.passes(DAY);
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        call -> call.key().startsWith("O "),
                        () -> new BucketOwnership(bucket, restored()).adopt(env.environment()));

        assertThat(openLive(calls).maintain(DUE).failed()).hasSize(1);

        assertThat(env.exists(noted)).isTrue();
    }

    /** A copy into this table does that, and then brings objects that no item refers to yet. */
    @Test
    void sweepDeletesNothingAfterItsOwnTableHasAdoptedTheBucketAgain() {
        writeAndMaintain(1);
        String noted = env.garbage(DAY);
        writeAndMaintain(1);
        env.passes(DAY);
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        call -> call.key().startsWith("O "),
                        () -> new BucketOwnership(bucket, live).adopt(env.environment()));

        openLive(calls).maintain(DUE);

        assertThat(calls.triggered()).isTrue();
        assertThat(env.exists(noted)).isTrue();
    }

    @Test
    void auditOfATableOfFourDaysBeforePasses() {
        writeAndMaintain(2);
        ItemStore restored = restored();
        writeAndMaintain(4);
        DataIntegrityAudit audit = new DataIntegrityAudit(bucket, restored, env.clock(), Runnable::run);

        assertThat(audit.run(TestAudits.EVERYTHING).text()).contains("belongs to the table live", "findings  none");
        new BucketOwnership(bucket, restored).adopt(env.environment());
        assertThat(audit.run(TestAudits.EVERYTHING).findings()).isEmpty();
    }

    @Test
    void idleRunOnlyReadsItsQueue() {
        FaultInjector calls = new FaultInjector();
        TestProcess process = openLive(calls);
        process.maintain(DUE);
        int before = calls.count();

        process.maintain(DUE);

        assertThat(calls.count() - before).isEqualTo(PartitionMaintenanceTask.SHARDS);
    }
}
