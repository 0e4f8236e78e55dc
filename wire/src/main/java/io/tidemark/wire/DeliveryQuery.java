package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Receives records from a queue, and can acknowledge earlier ones in the same request.
 *
 * @param acknowledgements They can refer to at most 20 different locks.
 * @param lockMs The duration of new and renewed locks. The default is the group's
 *     {@code share.record.lock.duration.ms}.
 * @param limit The maximum number of records to receive. The default is 10.
 * @param maxWaitMs How long to wait if no records are available. The default is 0. On AWS, the wait occupies one
 *     concurrent Lambda execution, of which a new account has ten.
 */
public record DeliveryQuery(
        @OmitEmpty @MaxItems(500) List<AcknowledgementData> acknowledgements,

        @Range(min = 1_000, max = 3_600_000) @Schema("format: null")
        Optional<Long> lockMs,

        @Range(min = 1, max = 500) Optional<Integer> limit,

        @Range(min = 0, max = 20_000) @Schema("format: null")
        Optional<Long> maxWaitMs,

        Optional<Format> keyFormat,
        Optional<Format> valueFormat)
        implements Request {}
