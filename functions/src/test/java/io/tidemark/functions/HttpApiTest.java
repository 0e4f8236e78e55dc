package io.tidemark.functions;

import static io.tidemark.functions.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpEventDispatcher;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.InvocationObserver;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.functions.InMemoryApiClient.HttpAnswer;
import io.tidemark.record.Bytes;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.KafkaError;
import io.tidemark.store.StoreUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HttpApiTest {
    private static final String FETCH = TOPICS + "/t/partitions/0/records?offset=0";
    private static final InvocationRunner INVOCATIONS =
            new InvocationRunner(Clock.systemUTC(), Duration.ofSeconds(6), InvocationObserver.NONE);

    private final InMemoryApiClient api = new InMemoryApiClient();

    @ParameterizedTest
    @CsvSource({"/", "/v3", "/v3/clusters/test/topics/t/nothing", "/v2/topics", "''", "//", "/v3/clusters/"})
    void unknownPathReturns404(String path) {
        HttpAnswer answer = api.get(path);
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.json().path("error_code").intValue()).isEqualTo(40404);
    }

    @Test
    void responseToUnsupportedHttpMethodListsTheAllowedMethods() {
        HttpAnswer answer = api.send("PATCH", TOPICS + "/t/partitions/0/records", Map.of(), "");
        assertThat(answer.status()).isEqualTo(405);
        assertThat(answer.headers()).containsEntry("allow", "GET, POST");
    }

    @ParameterizedTest
    @CsvSource({"%", "%2", "%zz", "%FF"})
    void pathWithInvalidPercentEncodingIsRejected(String segment) {
        assertThat(api.get(TOPICS + "/" + segment).status()).isEqualTo(400);
    }

    @Test
    void percentEncodedPathIsDecoded() {
        api.post(TOPICS, "{\"topic_name\":\"a.b\"}");
        assertThat(api.get("/v3/%63lusters/test/topics/a%2Eb").status()).isEqualTo(200);
        assertThat(api.post(TOPICS + "/a.b/records%3Abatch", "{\"entries\":[{\"id\":\"1\"}]}")
                        .status())
                .isEqualTo(207);
    }

    @ParameterizedTest
    @CsvSource({
        "application/json,201",
        "application/json; charset=utf-8,201",
        "Application/JSON,201",
        "text/plain,415",
        "application/octet-stream,415",
        "'',415",
    })
    void createTopicAcceptsOnlyJsonAsContentType(String type, int status) {
        HttpAnswer answer = api.send("POST", TOPICS, Map.of("Content-Type", type), "{\"topic_name\":\"t\"}");
        assertThat(answer.status()).isEqualTo(status);
    }

    @Test
    void bodyWithUnknownEncodingIsRejected() {
        Map<String, String> headers = Map.of("content-type", "application/json", "content-encoding", "br");
        HttpAnswer answer = api.send("POST", TOPICS, headers, "x");
        assertThat(answer.status()).isEqualTo(415);
        assertThat(answer.json().path("message").textValue()).contains("\"br\": send gzip, or no encoding");
    }

    @Test
    void unsupportedAcceptHeaderIsRejected() {
        HttpAnswer answer = api.send("GET", FETCH, Map.of("accept", "text/html"), "");
        assertThat(answer.status()).isEqualTo(406);
        assertThat(answer.json().path("message").textValue())
                .isEqualTo("The answer can only be application/json or application/octet-stream.");
    }

    @Test
    void errorIsJsonEvenIfClientAcceptsOnlyBinaryResponses() {
        HttpAnswer answer = api.send("GET", FETCH, Map.of("accept", "application/octet-stream"), "");
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.type()).isEqualTo("application/json");
    }

    @Test
    void bodyWithInvalidBase64OrUtf8Returns400() {
        Map<String, String> json = Map.of("content-type", "application/json");
        byte[] body = "{\"topic_name\":\"t\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(api.sendBinary("POST", TOPICS, json, body).status()).isEqualTo(201);
        assertThat(api.sendBinary("POST", TOPICS, json, new byte[] {(byte) 0xff})
                        .json()
                        .path("message")
                        .textValue())
                .isEqualTo("The body is not valid UTF-8.");
        assertThat(api.answer(InMemoryApiClient.event("POST", TOPICS, json, "?", true))
                        .status())
                .isEqualTo(400);
        assertThat(api.send("POST", TOPICS, json, "\"\ud800\"").status()).isEqualTo(400);
    }

    @Test
    void lambdaEventWithoutHttpMethodIsRejected() {
        APIGatewayV2HTTPEvent event =
                APIGatewayV2HTTPEvent.builder().withVersion("1.0").build();
        APIGatewayV2HTTPResponse response = answer(dispatcher(request -> ApiReply.noContent()), event);
        assertThat(response.getStatusCode()).isEqualTo(400);
        assertThat(response.getBody()).contains("payload format 2.0");
    }

    @Test
    void adminRequestSentToTheFetchFunctionReturns404() {
        APIGatewayV2HTTPResponse response = answer(
                dispatcher(request -> ApiReply.noContent()),
                InMemoryApiClient.event("GET", "/v3/clusters", Map.of(), "", false));
        assertThat(response.getStatusCode()).isEqualTo(404);
        assertThat(response.getBody())
                .contains("The function fetch does not answer this path. Call the function admin.");
    }

    @Test
    void unexpectedExceptionReturns500WithRequestIdButNoDetails() {
        APIGatewayV2HTTPResponse response = failing(new IllegalStateException("secret"));
        assertThat(response.getStatusCode()).isEqualTo(500);
        assertThat(response.getBody())
                .isEqualTo("{\"error_code\":50000,\"message\":\"Unexpected error. It was logged with request id"
                        + " request-1.\"}");
    }

    @ParameterizedTest
    @EnumSource
    void unavailableStoreCauses503WithRetryAfterHeader(StoreUnavailableException.Kind kind) {
        APIGatewayV2HTTPResponse response =
                failing(new StoreUnavailableException(StoreUnavailableException.Effect.NONE, kind, "secret"));
        assertThat(response.getStatusCode()).isEqualTo(503);
        assertThat(response.getHeaders()).containsEntry("retry-after", "1");
        assertThat(response.getBody())
                .contains("\"KAFKA_STORAGE_ERROR\"", kind.advice())
                .doesNotContain("secret");
    }

    @Test
    void requestIsRejectedIfLambdaHasTooLittleTimeLeft() {
        api.setRemainingTime(Duration.ofMillis(5_999));
        HttpAnswer late = api.post(TOPICS, "{\"topic_name\":\"t\"}");
        assertThat(late.status()).isEqualTo(503);
        assertThat(late.headers()).containsEntry("retry-after", "1");
        assertThat(late.json().path("kafka_error").textValue()).isEqualTo("REQUEST_TIMED_OUT");

        api.setRemainingTime(Duration.ofSeconds(6));
        assertThat(api.get(TOPICS + "/t").status()).isEqualTo(404);
        assertThat(api.post(TOPICS, "{\"topic_name\":\"t\"}").status()).isEqualTo(201);
    }

    @Test
    void corruptBatchInTheStoreReturns503WithKafkaErrorCorruptMessage() {
        APIGatewayV2HTTPResponse response = failing(new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, "CRC at 5"));
        assertThat(response.getStatusCode()).isEqualTo(503);
        assertThat(StrictJsonMapper.read(response.getBody()).path("kafka_error").textValue())
                .isEqualTo("CORRUPT_MESSAGE");
    }

    @ParameterizedTest
    @CsvSource({"4499999,200", "4500000,200", "4500001,500"})
    void oversizedResponseIsReplacedByAnError(int size, int status) {
        APIGatewayV2HTTPResponse response =
                answer(dispatcher(request -> ApiReply.binary(Bytes.wrap(new byte[size]))), fetchEvent());
        assertThat(response.getStatusCode()).isEqualTo(status);
    }

    @Test
    void creatingADispatcherFailsIfARouteHasNoHandler() {
        assertThatThrownBy(() -> new HttpEventDispatcher(HttpLambdaFunction.FETCH, "test", INVOCATIONS, Map.of()))
                .hasMessageContaining("fetchRecords");
    }

    private static APIGatewayV2HTTPResponse failing(RuntimeException failure) {
        HttpEventDispatcher dispatcher = dispatcher(request -> {
            throw failure;
        });
        return answer(dispatcher, fetchEvent());
    }

    private static APIGatewayV2HTTPResponse answer(HttpEventDispatcher dispatcher, APIGatewayV2HTTPEvent event) {
        return dispatcher.answer(event, FixedLambdaContext.with(Duration.ofSeconds(25)));
    }

    private static HttpEventDispatcher dispatcher(RouteHandler fetch) {
        return new HttpEventDispatcher(HttpLambdaFunction.FETCH, "test", INVOCATIONS, Map.of("fetchRecords", fetch));
    }

    private static APIGatewayV2HTTPEvent fetchEvent() {
        return InMemoryApiClient.event("GET", FETCH, Map.of(), "", false);
    }
}
