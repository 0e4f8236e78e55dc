package io.tidemark.partition;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.TimeStepIndex.View;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.TimeSteps;
import io.tidemark.record.ValidatedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The {@linkplain TimeSteps steps} of one partition, and the offsets of its head. Does no I/O. Not thread-safe.
 *
 * <p>Each chunk of steps answers the times above its {@code aboveMs}, up to its last step. It needs no other chunk, so any
 * can be dropped. Records whose steps are unknown only raise {@code maxMs}, and so leave times between two chunks.
 */
final class PartitionSteps {
    /** A lookup decodes half a chunk on average. With one more step, a chunk still fits into 512 bytes. */
    private static final int CHUNK_BYTES = 492;

    private final List<TimeSteps> chunks = new ArrayList<>();
    private long heapBytes = 256;

    // No record below the offset "end" has a timestamp above maxMs. A step below firstOffset may have been removed.
    private long end;
    private long maxMs = SegmentOrPage.NO_TIMESTAMP;
    private long firstOffset;

    // These never decrease, so heads can arrive in any order. "high" is -1 until the first one arrives.
    private long low;
    private long high = -1;
    private long stable;

    /** The writes to the head whose outcome is not known. Readers may have seen it already. */
    int openWrites;

    void see(PartitionHead head) {
        low = Math.max(low, head.offsets().low());
        high = Math.max(high, head.offsets().high());
        stable = Math.max(stable, head.lastStableOffset());
        dropBelow(low);
        advance(head, 0);
        if (head.offsets().high() == end && head.maxTimestampMs() < maxMs) {
            // The largest timestamp is deleted. One from the year 2100 would keep all new records from being steps.
            keepNewest(0);
            maxMs = head.maxTimestampMs();
        }
    }

    /**
     * Moves {@code end} over all that the head describes well enough. Stops at new batches, because their append will bring
     * their steps, unless they lie below {@code unknownBelow}.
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
            batch.steps().first(step -> {
                add(baseOffset + step.offset(), step.timestampMs());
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
        TimeSteps newest = chunks.isEmpty() ? null : chunks.getLast();
        if (newest == null || newest.last().timestampMs() != maxMs || newest.sizeBytes() > CHUNK_BYTES) {
            newest = new TimeSteps(maxMs);
            chunks.add(newest);
        } else {
            heapBytes -= newest.heapBytes();
        }
        newest.add(offset, timestampMs);
        heapBytes += newest.heapBytes();
        maxMs = timestampMs;
    }

    /** Call this before a record below the offset can be removed. After {@code Long.MAX_VALUE}, no answer follows. */
    void dropBelow(long offset) {
        firstOffset = Math.max(firstOffset, offset);
        keepNewest(chunks.size() - countWhile(chunk -> chunk.last().offset() < firstOffset));
    }

    void keepNewest(int count) {
        List<TimeSteps> oldest = chunks.subList(0, Math.max(0, chunks.size() - count));
        oldest.forEach(chunk -> heapBytes -= chunk.heapBytes());
        oldest.clear();
    }

    int chunkCount() {
        return chunks.size();
    }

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
                        .first(step -> step.timestampMs() >= timestampMs)
                        .filter(step -> step.offset() >= firstOffset);
        boolean isAboveAll = end == high && timestampMs > maxMs;
        View view = new View(match, openWrites == 0, isAboveAll, low, readsCommitted ? stable : high);
        return canAnswer() ? Optional.of(view) : Optional.empty();
    }

    /** Searches for the first chunk that fails a test which all older ones pass. */
    private int countWhile(Predicate<TimeSteps> test) {
        return -1 - Collections.binarySearch(chunks, new TimeSteps(0), (chunk, _) -> test.test(chunk) ? -1 : 1);
    }

    /** Needs fewer bytes than {@link #heapBytes}. */
    void encode(ByteBuffer out) {
        out.putLong(end).putLong(maxMs).putLong(firstOffset).putInt(chunks.size());
        chunks.forEach(chunk -> chunk.encode(out));
    }

    void decode(ByteBuffer in) {
        end = in.getLong();
        maxMs = in.getLong();
        firstOffset = in.getLong();
        for (int left = in.getInt(); left > 0; left--) {
            chunks.add(TimeSteps.decode(in));
        }
        chunks.forEach(chunk -> heapBytes += chunk.heapBytes());
    }
}
