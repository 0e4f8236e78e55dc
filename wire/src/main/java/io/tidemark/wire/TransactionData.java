package io.tidemark.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a transactional id.
 *
 * @param startTimestamp The start time of the open transaction, or null if none is open.
 * @param partitions The partitions of the open transaction.
 */
@ResourceKind("KafkaTransaction")
public record TransactionData(
        Metadata metadata,
        String clusterId,
        String transactionalId,
        @Ref("TransactionState") String state,
        @Range(min = 0) long producerId,
        @Range(min = 0, max = Short.MAX_VALUE) int producerEpoch,
        @Range(min = 1, max = 900_000) int transactionTimeoutMs,
        @Nullable Long startTimestamp,
        List<Partition> partitions)
        implements Resource {
    /** A partition of a topic. */
    public record Partition(
            String topicName, @PartitionNumber int partitionId) {}
}
