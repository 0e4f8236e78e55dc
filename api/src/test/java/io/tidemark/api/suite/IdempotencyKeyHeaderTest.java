package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

abstract class IdempotencyKeyHeaderTest {
    private static final String ORDERS = TOPICS + "/orders";
    private static final String TWO_PARTITIONS = "{\"partition_id\":0}{\"partition_id\":1}";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createOrders() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":2}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"partition_id\":0}", "{}", "{}{}{}", TWO_PARTITIONS})
    void retryWithSameIdempotencyKeyReturnsOriginalOffsetsWithoutAppending(String records) {
        List<JsonNode> first = send("/records", "order 9", records).values();
        long stored = recordCount();

        assertThat(first)
                .isNotEmpty()
                .allSatisfy(report ->
                        assertThat(report.path("error_code").intValue()).isEqualTo(200));
        assertThat(first).noneMatch(report -> report.has("repeated"));
        assertThat(send("/records", "order 9", records).values()).isEqualTo(ProduceHandlerTest.asRepeated(first));
        assertThat(recordCount()).isEqualTo(stored).isEqualTo(first.size());
    }

    @Test
    void errorsThatClientsTellApartHaveANameAndKeepTheirSentence() {
        api.post(ORDERS + "/configs:alter", "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"500\"}]}");
        String record = "{\"value\":{\"type\":\"STRING\",\"data\":\"%s\"}}";
        String half = record.formatted("x".repeat(300));
        String large = record.formatted("x".repeat(600));
        send("/records", "used", "{}");

        assertError("new", "{\"later\":1}", "UNKNOWN_FIELD", "unknown field \"later\"");
        assertError(
                "new",
                "{}".repeat(HttpLimits.MAX_RECORDS + 1),
                "TOO_MANY_RECORDS",
                "send the rest in another request.");
        assertError("new", half + half, "TOO_MANY_RECORDS", "max.message.bytes is 500. Each record fits on its own");
        assertError("new", half + large, "TOO_LARGE", "Record 2 of the 2");
        assertError("new", large, "TOO_LARGE", "bytes, max.message.bytes allows 500");
        assertError("used", "{}{}", "IDEMPOTENCY_KEY_REUSED", "An earlier request with this Idempotency-Key");
        assertError("used", large, "IDEMPOTENCY_KEY_HAS_RECORDS", "An earlier request with this Idempotency-Key");
    }

    private void assertError(String key, String records, String name, String sentence) {
        JsonNode error = send("/records", key, records).values().stream()
                .filter(report -> report.has("error_name"))
                .findFirst()
                .orElseThrow();

        assertThat(error.path("message").asText()).contains(sentence);
        assertThat(error.path("error_name").asText()).isEqualTo(name);
    }

    @Test
    void retryWithSameIdempotencyKeyReturnsTheOriginalTimestamps() {
        send("/records", "order 9", "{\"partition_id\":0,\"timestamp\":7}{\"partition_id\":0,\"timestamp\":5}");

        List<JsonNode> again = send(
                        "/records",
                        "order 9",
                        "{\"partition_id\":0,\"timestamp\":8}{\"partition_id\":0,\"timestamp\":9}")
                .values();

        assertThat(again)
                .extracting(report -> report.path("timestamp").longValue())
                .containsExactly(7L, 5L);
    }

    @Test
    void reusedIdempotencyKeyWithOtherContentListsThatEntryAmongTheFailures() {
        String entries =
                "{\"entries\":[{\"id\":\"a\"},{\"id\":\"b\",\"value\":{\"type\":\"STRING\",\"data\":\"%s\"}}]}";
        send("/records:batch", "order 9", entries.formatted("tea"));

        JsonNode again =
                send("/records:batch", "order 9", entries.formatted("milk")).json();

        assertThat(again.path("successes").findValuesAsText("id")).containsExactly("a");
        assertThat(again.at("/failures/0/error_code").asInt()).isEqualTo(42200);
        assertThat(again.at("/failures/0/content_differs").asBoolean()).isTrue();
        assertThat(again.at("/failures/0/message").asText()).startsWith("This record was not stored");
        assertThat(recordCount()).isEqualTo(2);
    }

    @Test
    @Exhaustive
    void recordsAboveOneBatchAreSplitOnlyWithoutAKey() {
        String record = "{\"partition_id\":0,\"value\":{\"type\":\"STRING\",\"data\":\"" + "x".repeat(250) + "\"}}";

        assertThat(send("/records", "order 9", record.repeat(5_000)).values())
                .hasSize(5_000)
                .allMatch(report -> report.path("error_code").intValue() == 41300)
                .allMatch(report -> report.path("message").asText().contains("first 4033 of the 5000 records"));
        assertThat(recordCount()).isZero();
        send("/records", "order 9", record.repeat(4_033));
        assertThat(recordCount()).isEqualTo(4_033);
        assertThat(api.post(ORDERS + "/records", record.repeat(5_000)).values())
                .extracting(report -> report.path("offset").longValue())
                .isEqualTo(LongStream.range(4_033, 9_033).boxed().toList());
    }

    @Test
    void requestWhoseKeyHasStoredOtherContentInOnePlaceHasStatus422() {
        String record = "{\"value\":{\"type\":\"STRING\",\"data\":\"%s\"}}";
        String first = "{}" + record.formatted("tea");
        send("/records", "order 9", first);

        ApiResponse other = send("/records", "order 9", "{}" + record.formatted("milk"));

        assertThat(other.status()).isEqualTo(422);
        assertThat(other.values())
                .extracting(report -> report.path("error_code") + " " + report.path("content_differs"))
                .containsExactly("200 ", "42200 true");
        assertThat(send("/records", "order 9", first).status()).isEqualTo(200);
    }

    @Test
    void requestWithAKeyThatIsTooLargeForOnePartitionStoresNothingInTheOther() {
        api.post(ORDERS + "/configs:alter", "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"100\"}]}");

        ApiResponse refused = send("/records", "job", "{\"partition_id\":0}" + "{\"partition_id\":1}".repeat(20));

        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.values())
                .extracting(report -> report.path("error_name").asText())
                .containsOnly("TOO_MANY_RECORDS");
        assertThat(recordCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_048_576})
    void oneInvalidRecordRefusesAllPartitionsAndLeavesTheKeyUnused(int maxBytes) {
        api.post(
                ORDERS + "/configs:alter",
                "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"" + maxBytes + "\"}]}");
        String before = "{\"partition_id\":0}" + "{\"partition_id\":1}".repeat(9);

        ApiResponse refused =
                send("/records", "job", before + "{\"partition_id\":1,\"timestamp\":\"2036-01-01T00:00Z\"}");

        assertThat(refused.status()).isEqualTo(422);
        List<String> errors = refused.values().stream()
                .map(report -> report.path("kafka_error").asText())
                .toList();
        assertThat(errors.subList(0, 10)).containsOnly("OPERATION_NOT_ATTEMPTED");
        assertThat(errors.get(10)).isEqualTo("INVALID_TIMESTAMP");
        assertThat(recordCount()).isZero();
        assertThat(send("/records", "job", TWO_PARTITIONS).status()).isEqualTo(200);
        assertThat(recordCount()).isEqualTo(2);
    }

    @Test
    void invalidRecordDoesNotHideWhatItsKeyHasStoredInAnotherPartition() {
        send(
                "/records:batch",
                "job",
                "{\"entries\":[{\"id\":\"a\",\"partition_id\":0},{\"id\":\"b\",\"partition_id\":7}]}");

        ApiResponse again =
                send("/records", "job", "{\"partition_id\":0}{\"partition_id\":1,\"timestamp\":\"2036-01-01T00:00Z\"}");

        assertThat(again.status()).isEqualTo(422);
        assertThat(again.values())
                .extracting(report -> report.path("error_code").asInt())
                .containsExactly(200, 42200);
        assertThat(recordCount()).isOne();
    }

    @Test
    void requestWithNewIdempotencyKeyAppendsItsRecords() {
        send("/records", "order 9", "{}");
        send("/records", "order 10", "{}");

        assertThat(recordCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"partition_id\":0}{\"partition_id\":0}", TWO_PARTITIONS})
    void reusedIdempotencyKeyWithAnotherNumberOfRecordsIsRefused(String records) {
        send("/records", "order 9", "{\"partition_id\":0}");

        List<JsonNode> reports = send("/records", "order 9", records).values();

        assertThat(reports).hasSize(2).allSatisfy(report -> {
            assertThat(report.path("error_code").intValue()).isEqualTo(40002);
            assertThat(report.path("message").textValue()).contains("a different number of records");
        });
        assertThat(recordCount()).isEqualTo(1);
    }

    @Test
    void idempotencyKeyTogetherWithAProducerIdIsRejected() {
        String record = "{\"partition_id\":0,\"producer_id\":5,\"producer_epoch\":0,\"base_sequence\":0}";

        assertRejected(send("/records", "order 9", record), "not both");
    }

    @Test
    void emptyOrTooLongIdempotencyKeyIsRejected() {
        assertRejected(send("/records", "", "{}"), "1 to 255 characters");
        assertRejected(send("/records", "k".repeat(256), "{}"), "1 to 255 characters");
    }

    private void assertRejected(ApiResponse response, String message) {
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").textValue()).contains(message);
        assertThat(recordCount()).isZero();
    }

    private ApiResponse send(String path, String key, String body) {
        Map<String, String> headers = Map.of("content-type", "application/json", "idempotency-key", key);
        return api.send("POST", ORDERS + path, headers, body);
    }

    private long recordCount() {
        return highWatermark(0) + highWatermark(1);
    }

    private long highWatermark(int partition) {
        return api.get(ORDERS + "/partitions/" + partition + "/offset?offset_type=latest")
                .json()
                .path("offset")
                .longValue();
    }
}
