package io.tidemark.maintenance.compaction;

import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.RecordSummary;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes batches into the object of a new segment. The caller must add the batches in offset order. If the writer is
 * closed without {@link #commit}, no object remains in the store. Used by one thread.
 */
public final class SegmentWriter implements AutoCloseable {
    private final PartitionId partition;
    private final long beginOffset;
    private final ObjectId object;
    private final ObjectWriter writer;
    private final List<Block> blocks = new ArrayList<>();
    private int sizeBytes;
    private int blockSizeBytes;

    /**
     * Starts to write the object of a new segment.
     *
     * @param beginOffset start of the segment's offset range. It is below {@code firstBaseOffset} if the first batches
     *     of that range were deleted.
     * @param firstBaseOffset base offset of the first batch; the object's key contains this offset
     */
    public SegmentWriter(
            ObjectStore objects, PartitionId partition, long beginOffset, long firstBaseOffset, ObjectId object) {
        this.partition = partition;
        this.beginOffset = beginOffset;
        this.object = object;
        this.writer = objects.write(LogSegment.objectKey(partition, object, firstBaseOffset));
    }

    /**
     * Adds the batches of these ranges for a merge. A batch takes the smallest timestamp of its range, so that the
     * merge need not decompress it.
     *
     * @param batches all batches of the ranges, as {@link io.tidemark.partition.BatchLoader} returns them
     */
    public void addAll(List<BatchByteRange> ranges, List<StoredBatch> batches) {
        int index = 0;
        for (StoredBatch batch : batches) {
            while (ranges.get(index).lastOffset() < batch.baseOffset()) {
                index++;
            }
            // A merge keeps all batches of a buffer, so it needs no copy.
            add(batch, batch.sharedBytesWithOffset(), ranges.get(index).minTimestampMs());
        }
    }

    /** @param minTimestampMs no record of the batch has a smaller timestamp; -1 if that is not known */
    public void add(StoredBatch batch, long minTimestampMs) {
        add(batch, batch.bytesWithOffset(), minTimestampMs);
    }

    private void add(StoredBatch batch, Bytes withOffset, long minTimestampMs) {
        RecordSummary records = batch.isControl() || batch.recordCount() == 0
                ? RecordSummary.NONE
                : new RecordSummary(batch.recordCount(), minTimestampMs, batch.maxTimestampMs());
        if (blocks.isEmpty() || blockSizeBytes >= LogSegment.BLOCK_SIZE_BYTES) {
            blocks.add(new Block(batch.baseOffset(), sizeBytes, batch.maxTimestampMs(), Optional.of(records)));
            blockSizeBytes = 0;
        } else {
            int last = blocks.size() - 1;
            Block block = blocks.get(last);
            long maxTimestampMs = Math.max(block.maxTimestampMs(), batch.maxTimestampMs());
            blocks.set(
                    last,
                    new Block(
                            block.baseOffset(),
                            block.position(),
                            maxTimestampMs,
                            block.records().map(records::plus)));
        }
        writer.append(withOffset);
        sizeBytes += batch.sizeBytes();
        blockSizeBytes += batch.sizeBytes();
    }

    /**
     * Completes the object of the segment.
     *
     * @return the new segment. Readers can find it only after the caller has stored it as an item.
     */
    public LogSegment commit(long lastOffset, long newestObjectMs) {
        if (!writer.commitIfAbsent()) {
            throw new IllegalStateException(
                    "an object with the new id " + object + " already exists in partition " + partition);
        }
        return new LogSegment(beginOffset, lastOffset, object, sizeBytes, newestObjectMs, blocks);
    }

    @Override
    public void close() {
        writer.close();
    }
}
