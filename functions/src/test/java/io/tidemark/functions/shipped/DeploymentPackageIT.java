package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.TestGatewayEvent.delete;
import static io.tidemark.functions.shipped.TestGatewayEvent.get;
import static io.tidemark.functions.shipped.TestGatewayEvent.post;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.functions.shipped.LambdaRuntimeApi.FunctionResponse;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.store.StoredObject;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the deployment package as Lambda runs it: each function has its own process, and all use the same table and
 * bucket.
 */
@NeedsAws
class DeploymentPackageIT {
    private static final String TOPICS = "/v3/clusters/shipped/topics";
    private static final String JSON = "application/json";
    private static final String OCTETS = "application/octet-stream";
    private static final List<String> HANDLERS =
            List.of("admin", "produce", "lookup", "fetch", "transactions", "schemas", "queues", "maintenance");
    private static final String FROM_SNAPSHOT = "produce";

    private static final Map<String, PackagedFunction> FUNCTIONS = new TreeMap<>();
    private static DeploymentPackage shipped;
    private static AwsSettings stores;

    @BeforeAll
    static void start() throws IOException {
        shipped = DeploymentPackage.unpack(Path.of("target"));
        stores = AwsTestEndpoint.newStores();
        for (String handler : HANDLERS) {
            Map<String, String> environment = new TreeMap<>(environment(handler));
            if (handler.equals(FROM_SNAPSHOT)) {
                environment.put("AWS_LAMBDA_INITIALIZATION_TYPE", "snap-start");
                environment.merge("JAVA_TOOL_OPTIONS", " -Dtidemark.warmup.rounds=10", String::concat);
            }
            FUNCTIONS.put(handler, PackagedFunction.start(shipped, PackagedFunction.HANDLER, environment));
        }
        for (PackagedFunction function : FUNCTIONS.values()) {
            assertThat(function.started())
                    .as(() -> String.join("\n", function.lines()))
                    .isEqualTo(new FunctionResponse(true, ""));
        }
    }

    @AfterAll
    static void stop() {
        FUNCTIONS.values().forEach(PackagedFunction::close);
    }

    @Test
    void producedRecordIsFoundByTimestampAndFetched() {
        create("orders", "{}");
        JsonNode records = post(TOPICS + "/orders/records", """
            {"partition_id":0,"timestamp":1000,"value":{"type":"STRING","data":"first"}}
            {"partition_id":0,"timestamp":2000,"value":{"type":"STRING","data":"second"}}
            """);
        assertThat(body(call("produce", records, 200)).path("offset").longValue())
                .isZero();

        JsonNode at = get(TOPICS + "/orders/partitions/0/offset?offset_type=timestamp&timestamp=1001", JSON);
        assertThat(body(call("lookup", at, 200)).path("offset").longValue()).isOne();

        JsonNode from = get(TOPICS + "/orders/partitions/0/records?offset=1&value_format=string", JSON);
        JsonNode fetched = body(call("fetch", from, 200));
        assertThat(fetched.path("next_offset").longValue()).isEqualTo(2);
        assertThat(fetched.at("/data/0/value/data").textValue()).isEqualTo("second");
    }

    @Test
    void workerRejectsARecordOfAQueue() {
        create("jobs", "{}");
        String queue = TOPICS + "/jobs/queues/workers";
        call(
                "admin",
                TestGatewayEvent.event("PUT", queue, Map.of("content-type", JSON))
                        .put("body", "{}"),
                201);
        call("produce", post(TOPICS + "/jobs/records", "{\"value\":{\"type\":\"STRING\",\"data\":\"job\"}}"), 200);

        JsonNode record = body(call("queues", post(queue + "/deliveries:receive", "{}"), 200))
                .at("/data/0");
        String rejected = "{\"acknowledgements\":[{\"type\":\"REJECT\",\"lock\":" + record.path("lock") + "}]}";
        call("queues", post(queue + "/deliveries:acknowledge", rejected), 200);

        assertThat(record.at("/value/data").textValue()).isEqualTo("job");
        assertThat(call("admin", get(queue, JSON), 200).path("body").asText())
                .contains("\"lag\":0", "\"dead_letters\":1");
    }

    @Test
    void onlyAFunctionThatWarmsUpOrMeetsASchemaLoadsItsLibraries() throws IOException {
        Predicate<String> isLibrary = Pattern.compile("^(org.apache.avro|com.google.(protobuf|re2j)|com.networknt)")
                .asPredicate();
        create("plain", "{}");
        call("produce", post(TOPICS + "/plain/records", "{\"value\":{\"type\":\"JSON\",\"data\":1}}"), 200);
        call("fetch", get(TOPICS + "/plain/partitions/0/records?offset=0", JSON), 200);

        Map.of("AVRO", "[]", "JSON", "{}", "PROTOBUF", "message A {}")
                .forEach((type, text) -> call(
                        "schemas",
                        post(
                                "/subjects/shop/" + type + "/versions",
                                StrictJsonMapper.text(Map.of("schemaType", type, "schema", text))),
                        200));

        assertThat(body(call("schemas", get("/subjects", JSON), 200))).hasSize(3);
        for (String handler : HANDLERS) {
            assertThat(function(handler).loadedClasses().stream().anyMatch(isLibrary))
                    .as(handler)
                    .isEqualTo(handler.equals("schemas") || handler.equals(FROM_SNAPSHOT));
        }
    }

    @Test
    void readCommittedFetchReturnsRecordsOnlyAfterTransactionCommit() {
        create("payments", "{}");
        JsonNode producer = body(
                call("transactions", post("/v3/clusters/shipped/producers", "{\"transactional_id\":\"pay\"}"), 200));
        String ids = "\"producer_id\":" + producer.path("producer_id") + ",\"producer_epoch\":"
                + producer.path("producer_epoch");
        String value = "\"value\":{\"type\":\"STRING\",\"data\":\"paid\"}";
        call(
                "produce",
                post(
                        TOPICS + "/payments/records",
                        "{\"partition_id\":0,\"transactional_id\":\"pay\",\"base_sequence\":0," + ids + "," + value
                                + "}"),
                200);
        JsonNode committed =
                get(TOPICS + "/payments/partitions/0/records?offset=0&isolation_level=read_committed", JSON);
        assertThat(body(call("fetch", committed, 200)).path("data")).isEmpty();

        call(
                "transactions",
                post("/v3/clusters/shipped/transactions/pay:end", "{\"committed\":true," + ids + "}"),
                200);

        assertThat(body(call("fetch", committed, 200)).path("data")).hasSize(1);
    }

    @Test
    void batchNearTheSizeLimitIsReturnedUnchanged() {
        create("large", "{\"name\":\"max.message.bytes\",\"value\":\"4500000\"}");
        byte[] batch = batch(4_490_000);

        JsonNode produced = body(call("produce", post(TOPICS + "/large/partitions/0/records", batch), 200));
        assertThat(produced.path("base_offset").longValue()).isZero();

        JsonNode fetch = get(TOPICS + "/large/partitions/0/records?offset=0&max_bytes=2147483647", OCTETS);
        JsonNode answer = call("fetch", fetch, 200);
        assertThat(answer.path("isBase64Encoded").booleanValue()).isTrue();
        assertThat(withoutOffsetAndEpoch(
                        Base64.getDecoder().decode(answer.path("body").textValue())))
                .isEqualTo(withoutOffsetAndEpoch(batch));
        assertThat(answer.toString()).hasSizeBetween(5_900_000, 6 * 1024 * 1024);
    }

    @Test
    void pageOfEmojiIsWithinLambdasLimit() {
        create("emoji", "{}");
        String record = "{\"value\":{\"type\":\"STRING\",\"data\":\"" + "😀".repeat(1_000) + "\"}}";
        for (int i = 0; i < 3; i++) {
            call("produce", post(TOPICS + "/emoji/records", record.repeat(200)), 200);
        }

        String response =
                function("fetch").invoke(get(TOPICS + "/emoji/records", JSON)).body();

        assertThat(Bytes.utf8(response).size()).isBetween(2_400_000, 2_600_000);
        assertThat(body(StrictJsonMapper.read(response)).path("data")).hasSize(600);
    }

    @Test
    void oversizedRequestGets413WithAdviceToSendSeveralRequests() {
        JsonNode body = body(call("produce", post(TOPICS + "/large/records", " ".repeat(6_000_001)), 413));
        assertThat(body.path("message").textValue()).contains("6000000 bytes").contains("several requests");
    }

    @Test
    void noRecordIsWrittenIfLambdaHasTooLittleTimeLeft() {
        create("late", "{}");
        String records = "{\"partition_id\":0,\"value\":{\"type\":\"STRING\",\"data\":\"x\"}}";
        JsonNode event = post(TOPICS + "/late/records", records);

        FunctionResponse late = function("produce").invoke(event.toString(), Duration.ofSeconds(20));

        JsonNode response = StrictJsonMapper.read(late.body());
        assertThat(response.path("statusCode").intValue()).isEqualTo(503);
        assertThat(body(response).path("kafka_error").textValue()).isEqualTo("REQUEST_TIMED_OUT");
        JsonNode latest = get(TOPICS + "/late/partitions/0/offset?offset_type=latest", JSON);
        assertThat(body(call("lookup", latest, 200)).path("offset").longValue()).isZero();
    }

    @Test
    void eachInvocationPrintsOneLineOfMetrics() throws InterruptedException {
        create("measured", "{\"name\":\"retention.ms\",\"value\":\"-1\"}");
        byte[] batch = batch(5_000);
        call("produce", post(TOPICS + "/measured/partitions/0/records", batch), 200);
        call("produce", post(TOPICS + "/measured/partitions/7/records", batch), 404);

        List<JsonNode> lines = awaitLogs("produce", "measured", 2);
        assertThat(lines).hasSize(2);
        JsonNode stored = lines.get(0);
        assertThat(stored.at("/_aws/CloudWatchMetrics/0/Namespace").textValue()).isEqualTo("Tidemark");
        assertThat(stored.path("FunctionName").textValue()).isEqualTo("shipped-produce");
        assertThat(stored.path("operation").textValue()).isEqualTo("produceBatch");
        assertThat(stored.path("partition").intValue()).isZero();
        assertThat(stored.path("Requests").intValue()).isOne();
        assertThat(stored.path("Records").intValue()).isOne();
        assertThat(stored.path("BytesIn").intValue()).isEqualTo(batch.length);
        assertThat(stored.path("WriteUnits").intValue()).isEqualTo(2); // partition head, and entry for maintenance
        assertThat(stored.path("ObjectWrites").intValue()).isOne();
        assertThat(stored.path("SealLag").intValue()).isOne();
        assertThat(lines.get(1).path("Errors.UNKNOWN_TOPIC_OR_PARTITION").intValue())
                .isOne();
    }

    @Test
    void logLineOfAnErrorContainsTheRequestId() throws InterruptedException {
        create("gone", "{}");
        try (AwsStores opened = AwsTestEndpoint.open(stores)) {
            Set<String> others = objects(opened);
            call("produce", post(TOPICS + "/gone/partitions/0/records", batch(5_000)), 200);
            Set<String> own = objects(opened);
            own.removeAll(others);
            opened.objects().delete(List.copyOf(own));
        }

        call("fetch", get(TOPICS + "/gone/partitions/0/records?offset=0", JSON), 503);

        List<JsonNode> lines = awaitLogs("fetch", "gone", 1);
        JsonNode fault = lines.get(0);
        assertThat(fault.path("level").textValue()).isIn("WARN", "ERROR");
        assertThat(fault.path("logger").textValue()).startsWith("io.tidemark.");
        assertThat(fault.path("partition").intValue()).isZero();
        assertThat(fault.path("request_id").textValue()).startsWith("invocation-");
        assertThat(fault.path("cold_start").isBoolean()).isTrue();
        assertThat(lines.getLast().path("Errors.KAFKA_STORAGE_ERROR").intValue())
                .isOne();
    }

    @Test
    void functionStartsFromSnapStartSnapshotAndLogsThatWarmupSucceeded() throws InterruptedException {
        PackagedFunction function = function(FROM_SNAPSHOT);
        assertThat(function.restores()).isOne();
        String message = "\"all warm-up calls before the snapshot succeeded\"";
        assertThat(function.lines(line -> line.contains(message), 1))
                .anyMatch(line -> line.contains(message))
                .noneMatch(line -> line.contains("createTopic user="));
    }

    @Test
    void changeIsLoggedWithTheCallerThatApiGatewayNames() throws InterruptedException {
        ObjectNode event = post(TOPICS, "{\"topic_name\":\"signed\"}");
        event.withObject("/requestContext/authorizer/iam").put("userArn", "arn:aws:iam::111122223333:user/ann");

        call("admin", event, 201);

        assertThat(function("admin").lines(line -> line.contains("topic=signed"), 1))
                .anyMatch(line -> line.contains(
                        "createTopic user=arn:aws:iam::111122223333:user/ann address=192.0.2.1 topic=signed"));
    }

    @Test
    void functionStillWorksAfterInvalidEvents() {
        for (String event : List.of("{\"version\":\"2.0\"}", "null")) {
            assertThat(call("admin", StrictJsonMapper.read(event), 400)
                            .path("body")
                            .textValue())
                    .contains("payload format 2.0");
        }
        for (String event : List.of("[\"no\", \"object\"]", "{\"awslogs\":{\"data\":\"H4sI\"}}")) {
            FunctionResponse failed = function("admin").invoke(event, PackagedFunction.DEFAULT_TIME);
            assertThat(failed.succeeded()).isFalse();
            assertThat(failed.body()).contains("this event was not stored");
        }
        call("admin", get("/v3/clusters", JSON), 200);
    }

    @Test
    void lambdaFunctionReturnsEmptyStringAsBodyForStatus204() {
        create("deleted", "{}");
        assertThat(call("admin", delete(TOPICS + "/deleted"), 204).path("body")).isEqualTo(TextNode.valueOf(""));
    }

    @Test
    void maintenanceAcceptsEventsFromSchedulesAndEmptyOrNullEvents() {
        for (String event : List.of(
                "{\"version\":\"0\",\"id\":\"1\",\"detail-type\":\"Scheduled Event\",\"source\":\"aws.events\","
                        + "\"time\":\"2026-01-01T00:00:00Z\",\"resources\":[\"arn:aws:events:rule\"],\"detail\":{}}",
                "{\"source\":\"tidemark.schedule\"}",
                "null",
                "{}")) {
            FunctionResponse answer = function("maintenance").invoke(event, Duration.ofMinutes(10));
            assertThat(answer.succeeded()).as(answer.body()).isTrue();
            assertThat(StrictJsonMapper.read(answer.body()).path("failed")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "TIDEMARK_TABLE | t t | is \\\"t t\\\": set it to the name of a table",
                "QUARKUS_LAMBDA_HANDLER | prodce | is \\\"prodce\\\": set it to one of produce, fetch, lookup",
                "QUARKUS_LAMBDA_HANDLER | '' | is not set: set it to one of produce, fetch, lookup",
                "AWS_REGION | '' | is not set: set it to the region of the table and the bucket",
                "AWS_REGION | eu central | is \\\"eu central\\\": set it to the region of the table and the bucket",
            })
    void invalidSettingIsLoggedWhenTheFunctionStarts(String variable, String value, String expected)
            throws IOException, InterruptedException {
        Map<String, String> environment = new TreeMap<>(environment("fetch"));
        environment.put(variable, value);
        try (PackagedFunction function = PackagedFunction.start(shipped, PackagedFunction.HANDLER, environment)) {
            assertThat(function.started().succeeded()).isFalse();
            String line = "\"message\":\"the function cannot start, reason=The environment variable " + variable + " "
                    + expected;
            assertThat(function.lines(each -> each.contains(line), 1)).anyMatch(each -> each.contains(line));
        }
    }

    private static Map<String, String> environment(String handler) {
        return AwsTestEndpoint.withLongTimeouts(Map.ofEntries(
                Map.entry("QUARKUS_LAMBDA_HANDLER", handler),
                Map.entry("AWS_LAMBDA_FUNCTION_NAME", "shipped-" + handler),
                Map.entry("TIDEMARK_STORE", "aws"),
                Map.entry("TIDEMARK_TABLE", stores.table()),
                Map.entry("TIDEMARK_BUCKET", stores.bucket()),
                Map.entry("TIDEMARK_ENDPOINT", stores.endpoint().orElseThrow().toString()),
                Map.entry("TIDEMARK_CLUSTER_ID", "shipped"),
                Map.entry("TIDEMARK_METRICS_NAMESPACE", "Tidemark")));
    }

    private static void create(String topic, String config) {
        String configs = config.equals("{}") ? "" : ",\"configs\":[" + config + "]";
        String body = "{\"topic_name\":\"" + topic + "\",\"partitions_count\":1" + configs + "}";
        call("admin", post(TOPICS, body), 201);
    }

    /** Returns a batch of about {@code sizeBytes} bytes. Its content is random, so that it cannot be compressed. */
    private static byte[] batch(int sizeBytes) {
        byte[] value = new byte[sizeBytes];
        new Random(7).nextBytes(value);
        NewRecord record = new NewRecord(1_000, Optional.empty(), Optional.of(Bytes.wrap(value)), List.of());
        return BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)
                .toByteArray();
    }

    /**
     * Returns the batch from the magic byte on. This skips the base offset and leader epoch, which the log overwrites.
     */
    private static String withoutOffsetAndEpoch(byte[] batch) {
        return Base64.getEncoder().encodeToString(Arrays.copyOfRange(batch, 16, batch.length));
    }

    private static JsonNode call(String handler, JsonNode event, int status) {
        FunctionResponse answer = function(handler).invoke(event);
        assertThat(answer.succeeded()).as(answer.body()).isTrue();
        JsonNode response = StrictJsonMapper.read(answer.body());
        assertThat(response.path("statusCode")).as(answer.body()).isEqualTo(IntNode.valueOf(status));
        assertThat(response.path("body").isTextual()).as(answer.body()).isTrue();
        return response;
    }

    private static List<JsonNode> awaitLogs(String handler, String topic, int calls) throws InterruptedException {
        return function(handler)
                .lines(line -> line.contains("\"_aws\"") && line.contains("\"topic\":\"" + topic + "\""), calls)
                .stream()
                .filter(line -> !line.matches("(WARNING:|Picked up) .*")) // these lines of the JVM are not JSON
                .map(StrictJsonMapper::read)
                .filter(line -> line.path("topic").asText().equals(topic))
                .toList();
    }

    private static Set<String> objects(AwsStores opened) {
        return opened.objects().list("data/", "", 1_000).stream()
                .map(StoredObject::key)
                .collect(Collectors.toSet());
    }

    private static JsonNode body(JsonNode response) {
        return StrictJsonMapper.readSeveral(response.path("body").textValue(), 100)
                .get(0);
    }

    private static PackagedFunction function(String handler) {
        return Optional.ofNullable(FUNCTIONS.get(handler)).orElseThrow();
    }
}
