package io.tidemark.topic;

/** One partition of a subscribed topic. Each subscription has one cursor for each partition of its topic. */
public record SubscriptionAndPartition(PartitionId partition, SubscriptionName subscription) {
    /**
     * Reads the parts that one process has sent to another.
     *
     * @throws IllegalArgumentException if a part is not valid
     */
    public static SubscriptionAndPartition parse(String topicId, String partition, String subscription) {
        return new SubscriptionAndPartition(
                new PartitionId(TopicId.parse(topicId), Integer.parseInt(partition)),
                new SubscriptionName(subscription));
    }

    @Override
    public String toString() {
        return partition + " " + subscription;
    }
}
