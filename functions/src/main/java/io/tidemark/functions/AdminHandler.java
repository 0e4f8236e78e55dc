package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler that manages topics, their configs and their subscriptions, and deletes records. */
@Named("admin")
public final class AdminHandler extends HttpEventHandler {
    @Inject
    public AdminHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.ADMIN, service);
    }
}
