package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.oracle.ComparedLog.DeleteRecordsOutcome;
import io.tidemark.oracle.ComparedLog.FetchOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that Tidemark answers Fetch and DeleteRecords requests like a Kafka broker. */
@Nightly
class FetchMatchesKafkaIT {
    private static final int MANY_BYTES = 100_000;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    @Tag("D76")
    @Test
    void fetchFromTheMiddleOfABatchReturnsTheWholeBatch() {
        String topic = tenPairs();
        assertThat(baseOffsets(both.fetch(topic, 0, 3, MANY_BYTES)))
                .containsExactly(2L, 4L, 6L, 8L, 10L, 12L, 14L, 16L, 18L);
        assertThat(baseOffsets(both.fetch(topic, 0, 19, MANY_BYTES))).containsExactly(18L);
    }

    @Tag("D76")
    @Test
    void fetchReturnsTheFirstBatchEvenIfItExceedsTheSizeLimit() {
        String topic = tenPairs();
        int size = both.fetch(topic, 0, 0, 0).batches().get(0).size();
        for (int limit : new int[] {0, 1, size - 1, size, size + 1, 2 * size - 1}) {
            assertThat(baseOffsets(both.fetch(topic, 0, 3, limit))).containsExactly(2L);
        }
        assertThat(baseOffsets(both.fetch(topic, 0, 3, 2 * size))).containsExactly(2L, 4L);
        assertThat(baseOffsets(both.fetch(topic, 0, 3, 2 * size + 1))).containsExactly(2L, 4L);
    }

    @Tag("D77")
    @Test
    void fetchAcceptsOnlyOffsetsFromLogStartToHighWatermark() {
        String topic = tenPairs();
        assertThat(both.fetch(topic, 0, 20, MANY_BYTES)).isEqualTo(new FetchOutcome(Errors.NONE, 20, 20, 0, List.of()));
        assertThat(both.fetch(topic, 0, 21, MANY_BYTES)).isEqualTo(FetchOutcome.refused(Errors.OFFSET_OUT_OF_RANGE));
        assertThat(both.fetch(topic, 0, -1, MANY_BYTES)).isEqualTo(FetchOutcome.refused(Errors.OFFSET_OUT_OF_RANGE));
    }

    @Tag("D77")
    @Test
    void fetchWithoutNewRecordsReturnsNothingAfterTheMaximumWait() {
        String topic = tenPairs();
        Duration wait = Duration.ofMillis(300);
        long begun = System.nanoTime();
        FetchOutcome brokers = both.broker()
                .fetch(
                        topic,
                        new FetchPartition().setFetchOffset(20).setPartitionMaxBytes(MANY_BYTES),
                        new FetchRequestData().setMinBytes(1).setMaxWaitMs((int) wait.toMillis()));
        assertThat(System.nanoTime() - begun).isGreaterThanOrEqualTo(wait.toNanos() * 9 / 10);
        assertThat(brokers.error()).isEqualTo(Errors.NONE);
        assertThat(brokers.batches()).isEmpty();
        assertThat(both.tidemark().fetchAnswer(request(topic, 20, Optional.empty(), wait)))
                .isInstanceOfSatisfying(FetchedBatches.class, fetched -> {
                    assertThat(fetched.batches()).isEmpty();
                    assertThat(fetched.nextOffset()).isEqualTo(20);
                });
    }

    @Test
    void fetchOutOfRangeReturnsLogStartAndHighWatermark_differsFromKafka() {
        String topic = tenPairs();
        both.deleteRecords(topic, 0, 7);
        assertThat(both.tidemark().fetchAnswer(request(topic, 21, Optional.empty(), Duration.ZERO)))
                .isInstanceOfSatisfying(FetchResult.OutOfRange.class, answer -> {
                    assertThat(answer.logStartOffset()).isEqualTo(7);
                    assertThat(answer.highWatermark()).isEqualTo(20);
                });
        assertThat(both.broker().fetch(topic, 0, 21, MANY_BYTES))
                .isEqualTo(new FetchOutcome(Errors.OFFSET_OUT_OF_RANGE, -1, -1, -1, List.of()));
    }

    @Tag("D78")
    @Test
    void fetchWithTooHighLeaderEpochFails() {
        String topic = tenPairs();
        FetchOutcome brokers = both.broker()
                .fetch(
                        topic,
                        new FetchPartition()
                                .setFetchOffset(0)
                                .setPartitionMaxBytes(MANY_BYTES)
                                .setCurrentLeaderEpoch(3),
                        new FetchRequestData().setMinBytes(0));
        assertThat(brokers.error()).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(both.tidemark().fetchAnswer(request(topic, 0, Optional.of(3), Duration.ZERO)))
                .isInstanceOfSatisfying(
                        FetchResult.FailedFetch.class,
                        answer -> assertThat(answer.details().error().code())
                                .isEqualTo(brokers.error().code()));
    }

    @Test
    void fetchOfUnknownTopicOrPartitionFails() {
        assertThat(both.fetch("nowhere", 0, 0, MANY_BYTES))
                .isEqualTo(FetchOutcome.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(both.fetch(tenPairs(), 1, 0, MANY_BYTES))
                .isEqualTo(FetchOutcome.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }

    @Test
    void fetchReturnsWholeBatchIfLogStartIsInsideIt() {
        String topic = tenPairs();
        both.deleteRecords(topic, 0, 7);
        assertThat(both.fetch(topic, 0, 6, MANY_BYTES)).isEqualTo(FetchOutcome.refused(Errors.OFFSET_OUT_OF_RANGE));
        FetchOutcome read = both.fetch(topic, 0, 7, MANY_BYTES);
        assertThat(read.logStartOffset()).isEqualTo(7);
        assertThat(baseOffsets(read)).startsWith(6L, 8L);
    }

    @Tag("D80")
    @Test
    void deleteRecordsNeverLowersTheLogStart() {
        String topic = tenPairs();
        assertThat(both.deleteRecords(topic, 0, 0)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 0));
        assertThat(both.deleteRecords(topic, 0, 7)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 7));
        assertThat(both.deleteRecords(topic, 0, 5)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 7));
        assertThat(both.deleteRecords(topic, 0, 100))
                .isEqualTo(new DeleteRecordsOutcome(Errors.OFFSET_OUT_OF_RANGE, -1));
        assertThat(both.deleteRecords(topic, 0, 21))
                .isEqualTo(new DeleteRecordsOutcome(Errors.OFFSET_OUT_OF_RANGE, -1));
        assertThat(both.deleteRecords(topic, 0, -2))
                .isEqualTo(new DeleteRecordsOutcome(Errors.OFFSET_OUT_OF_RANGE, -1));
        assertThat(both.deleteRecords(topic, 0, 20)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 20));
        assertThat(both.deleteRecords(topic, 0, -1)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 20));
    }

    @Tag("D80")
    @Test
    void deleteRecordsFailsIfCompactIsTheOnlyCleanupPolicy() {
        RawBatch batch = RawBatch.of(1, 2);
        for (String policy : List.of("compact,delete", "delete", "")) {
            String topic = both.topic("cleanup.policy", policy);
            both.produce(topic, batch.bytes());
            assertThat(both.deleteRecords(topic, 0, 1)).isEqualTo(new DeleteRecordsOutcome(Errors.NONE, 1));
        }
        String compacted = both.topic("cleanup.policy", "compact");
        both.produce(compacted, batch.bytes());
        assertThat(both.deleteRecords(compacted, 0, 1))
                .isEqualTo(new DeleteRecordsOutcome(Errors.POLICY_VIOLATION, -1));
    }

    @Tag("D80")
    @Test
    void deleteRecordsOfUnknownPartitionFails() {
        DeleteRecordsOutcome unknown = new DeleteRecordsOutcome(Errors.UNKNOWN_TOPIC_OR_PARTITION, -1);
        assertThat(both.deleteRecords("nowhere", 0, 0)).isEqualTo(unknown);
        assertThat(both.deleteRecords(tenPairs(), 1, 0)).isEqualTo(unknown);
    }

    private String tenPairs() {
        RawBatch[] batches = new RawBatch[10];
        for (int i = 0; i < batches.length; i++) {
            batches[i] = RawBatch.of(2L * i, 2L * i + 1);
        }
        return both.topicOf(batches);
    }

    private static FetchRequest request(String topic, long offset, Optional<Integer> leaderEpoch, Duration wait) {
        return new FetchRequest(
                TidemarkLog.partition(topic, 0),
                offset,
                MANY_BYTES,
                IsolationLevel.READ_UNCOMMITTED,
                wait,
                leaderEpoch);
    }

    private static List<Long> baseOffsets(FetchOutcome read) {
        return read.batches().stream()
                .map(Bytes::asByteBuffer)
                .map(batch -> batch.getLong(RawBatch.BASE_OFFSET))
                .toList();
    }
}
