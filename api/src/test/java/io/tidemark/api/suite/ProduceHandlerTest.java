package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.NOW;
import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class ProduceHandlerTest {
    private static final String RECORDS = TOPICS + "/orders/records";
    private static final String BATCH = TOPICS + "/orders/records:batch";
    private static final String RAW = TOPICS + "/orders/partitions/0/records";
    private static final Map<String, String> OCTETS = Map.of("content-type", "application/octet-stream");

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @BeforeEach
    void createOrders() {
        api.post(TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":2}");
    }

    @Test
    void produceReturnsMetadataOfTheStoredRecord() {
        ApiResponse response = api.post(RECORDS, """
            {"partition_id":1,"key":{"type":"STRING","data":"ä"},"value":{"type":"JSON","data":{"n": 1.50}},
             "headers":[{"name":"h","value":"AQI="},{"name":"h","value":null}],
             "timestamp":"2026-05-01T13:59:59.5+02:00"}\
            """);

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.body().utf8())
                .isEqualTo("{\"error_code\":200,\"cluster_id\":\"test\",\"topic_name\":\"orders\",\"partition_id\":1,"
                        + "\"offset\":0,\"timestamp\":" + (NOW.toEpochMilli() - 500)
                        + ",\"key\":{\"type\":\"STRING\",\"size\":2},\"value\":{\"type\":\"JSON\",\"size\":10}}\n");
    }

    @Test
    void produceReturnsResultsInRequestOrder() {
        List<JsonNode> reports = api.post(RECORDS, """
            {"partition_id":0}{"partition_id":1,"timestamp":7}
            {"partition_id":0,"value":{"type":"BINARY","data":"AA=="}}\
            """).values();

        assertThat(reports)
                .extracting(report -> report.path("partition_id").intValue() + ":"
                        + report.path("offset").longValue())
                .containsExactly("0:0", "1:0", "0:1");
        assertThat(reports)
                .extracting(report -> report.path("timestamp").longValue())
                .containsExactly(NOW.toEpochMilli(), 7L, NOW.toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "partition_id":7                                       | 404 | UNKNOWN_TOPIC_OR_PARTITION
        "partition_id":-1                                      | 404 | UNKNOWN_TOPIC_OR_PARTITION
        "partition_id":0,"timestamp":"2026-05-01T14:00:00Z"    | 422 | INVALID_TIMESTAMP
        "partition_id":0,"value":{"type":"STRING","data":"%s"} | 413 | MESSAGE_TOO_LARGE
        """)
    void oneInvalidRecordRefusesTheWholeRequest(String fields, int status, String error) {
        api.post(TOPICS + "/orders/configs:alter", "{\"data\":[{\"name\":\"max.message.bytes\",\"value\":\"100\"}]}");
        // Without a key, these records are several batches.
        String valid = "{\"partition_id\":0}{\"partition_id\":1}".repeat(20);
        String body = valid + "{" + fields.formatted("x".repeat(100)) + "}" + valid;

        for (Map<String, String> headers : List.of(
                Map.of("content-type", "application/json"),
                Map.of("content-type", "application/json", "idempotency-key", "job"))) {
            ApiResponse refused = api.send("POST", RECORDS, headers, body);

            List<String> errors = new ArrayList<>(Collections.nCopies(80, "OPERATION_NOT_ATTEMPTED"));
            errors.add(40, error);
            assertThat(refused.status()).isEqualTo(status);
            assertThat(refused.values())
                    .extracting(report -> report.path("kafka_error").asText())
                    .isEqualTo(errors);
            assertThat(api.get(RECORDS).json().path("data")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        nothing | "partition_id":0                   | 404 | UNKNOWN_TOPIC_OR_PARTITION
        orders  | "partition_id":7                   | 404 | UNKNOWN_TOPIC_OR_PARTITION
        orders  | "timestamp":"2036-01-01T00:00Z"    | 422 | INVALID_TIMESTAMP
        orders  | "key":{"type":"STRING","data":"%s"} | 413 | MESSAGE_TOO_LARGE
        """)
    void requestThatStoresNothingHasTheStatusOfItsErrorAndEachReport(
            String topic, String fields, int status, String error) {
        String record = fields.formatted("x".repeat(1_100_000));
        String path = TOPICS + "/" + topic + "/records";

        ApiResponse lines = api.post(path, ("{" + record + "}").repeat(2));
        ApiResponse lists = api.post(path + ":batch", "{\"entries\":[{\"id\":\"a\"," + record + "}]}");

        assertThat(List.of(lines.status(), lists.status())).containsOnly(status);
        assertThat(lines.values()).hasSize(2);
        assertThat(lines.values().get(0).path("kafka_error").asText()).isEqualTo(error);
        assertThat(lists.json().path("successes")).isEmpty();
        assertThat(lists.json().at("/failures/0/kafka_error").asText()).isEqualTo(error);
    }

    @Test
    void produceWithEntriesListReturnsEachResultWithTheIdOfItsEntry() {
        ApiResponse response = api.post(BATCH, """
            {"entries":[{"id":"a","partition_id":0},{"id":"b","partition_id":9},{"id":"c","partition_id":0}]}\
            """);

        assertThat(response.status()).isEqualTo(207);
        assertThat(response.json().path("successes"))
                .extracting(entry ->
                        entry.path("id").textValue() + entry.path("offset").longValue())
                .containsExactly("a0", "c1");
        assertThat(response.json().at("/failures/0/kafka_error").textValue()).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                          | The body is empty",
                "[[{}]]                                      | Record 1 is not a JSON object",
                "{} 7                                        | Record 2 is not a JSON object",
                "{} {                                        | The body is not valid JSON",
                "{} {\"partition\":0}                        | Record 2 has an unknown field \"partition\"",
                "{\"partition_id\":2147483648}               | partition_id is not a whole number",
                "{\"partition_id\":\"0\"}                    | partition_id is not a whole number",
                "{\"key\":\"k\"}                             | Record 1, key is not a JSON object. Send an object; its allowed fields are type",
                "{\"key\":{\"data\":\"k\"}}                  | Record 1, key: type is missing",
                "{\"key\":{\"type\":\"XML\",\"data\":1}}    | must be one of AVRO, BINARY, JSON, JSONSCHEMA, PROTOBUF, STRING",
                "{\"key\":{\"type\":\"STRING\",\"data\":1}}  | data of type STRING is not a string",
                "{\"value\":{\"type\":\"BINARY\",\"data\":\"?\"}} | is not valid base64",
                "{\"value\":{\"type\":\"STRING\",\"data\":\"\\ud800\"}} | an unpaired surrogate",
                "{\"value\":{\"type\":\"JSON\",\"data\":[\"\\ud800\"]}} | an unpaired surrogate",
                "{\"timestamp\":-1}                          | timestamp is not a time",
                "{\"timestamp\":1.5}                         | timestamp is not a time",
                "{\"timestamp\":9e9999999999}                | a number that is too large or too small",
                "{\"timestamp\":\"yesterday\"}               | use epoch milliseconds (0 or more)",
                "{\"headers\":[{\"value\":\"AA==\"}]}        | headers[0]: name is missing",
                "{\"headers\":[{\"name\":\"h\",\"value\":1}]} | headers[0]: value is not a string",
                "{\"headers\":[{\"name\":\"h\",\"value\":\"?\"}]} | headers[0]: value is not valid padded base64",
                "{} {\"producer_id\":1}                      | Record 2 has an unknown field \"producer_id\"",
                "{\"producer_id\":1}                         | must be used together",
                "{\"transactional_id\":\"t\"}                | also needs producer_id",
                "{\"producer_epoch\":32768}                  | from -32768 to 32767",
            })
    void produceWithInvalidBodyIsRejectedAndStoresNothing(String body, String message) {
        ApiResponse rejected = api.post(RECORDS, body);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains(message);
        assertNothingIsStored();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                                     | entries is missing or empty",
                "{\"entries\":[]}                       | entries is missing or empty",
                "{\"entries\":[{}]}                     | entries[0]: id is missing",
                "{\"entries\":[{\"id\":\"\"}]}          | not 1 to 80 characters",
                "{\"entries\":[{\"id\":\"a\"},{\"id\":\"a\"}]} | entries[1]: id is \"a\", the same as in an earlier"
                        + " entry",
                "{\"entries\":[{\"id\":\"a\"},{\"id\":\"b\",\"key\":0}]} | entries[1], key is not a JSON object",
            })
    void produceWithInvalidEntriesFieldReturns400AndStoresNothing(String body, String message) {
        ApiResponse rejected = api.post(BATCH, body);
        assertThat(rejected.status()).isEqualTo(400);
        assertThat(rejected.json().path("message").textValue()).contains(message);
        assertNothingIsStored();
    }

    @ParameterizedTest
    @CsvSource({"79,207", "80,207", "81,400"})
    void produceWithEntryIdLongerThan80CharactersReturns400(int length, int status) {
        assertThat(api.post(BATCH, "{\"entries\":[{\"id\":\"" + "x".repeat(length) + "\"}]}")
                        .status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"4999,200", "5000,200", "5001,400"})
    @Exhaustive
    void produceOfMoreThan5000RecordsIsRejected(int count, int status) {
        assertThat(api.post(RECORDS, "{}".repeat(count)).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"-1,200", "0,200", "1,413"})
    @Exhaustive
    void produceWithTooLargeBodyIsRejected(int above, int status) {
        String padded = "{}" + " ".repeat(HttpLimits.MAX_CARRIED_BYTES + above - 2);
        ApiResponse response = api.post(RECORDS, padded);
        assertThat(response.status()).isEqualTo(status);
        if (status == 413) {
            assertThat(response.json().path("message").textValue())
                    .contains("6000000 bytes of text", "4500000 bytes of binary", "several requests");
        }
    }

    @Test
    void produceOfABinaryBatchReturnsItsOffsets() {
        api.send(
                "PUT",
                TOPICS + "/orders/configs/retention.ms",
                Map.of("content-type", "application/json"),
                "{\"value\":\"-1\"}");
        Bytes batch =
                BatchWriter.write(List.of(record("a"), record("b")), CompressionCodec.GZIP, Optional.empty(), false);
        api.sendBinary("POST", RAW, OCTETS, batch.toByteArray());
        ApiResponse second = api.sendBinary("POST", RAW, OCTETS, batch.toByteArray());

        assertThat(second.text())
                .isEqualTo("{\"partition_id\":0,\"base_offset\":2,\"last_offset\":3,\"log_append_time\":-1,"
                        + "\"log_start_offset\":0}");
    }

    @Test
    void incompleteBinaryBatchReturns422WithKafkaErrorInvalidRecord() {
        byte[] batch = BatchWriter.write(List.of(record("a")), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)
                .slice(0, 60)
                .toByteArray();
        ApiResponse rejected = api.sendBinary("POST", RAW, OCTETS, batch);
        assertThat(rejected.status()).isEqualTo(422);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo("INVALID_RECORD");
    }

    @Test
    void binaryBatchWithWrongChecksumReturns422() {
        byte[] batch = BatchWriter.write(List.of(record("a")), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)
                .toByteArray();
        batch[batch.length - 1] ^= 1;
        ApiResponse rejected = api.sendBinary("POST", RAW, OCTETS, batch);
        assertThat(rejected.status()).isEqualTo(422);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo("CORRUPT_MESSAGE");
    }

    @Test
    void repeatedIdempotentRequestReturnsTheSameOffsetsAndStoresNoDuplicates() {
        String body =
                "{\"partition_id\":0,\"producer_id\":5,\"producer_epoch\":0,\"base_sequence\":0}{\"partition_id\":0}";
        List<JsonNode> first = api.post(RECORDS, body).values();
        List<JsonNode> again = api.post(RECORDS, body).values();

        assertThat(first).extracting(report -> report.path("offset").intValue()).containsExactly(0, 1);
        assertThat(again).isEqualTo(asRepeated(first));
        assertThat(highWatermark()).isEqualTo(2);
    }

    @Test
    void idempotentProduceIsRejectedIfRecordHasNeitherKeyNorPartition() {
        String producer = "\"producer_id\":5,\"producer_epoch\":0,\"base_sequence\":0";
        JsonNode rejected = api.post(RECORDS, "{" + producer + "}").values().get(0);
        assertThat(rejected.path("kafka_error").textValue()).isEqualTo("INVALID_REQUEST");
        assertThat(rejected.path("message").textValue()).contains("needs a key or a partition");
        assertNothingIsStored();

        String keyed = "{\"key\":{\"type\":\"STRING\",\"data\":\"k\"}," + producer + "}";
        List<JsonNode> first = api.post(RECORDS, keyed).values();
        assertThat(first.get(0).path("error_code").intValue()).isEqualTo(200);
        assertThat(api.post(RECORDS, keyed).values()).isEqualTo(asRepeated(first));
    }

    static List<ObjectNode> asRepeated(List<JsonNode> reports) {
        return reports.stream()
                .map(report -> report.<ObjectNode>deepCopy().put("repeated", true))
                .toList();
    }

    @Test
    void producerIdMayBeInHeadersOrInBodyButNotInBoth() {
        Map<String, String> headers = Map.of(
                "content-type", "application/json",
                "tidemark-producer-id", "5",
                "tidemark-producer-epoch", "0",
                "tidemark-base-sequence", "3");
        String record = "{\"partition_id\":0}";
        assertThat(api.send("POST", RECORDS, headers, record)
                        .values()
                        .get(0)
                        .path("offset")
                        .longValue())
                .isZero();
        JsonNode gap =
                api.send("POST", RECORDS, headers, record + record).values().get(0);
        assertThat(gap.path("kafka_error").textValue()).isEqualTo("OUT_OF_ORDER_SEQUENCE_NUMBER");
        assertThat(gap.path("error_code").intValue()).isEqualTo(40900);

        ApiResponse twice = api.send("POST", RECORDS, headers, "{\"producer_id\":5}");
        assertThat(twice.json().path("message").textValue()).contains("not both");
    }

    @ParameterizedTest
    @CsvSource({"5, 0, -1", "5, -1, 0", "5, -1, -1", "-7, 0, 0"})
    void negativeProducerIdOrEpochOrSequenceIsRejected(long id, int epoch, int sequence) {
        String fields = "{\"partition_id\":0,\"producer_id\":%d,\"producer_epoch\":%d,\"base_sequence\":%d}"
                .formatted(id, epoch, sequence);
        Map<String, String> headers = Map.of(
                "content-type", "application/json",
                "tidemark-producer-id", Long.toString(id),
                "tidemark-producer-epoch", Integer.toString(epoch),
                "tidemark-base-sequence", Integer.toString(sequence));

        for (ApiResponse rejected :
                List.of(api.post(RECORDS, fields), api.send("POST", RECORDS, headers, "{\"partition_id\":0}"))) {
            assertThat(rejected.status()).isEqualTo(422);
            assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo("INVALID_RECORD");
        }
        assertNothingIsStored();
    }

    @Test
    void producerIdOfMinusOneDisablesIdempotence() {
        String record = "{\"partition_id\":0,\"producer_id\":-1,\"producer_epoch\":-1,\"base_sequence\":-1}";
        api.post(RECORDS, record);
        api.post(RECORDS, record);

        assertThat(highWatermark()).isEqualTo(2);
    }

    @Test
    void transactionalBatchWithoutTransactionalIdIsRejected() {
        byte[] batch = BatchWriter.write(
                        List.of(record("a")),
                        CompressionCodec.UNCOMPRESSED,
                        Optional.of(new ProducerIdAndSequence(1, (short) 0, 0)),
                        true)
                .toByteArray();
        ApiResponse rejected = api.sendBinary("POST", RAW, OCTETS, batch);
        assertThat(rejected.status()).isEqualTo(403);
        assertThat(rejected.json().path("kafka_error").textValue()).isEqualTo("TRANSACTIONAL_ID_AUTHORIZATION_FAILED");
    }

    @Test
    void binaryProduceAcceptsTransactionalIdAsQueryParameter() {
        long id = api.post("/v3/clusters/test/producers", "{\"transactional_id\":\"ä/b\"}")
                .json()
                .path("producer_id")
                .longValue();
        byte[] batch = BatchWriter.write(
                        List.of(record("a")),
                        CompressionCodec.UNCOMPRESSED,
                        Optional.of(new ProducerIdAndSequence(id, (short) 0, 0)),
                        true)
                .toByteArray();
        Map<String, String> both = Map.of("content-type", "application/octet-stream", "tidemark-transactional-id", "b");

        assertThat(api.sendBinary("POST", RAW + "?transactional_id=b", both, batch)
                        .status())
                .isEqualTo(400);
        assertNothingIsStored();
        assertThat(api.sendBinary("POST", RAW + "?transactional_id=%C3%A4%2Fb", OCTETS, batch)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void produceToAnUnknownTopicReturns404() {
        assertThat(api.post(TOPICS + "/none/records", "{}")
                        .values()
                        .get(0)
                        .path("error_code")
                        .intValue())
                .isEqualTo(40403);
        assertThat(api.sendBinary(
                                "POST",
                                TOPICS + "/none/partitions/0/records",
                                OCTETS,
                                BatchWriter.write(List.of(record("a")), CompressionCodec.LZ4, Optional.empty(), false)
                                        .toByteArray())
                        .status())
                .isEqualTo(404);
    }

    private void assertNothingIsStored() {
        assertThat(highWatermark()).isZero();
    }

    private long highWatermark() {
        ApiResponse end = api.get(TOPICS + "/orders/partitions/0/offset?offset_type=latest");
        return end.json().path("offset").longValue();
    }

    private static NewRecord record(String value) {
        return new NewRecord(5, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of());
    }
}
