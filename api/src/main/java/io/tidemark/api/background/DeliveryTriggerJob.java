package io.tidemark.api.background;

import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Starts sending a partition's new records to subscribers, and to the functions of queues.
 *
 * <p>DynamoDB Streams invokes this job when the item with a partition's state (the head) changes. A schedule also
 * invokes it every minute. A scheduled run restarts deliveries that crashed, failed or never started.
 * It also reports the highest lag. If it cannot measure the lag, it reports none, and that raises the alarm too.
 */
public record DeliveryTriggerJob(
        SubscriptionService subscriptions, QueueFunctionService queueFunctions, SubscriberInvocationConfig delivery)
        implements Job {
    public static final String NAME = "wake";

    private static final String RECORDS = "Records";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, Object> run(Map<String, Object> event, FunctionInvocation invocation) {
        AtomicInteger started = new AtomicInteger();
        Consumer<SubscriptionAndPartition> start = partition -> {
            started.incrementAndGet();
            delivery.start().accept(partition);
        };
        Consumer<QueueName> startQueue = queue -> {
            started.incrementAndGet();
            delivery.startQueue().accept(queue);
        };

        if (event.get(RECORDS) instanceof List<?> records) {
            List<ItemKey> changed = changed(records);
            subscriptions.wakeForItems(changed, start);
            queueFunctions.wakeForItems(changed, startQueue);
        } else {
            // Queues come first, because one that is damaged throws nothing, and so cannot stop the subscriptions.
            Optional<Duration> ofQueues = queueFunctions.wakeDueAndMeasureLag(startQueue);
            subscriptions
                    .wakeDueAndMeasureLag(start)
                    .flatMap(lag -> ofQueues.map(other -> Collections.max(List.of(lag, other))))
                    .ifPresent(lag -> invocation.add(InvocationMetric.SUBSCRIPTION_LAG, lag.toSeconds()));
        }
        if (started.get() == 0 && !invocation.has(InvocationMetric.SUBSCRIPTION_LAG)) {
            invocation.setIdle();
        }
        return Map.of("started", started.get());
    }

    /** Returns the keys of the items that have changed, from the records of a DynamoDB Streams event. */
    private static List<ItemKey> changed(List<?> records) {
        List<ItemKey> changed = new ArrayList<>();
        for (Object record : records) {
            Map<?, ?> keys = field(field(record, "dynamodb"), "Keys");
            changed.add(new ItemKey(
                    String.valueOf(field(keys, "pk").get("S")),
                    String.valueOf(field(keys, "sk").get("S"))));
        }
        return changed;
    }

    private static Map<?, ?> field(Object object, String name) {
        if (object instanceof Map<?, ?> map && map.get(name) instanceof Map<?, ?> value) {
            return value;
        }
        throw new IllegalArgumentException("the DynamoDB stream event has no JSON object named " + name);
    }
}
