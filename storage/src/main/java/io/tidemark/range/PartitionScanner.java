package io.tidemark.range;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.store.StoreUnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Finds the matching records of one partition for one page, in offset order. Used by one thread at a time. */
final class PartitionScanner {
    /** One step reads small neighbouring batches together, up to this many and up to the size of a block. */
    private static final int MAX_RANGES_PER_STEP = 128;

    /** About the memory for a header without its content. */
    private static final int HEADER_BYTES = 160;

    private final int partition;
    private final RangeQuery query;
    private final Predicate<StoredRecord> matcher;
    private final PageLimits limits;
    private final Share share;
    private final ReadBudget budget;
    private final Supplier<PartitionSnapshot> snapshots;

    private final Deque<Match> found = new ArrayDeque<>();
    private final List<RangePage.LostOffsets> lost = new ArrayList<>();

    /** The next ranges that may have a match. They are neighbours, so no offset between them is skipped. */
    private final List<BatchByteRange> candidates = new ArrayList<>();

    private Optional<PartitionSnapshot> unusedSnapshot;
    private Optional<LogStretch> stretch = Optional.empty();

    /** Below this offset, each match is returned or in {@link #found}. */
    private long scanned;

    /** The next step reads ranges until they should have this many records. It doubles with each step. */
    private long stepRecords;

    private long end;
    private long timeMs;
    private long foundBytes;
    private int staleSnapshots;
    private boolean hasStarted;

    /**
     * A record that belongs on a page.
     *
     * @param isMeasured false while {@code sizeBytes} counts only its stored bytes. To measure a record can mean to
     *     decode it. So a partition that is not first leaves that until the page takes the record.
     */
    record Match(RangeRecord record, long sizeBytes, boolean isMeasured) {}

    /**
     * The part of a page that falls to one partition.
     *
     * @param records how many records the scanner reads at first
     * @param bytes how many bytes of matches it may keep while other partitions are ahead of it
     * @param emptyRecordBytes what a record without content needs in the page
     */
    record Share(long records, long bytes, long emptyRecordBytes) {}

    /**
     * Creates a scanner, without reading anything.
     *
     * @param snapshot the snapshot from which the cursor was just computed, if any
     */
    PartitionScanner(
            PartitionCursor cursor,
            Optional<PartitionSnapshot> snapshot,
            Supplier<PartitionSnapshot> snapshots,
            RangeQuery query,
            PageLimits limits,
            Share share,
            ReadBudget budget) {
        this.partition = cursor.partition();
        this.scanned = cursor.next();
        this.end = cursor.end();
        this.timeMs = cursor.timeMs();
        this.unusedSnapshot = snapshot;
        this.snapshots = snapshots;
        this.query = query;
        this.matcher = query.matcher();
        this.limits = limits;
        this.share = share;
        this.stepRecords = share.records();
        this.budget = budget;
    }

    int partition() {
        return partition;
    }

    long timeMs() {
        return timeMs;
    }

    boolean hasStarted() {
        return hasStarted;
    }

    boolean isFinished() {
        return found.isEmpty() && scanned >= end;
    }

    PartitionCursor cursor() {
        long next =
                found.isEmpty() ? scanned : found.element().record().record().offset();
        return new PartitionCursor(partition, next, end, timeMs);
    }

    List<RangePage.LostOffsets> lost() {
        return lost;
    }

    /** Returns the next match, or empty if {@link #step} must find it first. */
    Optional<Match> peek() {
        return Optional.ofNullable(found.peek());
    }

    /** Returns the next match with its size in the page. */
    Match measureNext() {
        if (!found.element().isMeasured()) {
            Match stored = found.remove();
            found.addFirst(measured(stored.record()));
            foundBytes += found.element().sizeBytes() - stored.sizeBytes();
        }
        return found.element();
    }

    void removeMatch() {
        foundBytes -= found.remove().sizeBytes();
        peek().ifPresent(next -> timeMs = timeOf(next));
    }

    /**
     * Goes on with the search: finds the next candidates, or reads them.
     *
     * @param isFirst whether no other partition is ahead. Only then may a match be larger than the scanner's share.
     */
    void step(boolean isFirst) {
        hasStarted = true;
        try {
            if (stretch.isEmpty()) {
                open();
            }
            if (candidates.isEmpty()) {
                stretch.ifPresent(this::findCandidates);
            } else {
                read(stretch.orElseThrow(), isFirst);
            }
        } catch (StalePartitionHeadException e) {
            stretch = Optional.empty();
            candidates.clear();
            if (++staleSnapshots == PartitionReader.MAX_ATTEMPTS) {
                throw new StoreUnavailableException(
                        StoreUnavailableException.Effect.NONE,
                        "partition " + partition + " could not be read: " + e.getMessage());
            }
        }
    }

    private void open() {
        PartitionSnapshot snapshot = unusedSnapshot.orElseGet(snapshots);
        unusedSnapshot = Optional.empty();
        // Only a token that was made for a table before its restore can end above the log.
        end = Math.max(
                scanned,
                Math.min(end, LogStretch.endOf(snapshot, query.selection().isolation())));
        long start = Math.min(snapshot.logStartOffset(), end);
        if (scanned < start) {
            lost.add(new RangePage.LostOffsets(partition, scanned, start));
            scanned = start;
        }
        if (scanned < end) {
            stretch = Optional.of(new LogStretch(snapshot, scanned, end, stepRecords));
        }
    }

    /** Skips ranges without a match. Stops at the end of the budget, but skips at least one. */
    private void findCandidates(LogStretch current) {
        do {
            Optional<BatchByteRange> range = current.nextRange();
            if (range.isPresent() && mayMatch(range.get())) {
                timeMs = Math.max(timeMs, range.get().minTimestampMs());
                addNeighbours(current, range.get());
                return;
            }
            advanceTo(current, range.map(skipped -> skipped.lastOffset() + 1).orElse(current.end()));
        } while (stretch.isPresent() && !budget.isUsedUp());
    }

    private void addNeighbours(LogStretch current, BatchByteRange first) {
        candidates.add(first);
        long sizeBytes = first.sizeBytes();
        long missingRecords = stepRecords - Math.min(first.maxRecordCount(), first.lastOffset() - scanned + 1);
        stepRecords = Math.min(2 * stepRecords, Integer.MAX_VALUE);
        while (!first.isBlock()
                && missingRecords > 0
                && sizeBytes < LogSegment.BLOCK_SIZE_BYTES
                && candidates.size() < MAX_RANGES_PER_STEP) {
            // A range without a match is dropped here. The next search then begins behind it.
            Optional<BatchByteRange> next = current.nextRange().filter(range -> isEmpty(range) || mayMatch(range));
            if (next.isEmpty()) {
                return;
            }
            candidates.add(next.get());
            sizeBytes += next.get().sizeBytes();
            missingRecords -= next.get().maxRecordCount();
        }
    }

    private boolean mayMatch(BatchByteRange range) {
        return !isEmpty(range)
                && query.selection().times().overlaps(range.minTimestampMs(), range.maxRecordTimestampMs());
    }

    private static boolean isEmpty(BatchByteRange range) {
        return range.maxRecordCount() == 0;
    }

    private void read(LogStretch current, boolean isFirst) {
        budget.spend(BatchLoader.sizeBytes(candidates));
        current.read(candidates, batches -> search(current, batches, isFirst));
    }

    private void search(LogStretch current, List<StoredBatch> batches, boolean isFirst) {
        boolean hidesAborted = query.selection().isolation() == IsolationLevel.READ_COMMITTED;
        long start = scanned;
        for (StoredBatch batch : batches) {
            boolean isAborted = current.isAborted(batch);
            if (batch.lastOffset() < scanned || (isAborted && hidesAborted)) {
                continue;
            }
            MatchCollector collector = new MatchCollector(current, batch.timestampType(), isAborted, isFirst, start);
            batch.visit(limits.maxBytes(), collector);
            if (collector.isFull) {
                candidates.removeIf(range -> range.lastOffset() < scanned);
                return;
            }
        }
        long next = candidates.get(candidates.size() - 1).lastOffset() + 1;
        candidates.clear();
        advanceTo(current, next);
    }

    private void advanceTo(LogStretch current, long offset) {
        staleSnapshots = 0;
        scanned = Math.min(offset, current.end());
        if (scanned == current.end()) {
            stretch = Optional.empty();
        }
    }

    private static long timeOf(Match match) {
        return Math.max(SegmentOrPage.NO_TIMESTAMP, match.record().record().timestampMs());
    }

    /** A record that is too large for a page loses its content. */
    private Match measured(RangeRecord match) {
        StoredRecord record = match.record();
        long sizeBytes = limits.sizeOf().applyAsLong(record);
        if (sizeBytes <= limits.maxBytes() || match.isTooLarge()) {
            return new Match(match, sizeBytes, /* isMeasured= */ true);
        }
        StoredRecord empty = StoredRecord.withoutContent(record.offset(), record.timestampMs());
        return measured(new RangeRecord(partition, empty, match.timestampType(), match.isAborted(), true));
    }

    private long storedSize(StoredRecord record) {
        long size = share.emptyRecordBytes() + sizeOf(record.key()) + sizeOf(record.value());
        for (RecordHeader header : record.headers()) {
            size += HEADER_BYTES + header.name().length() + sizeOf(header.value());
        }
        return size;
    }

    private static long sizeOf(Optional<Bytes> bytes) {
        return bytes.orElse(Bytes.EMPTY).size();
    }

    /** Adds the matches of one batch to {@link #found}, until the scanner's share is full or the page must end. */
    private final class MatchCollector implements StoredBatch.RecordVisitor {
        private final LogStretch current;
        private final TimestampType timestampType;
        private final boolean isAborted;
        private final boolean isFirst;
        private final long stepStart;
        private boolean isFull;

        MatchCollector(
                LogStretch current, TimestampType timestampType, boolean isAborted, boolean isFirst, long stepStart) {
            this.stepStart = stepStart;
            this.current = current;
            this.timestampType = timestampType;
            this.isAborted = isAborted;
            this.isFirst = isFirst;
        }

        @Override
        public boolean visit(StoredRecord record, boolean isTooLarge) {
            if (record.offset() < scanned || !current.contains(record.offset())) {
                return true;
            }
            if (scanned > stepStart && (query.isFilterSpent() || budget.isOutOfCpuTime())) {
                isFull = true;
                return false;
            }
            boolean matches =
                    isTooLarge ? query.selection().times().contains(record.timestampMs()) : matcher.test(record);
            if (!matches) {
                scanned = record.offset() + 1;
                return true;
            }
            RangeRecord inRange = new RangeRecord(partition, record, timestampType, isAborted, isTooLarge);
            return add(isFirst ? measured(inRange) : new Match(inRange, storedSize(record), /* isMeasured= */ false));
        }

        private boolean add(Match match) {
            long offset = match.record().record().offset();
            boolean leavesAtOnce = false;
            if (found.isEmpty()) {
                leavesAtOnce = isFirst && (query.order() == RangeQuery.Order.PARTITION || timeOf(match) <= timeMs);
                timeMs = timeOf(match);
            }
            isFull = !leavesAtOnce
                    && (foundBytes + match.sizeBytes() > share.bytes() || found.size() == limits.maxRecords());
            scanned = isFull ? offset : offset + 1;
            if (!isFull) {
                found.add(match);
                foundBytes += match.sizeBytes();
            }
            return !isFull;
        }
    }
}
