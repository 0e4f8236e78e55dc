package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Moves a subscription or a queue. Specify either {@code timestamp}, or both {@code partition_id} and {@code offset}.
 *
 * @param timestamp An RFC 3339 time or epoch milliseconds. Every partition continues with its first record at or after
 *     this time.
 * @param forwardOnly Only with {@code offset}. If true, a partition that has already delivered the record at this
 *     offset is not moved.
 * @param validateOnly Only with {@code timestamp}. If true, the response contains {@code moves}, but nothing is moved.
 * @param allow A seek to a time that would skip unprocessed records fails with CONSENT_NEEDED unless this list contains
 *     {@code skip_records}.
 */
@Schema(name = "SubscriptionSeek")
public record Seek(
        Optional<String> timestamp,
        @Range(min = 0) Optional<Integer> partitionId,
        @Range(min = 0) Optional<Long> offset,
        @OmitEmpty boolean forwardOnly,
        Optional<Boolean> validateOnly,
        @OmitEmpty @MaxItems(4) List<RiskyChange> allow)
        implements Request {
    /**
     * Always sends {@code validate_only}, so that an API that is too old to ask for a confirmation rejects the seek.
     */
    public static Seek toTime(String timestamp, boolean validateOnly, List<RiskyChange> allow) {
        return new Seek(
                Optional.of(timestamp),
                Optional.empty(),
                Optional.empty(),
                /* forwardOnly= */ false,
                Optional.of(validateOnly),
                allow);
    }
}
