package io.tidemark.wire;

/** A queue in a list. */
@Kind("KafkaQueueName")
public record QueueNameData(Metadata metadata, String clusterId, String topicName, String groupId)
        implements Resource {}
