package io.tidemark.topic;

/**
 * The topic name and partition number from a client's request. The number is not checked yet: it can be negative or too
 * large. For such a number, the result is UNKNOWN_TOPIC_OR_PARTITION.
 */
public record TopicPartition(TopicName topic, int partition) {
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
