package io.tidemark.oracle;

import static io.tidemark.record.CompressionCodec.GZIP;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.common.Bytes;
import io.tidemark.oracle.ComparedLog.FetchOutcome;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.store.SilencedLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Compares the responses of a Kafka broker and of Tidemark if a stored batch is damaged. A broker verifies the checksum
 * of a batch only when the batch is appended. Tidemark verifies it at every read.
 */
@Nightly
class DamagedBatchesMatchKafkaIT {
    /** Turns off log messages about damaged batches, because these tests damage batches on purpose. */
    @RegisterExtension
    static final SilencedLogger SILENCED = SilencedLogger.of("io.tidemark.partition.PartitionErrorConverter");

    private static final long MAX_TIMESTAMP = -3;
    private static final int MANY_BYTES = 100_000;

    private final KafkaAndTidemarkLog both = new KafkaAndTidemarkLog(stores());

    /**
     * Returns new stores in memory, in which Tidemark keeps its data. {@link KafkaComparisonsOnAwsIT} overrides this
     * method to run the same tests with an AWS emulator.
     */
    TestStores stores() {
        return TestStores.inMemory();
    }

    @Tag("D92")
    @Test
    void lookupThatReadsADamagedBatchFails_differsFromKafka() {
        String topic = threeBatches(RawBatch.of(300, 200), RawBatch.RECORDS, 0x7F);
        assertThat(both.broker().listOffset(topic, 150)).isEqualTo(ListOffsetsOutcome.refused(Errors.INVALID_RECORD));
        assertThat(both.tidemark().listOffset(topic, 150))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE));
    }

    @Tag("D92")
    @Test
    void lookupThatReadsADamagedCompressedBatchFails_differsFromKafka() {
        String topic = threeBatches(RawBatch.of(300, 200).in(GZIP), RawBatch.RECORDS, 0x7F);
        assertThat(both.broker().listOffset(topic, 150))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.UNKNOWN_SERVER_ERROR));
        assertThat(both.tidemark().listOffset(topic, 150))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE));
    }

    @Tag("D92")
    @Test
    void lookupThatDoesNotReadTheDamagedBatchSucceeds() {
        String topic = threeBatches(RawBatch.of(300, 200), RawBatch.RECORDS, 0x7F);
        assertThat(both.listOffset(topic, 100)).isEqualTo(ListOffsetsOutcome.of(0, 100));
        assertThat(both.listOffset(topic, 301)).isEqualTo(ListOffsetsOutcome.of(3, 400));
        assertThat(both.listOffset(topic, MAX_TIMESTAMP)).isEqualTo(ListOffsetsOutcome.of(3, 400));
        assertThat(both.listOffset(topic, -1)).isEqualTo(ListOffsetsOutcome.of(4, -1));
        assertThat(both.listOffset(topic, -2)).isEqualTo(ListOffsetsOutcome.of(0, -1));
    }

    @Tag("D92")
    @Test
    void lookupOfMaxTimestampFailsOnDamagedBatch_differsFromKafka() {
        String topic = threeBatches(RawBatch.of(900, 200), RawBatch.RECORDS, 0x7F);
        assertThat(both.broker().listOffset(topic, MAX_TIMESTAMP))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.INVALID_RECORD));
        assertThat(both.tidemark().listOffset(topic, MAX_TIMESTAMP))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE));
    }

    @Tag("D92")
    @Test
    void lookupCanSkipABatchWithDamagedLengthField_differsFromKafka() {
        String topic = threeBatches(RawBatch.of(300, 200), RawBatch.LENGTH + 3, 5);
        for (long timestamp : new long[] {150, 301}) {
            assertThat(both.broker().listOffset(topic, timestamp))
                    .isEqualTo(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE));
        }
        assertThat(both.tidemark().listOffset(topic, 150))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE));
        assertThat(both.tidemark().listOffset(topic, 301)).isEqualTo(ListOffsetsOutcome.of(3, 400));
    }

    @Tag("D92")
    @Test
    void fetchOfADamagedBatchFails_differsFromKafka() {
        String topic = threeBatches(RawBatch.of(300, 200), RawBatch.RECORDS, 0x7F);
        assertThat(both.broker().fetch(topic, 0, 1, MANY_BYTES).batches()).hasSize(2);
        assertThat(both.tidemark().fetch(topic, 0, 1, MANY_BYTES))
                .isEqualTo(FetchOutcome.refused(Errors.CORRUPT_MESSAGE));
        assertThat(both.fetch(topic, 0, 3, MANY_BYTES).batches()).hasSize(1);
    }

    @Tag("D92")
    @Test
    void lookupFailsIfBatchHasWrongChecksum_differsFromKafka() {
        String topic = threeBatches(RawBatch.of(300, 200), RawBatch.CRC, 0);
        assertThat(both.broker().listOffset(topic, 150)).isEqualTo(ListOffsetsOutcome.of(1, 300));
        assertThat(both.tidemark().listOffset(topic, 150))
                .isEqualTo(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE));
    }

    @Tag("D92")
    @Test
    void damagedBatchDoesNotAffectLookupsInOtherPartitions() {
        String topic = both.topic(2, Map.of("retention.ms", "-1"));
        RawBatch damaged = RawBatch.of(111, 222).valued("damaged");
        both.produce(topic, damaged.bytes());
        both.produce(topic, new TreeMap<>(Map.of(1, RawBatch.of(500).bytes())));
        damage(topic, damaged.bytes(), 0, RawBatch.RECORDS, 0x7F);
        assertThat(both.broker().listOffsets(topic, 2, 100))
                .containsExactly(ListOffsetsOutcome.refused(Errors.INVALID_RECORD), ListOffsetsOutcome.of(0, 500));
        assertThat(both.tidemark().listOffsets(topic, 2, 100))
                .containsExactly(ListOffsetsOutcome.refused(Errors.CORRUPT_MESSAGE), ListOffsetsOutcome.of(0, 500));
    }

    /**
     * Creates a topic with three batches, and damages the second one. The first batch has a record with timestamp 100,
     * and the third has a record with timestamp 400.
     *
     * @param middle the second batch, before the damage
     * @param position position of the damaged byte in the second batch
     * @param value new value of this byte
     */
    private String threeBatches(RawBatch middle, int position, int value) {
        RawBatch first = RawBatch.of(100);
        String topic = both.topicOf(first, middle, RawBatch.of(400));
        damage(topic, middle.bytes(), first.bytes().size(), position, value);
        return topic;
    }

    /** Overwrites one byte of a stored batch, both in the Kafka broker's file and in Tidemark's object. */
    private void damage(String topic, Bytes batch, int positionInLog, int position, int value) {
        byte[] damaged = batch.toByteArray();
        damaged[position] = (byte) value;
        both.stores().overwrite(batch, Bytes.wrap(damaged));
        try (FileChannel segment = FileChannel.open(KafkaBroker.running().segmentOf(topic), StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.wrap(new byte[] {(byte) value}), positionInLog + position);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
