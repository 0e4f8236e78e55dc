package io.tidemark.maintenance.compaction;

import io.tidemark.common.Bytes;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.RecordSummary;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes batches into the object of a new segment. The caller must add the batches in offset order. If the writer is
 * closed without {@link #commit}, no object remains in the store. Used by one thread.
 */
public final class SegmentWriter implements AutoCloseable {
    private final PartitionId partition;
    private final long beginOffset;
    private final ObjectId object;
    private final SegmentOutput output;
    private final List<Block> blocks = new ArrayList<>();
    private int sizeBytes;
    private int blockSizeBytes;

    /**
     * Starts to write the object of a new segment.
     *
     * @param beginOffset start of the segment's offset range. It is below {@code firstBaseOffset} if the first batches
     *     of that range were deleted.
     * @param firstBaseOffset base offset of the first batch; the object's key contains this offset
     * @param compression the topic's config. The segment stays plain if compression saves too little.
     */
    public SegmentWriter(
            ObjectStore objects,
            PartitionId partition,
            long beginOffset,
            long firstBaseOffset,
            ObjectId object,
            SegmentCompression compression) {
        this.partition = partition;
        this.beginOffset = beginOffset;
        this.object = object;
        this.output = new SegmentOutput(
                compression, form -> objects.write(LogSegment.objectKey(partition, object, firstBaseOffset, form)));
    }

    /**
     * Returns the most memory that a writer holds between two batches.
     *
     * @param uploadBytes how much the store's writer buffers. It gets its first bytes when the sample is released.
     */
    public static long heapBytes(long segmentBytes, int uploadBytes, SegmentCompression compression) {
        if (compression == SegmentCompression.NONE) {
            return Math.min(segmentBytes, uploadBytes);
        }
        // Each batch of the pending frame is a copy of its own, which can double the size of a tiny one.
        int pendingBytes = 2 * Frames.FULL_BYTES;
        return Math.min(segmentBytes, Math.max(uploadBytes, SegmentOutput.SAMPLE_BYTES) + pendingBytes);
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
        sizeBytes += batch.sizeBytes();
        blockSizeBytes += batch.sizeBytes();
        output.append(withOffset, batch.isCompressed(), blockSizeBytes >= LogSegment.BLOCK_SIZE_BYTES);
    }

    /** Returns whether a frame ends at this position among the added batches, if the segment is compressed in the end. */
    public boolean endsFrameAt(int position) {
        return output.endsFrameAt(position);
    }

    /** Returns each frame of the committed segment; none if it is plain. */
    public List<Frames> frames() {
        return output.frames();
    }

    /**
     * Completes the object of the segment.
     *
     * @return the new segment. Readers can find it only after the caller has stored it as an item.
     */
    public LogSegment commit(long lastOffset, long newestObjectMs) {
        if (!output.commitIfAbsent()) {
            throw new IllegalStateException(
                    "an object with the new id " + object + " already exists in partition " + partition);
        }
        return new LogSegment(
                beginOffset,
                lastOffset,
                object,
                sizeBytes,
                newestObjectMs,
                frames().isEmpty() ? blocks : compressedBlocks());
    }

    private List<Block> compressedBlocks() {
        Map<Integer, Integer> storedPositions = new HashMap<>();
        frames().forEach(frame -> storedPositions.put(frame.position(), frame.storedPosition()));
        List<Block> compressed = new ArrayList<>();
        int storedEnd = frames().getLast().storedEnd();
        for (Block block : blocks.reversed()) {
            int storedPosition = Objects.requireNonNull(storedPositions.get(block.position()));
            compressed.add(block.compressedTo(storedEnd - storedPosition));
            storedEnd = storedPosition;
        }
        return compressed.reversed();
    }

    @Override
    public void close() {
        output.close();
    }
}
