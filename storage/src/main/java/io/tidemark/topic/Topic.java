package io.tidemark.topic;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A topic with its configs.
 *
 * @param partitionCount number of partitions, at least 1
 * @param createdAt when the topic was created, with millisecond precision
 * @param deleting true if the deletion has started. Then clients cannot use the topic any more, and cannot create a new
 *     topic with the same name yet.
 * @param requestedReplicas the replication factor that a client has chosen, if any; see {@link #replicationFactor}
 * @param hasGrown whether partitions were added, so that a key may have moved. Releases before 0.7.0 do not note that.
 */
public record Topic(
        TopicName name,
        TopicId id,
        int partitionCount,
        TopicConfig config,
        Instant createdAt,
        boolean deleting,
        Optional<Integer> requestedReplicas,
        boolean hasGrown) {
    /** A higher replication factor is reported as this one. Each replica makes Kafka's Metadata response larger. */
    public static final int MAX_REPLICATION_FACTOR = 16;

    public Topic {
        if (partitionCount < 1) {
            throw new IllegalArgumentException("a topic cannot have " + partitionCount + " partitions");
        }
    }

    /** Creates a topic that has only its first partitions. */
    public Topic(
            TopicName name,
            TopicId id,
            int partitionCount,
            TopicConfig config,
            Instant createdAt,
            boolean deleting,
            Optional<Integer> requestedReplicas) {
        this(name, id, partitionCount, config, createdAt, deleting, requestedReplicas, /* hasGrown= */ false);
    }

    public Topic withConfig(TopicConfig changed) {
        return new Topic(name, id, partitionCount, changed, createdAt, deleting, requestedReplicas, hasGrown);
    }

    public Topic withPartitions(int count) {
        return new Topic(
                name, id, count, config, createdAt, deleting, requestedReplicas, hasGrown || count > partitionCount);
    }

    /**
     * Returns the replication factor that clients see. It has no effect, because the stores replicate all data. But a
     * tool that reads back another factor than it has asked for may delete the topic to create it again.
     *
     * <p>If no client has chosen a factor, it is {@code min.insync.replicas}, so that the topic shows as healthy.
     */
    public int replicationFactor() {
        return Math.min(requestedReplicas.orElseGet(config::minInSyncReplicas), MAX_REPLICATION_FACTOR);
    }

    /** Returns whether the topic has a partition with this number. Returns false for negative numbers. */
    public boolean hasPartition(int partition) {
        return partition >= 0 && partition < partitionCount;
    }

    /**
     * Returns the id of the partition with this number.
     *
     * @throws IllegalArgumentException if the topic has no partition with this number
     */
    public PartitionId partition(int partition) {
        if (!hasPartition(partition)) {
            throw new IllegalArgumentException("topic " + name + " has no partition " + partition);
        }
        return new PartitionId(id, partition);
    }

    /** Returns the ids of all partitions, in their order. */
    public List<PartitionId> partitions() {
        return IntStream.range(0, partitionCount).mapToObj(this::partition).toList();
    }

    /** Returns all partitions as a request names them, in their order. */
    public List<TopicPartition> namedPartitions() {
        return IntStream.range(0, partitionCount)
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
    }
}
