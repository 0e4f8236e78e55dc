package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Acknowledges records without receiving new ones.
 *
 * @param acknowledgements They can refer to at most 20 different locks. A null is rejected like a missing field.
 * @param lockMs The duration of renewed locks. The default is the group's {@code share.record.lock.duration.ms}.
 */
public record AcknowledgementBatch(
        @MaxItems(500) @Schema("type: [array, 'null']") List<AcknowledgementData> acknowledgements,

        @Range(min = 1_000, max = 3_600_000) @Schema("format: null")
        Optional<Long> lockMs)
        implements Request {}
