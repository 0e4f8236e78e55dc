package io.tidemark.wire;

/** A queue in a list. */
@ResourceKind("KafkaQueueName")
public record QueueNameData(Metadata metadata, String clusterId, String topicName, String groupId)
        implements Resource {}
