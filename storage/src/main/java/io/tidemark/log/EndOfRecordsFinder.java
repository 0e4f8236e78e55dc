package io.tidemark.log;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TransactionResult;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the offset after the last committed record. Markers and aborted records can follow it. A consumer never gets
 * them, so it may never commit an offset behind them. Used by one thread.
 */
public final class EndOfRecordsFinder {
    /** Limits the cost of a search through a long row of markers and aborted records. */
    private static final int MAX_FETCHES = 12;

    private static final int FETCH_BYTES = 1 << 20;
    private static final int WINDOW_GROWTH = 4;

    private final TopicPartition partition;
    private final PartitionSnapshot snapshot;
    private int fetches;

    private EndOfRecordsFinder(TopicPartition partition, PartitionSnapshot snapshot) {
        this.partition = partition;
        this.snapshot = snapshot;
    }

    /**
     * Returns the offset after the last committed record below {@code end}, or the log start if there is none. If the
     * search is too long or meets a damaged batch, returns an offset between that one and {@code end}.
     *
     * @param end at most the last stable offset
     */
    public static long find(TopicPartition partition, PartitionSnapshot snapshot, long end) {
        EndOfRecordsFinder finder = new EndOfRecordsFinder(partition, snapshot);
        return Math.max(snapshot.logStartOffset(), finder.inTail(end).orElseGet(() -> finder.inBatches(end)));
    }

    /** Needs no request. Returns empty if the tail has no record below {@code end}, or its last one may be aborted. */
    private Optional<Long> inTail(long end) {
        List<BatchReferenceWithOffset> tail = snapshot.head().tailWithOffsets();
        for (int i = tail.size() - 1; i >= 0; i--) {
            BatchReferenceWithOffset batch = tail.get(i);
            if (batch.reference() instanceof BatchReference.Marker marker) {
                if (marker.result() == TransactionResult.ABORT) {
                    return Optional.empty();
                }
            } else if (batch.baseOffset() < end) {
                return Optional.of(Math.min(end, batch.lastOffset() + 1));
            }
        }
        return Optional.empty();
    }

    /** Reads backwards from {@code end}, in growing windows. */
    private long inBatches(long end) {
        long to = end;
        for (long size = 2; to > snapshot.logStartOffset(); size *= WINDOW_GROWTH) {
            long from = Math.max(
                    snapshot.logStartOffset(),
                    snapshot.head().offsets().dropped().before(to, size));
            Optional<Long> found;
            try {
                found = inWindow(from, to);
            } catch (CorruptBatchException _) {
                // The caller must still be able to show where a reader waits, and why.
                return to;
            }
            if (found.isPresent()) {
                return found.get();
            }
            to = from;
        }
        return to;
    }

    private Optional<Long> inWindow(long from, long to) {
        Optional<Long> found = Optional.empty();
        for (long next = from; next < to; ) {
            fetches++;
            if (fetches > MAX_FETCHES) {
                return Optional.of(to);
            }
            FetchRequest request = new FetchRequest(
                    partition, next, FETCH_BYTES, IsolationLevel.READ_COMMITTED, Duration.ZERO, Optional.empty());
            FetchedBatches fetched = new FetchBatchCollector(
                            request, snapshot, ByteBuffer::allocate, new SmallObjectBudget(), Long.MAX_VALUE)
                    .read();
            for (StoredBatch batch : fetched.visibleBatches(IsolationLevel.READ_COMMITTED)) {
                if (batch.baseOffset() < to) {
                    found = Optional.of(Math.min(to, batch.lastOffset() + 1));
                }
            }
            next = fetched.nextOffset();
        }
        return found;
    }
}
