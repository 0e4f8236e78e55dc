package io.tidemark.range;

import io.tidemark.layout.LogSegment;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Counts the matches of one partition for one page of a histogram. It goes along the offsets while the budget lasts, and
 * takes bounds for the rest from the items. Used once, by one thread.
 */
final class PartitionCounter {
    private static final int MAX_RANGES_PER_STEP = 128;

    /** The partitions that are counted together read this much at once. */
    private static final int STEP_BYTES = 8 << 20;

    /** A higher ratio counts as this one, because each step that is on its way needs a thread. */
    private static final int MAX_COMPRESSION_RATIO = 4;

    /** A larger record fits no page of the HTTP API, and is not searched there either. */
    private static final int MAX_SEARCHED_RECORD_BYTES = 6 << 20;

    private final RangeQuery query;
    private final RecordMatcher matcher;
    private final int maxRecordBytes;
    private final ReadBudget budget;
    private final long stepBytes;
    private final BucketCounts counted;
    private final BucketCounts rest;
    private final EarlyDownloads downloads;
    private final Executor executor;
    private final boolean overlaps;
    private final long maxStepsAhead;

    /** The steps whose bytes are on their way. The budget has already paid for them. */
    private final Queue<List<UnreadRange>> started = new ArrayDeque<>();

    private List<UnreadRange> listed = new ArrayList<>();
    private long unreadListedBytes;
    private Uncompared uncompared = Uncompared.NONE;

    /** Below this offset, each match is in {@link #counted}. */
    private long next;

    private Duty duty;

    /** What a page does with a partition. */
    enum Duty {
        /** Counts at least one record or range, even without a budget. So each page advances. */
        ADVANCE,
        COUNT,
        /** Reads no batches, and leaves the cursor where it is. */
        ESTIMATE
    }

    /**
     * What a page has found in a partition.
     *
     * @param counted the records that the cursor has passed
     * @param rest the bounds for the other records
     */
    record Result(PartitionCursor cursor, BucketCounts counted, BucketCounts rest, Uncompared uncompared) {}

    /** @param sharing how many partitions are counted together */
    PartitionCounter(
            RangeQuery query,
            BucketCounts buckets,
            ReadBudget budget,
            int sharing,
            Duty duty,
            TopicSnapshots snapshots) {
        this.query = query;
        this.maxRecordBytes = query.testsContent() ? MAX_SEARCHED_RECORD_BYTES : LogStretch.ONLY_TIMESTAMPS_BYTES;
        this.matcher = new RecordMatcher(query, maxRecordBytes);
        this.budget = budget;
        this.downloads = snapshots.downloads();
        this.executor = snapshots.executor();
        this.overlaps = query.testsContent() && downloads.freeBytes() > 0;
        long shareBytes = Math.max(LogSegment.BLOCK_SIZE_BYTES, STEP_BYTES / sharing);
        this.stepBytes = overlaps ? Math.min(shareBytes, EarlyDownloads.LARGE_GET_BYTES) : shareBytes;
        this.maxStepsAhead = 2 * shareBytes / stepBytes;
        this.counted = buckets.emptyCopy();
        this.rest = buckets.emptyCopy();
        this.duty = duty;
    }

    /** @param estimating limits the reading of items, which goes on when the budget for counting is used up */
    Result count(PartitionSnapshot snapshot, PartitionCursor cursor, ReadBudget estimating, KeySearch keys) {
        cursor.checked(snapshot);
        Offsets offsets = Offsets.forward(cursor.next(), cursor.end())
                .within(
                        snapshot.logStartOffset(),
                        LogStretch.endOf(snapshot, query.selection().isolation()));
        next = offsets.from();
        boolean mustAdvance = duty == Duty.ADVANCE;
        long reached = UnreadRange.visitAll(
                left -> keys.open(snapshot, left, Long.MAX_VALUE),
                offsets,
                counted.times(),
                offset -> (mustAdvance && offset == offsets.from()) || !estimating.isUsedUp(),
                this::add);
        endStep();
        finishStarted(0);
        rest.addPossible(0, Long.MAX_VALUE, snapshot.head().offsets().dropped().keptBetween(reached, offsets.end()));
        return new Result(
                new PartitionCursor(cursor.partition(), duty == Duty.ESTIMATE ? next : reached, offsets.end(), 0),
                counted,
                rest,
                uncompared);
    }

    private void add(UnreadRange unread) {
        if (!listed.isEmpty() && !listed.get(0).stretch().equals(unread.stretch())) {
            endStep();
        }
        listed.add(unread);
        if (!fitsStoredCount(unread)) {
            unreadListedBytes += unread.range().sizeBytes();
        }
        if (listed.size() == MAX_RANGES_PER_STEP || unreadListedBytes >= stepBytes) {
            endStep();
        }
    }

    /** Counts the listed ranges. A search only starts their download, and counts earlier steps meanwhile. */
    private void endStep() {
        if (listed.isEmpty()) {
            return;
        }
        // The downloads hold stored bytes. So the same memory has room for more steps of compressed segments.
        long storedBytes =
                toRead(listed).stream().mapToLong(BatchByteRange::storedBytes).sum();
        int compressionRatio = Math.clamp(unreadListedBytes / Math.max(1, storedBytes), 1, MAX_COMPRESSION_RATIO);
        finishStarted(maxStepsAhead * compressionRatio - 1);
        while (!started.isEmpty() && downloads.freeBytes() < storedBytes) {
            finishStarted(started.size() - 1);
        }
        if (overlaps && duty != Duty.ESTIMATE && !budget.isSpent(query) && downloads.freeBytes() >= storedBytes) {
            budget.spend(unreadListedBytes);
            downloads.start(BatchByteRange.inObjects(toRead(listed)), 1, executor);
            started.add(listed);
        } else {
            finishStarted(0);
            finish(listed, /* isStarted= */ false);
        }
        listed = new ArrayList<>();
        unreadListedBytes = 0;
    }

    private void finishStarted(long keptSteps) {
        while (started.size() > keptSteps) {
            List<UnreadRange> step = started.remove();
            finish(step, /* isStarted= */ true);
            BatchByteRange.inObjects(toRead(step)).forEach(downloads::drop);
        }
    }

    private List<BatchByteRange> toRead(List<UnreadRange> step) {
        return step.stream()
                .filter(unread -> !fitsStoredCount(unread))
                .map(UnreadRange::range)
                .toList();
    }

    private boolean fitsStoredCount(UnreadRange unread) {
        BatchByteRange range = unread.range();
        return !query.testsContent()
                && counted.isInOneBucket(range.minTimestampMs(), range.maxRecordTimestampMs())
                && unread.stretch().showsAllOf(range, query.selection().isolation());
    }

    private void finish(List<UnreadRange> step, boolean isStarted) {
        if (duty != Duty.ESTIMATE) {
            read(step, isStarted);
        }
        for (UnreadRange unread : step) {
            BatchByteRange range = unread.range();
            Offsets left =
                    unread.stretch().offsets().within(Math.max(next, range.baseOffset()), range.lastOffset() + 1);
            long offsetsLeft = left.end() - left.from();
            if (fitsStoredCount(unread)) {
                (offsetsLeft > 0 ? rest : counted).add(range.minTimestampMs(), range.maxRecordCount());
            } else if (offsetsLeft > 0) {
                rest.addPossible(
                        range.minTimestampMs(),
                        range.maxRecordTimestampMs(),
                        Math.min(offsetsLeft, range.maxRecordCount()));
            }
        }
    }

    private void read(List<UnreadRange> step, boolean isStarted) {
        LogStretch stretch = step.get(0).stretch();
        List<BatchByteRange> ranges = toRead(step);
        if (!ranges.isEmpty()
                && duty == Duty.COUNT
                && (isStarted ? budget.mustStopTesting(query) : budget.isSpent(query))) {
            duty = Duty.ESTIMATE;
            return;
        }
        long bytes = BatchLoader.sizeBytes(ranges);
        budget.spend(isStarted ? 0 : bytes);
        budget.reportSearched(bytes);
        // Ranges that need no request are read one by one, so that no large copy is made of them.
        boolean isOneByOne = isStarted && !downloads.mustRequest(BatchByteRange.inObjects(ranges));
        for (List<BatchByteRange> part :
                isOneByOne ? ranges.stream().map(List::of).toList() : List.of(ranges)) {
            if (!stretch.visit(
                    part, stretch.offsets(), query.selection().isolation(), maxRecordBytes, this::countRecord)) {
                return;
            }
        }
        next = Math.min(stretch.offsets().end(), step.getLast().range().lastOffset() + 1);
        duty = Duty.COUNT;
    }

    private boolean countRecord(StoredBatch batch, StoredRecord record, boolean isTooLarge) {
        if (duty == Duty.COUNT && budget.mustStopTesting(query)) {
            duty = Duty.ESTIMATE;
            return false;
        }
        Verdict verdict = matcher.test(batch, record, isTooLarge);
        if (verdict == Verdict.YES) {
            counted.add(record.timestampMs(), 1);
        } else if (verdict == Verdict.UNKNOWN && counted.times().contains(record.timestampMs())) {
            counted.addPossible(record.timestampMs(), record.timestampMs(), 1);
        } else if (verdict == Verdict.UNCOMPARED && counted.times().contains(record.timestampMs())) {
            uncompared = matcher.add(uncompared, record);
        }
        next = record.offset() + 1;
        duty = Duty.COUNT;
        return true;
    }
}
