package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.NOW;
import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class ValueRouteTest {
    private static final String ORDERS = TOPICS + "/orders";
    private static final String VALUES = ORDERS + "/values";
    private static final Map<String, String> KEY = Map.of("idempotency-key", "order 9");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createOrders() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":3}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/json",
                "application/x-www-form-urlencoded",
                "multipart/form-data; boundary=x",
                "text/plain; charset=utf-16",
                "no type"
            })
    void bodyOfAnyTypeIsStoredByteForByte(String type) {
        byte[] body = randomBytes(1_000);

        ApiResponse response =
                api.sendBinary("POST", VALUES, Map.of("content-type", type, "accept", "text/html"), body);

        assertThat(valueOf(response)).isEqualTo(body);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "\uFEFF{ \"n\": 1.50, \"n\": \"ä\" }\r\n", "{}{}", "[1,2]", "{\"value\":"})
    void textIsOneValueAndIsNotParsed(String text) {
        ApiResponse response = send(VALUES, Map.of(), text);

        assertThat(valueOf(response)).isEqualTo(text.getBytes(UTF_8));
        assertThat(recordOf(response).at("/key/data").isNull()).isTrue();
        assertThat(recordOf(response).path("timestamp").longValue()).isEqualTo(NOW.toEpochMilli());
        assertThat(recordCount()).isEqualTo(1);
    }

    @Test
    void compressedBodyIsStoredUnpacked() throws IOException {
        byte[] body = randomBytes(1_000);

        assertThat(valueOf(sendZipped(body))).isEqualTo(body);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0", "\r\n"})
    void gzipMembersAreJoinedAndPaddingAtTheEndIsIgnored(String padding) throws IOException {
        Bytes large = Bytes.wrap(randomBytes(20_000));
        Bytes small = Bytes.utf8("tea");

        ApiResponse response = sendAsGzip(VALUES, zip(large), zip(small), zip(Bytes.EMPTY), Bytes.utf8(padding));

        assertThat(valueOf(response))
                .isEqualTo(Bytes.concat(List.of(large, small)).toByteArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/values", "/records"})
    void gzipWhoseSecondMemberIsCutOrFollowsAStrayByteReturns400(String route) throws IOException {
        Bytes member = zip(Bytes.utf8("{\"value\":{\"type\":\"STRING\",\"data\":\"tea\"}}"));

        for (int size = 1; size < member.size(); size++) {
            assertThat(sendAsGzip(ORDERS + route, member, member.slice(0, size)).status())
                    .as("cut after %d bytes", size)
                    .isEqualTo(400);
        }
        for (String stray : List.of("\0", "\n", "x")) {
            assertThat(sendAsGzip(ORDERS + route, member, Bytes.utf8(stray), member)
                            .status())
                    .isEqualTo(400);
        }
        assertThat(recordCount()).isZero();
    }

    @Test
    void keyChoosesThePartitionAndIsFoundByTheSameParameter() {
        JsonNode asRecord = api.post(ORDERS + "/records", "{\"key\":{\"type\":\"STRING\",\"data\":\"ä b+\"}}")
                .json();

        JsonNode stored = send(VALUES + "?key=%C3%A4+b%2B&timestamp=2026-05-01T13:00:00+02:00", Map.of(), "tea")
                .json();

        assertThat(stored.path("partition_id")).isEqualTo(asRecord.path("partition_id"));
        assertThat(stored.path("offset").intValue()).isEqualTo(1);
        JsonNode found = api.get(ORDERS + "/records?key=%C3%A4+b%2B").json().at("/data/1");
        assertThat(found.at("/value/data").asText()).isEqualTo("tea");
        assertThat(found.path("timestamp").longValue())
                .isEqualTo(NOW.minusSeconds(3_600).toEpochMilli());
    }

    @Test
    void repeatedIdempotencyKeyStoresNothingAndReturnsTheFirstPosition() {
        JsonNode first = send(VALUES, KEY, "tea").json();

        ApiResponse again = send(VALUES, KEY, "tea");

        assertThat(again.status()).isEqualTo(200);
        assertThat(again.json().path("repeated").booleanValue()).isTrue();
        assertThat(again.json().path("partition_id")).isEqualTo(first.path("partition_id"));
        assertThat(recordCount()).isEqualTo(1);
    }

    @Test
    void idempotencyKeyOfAnotherValueReturns422() {
        send(VALUES, KEY, "tea");

        ApiResponse other = send(VALUES, KEY, "milk");

        assertThat(other.status()).isEqualTo(422);
        assertThat(other.text()).contains("This record was not stored");
        assertThat(recordCount()).isEqualTo(1);
    }

    @Test
    void recordInATransactionIsHiddenUntilItsCommit() {
        JsonNode producer = api.post("/v3/clusters/test/producers", "{\"transactional_id\":\"pay\"}")
                .json();
        Map<String, String> headers = Map.of(
                "tidemark-transactional-id",
                "pay",
                "tidemark-producer-id",
                producer.path("producer_id").asText(),
                "tidemark-producer-epoch",
                producer.path("producer_epoch").asText(),
                "tidemark-base-sequence",
                "0");

        assertThat(send(VALUES + "?key=k", headers, "tea").status()).isEqualTo(200);

        assertThat(api.get(ORDERS + "/records?isolation_level=read_committed")
                        .json()
                        .path("data"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/missing/values, 404, missing",
        "/a%20b/values, 400, INVALID_TOPIC_EXCEPTION",
        "/orders/values?timestamp=noon, 400, is not a time",
        "/orders/values?timestamp=, 400, is not a time",
        "/orders/values?timestamp=1777636800, 400, looks like seconds",
        "/orders/values?timestamp=1777636800000000, 400, looks like microseconds",
        "/orders/values?timestamp=2100-01-01, 422, INVALID_TIMESTAMP",
        "/orders/values?partition=1, 400, 'allowed parameters are key, timestamp'"
    })
    void requestThatStoresNothingHasTheStatusOfItsError(String target, int status, String text) {
        ApiResponse response = send(TOPICS + target, Map.of(), "tea");

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.text()).contains(text);
        assertThat(recordCount()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"tidemark.schema.validate, true, has no schema id", "cleanup.policy, compact, key"})
    void recordThatTheTopicRefusesReturns422(String config, String value, String text) {
        api.post(ORDERS + "/configs:alter", "{\"data\":[{\"name\":\"%s\",\"value\":\"%s\"}]}".formatted(config, value));

        assertRefusedWithAndWithoutKey("{}", 422, text);
    }

    @Test
    void valueAboveTheLimitOfTheTopicReturns413() {
        api.post(ORDERS + "/configs:alter", "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"1000\"}]}");

        assertRefusedWithAndWithoutKey("x".repeat(1_000), 413, "1000");
    }

    @Exhaustive
    @Test
    void largestValueIsStoredAndALargerOneReturns413() throws IOException {
        api.post(ORDERS + "/configs:alter", "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"9000000\"}]}");

        assertRefusedWithAndWithoutKey("x".repeat(4_400_001), 413, "4400000");
        assertThat(sendZipped(new byte[HttpLimits.MAX_BINARY_BYTES + 1]).status())
                .isEqualTo(413);
        byte[] largest = randomBytes(4_400_000);
        assertThat(valueOf(api.sendBinary("POST", VALUES, Map.of(), largest))).isEqualTo(largest);
    }

    private void assertRefusedWithAndWithoutKey(String body, int status, String text) {
        for (ApiResponse response : new ApiResponse[] {send(VALUES, Map.of(), body), send(VALUES, KEY, body)}) {
            assertThat(response.status()).isEqualTo(status);
            assertThat(response.text()).contains(text);
        }
        assertThat(recordCount()).isZero();
    }

    private ApiResponse send(String target, Map<String, String> headers, String body) {
        return api.send("POST", target, headers, body);
    }

    private ApiResponse sendZipped(byte[] body) throws IOException {
        return sendAsGzip(VALUES, zip(Bytes.wrap(body)));
    }

    private ApiResponse sendAsGzip(String target, Bytes... parts) {
        Map<String, String> headers = Map.of("content-type", "application/json", "content-encoding", "gzip");
        return api.sendBinary(
                "POST", target, headers, Bytes.concat(List.of(parts)).toByteArray());
    }

    private static Bytes zip(Bytes body) throws IOException {
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(zipped)) {
            zip.write(body.toByteArray());
        }
        return Bytes.wrap(zipped.toByteArray());
    }

    private byte[] valueOf(ApiResponse stored) {
        return Base64.getDecoder().decode(recordOf(stored).at("/value/data").textValue());
    }

    private JsonNode recordOf(ApiResponse stored) {
        assertThat(stored.status()).as(stored.text()).isEqualTo(200);
        return api.get(ORDERS + "/partitions/" + stored.json().path("partition_id")
                        + "/records?value_format=binary&offset=" + stored.json().path("offset"))
                .json()
                .at("/data/0");
    }

    private long recordCount() {
        return api.get(ORDERS + "/partitions").json().findValues("high_watermark").stream()
                .mapToLong(JsonNode::longValue)
                .sum();
    }

    private static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
