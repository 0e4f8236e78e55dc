package io.tidemark.range;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.StoreUnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the matching records of one partition for one page, forwards or backwards. Used by one thread at a time. */
final class PartitionScanner {
    /** One step reads small neighbouring batches together, up to this many and up to the size of a block. */
    private static final int MAX_RANGES_PER_STEP = 128;

    private final int partition;
    private final RangeQuery query;
    private final RecordMatcher matcher;
    private final PageLimits limits;
    private final Share share;
    private final ReadBudget budget;
    private final Supplier<PartitionSnapshot> snapshots;

    private final Deque<Match> found = new ArrayDeque<>();
    private final List<RangePage.LostOffsets> lost = new ArrayList<>();
    private final TimeCeiling ceiling = new TimeCeiling();

    /** The next ranges that may have a match. They are neighbours, so no offset between them is skipped. */
    private final List<BatchByteRange> candidates = new ArrayList<>();

    private Optional<PartitionSnapshot> unusedSnapshot;
    private Optional<LogStretch> stretch = Optional.empty();

    /** Each match outside of these offsets is returned or in {@link #found}. */
    private Offsets unread;

    /** The next step reads ranges until they should have this many records. It doubles with each step. */
    private long stepRecords;

    private long timeMs;
    private long foundBytes;
    private int staleSnapshots;
    private boolean hasStarted;

    /** Set when a step has met damage. The sound ranges beside it can only be read without it. */
    private boolean readsSingleRanges;

    private Optional<CorruptBatchException> damage = Optional.empty();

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
            RecordMatcher matcher,
            PageLimits limits,
            Share share,
            ReadBudget budget) {
        this.partition = cursor.partition();
        this.unread = new Offsets(cursor.next(), cursor.end(), query.isBackward());
        this.timeMs = cursor.timeMs();
        this.unusedSnapshot = snapshot;
        this.snapshots = snapshots;
        this.query = query;
        this.matcher = matcher;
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
        return found.isEmpty() && unread.isEmpty();
    }

    PartitionCursor cursor() {
        Offsets left = peek().map(match -> unread.backTo(match.record().record().offset()))
                .orElse(unread);
        return new PartitionCursor(partition, left.from(), left.end(), timeMs);
    }

    List<RangePage.LostOffsets> lost() {
        return lost;
    }

    /** Returns why the search cannot go on after the matches that it has. The cursor stays before the damage. */
    Optional<CorruptBatchException> damage() {
        return damage;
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
        } catch (CorruptBatchException e) {
            retryOrStopAt(e);
        } catch (StalePartitionHeadException e) {
            if (e.getCause() instanceof CorruptBatchException loss && !candidates.isEmpty()) {
                retryOrStopAt(stretch.orElseThrow().withPlace(loss, candidates.get(0)));
                return;
            }
            stretch = Optional.empty();
            candidates.clear();
            if (++staleSnapshots == PartitionReader.MAX_ATTEMPTS) {
                throw new StoreUnavailableException(
                        StoreUnavailableException.Effect.NONE,
                        "partition " + partition + " could not be read: " + e.getMessage());
            }
        }
    }

    /** The second try has a new snapshot, because the damaged data may have been deleted since. */
    private void retryOrStopAt(CorruptBatchException met) {
        damage = Optional.of(met).filter(any -> readsSingleRanges);
        readsSingleRanges = true;
        stretch = Optional.empty();
        candidates.clear();
    }

    private void open() {
        PartitionSnapshot snapshot = unusedSnapshot.orElseGet(snapshots);
        unusedSnapshot = Optional.empty();
        // Only a token that was made for a table before its restore can end above the log.
        unread = unread.within(0, LogStretch.endOf(snapshot, query.selection().isolation()));
        Offsets deleted = unread.within(0, snapshot.logStartOffset());
        if (deleted.contains(unread.next())) {
            lost.add(new RangePage.LostOffsets(partition, deleted.from(), deleted.end()));
            unread = unread.after(deleted.from(), deleted.end() - 1);
        }
        if (!unread.isEmpty()) {
            stretch = Optional.of(new LogStretch(snapshot, unread, stepRecords));
        }
    }

    /** Skips ranges without a match. Stops at the end of the budget, but skips at least one. */
    private void findCandidates(LogStretch current) {
        do {
            Optional<BatchByteRange> range = current.nextRange();
            if (range.isEmpty()) {
                pass(current, 0, Long.MAX_VALUE);
            } else if (mayMatch(range.get())) {
                if (!unread.isBackward()) {
                    timeMs = Math.max(timeMs, range.get().minTimestampMs());
                }
                addNeighbours(current, range.get());
                return;
            } else {
                pass(current, range.get().baseOffset(), range.get().lastOffset());
            }
        } while (stretch.isPresent() && !budget.isUsedUp());
    }

    private void addNeighbours(LogStretch current, BatchByteRange first) {
        candidates.add(first);
        long sizeBytes = first.sizeBytes();
        Offsets inFirst = unread.within(first.baseOffset(), first.lastOffset() + 1);
        long missingRecords = stepRecords - Math.min(first.maxRecordCount(), inFirst.end() - inFirst.from());
        stepRecords = Math.min(2 * stepRecords, Integer.MAX_VALUE);
        while (!first.isBlock()
                && !readsSingleRanges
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
        return query.selection().times().mayHaveRecordOf(range);
    }

    private static boolean isEmpty(BatchByteRange range) {
        return range.maxRecordCount() == 0;
    }

    private void read(LogStretch current, boolean isFirst) {
        long bytes = BatchLoader.sizeBytes(candidates);
        budget.spend(bytes);
        Offsets before = unread;
        int foundBefore = found.size();
        boolean hasSeenAll = current.visit(
                candidates,
                unread,
                query.selection().isolation(),
                limits.maxBytes(),
                (batch, record, isTooLarge) -> (unread.equals(before) || !budget.mustStopTesting(query))
                        && test(current, batch, record, isTooLarge, isFirst));
        // A read by time alone also searches, if batches span its times but have no record of them.
        if (query.testsContent() || (hasSeenAll && found.size() == foundBefore)) {
            budget.reportSearched(bytes);
        }
        if (!hasSeenAll) {
            candidates.removeIf(range -> !unread.overlaps(range.baseOffset(), range.lastOffset()));
            return;
        }
        BatchByteRange last = candidates.get(candidates.size() - 1);
        pass(current, last.baseOffset(), last.lastOffset());
        if (unread.isBackward() && found.isEmpty()) {
            ceiling.after(candidates, current, unread).ifPresent(limitMs -> timeMs = Math.min(timeMs, limitMs));
        }
        candidates.clear();
    }

    /** Moves past the offsets from {@code first} to {@code last}, but not past the end of the stretch. */
    private void pass(LogStretch current, long first, long last) {
        Offsets offsets = current.offsets();
        staleSnapshots = 0;
        unread = unread.after(Math.max(first, offsets.from()), Math.min(last, offsets.end() - 1));
        if (!offsets.contains(unread.next())) {
            stretch = Optional.empty();
        }
    }

    /** Adds a match to {@link #found}, and moves past the record. Returns false if the scanner's share is full. */
    private boolean test(
            LogStretch current, StoredBatch batch, StoredRecord record, boolean isTooLarge, boolean isFirst) {
        Verdict verdict = matcher.test(batch, record, isTooLarge);
        if (verdict != Verdict.NO) {
            RangeRecord whole =
                    new RangeRecord(partition, record, batch.timestampType(), current.isAborted(batch), isTooLarge);
            RangeRecord match = verdict == Verdict.YES ? whole : withoutContent(whole);
            if (!add(isFirst ? measured(match) : unmeasured(match), isFirst)) {
                unread = unread.startingAt(record.offset());
                return false;
            }
        }
        unread = unread.after(record.offset(), record.offset());
        return true;
    }

    private boolean add(Match match, boolean isFirst) {
        boolean leavesAtOnce = false;
        if (found.isEmpty()) {
            boolean staysFirst = switch (query.order()) {
                case TIME -> timeOf(match) <= timeMs;
                case NEWEST -> timeOf(match) >= timeMs;
                case PARTITION -> true;
            };
            leavesAtOnce = isFirst && staysFirst;
            timeMs = timeOf(match);
        }
        if (!leavesAtOnce && (foundBytes + match.sizeBytes() > share.bytes() || found.size() == limits.maxRecords())) {
            return false;
        }
        found.add(match);
        foundBytes += match.sizeBytes();
        return true;
    }

    private static long timeOf(Match match) {
        return Math.max(SegmentOrPage.NO_TIMESTAMP, match.record().record().timestampMs());
    }

    /** A record that is too large for a page loses its content. */
    private Match measured(RangeRecord match) {
        long sizeBytes = limits.sizeOf().applyAsLong(match.record());
        return sizeBytes <= limits.maxBytes() || match.isTooLarge()
                ? new Match(match, sizeBytes, /* isMeasured= */ true)
                : measured(withoutContent(match));
    }

    private Match unmeasured(RangeRecord match) {
        return new Match(
                match, share.emptyRecordBytes() + RecordMemory.ofContent(match.record()), /* isMeasured= */ false);
    }

    private RangeRecord withoutContent(RangeRecord match) {
        StoredRecord empty = StoredRecord.withoutContent(
                match.record().offset(), match.record().timestampMs());
        return new RangeRecord(partition, empty, match.timestampType(), match.isAborted(), /* isTooLarge= */ true);
    }
}
