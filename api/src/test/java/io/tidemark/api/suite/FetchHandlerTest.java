package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.produce.ProduceLimits;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class FetchHandlerTest {
    private static final String RECORDS = TOPICS + "/orders/partitions/0/records";
    private static final Map<String, String> OCTETS = Map.of("accept", "application/octet-stream");

    /**
     * Size of the fields at the beginning of a batch: base offset, length and leader epoch. The log changes some of
     * them, so the test compares only the bytes after them.
     */
    private static final int EPOCH_END = 16;

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createOrders() {
        api.post(
                TOPICS,
                "{\"topic_name\":\"orders\",\"configs\":[{\"name\":\"max.message.bytes\",\"value\":\"8000000\"}]}");
    }

    @Test
    void fetchReturnsAllFieldsOfARecord() {
        produce("{\"key\":{\"type\":\"STRING\",\"data\":\"k\"},\"value\":{\"type\":\"STRING\",\"data\":\"v\"},"
                + "\"headers\":[{\"name\":\"h\",\"value\":\"AQ==\"},{\"name\":\"n\"}],\"timestamp\":12}");

        assertThat(api.get(RECORDS + "?offset=0").text())
                .isEqualTo("{\"kind\":\"KafkaRecordList\",\"high_watermark\":1,\"last_stable_offset\":1,"
                        + "\"log_start_offset\":0,\"next_offset\":1,\"data\":[{\"partition_id\":0,\"offset\":0,"
                        + "\"timestamp\":12,\"timestamp_type\":\"CreateTime\",\"headers\":[{\"name\":\"h\","
                        + "\"value\":\"AQ==\",\"text\":\"\\u0001\"},{\"name\":\"n\",\"value\":null}],\"key\":{\"type\":\"STRING\","
                        + "\"data\":\"k\"},\"value\":{\"type\":\"STRING\",\"data\":\"v\"}}]}");
    }

    @Test
    void keysAndValuesAreReturnedInTheRequestedFormat() {
        produce("{\"key\":{\"type\":\"STRING\",\"data\":\"ä\"},\"value\":{\"type\":\"JSON\",\"data\":{\"n\":1.50}}}{}");

        JsonNode data = api.get(RECORDS + "?offset=0&key_format=string&value_format=json")
                .json()
                .path("data");
        assertThat(data.at("/0/key")).hasToString("{\"type\":\"STRING\",\"data\":\"ä\"}");
        assertThat(data.at("/0/value")).hasToString("{\"type\":\"JSON\",\"data\":{\"n\":1.50}}");
        assertThat(data.at("/1/key")).hasToString("{\"type\":\"STRING\",\"data\":null}");
    }

    @Test
    void valueThatIsInvalidInTheRequestedFormatIsReturnedAsBase64() {
        produce("{\"value\":{\"type\":\"JSON\",\"data\":1}}{\"value\":{\"type\":\"BINARY\",\"data\":\"/w==\"}}");

        for (String format : List.of("json", "string")) {
            JsonNode data =
                    api.get(RECORDS + "?offset=0&value_format=" + format).json().path("data");
            assertThat(data.at("/0/value/type").textValue()).isEqualToIgnoringCase(format);
            assertThat(data.at("/1/value")).hasToString("{\"type\":\"BINARY\",\"data\":\"/w==\"}");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tea          | STRING",
                "ä\tb\u001b[0m | STRING",
                "''           | STRING",
                "17           | STRING",
                "{\"a\":1}     | JSON",
                "[]           | JSON",
                "{\"a\":1      | STRING",
                "a\u0000b     | BINARY",
            })
    void valueFormatIsDetectedIfFetchSpecifiesNone(String value, String type) {
        String base64 = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
        produce("{\"value\":{\"type\":\"BINARY\",\"data\":\"" + base64 + "\"}}");

        JsonNode payload = api.get(RECORDS + "?offset=0").json().at("/data/0/value");

        assertThat(payload.path("type").textValue()).isEqualTo(type);
        assertThat(payload.path("data").isTextual()).isEqualTo(!type.equals("JSON"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-0.0", "-0.00", "0.0", "-1.50", "1E+400"})
    void fetchReturnsJsonNumbersUnchanged(String number) {
        produce("{\"value\":{\"type\":\"JSON\",\"data\":{\"n\":" + number + "}}}");

        assertThat(api.get(RECORDS + "?offset=0").text()).contains("{\"n\":" + number + "}");
    }

    @Test
    void fetchAcceptsOffsetsOnlyUpToTheHighWatermark() {
        produce("{}{}");
        JsonNode end = api.get(RECORDS + "?offset=2&max_wait_ms=200").json();
        assertThat(end.path("data")).isEmpty();
        assertThat(end.path("next_offset").longValue()).isEqualTo(2);

        ApiResponse beyond = api.get(RECORDS + "?offset=3");
        assertThat(beyond.status()).isEqualTo(416);
        assertThat(beyond.json().path("kafka_error").textValue()).isEqualTo("OFFSET_OUT_OF_RANGE");
        assertThat(beyond.json().path("high_watermark").longValue()).isEqualTo(2);
        assertThat(api.send("GET", RECORDS + "?offset=3", OCTETS, "").status()).isEqualTo(416);
    }

    @Test
    void recordsBelowTheRequestedOffsetAreNotReturned() {
        produce("{}{}{}");
        JsonNode data = api.get(RECORDS + "?offset=2").json().path("data");
        assertThat(data).extracting(record -> record.path("offset").longValue()).containsExactly(2L);
    }

    @Test
    void firstBatchIsReturnedEvenIfItIsLargerThanMaxBytes() {
        produce("{}");
        produce("{}");
        JsonNode first = api.get(RECORDS + "?offset=0&max_bytes=1").json();
        assertThat(first.path("data")).hasSize(1);
        assertThat(first.path("next_offset").longValue()).isEqualTo(1);
        assertThat(api.get(RECORDS + "?offset=0&max_bytes=1000").json().path("data"))
                .hasSize(2);
    }

    @Test
    void binaryFetchReturnsBatchesInTheBodyAndOffsetsInHeaders() {
        Bytes batch = BatchWriter.write(
                List.of(record(5, "a"), record(6, "b")), CompressionCodec.GZIP, Optional.empty(), false);
        Map<String, String> octets = Map.of("content-type", "application/octet-stream");
        api.sendBinary("POST", RECORDS, octets, batch.toByteArray());
        api.sendBinary("POST", RECORDS, octets, batch.toByteArray());

        ApiResponse fetched = api.send("GET", RECORDS + "?offset=1", OCTETS, "");

        assertThat(fetched.type()).isEqualTo("application/octet-stream");
        assertThat(fetched.headers())
                .containsEntry("tidemark-high-watermark", "4")
                .containsEntry("tidemark-last-stable-offset", "4")
                .containsEntry("tidemark-log-start-offset", "0")
                .containsEntry("tidemark-next-offset", "4")
                .containsEntry("tidemark-aborted-transactions", "");
        assertThat(fetched.body().size()).isEqualTo(2 * batch.size());
        assertThat(fetched.body().slice(EPOCH_END, batch.size() - EPOCH_END))
                .isEqualTo(batch.slice(EPOCH_END, batch.size() - EPOCH_END));
        Bytes second = fetched.body().slice(batch.size(), batch.size());
        assertThat(second.asByteBuffer().getLong()).isEqualTo(2);
        assertThat(StoredBatch.at(2, second).verified().records())
                .extracting(record -> record.value().orElseThrow().utf8())
                .containsExactly("a", "b");
    }

    @Test
    @Exhaustive
    void clientCanPageThroughLargeRecordsWithNextOffset() {
        String value = "\\\"".repeat(100_000);
        for (int i = 0; i < 6; i++) {
            produce(("{\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}").repeat(4));
        }
        List<Long> offsets = new ArrayList<>();
        long next = 0;
        for (int request = 0; next < 24 && request < 24; request++) {
            JsonNode page = api.get(RECORDS + "?value_format=string&max_bytes=100000000&offset=" + next)
                    .json();
            page.path("data")
                    .forEach(record -> offsets.add(record.path("offset").longValue()));
            next = page.path("next_offset").longValue();
        }
        assertThat(offsets)
                .containsExactlyElementsOf(LongStream.range(0, 24).boxed().toList());
    }

    @Test
    void recordTooLargeForJsonFetchReturns413WithHintToUseBinary() {
        Bytes batch = BatchWriter.write(
                List.of(new NewRecord(1, Optional.empty(), Optional.of(Bytes.wrap(new byte[5_000_000])), List.of())),
                CompressionCodec.GZIP,
                Optional.empty(),
                false);
        api.sendBinary("POST", RECORDS, Map.of("content-type", "application/octet-stream"), batch.toByteArray());

        ApiResponse rejected = api.get(RECORDS + "?offset=0");
        assertThat(rejected.status()).isEqualTo(413);
        assertThat(rejected.json().path("message").textValue())
                .contains("offset 0", "6000000 bytes", "Read it with Accept: application/octet-stream");
        assertThat(api.send("GET", RECORDS + "?offset=0", OCTETS, "").status()).isEqualTo(200);
    }

    /**
     * The test adds a second record to the batch, which makes the batch too large for a binary response (status 413).
     * The client must still be able to fetch each of the two records as JSON.
     */
    @Test
    @Exhaustive
    void largestAllowedRecordCanBeFetchedAsJson() {
        String value =
                "{\"value\":{\"type\":\"STRING\",\"data\":\"" + "x".repeat(ProduceLimits.MAX_RECORD_BYTES) + "\"}}";
        produce(value + "{\"value\":{\"type\":\"STRING\",\"data\":\"" + "y".repeat(200_000) + "\"}}");

        assertThat(api.send("GET", RECORDS + "?offset=0", OCTETS, "").status()).isEqualTo(413);
        assertThat(api.get(RECORDS + "?offset=0&value_format=binary").json().path("data"))
                .hasSize(1);
        assertThat(api.get(RECORDS + "?offset=1&value_format=binary").json().path("data"))
                .hasSize(1);
    }

    @Test
    @Exhaustive
    void batchTooLargeForBinaryFetchReturns413WithHintToUseJson() {
        String value = "x".repeat(2_400_000);
        produce(("{\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}").repeat(2));

        ApiResponse rejected = api.send("GET", RECORDS + "?offset=0", OCTETS, "");
        assertThat(rejected.status()).isEqualTo(413);
        assertThat(rejected.json().path("message").textValue()).contains("Accept: application/json");
        assertThat(api.get(RECORDS + "?offset=0&value_format=string").json().path("data"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                            | Specify either the query parameter offset",
                "offset=0&from=0               | Specify either the query parameter offset",
                "from=yesterday                | from is not a time",
                "limit=0&offset=0              | from 1 to 2147483647",
                "offset=-1                     | from 0 to 9223372036854775807",
                "offset=0&max_bytes=2147483648 | from 0 to 2147483647",
                "offset=0&max_wait_ms=20001    | from 0 to 20000",
                "offset=0&key_format=avro      | must be one of auto, binary, json, string",
                "offset=0&isolation_level=x    | must be one of read_committed, read_uncommitted",
            })
    void fetchWithInvalidQueryReturnsAnErrorWithTheReason(String query, String message) {
        ApiResponse rejected = api.get(RECORDS + "?" + query);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains(message);
    }

    @Test
    void binaryFetchRejectsTheKeyFormatParameter() {
        assertThat(api.send("GET", RECORDS + "?offset=0&key_format=json", OCTETS, "")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void largestBinaryBodyFitsIntoLambdaResponseAfterBase64Encoding() {
        assertThat((HttpLimits.MAX_BINARY_BYTES + 2L) / 3 * 4).isEqualTo(HttpLimits.MAX_CARRIED_BYTES);
    }

    private void produce(String records) {
        ApiResponse produced = api.post(TOPICS + "/orders/records", records);
        assertThat(produced.values())
                .isNotEmpty()
                .allMatch(report -> report.path("error_code").intValue() == 200);
    }

    private static NewRecord record(long timestamp, String value) {
        return new NewRecord(timestamp, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of());
    }
}
