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
 * @param mapTo end of the offset range to scan for record keys, exclusive
 * @param next first offset that is still to be compacted
 * @param openProducers ids of the producers with an open transaction at {@code next}
 * @param isContinued whether an unfinished compaction is resumed
 */
record CompactionStartPoint(long mapTo, long next, Set<Long> openProducers, boolean isContinued) {
    /**
     * Returns where to resume an unfinished compaction, or else where to start a new one.
     *
     * <p>Compaction first scans the log up to an end offset ({@link #mapTo}), and collects the record keys. Then it
     * rewrites segments without the older records of these keys.
     *
     * <p>Never raise that offset when resuming. Compaction would collect more keys, but would not return to the
     * segments that it has already rewritten. Outdated records with those keys would stay there.
     *
     * @param cursor the saved progress; ignored if stale
     */
    static CompactionStartPoint of(CompactionInput task, UncompactedRange range, Optional<CompactionCursor> cursor) {
        PartitionHead.Offsets offsets = task.head().offsets();
        boolean isContinued = cursor.filter(found -> found.cleaned() == offsets.cleaned())
                // start over if retention has deleted the whole range that was being compacted
                .filter(found -> found.mappedTo() > range.from())
                .isPresent();
        if (!isContinued) {
            return new CompactionStartPoint(range.to(), offsets.low(), Set.of(), false);
        }
        CompactionCursor found = cursor.get();
        return new CompactionStartPoint(
                Math.min(range.to(), found.mappedTo()), Math.max(offsets.low(), found.next()), found.producers(), true);
    }

    /**
     * Returns the deadline for the first phase of compaction, which collects the record keys. This phase gets half of
     * the remaining time; the rest is for rewriting segments. A resumed compaction gets three quarters, because it must
     * collect all keys of the interrupted run again.
     */
    Instant mapUntil(Instant now, Instant end) {
        Duration quarter = Duration.between(now, end).dividedBy(4);
        return now.plus(quarter.multipliedBy(isContinued ? 3 : 2));
    }
}
