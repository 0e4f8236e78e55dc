package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedProducer.Given;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.ConditionWaiter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that Tidemark answers the requests of transactional producers like a Kafka broker. If a response is
 * CONCURRENT_TRANSACTIONS, the previous transaction is still ending, and the test repeats the request.
 */
@Nightly
class TransactionalProducerMatchesKafkaIT {
    private static final AtomicInteger IDS = new AtomicInteger();
    private static final int TIMEOUT_MS = 600_000;
    private static final int NONE = ComparedProducer.NONE;
    private static final short TRANSACTIONAL = 16;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());
    private final String topic = both.topic();
    private final String id = "case-" + IDS.incrementAndGet();
    private final KafkaOrTidemarkProducer broker = new KafkaOrTidemarkProducer(
            new KafkaProducerCalls(KafkaBroker.running().connect()));
    private final KafkaOrTidemarkProducer tidemark =
            new KafkaOrTidemarkProducer(calls(both.stores().tidemark(ManualClock.atSystemTime(), 2)));

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    /** Returns the producer that sends the test's requests to Tidemark. */
    ComparedProducer calls(TestProcess tidemark) {
        return new TidemarkProducerCalls(tidemark);
    }

    @Tag("D68")
    @Test
    void initProducerIdReturnsANewIdOnlyIfItsParametersAreValid() {
        answers("new id, epoch 0", side -> side.describe(init(side, Optional.empty(), 0, NONE, NONE)));
        answers("new id, epoch 0", side -> side.describe(init(side, Optional.empty(), TIMEOUT_MS, NONE, NONE)));
        answers("INVALID_TRANSACTION_TIMEOUT", side -> side.describe(init(side, Optional.of(id), 0, NONE, NONE)));
        answers("INVALID_TRANSACTION_TIMEOUT", side -> side.describe(init(side, Optional.of(id), -1, NONE, NONE)));
        answers("INVALID_TRANSACTION_TIMEOUT", side -> side.describe(init(side, Optional.of(id), 900_001, NONE, NONE)));
        answers("new id, epoch 0", side -> side.describe(init(side, Optional.of(id), 900_000, NONE, NONE)));
        answers("INVALID_REQUEST", side -> side.describe(init(side, Optional.of(""), TIMEOUT_MS, NONE, NONE)));
        answers("INVALID_REQUEST", side -> side.describe(init(side, Optional.of(id), TIMEOUT_MS, 5, NONE)));
        answers("INVALID_REQUEST", side -> side.describe(init(side, Optional.of(id), TIMEOUT_MS, NONE, 5)));
    }

    @Tag("D69")
    @Test
    void initProducerIdRejectsAWrongIdOrEpoch() {
        begins("new id, epoch 0");
        begins("same id, epoch 1");
        initsAgain("same id, epoch 2", 1);
        initsAgain("same id, epoch 2", 1);
        initsAgain("same id, epoch 3", 2);
        initsAgain("PRODUCER_FENCED", 1);
        initsAgain("PRODUCER_FENCED", 4);
        answers(
                "PRODUCER_FENCED",
                side -> side.describe(init(side, Optional.of(id), TIMEOUT_MS, side.producerId() + 1_000_000, 3)));
        begins("same id, epoch 4");
        initsAgain("PRODUCER_FENCED", 3);
    }

    @Test
    void initProducerIdWithEpochOfCommittedTransactionDoesNotRaiseTheEpochAgain() {
        begins("new id, epoch 0");
        sends(Errors.NONE, 0, 0);
        ends("same id, epoch 1", 0, true);
        initsAgain("same id, epoch 1", 0);
        initsAgain("same id, epoch 2", 1);
    }

    @Tag("D70")
    @Test
    void initProducerIdFencesProducerWithOpenTransaction() {
        begins("new id, epoch 0");
        sends(Errors.NONE, 0, 0);
        answers("CONCURRENT_TRANSACTIONS", side -> side.describe(init(side, Optional.of(id), TIMEOUT_MS, NONE, NONE)));
        begins("same id, epoch 2");
        sends(Errors.INVALID_PRODUCER_EPOCH, 0, 1);
        ends("PRODUCER_FENCED", 0, true);
        ends("PRODUCER_FENCED", 0, false);
        sends(Errors.NONE, 2, 0);
        ends("same id, epoch 3", 2, true);
    }

    @Tag("D71")
    @Test
    void firstBatchAddsItsPartitionToTheTransaction() {
        begins("new id, epoch 0");
        sends(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, 0, 3);
        sends(Errors.NONE, 0, 0);
        sends(Errors.NONE, 0, 1);
        sends(Errors.NONE, 0, 0);
        ends("same id, epoch 1", 0, true);
        // The broker rejects the old epoch 0 only after it has finished the commit in the background. The next line
        // only waits for that, because sends() retries while the response is CONCURRENT_TRANSACTIONS. The line uses a
        // wrong sequence number, so that nothing is stored.
        sends(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, 1, 2);
        sends(Errors.INVALID_PRODUCER_EPOCH, 0, 2);
        sends(Errors.NONE, 1, 0);
    }

    @Tag("D73")
    @Test
    void emptyTransactionCanBeAbortedButNotCommitted() {
        begins("new id, epoch 0");
        ends("same id, epoch 1", 0, false);
        ends("INVALID_TXN_STATE", 1, true);
        ends("same id, epoch 1", 0, false);
        ends("same id, epoch 2", 1, false);
        ends("PRODUCER_FENCED", 0, false);
        ends("PRODUCER_FENCED", 3, false);
    }

    @Test
    void repeatedEndTxnCannotChangeTheOutcome() {
        begins("new id, epoch 0");
        sends(Errors.NONE, 0, 0);
        ends("same id, epoch 1", 0, true);
        ends("same id, epoch 1", 0, true);
        ends("INVALID_TXN_STATE", 0, false);
        ends("INVALID_TXN_STATE", 1, true);
        sends(Errors.NONE, 1, 0);
        ends("same id, epoch 2", 1, false);
        ends("same id, epoch 2", 1, false);
        ends("PRODUCER_FENCED", 0, true);
    }

    @Test
    void commitOfAbortedTransactionIsFenced_differsFromKafka() {
        begins("new id, epoch 0");
        sends(Errors.NONE, 0, 0);
        ends("same id, epoch 1", 0, false);
        differ("INVALID_TXN_STATE", "PRODUCER_FENCED", side -> side.describe(end(side, 0, true)));
    }

    @Test
    void rejectedFirstBatchOpensNoTransaction_differsFromKafka() {
        begins("new id, epoch 0");
        sends(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, 0, 1);
        differ("same id, epoch 1", "INVALID_TXN_STATE", side -> side.describe(end(side, 0, true)));
    }

    @Test
    void sequenceIsCheckedBeforeEpochInFirstBatchOfTransaction_differsFromKafka() {
        begins("new id, epoch 0");
        differ(
                "INVALID_PRODUCER_EPOCH",
                "OUT_OF_ORDER_SEQUENCE_NUMBER",
                side -> send(side, 1, 1).name());
        sends(Errors.INVALID_PRODUCER_EPOCH, 1, 0);
    }

    @Test
    void staleInitProducerIdLeavesTransactionOpen_differsFromKafka() {
        begins("new id, epoch 0");
        begins("same id, epoch 1");
        begins("same id, epoch 2");
        sends(Errors.NONE, 2, 0);
        initsAgain("PRODUCER_FENCED", 0);
        // The stale InitProducerId makes Kafka abort the open transaction, but Tidemark leaves it open. Kafka aborts
        // asynchronously, and accepts batches until it is done. So resend the batch until Kafka rejects it.
        differ(
                "INVALID_PRODUCER_EPOCH",
                "NONE",
                side -> ConditionWaiter.until(
                                () -> send(side, 2, 1), error -> side.equals(tidemark) || error != Errors.NONE)
                        .name());
    }

    @Tag("D74")
    @Test
    void nonTransactionalBatchOfAProducerWithOpenTransactionIsRejected() {
        begins("new id, epoch 0");
        sends(Errors.NONE, 0, 0);
        answers(
                Errors.INVALID_TXN_STATE.name(),
                side -> side.calls()
                        .produce(topic, Optional.empty(), batch(side.producerId(), 0, 1, false))
                        .name());
    }

    @Tag("D75")
    @Test
    void unknownTransactionalIdOrProducerIdIsRejected() {
        begins("new id, epoch 0");
        answers(
                "INVALID_PRODUCER_ID_MAPPING",
                side -> side.calls()
                        .produce(topic, Optional.of(id + "-unknown"), batch(side.producerId(), 0, 0, true))
                        .name());
        answers(
                "INVALID_PRODUCER_ID_MAPPING",
                side -> side.calls()
                        .produce(topic, Optional.of(id), batch(side.producerId() + 1_000_000, 0, 0, true))
                        .name());
        answers(
                "INVALID_PRODUCER_ID_MAPPING",
                side -> side.describe(side.calls().end(id + "-unknown", side.producerId(), 0, true)));
        answers(
                "INVALID_PRODUCER_ID_MAPPING",
                side -> side.describe(side.calls().end(id, side.producerId() + 1_000_000, 0, true)));
        answers(
                "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
                side -> side.calls()
                        .produce(topic, Optional.empty(), batch(side.producerId(), 0, 0, true))
                        .name());
        sends(Errors.INVALID_PRODUCER_EPOCH, 1, 0);
        sends(Errors.NONE, 0, 0);
    }

    private void begins(String expected) {
        initsAgain(expected, NONE);
    }

    /**
     * Sends InitProducerId to the Kafka broker and to Tidemark, and checks that both give the expected response.
     *
     * @param epoch epoch in the request; {@link #NONE} for a request without producer id and epoch
     */
    private void initsAgain(String expected, int epoch) {
        answers(
                expected,
                side -> side.describe(asked(() ->
                        init(side, Optional.of(id), TIMEOUT_MS, epoch == NONE ? NONE : side.producerId(), epoch))));
    }

    private void ends(String expected, int epoch, boolean committed) {
        answers(expected, side -> side.describe(end(side, epoch, committed)));
    }

    private Given end(KafkaOrTidemarkProducer side, int epoch, boolean committed) {
        return asked(() -> side.calls().end(id, side.producerId(), epoch, committed));
    }

    private void sends(Errors expected, int epoch, int sequence) {
        answers(expected.name(), side -> send(side, epoch, sequence).name());
    }

    private Errors send(KafkaOrTidemarkProducer side, int epoch, int sequence) {
        return ConditionWaiter.until(
                () -> side.calls().produce(topic, Optional.of(id), batch(side.producerId(), epoch, sequence, true)),
                error -> error != Errors.CONCURRENT_TRANSACTIONS);
    }

    private void answers(String expected, Function<KafkaOrTidemarkProducer, String> call) {
        differ(expected, expected, call);
    }

    private void differ(String ofBroker, String ofTidemark, Function<KafkaOrTidemarkProducer, String> call) {
        List<String> told = Stream.of(broker, tidemark).map(call).toList();
        assertThat(told).as("broker, Tidemark").containsExactly(ofBroker, ofTidemark);
    }

    private static Given asked(Supplier<Given> call) {
        return ConditionWaiter.until(call, given -> given.error() != Errors.CONCURRENT_TRANSACTIONS);
    }

    private static Given init(
            KafkaOrTidemarkProducer side, Optional<String> transactionalId, int timeoutMs, long producerId, int epoch) {
        return side.calls().init(transactionalId, timeoutMs, producerId, epoch);
    }

    private static Bytes batch(long producerId, int epoch, int sequence, boolean transactional) {
        RawBatch batch = RawBatch.of(5).by(producerId, epoch, sequence);
        return transactional
                ? batch.forged(bytes -> bytes.putShort(
                        RawBatch.ATTRIBUTES, (short) (bytes.getShort(RawBatch.ATTRIBUTES) | TRANSACTIONAL)))
                : batch.bytes();
    }
}
