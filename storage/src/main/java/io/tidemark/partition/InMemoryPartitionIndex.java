package io.tidemark.partition;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.InMemoryTimeIndex.View;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.TimeEntries;
import io.tidemark.record.ValidatedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The in-memory time index of one partition, together with the offsets from its head. Does no I/O. Not thread-safe.
 *
 * <p>The entries are stored in chunks ({@link TimeEntries}). A chunk serves lookups for the timestamps above its
 * {@code aboveMs}, up to that of its last entry. Chunks are independent of each other, so any of them can be evicted.
 * Records whose entries are unknown only raise {@code maxMs}. That leaves a range of timestamps between two chunks for
 * which the index has no result.
 */
final class InMemoryPartitionIndex {
    /**
     * A chunk is full above this size. Chunks are small, because a lookup decodes half of one on average. With one more
     * entry, a chunk still fits into 512 bytes.
     */
    private static final int CHUNK_BYTES = 492;

    private final List<TimeEntries> chunks = new ArrayList<>();
    private long heapBytes = 256;

    // No record below the offset "end" has a timestamp above maxMs. An entry below firstOffset is invalid, because its
    // record may have been removed.
    private long end;
    private long maxMs = SegmentOrPage.NO_TIMESTAMP;
    private long firstOffset;

    // The log start offset, the high watermark and the last stable offset. They never decrease, so heads can arrive in
    // any order. "high" is -1 until the first head arrives.
    private long low;
    private long high = -1;
    private long stable;

    /**
     * The number of writes to the head whose outcome is not known here yet. Other readers may already see their effect.
     */
    int openWrites;

    void see(PartitionHead head) {
        low = Math.max(low, head.offsets().low());
        high = Math.max(high, head.offsets().high());
        stable = Math.max(stable, head.lastStableOffset());
        dropBelow(low);
        advance(head, 0);
        if (head.offsets().high() == end && head.maxTimestampMs() < maxMs) {
            // The record with the largest timestamp has been deleted, so start over. Otherwise a deleted record from
            // the year 2100 would keep all new records out of the index.
            keepNewest(0);
            maxMs = head.maxTimestampMs();
        }
    }

    /**
     * Advances {@code end} as far as the head alone allows. Stops at a batch that raises the largest timestamp, because
     * its entries are expected to arrive through {@link #append}. Batches below {@code unknownBelow} are not expected
     * any more, and are skipped without entries.
     */
    private void advance(PartitionHead head, long unknownBelow) {
        if (end < head.offsets().sealed()) {
            end = head.offsets().sealed();
            maxMs = Math.max(maxMs, head.timeIndex().maxTimestampMs());
        }
        for (BatchReferenceWithOffset next : head.tailWithOffsets()) {
            if (next.lastOffset() < end) {
                continue;
            }
            if (next.reference() instanceof BatchReference.Marker) {
                add(next.baseOffset(), next.maxTimestampMs());
            } else if (next.maxTimestampMs() > maxMs && next.baseOffset() >= unknownBelow) {
                return;
            }
            maxMs = Math.max(maxMs, next.maxTimestampMs());
            end = next.lastOffset() + 1;
        }
    }

    void append(long baseOffset, ValidatedBatch batch, PartitionHead head) {
        if (end < baseOffset && canAnswer()) {
            advance(head, baseOffset);
        }
        if (end == baseOffset && canAnswer()) {
            batch.timeEntries().first(entry -> {
                add(baseOffset + entry.offset(), entry.timestampMs());
                return false;
            });
            maxMs = Math.max(maxMs, batch.maxTimestampMs());
            end += batch.recordCount();
        }
    }

    private void add(long offset, long timestampMs) {
        if (timestampMs <= maxMs) {
            return;
        }
        TimeEntries newest = chunks.isEmpty() ? null : chunks.getLast();
        if (newest == null || newest.last().timestampMs() != maxMs || newest.sizeBytes() > CHUNK_BYTES) {
            newest = new TimeEntries(maxMs);
            chunks.add(newest);
        } else {
            heapBytes -= newest.heapBytes();
        }
        newest.add(offset, timestampMs);
        heapBytes += newest.heapBytes();
        maxMs = timestampMs;
    }

    /**
     * Invalidates the entries below an offset. Call this before any record below that offset can be removed.
     * {@code Long.MAX_VALUE} disables all further lookups in this instance.
     */
    void dropBelow(long offset) {
        firstOffset = Math.max(firstOffset, offset);
        keepNewest(chunks.size() - countWhile(chunk -> chunk.last().offset() < firstOffset));
    }

    void keepNewest(int count) {
        List<TimeEntries> oldest = chunks.subList(0, Math.max(0, chunks.size() - count));
        oldest.forEach(chunk -> heapBytes -= chunk.heapBytes());
        oldest.clear();
    }

    int chunkCount() {
        return chunks.size();
    }

    /**
     * Returns whether lookups can use this instance: it has seen a head, and {@link #dropBelow} has not disabled it.
     */
    boolean canAnswer() {
        return high >= 0 && firstOffset < Long.MAX_VALUE;
    }

    long heapBytes() {
        return heapBytes;
    }

    Optional<View> view(long timestampMs, boolean readsCommitted) {
        int count = timestampMs > maxMs ? 0 : countWhile(chunk -> chunk.aboveMs < timestampMs);
        Optional<OffsetAndTimestamp> match = count == 0
                ? Optional.empty()
                : chunks.get(count - 1)
                        .first(entry -> entry.timestampMs() >= timestampMs)
                        .filter(entry -> entry.offset() >= firstOffset);
        boolean isAboveAll = end == high && timestampMs > maxMs;
        View view = new View(match, openWrites == 0, isAboveAll, low, readsCommitted ? stable : high);
        return canAnswer() ? Optional.of(view) : Optional.empty();
    }

    /**
     * Returns how many of the oldest chunks pass the test, by binary search. If a chunk passes it, all older chunks
     * must pass it too.
     */
    private int countWhile(Predicate<TimeEntries> test) {
        return -1 - Collections.binarySearch(chunks, new TimeEntries(0), (chunk, _) -> test.test(chunk) ? -1 : 1);
    }

    /** Writes the index to the buffer. This takes fewer bytes than {@link #heapBytes}. */
    void encode(ByteBuffer out) {
        out.putLong(end).putLong(maxMs).putLong(firstOffset).putInt(chunks.size());
        chunks.forEach(chunk -> chunk.encode(out));
    }

    void decode(ByteBuffer in) {
        end = in.getLong();
        maxMs = in.getLong();
        firstOffset = in.getLong();
        for (int left = in.getInt(); left > 0; left--) {
            chunks.add(TimeEntries.decode(in));
        }
        chunks.forEach(chunk -> heapBytes += chunk.heapBytes());
    }
}
