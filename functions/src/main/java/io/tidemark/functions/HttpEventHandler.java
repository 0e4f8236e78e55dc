package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.tidemark.api.ApiFactory;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.GatewayEvent;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpApi;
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
    /**
     * The event that a schedule sends once a day, only to keep the function active. Lambda deactivates a SnapStart
     * function after 14 days without an invocation.
     */
    private static final APIGatewayV2HTTPEvent EMPTY_EVENT = new APIGatewayV2HTTPEvent();

    private static final ObjectReader EVENTS = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
            .build()
            .readerFor(APIGatewayV2HTTPEvent.class);

    private final HttpLambdaFunction function;
    private final InvocationRunner invocations;
    private final HttpApi api;

    HttpEventHandler(HttpLambdaFunction function, HandlerDependencies service) {
        this.function = function;
        this.invocations = service.invocations();
        this.api = ApiFactory.forFunction(function, service);
    }

    @Override
    public void handleRequest(InputStream input, OutputStream output, Context context) throws IOException {
        APIGatewayV2HTTPEvent event = EVENTS.readValue(input);
        CallContext known =
                LambdaCalls.of(context, Optional.ofNullable(event).map(APIGatewayV2HTTPEvent::getRequestContext));
        output.write(
                invocations.run(function.handlerName(), known, call -> GatewayResponse.encode(answer(event, call))));
    }

    private ApiReply answer(APIGatewayV2HTTPEvent event, FunctionInvocation invocation) {
        if (EMPTY_EVENT.equals(event)) {
            invocation.setIdle();
            return ApiReply.noContent();
        }
        // If a caller sends the JSON value null as event, the event is a null reference.
        GatewayEvent fields = fields(Optional.ofNullable(event).orElse(EMPTY_EVENT));
        return CpuLimit.UNSHARED.call(() -> api.answer(fields.head(function), fields::content, invocation));
    }

    private static GatewayEvent fields(APIGatewayV2HTTPEvent event) {
        Optional<APIGatewayV2HTTPEvent.RequestContext> context = Optional.ofNullable(event.getRequestContext());
        return new GatewayEvent(
                context.map(APIGatewayV2HTTPEvent.RequestContext::getRequestId),
                context.map(APIGatewayV2HTTPEvent.RequestContext::getHttp)
                        .map(APIGatewayV2HTTPEvent.RequestContext.Http::getMethod),
                Optional.ofNullable(event.getRouteKey()),
                Objects.requireNonNullElse(event.getRawPath(), ""),
                Objects.requireNonNullElse(event.getRawQueryString(), ""),
                Objects.requireNonNullElse(event.getHeaders(), Map.of()),
                Objects.requireNonNullElse(event.getBody(), ""),
                event.getIsBase64Encoded());
    }
}
