package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler for produce requests. */
@Named("produce")
public final class ProduceHandler extends HttpEventHandler {
    @Inject
    public ProduceHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.PRODUCE, service);
    }
}
