package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Input as people type it is understood, or gets a warning. */
abstract class TypedInputTest {
    private static final String JSON = "application/json";
    private static final String TOPIC = TOPICS + "/orders";
    private static final String RECORDS = TOPIC + "/records";
    private static final String PARTITION = TOPIC + "/partitions/0";
    private static final String TOO_OLD = "older than the topic's retention.ms (604800000)";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createTopic() {
        api.post(TOPICS, """
            {"topic_name":"orders","configs":[{"name":"retention.ms","value":"604800000"}]}""");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        application/json     | [{},{}]
        application/json     | \ufeff{} {}
        application/x-ndjson | {} {}
        application/json     | {"key":{"type":"string","data":"k"}} {"value":{"type":"Json","data":1}}
        application/json     | {"timestamp":"2026-05-01"} {"timestamp":"2026-05-01 12:00+0200"}
        """)
    void unambiguousBodyIsStoredWithoutAWarning(String type, String body) {
        List<JsonNode> reports = api.postAsTyped(RECORDS, type, body).values();

        assertThat(reports).extracting(report -> report.path("offset").asText()).containsExactly("0", "1");
        assertThat(reports).isNotEmpty().noneMatch(report -> report.has("warning"));
    }

    @Test
    void arrayHasTheSameLimitsAsAStream() {
        assertThat(api.postAsTyped(RECORDS, JSON, "[" + "{},".repeat(5_000) + "{}]")
                        .text())
                .contains("more than 5000 records");
        assertThat(api.postAsTyped(RECORDS, JSON, "[]").status()).isEqualTo(400);
    }

    @Test
    void wordsInAQueryMayHaveAnyLetterCase() {
        api.post(RECORDS, "{}");

        assertThat(api.get(PARTITION + "/records?offset=EARLIEST&isolation_level=READ_COMMITTED")
                        .json()
                        .path("data"))
                .hasSize(1);
        assertThat(api.get(PARTITION + "/offset?offset_type=Timestamp&timestamp=2026-05-01")
                        .json()
                        .path("offset")
                        .asText())
                .isEqualTo("0");
        assertThat(api.get(PARTITION + "/offset?offset_type=Earliest_And_Latest")
                        .json())
                .isEqualTo(api.get(PARTITION + "/offset?offset_type=earliest_and_latest")
                        .json());
    }

    @ParameterizedTest
    @CsvSource({
        "1779292800000000, looks like microseconds",
        "1779292800000000000, looks like nanoseconds",
        "20260520, Write a date as 2026-05-20",
    })
    void numberThatIsProbablyNoMillisecondsIsRefused(long time, String message) {
        List<InMemoryApiClient.ApiResponse> responses = List.of(
                api.post(RECORDS, "{\"timestamp\":" + time + "}"),
                api.get(PARTITION + "/records?from=" + time),
                api.get(PARTITION + "/offset?offset_type=timestamp&timestamp=" + time),
                api.post(
                        "/v3/clusters/test/offsets:list",
                        "{\"partitions\":[{\"topic_name\":\"orders\",\"partition_id\":0,\"timestamp\":" + time
                                + "}]}"));

        assertThat(responses).allSatisfy(response -> {
            assertThat(response.json().path("error_code").asText()).startsWith("400");
            assertThat(response.json().path("message").asText()).contains(message);
        });
        assertThat(api.get(RECORDS).json().required("data")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0", "1779292800000", "253402300799000", "9007199254740991", "9223372036854775807"})
    void millisecondsAndUsualNumbersForNoLimitAreTaken(long time) {
        assertThat(api.get(PARTITION + "/records?from=" + time).status()).isEqualTo(200);
        assertThat(api.get(RECORDS + "?to=" + time).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"test, true", "PROD, true", "d2Vi, false", "AQ==, false", "q83vEjRW, false", "'', false"})
    void headerValueThatLooksLikeTextGetsAWarning(String value, boolean warns) {
        JsonNode report = api.post(RECORDS, "{\"headers\":[{\"name\":\"h\",\"value\":\"" + value + "\"}]}")
                .json();

        assertThat(report.path("error_code").intValue()).isEqualTo(200);
        assertThat(warning(report).contains("headers[0] looks like text")).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({"web", "userId", "d2ViIQ", "a"})
    void headerValueThatIsNoWholeBase64IsRefused(String value) {
        JsonNode report = api.post(RECORDS, "{\"headers\":[{\"name\":\"h\",\"value\":\"" + value + "\"}]}")
                .json();

        assertThat(report.path("error_code").asText()).startsWith("400");
        assertThat(report.path("message").asText()).contains("headers[0]", "use the field \"text\"");
    }

    @Test
    void headerMayHaveValueAndTextOnlyIfTheyAgree() {
        String record = "{\"headers\":[{\"name\":\"h\",\"value\":\"d2Vi\",\"text\":\"%s\"}]}";

        assertThat(api.post(RECORDS, record.formatted("web")).status()).isEqualTo(200);
        assertThat(api.post(RECORDS, record.formatted("app")).text()).contains("text differs from value");
    }

    @Test
    @Exhaustive
    void headerWithNoRoomForItsTextIsStillRead() {
        api.send("PUT", TOPIC + "/configs/max.message.bytes", Map.of("content-type", JSON), "{\"value\":\"4000000\"}");
        api.post(RECORDS, "{\"headers\":[{\"name\":\"h\",\"text\":\"" + "x".repeat(3_000_000) + "\"}]}");

        for (String target : List.of(RECORDS, PARTITION + "/records?offset=0")) {
            JsonNode header = api.get(target).json().at("/data/0/headers/0");
            assertThat(header.path("value").asText().length()).isEqualTo(4_000_000);
            assertThat(header.has("text")).isFalse();
        }
    }

    @Test
    void everyProduceRouteWarnsAboutRecordsThatRetentionWillDelete() {
        NewRecord old = new NewRecord(5, Optional.empty(), Optional.empty(), List.of());
        byte[] batch = BatchWriter.write(List.of(old), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)
                .toByteArray();

        List<JsonNode> reports = api.post(
                        RECORDS, "{\"timestamp\":\"2026-04-24T11:59:59Z\"} {\"timestamp\":\"2026-04-24T12:00:00Z\"}")
                .values();
        ApiResponse entries = api.post(RECORDS + ":batch", "{\"entries\":[{\"id\":\"a\",\"timestamp\":5}]}");
        ApiResponse binary = api.sendBinary(
                "POST", PARTITION + "/records", Map.of("content-type", "application/octet-stream"), batch);

        assertThat(List.of(reports.get(0), entries.json().at("/successes/0"), binary.json()))
                .allSatisfy(report -> assertThat(warning(report)).contains(TOO_OLD));
        assertThat(warning(reports.get(1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"retention.ms, -1", "cleanup.policy, compact", "message.timestamp.type, LogAppendTime"})
    void topicThatKeepsOldRecordsGivesNoWarning(String config, String value) {
        api.send("PUT", TOPIC + "/configs/" + config, Map.of("content-type", JSON), "{\"value\":\"" + value + "\"}");

        JsonNode report = api.post(RECORDS, "{\"timestamp\":5,\"key\":{\"type\":\"STRING\",\"data\":\"k\"}}")
                .json();

        assertThat(report.path("error_code").intValue()).isEqualTo(200);
        assertThat(warning(report)).isEmpty();
    }

    private static String warning(JsonNode answer) {
        return answer.path("warning").asText();
    }
}
