package io.tidemark.functions.delivery;

import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicName;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON event that starts sending the records of one partition to a subscriber, or those of a queue to its function. Tidemark's Lambda function
 * {@code wake} notices new records, and sends this event to Tidemark's function {@code deliver}.
 */
public final class StartDeliveryEvent {
    private static final String TOPIC_ID = "topic_id";
    private static final String PARTITION = "partition_id";
    private static final String SUBSCRIPTION = "subscription";

    /** With other names than above, release 0.5.0 takes the event for an empty one. */
    private static final String QUEUE_TOPIC = "queue_topic";

    private static final String QUEUE_GROUP = "queue_group";

    private StartDeliveryEvent() {}

    public static Map<String, Object> of(SubscriptionAndPartition partition) {
        return Map.of(
                TOPIC_ID, partition.partition().topic().toString(),
                PARTITION, partition.partition().partition(),
                SUBSCRIPTION, partition.subscription().value());
    }

    public static Map<String, Object> of(QueueName queue) {
        return Map.of(
                QUEUE_TOPIC, queue.topic().value(), QUEUE_GROUP, queue.group().value());
    }

    /** Returns the queue whose function must be called; empty if the event names none. */
    public static Optional<QueueName> readQueue(Map<String, Object> event) {
        return Optional.ofNullable(event.get(QUEUE_TOPIC))
                .map(topic -> new QueueName(
                        new TopicName(topic.toString()), new GroupId(String.valueOf(event.get(QUEUE_GROUP)))));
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
