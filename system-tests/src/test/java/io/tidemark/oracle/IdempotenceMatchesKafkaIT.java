package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.DeleteRecordsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that Tidemark accepts and rejects the batches of idempotent producers like a Kafka broker. */
@Nightly
class IdempotenceMatchesKafkaIT {
    private static final long PRODUCER = 10;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    @Tag("D59")
    @Test
    void onlyTheNextSequenceOrAnExactDuplicateIsAccepted() {
        String topic = both.topic();
        accepts(topic, 0, 5, 2, 0);
        accepts(topic, 0, 5, 2, 0);
        rejects(topic, 0, 5, 1, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        rejects(topic, 0, 8, 1, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        accepts(topic, 0, 7, 1, 2);
    }

    @Tag("D60")
    @Test
    void onlyTheLastFiveBatchesAreDetectedAsDuplicates() {
        String topic = sequences7To12();
        accepts(topic, 0, 8, 1, 3);
        rejects(topic, 0, 7, 1, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Tag("D61")
    @Test
    void newProducerEpochStartsAtSequenceZeroAndFencesTheOldEpoch() {
        String topic = sequences7To12();
        rejects(topic, 1, 3, 1, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        accepts(topic, 1, 0, 1, 8);
        rejects(topic, 0, 13, 1, Errors.INVALID_PRODUCER_EPOCH);
        rejects(topic, 0, 12, 1, Errors.INVALID_PRODUCER_EPOCH);
        accepts(topic, 5, 0, 1, 9);
    }

    @Test
    void sequenceContinuesAtZeroAfterTheLargestInt() {
        String topic = both.topic();
        accepts(topic, 0, Integer.MAX_VALUE - 1, 1, 0);
        accepts(topic, 0, Integer.MAX_VALUE, 3, 1);
        accepts(topic, 0, 2, 1, 4);
        accepts(topic, 0, Integer.MAX_VALUE, 3, 1);
        rejects(topic, 0, 4, 1, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Tag("D63")
    @Test
    void sequenceIsCheckedOnlyIfTheBatchHasAProducerId() {
        String topic = both.topic();
        Bytes noSequence = RawBatch.of(1).forged(batch -> batch.putLong(RawBatch.PRODUCER_ID, 13));
        assertThat(both.produce(topic, noSequence)).isEqualTo(ProduceOutcome.refused(Errors.INVALID_RECORD));
        Bytes noProducer = RawBatch.of(1).forged(batch -> batch.putInt(RawBatch.BASE_SEQUENCE, 7));
        assertThat(both.produce(topic, noProducer)).isEqualTo(ProduceOutcome.at(0));
        assertThat(both.produce(topic, noProducer)).isEqualTo(ProduceOutcome.at(1));
    }

    @Test
    void batchWithProducerIdButWithoutEpochIsRejected_differsFromKafka() {
        String topic = both.topic();
        Bytes noEpoch = RawBatch.of(1)
                .forged(batch -> batch.putLong(RawBatch.PRODUCER_ID, 13).putInt(RawBatch.BASE_SEQUENCE, 0));
        assertThat(both.broker().produce(topic, noEpoch)).isEqualTo(ProduceOutcome.at(0));
        assertThat(both.tidemark().produce(topic, noEpoch)).isEqualTo(ProduceOutcome.refused(Errors.INVALID_RECORD));
    }

    @Tag("D64")
    @Test
    void responseToDuplicateBatchHasNoAppendTime_differsFromKafka() {
        String topic = both.topic();
        assertThat(both.produce(topic, RawBatch.of(500, 600).by(9, 0, 0).bytes()))
                .isEqualTo(ProduceOutcome.at(0));
        Bytes other = RawBatch.of(1, 2).valued("other").by(9, 0, 0).bytes();
        assertThat(both.tidemark().produce(topic, other)).isEqualTo(ProduceOutcome.at(0));
        ProduceOutcome brokers = both.broker().produce(topic, other);
        assertThat(brokers.error()).isEqualTo(Errors.NONE);
        assertThat(brokers.baseOffset()).isZero();
        assertThat(brokers.logAppendTimeMs()).isEqualTo(600);
    }

    @Tag("D67")
    @Test
    void producerContinuesItsSequenceAfterDeleteRecords() {
        String topic = sequences7To12();
        assertThat(both.deleteRecords(topic, 0, -1)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 8));
        rejects(topic, 0, 15, 1, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        accepts(topic, 0, 13, 1, 8);
        accepts(topic, 0, 9, 1, 4);
    }

    private String sequences7To12() {
        String topic = both.topic();
        accepts(topic, 0, 5, 2, 0);
        for (int sequence = 7; sequence <= 12; sequence++) {
            accepts(topic, 0, sequence, 1, sequence - 5);
        }
        return topic;
    }

    /**
     * Sends a batch to Kafka and to Tidemark, and checks that both accept it and return this base offset. For a
     * duplicate batch, this is the offset of the batch that was stored first.
     */
    private void accepts(String topic, int epoch, int sequence, int count, long baseOffset) {
        Bytes batch = batch(epoch, sequence, count);
        for (ComparedLog log : List.of(both.broker(), both.tidemark())) {
            ProduceOutcome appended = log.produce(topic, batch);
            assertThat(appended.error()).isEqualTo(Errors.NONE);
            assertThat(appended.baseOffset()).isEqualTo(baseOffset);
        }
    }

    private void rejects(String topic, int epoch, int sequence, int count, Errors error) {
        assertThat(both.produce(topic, batch(epoch, sequence, count))).isEqualTo(ProduceOutcome.refused(error));
    }

    private static Bytes batch(int epoch, int sequence, int count) {
        return RawBatch.of(LongStream.range(0, count).toArray())
                .by(PRODUCER, epoch, sequence)
                .bytes();
    }
}
