package io.tidemark.functions.background;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.background.DeliveryTriggerJob;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.functions.invocation.LambdaCalls;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Map;
import java.util.Objects;

/** Lambda handler that starts deliveries to subscribers. {@link DeliveryTriggerJob} describes its events. */
@Named(DeliveryTriggerJob.NAME)
public final class DeliveryTriggerHandler implements RequestHandler<Map<String, Object>, Map<String, Object>> {
    private final InvocationRunner invocations;
    private final DeliveryTriggerJob job;

    @Inject
    public DeliveryTriggerHandler(HandlerDependencies service) {
        this.invocations = service.invocations();
        this.job = new DeliveryTriggerJob(
                service.services().consumers().subscriptions(),
                service.services().consumers().queueFunctions(),
                service.delivery());
    }

    @Override
    public Map<String, Object> handleRequest(Map<String, Object> event, Context context) {
        // If an operator sends the JSON value null as event, Lambda passes a null reference.
        Map<String, Object> fields = Objects.requireNonNullElse(event, Map.of());
        return invocations.run(job.name(), LambdaCalls.of(context), call -> job.run(fields, call));
    }
}
