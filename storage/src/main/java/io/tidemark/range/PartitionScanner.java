package io.tidemark.range;

import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the matching records of one partition for one page, forwards or backwards. Used by one thread at a time. */
final class PartitionScanner {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionScanner.class);

    private final int partition;
    private final RangeQuery query;
    private final RecordMatcher matcher;
    private final PageLimits limits;
    private final Share share;
    private final ReadBudget budget;
    private final Forecast forecast;
    private final EarlyDownloads downloads;
    private final KeySearch keys;
    private final Supplier<PartitionSnapshot> snapshots;

    private final Deque<Match> found = new ArrayDeque<>();
    private final List<RangePage.LostOffsets> lost = new ArrayList<>();
    private final TimeUpperBound upperBound = new TimeUpperBound();

    private Optional<PartitionSnapshot> unusedSnapshot;
    private Optional<Candidates> candidates = Optional.empty();

    /** How many candidates the next step reads; 0 if it must choose them first. */
    private int stepRanges;

    /** Each match outside of these offsets is returned or in {@link #found}. */
    private Offsets unread;

    /** The next steps read ranges until they should have this many records. Then it doubles. */
    private long stepRecords;

    private long recordsInSteps;
    private Uncompared uncompared = Uncompared.NONE;

    private long timeMs;
    private long foundBytes;
    private int staleSnapshots;
    private long roundsSeen;
    private boolean hasStarted;
    private boolean hasRead;

    /** Whether the last read has stopped inside a range, usually at a match that only the first scanner may keep. */
    private boolean wasCutOff;

    private Optional<Long> recordsOfTimes = Optional.empty();

    /** Set if the next stretch begins with a failure or a loss, which must not show before its turn. */
    private boolean opensInTurn;

    /** Set when a step has met damage. The sound ranges beside it can only be read without it. */
    private boolean readsSingleRanges;

    private Optional<RuntimeException> damage = Optional.empty();

    /**
     * A record that belongs on a page.
     *
     * @param isMeasured false while {@code sizeBytes} counts only its stored bytes. To measure a record can mean to
     *     decode it. So a partition that is not first leaves that until the page takes the record.
     * @param before what the scanner had counted when it came to the record
     */
    record Match(RangeRecord record, long sizeBytes, boolean isMeasured, Uncompared before) {}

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
            ReadBudget budget,
            Forecast forecast,
            EarlyDownloads downloads,
            KeySearch keys) {
        this.keys = keys;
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
        this.forecast = forecast;
        this.downloads = downloads;
    }

    int partition() {
        return partition;
    }

    long timeMs() {
        return timeMs;
    }

    boolean usesKeyIndex() {
        return keys.usesIndex();
    }

    /** Returns what {@link #timeMs} becomes at the next step without any request. */
    long knownTimeMs() {
        return found.isEmpty() && timeMs != keptTurnMs() ? Math.min(timeMs, keys.upperBoundMs(unread)) : timeMs;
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

    /** Counts only up to the {@link #cursor}. The next page tests the records behind it again. */
    Uncompared uncompared() {
        return peek().map(Match::before).orElse(uncompared);
    }

    List<RangePage.LostOffsets> lost() {
        return lost;
    }

    /** Returns why the search cannot go on after the matches that it has. The cursor stays before the damage. */
    Optional<RuntimeException> damage() {
        return damage;
    }

    /** Puts the cursor ahead of all others. So each later page meets the damage before it can fill the caller's limit. */
    void keepTurn() {
        timeMs = keptTurnMs();
    }

    /** Only a match replaces this time. The damaged batch's own time would let disordered partitions overtake it. */
    private long keptTurnMs() {
        return unread.isBackward() ? Long.MAX_VALUE : SegmentOrPage.NO_TIMESTAMP - 1;
    }

    /** Returns the next match, or empty if {@link #step} must find it first. */
    Optional<Match> peek() {
        return Optional.ofNullable(found.peek());
    }

    /** Returns the next match with its size in the page. */
    Match measureNext() {
        if (!found.element().isMeasured()) {
            Match stored = found.remove();
            found.addFirst(measured(stored.record(), stored.before()));
            foundBytes += found.element().sizeBytes() - stored.sizeBytes();
        }
        return found.element();
    }

    void removeMatch() {
        foundBytes -= found.remove().sizeBytes();
        if (!found.isEmpty()) {
            timeMs = timeOf(found.element());
        }
    }

    int matchCount() {
        return found.size();
    }

    long lastMatchMs() {
        return found.isEmpty() ? timeMs : timeOf(found.getLast());
    }

    Offsets unread() {
        return unread;
    }

    /** Returns about how many records the wanted times have here, once the items have shown later ones. */
    Optional<Long> recordsOfTimes() {
        return recordsOfTimes;
    }

    Optional<Candidates> candidates() {
        return candidates;
    }

    /** Returns whether {@link #timeMs} stays as it is until the scanner has read this range, or has a match. */
    boolean holdsTurnFor(BatchByteRange range) {
        return upperBound.waitsFor(range);
    }

    /** Returns the ranges that the next step reads; none if it must choose them first. */
    List<BatchByteRange> nextStep() {
        return stepRanges == 0
                ? List.of()
                : List.copyOf(candidates.orElseThrow().listed().subList(0, stepRanges));
    }

    boolean hasCandidate() {
        return candidates.filter(current -> !current.listed().isEmpty()).isPresent();
    }

    /** Returns whether the scanner has no match, and can look for one without a download. */
    boolean isReady() {
        return found.isEmpty()
                && candidates.filter(current -> current.isDownloaded(0)).isPresent();
    }

    /** Returns whether a step is of use although other partitions are ahead. */
    boolean isReadyOutOfTurn() {
        return isReady()
                && !wasCutOff
                && !downloads.isOnItsWay(
                        candidates.orElseThrow().listed().get(0).inObject().orElseThrow());
    }

    /** A scanner that is trying again reads nothing ahead, because it may fail at the same place. */
    boolean looksAhead() {
        return !unread.isEmpty() && !opensInTurn && !readsSingleRanges && staleSnapshots == 0;
    }

    /** Doubles the candidates, as far as that needs no query. Returns whether it has got anywhere. */
    boolean listLoaded() {
        boolean hasMoved = candidates.isPresent()
                && candidates.get().listLoaded(2 * candidates.get().listed().size() + 1);
        candidates.ifPresent(this::passSkipped);
        return hasMoved;
    }

    /** Works like {@link #listLoaded} after one more query. Neither of them fails, or changes {@link #timeMs}. */
    boolean listWithQuery() {
        if (candidates.isEmpty()) {
            openAhead();
        }
        candidates.ifPresent(current -> current.listOne(/* mayQuery= */ true));
        return listLoaded();
    }

    private void openAhead() {
        opensInTurn = true;
        try {
            unusedSnapshot = Optional.of(unusedSnapshot.orElseGet(snapshots));
            if (unread.next() >= unusedSnapshot.get().logStartOffset()) {
                open();
            }
        } catch (RuntimeException e) {
            LOG.debug("cannot read ahead, partition={} reason={}", partition, e.getMessage());
        }
    }

    /**
     * Goes on with the search: finds the next candidates, or reads them.
     *
     * @param isFirst whether no other partition is ahead. Only then may a match be larger than the scanner's share.
     */
    void step(boolean isFirst) {
        hasStarted = true;
        if (knownTimeMs() < timeMs) {
            timeMs = knownTimeMs();
            return;
        }
        try {
            if (candidates.isEmpty() && !unread.isEmpty()) {
                open();
            }
            if (stepRanges == 0) {
                candidates.ifPresent(current -> chooseStep(current, isFirst));
            } else {
                read(candidates.orElseThrow(), isFirst);
            }
        } catch (CorruptBatchException e) {
            retryOrStopAt(e);
        } catch (StalePartitionHeadException e) {
            if (e.getCause() instanceof CorruptBatchException loss && stepRanges > 0) {
                retryOrStopAt(candidates
                        .orElseThrow()
                        .stretch()
                        .withPosition(loss, nextStep().get(0)));
                return;
            }
            closeStretch();
            // Data seldom moves twice in a row, so an object is probably missing.
            readsSingleRanges |= ++staleSnapshots > 1;
            if (staleSnapshots == PartitionReader.MAX_ATTEMPTS) {
                damage = Optional.of(e.lasting(partition));
            }
        }
    }

    /** The second try has a new snapshot, because the damaged data may have been deleted since. */
    private void retryOrStopAt(CorruptBatchException met) {
        damage = readsSingleRanges ? Optional.of(met) : Optional.empty();
        readsSingleRanges = true;
        closeStretch();
    }

    private void closeStretch() {
        candidates.ifPresent(current -> current.removeFirst(current.listed().size()));
        candidates = Optional.empty();
        stepRanges = 0;
    }

    private void open() {
        PartitionSnapshot snapshot = unusedSnapshot.orElseGet(snapshots);
        unusedSnapshot = Optional.empty();
        // After a restore, a transaction below the end of a token can be open again.
        unread = unread.within(0, LogStretch.endOf(snapshot, query.selection().isolation()));
        Offsets deleted = unread.within(0, snapshot.logStartOffset());
        if (deleted.contains(unread.next())) {
            for (var range : snapshot.head().offsets().dropped().keptRanges(deleted.from(), deleted.end())) {
                lost.add(new RangePage.LostOffsets(partition, range.from(), range.to()));
            }
            unread = unread.after(deleted.from(), deleted.end() - 1);
        }
        if (!unread.isEmpty()) {
            candidates = Optional.of(new Candidates(
                    keys.open(snapshot, unread, stepRecords), query.selection().times(), downloads));
        }
        opensInTurn = false;
    }

    /**
     * Skips ranges without a match, and at least one. The first scanner runs alone, so it stops after one query: others
     * can then join the next.
     */
    private void chooseStep(Candidates current, boolean isFirst) {
        boolean goesOn = true;
        while (goesOn && current.listed().isEmpty() && current.listOne(/* mayQuery= */ true)) {
            current.listLoaded(1);
            goesOn = !isFirst && !budget.isUsedUp();
        }
        passSkipped(current);
        current.throwIfStuck();
        if (!current.listed().isEmpty()) {
            BatchByteRange first = current.listed().get(0);
            // Behind an aborted range, the next record can be older. Only a search may pass over that.
            if (!unread.isBackward()
                    && timeMs != keptTurnMs()
                    && (query.testsContent()
                            || !current.stretch()
                                    .mayHide(first, query.selection().isolation()))) {
                timeMs = Math.max(timeMs, first.minTimestampMs());
            }
            stepRanges = readsSingleRanges ? 1 : current.countForStep(stepRecords - recordsInSteps, unread);
        }
    }

    private void read(Candidates current, boolean isFirst) {
        while (current.isDownloaded(0) && !current.isDownloaded(stepRanges - 1)) {
            stepRanges--;
        }
        LogStretch stretch = current.stretch();
        List<BatchByteRange> ranges = nextStep();
        long bytes = BatchLoader.sizeBytes(ranges);
        budget.spend(bytes);
        forecast.noteUsed(bytes);
        Offsets before = unread;
        int foundBefore = found.size();
        boolean hasSeenAll = stretch.visit(
                ranges,
                unread,
                query.selection().isolation(),
                limits.maxBytes(),
                (batch, record, isTooLarge) -> (unread.next() == before.next() || !budget.mustStopTesting(query))
                        && test(stretch, batch, record, isTooLarge, isFirst));
        // A read by time alone also searches, if batches span its times but have no record of them.
        if (query.testsContent() || (hasSeenAll && found.size() == foundBefore)) {
            budget.reportSearched(bytes);
        }
        wasCutOff = !hasSeenAll;
        if (!hasSeenAll) {
            int passed = (int) ranges.stream()
                    .takeWhile(range -> unread.recordsOf(range) == 0)
                    .count();
            current.removeFirst(passed);
            stepRanges -= passed;
            // A partition that has filled its share while it waits will hardly be asked for more.
            current.dropDownloads(isFirst || found.isEmpty() ? 0 : stepRanges);
            return;
        }
        noteRead(
                found.size() - foundBefore,
                Math.max(
                        found.size() - foundBefore,
                        ranges.stream()
                                .mapToLong(range -> stretch.likelyRecords(range, before))
                                .sum()));
        staleSnapshots = 0;
        current.removeFirst(stepRanges);
        stepRanges = 0;
        passSkipped(current);
        if (unread.isBackward() && found.isEmpty() && !unread.isEmpty() && !stretch.isHit(ranges.get(0))) {
            // A long search is always ready. Without a query now and then, matches of other partitions would wait.
            boolean mayQuery = !isReady() || roundsSeen != downloads.rounds();
            roundsSeen = downloads.rounds();
            upperBound
                    .after(ranges, stretch, unread, mayQuery)
                    .ifPresent(limitMs -> timeMs = Math.min(timeMs, limitMs));
        }
    }

    private void noteRead(int matches, long records) {
        forecast.noteMatches(matches, records, /* areFirstRanges= */ !hasRead);
        hasRead = true;
        recordsInSteps += records;
        if (recordsInSteps >= stepRecords) {
            recordsInSteps = 0;
            stepRecords = Math.min(2 * stepRecords, Integer.MAX_VALUE);
        }
    }

    /** Moves to the first candidate, or as far as it is known that there is none. */
    private void passSkipped(Candidates current) {
        recordsOfTimes = current.recordsOfTimes();
        Offsets before = unread;
        unread = unread.startingAt(current.listed().stream()
                .findFirst()
                .map(range -> unread.isBackward() ? range.lastOffset() : range.baseOffset())
                .orElse(current.unlisted().next()));
        if (!unread.equals(before)) {
            staleSnapshots = 0;
        }
        if (!current.stretch().offsets().contains(unread.next())) {
            closeStretch();
            unusedSnapshot = keys.usesIndex() ? Optional.of(current.stretch().snapshot()) : Optional.empty();
        }
    }

    /** Keeps or aggregates a match, and moves past the record. Returns false if there is no room for it. */
    private boolean test(
            LogStretch current, StoredBatch batch, StoredRecord record, boolean isTooLarge, boolean isFirst) {
        Verdict verdict = matcher.test(batch, record, isTooLarge);
        if (verdict == Verdict.UNCOMPARED) {
            uncompared = matcher.add(uncompared, record);
        } else if (verdict != Verdict.NO && query.aggregation().isPresent()) {
            if (!query.aggregation().get().offer(partition, record, matchOf(verdict, isTooLarge))) {
                budget.useUp();
                unread = unread.startingAt(record.offset());
                return false;
            }
        } else if (verdict != Verdict.NO) {
            RangeRecord whole =
                    new RangeRecord(partition, record, batch.timestampType(), current.isAborted(batch), isTooLarge);
            RangeRecord match = verdict == Verdict.YES ? whole : withoutContent(whole);
            if (!add(isFirst ? measured(match, uncompared) : unmeasured(match), isFirst)) {
                unread = unread.startingAt(record.offset());
                return false;
            }
        }
        unread = unread.after(record.offset(), record.offset());
        return true;
    }

    private static Aggregation.Match matchOf(Verdict verdict, boolean isTooLarge) {
        if (verdict == Verdict.UNKNOWN) {
            return Aggregation.Match.UNDECIDED;
        }
        return isTooLarge ? Aggregation.Match.WITHOUT_CONTENT : Aggregation.Match.WHOLE;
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
    private Match measured(RangeRecord match, Uncompared before) {
        long sizeBytes = limits.sizeOf().applyAsLong(match.record());
        return sizeBytes <= limits.maxBytes() || match.isTooLarge()
                ? new Match(match, sizeBytes, /* isMeasured= */ true, before)
                : measured(withoutContent(match), before);
    }

    private Match unmeasured(RangeRecord match) {
        return new Match(
                match,
                share.emptyRecordBytes() + RecordMemory.ofContent(match.record()),
                /* isMeasured= */ false,
                uncompared);
    }

    private RangeRecord withoutContent(RangeRecord match) {
        StoredRecord empty = StoredRecord.withoutContent(
                match.record().offset(), match.record().timestampMs());
        return new RangeRecord(partition, empty, match.timestampType(), match.isAborted(), /* isTooLarge= */ true);
    }
}
