package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Copies batches, up to a size, and splits the large ones into small ones. Those keep the codec, so they need about as
 * much memory. Only their records may leave the process: they all have the base offset of their source. Used once.
 */
final class BatchSplitter {
    /** A batch with more records is split. */
    static final int LARGE_RECORDS = 256;

    /** The objects that a batch needs beside its bytes. */
    static final int OVERHEAD_BYTES = 300;

    private static final int SMALL_RECORDS = 128;
    private static final int SMALL_BYTES = 64 << 10;

    private final List<StoredBatch> copies = new ArrayList<>();
    private final long from;
    private int leftBytes;

    /** @param from the copies may lack the records before this offset */
    BatchSplitter(long from, int maxBytes) {
        this.from = from;
        this.leftBytes = maxBytes;
    }

    List<StoredBatch> copies() {
        return copies;
    }

    /** Returns false if the copies end before the batch does. */
    boolean add(StoredBatch batch) {
        if (batch.recordCount() <= LARGE_RECORDS) {
            return batch.sizeBytes() <= leftBytes && keep(StoredBatch.at(batch.baseOffset(), batch.bytesWithOffset()));
        }
        try (RecordReader reader = batch.open()) {
            for (long unwanted = batch.recordCount() - (batch.lastOffset() + 1 - from); unwanted > 0; unwanted--) {
                reader.nextTimestamp();
            }
            boolean goesOn = true;
            while (goesOn && reader.hasNext()) {
                goesOn = copySome(batch, reader);
            }
            return goesOn;
        } catch (CorruptBatchException | IOException _) {
            // The records before the damage are sound. The read that reaches it reports it.
            return false;
        }
    }

    private boolean copySome(StoredBatch batch, RecordReader reader) throws IOException {
        DefaultRecordBatch header = batch.view().kafka();
        long baseMs = Math.max(RecordBatch.NO_TIMESTAMP, header.baseTimestamp());
        LimitedOutputStream out = new LimitedOutputStream(SMALL_BYTES / 16, leftBytes);
        out.write(new byte[SerializedBatch.HEADER_SIZE_BYTES], 0, SerializedBatch.HEADER_SIZE_BYTES);
        int count = 0;
        try (DataOutputStream records = new DataOutputStream(
                batch.view().codec().orElseThrow().compression().wrapForOutput(out, header.magic()))) {
            for (; count < SMALL_RECORDS && records.size() < SMALL_BYTES && reader.hasNext(); count++) {
                reader.copyNext(records, baseMs, OptionalInt.empty());
                batch.checkOffset(reader.copiedOffset());
            }
        }
        if (out.sizeBytes() > leftBytes) {
            return false;
        }
        ByteBuffer copy = out.buffer().flip();
        DefaultRecordBatch.writeHeader(
                copy,
                batch.baseOffset(),
                (int) (reader.copiedOffset() - batch.baseOffset()),
                copy.limit(),
                header.magic(),
                header.compressionType(),
                header.timestampType(),
                baseMs,
                header.maxTimestamp(),
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                /* isTransactional= */ false,
                /* isControlBatch= */ false,
                /* isDeleteHorizonSet= */ false,
                0,
                count);
        return reader.copiedOffset() < from || keep(StoredBatch.at(batch.baseOffset(), Bytes.copyOf(copy.rewind())));
    }

    private boolean keep(StoredBatch copy) {
        leftBytes -= copy.sizeBytes() + OVERHEAD_BYTES;
        return leftBytes >= 0 && copies.add(copy) && !CpuBudget.isUsedUp();
    }
}
