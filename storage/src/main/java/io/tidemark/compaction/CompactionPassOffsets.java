package io.tidemark.compaction;

import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.PartitionHead;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The offsets at which a maintenance run starts a compaction pass, or continues the pass of an earlier run. Does no
 * I/O.
 *
 * @param mapTo the run reads the record keys below this offset
 * @param next the run removes outdated records from this offset on. In a continued pass, earlier runs have already
 *     handled the records below it.
 * @param openProducers ids of the producers whose transaction is open at the offset {@code next}
 * @param isContinued whether an earlier run has started the pass
 */
record CompactionPassOffsets(long mapTo, long next, Set<Long> openProducers, boolean isContinued) {
    /**
     * Returns where to continue the unfinished pass of an earlier run. If no pass is unfinished, returns where to start
     * a new pass.
     *
     * <p>A continued pass must not read keys beyond the offset where the earlier run stopped reading. The segments that
     * are already rewritten may still contain older records with those keys.
     *
     * @param cursor the saved progress of the earlier run; ignored if another pass was completed since then
     */
    static CompactionPassOffsets of(CompactionInput task, UncompactedRange range, Optional<CompactionCursor> cursor) {
        PartitionHead.Offsets offsets = task.head().offsets();
        boolean isContinued = cursor.filter(found -> found.cleaned() == offsets.cleaned())
                // if retention has deleted all records that the unfinished pass had to compact, start a new pass
                .filter(found -> found.mappedTo() > range.from())
                .isPresent();
        if (!isContinued) {
            return new CompactionPassOffsets(range.to(), offsets.low(), Set.of(), false);
        }
        CompactionCursor found = cursor.get();
        return new CompactionPassOffsets(
                Math.min(range.to(), found.mappedTo()), Math.max(offsets.low(), found.next()), found.producers(), true);
    }

    /**
     * Returns the deadline for reading record keys, which leaves time to rewrite the segments. A new compaction pass
     * gets half of the remaining time. A continued pass gets three quarters, because it must read the keys of the
     * earlier maintenance run again.
     */
    Instant mapUntil(Instant now, Instant end) {
        Duration quarter = Duration.between(now, end).dividedBy(4);
        return now.plus(quarter.multipliedBy(isContinued ? 3 : 2));
    }
}
