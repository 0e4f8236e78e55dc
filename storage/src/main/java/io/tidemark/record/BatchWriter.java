package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Builds record batches in the same way as a Kafka producer. */
public final class BatchWriter {
    private static final ProducerFields NO_PRODUCER =
            new ProducerFields(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);

    private static final Header[] NO_HEADERS = {};

    private BatchWriter() {}

    /** Like {@link #write}, without compression and outside a transaction. */
    public static Bytes plain(List<NewRecord> records, Optional<ProducerIdAndSequence> producer) {
        return write(records, CompressionCodec.UNCOMPRESSED, producer, false);
    }

    /** Writes the records once with each codec, without a producer. */
    public static List<Bytes> inEachCodec(List<NewRecord> records) {
        return Stream.of(CompressionCodec.values())
                .map(codec -> write(records, codec, Optional.empty(), false))
                .toList();
    }

    /**
     * Writes one record batch (format 2) with base offset 0 and CreateTime timestamps. Uses the default compression
     * level of the codec.
     *
     * @throws IllegalArgumentException if there are no records, a timestamp is below -1, or a transactional batch has
     *     no producer
     */
    public static Bytes write(
            List<NewRecord> records,
            CompressionCodec codec,
            Optional<ProducerIdAndSequence> producer,
            boolean transactional) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("a batch needs at least one record");
        }
        ProducerFields fields = producer.map(idAndSequence -> new ProducerFields(
                        idAndSequence.producerId(), idAndSequence.producerEpoch(), idAndSequence.baseSequence()))
                .orElse(NO_PRODUCER);
        MemoryRecords batch = MemoryRecords.withRecords(
                RecordBatch.CURRENT_MAGIC_VALUE,
                0L,
                codec.compression(),
                TimestampType.CREATE_TIME.kafka(),
                fields.id(),
                fields.epoch(),
                fields.sequence(),
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                transactional,
                records.stream().map(BatchWriter::simple).toArray(SimpleRecord[]::new));
        return Bytes.copyOf(batch.buffer());
    }

    /** Returns how many of the first records fit into an uncompressed batch of this size. */
    public static int countFitting(List<NewRecord> records, int maxBytes) {
        long sizeBytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        for (int i = 0; i < records.size(); i++) {
            SimpleRecord record = simple(records.get(i));
            long timestampDelta = record.timestamp() - records.get(0).timestampMs();
            sizeBytes += DefaultRecord.sizeInBytes(i, timestampDelta, record.key(), record.value(), record.headers());
            if (sizeBytes > maxBytes) {
                return i;
            }
        }
        return records.size();
    }

    private static SimpleRecord simple(NewRecord record) {
        Header[] headers = record.headers().isEmpty()
                ? NO_HEADERS
                : record.headers().stream()
                        .map(header -> new org.apache.kafka.common.header.internals.RecordHeader(
                                header.name(),
                                header.value().map(Bytes::toByteArray).orElse(null)))
                        .toArray(Header[]::new);
        return new SimpleRecord(record.timestampMs(), buffer(record.key()), buffer(record.value()), headers);
    }

    private static @Nullable ByteBuffer buffer(Optional<Bytes> bytes) {
        return bytes.map(Bytes::sharedWritableBuffer).orElse(null);
    }

    /**
     * The producer fields of a batch header: producer id, epoch and sequence. If a batch has no producer, each field is
     * -1.
     */
    private record ProducerFields(long id, short epoch, int sequence) {}
}
