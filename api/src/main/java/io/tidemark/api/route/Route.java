package io.tidemark.api.route;

import java.util.List;

/**
 * One operation of the HTTP API.
 *
 * @param method the HTTP method in upper case
 * @param function the Lambda function that answers the requests
 * @param operationId the name of the operation in the API description
 * @param queryParameters the allowed query parameters; any other one is an error
 * @param consumes the allowed types of the request body; empty if there is no body
 * @param produces the possible types of the answer, beginning with the default; errors are always JSON
 */
public record Route(
        String method,
        PathTemplate path,
        HttpLambdaFunction function,
        String operationId,
        List<String> queryParameters,
        List<MediaType> consumes,
        List<MediaType> produces) {
    public Route {
        queryParameters = List.copyOf(queryParameters);
        consumes = List.copyOf(consumes);
        produces = List.copyOf(produces);
    }
}
