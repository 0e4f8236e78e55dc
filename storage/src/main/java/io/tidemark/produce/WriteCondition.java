package io.tidemark.produce;

import io.tidemark.topic.TopicId;
import java.util.Map;
import java.util.Optional;

/**
 * The condition of a write: its partition has no record at or after an offset. Markers and aborted records never count.
 *
 * @param endOffsets the offset for each partition to which the write may go
 * @param endOffset in place of {@code endOffsets}: the offset for whichever partition the write goes to
 * @param topicId the topic in which the writer has seen these offsets
 */
public record WriteCondition(
        Scope scope, Map<Integer, Long> endOffsets, Optional<Long> endOffset, Optional<TopicId> topicId) {
    /** Which records count. */
    public enum Scope {
        PARTITION,
        /** Only those with a key of the write. Keys are compared as stored bytes. */
        KEY
    }

    public WriteCondition {
        endOffsets = Map.copyOf(endOffsets);
        if (endOffsets.isEmpty() == endOffset.isEmpty()) {
            throw new IllegalArgumentException("a condition has either one offset or one for each partition");
        }
    }

    Optional<Long> offsetOf(int partition) {
        return endOffset.or(() -> Optional.ofNullable(endOffsets.get(partition)));
    }
}
