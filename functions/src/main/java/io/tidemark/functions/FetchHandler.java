package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler for fetch requests. */
@Named("fetch")
public final class FetchHandler extends HttpEventHandler {
    @Inject
    public FetchHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.FETCH, service);
    }
}
