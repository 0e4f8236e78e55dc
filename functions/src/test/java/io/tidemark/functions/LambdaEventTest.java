package io.tidemark.functions;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationObserver;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what only the Lambda host has: events, separate functions, and a timeout. */
class LambdaEventTest {
    private static final String CLUSTER = "/v3/clusters/test";
    private static final Map<String, String> JSON = Map.of("content-type", "application/json");
    private static final Duration TIME = Duration.ofSeconds(25);

    private final List<FunctionInvocation> ended = new ArrayList<>();
    private final LambdaApiHost host = new LambdaApiHost();

    @BeforeEach
    void start() {
        InvocationObserver observer = new InvocationObserver() {
            @Override
            public void started(FunctionInvocation invocation) {}

            @Override
            public void ended(FunctionInvocation invocation, Duration elapsed) {
                ended.add(invocation);
            }
        };
        Clock clock = Clock.fixed(InMemoryApiClient.NOW, ZoneOffset.UTC);
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        host.start(TestDependencies.of(
                tidemark,
                "test",
                clock,
                new InvocationRunner(clock, Duration.ofSeconds(6), observer),
                Duration.ofSeconds(15)));
    }

    @Test
    void callHasTheRequestIdOfLambdaAndAnAnonymousCaller() {
        host.send("GET", TOPICS, Map.of(), "");

        assertThat(ended)
                .extracting(FunctionInvocation::context)
                .containsExactly(new CallContext("request", Caller.ANONYMOUS, TIME));
    }

    @ParameterizedTest
    @CsvSource({"/", "''", "//", "/healthz", "/metrics", "/v3/clusters/test/consumer-groups"})
    void pathThatOnlyAServerHasReturns404(String path) {
        assertThat(host.send("GET", path, Map.of(), "")
                        .json()
                        .path("error_code")
                        .intValue())
                .isEqualTo(40404);
    }

    @Test
    void eventStreamIsNotOffered() {
        assertThat(host.send(
                                "GET",
                                TOPICS + "/t/partitions/0/records?offset=0",
                                Map.of("accept", "text/event-stream"),
                                "")
                        .status())
                .isEqualTo(406);
    }

    @Test
    void bodyWithInvalidBase64OrAnUnpairedSurrogateReturns400() {
        assertThat(host.response(HttpLambdaFunction.ADMIN, LambdaApiHost.event("POST", TOPICS, JSON, "?", true), TIME)
                        .status())
                .isEqualTo(400);
        assertThat(host.send("POST", TOPICS, JSON, "\"\ud800\"").status()).isEqualTo(400);
    }

    @Test
    void lambdaEventWithoutHttpMethodIsRejected() {
        ApiResponse response = host.response(
                HttpLambdaFunction.FETCH,
                APIGatewayV2HTTPEvent.builder().withVersion("1.0").build(),
                TIME);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains("payload format 2.0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'awslogs':{'data':'H4sI'}}",
                "{'Records':[{'eventSource':'aws:sqs','body':'tea'}]}",
                "{'eventSource':'aws:kafka','records':{'orders-0':[]}}",
                "{'version':'0','source':'shop','detail-type':'Order','detail':{'item':'tea'}}",
                "{'version':'0','source':'shop','detail-type':'Scheduled Event','detail':{'item':'tea'}}",
                "{'version':'0','source':'aws.events','detail-type':'AWS API Call via CloudTrail','detail':{}}",
                "{'version':'1.0','requestContext':{'condition':'Success'},'requestPayload':{'item':'tea'}}",
                "[{'body':'tea'}]",
                "{'item':'tea'}",
                "{'body':'tea'}",
                "{'body':{'item':'tea'},'headers':[]}",
                "'tea'",
                "7"
            })
    void eventWithTheDataOfAnotherServiceFailsAndSaysWhatToDo(String event) {
        assertThatThrownBy(() -> invoke(event))
                .hasMessageContainingAll("function produce", "this event was not stored", "/values")
                .hasMessageNotContaining("tea");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'version':'0','source':'aws.events','detail-type':'Scheduled Event','detail':{}}",
                "{'version':'0','source':'aws.scheduler','detail-type':'Scheduled Event','detail':'{}'}"
            })
    void emptyOrScheduledEventOnlyWarmsTheFunction(String event) {
        assertThat(invoke(event).path("statusCode").intValue()).isEqualTo(204);
    }

    @Test
    void eventWithTooManyTokensFailsAndSaysWhatToDo() {
        Map<String, int[]> event = Map.of("Records", new int[HttpLimits.MAX_EVENT_TOKENS]);

        assertThatThrownBy(() -> LambdaApiHost.invoke(host.handler(HttpLambdaFunction.PRODUCE), event, TIME))
                .hasMessageContaining("this event was not stored");
    }

    @Test
    void requestInPayloadFormat1Returns400() {
        assertThat(invoke("{'httpMethod':'POST','path':'/','body':'tea'}").toString())
                .contains("\"statusCode\":400", "payload format 2.0");
    }

    @Test
    void requestMayHaveItsFieldsInAnyLetterCase() {
        String event = "{'RawPath':'" + TOPICS + "/t/values','RequestContext':{'Http':{'Method':'POST'}}}";

        assertThat(invoke(event).path("body").asText()).contains("UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    void refusedValueCountsAsOneError() {
        host.send("POST", TOPICS + "/missing/values", Map.of(), "tea");

        assertThat(ended.get(0).errors()).isEqualTo(Map.of("UNKNOWN_TOPIC_OR_PARTITION", 1L));
    }

    @Test
    void adminRequestSentToTheFetchFunctionReturns404() {
        ApiResponse response = host.response(
                HttpLambdaFunction.FETCH, LambdaApiHost.event("GET", "/v3/clusters", Map.of(), "", false), TIME);

        assertThat(response.status()).isEqualTo(404);
        assertThat(response.text()).contains("The function fetch does not serve this path. Call the function admin.");
    }

    @Test
    void requestIsRejectedIfLambdaHasTooLittleTimeLeft() {
        APIGatewayV2HTTPEvent create = LambdaApiHost.event("POST", TOPICS, JSON, "{\"topic_name\":\"t\"}", false);

        ApiResponse late = host.response(HttpLambdaFunction.ADMIN, create, Duration.ofMillis(5_999));

        assertThat(late.status()).isEqualTo(503);
        assertThat(late.headers()).containsEntry("retry-after", "1");
        assertThat(late.json().path("kafka_error").textValue()).isEqualTo("REQUEST_TIMED_OUT");
        assertThat(host.send("GET", TOPICS + "/t", Map.of(), "").status()).isEqualTo(404);
        assertThat(host.response(HttpLambdaFunction.ADMIN, create, Duration.ofSeconds(6))
                        .status())
                .isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({"50%", "a%20b", "a b", "a+b", "ä", "a:b", "a#b"})
    void transactionalIdInPathIsNotPercentDecodedTwice(String id) {
        init(id);

        assertThat(routed("GET", id, "").json().path("transactional_id").textValue())
                .isEqualTo(id);
        String end = "{\"producer_id\":" + routed("GET", id, "").json().path("producer_id")
                + ",\"producer_epoch\":0,\"committed\":false}";
        assertThat(routed("POST", id + ":end", end).status()).isEqualTo(200);
    }

    /** The events are those of a function URL behind the REST API of localstack/stack/api.tf. */
    @Test
    void idKeepsItsCharactersInThePathAndTheQueryFromLocalStack() {
        String id = "a b+%41";
        init(id);
        Map<String, String> headers = Map.of("tidemark-gateway", "localstack");

        for (String target : List.of(id, "-?transactional_id=a+b%2B%2541")) {
            APIGatewayV2HTTPEvent event =
                    LambdaApiHost.event("GET", CLUSTER + "/transactions/" + target, headers, "", false);
            event.setRouteKey("$default");

            ApiResponse response = host.response(HttpLambdaFunction.TRANSACTIONS, event, TIME);

            assertThat(response.json().path("transactional_id").textValue())
                    .as(target)
                    .isEqualTo(id);
        }
    }

    @Test
    void requestThroughApiGatewayWithSlashInTransactionalIdReturns404() {
        init("a/b");

        assertThat(routed("GET", "a/b", "").status()).isEqualTo(404);
    }

    @Test
    void fetchWithOffsetOutOfRangeIncreasesErrorMetric() {
        host.send("POST", TOPICS, JSON, "{\"topic_name\":\"t\"}");

        host.send("GET", TOPICS + "/t/partitions/0/records?offset=1", Map.of(), "");

        assertThat(ended.get(1).errors()).isEqualTo(Map.of("OFFSET_OUT_OF_RANGE", 1L));
    }

    private JsonNode invoke(String event) {
        return LambdaApiHost.invoke(
                host.handler(HttpLambdaFunction.PRODUCE), StrictJsonMapper.read(event.replace('\'', '"')), TIME);
    }

    private void init(String id) {
        assertThat(host.send("POST", CLUSTER + "/producers", JSON, "{\"transactional_id\":\"" + id + "\"}")
                        .status())
                .isEqualTo(200);
    }

    /** Sends a request as API Gateway passes it on: the event names the route, and its path is already decoded. */
    private ApiResponse routed(String method, String lastSegment, String body) {
        APIGatewayV2HTTPEvent event =
                LambdaApiHost.event(method, CLUSTER + "/transactions/" + lastSegment, JSON, body, false);
        event.setRouteKey(method + " /v3/clusters/{cluster_id}/transactions/{transactional_id}");
        return host.response(HttpLambdaFunction.TRANSACTIONS, event, TIME);
    }
}
