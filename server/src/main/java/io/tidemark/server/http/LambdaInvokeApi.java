package io.tidemark.server.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.background.IncompleteMaintenanceException;
import io.tidemark.api.background.Job;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.GatewayEvent;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.OtherEvents;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lambda's Invoke API, for clients such as {@code aws lambda invoke}. The body is the event, and the path names the
 * function: a job such as {@code maintenance}, or a function that takes the events of API Gateway.
 *
 * <p>If a function throws an exception, the response has status 200 and the header {@code X-Amz-Function-Error}, as on
 * Lambda. Thread-safe.
 */
final class LambdaInvokeApi {
    private static final Logger LOG = LoggerFactory.getLogger(LambdaInvokeApi.class);
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(HttpLimits.MAX_EVENT_TOKENS)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {};
    private static final int MAX_STACK_LINES = 20;

    private final HttpApi api;
    private final Map<String, BiFunction<ObjectNode, FunctionInvocation, ApiReply>> functions = new HashMap<>();

    LambdaInvokeApi(HttpApi api, List<Job> jobs) {
        this.api = api;
        for (HttpLambdaFunction function : HttpLambdaFunction.values()) {
            functions.put(function.handlerName(), (event, invocation) -> call(function, event, invocation));
        }
        for (Job job : jobs) {
            functions.put(job.name(), (event, invocation) -> run(job, event, invocation));
        }
    }

    Map<String, RouteHandler> byId() {
        return Map.of("invokeFunction", this::answer);
    }

    private ApiReply answer(ApiRequest request) {
        // Only web pages send this header. Without this check, any web page could call functions and delete topics.
        if (request.header("origin").isPresent()) {
            return error(403, "AccessDeniedException", "Web pages must not call the Invoke API.");
        }
        String requestId = request.invocation().context().requestId();
        return invoke(request).mapAll(reply -> reply.with(Map.of("x-amzn-requestid", requestId)));
    }

    private ApiReply invoke(ApiRequest request) {
        String name = request.variable("function_name");
        BiFunction<ObjectNode, FunctionInvocation, ApiReply> function = functions.get(name);
        if (function == null) {
            return error(404, "ResourceNotFoundException", "Function not found: " + name);
        }
        Optional<ObjectNode> event = event(request.body());
        String type = request.header("x-amz-invocation-type").orElse("RequestResponse");
        return switch (type) {
            case "DryRun" -> ApiReply.noContent();
            case "RequestResponse" ->
                event.map(given -> function.apply(given, request.invocation())
                                .mapAll(reply -> reply.with(Map.of("x-amz-executed-version", "$LATEST"))))
                        .orElseGet(() ->
                                error(400, "InvalidRequestContentException", "Could not parse request body into json"));
            // Lambda runs Event invocations asynchronously. For simplicity, the server runs them synchronously.
            case "Event" ->
                event.map(given -> function.apply(given, request.invocation()).mapAll(_ -> ApiReply.empty(202)))
                        .orElse(ApiReply.empty(202));
            default -> error(400, "InvalidParameterValueException", "Unknown invocation type: " + type);
        };
    }

    /** Returns the event in a body; absent if the body is neither empty nor one JSON object. */
    private static Optional<ObjectNode> event(Bytes body) {
        try {
            JsonNode json = body.isEmpty() ? MAPPER.createObjectNode() : MAPPER.readTree(body.toByteArray());
            return json instanceof ObjectNode object ? Optional.of(object) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Answers the HTTP request in an event of API Gateway. The request has the caller of the invocation. */
    private ApiReply call(HttpLambdaFunction function, ObjectNode event, FunctionInvocation invocation) {
        Optional<String> method = text(event.at("/requestContext/http/method"));
        if (method.isEmpty()) {
            return orFailure(function.handlerName(), invocation, () -> response(OtherEvents.answer(function, event)));
        }
        Map<String, String> headers = new HashMap<>();
        event.path("headers")
                .properties()
                .forEach(header -> text(header.getValue()).ifPresent(value -> headers.put(header.getKey(), value)));
        GatewayEvent fields = new GatewayEvent(
                text(event.at("/requestContext/requestId")),
                method.get(),
                text(event.path("routeKey")),
                text(event.path("rawPath")).orElse(""),
                text(event.path("rawQueryString")).orElse(""),
                headers,
                text(event.path("body")).orElse(""),
                event.path("isBase64Encoded").asBoolean());
        return api.answer(fields.head(function), fields::content, invocation).mapAll(LambdaInvokeApi::response);
    }

    private static Optional<String> text(JsonNode value) {
        return value.isValueNode() && !value.isNull() ? Optional.of(value.asText()) : Optional.empty();
    }

    private static ApiReply response(ApiReply reply) {
        return ApiReply.json(200, Bytes.wrap(GatewayResponse.encode(reply)));
    }

    private static ApiReply run(Job job, ObjectNode event, FunctionInvocation invocation) {
        return orFailure(
                job.name(),
                invocation,
                () -> ApiReply.json(
                        200, MAPPER.<JsonNode>valueToTree(job.run(MAPPER.convertValue(event, FIELDS), invocation))));
    }

    private static ApiReply orFailure(String function, FunctionInvocation invocation, Supplier<ApiReply> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            LOG.error(
                    "function failed function={} request={}",
                    function,
                    invocation.context().requestId(),
                    e);
            ObjectNode error = MAPPER.createObjectNode()
                    .put("errorMessage", Objects.requireNonNullElse(e.getMessage(), ""))
                    .put("errorType", errorType(e));
            Stream.of(e.getStackTrace())
                    .limit(MAX_STACK_LINES)
                    .map(line -> "at " + line)
                    .forEach(error.putArray("stackTrace")::add);
            return ApiReply.json(200, error).with(Map.of("x-amz-function-error", "Unhandled"));
        }
    }

    /** Returns the name that the same failure has on Lambda. */
    private static String errorType(RuntimeException failure) {
        return failure instanceof IncompleteMaintenanceException
                ? "io.tidemark.functions.MaintenanceFailedException"
                : failure.getClass().getName();
    }

    /** Returns an error in the format of Lambda's API. Clients of AWS read the error's type from the header. */
    private static ApiReply error(int status, String type, String message) {
        return ApiReply.json(
                        status, MAPPER.createObjectNode().put("Type", "User").put("Message", message))
                .with(Map.of("x-amzn-errortype", type));
    }
}
