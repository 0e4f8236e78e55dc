package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Removes records from a batch for compaction. Record offsets, producer, sequence and codec stay the same.
 *
 * <p>The new batch can have a delete horizon (KIP-534). After this time, compaction may remove the batch's tombstones
 * or transaction marker. As in Kafka, the horizon replaces the base timestamp in the header.
 *
 * <p>Unlike Kafka's {@code MemoryRecords.filterTo}, this class streams the records and accepts negative timestamps.
 */
public final class BatchCompactor {
    private final StoredBatch batch;
    private final CompactionRecordFilter filter;
    private final BitSet kept = new BitSet();
    private int recordCount;
    private boolean needsHorizon;

    private BatchCompactor(StoredBatch batch, CompactionRecordFilter filter) {
        this.batch = batch;
        this.filter = filter;
    }

    /**
     * Removes the records that {@code filter} drops from a batch.
     *
     * @param horizonMs the delete horizon to set, in epoch milliseconds, if the batch needs one and has none yet
     * @return the compacted batch; {@code batch} itself if nothing changes; empty if no record remains
     * @throws CorruptBatchException for the same reasons as {@link StoredBatch#records}
     */
    public static Optional<StoredBatch> compact(StoredBatch batch, CompactionRecordFilter filter, long horizonMs) {
        BatchCompactor compactor = new BatchCompactor(batch, filter);
        compactor.chooseRecords();
        if (compactor.kept.isEmpty()) {
            return Optional.empty();
        }
        if (compactor.needsHorizon && batch.deleteHorizonMs().isEmpty()) {
            return Optional.of(compactor.write(Optional.of(horizonMs)));
        }
        if (compactor.kept.cardinality() == compactor.recordCount) {
            return Optional.of(batch);
        }
        return Optional.of(compactor.write(batch.deleteHorizonMs()));
    }

    /** Returns the batch without its records below an offset; empty if none remains. Throws like {@link #compact}. */
    public static Optional<StoredBatch> withoutRecordsBelow(StoredBatch batch, long from) {
        if (batch.baseOffset() >= from) {
            return Optional.of(batch);
        }
        if (batch.lastOffset() < from) {
            return Optional.empty();
        }
        return compact(batch, (offset, _, _) -> offset < from ? CompactionDecision.DROP : CompactionDecision.KEEP, 0);
    }

    /**
     * Gives {@code sink} the keys as {@link #compact} gives them to its filter: a very long key is replaced by a hash.
     *
     * @throws CorruptBatchException for the same reasons as {@link StoredBatch#records}
     */
    public static void readKeys(StoredBatch batch, StoredBatch.KeySink sink) {
        try (RecordReader reader = batch.open()) {
            boolean more = true;
            while (more && reader.hasNext()) {
                RecordReader.KeyedRecord record = reader.nextKey();
                batch.checkOffset(record.offset());
                more = sink.take(record.offset(), record.key());
            }
        }
    }

    private void chooseRecords() {
        try (RecordReader reader = batch.open()) {
            while (reader.hasNext()) {
                RecordReader.KeyedRecord record = reader.nextKey();
                CompactionDecision retention = filter.decide(record.offset(), record.key(), record.hasValue());
                kept.set(recordCount++, retention != CompactionDecision.DROP);
                needsHorizon |= retention == CompactionDecision.KEEP_UNTIL_HORIZON;
            }
        }
    }

    private StoredBatch write(Optional<Long> horizonMs) {
        DefaultRecordBatch header = batch.view().kafka();
        ByteBufferOutputStream out = new ByteBufferOutputStream(batch.sizeBytes());
        out.position(SerializedBatch.HEADER_SIZE_BYTES);
        long baseMs = horizonMs.orElseGet(this::firstKeptMs);
        long maxMs = writeRecords(out, baseMs);
        ByteBuffer buffer = out.buffer();
        int sizeBytes = buffer.position();
        buffer.position(0);
        DefaultRecordBatch.writeHeader(
                buffer,
                batch.baseOffset(),
                batch.view().lastOffsetDelta(),
                sizeBytes,
                RecordBatch.CURRENT_MAGIC_VALUE,
                header.compressionType(),
                header.timestampType(),
                baseMs,
                batch.timestampType() == TimestampType.LOG_APPEND_TIME ? header.maxTimestamp() : maxMs,
                header.producerId(),
                header.producerEpoch(),
                header.baseSequence(),
                header.isTransactional(),
                header.isControlBatch(),
                horizonMs.isPresent(),
                0,
                kept.cardinality());
        buffer.position(0).limit(sizeBytes);
        return StoredBatch.at(batch.baseOffset(), Bytes.copyOf(buffer));
    }

    /**
     * Returns the base timestamp for the header of the new batch. As in Kafka, this is the timestamp of the first
     * remaining record. A timestamp below -1 becomes -1, because the header cannot contain a lower one.
     */
    private long firstKeptMs() {
        try (RecordReader reader = batch.open()) {
            int first = kept.nextSetBit(0);
            for (int i = 0; i < first; i++) {
                reader.nextOutline();
            }
            return Math.max(RecordBatch.NO_TIMESTAMP, reader.nextOutline().timestamp());
        }
    }

    /** Writes the remaining records. Returns their largest timestamp, or -1 if no record has a timestamp. */
    private long writeRecords(ByteBufferOutputStream out, long baseMs) {
        CompressionCodec codec = batch.view().codec().orElseThrow();
        long maxMs = RecordBatch.NO_TIMESTAMP;
        try (RecordReader reader = batch.open();
                DataOutputStream records =
                        new DataOutputStream(codec.compression().wrapForOutput(out, RecordBatch.CURRENT_MAGIC_VALUE))) {
            for (int i = 0; reader.hasNext(); i++) {
                if (kept.get(i)) {
                    maxMs = Math.max(maxMs, reader.copyNext(records, baseMs, OptionalInt.empty()));
                } else {
                    reader.skipNext();
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot write a batch to memory", e);
        }
        return maxMs;
    }
}
