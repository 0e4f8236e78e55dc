package io.tidemark.functions.delivery;

import io.tidemark.topic.SubscriptionAndPartition;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON event that starts sending the records of one partition to a subscriber. Tidemark's Lambda function
 * {@code wake} notices new records, and sends this event to Tidemark's function {@code deliver}.
 */
public final class StartDeliveryEvent {
    private static final String TOPIC_ID = "topic_id";
    private static final String PARTITION = "partition_id";
    private static final String SUBSCRIPTION = "subscription";

    private StartDeliveryEvent() {}

    static Map<String, Object> of(SubscriptionAndPartition partition) {
        return Map.of(
                TOPIC_ID, partition.partition().topic().toString(),
                PARTITION, partition.partition().partition(),
                SUBSCRIPTION, partition.subscription().value());
    }

    /**
     * Returns the partition whose records must be delivered; empty if the event names none.
     *
     * <p>An empty event is normal: a schedule sends one every day to keep the function active. Lambda deactivates
     * SnapStart functions that are not invoked.
     */
    public static Optional<SubscriptionAndPartition> read(Map<String, Object> event) {
        if (!event.containsKey(TOPIC_ID)) {
            return Optional.empty();
        }
        return Optional.of(SubscriptionAndPartition.parse(
                String.valueOf(event.get(TOPIC_ID)),
                String.valueOf(event.get(PARTITION)),
                String.valueOf(event.get(SUBSCRIPTION))));
    }
}
