package io.tidemark.compaction;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.PartitionHead;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Where the compaction of a partition starts, or resumes after it ran out of time.
 *
 * @param scanEnd compaction looks for the newest record of each key only below this offset
 * @param next first offset that is still to be compacted
 * @param openProducers ids of the producers with an open transaction at {@code next}
 * @param isContinued whether an unfinished compaction is resumed
 */
record CompactionStartPoint(long scanEnd, long next, Set<Long> openProducers, boolean isContinued) {
    /**
     * Returns where to resume an unfinished compaction, or else where to start a new one.
     *
     * <p>Compaction has two phases. First it finds the newest record of each key below {@link #scanEnd}. Then it
     * rewrites the segments one by one, without the older records.
     *
     * <p>Never raise {@code scanEnd} when resuming. A longer scan can find that more records are outdated. Some of them
     * may be in segments that are already rewritten, and would stay there.
     *
     * @param cursor the saved progress; ignored if stale
     */
    static CompactionStartPoint of(CompactionInput task, UncompactedRange range, Optional<CompactionCursor> cursor) {
        PartitionHead.Offsets offsets = task.head().offsets();
        boolean isContinued = cursor.filter(found -> found.cleaned() == offsets.cleaned())
                // ignore the saved progress if all offsets that it covers were deleted since, such as by retention
                .filter(found -> found.scanEnd() > range.from())
                .isPresent();
        if (!isContinued) {
            return new CompactionStartPoint(range.to(), offsets.low(), Set.of(), false);
        }
        CompactionCursor found = cursor.get();
        return new CompactionStartPoint(
                Math.min(range.to(), found.scanEnd()), Math.max(offsets.low(), found.next()), found.producers(), true);
    }

    /**
     * Returns the deadline for the first phase of compaction, which collects the record keys. This phase gets half of
     * the remaining time; the rest is for rewriting segments.
     *
     * <p>A resumed compaction gets three quarters. The keys are not saved, so it must read them all again. The extra
     * time helps if reading is slower than in the interrupted run.
     */
    Instant scanDeadline(Instant now, Instant end) {
        Duration quarter = Duration.between(now, end).dividedBy(4);
        return now.plus(quarter.multipliedBy(isContinued ? 3 : 2));
    }
}
