package io.tidemark.functions.background;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.layout.PartitionHead;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Lambda handler that starts sending a partition's new records to subscribers.
 *
 * <p>DynamoDB Streams invokes this handler when the item with a partition's state (the head) changes. A schedule also
 * invokes it every minute. A scheduled run restarts deliveries that crashed, failed or never started.
 */
@Named(DeliveryTriggerHandler.NAME)
public final class DeliveryTriggerHandler implements RequestHandler<Map<String, Object>, Map<String, Object>> {
    /** The value of the environment variable QUARKUS_LAMBDA_HANDLER that selects this handler. */
    public static final String NAME = "wake";

    private static final String RECORDS = "Records";

    private final HandlerDependencies service;

    @Inject
    public DeliveryTriggerHandler(HandlerDependencies service) {
        this.service = service;
    }

    @Override
    public Map<String, Object> handleRequest(Map<String, Object> event, Context context) {
        return service.invocations().run(NAME, context, invocation -> {
            AtomicInteger started = new AtomicInteger();
            Consumer<SubscriptionAndPartition> start = partition -> {
                started.incrementAndGet();
                service.delivery().start().accept(partition);
            };
            if (event.get(RECORDS) instanceof List<?> records) {
                service.tidemark().subscriptions().wake(changed(records), start);
            } else {
                service.tidemark().subscriptions().wakeDue(start);
            }
            if (started.get() == 0) {
                invocation.setIdle();
            }
            return Map.of("started", started.get());
        });
    }

    /** Returns the partitions whose head items have changed, from the records of a DynamoDB Streams event. */
    private static List<PartitionId> changed(List<?> records) {
        Set<PartitionId> partitions = new LinkedHashSet<>();
        for (Object record : records) {
            Map<?, ?> keys = field(field(record, "dynamodb"), "Keys");
            ItemKey key = new ItemKey(
                    String.valueOf(field(keys, "pk").get("S")),
                    String.valueOf(field(keys, "sk").get("S")));
            PartitionHead.partitionOf(key).ifPresent(partitions::add);
        }
        return List.copyOf(partitions);
    }

    private static Map<?, ?> field(Object object, String name) {
        if (object instanceof Map<?, ?> map && map.get(name) instanceof Map<?, ?> value) {
            return value;
        }
        throw new IllegalArgumentException("the DynamoDB stream event has no JSON object named " + name);
    }
}
