package io.tidemark.log;

import java.util.Optional;

/**
 * The offset that a search has found in one partition.
 *
 * @param offset empty if no record matches. Kafka's protocol uses -1 for this.
 * @param timestampMs the timestamp of the record; -1 if the record has no timestamp. Empty for most special offsets,
 *     such as the latest offset, unless the request asks for timestamps.
 * @param leaderEpoch empty if no record matches
 */
public record OffsetLookupResult(Optional<Long> offset, Optional<Long> timestampMs, Optional<Integer> leaderEpoch) {
    public static final OffsetLookupResult NO_MATCH =
            new OffsetLookupResult(Optional.empty(), Optional.empty(), Optional.empty());
}
