package io.tidemark.range;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.AbortedTransactionList;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.StoredBatch;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Consecutive offsets of a partition, with all aborted transactions among them. Used by one thread.
 *
 * <p>Methods throw {@link StalePartitionHeadException} if maintenance has moved the data since the snapshot.
 */
final class LogStretch {
    private final PartitionSnapshot snapshot;
    private final long from;
    private final long end;
    private final List<AbortedTransaction> aborts;

    /** For each producer id, maps the offset of each abort marker to the first offset of its transaction. */
    private final Map<Long, NavigableMap<Long, Long>> abortsByProducer = new HashMap<>();

    private final Iterator<BatchByteRange> ranges;

    /**
     * The stretch ends before {@code wantedEnd} if there are too many aborted transactions for one query.
     *
     * @param expectedRecords how many records the caller will probably look at
     */
    LogStretch(PartitionSnapshot snapshot, long from, long wantedEnd, long expectedRecords) {
        AbortedTransactionList aborted = snapshot.abortedFrom(from);
        this.snapshot = snapshot;
        this.from = from;
        this.end = aborted.end() < snapshot.lastStableOffset() ? Math.min(wantedEnd, aborted.end()) : wantedEnd;
        this.aborts = aborted.transactions();
        this.ranges = snapshot.batchRangesWithReadAhead(from, 0, expectedRecords);
        for (AbortedTransaction abort : aborts) {
            abortsByProducer
                    .computeIfAbsent(abort.producerId(), id -> new TreeMap<>())
                    .put(abort.markerOffset(), abort.firstOffset());
        }
    }

    /** Returns the offset at which a reader must stop. */
    static long endOf(PartitionSnapshot snapshot, IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? snapshot.lastStableOffset() : snapshot.highWatermark();
    }

    /** Returns an offset below which no record is in the time range. */
    static long startOf(PartitionSnapshot snapshot, TimeRange times) {
        return times.fromMs().map(snapshot::searchStart).orElseGet(snapshot::logStartOffset);
    }

    long end() {
        return end;
    }

    boolean contains(long offset) {
        return from <= offset && offset < end;
    }

    /** Returns the next byte range, without reading its batches. Returns empty at the end of the stretch. */
    Optional<BatchByteRange> nextRange() {
        return ranges.hasNext()
                ? Optional.of(ranges.next()).filter(range -> range.baseOffset() < end)
                : Optional.empty();
    }

    /** Gives the batches of the ranges to {@code reader}, without transaction markers. It must not keep them. */
    void read(List<BatchByteRange> wanted, Consumer<List<StoredBatch>> reader) {
        snapshot.read(wanted, batches -> {
            reader.accept(batches.stream().filter(batch -> !batch.isControl()).toList());
            return true;
        });
    }

    boolean isAborted(StoredBatch batch) {
        return batch.isTransactional()
                && batch.producerId()
                        .map(abortsByProducer::get)
                        .map(markers -> markers.higherEntry(batch.baseOffset()))
                        .filter(abort -> abort.getValue() <= batch.baseOffset())
                        .isPresent();
    }

    /** Returns whether it is certain that a reader gets all records of the range from this stretch. */
    boolean showsAllOf(BatchByteRange range, IsolationLevel isolation) {
        return contains(range.baseOffset())
                && contains(range.lastOffset())
                && (isolation == IsolationLevel.READ_UNCOMMITTED
                        || aborts.stream()
                                .noneMatch(abort -> abort.firstOffset() <= range.lastOffset()
                                        && abort.markerOffset() > range.baseOffset()));
    }
}
