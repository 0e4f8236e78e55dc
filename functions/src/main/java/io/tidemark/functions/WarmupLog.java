package io.tidemark.functions;

import static io.tidemark.functions.WarmupRequests.call;
import static io.tidemark.functions.WarmupRequests.post;
import static io.tidemark.functions.WarmupRequests.send;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The log in memory on which a function warms up, and its sample records. Used by one thread. */
final class WarmupLog {
    static final String CLUSTER = "/v3/clusters/" + SnapStartWarmup.CLUSTER;
    static final String TOPICS = CLUSTER + "/topics/";
    private static final String VALUE = "{\"id\":%d,\"text\":\"%s\",\"list\":[{\"a\":0.5},true,null]}";

    /** So many records are stored in the bucket, not in the table. */
    private static final int MANY_RECORDS = 50;

    private static final Map<String, String> SCHEMAS = Map.of(
            "AVRO", """
            {"type":"record","name":"M","fields":[{"name":"id","type":"long"},{"name":"text","type":["null","string"]},
             {"name":"list","type":{"type":"array","items":"double"},"default":[]}]}""",
            "JSONSCHEMA", """
            {"type":"object","required":["id"],"additionalProperties":false,"properties":{"id":{"type":"integer"},
             "text":{"type":"string"},"list":{"type":"array","items":{"type":"number"}}}}""",
            "PROTOBUF", "syntax = \"proto3\"; message M { int64 id = 1; string text = 2; repeated double list = 3; }");

    /** So many appends fill more than one page of batch references. */
    private static final int APPENDS = 36;

    private final RuntimeEnvironment environment;
    private final Function<RuntimeEnvironment, HandlerDependencies> direct;
    private final Function<RuntimeEnvironment, HandlerDependencies> rehearsed;
    private final HandlerDependencies preparing;
    private final long startMs;
    private int numbers;

    /**
     * @param direct connects to the memory, which is enough to prepare data
     * @param rehearsed also runs the code of the AWS clients
     */
    WarmupLog(
            RuntimeEnvironment environment,
            Function<RuntimeEnvironment, HandlerDependencies> direct,
            Function<RuntimeEnvironment, HandlerDependencies> rehearsed) {
        this.environment = environment;
        this.direct = direct;
        this.rehearsed = rehearsed;
        this.preparing = direct.apply(environment);
        this.startMs = environment.clock().millis();
    }

    /** Returns dependencies with empty caches, as after a restore. */
    HandlerDependencies fresh() {
        return rehearsed.apply(environment);
    }

    HandlerDependencies preparing() {
        return preparing;
    }

    int nextNumber() {
        return ++numbers;
    }

    /** Returns a time within a few appends of the first one. */
    Instant earlyTime() {
        return Instant.ofEpochMilli(startMs + 2);
    }

    /**
     * Creates a topic with two partitions, and returns its name. It asks for compressed segments, which are the default
     * on S3, but not in memory.
     */
    String newTopic(String cleanupPolicy, boolean hasKeyIndex) {
        String name = "t" + nextNumber();
        send(new AdminHandler(preparing), post(CLUSTER + "/topics", """
                {"topic_name":"%s","partitions_count":2,"configs":[{"name":"cleanup.policy","value":"%s"},
                 {"name":"tidemark.key.index","value":"%s"},
                 {"name":"tidemark.segment.compression","value":"zstd"}]}""".formatted(name, cleanupPolicy, hasKeyIndex)));
        return name;
    }

    /** Returns the paths of three topics, whose first records are in a segment, in pages and in the tail. */
    List<String> topicsOfEachAge() {
        String merged = mergedTopic(true);
        return List.of(
                TOPICS + fill(merged, 2),
                TOPICS + fill(newTopic("delete", true), APPENDS),
                TOPICS + fill(newTopic("delete", false), 4));
    }

    /** Returns the name of a new topic whose records are in a segment. */
    String mergedTopic(boolean hasKeyIndex) {
        String merged = fill(newTopic("delete", hasKeyIndex), 8);
        maintain(direct, merged);
        return merged;
    }

    /** Appends small and large batches. Returns the name of the topic. */
    String fill(String topic, int appends) {
        for (int i = 0; i < appends; i++) {
            send(
                    new ProduceHandler(preparing),
                    post(TOPICS + topic + "/records", records(i % 4 == 3 ? MANY_RECORDS : 1, i)));
        }
        return topic;
    }

    String records(int count, int afterMs) {
        return IntStream.range(0, count)
                .mapToObj(i -> """
                {"partition_id":0,"timestamp":%d,"key":{"type":"STRING","data":"k%d"},"headers":[%s],"value":{"type":"JSON","data":%s}}""".formatted(
                                startMs + afterMs,
                                i,
                                i % 8 == 0 ? "{\"name\":\"h\",\"text\":\"t\"}" : "",
                                VALUE.formatted(i, i == 1 ? "rare" : (i % 8 == 0 ? "ü" : "x").repeat(40))))
                .collect(Collectors.joining());
    }

    /** Registers a schema of each type, under the name of that type. */
    void registerSchemas(Supplier<HandlerDependencies> service) {
        SCHEMAS.forEach((type, text) -> send(
                new SchemasHandler(service.get()),
                post(
                        "/subjects/" + type + "/versions",
                        StrictJsonMapper.text(Map.of("schemaType", type.replace("SCHEMA", ""), "schema", text)))));
    }

    /** Appends a record with each type of schema, and a batch in each codec. */
    void appendEachFormat(Supplier<HandlerDependencies> service, String topicPath) {
        registerSchemas(this::preparing);
        SCHEMAS.keySet().forEach(type -> {
            ObjectNode record = StrictJsonMapper.object().put("partition_id", 0);
            ObjectNode value = record.putObject("value").put("type", type).put("subject", type);
            value.putObject("data")
                    .put("id", 1)
                    .put("text", "rare")
                    .putArray("list")
                    .add(0.5);
            send(new ProduceHandler(service.get()), post(topicPath + "/records", record.toString()));
        });
        NewRecord line = new NewRecord(startMs, Optional.empty(), Optional.of(Bytes.utf8("line")), List.of());
        for (Bytes batch : BatchWriter.inEachCodec(List.of(line))) {
            send(new ProduceHandler(service.get()), post(topicPath + "/partitions/0/records", batch));
        }
    }

    /** Runs maintenance at a time when all steps are due. */
    void maintain(String topic) {
        maintain(rehearsed, topic);
    }

    private void maintain(Function<RuntimeEnvironment, HandlerDependencies> wiring, String topic) {
        Clock later = Clock.offset(environment.clock(), Duration.ofDays(2));
        call(
                new MaintenanceHandler(wiring.apply(new RuntimeEnvironment(
                        later, environment.random(), environment.sleeper(), environment.executor()))),
                "{\"topics\":[\"" + topic + "\"]}");
    }
}
