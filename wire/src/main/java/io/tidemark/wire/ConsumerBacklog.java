package io.tidemark.wire;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A group's lag in each partition of its topics, including the partitions without a committed offset. */
@ResourceKind("KafkaConsumerBacklog")
public record ConsumerBacklog(ListMetadata metadata, List<ConsumerBacklog.Partition> data)
        implements ResourceList<ConsumerBacklog.Partition> {
    /**
     * A {@code ConsumerLag}. Without a committed offset, there is no such resource, so {@code kind} and
     * {@code metadata} are absent.
     *
     * @param currentOffset Null if no offset has been committed. Every record then counts as lag.
     */
    public record Partition(
            @Schema("const: KafkaConsumerLag") Optional<String> kind,
            Optional<Metadata> metadata,
            String clusterId,
            String consumerGroupId,
            String topicName,
            @PartitionNumber int partitionId,
            @Nullable Long currentOffset,
            @Offset long logEndOffset,
            @Range(min = 0) long lag,
            @Nullable String consumerId,
            @Nullable String instanceId,
            @Nullable String clientId) {
        public static Partition of(ConsumerLag lag, boolean hasCommit) {
            return new Partition(
                    hasCommit ? Optional.of(lag.kind()) : Optional.empty(),
                    hasCommit ? Optional.of(lag.metadata()) : Optional.empty(),
                    lag.clusterId(),
                    lag.consumerGroupId(),
                    lag.topicName(),
                    lag.partitionId(),
                    hasCommit ? lag.currentOffset() : null,
                    lag.logEndOffset(),
                    lag.lag(),
                    lag.consumerId(),
                    lag.instanceId(),
                    lag.clientId());
        }
    }
}
