package io.tidemark.functions;

import static io.tidemark.functions.WarmupLog.CLUSTER;
import static io.tidemark.functions.WarmupLog.TOPICS;
import static io.tidemark.functions.WarmupRequests.call;
import static io.tidemark.functions.WarmupRequests.get;
import static io.tidemark.functions.WarmupRequests.post;
import static io.tidemark.functions.WarmupRequests.put;
import static io.tidemark.functions.WarmupRequests.send;
import static io.tidemark.functions.WarmupRequests.withHeader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.functions.background.DeliveryTriggerHandler;
import io.tidemark.functions.background.SubscriptionDeliveryHandler;
import io.tidemark.functions.delivery.StartDeliveryEvent;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The requests with which one function warms up. {@code FirstRequestIT} fails if they miss a route.
 *
 * @param usual runs so often that Java compiles all its code
 * @param rare runs a few times, which loads its classes and compiles its loops
 */
record WarmupWork(Runnable usual, Runnable rare) {
    private static final String OCTETS = "application/octet-stream";

    /** A write as the clients send it: one record with the key "k", the value "tea" and the header "h". */
    private static final Bytes BINARY_RECORDS = Bytes.wrap(HexFormat.of()
            .parseHex("00000001" + "ffffffff" + "ffffffffffffffff" + "000000016b" + "00000003746561" + "00000001"
                    + "0000000168" + "00000000"));

    private static final String FILTERS = """
            [{"value":{"text":["rare",{"prefix":"a"},{"suffix":"b"},{"wildcard":"c*d"},{"equals-ignore-case":"e"}]}},
             {"key":[{"anything-but":["f"]}],"value":{"id":[7,{"numeric":["<",2]}]},"headers":{"h":[{"exists":true}]}}]""";

    /** Unlike {@link #FILTERS}, this rules records out without parsing them. */
    private static final String NUMBER_FILTER = """
            [{"value":{"id":[{"numeric":["<",2]},{"compare":[">",99]}]}}]""";

    static WarmupWork of(String handler, WarmupLog log) {
        return switch (handler) {
            case "produce" -> produce(log);
            case "lookup" -> lookup(log);
            case "fetch" -> fetch(log);
            case "queues" -> queues(log);
            case "wake" -> wake(log);
            case "deliver" -> deliver(log);
            case "maintenance" -> maintenance(log);
            case "transactions" -> transactions(log);
            case "schemas" -> schemas(log);
            case "admin" -> admin(log);
            default -> throw new IllegalArgumentException("there is no warm-up for " + handler);
        };
    }

    private static WarmupWork produce(WarmupLog log) {
        Consumer<ObjectNode> handler = event -> send(new ProduceHandler(log.fresh()), event);
        String topic = TOPICS + log.newTopic("delete", false);
        List<String> filled = new ArrayList<>(log.topicsOfEachAge());
        // Without a key index, the check of a condition reads the segment.
        filled.add(TOPICS + log.mergedTopic(false));
        return new WarmupWork(
                () -> {
                    handler.accept(post(topic + "/records", log.records(1, 0)));
                    handler.accept(withHeader(
                            post(topic + "/records", BINARY_RECORDS), "idempotency-key", "b" + log.nextNumber()));
                    handler.accept(withHeader(
                            post(topic + "/values?key=k", "x".repeat(5_000)),
                            "idempotency-key",
                            "k" + log.nextNumber()));
                },
                () -> {
                    handler.accept(withHeader(
                            post(topic + "/records", """
                    {"value":{"type":"BINARY","data":"AA=="}} {"key":{"type":"STRING","data":"k"},"timestamp":"%s"}""".formatted(log.earlyTime())), "idempotency-key", "k"));
                    handler.accept(post(topic + "/records:batch", "{\"entries\":[{\"id\":\"1\"}]}"));
                    filled.forEach(
                            each -> handler.accept(post(each + "/records:batch", """
                    {"entries":[{"id":"1","partition_id":0,"key":{"type":"STRING","data":"new%d"}}],
                     "condition":{"scope":"key","end_offsets":[{"partition_id":0,"offset":0}]}}""".formatted(log.nextNumber()))));
                    log.appendEachFormat(log::fresh, topic);
                    sendLogs(handler, topic);
                    transact(log, topic);
                });
    }

    private static void sendLogs(Consumer<ObjectNode> handler, String topic) {
        String lines = "{\"t\":1777633200.5}\n{\"t\":\"2026-05-01T11:00:00Z\"}\n{}";
        handler.accept(
                withHeader(post(topic + "/values?time_field=t", lines), "content-type", MediaType.JSON_LINES.value()));
        handler.accept(post(topic + "/otlp/v1/logs", """
                {"resourceLogs":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"s"}}]},
                 "scopeLogs":[{"scope":{"name":"n"},"logRecords":[{"timeUnixNano":"1777633200000000000",
                 "severityNumber":9,"traceId":"0a","attributes":[{"key":"k","value":{"doubleValue":0.5}}]}]}]}]}"""));
        // One log record with the body "tea".
        Bytes protobuf = Bytes.wrap(HexFormat.of().parseHex("0a0b120912072a050a03746561"));
        handler.accept(withHeader(post(topic + "/otlp/v1/logs", protobuf), "content-type", MediaType.PROTOBUF.value()));
    }

    private static WarmupWork lookup(WarmupLog log) {
        Consumer<ObjectNode> handler = event -> send(new OffsetLookupHandler(log.fresh()), event);
        List<String> topics = log.topicsOfEachAge();
        String byTime = "/partitions/0/offset?offset_type=timestamp&timestamp=";
        return new WarmupWork(
                () -> topics.forEach(topic ->
                        handler.accept(get(topic + byTime + log.earlyTime().toEpochMilli()))),
                () -> topics.forEach(topic -> {
                    handler.accept(get(topic + byTime + log.earlyTime()));
                    handler.accept(get(
                            topic + "/partitions/0/offset?offset_type=earliest_and_latest&include_timestamps=true"));
                    handler.accept(
                            post(topic + "/offsets:list", "{\"partitions\":[{\"partition_id\":0,\"timestamp\":-1}]}"));
                    handler.accept(post(CLUSTER + "/offsets:list", """
                            {"partitions":[{"topic_name":"%1$s","partition_id":0,"timestamp":%2$d},
                             {"topic_name":"%1$s","partition_id":1,"timestamp":-1}]}""".formatted(
                            topic.substring(TOPICS.length()), log.earlyTime().toEpochMilli())));
                }));
    }

    private static WarmupWork fetch(WarmupLog log) {
        Consumer<ObjectNode> handler = event -> send(new FetchHandler(log.fresh()), event);
        List<String> topics = log.topicsOfEachAge();
        log.appendEachFormat(log::preparing, topics.get(2));
        String merged = topics.get(0);
        List<String> targets = List.of(
                "/partitions/0/records?offset=0&isolation_level=read_committed",
                "/records?order=newest&limit=1&key=k1",
                "/records?order=newest&search=Rare&ignore_case=true",
                "/records?follow=true&search=rare&from=" + log.earlyTime(),
                "/histogram",
                "/histogram?by=day&zone=Europe/Berlin&contains=rare");
        return new WarmupWork(
                () -> {
                    handler.accept(get(merged + "/partitions/0/records?offset=0&limit=2"));
                    handler.accept(get(merged + "/records?key=k1"));
                    // Real blocks are so large that their memory is counted.
                    WorkMemory.PROCESS.call(1 << 20, () -> true);
                    // A known pattern would not be compiled again.
                    handler.accept(post(
                            merged + "/records:read",
                            "{\"filters\":[{\"value\":{\"text\":[\"rare\",\"n" + log.nextNumber() + "\"]}}]}"));
                },
                () -> topics.forEach(topic -> {
                    targets.forEach(target -> handler.accept(get(topic + target)));
                    handler.accept(post(topic + "/records:read", "{\"filters\":" + FILTERS + "}"));
                    handler.accept(
                            withHeader(get(topic + "/partitions/0/records?from=" + log.earlyTime()), "accept", OCTETS));
                    handler.accept(withHeader(post(topic + "/records:read", "{}"), "accept", OCTETS));
                    String first = send(new FetchHandler(log.fresh()), get(topic + "/records?limit=1"));
                    handler.accept(get(topic + "/records?page_token="
                            + StrictJsonMapper.read(first)
                                    .path("next_page_token")
                                    .asText()));
                    readSplits(log, topic);
                }));
    }

    /** A large read restores hundreds of functions at once, and the first request of each is a split. */
    private static void readSplits(WarmupLog log, String topic) {
        for (String read : List.of(
                "/records?search=rare&from=" + log.earlyTime(),
                "/records?order=newest&max_bytes=100000",
                "/records?filters=" + URLEncoder.encode(NUMBER_FILTER, StandardCharsets.UTF_8),
                "/histogram?search=rare")) {
            String plan = send(new FetchHandler(log.fresh()), get(topic + read + "&split_bytes=8000&limit=2"));
            JsonNode token = StrictJsonMapper.read(plan).requiredAt("/splits/0/page_token");
            send(new FetchHandler(log.fresh()), get(topic + read + "&page_token=" + token.asText()));
        }
    }

    private static WarmupWork queues(WarmupLog log) {
        List<String> topics = log.topicsOfEachAge();
        log.appendEachFormat(log::preparing, topics.get(2));
        String name = log.newTopic("delete", false);
        String queue = newQueue(log, TOPICS + name);
        return new WarmupWork(
                () -> {
                    log.fill(name, 1);
                    receive(log, queue, "ACCEPT", "acknowledge");
                },
                () -> topics.forEach(topic -> receive(log, newQueue(log, topic), "RELEASE", "receive")));
    }

    private static String newQueue(WarmupLog log, String topic) {
        String queue = topic + "/queues/q" + log.nextNumber();
        send(new AdminHandler(log.preparing()), put(queue, "{\"start\":\"earliest\"}"));
        return queue;
    }

    private static void receive(WarmupLog log, String queue, String outcome, String nextCall) {
        String received = send(new QueuesHandler(log.fresh()), post(queue + "/deliveries:receive", "{\"limit\":100}"));
        // A worker can miss a new record for a moment.
        StrictJsonMapper.read(received)
                .path("data")
                .optional(0)
                .ifPresent(first -> send(
                        new QueuesHandler(log.fresh()),
                        post(
                                queue + "/deliveries:" + nextCall,
                                "{\"acknowledgements\":[{\"type\":\"" + outcome + "\",\"lock\":" + first.path("lock")
                                        + "}]}")));
    }

    private static WarmupWork wake(WarmupLog log) {
        Topic topic = subscribedTopic(log);
        addQueueFunction(log, topic);
        String event = """
                {"Records":[{"dynamodb":{"Keys":{"pk":{"S":"P#%s#0"},"sk":{"S":"H"}}}}]}""".formatted(topic.id());
        return new WarmupWork(
                () -> call(new DeliveryTriggerHandler(log.fresh()), event),
                () -> call(new DeliveryTriggerHandler(log.fresh()), "{}"));
    }

    private static WarmupWork deliver(WarmupLog log) {
        Consumer<Map<String, Object>> handler =
                event -> call(new SubscriptionDeliveryHandler(log.fresh()), StrictJsonMapper.text(event));
        Topic topic = subscribedTopic(log);
        return new WarmupWork(
                () -> {
                    log.fill(topic.name().value(), 1);
                    handler.accept(StartDeliveryEvent.of(
                            SubscriptionAndPartition.parse(topic.id().toString(), "0", "s")));
                },
                () -> {
                    log.appendEachFormat(
                            log::preparing, TOPICS + log.fill(topic.name().value(), 4));
                    handler.accept(StartDeliveryEvent.of(addQueueFunction(log, subscribedTopic(log))));
                });
    }

    private static Topic subscribedTopic(WarmupLog log) {
        String name = log.fill(log.mergedTopic(false), 4);
        send(
                new AdminHandler(log.preparing()),
                put(
                        TOPICS + name + "/subscriptions/s",
                        "{\"function\":\"arn:primed\",\"start\":\"earliest\",\"decode\":true,\"filters\":" + FILTERS
                                + "}"));
        return HttpErrorConverter.valueOf(
                log.preparing().services().log().topics().describe(new TopicName(name)));
    }

    private static QueueName addQueueFunction(WarmupLog log, Topic topic) {
        String queue = newQueue(log, TOPICS + topic.name().value());
        send(
                new AdminHandler(log.preparing()),
                put(queue + "/function", "{\"function\":\"arn:primed\",\"batch_size\":10}"));
        return new QueueName(topic.name(), new GroupId(queue.substring(queue.lastIndexOf('/') + 1)));
    }

    private static WarmupWork maintenance(WarmupLog log) {
        String topic = TOPICS + log.fill(log.newTopic("delete", false), 4);
        // A merge mostly downloads, and a fetch is the cheapest way to run that code.
        return new WarmupWork(
                () -> send(
                        new FetchHandler(log.fresh()),
                        withHeader(get(topic + "/partitions/0/records?offset=0"), "accept", OCTETS)),
                () -> {
                    log.maintain(log.fill(log.newTopic("delete", true), 20));
                    // The last append outdates a single record of a large batch.
                    log.maintain(log.fill(log.newTopic("compact", true), 21));
                    call(new MaintenanceHandler(log.fresh()), "{}");
                });
    }

    private static WarmupWork transactions(WarmupLog log) {
        String topic = TOPICS + log.newTopic("delete", false);
        return new WarmupWork(
                () -> send(new TransactionsHandler(log.fresh()), post(CLUSTER + "/producers", "{}")),
                () -> transact(log, topic));
    }

    private static void transact(WarmupLog log, String topic) {
        JsonNode begun = StrictJsonMapper.read(send(
                new TransactionsHandler(log.fresh()), post(CLUSTER + "/producers", "{\"transactional_id\":\"x\"}")));
        String producer =
                "{\"producer_id\":" + begun.path("producer_id") + ",\"producer_epoch\":" + begun.path("producer_epoch");
        send(
                new ProduceHandler(log.fresh()),
                post(
                        topic + "/records",
                        producer + ",\"transactional_id\":\"x\",\"base_sequence\":0,\"partition_id\":1}"));
        send(
                new TransactionsHandler(log.fresh()),
                post(CLUSTER + "/transactions/x:end", producer + ",\"committed\":true}"));
    }

    private static WarmupWork schemas(WarmupLog log) {
        return new WarmupWork(
                () -> send(new SchemasHandler(log.fresh()), get("/subjects/AVRO/versions/latest")),
                () -> log.registerSchemas(log::fresh));
    }

    private static WarmupWork admin(WarmupLog log) {
        Consumer<ObjectNode> handler = event -> send(new AdminHandler(log.fresh()), event);
        String topic = log.topicsOfEachAge().get(0);
        return new WarmupWork(() -> handler.accept(get(topic + "/partitions")), () -> {
            handler.accept(post(CLUSTER + "/topics", "{\"topic_name\":\"t" + log.nextNumber() + "\"}"));
            handler.accept(get(CLUSTER + "/topics"));
            handler.accept(put(topic + "/queues/q" + log.nextNumber(), "{\"start\":\"" + log.earlyTime() + "\"}"));
        });
    }
}
