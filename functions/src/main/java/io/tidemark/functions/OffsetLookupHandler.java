package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler that looks up offsets. */
@Named("lookup")
public final class OffsetLookupHandler extends HttpEventHandler {
    @Inject
    public OffsetLookupHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.LOOKUP, service);
    }
}
