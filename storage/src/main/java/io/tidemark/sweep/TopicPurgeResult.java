package io.tidemark.sweep;

import java.util.List;

/**
 * Result of removing the remaining items of deleted topics.
 *
 * @param entries number of topics that were processed
 * @param itemsRemoved number of items that were deleted
 * @param failures topics whose cleanup has failed; the next maintenance run retries them
 */
public record TopicPurgeResult(int entries, long itemsRemoved, List<PurgeFailure> failures) {
    /**
     * Failure to remove the remaining items of one deleted topic.
     *
     * @param entry sort key of the topic's {@code PendingTopicPurge} item; contains the topic id
     */
    public record PurgeFailure(String entry, RuntimeException cause) {}

    public TopicPurgeResult {
        failures = List.copyOf(failures);
    }
}
