package io.tidemark.queue;

import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;

/** Names one partition of a queue. With the id of the topic, it never means a later topic of the same name. */
public record QueuePartition(QueueName queue, PartitionId id) {
    public int number() {
        return id.partition();
    }

    TopicPartition topicPartition() {
        return new TopicPartition(queue.topic(), number());
    }
}
