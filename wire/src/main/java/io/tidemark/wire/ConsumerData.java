package io.tidemark.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A member of a consumer group. */
@ResourceKind("KafkaConsumer")
public record ConsumerData(
        Metadata metadata,
        String clusterId,
        String consumerGroupId,
        @Nullable String consumerId,
        @Nullable String instanceId,
        @Nullable String clientId,
        String host,
        List<Assignment> assignments)
        implements Resource {
    /** A partition that is assigned to the member. */
    public record Assignment(
            String topicName, @PartitionNumber int partitionId) {}
}
