package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;

/** Chooses the Lambda handler for an HTTP request to the local server, as API Gateway does on AWS. */
@FunctionalInterface
public interface FunctionRouter {
    /**
     * Returns the Lambda handler for an HTTP request. If no route matches, returns a handler that answers with status
     * 404 or 405.
     *
     * @param method the HTTP method in upper case
     */
    LocalLambdaFunction<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> route(String method, PathAndQuery target);
}
