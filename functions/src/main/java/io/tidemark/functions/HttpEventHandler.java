package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent.RequestContext;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.api.ApiFactory;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.GatewayEvent;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.OtherEvents;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.functions.invocation.LambdaCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A Lambda handler behind API Gateway. It passes each event to the API.
 *
 * <p>It works on streams, because Quarkus would write the response with its own escapes. The size of a page must come
 * from the writer of the response, which is {@link GatewayResponse}.
 */
public abstract class HttpEventHandler implements RequestStreamHandler {
    private static final JsonMapper EVENTS = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(HttpLimits.MAX_EVENT_TOKENS)
                            .build())
                    .build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // A declared filter keeps all digits of its numbers.
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
            .build();

    private final HttpLambdaFunction function;
    private final InvocationRunner invocations;
    final HttpApi api;

    HttpEventHandler(HttpLambdaFunction function, HandlerDependencies service) {
        this.function = function;
        this.invocations = service.invocations();
        this.api = ApiFactory.forFunction(function, service);
    }

    @Override
    public void handleRequest(InputStream input, OutputStream output, Context context) throws IOException {
        JsonNode event = read(input);
        Optional<APIGatewayV2HTTPEvent> request = asRequest(event);
        CallContext known = LambdaCalls.of(context, request.map(APIGatewayV2HTTPEvent::getRequestContext));
        output.write(invocations.run(function.handlerName(), known, call -> {
            request.ifPresent(http -> GatewayResponse.write(answer(fields(http), call), output));
            return request.isPresent() ? new byte[0] : answerOther(event, call);
        }));
    }

    /** Returns a missing node for an event that has more tokens than any request. */
    private static JsonNode read(InputStream input) throws IOException {
        try {
            return EVENTS.readTree(input);
        } catch (StreamConstraintsException _) {
            return MissingNode.getInstance();
        }
    }

    private static Optional<APIGatewayV2HTTPEvent> asRequest(JsonNode event) {
        try {
            return Optional.ofNullable(EVENTS.treeToValue(event, APIGatewayV2HTTPEvent.class))
                    .filter(request -> Optional.ofNullable(request.getRequestContext())
                            .map(RequestContext::getHttp)
                            .map(RequestContext.Http::getMethod)
                            .isPresent());
        } catch (JsonProcessingException _) {
            return Optional.empty();
        }
    }

    private ApiReply answer(GatewayEvent request, FunctionInvocation invocation) {
        return CpuLimit.UNSHARED.call(() -> api.answer(request.head(function), request::content, invocation));
    }

    byte[] answerOther(JsonNode event, FunctionInvocation invocation) {
        if (OtherEvents.isWarmUp(event)) {
            invocation.setIdle();
        }
        return GatewayResponse.encode(OtherEvents.answer(function, event));
    }

    private static GatewayEvent fields(APIGatewayV2HTTPEvent event) {
        RequestContext context = event.getRequestContext();
        return new GatewayEvent(
                Optional.ofNullable(context.getRequestId()),
                context.getHttp().getMethod(),
                Optional.ofNullable(event.getRouteKey()),
                Objects.requireNonNullElse(event.getRawPath(), ""),
                Objects.requireNonNullElse(event.getRawQueryString(), ""),
                Objects.requireNonNullElse(event.getHeaders(), Map.of()),
                Objects.requireNonNullElse(event.getBody(), ""),
                event.getIsBase64Encoded());
    }
}
