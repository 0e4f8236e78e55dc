package io.tidemark.sweep;

import java.util.List;

/**
 * Result of one cleanup of deleted topics.
 *
 * @param entries number of topics whose cleanup request was handled
 * @param itemsRemoved number of items that were deleted
 * @param failures topics whose cleanup has failed; the next run tries them again
 */
public record TopicPurgeResult(int entries, long itemsRemoved, List<Failure> failures) {
    /**
     * Failure to remove the remaining items of one deleted topic.
     *
     * @param entry sort key of the stored cleanup request, which contains the topic id
     */
    public record Failure(String entry, RuntimeException cause) {}

    public TopicPurgeResult {
        failures = List.copyOf(failures);
    }
}
