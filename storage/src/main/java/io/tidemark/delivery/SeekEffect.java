package io.tidemark.delivery;

import io.tidemark.topic.DroppedOffsets;
import java.util.Optional;

/**
 * What a seek does to a group, a subscription or a queue in one partition. The counts are offsets.
 *
 * @param previous empty if a group has no commit there
 * @param skipped what waits now, and will never be delivered
 */
public record SeekEffect(int partition, Optional<Long> previous, long offset, long skipped, long readAgain) {
    /** Returns the effect on a reader that would go on at {@code next}, and has at most {@code lag} offsets left. */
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
