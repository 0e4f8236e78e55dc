package io.tidemark.delivery;

import io.tidemark.topic.TopicName;
import java.util.Optional;

/**
 * A request to create or change a subscription. The values come from the client and are not checked yet.
 *
 * @param function the ARN of a Lambda function, or a URL on the local server
 * @param start where delivery begins: a time in epoch milliseconds, or {@code EARLIEST} or {@code LATEST} from
 *     {@link io.tidemark.layout.Subscription.Settings}. By default, only new records are delivered.
 * @param batchSize maximum number of records in one invocation
 * @param tries maximum number of attempts for a failing record
 * @param deadLetters whether records that the function cannot handle are stored in another topic. Otherwise such a
 *     record blocks delivery.
 * @param decodes whether the function gets JSON for each key and value that has a schema
 */
public record SubscriptionRequest(
        TopicName topic,
        String name,
        String function,
        Optional<Long> start,
        Optional<Integer> batchSize,
        Optional<Integer> tries,
        Optional<Boolean> deadLetters,
        Optional<Boolean> decodes) {

    /** Creates a request for a subscription that gets the stored bytes. */
    public SubscriptionRequest(
            TopicName topic,
            String name,
            String function,
            Optional<Long> start,
            Optional<Integer> batchSize,
            Optional<Integer> tries,
            Optional<Boolean> deadLetters) {
        this(topic, name, function, start, batchSize, tries, deadLetters, Optional.empty());
    }
}
