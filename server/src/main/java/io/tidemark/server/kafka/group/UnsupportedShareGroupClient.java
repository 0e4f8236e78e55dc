package io.tidemark.server.kafka.group;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.util.PartitionMetadataClient;

/** Stub of a client that Kafka's coordinator needs only for the lag of share groups. Here the queues know that. */
final class UnsupportedShareGroupClient implements PartitionMetadataClient {
    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(Set<TopicPartition> partitions) {
        throw new UnsupportedOperationException("the lag of a share group comes from its queues");
    }

    @Override
    public void close() {
        // There is nothing to close.
    }
}
