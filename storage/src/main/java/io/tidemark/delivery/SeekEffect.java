package io.tidemark.delivery;

import io.tidemark.topic.DroppedOffsets;
import java.util.Optional;

/**
 * The effect of a seek on one partition of a consumer group, a subscription or a queue. The counts are numbers of
 * offsets, not of records.
 *
 * @param previous the position before the seek; empty if a consumer group has no committed offset in this partition
 * @param skipped how many offsets are waiting for delivery now, and will never be delivered after the seek
 */
public record SeekEffect(int partition, Optional<Long> previous, long offset, long skipped, long readAgain) {
    /** Returns the effect on a reader that would resume at {@code next}, and has at most {@code lag} offsets left. */
    public static SeekEffect of(
            int partition, Optional<Long> previous, long next, long lag, long offset, DroppedOffsets gaps) {
        return new SeekEffect(
                partition,
                previous,
                offset,
                Math.min(lag, gaps.keptBetween(next, offset)),
                gaps.keptBetween(offset, next));
    }
}
