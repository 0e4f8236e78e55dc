package io.tidemark.layout;

import io.tidemark.store.ItemRangeQuery;
import java.time.Instant;

/**
 * The items with which releases before 0.11.0 restart a delivery. This release writes none, and deletes those that are due.
 *
 * <p>The item has the partition key {@code W} and the sort key {@code <time>#<topic id>#<partition>#<subscription>}.
 */
public final class DeliveryRetryTimer {
    private DeliveryRetryTimer() {}

    /** Returns the query for the retry timers that fire at or before {@code now}, oldest first. */
    public static ItemRangeQuery due(Instant now, int limit) {
        return ItemRangeQuery.ascending("W", "!", PartitionItemKeys.sortable(now.toEpochMilli()) + "~", limit);
    }
}
