package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.DeleteRecordsOutcome;
import io.tidemark.oracle.ComparedLog.FetchOutcome;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.oracle.ReadCommittedResult.Aborted;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that consumers and lookups see the same transactions in Tidemark as in a Kafka broker. The markers in both
 * logs must have the same bytes.
 */
@Nightly
class TransactionReadsMatchKafkaIT {
    private static final int MANY_BYTES = 1 << 20;

    private final KafkaAndTidemarkProducer both = new KafkaAndTidemarkProducer(new KafkaAndTidemarkLog(stores()));

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    @Tag("D31")
    @Test
    void latestOffsetIsTheLastStableOffsetUnderReadCommitted() {
        String topic = openTransactionBetweenPlainBatches();
        assertThat(both.logs().listOffset(topic, -1)).isEqualTo(latest(3));
        assertThat(both.listCommitted(topic, -1)).isEqualTo(latest(1));
    }

    @Tag("D32")
    @Test
    void readCommittedListOffsetsStopsAtTheLastStableOffset() {
        String topic = openTransactionBetweenPlainBatches();
        assertThat(both.listCommitted(topic, 100)).isEqualTo(ListOffsetsOutcome.of(0, 100));
        assertThat(both.listCommitted(topic, 150)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listCommitted(topic, 250)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listCommitted(topic, -3)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listCommitted(topic, -2)).isEqualTo(latest(0));
    }

    @Tag("D34")
    @Test
    void readCommittedFetchReturnsOnlyRecordsBelowTheLastStableOffset() {
        String topic = openTransactionBetweenPlainBatches();
        ReadCommittedResult read = both.fetchCommitted(topic, 0, MANY_BYTES);
        assertThat(read.read().batches()).hasSize(1);
        assertThat(read.read().lastStableOffset()).isEqualTo(1);
        assertThat(read.aborted()).isEmpty();
        for (long offset = 1; offset <= 3; offset++) {
            assertThat(both.fetchCommitted(topic, offset, MANY_BYTES).read())
                    .isEqualTo(new FetchOutcome(Errors.NONE, 3, 1, 0, List.of()));
        }
        assertThat(both.fetchCommitted(topic, 4, MANY_BYTES).read().error()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    }

    @Tag("D35")
    @Test
    void readCommittedTimeLookupDoesNotSkipAbortedRecordsOrMarkers() {
        String topic = openTransactionBetweenPlainBatches();
        long markerMs = both.end(topic, false);
        assertThat(both.listCommitted(topic, 150)).isEqualTo(ListOffsetsOutcome.of(1, 200));
        assertThat(both.listCommitted(topic, 301)).isEqualTo(ListOffsetsOutcome.of(3, markerMs));
        assertThat(both.listCommitted(topic, -3)).isEqualTo(ListOffsetsOutcome.of(3, markerMs));
    }

    @Tag("D36")
    @Test
    void fetchListsAbortedTransactionOnlyIfFetchOffsetIsAtOrBeforeItsMarker() {
        String topic = openTransactionBetweenPlainBatches();
        ProducerEpoch aborted = both.current();
        both.end(topic, false);
        for (long offset = 0; offset <= 3; offset++) {
            assertThat(both.fetchCommitted(topic, offset, MANY_BYTES).aborted())
                    .containsExactly(new Aborted(aborted.producerId(), 1));
        }
        assertThat(both.fetchCommitted(topic, 4, MANY_BYTES).aborted()).isEmpty();
    }

    @Tag("D38")
    @Test
    void deletingAllRecordsOfAnOpenTransactionAdvancesLastStableOffset() {
        String topic = openTransactionBetweenPlainBatches();
        assertThat(both.logs().deleteRecords(topic, 0, -1)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 3));
        both.append(topic, RawBatch.of(400));
        assertThat(both.listCommitted(topic, -1)).isEqualTo(latest(3));
        assertThat(both.fetchCommitted(topic, 3, MANY_BYTES).read())
                .isEqualTo(new FetchOutcome(Errors.NONE, 4, 3, 3, List.of()));

        ProducerEpoch aborted = both.current();
        both.end(topic, false);
        ReadCommittedResult read = both.fetchCommitted(topic, 3, MANY_BYTES);
        assertThat(read.read().batches()).hasSize(2);
        assertThat(read.aborted()).containsExactly(new Aborted(aborted.producerId(), 1));
    }

    @Test
    void deletingPartOfOpenTransactionMovesStableOffsetToLogStart_differsFromKafka() {
        String topic = both.topic();
        both.begin();
        both.append(topic, RawBatch.of(100));
        both.write(topic, 200, 201, 202);
        both.logs().deleteRecords(topic, 0, 2);

        both.listCommitted(topic, -1, latest(1), latest(2));
        both.end(topic, true);
        assertThat(both.listCommitted(topic, -1)).isEqualTo(latest(5));
    }

    @Tag("D46")
    @Test
    void transactionalBatchWithoutTransactionalIdIsRejected() {
        String topic = both.topic();
        Bytes transactional =
                KafkaAndTidemarkProducer.transactional(RawBatch.of(1).by(9, 0, 0));
        assertThat(both.logs().broker().produce(topic, transactional).error())
                .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(both.logs().tidemark().produce(topic, transactional))
                .isEqualTo(ProduceOutcome.refused(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    }

    @Tag("D74")
    @Test
    void producerCannotSendNonTransactionalBatchDuringItsTransaction() {
        String topic = both.topic();
        both.begin();
        both.write(topic, 200);
        assertThat(both.produceOutsideTransaction(topic, RawBatch.of(300))).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    @Test
    void endTxnStartsANewProducerEpoch() {
        for (boolean committed : List.of(true, false)) {
            String topic = both.topic();
            both.begin();
            both.write(topic, 200);
            ProducerEpoch ended = both.current();
            both.end(topic, committed);
            assertThat(both.tryWrite(topic, ended, 1, 300)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
            assertThat(both.tryWrite(topic, both.current(), 1, 300)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            both.write(topic, 300);
            both.end(topic, committed);
        }
    }

    @Test
    void transactionMarkerOnLogAppendTimeTopicHasTheAppendTime() {
        String topic = both.topic("message.timestamp.type", "LogAppendTime");
        for (boolean committed : List.of(true, false)) {
            both.begin();
            both.write(topic, 200);
            both.end(topic, committed);
        }
        assertThat(both.listCommitted(topic, -1)).isEqualTo(latest(4));
    }

    /**
     * Runs overlapping transactions in random order. Each fetch from Tidemark must return the same batches and the same
     * aborted transactions as a fetch from the broker.
     */
    @Test
    void fetchOfOverlappingTransactionsReturnsTheSameAsTheBroker() {
        Random random = new Random(SeededTestRunner.firstSeed(77));
        for (int round = 0; round < 3; round++) {
            String topic = both.topic();
            List<KafkaAndTidemarkProducer> producers = List.of(both.other(), both.other(), both.other());
            producers.forEach(KafkaAndTidemarkProducer::begin);
            List<KafkaAndTidemarkProducer> open = new ArrayList<>();
            long time = 1_000;
            for (int step = 0; step < 30; step++) {
                KafkaAndTidemarkProducer producer = producers.get(random.nextInt(producers.size()));
                int what = random.nextInt(4);
                if (what == 0) {
                    both.append(topic, RawBatch.of(time++));
                } else if (what == 1 && open.remove(producer)) {
                    producer.end(topic, random.nextInt(3) == 0);
                } else {
                    producer.write(topic, time, time + 1);
                    time += 2;
                    open.remove(producer);
                    open.add(producer);
                }
                long high = both.logs().listOffset(topic, -1).offset();
                both.listCommitted(topic, -1);
                both.fetchCommitted(topic, random.nextLong(high + 1), MANY_BYTES);
            }
            open.forEach(producer -> producer.end(topic, random.nextBoolean()));
            long high = both.logs().listOffset(topic, -1).offset();
            for (long offset = 0; offset <= high; offset++) {
                both.fetchCommitted(topic, offset, MANY_BYTES);
            }
        }
    }

    /** Creates a topic with batches at timestamps 100 (plain), 200 (in an open transaction) and 300 (plain). */
    private String openTransactionBetweenPlainBatches() {
        String topic = both.topic();
        both.begin();
        both.append(topic, RawBatch.of(100));
        both.write(topic, 200);
        both.append(topic, RawBatch.of(300));
        return topic;
    }

    private static ListOffsetsOutcome latest(long offset) {
        return new ListOffsetsOutcome(Errors.NONE, offset, -1, 0);
    }
}
