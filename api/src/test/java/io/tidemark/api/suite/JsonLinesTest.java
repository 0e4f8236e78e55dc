package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.NOW;
import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class JsonLinesTest {
    private static final String VALUES = TOPICS + "/logs/values";
    private static final String TYPE = "application/x-ndjson";
    private static final Map<String, String> WITH_KEY = Map.of("content-type", TYPE, "idempotency-key", "chunk 1");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    private final LogTopic logs = new LogTopic(api);

    @Test
    void eachLineThatIsNotBlankBecomesOneRecordWithTheKeyOfTheRequest() {
        String body = "\uFEFF{\"n\": 1.50}\r\n\r\n \t\n[1,2]\nError: no JSON\n  at line 7";

        ApiResponse response = api.send(
                "POST", VALUES + "?key=web-1", Map.of("content-type", "Application/X-NDJSON; charset=utf-8"), body);

        assertThat(response.json().path("record_count").asInt()).isEqualTo(4);
        assertThat(response.json().path("last_offset").asInt()).isEqualTo(3);
        assertThat(logs.values()).containsExactly("{\"n\": 1.50}", "[1,2]", "Error: no JSON", "  at line 7");
        assertThat(logs.records())
                .extracting(record -> record.at("/key/data").asText())
                .containsOnly("web-1");
    }

    @ParameterizedTest
    @CsvSource({
        "application/ndjson",
        "application/jsonl",
        "application/x-jsonl",
        "application/jsonlines",
        "application/x-jsonlines",
        "application/json-lines"
    })
    void otherNameOfTheTypeAlsoMeansLines(String type) {
        api.send("POST", VALUES, Map.of("content-type", type), "{}\n[]\n");

        assertThat(logs.values()).containsExactly("{}", "[]");
    }

    @ParameterizedTest
    @CsvSource({"'[{\"t\":1777633200},{\"t\":1777633201}]'", "'{\"t\":1777633200}\n{\"t\":1777633201}'"})
    void batchThatIsStoredAsOneValueGetsAWarningWithATimeField(String batch) {
        Map<String, String> json = Map.of("content-type", "application/json");

        ApiResponse response = api.send("POST", VALUES + "?time_field=t", json, batch);

        assertThat(response.json().path("warning").asText()).contains("stored as one record", TYPE);
        assertThat(api.send("POST", VALUES, json, batch).json().has("warning")).isFalse();
        assertThat(logs.values()).containsExactly(batch, batch);
    }

    @Test
    void bodyWithoutLinesStoresNothingAndNeedsItsTopic() {
        assertThat(send("", "\n").json().path("record_count").asText()).isEqualTo("0");
        assertThat(logs.records()).isEmpty();
        assertThat(api.send("POST", TOPICS + "/missing/values", Map.of("content-type", TYPE), "")
                        .status())
                .isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        date       | {"date":1777633200.123456}                      | 2026-05-01T11:00:00.123Z
        date       | {"date":1.7776332e9}                            | 2026-05-01T11:00:00Z
        time       | {"a":{"time":5},"b":NaN,"time":1777633200123}   | 2026-05-01T11:00:00.123Z
        time       | {"time":1777633200123456}                       | 2026-05-01T11:00:00.123Z
        time       | {"time":"1777633200123456789"}                  | 2026-05-01T11:00:00.123Z
        @timestamp | {"@timestamp":"2026-05-01T13:00:00.123456789+02:00"} | 2026-05-01T11:00:00.123Z
        log.at     | {"log":[1],"x":{},"log":{"at":"2026-05-01T11:00:00Z"}} | 2026-05-01T11:00:00Z
        log.at     | {"log":{"a":1},"log.at":"2026-05-01T11:00:00Z"} | 2026-05-01T11:00:00Z
        time       | {"time":"2026-05-01T11:00:00Z","cut":"of        | 2026-05-01T11:00:00Z
        """)
    void timeFieldGivesTheRecordItsTime(String field, String line, Instant time) {
        assertThat(send("?time_field=" + field, line).json().has("warning")).isFalse();
        assertThat(logs.times()).containsExactly(time);
    }

    @Test
    void lineWithoutAUsableTimeGetsItsArrivalTimeAndKeepsItsValue() {
        logs.configure("message.timestamp.before.max.ms", 86_400_000);
        List<String> lines = List.of(
                "{}",
                "{\"time\":null}",
                "{\"time\":{\"seconds\":1777633200}}",
                "{\"time\":\"noon\"}",
                "{\"time\":\"2026-05-01 11:00:00\"}",
                "{\"time\":\"0001-01-01T00:00:00Z\"}",
                "{\"time\":\"2026-05-01T13:00:01Z\"}",
                "{\"time\":\"2026-04-30T12:00:01Z\"}",
                "{\"time\":20260501}",
                "{\"time\":12.5}",
                "{\"time\":-1777633200}",
                "{\"time\":1e999999999}",
                "{\"time\":99999999999999999999999}",
                "{\"a\":" + "[".repeat(2_000),
                "{\"time\"",
                "plain text");

        ApiResponse response = send("?time_field=time", String.join("\n", lines));

        assertThat(response.json().path("warning").asText()).startsWith("In 16 of 16 records");
        assertThat(logs.values()).isEqualTo(lines);
        assertThat(logs.times()).containsOnly(NOW);
    }

    @Test
    void timeMoreThanADayAheadIsReplacedEvenIfTheTopicAcceptsIt() {
        logs.configure("message.timestamp.after.max.ms", Long.MAX_VALUE);

        send("?time_field=t", "{\"t\":\"2026-05-02T12:00:00Z\"}\n{\"t\":\"2026-05-02T12:00:01Z\"}");

        assertThat(logs.times()).containsExactly(Instant.parse("2026-05-02T12:00:00Z"), NOW);
    }

    @Test
    void invalidUtf8DoesNotHideTheTimeField() {
        byte[] line = "{\"city\":\"Köln\",\"t\":1777633200}".getBytes(ISO_8859_1);

        api.sendBinary("POST", VALUES + "?time_field=t", Map.of("content-type", TYPE), line);

        assertThat(logs.times()).containsExactly(Instant.parse("2026-05-01T11:00:00Z"));
    }

    @Test
    void timeFieldAlsoAppliesToASingleValue() {
        api.post(VALUES + "?time_field=t", "{\n\"t\":1777633200\n}");

        assertThat(logs.times()).containsExactly(Instant.parse("2026-05-01T11:00:00Z"));
    }

    @Test
    void compressedRequestOfSeveralBatchesKeepsItsOrderInOnePartition() {
        logs.configure("max.message.bytes", 200);
        List<String> lines =
                IntStream.range(0, 100).mapToObj(n -> "{\"n\":" + n + "}").toList();

        api.sendBinary(
                "POST",
                VALUES,
                Map.of("content-type", TYPE, "content-encoding", "gzip"),
                LogTopic.gzip(String.join("\n", lines).getBytes(UTF_8)));

        assertThat(logs.values()).isEqualTo(lines);
        assertThat(logs.partitions()).hasSize(1);
    }

    @Test
    void lineThatIsTooLargeRefusesTheRequestAndIsNamed() {
        logs.configure("max.message.bytes", 200);

        ApiResponse refused = send("", "{}\n\n".repeat(100) + "x".repeat(200) + "\n{}");

        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.json().path("message").asText())
                .startsWith("The whole request was rejected because of line 201");
        assertThat(logs.records()).isEmpty();
    }

    @Test
    void requestWithTooManyLinesReturns413() {
        assertThat(send("", "1\n".repeat(HttpLimits.MAX_LOG_RECORDS + 1)).status())
                .isEqualTo(413);
        assertThat(logs.records()).isEmpty();
    }

    @Test
    void requestWithAnIdempotencyKeyIsStoredOnce() {
        api.send("POST", VALUES, WITH_KEY, "1\n2");

        assertThat(api.send("POST", VALUES, WITH_KEY, "1\n2").json().has("repeated"))
                .isTrue();
        assertThat(api.send("POST", VALUES, WITH_KEY, "1\n3").status()).isEqualTo(422);
        assertThat(logs.values()).containsExactly("1", "2");
    }

    @Test
    void requestWithAnIdempotencyKeyMustFitIntoOneBatch() {
        logs.configure("max.message.bytes", 200);

        ApiResponse refused = api.send("POST", VALUES, WITH_KEY, "{}\n".repeat(100));

        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.json().path("error_name").asText()).isEqualTo("TOO_MANY_RECORDS");
        assertThat(logs.records()).isEmpty();
    }

    @Test
    void jsonArrayStaysOneValue() {
        JsonNode report = api.post(VALUES, "[{},\n{}]").json();

        assertThat(report.has("record_count")).isFalse();
        assertThat(logs.values()).containsExactly("[{},\n{}]");
    }

    private ApiResponse send(String query, String body) {
        return api.send("POST", VALUES + query, Map.of("content-type", TYPE), body);
    }
}
