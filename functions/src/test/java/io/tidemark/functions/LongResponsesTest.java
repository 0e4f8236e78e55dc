package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Asks for lists and results with the longest names, and with text that grows most when it is escaped.
 * {@link LambdaApiHost} counts the bytes that the function writes, and fails if Lambda would refuse them.
 */
@Exhaustive
@Nightly
class LongResponsesTest {
    /** A word that is also whole base64. It gives each report a warning. */
    private static final List<Map<String, String>> DOUBTFUL_HEADER = List.of(Map.of("name", "h", "value", "shop"));

    private static final String CLUSTER_ID = "c".repeat(64);
    private static final String CLUSTER = "/v3/clusters/" + CLUSTER_ID;
    private static final String TOPIC_NAME = "t".repeat(249);
    private static final String TOPIC = CLUSTER + "/topics/" + TOPIC_NAME;

    private final LambdaApiHost host = new LambdaApiHost();

    @BeforeEach
    void start() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        TestProcess tidemark = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
        host.start(TestDependencies.of(tidemark, CLUSTER_ID, Clock.systemUTC())
                .with(new SubscriberInvocationConfig(
                        _ -> Optional.empty(), 100_000, SubscriberInvocationConfig.NONE.invoker(), _ -> {}, _ -> {})));
    }

    @Test
    void topicsComeOnceEach() {
        List<String> names = names(1_001, "t", 249);
        names.forEach(name -> createTopic(name, 1, Map.of()));

        requireSeveralPages(CLUSTER + "/topics?include_authorized_operations=true", "topic_name", names);
    }

    @Test
    void tablesComeOnceEach() {
        List<String> names = names(60, "t", 100);
        String columns = "a string /" + "\1".repeat(20_000);
        names.forEach(name ->
                createTopic(name, 1, Map.of("tidemark.table.enable", "true", "tidemark.table.columns", columns)));

        requireSeveralPages(CLUSTER + "/tables", "topic_name", names);
    }

    @Test
    void subscriptionsComeOnceEach() {
        createTopic(TOPIC_NAME, 200, Map.of());
        List<String> names = names(200, "s", 64);
        names.forEach(name -> send(
                "PUT",
                TOPIC + "/subscriptions/" + name,
                Map.<String, Object>of("function", "\1".repeat(500), "dead_letters", false)));

        requireSeveralPages(TOPIC + "/subscriptions", "subscription_name", names);
    }

    @Test
    void transactionsComeOnceEach() {
        List<String> ids = names(101, "\1", 512);
        ids.forEach(id -> send("POST", CLUSTER + "/producers", Map.of("transactional_id", id)));

        requireSeveralPages(CLUSTER + "/transactions", "transactional_id", ids);
    }

    @Test
    void listOfSchemasThatGrowsAboveTheLimitNamesTheParametersForItsParts() {
        List<String> subjects = names(12, "s", 10);
        String schema = StrictJsonMapper.text(Map.of("description", "\"".repeat(100_000)));
        subjects.forEach(subject ->
                send("POST", "/subjects/" + subject + "/versions", Map.of("schemaType", "JSON", "schema", schema)));

        assertThat(host.send("GET", "/schemas", Map.of(), "")
                        .json()
                        .path("message")
                        .asText())
                .contains("offset and limit");
        assertThat(List.of(get("/schemas?limit=7"), get("/schemas?offset=7")))
                .flatMap(part -> part.findValuesAsText("subject"))
                .isEqualTo(subjects);
    }

    @Test
    void eachStoredRecordGetsItsOffsetAlthoughItsWholeResultHasNoRoom() {
        createTopic(TOPIC_NAME, 1, Map.of());
        String subject = "\\".repeat(500);
        send("POST", "/subjects/" + RestResourcePathAndName.encode(subject) + "/versions", Map.of("schema", "\"int\""));
        String record = StrictJsonMapper.text(Map.<String, Object>of(
                "headers", DOUBTFUL_HEADER, "value", Map.<String, Object>of("subject", subject, "data", 1)));

        List<JsonNode> results =
                ok(send("POST", TOPIC + "/records", record.repeat(5_000))).values();

        assertThat(results)
                .map(result -> result.path("offset").asInt(-1))
                .isEqualTo(IntStream.range(0, 5_000).boxed().toList());
        assertThat(results)
                .isNotEmpty()
                .allMatch(result -> result.at("/value/schema_id").isInt() && result.has("warning"));
    }

    @Test
    void eachEntryGetsItsResultAlthoughItsWholeResultHasNoRoom() {
        createTopic(TOPIC_NAME, 1, Map.of());
        String subject = "\\".repeat(500);
        send("POST", "/subjects/" + RestResourcePathAndName.encode(subject) + "/versions", Map.of("schema", "\"int\""));
        Map<String, Object> payload = Map.<String, Object>of("subject", subject, "data", 1);
        List<String> ids = names(1_000, "\1", 80);
        List<Map<String, Object>> entries = ids.stream()
                .map(id ->
                        Map.<String, Object>of("id", id, "key", payload, "value", payload, "headers", DOUBTFUL_HEADER))
                .toList();

        JsonNode results = send("POST", TOPIC + "/records:batch", Map.of("entries", entries))
                .json();

        assertThat(results.path("successes").findValuesAsText("id")).isEqualTo(ids);
    }

    @Test
    void errorThatQuotesALoneSurrogateIsValidText() {
        // The parser quotes only the first half of the character that it does not expect.
        ApiResponse response = send("POST", CLUSTER + "/topics", "{" + Character.toString(0x1F600) + "}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains("?");
    }

    private void requireSeveralPages(String path, String field, List<String> names) {
        List<List<String>> pages = new ArrayList<>();
        for (String next = path; next != null && pages.size() < 10; ) {
            JsonNode page = get(next);
            pages.add(page.path("data").findValuesAsText(field));
            next = page.at("/metadata/next").textValue();
        }
        assertThat(pages).hasSize(2);
        assertThat(pages.stream().flatMap(List::stream).sorted().toList()).isEqualTo(names);
    }

    private static List<String> names(int count, String letter, int length) {
        return IntStream.range(0, count)
                .mapToObj(i -> letter.repeat(length - 4) + (1_000 + i))
                .toList();
    }

    private void createTopic(String name, int partitions, Map<String, String> configs) {
        List<?> pairs = configs.entrySet().stream()
                .map(config -> Map.of("name", config.getKey(), "value", config.getValue()))
                .toList();
        send(
                "POST",
                CLUSTER + "/topics",
                Map.<String, Object>of("topic_name", name, "partitions_count", partitions, "configs", pairs));
    }

    private JsonNode get(String target) {
        return ok(host.send("GET", target, Map.of(), "")).json();
    }

    private ApiResponse send(String method, String path, Map<String, Object> body) {
        return ok(send(method, path, StrictJsonMapper.text(body)));
    }

    private ApiResponse send(String method, String path, String body) {
        return host.send(method, path, Map.of("content-type", "application/json"), body);
    }

    private static ApiResponse ok(ApiResponse response) {
        assertThat(response.status()).as(response::text).isLessThan(300);
        return response;
    }
}
