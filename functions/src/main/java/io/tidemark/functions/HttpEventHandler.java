package io.tidemark.functions;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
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
import io.tidemark.functions.invocation.LambdaCalls;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A Lambda handler behind API Gateway. It passes each event to the API. */
public abstract class HttpEventHandler implements RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse> {
    /**
     * The event that a schedule sends once a day, only to keep the function active. Lambda deactivates a SnapStart
     * function after 14 days without an invocation.
     */
    private static final APIGatewayV2HTTPEvent EMPTY_EVENT = new APIGatewayV2HTTPEvent();

    private final HttpLambdaFunction function;
    private final InvocationRunner invocations;
    private final HttpApi api;

    HttpEventHandler(HttpLambdaFunction function, HandlerDependencies service) {
        this.function = function;
        this.invocations = service.invocations();
        this.api = ApiFactory.forFunction(function, service);
    }

    @Override
    public APIGatewayV2HTTPResponse handleRequest(APIGatewayV2HTTPEvent event, Context context) {
        CallContext known =
                LambdaCalls.of(context, Optional.ofNullable(event).map(APIGatewayV2HTTPEvent::getRequestContext));
        return invocations.run(function.handlerName(), known, call -> response(answer(event, call)));
    }

    private ApiReply answer(APIGatewayV2HTTPEvent event, FunctionInvocation invocation) {
        if (EMPTY_EVENT.equals(event)) {
            invocation.setIdle();
            return ApiReply.noContent();
        }
        // If a caller sends the JSON value null as event, Lambda passes a null reference.
        GatewayEvent fields = fields(Optional.ofNullable(event).orElse(EMPTY_EVENT));
        return api.answer(fields.head(function), fields::content, invocation);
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

    private static APIGatewayV2HTTPResponse response(ApiReply reply) {
        GatewayResponse fields = GatewayResponse.of(reply);
        APIGatewayV2HTTPResponse response = new APIGatewayV2HTTPResponse();
        response.setStatusCode(fields.statusCode());
        response.setHeaders(fields.headers());
        response.setBody(fields.body());
        response.setIsBase64Encoded(fields.isBase64Encoded());
        return response;
    }
}
