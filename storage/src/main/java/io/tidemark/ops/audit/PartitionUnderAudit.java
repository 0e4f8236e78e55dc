package io.tidemark.ops.audit;

import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.Map;

/**
 * The partition that an audit is checking.
 *
 * @param head the head of the partition, as it was when the check started
 * @param deep if true, reads and checks every batch; if false, only checks that the objects of the batches exist
 * @param objectSizes the sizes of some objects, by key
 */
record PartitionUnderAudit(
        Topic topic, PartitionId id, PartitionHead head, boolean deep, Map<String, Long> objectSizes) {
    String name() {
        return topic.name() + "-" + id.partition();
    }

    PartitionHead.Offsets offsets() {
        return head.offsets();
    }

    /**
     * Returns whether offsets may be missing between the batches of this partition. This is normal after a compaction,
     * because it removes records.
     */
    boolean mayHaveGaps() {
        return topic.config().isCompacted() || offsets().cleaned() != 0;
    }
}
