package io.tidemark.log;

import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Optional;

/** A DeleteRecords request of Kafka (KIP-107) for partitions of one topic. Each partition gets its own result. */
public record DeleteRecordsRequest(TopicName topic, List<PartitionDeletion> partitions) {

    /**
     * @param beforeOffset the new log start offset: all records below it are deleted. If it is empty, all records of
     *     the partition are deleted (Kafka's clients send -1 for this).
     */
    public record PartitionDeletion(int partition, Optional<Long> beforeOffset) {}

    public DeleteRecordsRequest {
        partitions = List.copyOf(partitions);
    }
}
