package io.tidemark.compaction;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.PartitionHead;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The offsets at which the compaction of a partition starts or resumes. One compaction can take several maintenance
 * runs.
 *
 * @param mapTo compaction collects the record keys below this offset
 * @param next offset at which the removal of outdated records continues
 * @param openProducers ids of the producers whose transaction is open at the offset {@code next}
 * @param isContinued whether an earlier maintenance run started this compaction
 */
record CompactionStartPoint(long mapTo, long next, Set<Long> openProducers, boolean isContinued) {
    /**
     * Returns where to resume an unfinished compaction, or else where to start a new one.
     *
     * <p>A resumed compaction must not raise {@link #mapTo}. Otherwise it would find newer records, but leave their old
     * versions in the segments that it has already rewritten.
     *
     * @param cursor the saved progress; ignored if another compaction has completed since it was saved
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
     * Returns the deadline for reading record keys into the key map. The time after the deadline is for rewriting
     * segments.
     *
     * <p>A new compaction gets 50% of the remaining time. A resumed compaction gets 75%, because it must read all its
     * earlier keys again.
     */
    Instant mapUntil(Instant now, Instant end) {
        Duration quarter = Duration.between(now, end).dividedBy(4);
        return now.plus(quarter.multipliedBy(isContinued ? 3 : 2));
    }
}
