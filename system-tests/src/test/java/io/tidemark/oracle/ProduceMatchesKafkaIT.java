package io.tidemark.oracle;

import static io.tidemark.record.CompressionCodec.GZIP;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.record.CompressionCodec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that Tidemark accepts and rejects batches in produce requests like a Kafka broker. */
@Nightly
class ProduceMatchesKafkaIT {
    private static final int GZIP_ATTRIBUTES = 1;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    @Tag("D39")
    @Test
    void produceAcceptsOnlyASingleCompleteBatchOfFormatVersion2() {
        String topic = both.topic();
        Bytes one = RawBatch.of(1).bytes();
        rejects(topic, Bytes.concat(List.of(one, one)), Errors.INVALID_RECORD);
        rejects(topic, RawBatch.of(1).damaged(batch -> batch.put(RawBatch.MAGIC, (byte) 1)), Errors.INVALID_RECORD);
        rejects(topic, Bytes.EMPTY, Errors.INVALID_RECORD);
        rejects(topic, one.slice(0, one.size() - 3), Errors.INVALID_RECORD);
    }

    @Tag("D40")
    @Test
    void batchWithWrongFormatVersionOrLengthOrChecksumIsRejected() {
        String topic = both.topic();
        RawBatch batch = RawBatch.of(1);
        rejects(topic, batch.damaged(bytes -> bytes.put(RawBatch.MAGIC, (byte) 3)), Errors.CORRUPT_MESSAGE);
        rejects(topic, batch.damaged(bytes -> bytes.putInt(RawBatch.CRC, 1)), Errors.CORRUPT_MESSAGE);
        rejects(topic, batch.damaged(bytes -> bytes.putInt(RawBatch.LENGTH, 10)), Errors.CORRUPT_MESSAGE);
        rejects(topic, batch.damaged(bytes -> bytes.putInt(RawBatch.LENGTH, -5)), Errors.CORRUPT_MESSAGE);
    }

    @Tag("D41")
    @Test
    void batchWithBaseOffsetOtherThanZeroIsRejected() {
        rejects(both.topic(), RawBatch.of(1).damaged(batch -> batch.putLong(0, 5)), Errors.INVALID_RECORD);
    }

    @Tag("D42")
    @Test
    void produceIgnoresLeaderEpochOfBatchAndAFewExtraBytesAfterIt() {
        String topic = both.topic();
        Bytes sent = RawBatch.of(1).damaged(batch -> batch.putInt(RawBatch.LEADER_EPOCH, 77));
        accepts(topic, sent, 0);
        accepts(topic, Bytes.concat(List.of(RawBatch.of(2).bytes(), Bytes.utf8("junk!"))), 1);
        assertThat(both.fetch(topic, 0, 0, 1_000).batches())
                .containsExactly(
                        RawBatch.withBaseOffset(sent, 0),
                        RawBatch.withBaseOffset(RawBatch.of(2).bytes(), 1));
    }

    @Test
    void batchFollowedByEightyZeroBytesIsRejectedAsCorrupt() {
        Bytes sent = Bytes.concat(List.of(RawBatch.of(2).bytes(), Bytes.wrap(new byte[80])));
        rejects(both.topic(), sent, Errors.CORRUPT_MESSAGE);
    }

    @Tag("D44")
    @Test
    void batchThatCannotBeDecompressedIsRejected_differsFromKafka() {
        String topic = both.topic();
        List<Bytes> unreadable = List.of(
                RawBatch.of(1, 2).in(GZIP).forged(batch -> batch.put(RawBatch.RECORDS, (byte) 3)),
                withAttributes(RawBatch.of(1, 2), 6),
                withAttributes(RawBatch.of(1, 2), 2),
                withAttributes(RawBatch.of(1, 2), 4));
        for (Bytes sent : unreadable) {
            assertThat(both.broker().produce(topic, sent).error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
            assertThat(both.tidemark().produce(topic, sent).error()).isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Tag("D46")
    @Test
    void controlBatchFromAClientIsRejected() {
        rejects(both.topic(), withAttributes(RawBatch.of(1), 0x20), Errors.INVALID_RECORD);
    }

    @Test
    void batchWithWrongRecordCountInHeaderIsRejected() {
        String topic = both.topic();
        for (CompressionCodec codec : List.of(CompressionCodec.UNCOMPRESSED, GZIP)) {
            for (int[] counts : new int[][] {{3, 1}, {3, 2}, {1, 0}, {0, 0}, {0, -1}, {-1, -2}, {2, -1}}) {
                Bytes sent = RawBatch.of(1, 2)
                        .in(codec)
                        .forged(batch -> batch.putInt(RawBatch.RECORD_COUNT, counts[0])
                                .putInt(RawBatch.LAST_OFFSET_DELTA, counts[1]));
                rejects(topic, sent, Errors.INVALID_RECORD);
            }
        }
    }

    @Tag("D47")
    @Test
    void batchWithRepeatedOrMissingOffsetsIsRejected_differsFromKafka() {
        String topic = both.topic();
        for (Integer[] deltas : new Integer[][] {{0, 0}, {0, 5}}) {
            Bytes sent = RawBatch.of(1, 2).deltas(deltas).bytes();
            assertThat(both.broker().produce(topic, sent).error()).isEqualTo(Errors.NONE);
            assertThat(both.tidemark().produce(topic, sent).error()).isEqualTo(Errors.INVALID_RECORD);
            Bytes compressed = RawBatch.of(1, 2).deltas(deltas).in(GZIP).bytes();
            assertThat(both.broker().produce(topic, compressed).error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
            assertThat(both.tidemark().produce(topic, compressed).error()).isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Tag("D48")
    @Test
    void batchWithUnknownAttributeBitIsRejected_differsFromKafka() {
        String topic = both.topic();
        for (int bit : new int[] {6, 7, 8, 15}) {
            Bytes sent = withAttributes(RawBatch.of(1), 1 << bit);
            assertThat(both.broker().produce(topic, sent).error()).isEqualTo(Errors.NONE);
            assertThat(both.tidemark().produce(topic, sent).error()).isEqualTo(Errors.INVALID_RECORD);
        }
    }

    @Tag("D22")
    @Test
    void batchMarkedAsLogAppendTimeByClientIsRejectedEvenOnLogAppendTimeTopic() {
        String topic = both.topic("message.timestamp.type", "LogAppendTime");
        Bytes sent = withAttributes(RawBatch.of(1, 2), RawBatch.LOG_APPEND_TIME_BIT);
        assertThat(both.produce(topic, sent))
                .isEqualTo(ProduceOutcome.refused(Errors.INVALID_TIMESTAMP, List.of(0, 1)));
    }

    @Tag("D23")
    @Test
    void batchWithLogAppendTimeBitIsRejectedOnCreateTimeTopic_differsFromKafka() {
        String topic = both.topic();
        Bytes sent = withAttributes(RawBatch.of(100, 200), RawBatch.LOG_APPEND_TIME_BIT);
        assertThat(both.broker().produce(topic, sent)).isEqualTo(ProduceOutcome.at(0));
        assertThat(both.tidemark().produce(topic, sent))
                .isEqualTo(ProduceOutcome.refused(Errors.INVALID_TIMESTAMP, List.of(0, 1)));
    }

    @Tag("D49")
    @Test
    void produceToAnUnknownPartitionDoesNotAffectOtherPartitions() {
        String topic = both.topic();
        Bytes batch = RawBatch.of(1).bytes();
        SortedMap<Integer, Bytes> request = new TreeMap<>(Map.of(0, batch, 1, batch));
        assertThat(both.produce(topic, request))
                .containsEntry(0, ProduceOutcome.at(0))
                .containsEntry(1, ProduceOutcome.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        rejects("nowhere", batch, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Tag("D50")
    @Test
    void sizeLimitIsCheckedBeforeChecksum() {
        Bytes batch = RawBatch.of(1).bytes();
        Bytes damaged = RawBatch.of(1).damaged(bytes -> bytes.putInt(RawBatch.CRC, 1));
        String fits = both.topic("max.message.bytes", Integer.toString(batch.size()));
        accepts(fits, batch, 0);
        rejects(fits, damaged, Errors.CORRUPT_MESSAGE);
        accepts(both.topic("max.message.bytes", Integer.toString(batch.size() + 1)), batch, 0);
        String tooSmall = both.topic("max.message.bytes", Integer.toString(batch.size() - 1));
        rejects(tooSmall, batch, Errors.MESSAGE_TOO_LARGE);
        rejects(tooSmall, damaged, Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void sizeLimitAppliesToTheBatchAfterRecompression() {
        String topic = both.topic("max.message.bytes", "120", "compression.type", "uncompressed");
        Bytes small = RawBatch.of(1, 2, 3).valued("a".repeat(300)).in(GZIP).bytes();
        assertThat(small.size()).isLessThanOrEqualTo(120);
        rejects(topic, small, Errors.MESSAGE_TOO_LARGE);
    }

    @Tag("D52")
    @Test
    void produceErrorListsEveryRecordWithInvalidTimestamp() {
        String topic =
                both.topic("message.timestamp.before.max.ms", "1000000", "message.timestamp.after.max.ms", "1000000");
        long now = both.nowMs();
        Bytes sent = RawBatch.of(now - 1_100_000, now, now + 1_100_000).bytes();
        assertThat(both.produce(topic, sent))
                .isEqualTo(ProduceOutcome.refused(Errors.INVALID_TIMESTAMP, List.of(0, 2)));
        accepts(topic, RawBatch.of(-1).bytes(), 0);
    }

    @Tag("D53")
    @Test
    void timestampOverOneHourAheadIsRejectedByDefault() {
        String topic = both.topic();
        long now = both.nowMs();
        rejects(topic, RawBatch.of(now + 61 * 60_000L).bytes(), Errors.INVALID_TIMESTAMP, 0);
        accepts(topic, RawBatch.of(now + 59 * 60_000L).bytes(), 0);
        accepts(topic, RawBatch.of(0).bytes(), 1);
        accepts(topic, RawBatch.of(-2).bytes(), 2);
        for (long extreme : new long[] {Long.MAX_VALUE, Long.MIN_VALUE, Long.MIN_VALUE + 1}) {
            rejects(topic, RawBatch.of(extreme).bytes(), Errors.INVALID_TIMESTAMP, 0);
        }
    }

    @Tag("D54")
    @Test
    void logAppendTimeTopicAcceptsAnyTimestamp() {
        String topic = both.topic("message.timestamp.type", "LogAppendTime", "message.timestamp.before.max.ms", "1000");
        assertThat(both.produce(topic, RawBatch.of(5).bytes()).error()).isEqualTo(Errors.NONE);
        assertThat(both.produce(topic, RawBatch.of(-7, -100).bytes()).error()).isEqualTo(Errors.NONE);
        assertThat(both.fetch(topic, 0, 0, 1_000).batches()).hasSize(2);
    }

    @Tag("D55")
    @Test
    void compactedTopicRejectsRecordsWithoutKeyButAcceptsAnEmptyKey() {
        String topic = both.topic("cleanup.policy", "compact");
        for (CompressionCodec codec : List.of(CompressionCodec.UNCOMPRESSED, GZIP)) {
            Bytes sent = RawBatch.of(1, 2, 3).keyed(null, "k", null).in(codec).bytes();
            rejects(topic, sent, Errors.INVALID_RECORD, 0, 2);
        }
        accepts(topic, RawBatch.of(1).keyed("").bytes(), 0);
    }

    @Tag("D56")
    @Test
    void invalidTimestampErrorHasPriorityOverMissingKeyError() {
        String topic = both.topic("cleanup.policy", "compact", "message.timestamp.before.max.ms", "1000");
        Bytes sent = RawBatch.of(both.nowMs(), 5).keyed(null, "k").bytes();
        rejects(topic, sent, Errors.INVALID_TIMESTAMP, 0, 1);
    }

    @Tag("D57")
    @Test
    void produceErrorListsEveryRecordWithoutKey() {
        String topic = both.topic("cleanup.policy", "compact");
        Bytes sent =
                RawBatch.of(1, 2, 3, 4, 5).keyed(null, null, null, null, null).bytes();
        rejects(topic, sent, Errors.INVALID_RECORD, 0, 1, 2, 3, 4);
    }

    @Tag("D58")
    @Test
    void batchIsStoredWithTheCodecOfTheTopic() {
        RawBatch raw = RawBatch.of(7, 9, 8).valued("x".repeat(200));
        assertThat(storedAttributes("gzip", raw)).isEqualTo(GZIP_ATTRIBUTES);
        assertThat(storedAttributes("uncompressed", raw.in(GZIP))).isZero();
        assertThat(storedAttributes("producer", raw.in(GZIP))).isEqualTo(GZIP_ATTRIBUTES);
    }

    @Test
    void recompressionMatchesKafkaForEveryPairOfCodecs() {
        for (CompressionCodec target : CompressionCodec.values()) {
            String topic = both.topic("compression.type", target.configValue());
            for (CompressionCodec source : CompressionCodec.values()) {
                both.produce(
                        topic,
                        RawBatch.of(7, 9, 8)
                                .in(source)
                                .by(77, 0, sequenceIn(topic))
                                .bytes());
            }
            assertThat(both.fetch(topic, 0, 0, 100_000).batches()).hasSize(CompressionCodec.values().length);
        }
    }

    @Test
    void recompressingNegativeTimestampGivesInvalidTimestampError_differsFromKafka() {
        String topic = both.topic("compression.type", "gzip");
        Bytes sent = RawBatch.of(-5).bytes();
        assertThat(both.broker().produce(topic, sent).error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(both.tidemark().produce(topic, sent).error()).isEqualTo(Errors.INVALID_TIMESTAMP);
    }

    private int storedAttributes(String compressionType, RawBatch batch) {
        String topic = both.topic("compression.type", compressionType);
        accepts(topic, batch.bytes(), 0);
        return both.fetch(topic, 0, 0, 100_000).batches().get(0).asByteBuffer().getShort(RawBatch.ATTRIBUTES);
    }

    private int sequenceIn(String topic) {
        return (int) both.listOffset(topic, -1).offset();
    }

    private void accepts(String topic, Bytes sent, long baseOffset) {
        assertThat(both.produce(topic, sent)).isEqualTo(ProduceOutcome.at(baseOffset));
    }

    private void rejects(String topic, Bytes sent, Errors error, Integer... recordErrors) {
        assertThat(both.produce(topic, sent)).isEqualTo(ProduceOutcome.refused(error, Arrays.asList(recordErrors)));
    }

    private static Bytes withAttributes(RawBatch batch, int attributes) {
        return batch.forged(bytes -> bytes.putShort(RawBatch.ATTRIBUTES, (short) attributes));
    }
}
