package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.background.DeliveryTriggerJob;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.functions.AdminHandler;
import io.tidemark.functions.FetchHandler;
import io.tidemark.functions.FixedLambdaContext;
import io.tidemark.functions.HttpEventHandler;
import io.tidemark.functions.LambdaApiHost;
import io.tidemark.functions.MaintenanceHandler;
import io.tidemark.functions.OffsetLookupHandler;
import io.tidemark.functions.ProduceHandler;
import io.tidemark.functions.QueuesHandler;
import io.tidemark.functions.SchemasHandler;
import io.tidemark.functions.TransactionsHandler;
import io.tidemark.functions.background.DeliveryTriggerHandler;
import io.tidemark.functions.background.SubscriptionDeliveryHandler;
import io.tidemark.functions.shipped.IamActionInterceptor.IamAction;
import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.queue.QueueName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Calls all HTTP routes, runs all maintenance steps, and records which IAM actions each function needs.
 *
 * <p>The handlers run in this process, so that this class can advance their clock. Some maintenance steps only handle
 * old data.
 */
final class IamActionCollector {
    private static final String TOPICS = "/v3/clusters/roles/topics";
    private static final String SUBSCRIPTION = TOPICS + "/kept/subscriptions/roles";
    private static final String JSON = "application/json";
    private static final String MAINTENANCE = "maintenance";

    /**
     * Number of appends per topic. After 16 appends, the produce function moves a partition's list of newest batches
     * into a separate item. The value must be above 16, so that the IAM actions of that move are recorded too.
     */
    private static final int APPENDS = 35;

    /** A record value that is too large for the table. A batch with it is stored as an object in the bucket. */
    private static final String LARGE_VALUE = "v".repeat(5_000);

    private static final ObjectMapper MAPPER =
            new ObjectMapper().configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false);

    private final AwsStores stores;
    private final Map<String, Set<IamAction>> actions = new HashMap<>();
    private final Set<String> operations = new HashSet<>();
    private final Set<String> steps = new HashSet<>();
    private final List<SubscriptionAndPartition> started = new ArrayList<>();
    private final List<QueueName> startedQueues = new ArrayList<>();
    private Duration age = Duration.ZERO;
    private HandlerDependencies service;

    IamActionCollector(AwsStores stores) {
        this.stores = stores;
        this.service = service();
    }

    /** Exercises all Lambda functions, and returns the IAM actions that each one needed. */
    Map<String, Set<IamAction>> run() {
        IamActionInterceptor.take();
        topics();
        tables();
        schemas();
        records();
        create("earlier", "retention.ms", "-1");
        call("PUT", SUBSCRIPTION, "{\"function\":\"function\",\"start\":\"earliest\",\"tries\":1}");
        call("GET", TOPICS + "/kept/subscriptions", "");
        call("GET", SUBSCRIPTION, "");
        deliver();
        transactions();
        reads();
        for (int round = 1; round <= 3; round++) {
            age = age.plusDays(2);
            service = service();
            writeAsAnEarlierRelease();
            maintain();
            reads();
            deliver();
            queue();
            records();
            queue();
            queueWithFunction(round);
        }
        call("DELETE", SUBSCRIPTION, "");
        call("DELETE", TOPICS + "/kept", "");
        create("indexed", TopicConfig.KEY_INDEX, "true");
        call("PUT", TOPICS + "/indexed/configs/retention.ms", "{\"value\":\"-1\"}");
        // A join takes four segments, and waits until the next round.
        for (int round = 1; round <= 5; round++) {
            keyIndex();
            // A key of this length does not fit into the table.
            String key = "{\"type\":\"STRING\",\"data\":\"" + "k".repeat(5_000) + "\"}";
            call("POST", TOPICS + "/indexed/keys:erase", "{\"partition_id\":0,\"key\":" + key + "}");
            age = age.plusDays(2);
            service = service();
            maintain();
        }
        checkCoverage();
        return actions;
    }

    private void topics() {
        call("GET", "/v3/clusters", "");
        call("GET", "/v3/clusters/roles", "");
        create("kept", "retention.ms", "-1");
        create("short", "retention.ms", "3600000");
        create("compacted", "cleanup.policy", "compact");
        call("GET", TOPICS, "");
        call("GET", TOPICS + "/kept", "");
        call("GET", TOPICS + "/kept/partitions", "");
        call("GET", TOPICS + "/kept/partitions/0", "");
        call("GET", TOPICS + "/kept/configs", "");
        call("GET", TOPICS + "/kept/configs/segment.bytes", "");
        call("PUT", TOPICS + "/kept/configs/segment.bytes", "{\"value\":\"1048576\"}");
        call("DELETE", TOPICS + "/kept/configs/segment.bytes", "");
        String groupConfigs = TOPICS.replace("/topics", "/groups/billing/configs");
        call("POST", groupConfigs + ":alter", "{\"data\":[{\"name\":\"share.delivery.count.limit\",\"value\":\"3\"}]}");
        call("GET", groupConfigs, "");
        String config = "{\"name\":\"min.cleanable.dirty.ratio\",\"value\":\"0\"}";
        call("POST", TOPICS + "/compacted/configs:alter", "{\"data\":[" + config + "]}");
        call("PATCH", TOPICS + "/compacted", "{\"partitions_count\":2}");
    }

    private void tables() {
        create("queried", TopicConfig.TABLE_ENABLE, "true");
        // The function "tables" stores the item of a new table. That function has its own check.
        TableRegistry tables = service.services().operations().tables();
        StoredTable table = tables.jobs().get(0).table();
        tables.report(table, table.progress().with(Optional.empty(), Optional.empty(), 0, Optional.of("")));
        IamActionInterceptor.take();
        call("GET", "/v3/clusters/roles/tables", "");
        call("GET", TOPICS + "/queried/table", "");
        call("POST", TOPICS + "/queried/table:repair", "");
        call("GET", TOPICS + "/queried/copies", "");
        call("POST", TOPICS + "/queried/keys:erase", "{\"table\":true,\"key\":{\"type\":\"STRING\",\"data\":\"k\"}}");
        call("DELETE", TOPICS + "/queried/table", "");
    }

    private void schemas() {
        String subject = "/subjects/shop/id";
        String schema = "{\"schema\":\"\\\"long\\\"\",\"metadata\":{\"properties\":{\"a\":\"b\"}}}";
        String guid = call("POST", subject + "/versions", schema).path("guid").asText();
        for (String path : List.of(
                subject, "/compatibility" + subject + "/versions", "/compatibility" + subject + "/versions/1")) {
            call("POST", path, schema);
        }
        for (String end : List.of("/versions", "/versions/1", "/versions/1/schema", "/versions/1/referencedby")) {
            call("GET", subject + end, "");
        }
        for (String end : List.of(
                "", "/types", "/guids/" + guid, "/ids/1", "/ids/1/schema", "/ids/1/subjects", "/ids/1/versions")) {
            call("GET", "/schemas" + end, "");
        }
        for (String path : List.of("/config", "/config/shop/id", "/mode", "/mode/shop/id")) {
            call("PUT", path, "{\"compatibility\":\"FULL\",\"mode\":\"READWRITE\"}");
            call("GET", path, "");
            call("DELETE", path, "");
        }
        List.of(
                        "/subjects",
                        subject + "/metadata",
                        "/schemas/guids/" + guid + "/ids",
                        "/v1/metadata/id",
                        "/contexts",
                        "/associations/resources/-/kept")
                .forEach(path -> call("GET", path, ""));
        call("DELETE", subject + "/versions/1", "");
        call("DELETE", subject + "?permanent=true", "");
    }

    private void create(String topic, String config, String value) {
        String configs = "[{\"name\":\"" + config + "\",\"value\":\"" + value + "\"}]";
        call("POST", TOPICS, "{\"topic_name\":\"" + topic + "\",\"partitions_count\":1,\"configs\":" + configs + "}");
    }

    private void records() {
        // Maintenance rebuilds the index for time lookups after the record with the largest timestamp is deleted.
        // To cause a rebuild, give this record the largest timestamp (2000). When this method runs again, its last
        // request deletes this record.
        long start = call("POST", TOPICS + "/kept/records", recordJson(2000, LARGE_VALUE))
                .path("offset")
                .asLong();
        for (String topic : List.of("kept", "short", "compacted")) {
            for (int i = 0; i < APPENDS; i++) {
                append(topic, 1000);
            }
        }
        String entry = "{\"id\":\"1\"," + recordJson(1000).substring(1);
        call("POST", TOPICS + "/kept/records:batch", "{\"entries\":[" + entry + "]}");
        String newKey = entry.replace("\"data\":\"key\"", "\"data\":\"new\"");
        // A new process has none of the batches in its cache that the check reads.
        service = service();
        call(
                "POST",
                TOPICS + "/kept/records:batch",
                "{\"entries\":[" + newKey + "],\"condition\":{\"scope\":\"key\",\"end_offset\":" + start + "}}");
        call("POST", TOPICS + "/kept/values?timestamp=1000", "tea");
        call("POST", TOPICS + "/kept/otlp/v1/logs", """
            {"resourceLogs":[{"scopeLogs":[{"logRecords":[{"timeUnixNano":"1000000000"}]}]}]}""");
        call(TestGatewayEvent.post(TOPICS + "/kept/partitions/0/records", batch()));
        ObjectNode repeatable = TestGatewayEvent.event(
                "POST", TOPICS + "/kept/records", Map.of("content-type", JSON, "idempotency-key", "order 9"));
        call(repeatable.put("body", recordJson(1000)));
        call(repeatable);
        String earlier = "{\"partition_id\":0,\"before_offset\":" + start + "}";
        call("POST", TOPICS + "/kept/records:delete", "{\"partitions\":[" + earlier + "]}");
    }

    /** Earlier releases wrote index entries without batch locations. Maintenance adds them. */
    private void writeAsAnEarlierRelease() {
        for (int i = 0; i < APPENDS; i++) {
            append("earlier", age.toMillis() + i);
        }
        String topicId = call("GET", TOPICS + "/earlier", "").path("topic_id").asText();
        PartitionId partition = new PartitionId(TopicId.parse(topicId), 0);
        ItemStore items = stores.items();
        items.query(TimeIndexEntry.all(partition, 1, ItemStore.MAX_KEYS))
                .entries()
                .forEach(found -> items.put(
                        found.key(),
                        TimeIndexEntry.decode(found.key(), found.item())
                                .withoutLocations()
                                .encode(),
                        List.of()));
        items.delete(BatchLocationsCursor.key(partition), List.of());
        IamActionInterceptor.take();
    }

    private JsonNode append(String topic, long timestamp) {
        return call("POST", TOPICS + "/" + topic + "/records", recordJson(timestamp));
    }

    private static String recordJson(long timestamp) {
        return recordJson(timestamp, "value");
    }

    private static String recordJson(long timestamp, String value) {
        return "{\"partition_id\":0,\"timestamp\":" + timestamp + ",\"key\":{\"type\":\"STRING\",\"data\":\"key\"},"
                + "\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}";
    }

    private static byte[] batch() {
        NewRecord record = new NewRecord(1_000, Optional.empty(), Optional.of(Bytes.utf8("value")), List.of());
        return BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)
                .toByteArray();
    }

    /** Commits one transaction and leaves another one open. Maintenance must abort the open one after its timeout. */
    private void transactions() {
        commit("committed", appendInTransaction("committed", "short"));
        appendInTransaction("open", "short");
        for (String end : List.of("/committed", "/open", "")) {
            call("GET", "/v3/clusters/roles/transactions" + end, "");
        }
    }

    /** Returns the fields of JSON that name the producer. */
    private String appendInTransaction(String id, String topic) {
        JsonNode producer = call("POST", "/v3/clusters/roles/producers", "{\"transactional_id\":\"" + id + "\"}");
        String ids = "\"producer_id\":" + producer.path("producer_id") + ",\"producer_epoch\":"
                + producer.path("producer_epoch");
        String value = "\"value\":{\"type\":\"STRING\",\"data\":\"value\"}";
        call(
                "POST",
                TOPICS + "/" + topic + "/records",
                "{\"partition_id\":0,\"transactional_id\":\"" + id + "\",\"base_sequence\":0," + ids + "," + value
                        + "}");
        return ids;
    }

    private void commit(String id, String producer) {
        call("POST", "/v3/clusters/roles/transactions/" + id + ":end", "{\"committed\":true," + producer + "}");
    }

    /** Makes a marker the 16th append. So the function "transactions" seals, and reads the keys of the small batches. */
    private void keyIndex() {
        String topic = TOPICS + "/indexed";
        for (int i = 0; i < 14; i++) {
            call("POST", topic + "/records", recordJson(1000, i == 0 ? LARGE_VALUE : "value"));
        }
        String producer = appendInTransaction("sealing", "indexed");
        service = service();
        commit("sealing", producer);
        for (String end : List.of("/records?key=key", "/histogram?key=key", "/partitions")) {
            service = service();
            call("GET", topic + end, "");
        }
        String entry = "{\"id\":\"1\"," + recordJson(1000).substring(1).replace(":\"key\"", ":\"" + age + "\"");
        call(
                "POST",
                topic + "/records:batch",
                "{\"entries\":[" + entry + "],\"condition\":{\"scope\":\"key\",\"end_offset\":0}}");
    }

    private void reads() {
        for (String topic : List.of("kept", "compacted")) {
            String partition = TOPICS + "/" + topic + "/partitions/0";
            JsonNode earliest = call("GET", partition + "/offset?offset_type=earliest", "");
            call("GET", partition + "/offset?offset_type=timestamp&timestamp=1", "");
            call("GET", partition + "/offset?offset_type=max_timestamp", "");
            String records =
                    partition + "/records?offset=" + earliest.path("offset").asLong();
            call("GET", records + "&isolation_level=read_committed", "");
            call("GET", TOPICS + "/" + topic + "/records?from=1&isolation_level=read_committed", "");
            call("POST", TOPICS + "/" + topic + "/records:read", "{\"from\":1}");
            call("GET", TOPICS + "/" + topic + "/histogram?isolation_level=read_committed", "");
            String query = "{\"topic_name\":\"" + topic + "\",\"partition_id\":0,\"timestamp\":2}";
            call("POST", "/v3/clusters/roles/offsets:list", "{\"partitions\":[" + query + "," + query + "]}");
            call(
                    "POST",
                    TOPICS + "/" + topic + "/offsets:list",
                    "{\"partitions\":[{\"partition_id\":0,\"timestamp\":2}]}");
        }
    }

    /**
     * Calls the subscription routes and delivers records. Rejected records go to a dead-letter topic. This method
     * deletes that topic first, to record the IAM actions that Tidemark needs to create it again.
     */
    private void deliver() {
        call("DELETE", TOPICS + "/kept.roles.dead", "");
        call("POST", SUBSCRIPTION + ":pause", "");
        call("POST", SUBSCRIPTION + ":resume", "");
        call("POST", SUBSCRIPTION + ":seek", "{\"timestamp\":\"1\"}");
        wake(Map.of("Records", List.of(streamRecord())));
        wake(Map.of());
        call("POST", SUBSCRIPTION + ":redrive", "");
        call("POST", SUBSCRIPTION + ":replay", "{\"from\":0}");
    }

    /** Rejects all records of a topic. The dead letter of the large one becomes an object. */
    private void queue() {
        String queue = TOPICS + "/kept/queues/workers";
        call("PUT", queue, "{\"start\":\"1\"}");
        // So the first dead letter must create its topic again.
        call("DELETE", TOPICS + "/dlq.workers", "");
        call("POST", queue + ":seek", "{\"timestamp\":\"1\"}");
        JsonNode lock =
                call("POST", queue + "/deliveries:receive", "{\"limit\":500}").at("/data/0/lock");
        call(
                "POST",
                queue + "/deliveries:acknowledge",
                "{\"acknowledgements\":[{\"type\":\"REJECT\",\"lock\":" + lock + "}]}");
        call("GET", queue, "");
        call("GET", "/v3/clusters/roles/queues", "");
        call("DELETE", queue, "");
    }

    /** Lets a function fail until it has a dead letter, in a partition that was added after the function. */
    private void queueWithFunction(int round) {
        String topic = TOPICS + "/called" + round;
        String queue = topic + "/queues/callers" + round;
        call("POST", TOPICS, "{\"topic_name\":\"called" + round + "\",\"partitions_count\":1}");
        call("PUT", queue, "{\"retry_backoff_ms\":0}");
        call("PUT", queue + "/function", "{\"function\":\"function\"}");
        call("PATCH", topic, "{\"partitions_count\":2}");
        call("POST", topic + "/records", recordJson(1000, LARGE_VALUE));
        wake(Map.of());
        call("POST", queue + ":pause", "");
        call("POST", queue + ":resume", "");
        call("POST", queue + ":redrive", "");
        wake(Map.of());
        if (call("GET", queue, "").path("dead_letters").asLong() != 2) {
            throw new IllegalStateException("The function of the queue did not get its record and its dead letter.");
        }
        call("DELETE", queue + "/function", "");
    }

    /** Returns an entry of a DynamoDB Streams event. It says that partition 0 of the topic "kept" has changed. */
    private Map<String, Object> streamRecord() {
        String topicId = call("GET", TOPICS + "/kept", "").path("topic_id").asText();
        Map<String, Object> keys = Map.of("pk", Map.of("S", "P#" + topicId + "#0"), "sk", Map.of("S", "H"));
        return Map.of("dynamodb", Map.of("Keys", keys));
    }

    private void wake(Map<String, Object> event) {
        started.clear();
        startedQueues.clear();
        new DeliveryTriggerHandler(service).handleRequest(event, FixedLambdaContext.with(Duration.ofMinutes(1)));
        recordActions(DeliveryTriggerJob.NAME);
        for (SubscriptionAndPartition partition : started) {
            Map<String, Object> start = Map.of(
                    "topic_id", partition.partition().topic().toString(),
                    "partition_id", partition.partition().partition(),
                    "subscription", partition.subscription().value());
            deliver(start);
        }
        startedQueues.forEach(queue -> deliver(Map.of(
                "queue_topic",
                queue.topic().value(),
                "queue_group",
                queue.group().value())));
    }

    private void deliver(Map<String, Object> start) {
        new SubscriptionDeliveryHandler(service).handleRequest(start, FixedLambdaContext.with(Duration.ofMinutes(15)));
        recordActions(SubscriptionDeliveryHandler.NAME);
    }

    /**
     * Simulates a subscriber that rejects large records. Tidemark then copies these records to the dead-letter topic.
     * This needs an S3 upload, so the IAM actions of that upload are recorded too.
     */
    private static SubscriberInvoker.Response response(String function, List<DeliveredRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i).record().value().orElseThrow().size() >= LARGE_VALUE.length()) {
                return new SubscriberInvoker.Response.Failed(Optional.of(i), "too large");
            }
        }
        return new SubscriberInvoker.Response.Handled();
    }

    private void maintain() {
        Map<String, Object> report = new MaintenanceHandler(service)
                .handleRequest(Map.of(), FixedLambdaContext.with(Duration.ofMinutes(15)));
        recordActions(MAINTENANCE);
        MAPPER.valueToTree(report).path("done").properties().forEach(step -> {
            if (step.getValue().asInt() > 0) {
                steps.add(step.getKey());
            }
        });
    }

    private JsonNode call(String method, String target, String json) {
        return call(TestGatewayEvent.event(method, target, Map.of("content-type", JSON))
                .put("body", json));
    }

    private JsonNode call(ObjectNode event) {
        String path = event.path("rawPath").asText();
        String method = event.at("/requestContext/http/method").asText();
        Route route = RouteTable.at(RouteTable.ON_LAMBDA, PathTemplate.split(path)).stream()
                .filter(each -> each.method().equals(method))
                .findFirst()
                .orElseThrow();
        JsonNode response = LambdaApiHost.invoke(handler(route.function().orElseThrow()), event, Duration.ofMinutes(2));
        if (response.path("statusCode").intValue() >= 300) {
            throw new IllegalStateException(method + " " + path + " returned " + response);
        }
        operations.add(route.operationId());
        recordActions(route.function().orElseThrow().handlerName());
        String body = response.path("body").asText();
        return body.isEmpty()
                ? MAPPER.nullNode()
                : StrictJsonMapper.readSeveral(body, 1).get(0);
    }

    private HttpEventHandler handler(HttpLambdaFunction function) {
        return switch (function) {
            case PRODUCE -> new ProduceHandler(service);
            case FETCH -> new FetchHandler(service);
            case LOOKUP -> new OffsetLookupHandler(service);
            case ADMIN -> new AdminHandler(service);
            case TRANSACTIONS -> new TransactionsHandler(service);
            case SCHEMAS -> new SchemasHandler(service);
            case QUEUES -> new QueuesHandler(service);
        };
    }

    private void recordActions(String function) {
        actions.computeIfAbsent(function, _ -> new HashSet<>()).addAll(IamActionInterceptor.take());
    }

    private void checkCoverage() {
        Set<String> missing = new HashSet<>();
        RouteTable.ON_LAMBDA.forEach(route -> missing.add(route.operationId()));
        missing.removeAll(operations);
        for (MaintenanceStepName step : MaintenanceStepName.values()) {
            if (!steps.contains(step.text())) {
                missing.add(step.text());
            }
        }
        if (!missing.isEmpty()) {
            throw new IllegalStateException("These routes and maintenance steps did not run: " + missing);
        }
    }

    /**
     * Creates handler dependencies whose clock is ahead by {@link #age}. This makes the stored data look old, because
     * some maintenance steps only handle old data.
     */
    private HandlerDependencies service() {
        Clock clock = Clock.offset(Clock.systemUTC(), age);
        RuntimeEnvironment environment = new RuntimeEnvironment(clock, new SecureRandom(), _ -> {}, Runnable::run);
        ItemStore items = new ForwardingItemStore(stores.items()) {
            @Override
            public Instant now(Clock processClock) {
                return processClock.instant();
            }
        };
        return TestDependencies.of(new TestProcess(stores.objects(), items, environment), "roles", clock)
                .with(new SubscriberInvocationConfig(
                        _ -> Optional.empty(), 100, IamActionCollector::response, started::add, startedQueues::add));
    }
}
