package io.tidemark.compaction;

import io.tidemark.layout.PartitionHead;
import java.time.Instant;
import java.util.Optional;

/** Result of {@link LogCompaction#run}, which compacts one partition if this is due. */
public sealed interface CompactionOutcome {

    /**
     * The partition does not need a compaction now.
     *
     * @param next when the partition may need a compaction even if no client appends; empty if this cannot happen
     */
    record NotDue(Optional<Instant> next) implements CompactionOutcome {}

    /**
     * The compaction pass is complete.
     *
     * @param head the head of the partition after the pass
     * @param more whether some segments are still not compacted. Either the pass had no time or memory for them, or
     *     {@code min.compaction.lag.ms} has not passed for them yet.
     */
    record Passed(PartitionHead head, boolean more) implements CompactionOutcome {}

    /**
     * The maintenance run reached its time limit during the compaction pass. The next maintenance run continues the
     * pass.
     */
    record Unfinished() implements CompactionOutcome {}

    /**
     * The compaction pass has stopped, because another process has changed or deleted the same segments. The next
     * maintenance run tries again.
     */
    record Overtaken(String reason) implements CompactionOutcome {}
}
