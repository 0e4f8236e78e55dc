package io.tidemark.wire;

/** The result of a lookup in one partition. As in Kafka, -1 means that there is no such offset, timestamp or epoch. */
@ResourceKind("KafkaPartitionOffset")
public record PartitionOffset(
        String topicName,
        @PartitionNumber int partitionId,
        @Range(min = -1) long offset,
        @Range(min = -1) long timestamp,
        @Range(min = -1) int leaderEpoch)
        implements Resource {}
