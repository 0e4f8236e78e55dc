package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.background.Job;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LambdaInvokeApiIT {
    private static final String PATH = "/2015-03-31/functions/echo/invocations";

    @AutoClose
    private static final ServerApiHost SERVER = new ServerApiHost(
                    ServerApiHost.capacityOf(768L << 20, Duration.ofSeconds(1)),
                    List.of(new FixedJob("echo", event -> event), new FixedJob("broken", _ -> {
                        throw new IllegalStateException("no luck");
                    })))
            .started();

    private record FixedJob(String name, UnaryOperator<Map<String, Object>> work) implements Job {
        @Override
        public Map<String, Object> run(Map<String, Object> event, FunctionInvocation invocation) {
            return work.apply(event);
        }
    }

    @Test
    void invokeReturnsTheResponseOfTheFunction() {
        ApiResponse reply = post(PATH, Map.of(), "{\"topics\":[\"a\"],\"n\":1}");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.text()).isEqualTo("{\"topics\":[\"a\"],\"n\":1}");
        assertThat(reply.headers()).containsEntry("x-amz-executed-version", "$LATEST");
        assertThat(reply.headers()).containsKey("x-amzn-requestid").doesNotContainKey("x-amz-function-error");
    }

    @Test
    void httpFunctionsTakeTheEventsOfApiGateway() {
        String create = """
                {"rawPath": "/v3/clusters/test/topics", "requestContext": {"http": {"method": "POST"}}, "unknown": 1,
                 "headers": {"Content-Type": "application/json"}, "isBase64Encoded": true, "body": "eyJ0b3BpY19uYW1lIjoidCJ9"}""";
        String fetch = """
                {"rawPath": "/v3/clusters/test/topics/t/partitions/0/records", "rawQueryString": "offset=0&max_wait_ms=50",
                 "requestContext": {"http": {"method": "GET"}}}""";

        assertThat(invoke("lookup", create).path("body").asText()).contains("Call the function admin");
        assertThat(invoke("admin", create).path("statusCode").asInt()).isEqualTo(201);
        assertThat(invoke("fetch", fetch).path("body").asText()).contains("\"data\":[]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"produce", "fetch", "lookup", "admin", "transactions"})
    void emptyEventOfAnHttpFunctionReturns204(String name) {
        assertThat(invoke(name, "{}"))
                .hasToString("{\"statusCode\":204,\"headers\":{},\"multiValueHeaders\":null,\"cookies\":null,"
                        + "\"body\":\"\",\"isBase64Encoded\":false}");
    }

    @Test
    void eventOfAnotherServiceFailsAnHttpFunction() {
        ApiResponse reply = post("/2015-03-31/functions/produce/invocations", Map.of(), "{\"awslogs\":{}}");

        assertThat(reply.headers()).containsEntry("x-amz-function-error", "Unhandled");
        assertThat(reply.json().path("errorMessage").asText()).contains("this event was not stored");
    }

    @Test
    void invokeWithoutBodySendsAnEmptyEvent() {
        assertThat(post(PATH, Map.of(), "").status()).isEqualTo(200);
    }

    @Test
    void invokingAnUnknownFunctionReturns404() {
        ApiResponse reply = post("/2015-03-31/functions/other/invocations", Map.of(), "{}");

        assertThat(reply.status()).isEqualTo(404);
        assertThat(reply.body().utf8()).isEqualTo("{\"Type\":\"User\",\"Message\":\"Function not found: other\"}");
        assertThat(reply.headers()).containsEntry("x-amzn-errortype", "ResourceNotFoundException");
    }

    @Test
    void invokeReportsFunctionExceptionInHeaderAndBody() {
        ApiResponse reply = post("/2015-03-31/functions/broken/invocations", Map.of(), "{}");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.headers()).containsEntry("x-amz-function-error", "Unhandled");
        assertThat(reply.body().utf8())
                .startsWith("{\"errorMessage\":\"no luck\",\"errorType\":\"java.lang.IllegalStateException\",");
    }

    @Test
    void invalidJsonIsRejected() {
        assertRejected(400, "InvalidRequestContentException", post(PATH, Map.of(), "{"));
        assertRejected(400, "InvalidRequestContentException", post(PATH, Map.of(), "[]"));
        assertRejected(400, "InvalidRequestContentException", post(PATH, Map.of(), "{} {}"));
        assertRejected(400, "InvalidRequestContentException", post(PATH, Map.of(), "null"));
    }

    @Test
    void eventWithTooManyTokensIsRejected() {
        String event = "{\"a\":[" + "0,".repeat(HttpLimits.MAX_EVENT_TOKENS) + "0]}";

        assertRejected(400, "InvalidRequestContentException", post(PATH, Map.of(), event));
    }

    @Test
    void invokeSupportsAllInvocationTypesOfLambda() {
        assertThat(post(PATH, Map.of("x-amz-invocation-type", "DryRun"), "{}").status())
                .isEqualTo(204);
        assertThat(post(PATH, Map.of("x-amz-invocation-type", "Event"), "{}").status())
                .isEqualTo(202);
        assertRejected(
                400, "InvalidParameterValueException", post(PATH, Map.of("x-amz-invocation-type", "Later"), "{}"));
    }

    @Test
    void nonPostRequestIsRejected() {
        ApiResponse reply = SERVER.send("GET", PATH, Map.of(), "");

        assertThat(reply.status()).isEqualTo(405);
        assertThat(reply.headers()).containsEntry("allow", "POST");
    }

    @Test
    void crossOriginInvocationIsRejected() {
        assertRejected(403, "AccessDeniedException", post(PATH, Map.of("origin", "http://localhost"), "{}"));
    }

    @Test
    void nameWithASlashIsNotAPathOfTheInvokeApi() {
        assertThat(post("/2015-03-31/functions/a/b/invocations", Map.of(), "{}").text())
                .contains("nothing at this path");
    }

    private static void assertRejected(int status, String type, ApiResponse reply) {
        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.headers()).containsEntry("x-amzn-errortype", type);
    }

    private static JsonNode invoke(String name, String event) {
        return post(PATH.replace("echo", name), Map.of(), event).json();
    }

    private static ApiResponse post(String path, Map<String, String> headers, String body) {
        return SERVER.send("POST", path, headers, body);
    }
}
