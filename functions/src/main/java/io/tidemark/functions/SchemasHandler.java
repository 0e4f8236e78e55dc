package io.tidemark.functions;

import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Lambda handler for the routes of the schema registry. */
@Named("schemas")
public final class SchemasHandler extends HttpEventHandler {
    @Inject
    public SchemasHandler(HandlerDependencies service) {
        super(HttpLambdaFunction.SCHEMAS, service);
    }
}
