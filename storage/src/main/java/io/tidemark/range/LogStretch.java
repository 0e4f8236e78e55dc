package io.tidemark.range;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.AbortedTransactionList;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.QueryingIterator;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Consecutive offsets of a partition, with all aborted transactions among them. Used by one thread.
 *
 * <p>Methods throw {@link StalePartitionHeadException} if maintenance has moved the data since the snapshot.
 */
final class LogStretch {
    /** The largest record that is read for a visitor that needs only timestamps. It is faster to skip a larger one. */
    static final int ONLY_TIMESTAMPS_BYTES = 4_000;

    private final PartitionSnapshot snapshot;
    private final Offsets offsets;
    private final List<AbortedTransaction> aborts;

    /** For each producer id, maps the offset of each abort marker to the first offset of its transaction. */
    private final Map<Long, NavigableMap<Long, Long>> abortsByProducer = new HashMap<>();

    private final QueryingIterator<BatchByteRange> ranges;

    /** How many matches the key index expects in a range, if it knows that. */
    private final Map<BatchByteRange, Long> hits;

    /** All aborted transactions among some offsets. */
    record Aborts(Offsets offsets, List<AbortedTransaction> transactions) {

        /** Loads them for the wanted offsets that come next. */
        static Aborts read(PartitionSnapshot snapshot, Offsets wanted, long expectedRecords) {
            if (wanted.isBackward()) {
                AbortedTransactionList.Last aborted =
                        snapshot.abortedBelow(wanted.from(), wanted.end(), expectedRecords);
                return new Aborts(wanted.within(aborted.from(), wanted.end()), aborted.transactions());
            }
            AbortedTransactionList aborted = snapshot.abortedFrom(wanted.from());
            boolean isCut = aborted.end() < snapshot.lastStableOffset();
            return new Aborts(isCut ? wanted.within(wanted.from(), aborted.end()) : wanted, aborted.transactions());
        }
    }

    /** Receives records one by one. Returns true to get the next, and false to stop. */
    interface RecordVisitor {
        /** If the record is too large to read, it has only its offset and timestamp. */
        boolean visit(StoredBatch batch, StoredRecord record, boolean isTooLarge);
    }

    /**
     * The stretch has the wanted offsets that come next. It lacks the others if there are too many aborted transactions
     * for one query.
     *
     * @param expectedRecords how many records the caller will probably look at
     */
    static LogStretch scan(PartitionSnapshot snapshot, Offsets wanted, long expectedRecords) {
        Aborts aborts = Aborts.read(snapshot, wanted, expectedRecords);
        Offsets offsets = aborts.offsets();
        return new LogStretch(
                snapshot,
                aborts,
                offsets.isBackward()
                        ? snapshot.batchRangesBackwards(offsets.from(), offsets.end(), expectedRecords)
                        : snapshot.batchRangesBetween(offsets.from(), offsets.end(), expectedRecords),
                Map.of());
    }

    /** @param ranges come from items that are read after the aborted transactions */
    LogStretch(
            PartitionSnapshot snapshot,
            Aborts known,
            QueryingIterator<BatchByteRange> ranges,
            Map<BatchByteRange, Long> hits) {
        this.snapshot = snapshot;
        this.offsets = known.offsets();
        this.aborts = known.transactions();
        this.ranges = ranges;
        this.hits = hits;
        for (AbortedTransaction abort : aborts) {
            abortsByProducer
                    .computeIfAbsent(abort.producerId(), _ -> new TreeMap<>())
                    .put(abort.markerOffset(), abort.firstOffset());
        }
    }

    /** Returns the offset at which a reader must stop. */
    static long endOf(PartitionSnapshot snapshot, IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? snapshot.lastStableOffset() : snapshot.highWatermark();
    }

    /** Returns the offsets outside of which a reader gets no record of these times. */
    static Offsets offsetsOf(PartitionSnapshot snapshot, TimeRange times, RangeSelection selection) {
        long end = Math.min(
                endOf(snapshot, selection.isolation()),
                selection.endOffsets().getOrDefault(snapshot.partition().partition(), Long.MAX_VALUE));
        long from = times.fromMs().map(snapshot::searchStart).orElseGet(snapshot::logStartOffset);
        return Offsets.forward(Math.min(from, end), end);
    }

    PartitionSnapshot snapshot() {
        return snapshot;
    }

    Offsets offsets() {
        return offsets;
    }

    /** Returns how many of the unread records of a range may match, as an estimate. */
    long likelyRecords(BatchByteRange range, Offsets unread) {
        return isHit(range) ? Math.min(hits.getOrDefault(range, 0L), unread.recordsOf(range)) : unread.recordsOf(range);
    }

    boolean isHit(BatchByteRange range) {
        return !hits.isEmpty() && hits.containsKey(range);
    }

    /** Returns whether {@link #nextRange} must wait for the table. */
    boolean needsQuery() {
        return ranges.needsQuery();
    }

    void expectAll() {
        ranges.expectAll();
    }

    /** Returns the next byte range, without reading its batches. Returns empty at the end of the stretch. */
    Optional<BatchByteRange> nextRange() {
        return ranges.hasNext()
                ? Optional.of(ranges.next()).filter(range -> offsets.overlaps(range.baseOffset(), range.lastOffset()))
                : Optional.empty();
    }

    /**
     * Reads ranges, and visits their records that a reader gets, in the direction of the stretch.
     *
     * @param wanted in the order of {@link #nextRange}
     * @param unread records with other offsets are left out
     * @return false if the visitor has stopped
     * @throws CorruptBatchException with the partition and the offset in its message
     */
    boolean visit(
            List<BatchByteRange> wanted,
            Offsets unread,
            IsolationLevel isolation,
            int maxRecordBytes,
            RecordVisitor visitor) {
        Offsets visited = unread.within(offsets.from(), offsets.end());
        try {
            return wanted.isEmpty()
                    || snapshot.read(turned(wanted), batches -> {
                        for (StoredBatch batch : turned(batches)) {
                            boolean isShown = !batch.isControl()
                                    && visited.overlaps(batch.baseOffset(), batch.lastOffset())
                                    && (isolation == IsolationLevel.READ_UNCOMMITTED || !isAborted(batch));
                            if (isShown && !visit(batch, visited, maxRecordBytes, visitor)) {
                                return false;
                            }
                        }
                        return true;
                    });
        } catch (CorruptBatchException e) {
            throw withPosition(e, wanted.get(0));
        }
    }

    /** @param range stands for the position of a damage that does not know its offset */
    CorruptBatchException withPosition(CorruptBatchException damage, BatchByteRange range) {
        long offset = damage.firstOffset() < 0 ? range.baseOffset() : damage.firstOffset();
        String position =
                "Partition " + snapshot.partition().partition() + " cannot be read at offset " + offset + ". ";
        return new CorruptBatchException(damage.error(), position + damage.getMessage(), damage).at(offset);
    }

    private static boolean visit(StoredBatch batch, Offsets visited, int maxRecordBytes, RecordVisitor visitor) {
        AtomicBoolean goesOn = new AtomicBoolean(true);
        StoredBatch.RecordVisitor inBatch = (record, isTooLarge) -> {
            goesOn.setPlain(!visited.contains(record.offset()) || visitor.visit(batch, record, isTooLarge));
            return goesOn.getPlain();
        };
        if (visited.isBackward()) {
            BackwardBatchVisitor.visit(batch, visited, maxRecordBytes, inBatch);
        } else {
            batch.visit(maxRecordBytes, inBatch);
        }
        return goesOn.getPlain();
    }

    /** Turns a list in offset order into one in the direction of the stretch, or back. */
    private <T> List<T> turned(List<T> list) {
        List<T> turned = new ArrayList<>(list);
        if (offsets.isBackward()) {
            Collections.reverse(turned);
        }
        return turned;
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
        return offsets.contains(range.baseOffset())
                && offsets.contains(range.lastOffset())
                && !mayHide(range, isolation);
    }

    /** Returns whether the range may have aborted records that a reader does not get. */
    boolean mayHide(BatchByteRange range, IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED
                && aborts.stream()
                        .anyMatch(abort ->
                                abort.firstOffset() <= range.lastOffset() && abort.markerOffset() > range.baseOffset());
    }
}
