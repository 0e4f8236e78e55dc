package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Adds partitions to a topic.
 *
 * @param partitionsCount The new number of partitions. It must be higher than the current number, and at most 1,000.
 * @param validateOnly If true, the request is validated, but no partition is added.
 * @param allow The risks that the caller accepts. If this list is present, even if it is empty, adding partitions to a
 *     topic with records fails with CONSENT_NEEDED unless the list contains {@code more_partitions}. Without the list,
 *     no confirmation is required.
 */
public record TopicChange(
        @Schema("format: int32") int partitionsCount,
        @OmitEmpty boolean validateOnly,
        @MaxItems(4) Optional<List<RiskyChange>> allow)
        implements Request {}
