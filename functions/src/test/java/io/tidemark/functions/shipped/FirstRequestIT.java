package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.SampleDeployment.CLUSTER;
import static io.tidemark.functions.shipped.SampleDeployment.JSON;
import static io.tidemark.functions.shipped.SampleDeployment.START_MS;
import static io.tidemark.functions.shipped.SampleDeployment.TOPICS;
import static io.tidemark.functions.shipped.SampleDeployment.call;
import static io.tidemark.functions.shipped.TestGatewayEvent.get;
import static io.tidemark.functions.shipped.TestGatewayEvent.post;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Counts the classes that the deployment package loads for requests after its SnapStart hooks. The count of a function
 * is for all its requests together, so the limit holds whichever of them comes first.
 */
@NeedsAws
class FirstRequestIT {
    /** One record with the value "tea", and no other fields. */
    private static final byte[] BINARY_RECORDS =
            HexFormat.of().parseHex("00000001" + "ff".repeat(16) + "00000003746561" + "00000000");

    private static final int MAX_CLASSES = 29;

    /** Topics that are named after the place of their first records. */
    private static final List<String> PLACES = List.of("tail", "pages", "segments");

    private static final Map<String, String> SCHEMAS = Map.of(
            "AVRO", "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"city\",\"type\":\"string\"}]}",
            "JSONSCHEMA", "{\"type\":\"object\",\"properties\":{\"city\":{\"type\":\"string\"}}}",
            "PROTOBUF", "syntax = \"proto3\"; message Order { string city = 1; }");

    private static DeploymentPackage shipped;
    private static SampleDeployment sample;

    @BeforeAll
    static void fillTopics() throws IOException {
        shipped = DeploymentPackage.unpack(Path.of("target"));
        sample = new SampleDeployment();
        fill("empty", 0);
        fill("tail", 3);
        fill("pages", 20);
        fill("segments", 20);
        sample.configure("segments", "tidemark.key.index", "true");
        assertThat(sample.maintain("segments").done())
                .containsKeys(MaintenanceStepName.MERGE, MaintenanceStepName.INDEX_KEYS);
        SCHEMAS.forEach((type, text) -> sample.send(
                "POST",
                "/subjects/" + type + "/versions",
                StrictJsonMapper.text(Map.of("schemaType", type.replace("SCHEMA", ""), "schema", text))));
        withSchemas().forEach(record -> sample.send("POST", TOPICS + "tail/records", record));
    }

    @AfterAll
    static void close() throws IOException {
        sample.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"PRODUCE", "FETCH", "LOOKUP", "QUEUES"})
    void allRoutesOfAFunctionLoadFewClasses(HttpLambdaFunction function) throws IOException, InterruptedException {
        requireFewClasses(
                function.handlerName(),
                RouteTable.ON_LAMBDA.stream()
                        .filter(route -> route.function().equals(Optional.of(function)))
                        .flatMap(route -> requestsOf(route.operationId())));
    }

    @Test
    void plansAndSplitsLoadFewClasses() throws IOException, InterruptedException {
        List<JsonNode> events = new ArrayList<>();
        for (String place : PLACES) {
            String histogram = TOPICS + place + "/histogram?search=Oslo";
            String plan = sample.send("GET", histogram + "&split_bytes=1", "");
            events.add(get(histogram + "&split_bytes=1", JSON));
            events.add(get(histogram + "&page_token=" + firstToken(plan), JSON));
            for (String order : List.of("time", "partition", "newest")) {
                String read = TOPICS + place + "/records:read";
                String body = "{\"search\":\"Oslo\",\"order\":\"" + order + "\",%s}";
                plan = sample.send("POST", read, body.formatted("\"split_bytes\":1"));
                events.add(post(read, body.formatted("\"split_bytes\":1")));
                events.add(post(read, body.formatted("\"max_bytes\":1000,\"page_token\":\"" + firstToken(plan) + '"')));
            }
        }

        requireFewClasses("fetch", events.stream());
    }

    private static JsonNode withType(JsonNode event, String type) {
        event.withObjectProperty("headers").put("content-type", type);
        return event;
    }

    private static String firstToken(String plan) {
        return StrictJsonMapper.read(plan).requiredAt("/splits/0/page_token").asText();
    }

    private static Stream<JsonNode> requestsOf(String route) {
        String empty = TOPICS + "empty";
        return switch (route) {
            case "produceRecords" ->
                Stream.concat(
                        Stream.of(post(empty + "/records", BINARY_RECORDS)),
                        Stream.concat(
                                        Stream.of(10, 5_000)
                                                .map(size -> "{\"value\":{\"type\":\"STRING\",\"data\":\""
                                                        + "x".repeat(size) + "\"}}"),
                                        withSchemas())
                                .map(record -> post(empty + "/records", record)));
            case "produceRecordsBatch" -> posts("/records:batch", "{\"entries\":[{\"id\":\"a\"}]}", """
                    {"entries":[{"id":"a","key":{"type":"STRING","data":"new"}}],"condition":{"scope":"key","end_offset":0}}""");
            case "produceValue" ->
                Stream.of(
                        post(empty + "/values", "{}"),
                        withType(
                                post(empty + "/values?time_field=t", "{\"t\":1777633200.5}\n{}"),
                                "application/x-ndjson"));
            case "produceOtlpLogs" ->
                Stream.of(
                        post(empty + "/otlp/v1/logs", "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{}]}]}]}"),
                        // One log record with the body "tea".
                        withType(
                                post(empty + "/otlp/v1/logs", HexFormat.of().parseHex("0a0b120912072a050a03746561")),
                                "application/x-protobuf"));
            case "produceBatch" ->
                BatchWriter.inEachCodec(List.of(
                                new NewRecord(START_MS, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of())))
                        .stream()
                        .map(batch -> post(empty + "/partitions/0/records", batch.toByteArray()));
            case "fetchRecords" -> gets("/partitions/0/records?offset=0");
            case "listRecords" -> gets("/records?limit=5", "/records?key=order-3", "/records?order=newest&search=Oslo");
            case "readRecords" ->
                posts(
                        "/records:read",
                        "{\"filters\":[{\"value\":{\"city\":[\"Oslo\"]}}]}",
                        "{\"filters\":[{\"value\":{\"total\":[{\"numeric\":[\">\",5]}]}}]}");
            case "getHistogram" -> gets("/histogram", "/histogram?by=year&search=Oslo");
            case "getPartitionOffset" ->
                gets(
                        "/partitions/0/offset?offset_type=latest",
                        "/partitions/0/offset?offset_type=timestamp&timestamp=" + (START_MS + 15));
            case "listTopicOffsets" ->
                PLACES.stream().map(topic -> post(TOPICS + topic + "/offsets:list", """
                    {"partitions":[{"partition_id":0,"timestamp":%d}]}""".formatted(START_MS + 15)));
            case "listOffsets" ->
                PLACES.stream().map(topic -> post(CLUSTER + "/offsets:list", """
                    {"partitions":[{"topic_name":"%s","partition_id":0,"timestamp":%d}]}""".formatted(topic, START_MS + 15)));
            case "receiveDeliveries" ->
                PLACES.stream()
                        .map(topic -> post(queue(topic, "first-" + topic) + "/deliveries:receive", "{\"limit\":50}"));
            case "acknowledgeDeliveries" -> {
                String deliveries = queue("tail", "second") + "/deliveries";
                JsonNode lock = StrictJsonMapper.read(sample.send("POST", deliveries + ":receive", "{}"))
                        .at("/data/0/lock");
                yield Stream.of(post(
                        deliveries + ":acknowledge",
                        "{\"acknowledgements\":[{\"type\":\"ACCEPT\",\"lock\":" + lock + "}]}"));
            }
            default -> throw new AssertionError("Add a request for " + route + " here, and one to WarmupWork.");
        };
    }

    @Test
    @Nightly
    void wakeAndDeliverLoadFewClassesForSubscriptionsAndQueues() throws IOException, InterruptedException {
        Topic topic = fill("subscribed", 2);
        JsonNode ofSubscription = sample.subscribe(topic);
        sample.send(
                "PUT",
                queue("subscribed", "jobs") + "/function",
                "{\"function\":\"" + SampleDeployment.SUBSCRIBER + "\"}");
        JsonNode ofQueue =
                StrictJsonMapper.object().put("queue_topic", "subscribed").put("queue_group", "jobs");

        assertThat(requireFewClasses("wake", Stream.of(SampleDeployment.changedHead(topic), StrictJsonMapper.object())))
                .startsWith("{\"started\":2}");
        assertThat(requireFewClasses("deliver", Stream.of(ofSubscription, ofQueue)))
                .containsOnly("{\"records\":22}");
    }

    @Test
    @Nightly
    void mergeCompactionAndKeyIndexLoadFewClasses() throws IOException, InterruptedException {
        // The segment needs two parts.
        sample.fill("due", 20, batch -> batch % 2 == 0 ? 2 : 3_200);
        sample.configure("due", "cleanup.policy", "compact");
        sample.configure("due", "tidemark.key.index", "true");

        // The sweep is left out, because chance decides whether it meets an object.
        JsonNode event = StrictJsonMapper.read("""
        {"topics":["due"],"steps":["seal","retention","remove","merge","compact","join","index-keys"]}""");

        List<String> reports = requireFewClasses("maintenance", Stream.of(event));

        assertThat(reports.get(0)).contains("\"merge\":1", "\"compact\":1", "\"index-keys\":1");
    }

    /** Returns the responses. */
    private static List<String> requireFewClasses(String handler, Stream<JsonNode> events)
            throws IOException, InterruptedException {
        // Further rounds are for the compiler.
        String rounds = Boolean.getBoolean("tidemark.thorough") ? "" : "-Dtidemark.warmup.rounds=10";
        sample.takeTraffic();
        String collections = "../" + handler + "-gc.log";
        try (PackagedFunction function = sample.restore(shipped, handler, rounds, "-Xlog:gc:file=" + collections)) {
            if (handler.matches("fetch|maintenance")) {
                assertThat(shipped.root().resolve(collections))
                        .content()
                        .as("a heap of 100 to 399 MB")
                        .containsPattern("Pause Full .*\\([123]\\d\\dM\\)");
            }
            assertThat(function.loadedClasses())
                    .as("lz4 in Java")
                    .noneMatch(name -> name.contains(".LZ4JavaSafeSafeDecompressor"));
            assertThat(sample.takeTraffic().waits().count())
                    .as("calls to AWS before the snapshot")
                    .isLessThan(10);
            assertThat(function.lines()).as("the log of the start").hasSizeLessThan(10);
            int before = function.loadedClasses().size();
            List<String> responses =
                    events.map(event -> call(function, event).toString()).toList();
            // Java writes such a form for a method handle at its 128th call, in whichever request that is.
            List<String> loaded = function.loadedClasses().stream()
                    .skip(before)
                    .filter(name -> !name.startsWith("java.lang.invoke.LambdaForm$"))
                    .toList();
            System.out.println(handler + " has loaded " + loaded.size() + " classes after the hooks");
            assertThat(loaded).hasSizeLessThanOrEqualTo(MAX_CLASSES);
            return responses;
        }
    }

    /** Appends small and large batches in turn. */
    private static Topic fill(String topic, int batches) {
        return sample.fill(topic, batches, batch -> batch % 2 == 0 ? 2 : 20);
    }

    private static Stream<String> withSchemas() {
        return SCHEMAS.entrySet().stream()
                .map(schema -> StrictJsonMapper.text(Map.of(
                        "value",
                        Map.of("type", schema.getKey(), "subject", schema.getKey(), "data", Map.of("city", "Oslo")))));
    }

    private static String queue(String topic, String group) {
        String path = TOPICS + topic + "/queues/" + group;
        sample.send("PUT", path, "{\"start\":\"earliest\"}");
        return path;
    }

    private static Stream<JsonNode> gets(String... targets) {
        return PLACES.stream().flatMap(topic -> Stream.of(targets).map(target -> get(TOPICS + topic + target, JSON)));
    }

    private static Stream<JsonNode> posts(String target, String... bodies) {
        return PLACES.stream().flatMap(topic -> Stream.of(bodies).map(body -> post(TOPICS + topic + target, body)));
    }
}
