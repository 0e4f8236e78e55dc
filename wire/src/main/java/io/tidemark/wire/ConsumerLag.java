package io.tidemark.wire;

import org.jspecify.annotations.Nullable;

/**
 * A group's lag in a partition for which it has committed an offset. The three ids identify the member that the
 * partition is assigned to, if there is one.
 */
@ResourceKind("KafkaConsumerLag")
public record ConsumerLag(
        Metadata metadata,
        String clusterId,
        String consumerGroupId,
        String topicName,
        @PartitionNumber int partitionId,
        @Offset long currentOffset,
        @Offset long logEndOffset,
        @Range(min = 0) long lag,
        @Nullable String consumerId,
        @Nullable String instanceId,
        @Nullable String clientId)
        implements Resource {}
