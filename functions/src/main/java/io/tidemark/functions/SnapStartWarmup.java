package io.tidemark.functions;

import static io.tidemark.functions.WarmupRequests.get;
import static io.tidemark.functions.WarmupRequests.post;
import static io.tidemark.functions.WarmupRequests.put;
import static io.tidemark.functions.WarmupRequests.send;
import static io.tidemark.functions.WarmupRequests.withHeader;

import io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RejectedUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsRehearsal;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Preloads classes before the SnapStart snapshot by running typical requests. This speeds up the first request after a
 * restore. The warm-up changes no stored data.
 */
public final class SnapStartWarmup {
    static final String CLUSTER = "primed";

    private static final String TOPICS = "/v3/clusters/primed/topics";
    private static final String PARTITION = TOPICS + "/t/partitions/0";

    /** So many appends fill more than one page of batch references. */
    private static final int APPENDS = 36;

    /** A value of this size is stored in the bucket, not in the table. */
    private static final int LARGE_VALUE_BYTES = 20_000;

    /** Far more than a run needs. One that runs out of time skips code, and logs a warning that looks like a real one. */
    private static final Duration MAINTENANCE_BUDGET = Duration.ofMinutes(5);

    /** Handlers whose IAM role does not allow any call to the S3 bucket. */
    private static final Set<String> WITHOUT_OBJECTS =
            Set.of(HttpLambdaFunction.TRANSACTIONS.handlerName(), HttpLambdaFunction.SCHEMAS.handlerName(), "wake");

    /** Handlers whose IAM role does not allow updates of items in the DynamoDB table. */
    private static final Set<String> WITHOUT_WRITES = Set.of(
            HttpLambdaFunction.FETCH.handlerName(),
            HttpLambdaFunction.LOOKUP.handlerName(),
            HttpLambdaFunction.SCHEMAS.handlerName(),
            "wake");

    private final RuntimeEnvironment environment;
    private final Optional<AwsSettings> aws;
    private final Wiring wiring;

    /** Connects the parts of a function to stores, in the same way as for real requests. */
    interface Wiring {
        HandlerDependencies connect(ObjectStore objects, ItemStore items, RuntimeEnvironment environment);
    }

    /** @param aws empty if the function's stores are not on AWS */
    SnapStartWarmup(RuntimeEnvironment environment, Optional<AwsSettings> aws, Wiring wiring) {
        this.environment = environment;
        this.aws = aws;
        this.wiring = wiring;
    }

    /** Loads the classes of all handlers, and those of the AWS clients that they use. The log is in memory. */
    void handlers() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        if (aws.isEmpty()) {
            useLog(store.objects(), store.items());
            return;
        }
        try (AwsRehearsal rehearsal = new AwsRehearsal(aws.get(), environment.random())) {
            useLog(rehearsal.objects(store.objects()), rehearsal.items(store.items()));
        }
    }

    /** Reads records while they are in the tail, in pages and in a segment. */
    private void useLog(ObjectStore objects, ItemStore items) {
        // After a restore the caches are empty, so each request gets new ones.
        Supplier<HandlerDependencies> fresh = () -> wiring.connect(objects, items, environment);
        send(new AdminHandler(fresh.get()), post(TOPICS, """
            {"topic_name":"t","partitions_count":2,"configs":[{"name":"retention.ms","value":"-1"}]}"""));
        long startMs = environment.clock().millis() - APPENDS;
        append(fresh, startMs, 0, 4);
        read(fresh, startMs + 2);
        append(fresh, startMs, 4, APPENDS);
        read(fresh, startMs + APPENDS / 2);
        Clock later = Clock.offset(environment.clock(), Duration.ofDays(2));
        wiring.connect(
                        objects,
                        items,
                        new RuntimeEnvironment(
                                later, environment.random(), environment.sleeper(), environment.executor()))
                .tidemark()
                .maintain(new MaintenanceRequest(MAINTENANCE_BUDGET, Set.of(), Set.of(new TopicName("t"))));
        read(fresh, startMs + APPENDS / 2);
        appendInOtherWays(fresh);
        read(fresh, startMs);
        useQueue(fresh);
        fresh.get().tidemark().maintain(MaintenanceRequest.due(MAINTENANCE_BUDGET));
    }

    private static void append(Supplier<HandlerDependencies> fresh, long startMs, int from, int to) {
        for (int i = from; i < to; i++) {
            String text = "x".repeat(i % 4 == 3 ? LARGE_VALUE_BYTES : 1);
            send(new ProduceHandler(fresh.get()), post(TOPICS + "/t/records", """
                {"partition_id":0,"timestamp":%d,"key":{"type":"STRING","data":"k"},"headers":[{"name":"h","text":"t"}],
                 "value":{"type":"JSON","data":{"text":"%s","list":[1,0.5,true,null]}}}""".formatted(startMs + i, text)));
        }
    }

    private void appendInOtherWays(Supplier<HandlerDependencies> fresh) {
        String records = """
            {"value":{"type":"BINARY","data":"AA=="}} {"key":{"type":"STRING","data":"k"},"timestamp":"%s"}""".formatted(environment.clock().instant());
        send(new ProduceHandler(fresh.get()), post(TOPICS + "/t/records", records));
        send(new ProduceHandler(fresh.get()), withHeader(post(TOPICS + "/t/records", records), "idempotency-key", "k"));
        send(new ProduceHandler(fresh.get()), post(TOPICS + "/t/records:batch", "{\"entries\":[{\"id\":\"1\"}]}"));
        send(new ProduceHandler(fresh.get()), post(TOPICS + "/t/values?key=k", "{}"));
        NewRecord line = new NewRecord(
                environment.clock().millis(), Optional.empty(), Optional.of(Bytes.utf8("line")), List.of());
        for (Bytes batch : BatchWriter.inEachCodec(List.of(line))) {
            send(new ProduceHandler(fresh.get()), post(PARTITION + "/records", batch));
        }
        send(new TransactionsHandler(fresh.get()), post("/v3/clusters/primed/producers", "{}"));
    }

    private static void read(Supplier<HandlerDependencies> fresh, long timeMs) {
        Instant time = Instant.ofEpochMilli(timeMs);
        send(new OffsetLookupHandler(fresh.get()), get(PARTITION + "/offset?offset_type=timestamp&timestamp=" + time));
        send(new OffsetLookupHandler(fresh.get()), post("/v3/clusters/primed/offsets:list", """
            {"partitions":[{"topic_name":"t","partition_id":0,"timestamp":%d},{"topic_name":"t","partition_id":1,"timestamp":-1}]}""".formatted(timeMs)));
        send(new FetchHandler(fresh.get()), get(PARTITION + "/records?offset=0&isolation_level=read_committed"));
        send(
                new FetchHandler(fresh.get()),
                withHeader(get(PARTITION + "/records?from=" + timeMs), "accept", "application/octet-stream"));
        send(new FetchHandler(fresh.get()), get(TOPICS + "/t/records?limit=10&from=" + time));
        send(
                new FetchHandler(fresh.get()),
                withHeader(post(TOPICS + "/t/records:read", "{}"), "accept", "application/octet-stream"));
    }

    private static void useQueue(Supplier<HandlerDependencies> fresh) {
        String queue = TOPICS + "/t/queues/q";
        send(new AdminHandler(fresh.get()), put(queue, "{\"start\":\"earliest\"}"));
        String received = send(new QueuesHandler(fresh.get()), post(queue + "/deliveries:receive", "{}"));
        String accepted = "{\"acknowledgements\":[{\"type\":\"ACCEPT\",\"lock\":"
                + StrictJsonMapper.read(received).at("/data/0/lock") + "}]}";
        send(new QueuesHandler(fresh.get()), post(queue + "/deliveries:receive", accepted));
        send(new QueuesHandler(fresh.get()), post(queue + "/deliveries:acknowledge", accepted));
    }

    /** Sends the event that only keeps a function active, on the way of a real event: through Quarkus. */
    static void entryPoint() {
        send(new QuarkusStreamHandler(), StrictJsonMapper.object());
    }

    /** Loads the libraries of schemas. Only the function that always needs them does this. */
    void schemas() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        SchemasHandler registry = new SchemasHandler(wiring.connect(store.objects(), store.items(), environment));
        Map.of("AVRO", "\"int\"", "JSON", "{}", "PROTOBUF", "message M { optional int32 a = 1; }")
                .forEach((type, text) -> send(
                        registry,
                        post(
                                "/subjects/" + type + "/versions",
                                StrictJsonMapper.text(Map.of("schemaType", type, "schema", text)))));
    }

    /**
     * Returns warm-up tasks that load the classes for credentials and connections, by calling DynamoDB and S3. No data changes: the only
     * write is a conditional update of a missing item, which DynamoDB rejects. Omits calls that the function's IAM role
     * forbids.
     *
     * @param handler the name of the function's handler
     */
    public static List<Runnable> storeCalls(String handler, ObjectStore objects, ItemStore items) {
        ItemKey missing = new ItemKey("primed", "-");
        List<Runnable> calls = new ArrayList<>();
        calls.add(() -> items.get(missing));
        if (!WITHOUT_OBJECTS.contains(handler)) {
            calls.add(() -> objects.get("data/primed", 0, 1));
        }
        if (!WITHOUT_WRITES.contains(handler)) {
            calls.add(() -> RejectedUpdate.send(items, missing));
        }
        return calls;
    }
}
