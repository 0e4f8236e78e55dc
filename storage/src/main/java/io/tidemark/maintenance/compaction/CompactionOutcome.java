package io.tidemark.maintenance.compaction;

import io.tidemark.layout.PartitionHead;
import java.time.Instant;
import java.util.Optional;

/** Result of {@link LogCompactor#run}, which compacts one partition if needed. */
public sealed interface CompactionOutcome {

    /**
     * The partition does not need a compaction now.
     *
     * @param next when to check again; empty if only new appends can make a compaction necessary
     */
    record NotDue(Optional<Instant> next) implements CompactionOutcome {}

    /**
     * Compaction has finished.
     *
     * @param head the partition head after the compaction
     * @param more whether segments remain for a later compaction, for example because of a memory limit
     */
    record Completed(PartitionHead head, boolean more) implements CompactionOutcome {}

    /** The topic's table has not copied the next segments yet. */
    record Held() implements CompactionOutcome {}

    /** Compaction stopped at the time limit. The next maintenance run resumes it. */
    record TimeLimitReached() implements CompactionOutcome {}

    /** Compaction stopped because another process changed or deleted its segments. The next maintenance run retries. */
    record Overtaken(String reason) implements CompactionOutcome {}
}
