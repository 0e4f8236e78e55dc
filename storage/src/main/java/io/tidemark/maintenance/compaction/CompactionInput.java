package io.tidemark.maintenance.compaction;

import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import java.time.Instant;

/**
 * Input of {@link LogCompactor#run}: the partition to compact.
 *
 * @param topic the partition's topic, read from the store in this maintenance run and not from a cache
 * @param head the partition's head, as last read or written in this maintenance run
 * @param now when the maintenance run started
 * @param end after this time, the compaction starts no new work
 */
public record CompactionInput(Topic topic, PartitionId partition, PartitionHead head, Instant now, Instant end) {
    TopicConfig config() {
        return topic.config();
    }

    /** Returns the first offset that is not compacted yet. */
    long dirtyFrom() {
        return Math.max(head.offsets().cleaned(), head.offsets().low());
    }

    /**
     * Returns the offset at which compaction must stop. Compaction works only on segments, not on pages or the tail. So
     * it stops after the last segment, or at the last stable offset if that is lower.
     */
    long compactableTo() {
        return Math.min(head.offsets().merged(), head.lastStableOffset());
    }
}
