package io.tidemark.functions.background;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Answer;
import io.tidemark.functions.delivery.StartDeliveryEvent;
import io.tidemark.functions.invocation.LambdaCalls;
import io.tidemark.record.RequestDeadline;
import io.tidemark.topic.SubscriptionAndPartition;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Lambda handler that delivers the records of one partition to the function of a subscription. */
@Named(SubscriptionDeliveryHandler.NAME)
public final class SubscriptionDeliveryHandler implements RequestHandler<Map<String, Object>, Map<String, Object>> {
    /** The value of the environment variable QUARKUS_LAMBDA_HANDLER that selects this handler. */
    public static final String NAME = "deliver";

    /** Time before Lambda's timeout that is reserved for storing the delivery's progress. */
    private static final Duration MARGIN = Duration.ofSeconds(20);

    private final HandlerDependencies service;

    @Inject
    public SubscriptionDeliveryHandler(HandlerDependencies service) {
        this.service = service;
    }

    @Override
    public Map<String, Object> handleRequest(Map<String, Object> event, Context context) {
        return service.invocations().run(NAME, LambdaCalls.of(context), invocation -> {
            Optional<SubscriptionAndPartition> partition = StartDeliveryEvent.read(event);
            if (partition.isEmpty()) {
                invocation.setIdle();
                return Map.of();
            }
            Instant end = service.clock().instant().plusMillis(context.getRemainingTimeInMillis());
            Instant lastCall = end.minus(SubscriberInvoker.CALL_TIMEOUT).minus(MARGIN);
            service.tidemark()
                    .subscriptions()
                    .deliver(partition.get(), counted(invocation), new RequestDeadline(lastCall), more -> {
                        invocation.add(InvocationMetric.SUBSCRIPTION_DEAD_LETTERS, more.deadLetters());
                        invocation.add(InvocationMetric.SUBSCRIPTION_SKIPPED_OFFSETS, more.skipped());
                    });
            return Map.of("records", invocation.count(InvocationMetric.RECORDS));
        });
    }

    /** Returns an invoker that calls the subscription's function, and counts the sent records and the failed calls. */
    private SubscriberInvoker counted(FunctionInvocation invocation) {
        return (function, records) -> {
            invocation.add(InvocationMetric.RECORDS, records.size());
            Answer answer = service.delivery().invoker().call(function, records);
            invocation.add(InvocationMetric.SUBSCRIPTION_FAILED_CALLS, answer instanceof Answer.Handled ? 0 : 1);
            if (answer instanceof Answer.Failed) {
                invocation.addError("FUNCTION_FAILED");
            } else if (answer instanceof Answer.Unavailable) {
                invocation.addError("FUNCTION_UNAVAILABLE");
            }
            return answer;
        };
    }
}
