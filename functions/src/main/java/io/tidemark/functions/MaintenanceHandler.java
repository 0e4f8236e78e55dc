package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.background.IncompleteMaintenanceException;
import io.tidemark.api.background.MaintenanceJob;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.functions.invocation.LambdaCalls;
import io.tidemark.maintenance.MaintenanceHelpers;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Map;
import java.util.Objects;

/** Lambda handler that runs maintenance. {@link MaintenanceJob} describes its events. */
@Named(MaintenanceJob.NAME)
public final class MaintenanceHandler implements RequestHandler<Map<String, Object>, Map<String, Object>> {
    private final InvocationRunner invocations;
    private final MaintenanceJob job;

    public MaintenanceHandler(HandlerDependencies service) {
        this(service, MaintenanceHelpers.NONE);
    }

    @Inject
    MaintenanceHandler(HandlerDependencies service, MaintenanceHelpers helpers) {
        this.invocations = service.invocations();
        this.job = new MaintenanceJob(
                service.services().operations().maintenance(), service.clock(), service.maintenanceMargin(), helpers);
    }

    @Override
    public Map<String, Object> handleRequest(Map<String, Object> event, Context context) {
        // If an operator sends the JSON value null as event, Lambda passes a null reference.
        Map<String, Object> fields = Objects.requireNonNullElse(event, Map.of());
        try {
            return invocations.run(job.name(), LambdaCalls.of(context), call -> job.run(fields, call));
        } catch (IncompleteMaintenanceException e) {
            throw new MaintenanceFailedException(e);
        }
    }
}
