package io.tidemark.ops.audit;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the audit finds damaged transactions in each part of the log: in the tail, in a page and in a segment. */
final class TransactionAuditTest {
    private static final ProducerEpoch ABORTED = transaction(1, 0);
    private static final ProducerEpoch COMMITTED = transaction(2, 0);
    private static final ProducerEpoch OPEN = transaction(3, 0);
    private static final ProducerEpoch ABORTING = transaction(4, 0);

    /** Where the batches are stored when the audit runs. */
    enum Stage {
        TAIL,
        PAGE,
        SEGMENT
    }

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final PartitionId partition = env.topic().partition(0);

    @BeforeEach
    void transactions() {
        TransactionWritingProcess process = new TransactionWritingProcess(env);
        value(process.produce(0, plain("a", TopicEnvironment.START_MS))); // offset 0
        value(process.write(0, ABORTED, 0)); // offset 1
        value(process.write(0, COMMITTED, 0)); // offset 2
        process.abort(0, ABORTED); // offset 3
        process.commit(0, COMMITTED); // offset 4
        value(process.write(0, OPEN, 0)); // offset 5
        value(process.write(0, ABORTING, 0)); // offset 6
        TransactionWritingProcess failing =
                new TransactionWritingProcess(env, new FaultInjector().fail(call -> call.kind() == CallType.PUT));
        assertThatThrownBy(() -> failing.abort(0, ABORTING)).hasMessageContaining("blocked"); // offset 7
    }

    @ParameterizedTest
    @EnumSource
    void auditOfValidTransactionsFindsNothing(Stage stage) {
        moveTo(stage);
        assertThat(audit(AuditScope.quick())).isEmpty();
        assertThat(audit(TestAudits.EVERYTHING)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void auditReportsAbortMarkerIfAbortedTransactionIsNotStored(Stage stage) {
        moveTo(stage);
        env.items().delete(AbortedTransaction.key(partition, 3), List.of());

        assertFound("there is no A# item for the abort marker at offset 3");
    }

    @ParameterizedTest
    @EnumSource
    void auditReportsAbortedTransactionWithWrongMarkerOffset(Stage stage) {
        moveTo(stage);
        put(new AbortedTransaction(4, 2, 2, 5));

        assertFound("an A# item says that producer 2 aborted at offset 4, but the marker there is a different one");
    }

    @ParameterizedTest
    @EnumSource
    void auditReportsAbortedTransactionWithWrongFirstOffset(Stage stage) {
        moveTo(stage);
        put(new AbortedTransaction(3, 1, 2, 2));

        assertFound("the transaction aborted at offset 3 starts at offset 1, but its A# item says 2");
    }

    @ParameterizedTest
    @EnumSource
    void auditReportsAbortedTransactionThatBeginsBelowAnEarlierLastStableOffset(Stage stage) {
        moveTo(stage);
        put(new AbortedTransaction(3, 1, 1, 7));
        put(new AbortedTransaction(7, 4, 6, 0));

        assertFound("the transaction aborted at offset 7 starts at offset 6, but an earlier A# item has the last stable"
                + " offset 7");
    }

    @ParameterizedTest
    @EnumSource
    void auditReportsTransactionThatIsNeitherOpenNorEnded(Stage stage) {
        moveTo(stage);
        change(ItemUpdate.builder().remove(PartitionHead.openTransaction(TransactionWritingProcess.numbered(OPEN))));

        assertFound("producer 3 has records from offset 5 onward in a transaction that is neither open nor ended");
    }

    @ParameterizedTest
    @EnumSource
    void auditReportsPartitionHeadWithInvalidTransactionOffsets(Stage stage) {
        moveTo(stage);
        change(ItemUpdate.builder()
                .set(PartitionHead.openTransaction(TransactionWritingProcess.numbered(OPEN)), ItemValue.of(8)));
        assertFound("the transaction of producer 3.0.1 starts at offset 8, but the high watermark is 8");

        change(ItemUpdate.builder()
                .set(PartitionHead.openTransaction(TransactionWritingProcess.numbered(OPEN)), ItemValue.of(5)));
        change(ItemUpdate.builder()
                .set(PartitionHead.abortingTransaction(TransactionWritingProcess.numbered(OPEN)), ItemValue.of(5)));
        assertFound("the transaction of producer 3.0.1 has its abort marker at offset 5, but starts at offset 5");
    }

    private void moveTo(Stage stage) {
        if (stage == Stage.TAIL) {
            return;
        }
        env.clock().advance(stage == Stage.PAGE ? Duration.ofMinutes(11) : Duration.ofHours(25));
        new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL)
                .run(new MaintenanceRequest(
                        Duration.ofMinutes(1),
                        Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE),
                        Set.of(TopicEnvironment.TOPIC)));
        PartitionHead.Offsets offsets = env.head(0).offsets();
        assertThat(offsets.sealed()).isEqualTo(8);
        assertThat(offsets.merged()).isEqualTo(stage == Stage.SEGMENT ? 8 : 0);
    }

    private void put(AbortedTransaction aborted) {
        env.items().put(AbortedTransaction.key(partition, aborted.markerOffset()), aborted.encode(), List.of());
    }

    private void change(ItemUpdate.Builder update) {
        assertThat(env.items().update(PartitionHead.key(partition), update.build()))
                .isInstanceOf(ConditionalWriteResult.Applied.class);
    }

    private List<AuditFinding> audit(AuditScope scope) {
        return new DataIntegrityAudit(env.objects(), env.items(), env.clock(), Runnable::run)
                .run(scope)
                .findings();
    }

    private void assertFound(String detail) {
        assertThat(audit(TestAudits.EVERYTHING))
                .containsExactly(new AuditFinding(AuditRule.TRANSACTION_IS_CONSISTENT, "orders-0", detail));
    }
}
