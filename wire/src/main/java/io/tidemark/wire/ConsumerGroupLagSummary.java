package io.tidemark.wire;

import org.jspecify.annotations.Nullable;

/**
 * A group's total lag, and the partition with the largest lag.
 *
 * @param maxLagConsumer The member that the partition is assigned to.
 */
@ResourceKind("KafkaConsumerGroupLagSummary")
public record ConsumerGroupLagSummary(
        Metadata metadata,
        String clusterId,
        String consumerGroupId,
        @Nullable String maxLagTopicName,
        @Nullable Integer maxLagPartitionId,
        @Range(min = 0) long maxLag,
        @Range(min = 0) long totalLag,
        @Nullable Related maxLagConsumer,
        @Nullable Related maxLagPartition,
        @Nullable String maxLagConsumerId,
        @Nullable String maxLagInstanceId,
        @Nullable String maxLagClientId)
        implements Resource {}
