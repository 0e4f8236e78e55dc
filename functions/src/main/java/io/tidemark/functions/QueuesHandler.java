package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler for the routes of the workers of queues. */
@Named("queues")
public final class QueuesHandler extends HttpEventHandler {
    @Inject
    public QueuesHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.QUEUES, service);
    }
}
