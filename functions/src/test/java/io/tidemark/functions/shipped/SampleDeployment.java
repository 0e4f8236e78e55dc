package io.tidemark.functions.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.EventFilter;
import io.tidemark.common.Bytes;
import io.tidemark.functions.LambdaApiHost;
import io.tidemark.functions.shipped.LambdaRuntimeApi.FunctionResponse;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.record.RecordSchemas;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.LoopbackCertificate;
import io.tidemark.store.aws.TlsFront;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Stores with sample orders on the emulator, and packaged functions that reach them with TLS, as after a restore. */
final class SampleDeployment implements AutoCloseable {
    static final String CLUSTER = "/v3/clusters/sample";
    static final String TOPICS = CLUSTER + "/topics/";
    static final String JSON = "application/json";
    static final String SUBSCRIBER = "arn:aws:lambda:us-east-1:111122223333:function:billing";
    static final int VALUE_BYTES = 257;

    /** Order n has this timestamp plus n. */
    static final long START_MS = 1_780_000_000_000L;

    /** Of all orders in a topic, only one has this city. */
    static final String RARE_CITY = "Tromso";

    /** The HTTP client checks a connection before it uses it only after two idle seconds. */
    private static final Duration SNAPSHOT_AGE = Duration.ofMillis(2_100);

    private static final List<String> CITIES = List.of("Oslo", "Bern", "Turin", "Toronto", "Lisbon", "Rome", "Zürich");

    private final AwsSettings settings = AwsTestEndpoint.newStores();
    private final AwsStores stores = AwsTestEndpoint.open(settings);
    private final TlsFront front = new TlsFront(settings.endpoint().orElseThrow(), /* hasLatency= */ true);
    private final LambdaApiHost api = new LambdaApiHost();
    private final TestProcess log = logAt(Duration.ZERO);

    /** What this log writes is due for maintenance at once. */
    private final TestProcess earlier = logAt(Duration.ofDays(-2));

    SampleDeployment() {
        HandlerDependencies service = TestDependencies.of(log, "sample", Clock.systemUTC());
        log.use(RecordSchemas.plugins(
                service.schemas(), EventFilter.compiler(service.schemas().lookup()), service.clock()));
        api.start(service);
    }

    private TestProcess logAt(Duration offset) {
        RuntimeEnvironment real = ProductionRuntimeEnvironment.create();
        ItemStore items = new ForwardingItemStore(stores.items()) {
            @Override
            public Instant now(Clock processClock) {
                return processClock.instant();
            }
        };
        return new TestProcess(
                stores.objects(),
                items,
                new RuntimeEnvironment(
                        Clock.offset(real.clock(), offset), real.random(), real.sleeper(), real.executor()));
    }

    /** Creates a topic with one partition. Each key has two orders in a row. */
    Topic fill(String name, int batches, IntUnaryOperator recordsOfBatch) {
        return fill(name, "producer", batches, recordsOfBatch);
    }

    /** @param codec the topic's {@code compression.type} */
    Topic fill(String name, String codec, int batches, IntUnaryOperator recordsOfBatch) {
        Topic topic = HttpErrorConverter.valueOf(earlier.topics()
                .create(new NewTopic(name, Optional.of(1), Map.of("retention.ms", "-1", "compression.type", codec))));
        int next = 0;
        for (int batch = 0; batch < batches; batch++) {
            List<ProduceRecordsRequest.RecordWithPartition> records = IntStream.range(
                            next, next + recordsOfBatch.applyAsInt(batch))
                    .mapToObj(n -> new NewRecord(
                            START_MS + n,
                            Optional.of(Bytes.utf8("order-" + n / 2)),
                            Optional.of(Bytes.utf8(order(n))),
                            List.of()))
                    .map(record -> new ProduceRecordsRequest.RecordWithPartition(Optional.empty(), record))
                    .toList();
            earlier.produceRecords(new ProduceRecordsRequest(topic.name(), records, Optional.empty(), Optional.empty()))
                    .forEach(HttpErrorConverter::valueOf);
            next += records.size();
        }
        return topic;
    }

    /** Copies the log of a data directory into these stores, which must be unused. */
    void copyFrom(Path directory) {
        try (EmbeddedStore source = EmbeddedStore.openReadOnly(directory)) {
            new LogCopy(
                            new LogCopy.Stores(source.objects(), source.items(), ""),
                            new LogCopy.Stores(stores.objects(), stores.items(), settings.bucket()),
                            ProductionRuntimeEnvironment.create(),
                            (_, _) -> _ -> {})
                    .run(false, _ -> {});
        }
    }

    /** Returns an order whose random ids make it about as compressible as a line of a service log. */
    static String order(int number) {
        Random random = new Random(number);
        String start = """
                {"id":%d,"customer":"customer-%d","time":"%s","city":"%s","paid":true,"total":%d.95,\
                "items":[{"product":"product-%d","count":2}],"note":\"""".formatted(
                        number,
                        number % 9973,
                        Instant.ofEpochMilli(START_MS + number),
                        number == 11 ? RARE_CITY : CITIES.get(number % CITIES.size()),
                        number % 500,
                        number % 97);
        String note =
                "Parcel %016x, trace %016x%016x. ".formatted(random.nextLong(), random.nextLong(), random.nextLong())
                        + "Leave it at the door, or ring twice. ".repeat(2);
        return start + note.substring(0, VALUE_BYTES - 2 - Bytes.utf8(start).size()) + "\"}";
    }

    void configure(String topic, String config, String value) {
        send("PUT", TOPICS + topic + "/configs/" + config, "{\"value\":\"" + value + "\"}");
    }

    MaintenanceReport maintain(String topic) {
        return log.maintain(new MaintenanceRequest(Duration.ofMinutes(5), Set.of(), Set.of(new TopicName(topic))));
    }

    /** Sends a request to handlers in this process, and returns the body of its answer. */
    String send(String method, String target, String json) {
        var response = api.send(method, target, Map.of("content-type", JSON), json);
        assertThat(response.status()).as(response.body().utf8()).isLessThan(300);
        return response.body().utf8();
    }

    /** Returns the event of DynamoDB Streams for an append. */
    static JsonNode changedHead(Topic topic) {
        return StrictJsonMapper.read("""
                {"Records": [{"eventName": "MODIFY", "eventSource": "aws:dynamodb", "dynamodb": {
                  "Keys": {"pk": {"S": "P#%s#0"}, "sk": {"S": "H"}}, "StreamViewType": "NEW_IMAGE"}}]}
                """.formatted(topic.id()));
    }

    /** Adds a subscription with a filter that all orders meet. Returns the event that starts its delivery. */
    JsonNode subscribe(Topic topic) {
        send("PUT", TOPICS + topic.name().value() + "/subscriptions/billing", """
                {"function":"%s","start":"earliest","filters":[{"value":{"paid":[true]}}]}""".formatted(SUBSCRIBER));
        return StrictJsonMapper.object()
                .put("topic_id", topic.id().toString())
                .put("partition_id", 0)
                .put("subscription", "billing");
    }

    /** Returns the default of the Terraform module. */
    static int memoryMb(String handler) {
        return switch (handler) {
            case "produce", "fetch", "maintenance" -> 1769;
            case "wake" -> 512;
            default -> 1024;
        };
    }

    Map<String, String> environment(String handler) {
        Map<String, String> variables = new HashMap<>();
        variables.put("AWS_EC2_METADATA_DISABLED", "true");
        variables.put("AWS_LAMBDA_FUNCTION_NAME", "sample-" + handler);
        variables.put("AWS_ENDPOINT_URL_LAMBDA", front.uri().toString());
        variables.put(PackagedFunction.MEMORY, Integer.toString(memoryMb(handler)));
        variables.put("QUARKUS_LAMBDA_HANDLER", handler);
        variables.put("TIDEMARK_STORE", "aws");
        // On a busy machine, a handshake can take more than the second that a connection gets.
        variables.put("TIDEMARK_STORE_ATTEMPTS", "10");
        variables.put("TIDEMARK_TABLE", settings.table());
        variables.put("TIDEMARK_BUCKET", settings.bucket());
        variables.put("TIDEMARK_ENDPOINT", front.uri().toString());
        variables.put("TIDEMARK_CLUSTER_ID", "sample");
        variables.put("TIDEMARK_METRICS_NAMESPACE", "Tidemark");
        variables.put("TIDEMARK_DELIVER_FUNCTION", "sample-deliver:live");
        variables.put(
                "JAVA_TOOL_OPTIONS",
                LoopbackCertificate.trust().entrySet().stream()
                        .map(property -> " -D" + property)
                        .collect(Collectors.joining("", System.getProperty("function.options", ""), "")));
        return AwsTestEndpoint.withLongTimeouts(variables);
    }

    /** Starts a function, lets it run the hooks of the snapshot, and takes its connections away. */
    PackagedFunction restore(DeploymentPackage shipped, String handler, String... javaOptions)
            throws IOException, InterruptedException {
        Map<String, String> variables = environment(handler);
        variables.put("AWS_LAMBDA_INITIALIZATION_TYPE", "snap-start");
        // As in the Terraform module, other options can override this one.
        variables.put("JAVA_TOOL_OPTIONS", "-XX:+DisableExplicitGC " + variables.get("JAVA_TOOL_OPTIONS"));
        variables.merge("JAVA_TOOL_OPTIONS", " " + String.join(" ", javaOptions), String::concat);
        PackagedFunction function = PackagedFunction.start(shipped, PackagedFunction.HANDLER, variables);
        try {
            assertThat(function.started().succeeded())
                    .as("%s", function.lines())
                    .isTrue();
            assertThat(function.lines(line -> line.contains("warm-up call"), 1))
                    .anyMatch(line -> line.contains("all warm-up calls before the snapshot succeeded"))
                    .noneMatch(line -> line.matches(".*\"(_aws|WARN|ERROR)\".*"));
        } catch (AssertionError | RuntimeException e) {
            function.close();
            throw e;
        }
        front.closeConnections();
        Thread.sleep(SNAPSHOT_AGE.toMillis());
        return function;
    }

    /** Returns the response to an event, which must be a success. */
    static JsonNode call(PackagedFunction function, JsonNode event) {
        FunctionResponse response = function.invoke(event.toString(), Duration.ofMinutes(15));
        assertThat(response.succeeded()).as(response::body).isTrue();
        JsonNode json = StrictJsonMapper.read(response.body());
        assertThat(json.path("statusCode").asInt(200))
                .as(() -> event.path("rawPath") + response.body())
                .isLessThan(300);
        return json;
    }

    /** See {@link TlsFront#runPaced}. */
    void runPaced(Runnable reads) {
        front.runPaced(reads);
    }

    TlsFront.Traffic takeTraffic() {
        return front.takeTraffic();
    }

    @Override
    public void close() throws IOException {
        front.close();
        stores.close();
    }
}
