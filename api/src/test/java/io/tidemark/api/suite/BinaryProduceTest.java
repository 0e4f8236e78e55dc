package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bodies are written in hex, so that the tests pin the format that docs/openapi.yaml describes. */
abstract class BinaryProduceTest {
    private static final String NULL = "ffffffff";
    private static final String NOW = "ffffffffffffffff";
    private static final String NO_HEADERS = "00000000";
    private static final String TOMBSTONE = NULL + NOW + NULL + NULL + NO_HEADERS;
    private static final Map<String, String> KEY = Map.of("idempotency-key", "order 9");

    private static final byte[] THREE = body(
            NULL + NOW + text("ann") + "00000002ff00" + NO_HEADERS,
            "00000001" + "0000019de3000000" + text("") + NULL + "00000002" + text("é") + text("web") + text("é") + NULL,
            "00000001" + NOW + NULL + text("") + NO_HEADERS);
    private static final String THREE_AS_JSON = """
            {"key":{"type":"BINARY","data":"YW5u"},"value":{"type":"BINARY","data":"/wA="}}
            {"partition_id":1,"timestamp":%d,"key":{"type":"BINARY","data":""},
             "headers":[{"name":"é","text":"web"},{"name":"é"}]}
            {"partition_id":1,"value":{"type":"BINARY","data":""}}""".formatted(0x19de3000000L);

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createOrders() {
        create("orders");
    }

    @Test
    void binaryRecordsAreStoredLikeTheirJson() {
        create("json");
        sendJson("json", Map.of(), THREE_AS_JSON);

        assertThat(send(Map.of(), THREE).status()).isEqualTo(200);

        assertThat(stored("orders")).hasSize(3);
        assertThat(stored("orders")).hasToString(stored("json").toString().replace("\"json\"", "\"orders\""));
    }

    @Test
    void alternatingPartitionsGetOneRunEach() {
        send(Map.of(), body(in(1, "first")));

        ApiResponse response = send(Map.of(), body(in(1, "a"), in(0, "b"), in(1, "c"), in(0, "d"), in(1, "e")));

        assertThat(response.text().replace('"', '\''))
                .isEqualTo("{'error_code':200,'runs':[{'partition_id':0,'offset':0,'record_count':2},"
                        + "{'partition_id':1,'offset':1,'record_count':3}],'partition_ids':[1,0,1,0,1]}");
    }

    @Test
    void binaryRetryOfAJsonRequestStoresNothingAgain() {
        sendJson("orders", KEY, THREE_AS_JSON);

        JsonNode runs = send(KEY, THREE).json().path("runs");

        assertThat(runs).isNotEmpty().allMatch(run -> run.path("repeated").asBoolean());
        assertThat(stored("orders")).hasSize(3);
    }

    @Test
    void reusedKeyWithOtherContentGetsTheReportsOfJson() {
        send(KEY, body(in(0, "a"), in(0, "b")));

        ApiResponse response = send(KEY, body(in(0, "a"), in(0, "c")));

        assertThat(response.status()).isEqualTo(422);
        assertThat(response.text()).isEqualTo(sendJson("orders", KEY, """
                        {"partition_id":0,"value":{"type":"BINARY","data":"YQ=="}}
                        {"partition_id":0,"value":{"type":"BINARY","data":"Yw=="}}""").text());
    }

    @ParameterizedTest
    @CsvSource({"9, 1777600000000", "-2, 1777600000000", "0, 1777600000", "0, 1777600000000000", "0, 9777600000000"})
    void invalidPartitionOrTimestampGetsTheErrorOfJson(int partition, long timestamp) {
        String invalid = "%08x%016x".formatted(partition, timestamp) + NULL + NULL + NO_HEADERS;
        String json = "{}{\"partition_id\":%d,\"timestamp\":%d}".formatted(partition, timestamp);

        ApiResponse response = send(Map.of(), body(TOMBSTONE, invalid));

        ApiResponse expected = sendJson("orders", Map.of(), json);
        assertThat(response.status()).isEqualTo(expected.status()).isBetween(400, 499);
        assertThat(response.text()).isEqualTo(expected.text());
        assertThat(stored("orders")).isEmpty();
    }

    @Test
    void recordPastRetentionGivesItsRunAWarning() {
        api.post(TOPICS + "/orders/configs:alter", "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"86400000\"}]}");
        String old = "00000000" + "%016x".formatted(1_000_000_000_000L) + NULL + NULL + NO_HEADERS;

        JsonNode response = send(Map.of(), body(in(0, "a"), old, in(1, "b"))).json();

        assertThat(response.at("/runs/0/warning").asText()).contains("retention.ms");
        assertThat(response.at("/runs/1").has("warning")).isFalse();
    }

    @Test
    void producerFieldsInHeadersMakeARetryIdempotent() {
        Map<String, String> producer =
                Map.of("tidemark-producer-id", "7", "tidemark-producer-epoch", "0", "tidemark-base-sequence", "0");
        send(producer, body(in(0, "a")));

        JsonNode again = send(producer, body(in(0, "a"))).json();

        assertThat(again.at("/runs/0/repeated").asBoolean()).isTrue();
        assertThat(stored("orders")).hasSize(1);
    }

    @Test
    void gzippedBodyIsStored() throws IOException {
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
            out.write(THREE);
        }

        send(Map.of("content-encoding", "gzip"), zipped.toByteArray());

        assertThat(stored("orders")).hasSize(3);
    }

    @Test
    void bodyThatIsCutAnywhereReturns400() {
        for (int length = 0; length < THREE.length; length++) {
            assertThat(send(Map.of(), Arrays.copyOf(THREE, length)).status()).isEqualTo(400);
        }
        assertThat(stored("orders")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "00000000, record count of at least 1",
        "80000000, record count of at least 1",
        "7fffffff, the limit is 5000",
        "7b2276616c7565223a6e756c6c7d, Content-Type: application/json",
        "00000002" + TOMBSTONE + ", Record 2: the body ends",
        "00000001" + TOMBSTONE + "0000, 2 bytes after its last record",
        "00000001" + NULL + "fffffffffffffffe, Record 1: timestamp is -2",
        "00000001" + NULL + NOW + "7fffffff, the length of the key is 2147483647",
        "00000001" + NULL + NOW + NULL + "fffffffe, the length of the value is -2",
        "00000001" + NULL + NOW + NULL + NULL + "7fffffff, the header count is 2147483647",
        "00000001" + NULL + NOW + NULL + NULL + NULL + ", but must be from 0 to 1000",
        "00000001" + NULL + NOW + NULL + NULL + "00000001" + NULL + NULL + ", header name is missing",
        "00000001" + NULL + NOW + NULL + NULL + "00000001" + "00000001ff" + NULL + ", not valid UTF-8"
    })
    void malformedBodyReturns400WithTheReason(String hex, String reason) {
        ApiResponse response = send(Map.of(), HexFormat.of().parseHex(hex));

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(reason);
        assertThat(stored("orders")).isEmpty();
    }

    @Test
    void moreHeadersThanJsonAllowsReturn400() {
        int each = HttpLimits.MAX_RECORD_HEADERS;
        String[] records = new String[HttpLimits.MAX_JSON_VALUES / 2 / each + 1];
        Arrays.fill(records, NULL + NOW + NULL + NULL + "%08x".formatted(each) + (text("") + NULL).repeat(each));

        JsonNode error = send(Map.of(), body(records)).json();

        assertThat(error.path("error_name").asText()).isEqualTo("TOO_MANY_RECORDS");
    }

    private void create(String topic) {
        api.post(TOPICS, "{\"topic_name\":\"" + topic + "\",\"partitions_count\":2}");
    }

    private List<JsonNode> stored(String topic) {
        return api.get(TOPICS + "/" + topic + "/records?key_format=binary&value_format=binary")
                .json()
                .path("data")
                .valueStream()
                .toList();
    }

    private ApiResponse send(Map<String, String> headers, byte[] body) {
        return api.sendBinary("POST", TOPICS + "/orders/records", withType(headers, "application/octet-stream"), body);
    }

    private ApiResponse sendJson(String topic, Map<String, String> headers, String json) {
        return api.send("POST", TOPICS + "/" + topic + "/records", withType(headers, "application/json"), json);
    }

    private static Map<String, String> withType(Map<String, String> headers, String type) {
        Map<String, String> all = new HashMap<>(headers);
        all.put("content-type", type);
        return all;
    }

    private static byte[] body(String... records) {
        return HexFormat.of().parseHex("%08x".formatted(records.length) + String.join("", records));
    }

    private static String in(int partition, String value) {
        return "%08x".formatted(partition) + NOW + NULL + text(value) + NO_HEADERS;
    }

    private static String text(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return "%08x".formatted(bytes.length) + HexFormat.of().formatHex(bytes);
    }
}
