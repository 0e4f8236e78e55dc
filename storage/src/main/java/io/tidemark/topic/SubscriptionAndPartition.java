package io.tidemark.topic;

/** One partition of a subscribed topic. Each subscription has one cursor for each partition of its topic. */
public record SubscriptionAndPartition(PartitionId partition, SubscriptionName subscription) {
    @Override
    public String toString() {
        return partition + " " + subscription;
    }
}
