package io.tidemark.delivery;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.List;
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
 * @param filters patterns as JSON, of which a record must match one; only a server or a function accepts them
 * @param batchWindow how long a delivery waits for a full batch
 */
public record SubscriptionRequest(
        TopicName topic,
        String name,
        String function,
        Optional<Long> start,
        Optional<Integer> batchSize,
        Optional<Integer> tries,
        Optional<Boolean> deadLetters,
        Optional<Boolean> decodes,
        List<String> filters,
        Duration batchWindow) {}
