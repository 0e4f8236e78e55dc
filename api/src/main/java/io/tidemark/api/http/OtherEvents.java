package io.tidemark.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.route.HttpLambdaFunction;
import java.util.Set;

/**
 * The events of an HTTP function that name no HTTP method, and so are no {@link GatewayEvent}.
 *
 * <p>A service that invokes a function takes each result for success, whatever status it has. So an event that may carry
 * data must fail the invocation.
 */
public final class OtherEvents {
    private static final Set<String> SCHEDULERS = Set.of("aws.events", "aws.scheduler");

    /** The fields of a request that carry no data. */
    private static final Set<String> HEAD_FIELDS =
            Set.of("version", "routeKey", "rawPath", "rawQueryString", "headers", "requestContext", "isBase64Encoded");

    private static final HttpError NO_METHOD =
            new HttpError(40000, "The event has no requestContext.http.method: send API Gateway's payload format 2.0.");

    private OtherEvents() {}

    /** Returns whether the event only keeps the function active. Lambda deactivates a snapshot after 14 idle days. */
    public static boolean isWarmUp(JsonNode event) {
        return (event.isObject() && event.isEmpty())
                || (SCHEDULERS.contains(event.path("source").asText())
                        && event.path("detail-type").asText().equals("Scheduled Event"));
    }

    /**
     * Answers a warm-up with status 204, and an HTTP request in a wrong format with 400.
     *
     * @throws IllegalArgumentException for any other event
     */
    public static ApiReply answer(HttpLambdaFunction function, JsonNode event) {
        if (isWarmUp(event)) {
            return ApiReply.noContent();
        }
        // A REST API and a load balancer send httpMethod. They pass the status on to their caller.
        if (event.hasNonNull("httpMethod") || hasNoData(event)) {
            return NO_METHOD.toReply();
        }
        throw new IllegalArgumentException("The function " + function.handlerName()
                + " accepts only HTTP requests, in API Gateway's payload format 2.0, so this event was not"
                + " stored. Configure its source to POST each record to /v3/clusters/ID/topics/TOPIC/values"
                + " of the API, or to invoke your own function that writes with a client. docs/sources.md shows both.");
    }

    private static boolean hasNoData(JsonNode event) {
        return event.isNull()
                || (event.isObject()
                        && event.propertyStream()
                                .allMatch(field -> field.getValue().isNull() || HEAD_FIELDS.contains(field.getKey())));
    }
}
