package io.tidemark.functions.background;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.Consumers;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.common.RequestDeadline;
import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.functions.delivery.StartDeliveryEvent;
import io.tidemark.functions.invocation.LambdaCalls;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.topic.SubscriptionAndPartition;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Lambda handler that delivers the records of one partition to the function of a subscription, or those of a queue to its function. */
@Named(SubscriptionDeliveryHandler.NAME)
public final class SubscriptionDeliveryHandler implements RequestHandler<Map<String, Object>, Map<String, Object>> {
    /** The value of the environment variable QUARKUS_LAMBDA_HANDLER that selects this handler. */
    public static final String NAME = "deliver";

    /** Time before Lambda's timeout that is reserved for storing the delivery's progress. */
    private static final Duration MARGIN = Duration.ofSeconds(20);

    private final SubscriptionService subscriptions;
    private final QueueFunctionService queueFunctions;
    private final SubscriberInvocationConfig delivery;
    private final InvocationRunner invocations;
    private final Clock clock;
    private final Executor threads = Executors.newCachedThreadPool(new DaemonThreadFactory("tidemark-call"));

    @Inject
    public SubscriptionDeliveryHandler(HandlerDependencies service) {
        Consumers consumers = service.services().consumers();
        this.subscriptions = consumers.subscriptions();
        this.queueFunctions = consumers.queueFunctions();
        this.delivery = service.delivery();
        this.invocations = service.invocations();
        this.clock = service.clock();
    }

    @Override
    public Map<String, Object> handleRequest(Map<String, Object> event, Context context) {
        return invocations.run(NAME, LambdaCalls.of(context), invocation -> {
            Optional<SubscriptionAndPartition> partition = StartDeliveryEvent.read(event);
            Optional<QueueName> queue = StartDeliveryEvent.readQueue(event);
            if (partition.isEmpty() && queue.isEmpty()) {
                invocation.setIdle();
                return Map.of();
            }
            Instant end = clock.instant().plusMillis(context.getRemainingTimeInMillis());
            RequestDeadline lastCall = new RequestDeadline(
                    end.minus(SubscriberInvoker.CALL_TIMEOUT).minus(MARGIN));
            Metrics metrics = new Metrics(invocation);
            SubscriberInvoker invoker = metrics.counting(delivery.invoker());
            partition.ifPresent(id -> subscriptions.deliver(id, invoker, lastCall, metrics::add));
            queue.ifPresent(name -> queueFunctions.deliver(
                    name, new QueueFunctionService.Host(invoker, threads, lastCall, metrics::add)));
            return Map.of("records", invocation.count(InvocationMetric.RECORDS));
        });
    }

    /** Adds to the metrics of an invocation. The calls of a queue do that from many threads. */
    private record Metrics(FunctionInvocation invocation) {
        /** Returns an invoker that also counts the sent records and the failed calls. */
        SubscriberInvoker counting(SubscriberInvoker invoker) {
            return (function, records) -> {
                Response response = invoker.call(function, records);
                add(records.size(), response);
                return response;
            };
        }

        private synchronized void add(int records, Response response) {
            invocation.add(InvocationMetric.RECORDS, records);
            invocation.add(InvocationMetric.SUBSCRIPTION_FAILED_CALLS, response instanceof Response.Handled ? 0 : 1);
            switch (response) {
                case Response.Handled _ -> {}
                case Response.Failed _ -> invocation.addError("FUNCTION_FAILED");
                case Response.Unavailable _ -> invocation.addError("FUNCTION_UNAVAILABLE");
            }
        }

        synchronized void add(SubscriptionCursor.Totals more) {
            invocation.add(InvocationMetric.SUBSCRIPTION_DEAD_LETTERS, more.deadLetters());
            invocation.add(InvocationMetric.SUBSCRIPTION_SKIPPED_OFFSETS, more.skipped());
        }
    }
}
