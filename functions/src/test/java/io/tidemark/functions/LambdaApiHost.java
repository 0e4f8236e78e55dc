package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.api.suite.ApiHost;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Sends requests to the Lambda handlers, as the events of API Gateway. */
public final class LambdaApiHost implements ApiHost {
    /** Lambda's limit for an event, and for a response. */
    public static final int MAX_PAYLOAD_BYTES = 6 << 20;

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Map<HttpLambdaFunction, HttpEventHandler> handlers = Map.of();

    @Override
    public void start(HandlerDependencies service) {
        handlers = Map.of(
                HttpLambdaFunction.PRODUCE,
                new ProduceHandler(service),
                HttpLambdaFunction.FETCH,
                new FetchHandler(service),
                HttpLambdaFunction.LOOKUP,
                new OffsetLookupHandler(service),
                HttpLambdaFunction.ADMIN,
                new AdminHandler(service),
                HttpLambdaFunction.TRANSACTIONS,
                new TransactionsHandler(service),
                HttpLambdaFunction.SCHEMAS,
                new SchemasHandler(service),
                HttpLambdaFunction.QUEUES,
                new QueuesHandler(service));
    }

    @Override
    public ApiResponse send(String method, String target, Map<String, String> headers, String body) {
        return response(event(method, target, headers, body, false));
    }

    @Override
    public ApiResponse send(String method, String target, Map<String, String> headers, byte[] body) {
        return response(event(method, target, headers, Base64.getEncoder().encodeToString(body), true));
    }

    static APIGatewayV2HTTPEvent event(
            String method, String target, Map<String, String> headers, String body, boolean base64) {
        int question = target.indexOf('?');
        APIGatewayV2HTTPEvent event = new APIGatewayV2HTTPEvent();
        event.setVersion("2.0");
        event.setRawPath(question < 0 ? target : target.substring(0, question));
        event.setRawQueryString(question < 0 ? "" : target.substring(question + 1));
        event.setHeaders(headers);
        event.setBody(body);
        event.setIsBase64Encoded(base64);
        event.setRequestContext(APIGatewayV2HTTPEvent.RequestContext.builder()
                .withRequestId("request-1")
                .withHttp(APIGatewayV2HTTPEvent.RequestContext.Http.builder()
                        .withMethod(method)
                        .build())
                .build());
        return event;
    }

    private ApiResponse response(APIGatewayV2HTTPEvent event) {
        String method = event.getRequestContext().getHttp().getMethod();
        HttpLambdaFunction function =
                RouteMatch.of(RouteTable.ON_LAMBDA, method, event.getRawPath()) instanceof RouteMatch.Found found
                        ? found.route().function().orElseThrow()
                        : HttpLambdaFunction.ADMIN;
        return response(function, event, Duration.ofSeconds(25));
    }

    ApiResponse response(HttpLambdaFunction function, APIGatewayV2HTTPEvent event, Duration timeLeft) {
        JsonNode response = invoke(handler(function), event, timeLeft);
        String body = response.path("body").textValue();
        assertThat(body).as("body of status %s", response.path("statusCode")).isNotNull();
        Map<String, String> headers = new TreeMap<>();
        response.path("headers").forEachEntry((name, value) -> headers.put(name, value.textValue()));
        return new ApiResponse(
                response.path("statusCode").intValue(),
                headers,
                response.path("isBase64Encoded").booleanValue()
                        ? Bytes.wrap(Base64.getDecoder().decode(body))
                        : Bytes.utf8(body));
    }

    HttpEventHandler handler(HttpLambdaFunction function) {
        return Objects.requireNonNull(handlers.get(function));
    }

    /** Gives an event to a handler as JSON. Like Lambda, fails if the handler writes too many bytes. */
    public static JsonNode invoke(HttpEventHandler handler, Object event, Duration timeLeft) {
        try {
            ByteArrayOutputStream response = new ByteArrayOutputStream();
            handler.handleRequest(
                    new ByteArrayInputStream(MAPPER.writeValueAsBytes(event)),
                    response,
                    FixedLambdaContext.with(timeLeft));
            // The check of roles calls this without the libraries of tests.
            if (response.size() > MAX_PAYLOAD_BYTES) {
                throw new AssertionError("The response has " + response.size() + " bytes, more than Lambda accepts.");
            }
            return MAPPER.readTree(
                    StrictUtf8Codec.decode(response.toByteArray()).orElseThrow());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {}
}
