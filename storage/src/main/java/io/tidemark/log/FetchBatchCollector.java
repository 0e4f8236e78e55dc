package io.tidemark.log;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.partition.AbortedTransactionList;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Reads whole batches for one fetch request, up to its size limit. The first batch may exceed the limit.
 *
 * @param buffers allocates a buffer of the given size for the batches. If it returns a smaller one, nothing is read.
 */
record FetchBatchCollector(
        FetchRequest request,
        PartitionSnapshot snapshot,
        IntFunction<ByteBuffer> buffers,
        SmallObjectBudget smallObjects) {

    /** Consecutive batches, and the part of a buffer that contains them. */
    private record SelectedBatches(List<StoredBatch> batches, ByteBuffer bytes, boolean lacksRoom) {
        static final SelectedBatches NONE = new SelectedBatches(List.of(), ByteBuffer.allocate(0));

        /** There are batches, but no memory for them. */
        static final SelectedBatches NO_ROOM = new SelectedBatches(List.of(), ByteBuffer.allocate(0), true);

        SelectedBatches(List<StoredBatch> batches, ByteBuffer bytes) {
            this(batches, bytes, false);
        }
    }

    FetchedBatches read() {
        if (request.isolation() == IsolationLevel.READ_UNCOMMITTED) {
            return answer(batchesBefore(snapshot.highWatermark()), snapshot.highWatermark(), List.of());
        }
        if (request.offset() >= snapshot.lastStableOffset()) {
            return answer(SelectedBatches.NONE, request.offset(), List.of());
        }
        AbortedTransactionList aborted = snapshot.abortedFrom(request.offset());
        return answer(batchesBefore(aborted.end()), aborted.end(), aborted.transactions());
    }

    private FetchedBatches answer(SelectedBatches selected, long nextIfEmpty, List<AbortedTransaction> aborted) {
        List<StoredBatch> batches = selected.batches();
        long next = batches.isEmpty()
                ? (selected.lacksRoom() ? request.offset() : nextIfEmpty)
                : batches.get(batches.size() - 1).lastOffset() + 1;
        return new FetchedBatches(
                snapshot.highWatermark(),
                snapshot.lastStableOffset(),
                snapshot.logStartOffset(),
                next,
                batches,
                selected.bytes(),
                abortedWithin(batches, next, aborted));
    }

    /**
     * Returns the aborted transactions to list in the fetch response: those that begin before {@code end}.
     *
     * <p>Omits a transaction whose abort marker was removed by compaction. For a listed transaction, a consumer skips
     * the producer's transactional records up to the marker. Without the marker, the consumer would also skip later
     * committed records.
     */
    private static List<FetchedBatches.AbortedRecords> abortedWithin(
            List<StoredBatch> batches, long end, List<AbortedTransaction> aborted) {
        if (aborted.isEmpty()) {
            return List.of();
        }
        Set<Long> markers = batches.stream()
                .filter(StoredBatch::isControl)
                .map(StoredBatch::lastOffset)
                .collect(Collectors.toSet());
        return aborted.stream()
                .filter(transaction -> transaction.firstOffset() < end)
                .filter(transaction ->
                        transaction.markerOffset() >= end || markers.contains(transaction.markerOffset()))
                .map(transaction ->
                        new FetchedBatches.AbortedRecords(transaction.producerId(), transaction.firstOffset()))
                .toList();
    }

    /**
     * Reads batches from the requested offset to {@code end}, up to the size limit. Returns no batches only if the
     * range has none.
     */
    private SelectedBatches batchesBefore(long end) {
        long from = request.offset();
        while (from < end) {
            List<BatchByteRange> ranges = rangesToRead(from, end);
            if (ranges.isEmpty()) {
                return SelectedBatches.NONE;
            }
            ByteBuffer buffer = buffers.apply(BatchLoader.sizeBytes(ranges));
            if (buffer.capacity() < BatchLoader.sizeBytes(ranges)) {
                return SelectedBatches.NO_ROOM;
            }
            SelectedBatches selected = select(snapshot.loadAll(ranges, buffer), buffer, end);
            if (!selected.batches().isEmpty()) {
                return selected;
            }
            // Compaction may have removed the records at this offset. Try the next batch or segment block.
            from = ranges.get(0).lastOffset() + 1;
        }
        return SelectedBatches.NONE;
    }

    private long maxSizeBytes() {
        return Math.min(request.maxSizeBytes(), PartitionFetcher.MAX_SIZE_BYTES);
    }

    /**
     * Chooses the byte ranges to read, up to the size limit of the fetch. Each range is a batch, a run or a segment
     * block. The first range is read in full, even above the limit, because the requested batch may be its last one. A
     * run that crosses the limit is also read in full, because only a whole run can be checked.
     */
    private List<BatchByteRange> rangesToRead(long from, long end) {
        List<BatchByteRange> chosen = new ArrayList<>();
        long left = maxSizeBytes();
        Iterator<BatchByteRange> ranges = snapshot.batchRangesWithReadAhead(from, left);
        while (ranges.hasNext() && (left > 0 || chosen.isEmpty())) {
            BatchByteRange range = ranges.next();
            if (range.baseOffset() >= end) {
                return chosen;
            }
            if (chosen.isEmpty()) {
                chosen.add(range);
                // Most of the first block or run may be before the requested offset, and that part is dropped. So do
                // not count it toward the size limit, or the response could be far too small.
                boolean isPartlyDropped = range.isBlock() || (range.isRun() && range.baseOffset() < from);
                left -= isPartlyDropped ? 0 : range.sizeBytes();
            } else if (snapshot.needsTable(range) && !smallObjects.tryTake()) {
                return chosen;
            } else if (range.isBlock() || range.isRun() || range.sizeBytes() <= left) {
                chosen.add(range.cutTo(left));
                left -= range.sizeBytes();
            } else {
                return chosen;
            }
        }
        return chosen;
    }

    /** Drops the batches that are outside the requested offsets or size limit. The first batch may have any size. */
    private SelectedBatches select(List<StoredBatch> loaded, ByteBuffer buffer, long end) {
        List<StoredBatch> batches = new ArrayList<>();
        int skippedBytes = 0;
        int sizeBytes = 0;
        for (StoredBatch batch : loaded) {
            if (batches.isEmpty() && batch.lastOffset() < request.offset()) {
                skippedBytes += batch.sizeBytes();
                continue;
            }
            boolean fits = batches.isEmpty() || sizeBytes + batch.sizeBytes() <= maxSizeBytes();
            if (batch.baseOffset() >= end || !fits) {
                break;
            }
            batches.add(batch);
            sizeBytes += batch.sizeBytes();
        }
        return new SelectedBatches(batches, buffer.slice(skippedBytes, sizeBytes));
    }
}
