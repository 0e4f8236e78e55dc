package io.tidemark.api.delivery;

import java.util.List;

/**
 * Settings for subscriptions on AWS. A subscription sends the records of a topic to a user's Lambda function.
 *
 * @param allowed the ARNs of the functions that subscriptions may call, without a version or an alias
 * @param maxPartitions limit on the total number of subscribed partitions. For example, two subscriptions to a topic
 *     with 3 partitions count as 6.
 * @param deliverFunction the name and alias of Tidemark's own Lambda function that sends the records; empty if the
 *     deployment has none
 * @param clusterId the id of the cluster; the user's function gets it in the event field {@code bootstrapServers}
 */
public record DeliverySettings(List<String> allowed, int maxPartitions, String deliverFunction, String clusterId) {
    public static final int DEFAULT_MAX_PARTITIONS = 100;

    public DeliverySettings {
        allowed = List.copyOf(allowed);
    }
}
