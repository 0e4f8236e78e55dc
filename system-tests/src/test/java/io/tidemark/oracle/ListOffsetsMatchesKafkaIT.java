package io.tidemark.oracle;

import static io.tidemark.record.CompressionCodec.GZIP;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.oracle.ComparedLog.DeleteRecordsOutcome;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.record.CompressionCodec;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.ConditionWaiter;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that Tidemark answers ListOffsets requests like a Kafka broker. */
@Nightly
class ListOffsetsMatchesKafkaIT {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    @Tag("D01")
    @Test
    void earliestAndLatestOffsetOfEmptyLogAreZero() {
        String topic = both.topic();
        assertThat(both.listOffset(topic, LATEST)).isEqualTo(ListOffsetsOutcome.of(0, -1));
        assertThat(both.listOffset(topic, EARLIEST)).isEqualTo(ListOffsetsOutcome.of(0, -1));
        assertThat(both.listOffset(topic, EARLIEST_LOCAL)).isEqualTo(ListOffsetsOutcome.of(0, -1));
    }

    @Tag("D02")
    @Test
    void lookupInEmptyLogFindsNothing() {
        String topic = both.topic();
        for (long timestamp : new long[] {MAX_TIMESTAMP, 0, Long.MAX_VALUE, LATEST_TIERED}) {
            assertThat(both.listOffset(topic, timestamp)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        }
    }

    @Tag("D02")
    @Test
    void firstOffsetNotInTieredStorageIsZeroForEmptyLog_differsFromKafka() {
        String topic = both.topic();
        assertThat(both.broker().listOffset(topic, EARLIEST_PENDING_UPLOAD)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.tidemark().listOffset(topic, EARLIEST_PENDING_UPLOAD)).isEqualTo(ListOffsetsOutcome.of(0, -1));
    }

    @Tag("D03")
    @Test
    void lookupRejectsNegativeTimestampThatKafkaDoesNotDefine() {
        String topic = both.topic();
        for (long timestamp : new long[] {-7, -1000, Long.MIN_VALUE}) {
            assertThat(both.listOffset(topic, timestamp))
                    .isEqualTo(ListOffsetsOutcome.refused(Errors.UNSUPPORTED_VERSION));
        }
    }

    @Tag("D06")
    @Test
    void lookupWithNonZeroLeaderEpochIsRejected() {
        String topic = both.topic();
        assertThat(withLeaderEpoch(topic, 0)).isEqualTo(ListOffsetsOutcome.of(0, -1));
        assertThat(withLeaderEpoch(topic, 5)).isEqualTo(ListOffsetsOutcome.refused(Errors.UNKNOWN_LEADER_EPOCH));
        assertThat(withLeaderEpoch(topic, -2)).isEqualTo(ListOffsetsOutcome.refused(Errors.FENCED_LEADER_EPOCH));
    }

    @Tag("D07")
    @Test
    void requestWithSamePartitionTwiceGetsTwoErrors_differsFromKafka() {
        String topic = both.topic();
        ListOffsetsOutcome invalid = ListOffsetsOutcome.refused(Errors.INVALID_REQUEST);
        ListOffsetsOutcome unknown = ListOffsetsOutcome.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        List<ListOffsetsPartition> toBroker = List.of(asked(0, LATEST), asked(0, EARLIEST), asked(1, LATEST));
        assertThat(both.broker().listOffsets(topic, toBroker, 11, new ListOffsetsRequestData().setReplicaId(-1)))
                .containsExactly(invalid, unknown);
        assertThat(both.tidemark()
                        .listOffsets(
                                List.of(entry(topic, 0, LATEST), entry(topic, 0, EARLIEST), entry(topic, 1, LATEST))))
                .containsExactly(invalid, invalid, unknown);
    }

    @Tag("D08")
    @Test
    void lookupChecksTheTimestampBeforeItChecksThatTheTopicExists() {
        assertThat(both.listOffset("nowhere", LATEST))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(both.listOffset("nowhere", -9)).isEqualTo(ListOffsetsOutcome.refused(Errors.UNSUPPORTED_VERSION));
    }

    @Tag("D10")
    @Test
    void lookupReturnsTheMatchWithTheLowestOffset() {
        String topic = disordered();
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.of(0, 100));
        assertThat(both.listOffset(topic, 100)).isEqualTo(ListOffsetsOutcome.of(0, 100));
        for (long timestamp : new long[] {101, 200, 250, 300}) {
            assertThat(both.listOffset(topic, timestamp)).isEqualTo(ListOffsetsOutcome.of(1, 300));
        }
        assertThat(both.listOffset(topic, 301)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
    }

    @Tag("D11")
    @Test
    void maxTimestampLookupReturnsTheFirstRecordWithTheLargestTimestamp() {
        String topic = disordered();
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(1, 300));
        assertThat(both.listOffset(topic, LATEST)).isEqualTo(ListOffsetsOutcome.of(5, -1));
        assertThat(both.listOffset(topic, EARLIEST)).isEqualTo(ListOffsetsOutcome.of(0, -1));
    }

    @Tag("D13")
    @Test
    void lookupFindsARecordInsideACompressedBatch() {
        for (CompressionCodec codec : CompressionCodec.values()) {
            String topic = both.topicOf(RawBatch.of(100, 300, 200, 300).in(codec));
            assertThat(both.listOffset(topic, 101)).isEqualTo(ListOffsetsOutcome.of(1, 300));
            assertThat(both.listOffset(topic, 300)).isEqualTo(ListOffsetsOutcome.of(1, 300));
            assertThat(both.listOffset(topic, 301)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        }
    }

    @Tag("D14")
    @Test
    void maxTimestampLookupReturnsTheLowestOffsetIfSeveralBatchesTie() {
        String topic = both.topicOf(RawBatch.of(10, 500), RawBatch.of(500, 400), RawBatch.of(500));
        assertThat(both.listOffset(topic, 500)).isEqualTo(ListOffsetsOutcome.of(1, 500));
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(1, 500));
    }

    @Tag("D15")
    @Test
    void produceCorrectsTooLargeMaxTimestampInBatchHeader() {
        String topic = both.topic();
        both.produce(topic, RawBatch.of(100, 200).forged(header -> header.putLong(RawBatch.MAX_TIMESTAMP, 999)));
        assertThat(both.listOffset(topic, 201)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(1, 200));
        assertThat(both.fetch(topic, 0, 0, 1_000).batches())
                .containsExactly(RawBatch.withBaseOffset(RawBatch.of(100, 200).bytes(), 0));
    }

    @Tag("D16")
    @Test
    void produceCorrectsTooSmallMaxTimestampInBatchHeader() {
        String topic = both.topic();
        both.produce(topic, RawBatch.of(500, 600).forged(header -> header.putLong(RawBatch.MAX_TIMESTAMP, 1)));
        assertThat(both.listOffset(topic, 550)).isEqualTo(ListOffsetsOutcome.of(1, 600));
    }

    @Tag("D17")
    @Test
    void maxTimestampLookupReturnsFirstRecordIfNoneHasATimestamp() {
        String topic = both.topicOf(RawBatch.of(-1, -1));
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(0, -1));
    }

    @Tag("D19")
    @Test
    void lookupSkipsRecordWithoutTimestamp() {
        String topic = both.topicOf(RawBatch.of(-1, 5));
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.of(1, 5));
        assertThat(both.listOffset(topic, 6)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
    }

    @Test
    void lookupsIgnoreRecordsWithTimestampsBelowMinusOne() {
        String topic = both.topicOf(RawBatch.of(-5, -7), RawBatch.of(-3));
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
    }

    @Test
    void maxTimestampLookupSkipsTimestampsBelowMinusOne_differsFromKafka() {
        String topic = both.topicOf(RawBatch.of(-5), RawBatch.of(-1));
        assertThat(both.broker().listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.tidemark().listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(1, -1));
    }

    @Tag("D21")
    @Test
    void lookupOnLogAppendTimeTopicReturnsFirstRecordOfTheMatchingBatch() {
        String topic = both.topic("message.timestamp.type", "LogAppendTime");
        long first = both.produce(topic, RawBatch.of(100, 200).bytes()).logAppendTimeMs();
        assertThat(both.listOffset(topic, 100)).isEqualTo(ListOffsetsOutcome.of(0, first));
        awaitMillisecondAfter(first);
        long second = both.produce(topic, RawBatch.of(5, 6, 7).bytes()).logAppendTimeMs();
        assertThat(second).isGreaterThan(first);
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(2, second));
        assertThat(both.listOffset(topic, first + 1)).isEqualTo(ListOffsetsOutcome.of(2, second));
        assertThat(both.fetch(topic, 0, 0, 1_000).batches()).hasSize(2);
    }

    @Tag("D24")
    @Test
    void lookupIgnoresRecordsBelowTheLogStart() {
        String topic = risingInPairs();
        assertThat(both.deleteRecords(topic, 0, 3)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 3));
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.of(3, 1150));
        assertThat(both.listOffset(topic, 1000)).isEqualTo(ListOffsetsOutcome.of(3, 1150));
        assertThat(both.listOffset(topic, 1200)).isEqualTo(ListOffsetsOutcome.of(4, 1200));
        assertThat(both.listOffset(topic, EARLIEST)).isEqualTo(ListOffsetsOutcome.of(3, -1));
    }

    @Tag("D26")
    @Test
    void lookupAfterDeletingAllRecordsFindsNothing() {
        String topic = emptied();
        assertThat(both.listOffset(topic, LATEST)).isEqualTo(ListOffsetsOutcome.of(11, -1));
        assertThat(both.listOffset(topic, EARLIEST)).isEqualTo(ListOffsetsOutcome.of(11, -1));
        assertThat(both.listOffset(topic, 0)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
    }

    @Tag("D26")
    @Test
    void maxTimestampLookupIgnoresDeletedRecords_differsFromKafka() {
        String topic = emptied();
        assertThat(both.broker().listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(9, 1450));
        assertThat(both.tidemark().listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
    }

    @Tag("D27")
    @Test
    void lookupSearchesLaterSegmentsIfTheFirstMatchWasDeleted_differsFromKafka() {
        // Kafka picks one segment by its largest timestamp, and searches only there. Deleted records count for that
        // choice, so Kafka can miss a match in a later segment.
        // To show this, each batch needs its own segment. A batch has 800 kB, so only one fits into 1 MiB.
        String topic = both.topic("segment.bytes", "1048576");
        String large = "v".repeat(400_000);
        for (long[] times : new long[][] {{100, 500}, {200, 300}, {400, 600}}) {
            both.produce(topic, RawBatch.of(times).valued(large).bytes());
        }
        both.deleteRecords(topic, 0, 2);
        assertThat(both.tidemark().listOffset(topic, 150)).isEqualTo(ListOffsetsOutcome.of(2, 200));
        assertThat(both.broker().listOffset(topic, 150)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.tidemark().listOffset(topic, 450)).isEqualTo(ListOffsetsOutcome.of(5, 600));
        assertThat(both.broker().listOffset(topic, 450)).isEqualTo(ListOffsetsOutcome.NO_MATCH);
        assertThat(both.listOffset(topic, 550)).isEqualTo(ListOffsetsOutcome.of(5, 600));
    }

    @Test
    void bothIsolationLevelsAgreeIfTheLogHasNoTransactions() {
        String topic = disordered();
        for (long timestamp : new long[] {LATEST, EARLIEST, MAX_TIMESTAMP, 0, 101, 301}) {
            ListOffsetsRequestData readCommitted =
                    new ListOffsetsRequestData().setReplicaId(-1).setIsolationLevel((byte) 1);
            List<ListOffsetsOutcome> brokers =
                    both.broker().listOffsets(topic, List.of(asked(0, timestamp)), 11, readCommitted);
            assertThat(both.tidemark().listOffsets(IsolationLevel.READ_COMMITTED, List.of(entry(topic, 0, timestamp))))
                    .isEqualTo(brokers);
            assertThat(both.listOffset(topic, timestamp)).isEqualTo(brokers.get(0));
        }
    }

    @Test
    void lookupFindsARecordWithTheLargestPossibleTimestamp() {
        String topic = both.topic("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
        both.produce(topic, RawBatch.of(1, Long.MAX_VALUE).in(GZIP).bytes());
        assertThat(both.listOffset(topic, Long.MAX_VALUE)).isEqualTo(ListOffsetsOutcome.of(1, Long.MAX_VALUE));
    }

    private String disordered() {
        return both.topicOf(RawBatch.of(100), RawBatch.of(300), RawBatch.of(200), RawBatch.of(300), RawBatch.of(50));
    }

    private String risingInPairs() {
        return both.topicOf(
                RawBatch.of(1000, 1050),
                RawBatch.of(1100, 1150),
                RawBatch.of(1200, 1250),
                RawBatch.of(1300, 1350),
                RawBatch.of(1400, 1450),
                RawBatch.of(900));
    }

    private String emptied() {
        String topic = risingInPairs();
        assertThat(both.deleteRecords(topic, 0, -1)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 11));
        return topic;
    }

    private ListOffsetsOutcome withLeaderEpoch(String topic, int epoch) {
        ListOffsetsOutcome brokers = both.broker()
                .listOffsets(
                        topic,
                        List.of(asked(0, LATEST).setCurrentLeaderEpoch(epoch)),
                        11,
                        new ListOffsetsRequestData().setReplicaId(-1))
                .get(0);
        ListOffsetsOutcome tidemarks = both.tidemark()
                .listOffsets(List.of(new OffsetQuery(TidemarkLog.partition(topic, 0), LATEST, Optional.of(epoch))))
                .get(0);
        assertThat(tidemarks).isEqualTo(brokers);
        return tidemarks;
    }

    private static void awaitMillisecondAfter(long timestampMs) {
        ConditionWaiter.holds(
                "the clock goes on", () -> ManualClock.atSystemTime().millis() > timestampMs);
    }

    private static ListOffsetsPartition asked(int partition, long timestamp) {
        return new ListOffsetsPartition().setPartitionIndex(partition).setTimestamp(timestamp);
    }

    private static OffsetQuery entry(String topic, int partition, long timestamp) {
        return new OffsetQuery(TidemarkLog.partition(topic, partition), timestamp, Optional.empty());
    }
}
