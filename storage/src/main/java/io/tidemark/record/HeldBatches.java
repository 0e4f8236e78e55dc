package io.tidemark.record;

import io.tidemark.concurrent.WorkMemory;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The visible batches of a range of offsets, for a reader that takes a few records at a time. Thread-safe.
 *
 * <p>A batch can be parsed only from its first record, so many reads of a large one would need quadratic time. Once
 * they have wasted about as much as a {@link #split} costs, {@link #countRead} asks for one.
 */
public final class HeldBatches {
    /** A split costs about as much as parsing all records this many times. */
    private static final int SPLIT_COST = 4;

    private final NavigableMap<Long, StoredBatch> byLastOffset = new TreeMap<>();
    private final AtomicLong skipsUntilSplit = new AtomicLong();
    private final long start;
    private final long end;
    private final int sizeBytes;

    /** @param bufferBytes the size of the buffers that the batches keep in memory */
    public HeldBatches(long start, long end, List<StoredBatch> batches, int bufferBytes) {
        this.start = start;
        this.end = end;
        this.sizeBytes = bufferBytes + batches.size() * BatchSplitter.OVERHEAD_BYTES;
        for (StoredBatch batch : batches) {
            byLastOffset.put(batch.lastOffset(), batch);
            skipsUntilSplit.addAndGet((long) SPLIT_COST * batch.recordCount());
        }
    }

    public long start() {
        return start;
    }

    public long end() {
        return end;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    public boolean contains(long offset) {
        return start <= offset && offset < end;
    }

    /** Returns the batches that end at or after this offset, in order. */
    public Collection<StoredBatch> from(long offset) {
        return byLastOffset.tailMap(offset, true).values();
    }

    /** Counts the records that a read from this offset skips. Returns true to the one caller that should split. */
    public boolean countRead(long offset) {
        var first = byLastOffset.ceilingEntry(offset);
        if (first == null || first.getValue().recordCount() <= BatchSplitter.LARGE_RECORDS) {
            return false;
        }
        long skipped = Math.max(0, offset - first.getValue().baseOffset());
        long left = skipsUntilSplit.getAndAdd(-skipped);
        return left > 0 && left <= skipped;
    }

    /** Returns as many records from this offset on as fit, in small batches. Returns this object if none fit. */
    public HeldBatches split(long offset, int maxBytes) {
        BatchSplitter splitter = new BatchSplitter(offset, maxBytes);
        boolean isComplete = WorkMemory.PROCESS.call(
                2L * maxBytes, () -> from(offset).stream().allMatch(splitter::add));
        List<StoredBatch> copies = splitter.copies();
        if (copies.isEmpty()) {
            return this;
        }
        long reached = isComplete ? end : copies.getLast().lastOffset() + 1;
        return new HeldBatches(
                offset,
                reached,
                copies,
                copies.stream().mapToInt(StoredBatch::sizeBytes).sum());
    }
}
