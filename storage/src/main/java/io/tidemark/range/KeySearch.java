package io.tidemark.range;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PageKeyFilter;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.QueryingIterator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Chooses the parts of one partition that a read by key must load. One instance for each call. Used by one thread at a time.
 *
 * <p><b>The problem.</b> Say the key "ann" is at the offsets 120 and 9,050 of 10,000. A scan would load them all. The index knows
 * only hashes, and only of some offsets: here a key file covers 0 to 7,999, the segment up to 8,999 has no file yet, and the rest
 * is in pages and the tail.
 *
 * <p><b>What must hold.</b> An offset is left out only if the index proves that it has another key, or if its time is not wanted. A
 * <i>hit</i>, an offset with the right hash, proves nothing, so the caller still compares each key. Aborted transactions are loaded
 * before the items of their offsets, because a compaction in between removes what says that a record was aborted.
 *
 * <p><b>The steps.</b> Each call of {@link #open} returns a {@link LogStretch}: the next offsets, and the byte ranges to load of them.
 *
 * <ol>
 *   <li>For 0 to 7,999, {@link KeyHits} finds the hit 120. The item of its segment names the one block to load.
 *   <li>For 8,000 to 8,999, no file says anything. This stretch has all blocks.
 *   <li>From 9,000 on, each reference of a page has a filter of its keys. The stretch has those that may have "ann", and those
 *       without a filter, such as the tail.
 * </ol>
 *
 * <p>A read backwards takes these steps in reverse. In a topic without the index, each stretch is like the second.
 */
final class KeySearch {

    /** Each key costs a request for each file. */
    static final int MAX_KEYS = 16;

    private static final int SEGMENTS_AT_ONCE = 32;
    private static final int ROUNDS_OF_SEGMENTS = 3;
    private static final int GROWTH = 4;

    // What one stretch lists or passes at most.
    private static final int MAX_RANGES = 256;
    private static final int MAX_PAGES = 640;
    private static final int MAX_SKIPPED_BLOCKS = 32_768;

    private final Set<Long> hashes;
    private final TimeRange times;
    private final Executor executor;
    private final KeyHits index;

    private Optional<PartitionSnapshot> lastSnapshot = Optional.empty();
    private LogStretch.Aborts aborts = new LogStretch.Aborts(Offsets.forward(0, 0), List.of());
    private long wantedHits;

    /** The offsets of the smallest segment that was loaded last. Hits that lie closer probably share a segment. */
    private long segmentOffsets = Long.MAX_VALUE;

    private boolean hasManyRanges;
    private boolean skipsOtherTimes;

    /** No record below {@link #upperBoundOffset} has a later timestamp. */
    private long upperBoundMs;

    private long upperBoundOffset;

    /** @param hashes none if all records must be tested */
    KeySearch(Set<Long> hashes, TimeRange times, Executor executor, ReadBudget budget) {
        this.hashes = hashes;
        this.times = times;
        this.executor = executor;
        this.index = new KeyHits(hashes, executor, budget);
    }

    boolean usesIndex() {
        return !hashes.isEmpty();
    }

    /** Returns a limit for the timestamps that a read backwards has still to see; the largest number if it knows none. */
    long upperBoundMs(Offsets unread) {
        return unread.isBackward() && !unread.isEmpty() && unread.end() <= upperBoundOffset
                ? upperBoundMs
                : Long.MAX_VALUE;
    }

    /** Works like {@link LogStretch#scan}. With the index, {@code expectedRecords} counts matches. */
    LogStretch open(PartitionSnapshot snapshot, Offsets wanted, long expectedRecords) {
        return usesIndex()
                ? new Listing(snapshot, wanted.within(snapshot.logStartOffset(), wanted.end()), expectedRecords).open()
                : LogStretch.scan(snapshot, wanted, expectedRecords);
    }

    /** Finds the ranges of one stretch. */
    private final class Listing {

        private final PartitionSnapshot snapshot;
        private final Offsets wanted;
        private final long expectedRecords;
        private final List<BatchByteRange> ranges = new ArrayList<>();
        private final Map<BatchByteRange, Long> hits = new HashMap<>();

        /** The offsets that the listing has not passed. */
        private Offsets rest;

        Listing(PartitionSnapshot snapshot, Offsets wanted, long expectedRecords) {
            this.snapshot = snapshot;
            this.wanted = wanted;
            this.expectedRecords = expectedRecords;
            this.rest = wanted;
        }

        LogStretch open() {
            if (skipsOtherTimes && isInSegments()) {
                skipOtherTimes();
            }
            if (rest.equals(wanted) && isInSegments()) {
                KeyHits.Window window = index.next(snapshot, rest.within(0, snapshot.mergedOffset()));
                if (!window.isIndexed()) {
                    return LogStretch.scan(snapshot, window.offsets(), expectedRecords);
                }
                listSegments(window.offsets());
            }
            if (!rest.isEmpty()
                    && !isInSegments()
                    && (ranges.isEmpty()
                            || (ranges.size() < expectedRecords
                                    && aborts.offsets().contains(rest.next())))) {
                listPages();
            }
            return new LogStretch(
                    snapshot,
                    new LogStretch.Aborts(wanted.before(rest), aborts.transactions()),
                    QueryingIterator.of(ranges),
                    hits);
        }

        private boolean isInSegments() {
            return rest.next() < snapshot.mergedOffset();
        }

        /** Returns the next offsets whose aborted transactions are loaded. Call it before their items are read; see docs/internals/reads.md#design-decisions. */
        private Offsets loadAborts(long records) {
            if (!lastSnapshot.equals(Optional.of(snapshot)) || !aborts.offsets().contains(rest.next())) {
                aborts = LogStretch.Aborts.read(snapshot, rest, records);
                lastSnapshot = Optional.of(snapshot);
            }
            return rest.within(aborts.offsets());
        }

        private void pass(Offsets passed) {
            rest = rest.after(passed.from(), passed.end() - 1);
        }

        /** The items of segments show the times with far fewer requests than the hits of a frequent key. */
        private void skipOtherTimes() {
            Iterator<BatchByteRange> blocks = rest.isBackward()
                    ? snapshot.batchRangesBackwards(rest.from(), rest.end(), rest.count())
                    : snapshot.batchRangesFrom(rest.from());
            skipsOtherTimes = false;
            for (int i = 0; i < MAX_SKIPPED_BLOCKS && !rest.isEmpty() && isInSegments() && blocks.hasNext(); i++) {
                BatchByteRange block = blocks.next();
                if (times.mayHaveRecordOf(block)) {
                    return;
                }
                rest = rest.after(block.baseOffset(), block.lastOffset());
            }
            skipsOtherTimes = true;
        }

        private void listSegments(Offsets window) {
            OptionalLong first = index.in(window).findFirst();
            if (first.isEmpty()) {
                pass(window);
                return;
            }
            rest = rest.startingAt(first.getAsLong());
            Offsets known = loadAborts(rest.count()).within(window);
            wantedHits = Math.min(Integer.MAX_VALUE, Math.max(expectedRecords, GROWTH * wantedHits));
            NavigableMap<Long, LogSegment> segments =
                    loadSegments(index.in(known).limit(wantedHits).boxed().toList());
            Optional<LogSegment> segment = Optional.empty();
            NavigableMap<Long, BatchByteRange> blocks = new TreeMap<>();
            for (long hit : index.in(known).toArray()) {
                rest = rest.startingAt(hit);
                if (segment.filter(last -> has(last, hit)).isEmpty()) {
                    segment = segmentOf(segments, hit);
                    blocks.clear();
                    segment.ifPresent(found -> BatchByteRange.of(snapshot.partition(), found)
                            .forEach(block -> blocks.put(block.baseOffset(), block)));
                }
                if (segment.isEmpty()
                        || !Optional.ofNullable(blocks.floorEntry(hit))
                                .map(block -> addHit(block.getValue()))
                                .orElse(true)) {
                    return;
                }
            }
            pass(known);
        }

        /** Returns false if the block must begin another stretch. After a join, it can overlap the one before it. */
        private boolean addHit(BatchByteRange block) {
            skipsOtherTimes = index.isFrequent() && !times.mayHaveRecordOf(block);
            if (!times.mayHaveRecordOf(block) || hits.computeIfPresent(block, (_, count) -> count + 1) != null) {
                return true;
            }
            if (ranges.size() == MAX_RANGES
                    || ranges.stream()
                            .anyMatch(other -> other.baseOffset() <= block.lastOffset()
                                    && block.baseOffset() <= other.lastOffset())) {
                return false;
            }
            ranges.add(block);
            hits.put(block, 1L);
            return true;
        }

        /** Loads the segments of the first hits. Later rounds fill the holes that a wrong guess of their size has left. */
        private NavigableMap<Long, LogSegment> loadSegments(List<Long> offsets) {
            NavigableMap<Long, LogSegment> segments = new TreeMap<>();
            List<Long> open = offsets;
            for (int round = 0; round < ROUNDS_OF_SEGMENTS && !open.isEmpty(); round++) {
                long distance = offsets.size() <= SEGMENTS_AT_ONCE ? 1 : segmentOffsets;
                List<Long> asked = new ArrayList<>();
                for (long hit : open) {
                    if (asked.isEmpty()
                            || (asked.size() < SEGMENTS_AT_ONCE && Math.abs(hit - asked.getLast()) >= distance)) {
                        asked.add(hit);
                    }
                }
                List<LogSegment> loaded = ParallelTaskRunner.map(executor, asked, snapshot::segmentAt);
                loaded.forEach(segment -> segments.putIfAbsent(segment.beginOffset(), segment));
                segmentOffsets = loaded.stream()
                        .mapToLong(segment -> segment.lastOffset() + 1 - segment.beginOffset())
                        .min()
                        .orElseThrow();
                open = open.subList(0, open.indexOf(asked.getLast())).stream()
                        .filter(hit -> segmentOf(segments, hit).isEmpty())
                        .toList();
            }
            return segments;
        }

        private void listPages() {
            PartitionHead head = snapshot.head();
            long sealed = head.offsets().sealed();
            // The newest records of a frequent key are in the tail, which needs no query.
            boolean isOnlyTail = rest.isBackward() && expectedRecords < rest.end() - sealed;
            Offsets known = loadAborts(isOnlyTail ? expectedRecords : rest.count())
                    .within(isOnlyTail ? sealed : snapshot.mergedOffset(), rest.end());
            Iterator<SegmentOrPage> pages =
                    snapshot.pages(known.from(), known.end(), rest.isBackward(), !hasManyRanges);
            long lastMs = head.timeIndex().maxTimestampMs();
            for (int i = 0; i < MAX_PAGES && ranges.size() < MAX_RANGES && known.contains(rest.next()); i++) {
                BatchReferencePage page = (BatchReferencePage) pages.next();
                addReferences(page, known, page.baseOffset() >= sealed);
                pass(known.within(page.baseOffset(), page.lastOffset() + 1));
                if (page.baseOffset() < sealed) {
                    lastMs = Math.min(lastMs, page.maxTimestampMs());
                }
            }
            hasManyRanges = ranges.size() >= MAX_RANGES;
            if (rest.isBackward() && !rest.isEmpty() && lastMs < Long.MAX_VALUE) {
                findUpperBound(lastMs);
            }
        }

        private void addReferences(BatchReferencePage page, Offsets known, boolean isTail) {
            List<BatchByteRange> references = BatchByteRange.of(snapshot.partition(), page);
            List<PageKeyFilter> filters = page.keyFilters();
            for (int n = 0; n < references.size(); n++) {
                int i = rest.isBackward() ? references.size() - 1 - n : n;
                BatchByteRange range = references.get(i);
                if (known.overlaps(range.baseOffset(), range.lastOffset())
                        && times.mayHaveRecordOf(range)
                        && filters.get(i).mayHave(hashes)) {
                    ranges.add(range);
                    // A tail of small batches is read at once, as if it had no match.
                    if (isTail
                            ? range.sizeBytes() <= SmallObjectItem.MAX_SIZE_BYTES
                            : !filters.get(i).bits().isEmpty()) {
                        hits.put(range, isTail ? 0L : 1L);
                    }
                }
            }
        }

        /** With this limit, a recent match in another partition need not wait for the files of this one. */
        private void findUpperBound(long timeMs) {
            ParallelTaskRunner.runBoth(
                    executor,
                    () -> {
                        upperBoundOffset = snapshot.searchStart(timeMs + 1);
                        upperBoundMs = timeMs;
                    },
                    () -> {
                        if (isInSegments()) {
                            index.readList(snapshot);
                        }
                    });
        }
    }

    private static Optional<LogSegment> segmentOf(NavigableMap<Long, LogSegment> segments, long offset) {
        return segments.headMap(offset, true).descendingMap().values().stream()
                .filter(segment -> has(segment, offset))
                .findFirst();
    }

    private static boolean has(LogSegment segment, long offset) {
        return segment.fromOffset() <= offset && offset <= segment.lastOffset();
    }
}
