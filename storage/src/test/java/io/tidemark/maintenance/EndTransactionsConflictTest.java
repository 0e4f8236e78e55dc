package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TransactionItem;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.TransactionalId;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a conflict or store failure while aborting one expired transaction does not stop other aborts. Each test
 * has three expired transactions, and injects the problem into the second one.
 */
@Isolated("captures the log")
final class EndTransactionsConflictTest {
    private static final int TRANSACTIONS = 3;
    private static final int CONTESTED = 1;
    private static final TransactionalId CONTESTED_ID = new TransactionalId("payments-1");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<ProducerEpoch> producers = new ArrayList<>();
    private SweepEnvironment env = new SweepEnvironment(0);
    private Topic topic = env.create("none", 1);

    /** How another process ends a transaction before maintenance can abort it. */
    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum ConcurrentEnd {
        THE_OWNER_COMMITS(test -> test.end(true), "CompleteCommit"),
        THE_OWNER_ABORTS(test -> test.end(false), "CompleteAbort"),
        ANOTHER_RUN_ABORTS(EndTransactionsConflictTest::endLikeMaintenance, "CompleteAbort");

        private final Consumer<EndTransactionsConflictTest> action;
        private final String state;

        ConcurrentEnd(Consumer<EndTransactionsConflictTest> action, String state) {
            this.action = action;
            this.state = state;
        }
    }

    @ParameterizedTest
    @CsvSource({"END_TRANSACTIONS, 3", ", 3", "SEAL, 0"})
    void runForNamedTopicsEndsExpiredTransactionsUnlessOtherStepsAreSelected(
            @Nullable MaintenanceStepName step, int ended) {
        prepare();
        Set<MaintenanceStepName> steps = step == null ? Set.of() : Set.of(step);

        MaintenanceReport report = env.maintain(
                StoreInterceptor.NONE, new MaintenanceRequest(Duration.ofMinutes(10), steps, Set.of(topic.name())));

        assertThat(report.done().getOrDefault(MaintenanceStepName.END_TRANSACTIONS, 0))
                .isEqualTo(ended);
    }

    @ParameterizedTest
    @EnumSource(ConcurrentEnd.class)
    void maintenanceSkipsTransactionThatAnotherProcessHasEnded(ConcurrentEnd other) {
        List<StoreCall> calls = countCallsOfRun();
        int read = calls.indexOf(read());
        int commit = calls.indexOf(commit());
        assertThat(commit).isGreaterThan(read);
        for (int at = read + 1; at <= commit; at++) {
            String where = other + " before call " + at;
            prepare();
            List<ItemQueryResult.ItemWithKey> itemsOfOther = new ArrayList<>();
            MaintenanceReport report;
            List<String> warnings;
            try (CapturedLogMessages log = new CapturedLogMessages()) {
                report = tick(new FaultInjector().beforeCall(at + 1, () -> {
                    other.action.accept(this);
                    itemsOfOther.addAll(transactionItems());
                }));
                warnings = log.lines(Level.WARNING);
            }

            assertThat(report.failed()).as(where).isEmpty();
            assertThat(report.skipped()).as(where).singleElement().satisfies(skipped -> {
                assertThat(skipped.step()).contains(MaintenanceStepName.END_TRANSACTIONS);
                assertThat(skipped.reason()).startsWith("payments-1: ");
            });
            assertThat(warnings)
                    .as(where)
                    .singleElement()
                    .asString()
                    .contains("transactionalId=payments-1 ", "step=end-transactions ");
            assertThat(report.done()).as(where).containsEntry(MaintenanceStepName.END_TRANSACTIONS, TRANSACTIONS - 1);
            assertThat(transactionItems()).as(where).isEqualTo(itemsOfOther);
            assertEnded(other.state, where);
            assertNextRunsChangeNothing(other.state, where);
        }
    }

    @Test
    void failureToAbortOneTransactionDoesNotStopOtherAborts() {
        List<StoreCall> calls = countCallsOfRun();
        int read = calls.indexOf(read());
        assertThat(calls.lastIndexOf(commit())).isGreaterThan(read);
        for (StoreCall failing : calls.subList(read, calls.lastIndexOf(commit()) + 1)) {
            String where = "a failure of " + failing;
            prepare();
            MaintenanceReport report;
            List<String> errors;
            try (CapturedLogMessages log = new CapturedLogMessages()) {
                report = tick(new FaultInjector().fail(failing::equals));
                errors = log.lines(Level.SEVERE);
            }

            assertThat(report.skipped()).as(where).isEmpty();
            assertThat(report.failed()).as(where).singleElement().satisfies(failed -> {
                assertThat(failed.step()).contains(MaintenanceStepName.END_TRANSACTIONS);
                assertThat(failed.reason()).isEqualTo("payments-1: blocked " + failing);
            });
            assertThat(errors).as(where).singleElement().asString().contains("transactionalId=payments-1");
            assertThat(report.done()).as(where).containsEntry(MaintenanceStepName.END_TRANSACTIONS, TRANSACTIONS - 1);
            assertNextRunsChangeNothing("CompleteAbort", where);
        }
    }

    private static StoreCall read() {
        return new StoreCall(StoreCall.CallType.GET, key());
    }

    private static StoreCall commit() {
        return new StoreCall(StoreCall.CallType.PUT, key());
    }

    private static String key() {
        return TransactionItem.key(CONTESTED_ID).partitionKey() + " "
                + TransactionItem.key(CONTESTED_ID).sortKey();
    }

    private List<StoreCall> countCallsOfRun() {
        prepare();
        FaultInjector faults = new FaultInjector();
        assertThat(tick(faults).done()).containsEntry(MaintenanceStepName.END_TRANSACTIONS, TRANSACTIONS);
        return faults.calls();
    }

    /**
     * Starts one transaction with one record in each of the three partitions. Then moves the clock past the transaction
     * timeout.
     */
    private void prepare() {
        env = new SweepEnvironment(93);
        topic = env.create("orders", TRANSACTIONS);
        env.swept();
        producers.clear();
        for (int i = 0; i < TRANSACTIONS; i++) {
            String id = "payments-" + i;
            ProducerEpoch producer = SweepEnvironment.value(
                    env.process().initProducer(InitProducerIdParameters.begin(Optional.of(id), TIMEOUT)));
            producers.add(producer);
            NewRecord sent = new NewRecord(
                    env.now().toEpochMilli(), Optional.empty(), Optional.of(Bytes.utf8("of " + id)), List.of());
            Bytes batch = BatchWriter.write(
                    List.of(sent),
                    CompressionCodec.UNCOMPRESSED,
                    Optional.of(new ProducerIdAndSequence(producer.producerId(), producer.epoch(), 0)),
                    true);
            SweepEnvironment.value(env.process()
                    .produce(new ProduceRequest(
                            Optional.of(id), List.of(new PartitionBatch(new TopicPartition(topic.name(), i), batch))))
                    .get(0));
        }
        env.passes(TIMEOUT);
    }

    private void end(boolean committed) {
        ProducerEpoch producer = producers.get(CONTESTED);
        SweepEnvironment.value(env.process()
                .endTransaction(new EndTransactionRequest(
                        CONTESTED_ID.value(), producer.producerId(), producer.epoch(), committed)));
    }

    private void endLikeMaintenance() {
        TopicCache topics = new TopicCache(env.items(), env.environment().clock());
        TransactionMarkerWriter markers = new TransactionMarkerWriter(
                topics, new TailWriter(new PartitionHeadStore(env.items()), env.environment()), env.environment());
        new TransactionCoordinator(env.items(), markers, env.environment())
                .expiry()
                .check(CONTESTED_ID, env.now());
    }

    private MaintenanceReport tick(StoreInterceptor faults) {
        return env.maintain(faults, MaintenanceRequest.due(Duration.ofMinutes(10)));
    }

    private List<ItemQueryResult.ItemWithKey> transactionItems() {
        List<ItemQueryResult.ItemWithKey> transactionItems = new ArrayList<>(env.itemsOf(topic.partition(CONTESTED)));
        ItemKey key = TransactionItem.key(CONTESTED_ID);
        env.items().get(key).ifPresent(item -> transactionItems.add(new ItemQueryResult.ItemWithKey(key, item)));
        return transactionItems;
    }

    /**
     * Checks the transaction into which the test injected a conflict or failure. It must have ended in the given state,
     * with exactly one commit or abort marker. It must no longer block READ_COMMITTED readers.
     */
    private void assertEnded(String state, String where) {
        assertThat(SweepEnvironment.value(env.process().describeTransaction(CONTESTED_ID.value()))
                        .state())
                .as(where)
                .isEqualTo(state);
        PartitionHead head = env.head(topic.partition(CONTESTED));
        assertThat(head.offsets().high()).as(where).isEqualTo(2);
        assertThat(head.lastStableOffset()).as(where).isEqualTo(2);
        for (int partition = 0; partition < TRANSACTIONS; partition++) {
            boolean committed = partition == CONTESTED && state.equals("CompleteCommit");
            assertThat(visibleRecords(partition)).as(where).isEqualTo(committed ? List.of("of payments-1") : List.of());
        }
        assertThat(env.audit(TestAudits.EVERYTHING).findings())
                .as(where)
                .filteredOn(finding -> finding.rule() != AuditRule.ORPHANS_ARE_DELETED)
                .isEmpty();
    }

    private List<String> visibleRecords(int partition) {
        FetchedBatches fetched = (FetchedBatches) env.process()
                .fetch(new FetchRequest(
                        new TopicPartition(topic.name(), partition),
                        0,
                        1 << 20,
                        IsolationLevel.READ_COMMITTED,
                        Duration.ZERO,
                        Optional.empty()));
        return ReadCommittedFilter.shown(fetched, 0).stream()
                .map(record -> record.value().orElseThrow().utf8())
                .toList();
    }

    /** Runs maintenance three more times. After each run, checks that the transaction has ended with this state. */
    private void assertNextRunsChangeNothing(String state, String where) {
        for (Duration time : List.of(Duration.ZERO, Duration.ofMinutes(1), Duration.ofMinutes(20))) {
            env.passes(time);
            MaintenanceReport report = tick(new FaultInjector());
            assertThat(report.skipped()).as(where).isEmpty();
            assertThat(report.failed()).as(where).isEmpty();
            assertEnded(state, where + ", " + time + " later");
        }
    }
}
