package io.tidemark.maintenance.compaction;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.PartitionHead;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Where the compaction of a partition starts, or resumes after it ran out of time.
 *
 * @param scanEnd the first phase of compaction reads the record keys below this offset
 * @param next the second phase rewrites the segments from this offset on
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
     * <p>Never raise {@code scanEnd} when resuming. A longer scan can show that records in already rewritten segments
     * are outdated. Those records would stay, because later compactions do not repeat the scan.
     *
     * @param cursor the saved progress; ignored if stale
     */
    static CompactionStartPoint of(CompactionInput task, UncompactedRange range, Optional<CompactionCursor> cursor) {
        PartitionHead.Offsets offsets = task.head().offsets();
        boolean isContinued = cursor.filter(found -> found.cleaned() == offsets.cleaned())
                // ignore the saved progress if all offsets that it covers were deleted since, such as by retention
                .filter(found -> found.scanEnd() > offsets.low())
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
     * <p>A resumed compaction gets three quarters. It should read all keys of the interrupted run again, even if
     * reading is slower this time.
     */
    Instant scanDeadline(Instant now, Instant end) {
        Duration quarter = Duration.between(now, end).dividedBy(4);
        return now.plus(quarter.multipliedBy(isContinued ? 3 : 2));
    }
}
