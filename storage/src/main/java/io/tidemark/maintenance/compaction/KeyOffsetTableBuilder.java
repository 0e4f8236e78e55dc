package io.tidemark.maintenance.compaction;

import io.tidemark.layout.LogSegment;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.PartitionId;
import java.util.List;

/**
 * Builds compaction's map from each record key to its newest offset. Stops when the map is full, and leaves the
 * remaining records for the next compaction. Used by one thread.
 */
final class KeyOffsetTableBuilder {
    private final KeyOffsetTable newestOffsets;
    private final long from;
    private long end;
    private boolean isFull;

    /**
     * Starts an empty map from each record key to its newest offset, for compaction. The map will cover the offsets
     * {@code from} to {@code end - 1}, or fewer if it reaches {@code maxSizeBytes}.
     */
    KeyOffsetTableBuilder(long from, long end, int maxSizeBytes) {
        this.newestOffsets = new KeyOffsetTable(end - from, maxSizeBytes);
        this.from = from;
        this.end = end;
    }

    KeyOffsetTable newestOffsets() {
        return newestOffsets;
    }

    boolean isFull() {
        return isFull;
    }

    /**
     * Returns the offset below which the map covers the log. Records from there on are left for the next compaction.
     */
    long end() {
        return end;
    }

    /**
     * Limits compaction's key-to-offset map to the records below {@code offset}. Called when compaction has no time
     * left to read more records.
     */
    void endAt(long offset) {
        end = Math.min(end, offset);
    }

    /**
     * Adds the record keys of a segment, until the key-to-offset map reaches its size limit. Ignores the records of
     * aborted transactions, because compaction removes them anyway.
     */
    void add(
            PartitionId partition, LogSegment segment, BatchLoader batches, CompactionTransactionTracker transactions) {
        for (List<BatchByteRange> piece : BatchLoader.chunks(partition, List.of(segment), from)) {
            for (StoredBatch batch : batches.load(piece)) {
                if (!isFull && !batch.isControl() && batch.lastOffset() >= from && !transactions.isAborted(batch)) {
                    add(batch);
                }
            }
            if (isFull) {
                return;
            }
        }
    }

    private void add(StoredBatch batch) {
        BatchCompactor.readKeys(batch, (offset, key) -> {
            boolean isInRange = offset >= from && offset < end;
            if (isInRange && key.isPresent()) {
                boolean hasFit = newestOffsets.put(key.get(), offset);
                if (!hasFit) {
                    isFull = true;
                    end = offset;
                }
            }
            return !isFull;
        });
    }
}
