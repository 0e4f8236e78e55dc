package io.tidemark.cli.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.client.transport.BinaryRecord;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.wire.AcknowledgementBatch;
import io.tidemark.wire.AcknowledgementData;
import io.tidemark.wire.ConfigValue;
import io.tidemark.wire.DeliveryList;
import io.tidemark.wire.NewProducer;
import io.tidemark.wire.NewQueue;
import io.tidemark.wire.PartitionOffset;
import io.tidemark.wire.ProducedBatch;
import io.tidemark.wire.ProducerData;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionProgress;
import io.tidemark.wire.SubscriptionSettings;
import io.tidemark.wire.SubscriptionState;
import io.tidemark.wire.TopicData;
import io.tidemark.wire.TransactionEnd;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The calls of the checks. Each method can be repeated, and throws a {@link CommandFailure} for a wrong answer. */
final class Probes {
    // Each kind of write has its own partition, so that one that fails changes no other answer.
    private static final int SMALL = 0;
    private static final int LARGE = 1;
    private static final int LARGEST = 2;
    private static final int OTHER = 3;
    private static final int PARTITIONS = 4;

    /** Fixed, so that a wrong clock of this machine changes nothing. */
    private static final long TIME_MS = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();

    static final String DELIVERED_VALUE = "{\"tidemark_check\":true}";

    private static final String QUEUE = "/queues/" + ScratchTopic.PREFIX;
    private static final String OCTETS = "application/octet-stream";
    private static final String SIMPLER_CALL = "A simpler request to this route succeeded, but now ";
    private static final Bytes ZIPPED_TEA = Bytes.wrap(Base64.getDecoder().decode("H4sIAAAAAAACAytJTQQAsteGjgMAAAA="));
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration QUEUE_WAIT = Duration.ofSeconds(20);

    private final ApiClient api;
    private final ScratchTopic topic;
    private final String large = randomBase64(100_000);
    private final String largest = randomBase64(4_400_000);
    private int smallWrites;

    /** The function has answered that it could not store a record. */
    static final class StoreFailure extends CommandFailure {
        private static final long serialVersionUID = 1L;

        StoreFailure(String message) {
            super(message);
        }
    }

    /** The line cannot be tried, and that is no fault of the deployment. */
    static final class Skipped extends CommandFailure {
        private static final long serialVersionUID = 1L;

        Skipped(String message) {
            super(message);
        }
    }

    Probes(ApiClient api, ScratchTopic topic) {
        this.api = api;
        this.topic = topic;
    }

    void createTopic() {
        topic.create(api, PARTITIONS, Map.of("retention.ms", "-1", "max.message.bytes", "4500000"));
        expect("the number of partitions", PARTITIONS, get("", TopicData.class).partitionsCount());
    }

    /** The first call writes records at 20, 10 and 30 ms. A later one writes them behind each time that is asked for. */
    void writeSmall() {
        long startMs = TIME_MS + 100L * smallWrites;
        smallWrites++;
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        for (int ms : List.of(20, 10, 30)) {
            entries.add(record(SMALL, "STRING", "tea").put("timestamp", startMs + ms));
        }
        write(post("/records", entries), entries.size());
    }

    void writeLarge() {
        onWorkingRoute(() -> write(post("/records", record(LARGE, "BINARY", large))));
    }

    void writeLargest() {
        onWorkingRoute(() -> write(post("/records", record(LARGEST, "BINARY", largest))));
    }

    void repeatKey() {
        ApiCall call = post("/records", record(OTHER, "STRING", "once"))
                .withHeader("Idempotency-Key", UUID.randomUUID().toString());
        onWorkingRoute(() -> expect("the offset of the repeated write", write(call), write(call)));
    }

    void readLarge() {
        expectValue(LARGE, large);
    }

    void readLargest() {
        onWorkingRoute(() -> expectValue(LARGEST, largest));
    }

    void writeAndReadBatch() {
        String records = topic.path() + "/partitions/" + OTHER + "/records";
        Bytes value = Bytes.wrap(randomBytes(1_000));
        Bytes batch = BatchWriter.plain(
                List.of(new NewRecord(TIME_MS, Optional.empty(), Optional.of(value), List.of())), Optional.empty());
        try {
            ProducedBatch stored = api.call(
                    new ApiCall("POST", records, Map.of("Content-Type", OCTETS), batch, false), ProducedBatch.class);
            ApiCall read =
                    ApiCall.get(records + "?offset=" + stored.lastOffset()).withHeader("Accept", OCTETS);
            if (!Bytes.wrap(api.bytes(read)).contains(value)) {
                throw new CommandFailure("The batch that was read differs from the one that was written.");
            }
            writeBinaryRecord();
        } catch (ApiRefusal e) {
            if (Check.isForbiddenByGateway(e) && getsThrough(records)) {
                throw new CommandFailure(SIMPLER_CALL + e.getMessage());
            }
            throw e;
        }
    }

    /** Writes as the clients do. A gateway can allow other content types on this route than on that of batches. */
    private void writeBinaryRecord() {
        BinaryRecord record = BinaryRecord.of(
                null, randomBytes(1_000), object().put("partition_id", OTHER).put("timestamp", TIME_MS));
        Bytes body = Bytes.wrap(BinaryRecord.body(List.of(record)));
        JsonNode stored =
                api.json(new ApiCall("POST", topic.path() + "/records", Map.of("Content-Type", OCTETS), body, false));
        expect(
                "the number of stored records",
                1,
                stored.at("/runs/0/record_count").asInt());
    }

    void writeValue() {
        expectInvalidValueIsRefused();
        String path = topic.path() + "/values?key=a%2Bb&timestamp=" + TIME_MS;
        onWorkingRoute(() -> {
            JsonNode stored = api.json(new ApiCall(
                    "POST", path, Map.of("Content-Type", OCTETS, "Content-Encoding", "gzip"), ZIPPED_TEA, false));
            expect("the error_code of the write", 200, stored.path("error_code").asInt());
            JsonNode read = get("/partitions/" + stored.path("partition_id") + "/records?offset="
                            + stored.path("offset"))
                    .at("/data/0");
            expect("the key", "a+b", read.at("/key/data").asText());
            expect("the timestamp", TIME_MS, read.path("timestamp").asLong());
            expect("the decompressed value", "tea", read.at("/value/data").asText());
        });
    }

    private void expectInvalidValueIsRefused() {
        try {
            api.bytes(post("/values?timestamp=never", object()));
            throw new CommandFailure("A write with an invalid timestamp returned a success status.");
        } catch (ApiRefusal e) {
            if (Check.isDenied(e)) {
                throw new Skipped("Permission denied. Add POST on values to your policy. " + e.getMessage());
            } else if (e.status() != 400) {
                throw e;
            }
        }
    }

    private void expectValue(int partition, String written) {
        JsonNode page = get("/partitions/" + partition + "/records?offset=0&limit=1&value_format=binary");
        if (!page.at("/data/0/value/data").asText().equals(written)) {
            throw new CommandFailure("The record that was read differs from the one that was written.");
        }
    }

    void lookUp() {
        for (Map.Entry<Integer, Integer> offsetAt : Map.of(5, 0, 25, 2).entrySet()) {
            PartitionOffset found = get(
                    "/partitions/" + SMALL + "/offset?offset_type=timestamp&timestamp=" + (TIME_MS + offsetAt.getKey()),
                    PartitionOffset.class);
            expect("the offset for a time", offsetAt.getValue().longValue(), found.offset());
        }
    }

    /** The times have a plus sign and colons, which must survive in the query. */
    void readRange() {
        expectRange(String.valueOf(TIME_MS + 15), String.valueOf(TIME_MS + 31));
        onWorkingRoute(() -> expectRange(inEast(15), inEast(31)));
    }

    private void expectRange(String from, String to) {
        JsonNode page =
                api.json(ApiCall.get(topic.path() + "/records", Map.of("from", from, "to", to, "partition", "0")));
        expect("the offsets in the range", List.of("0", "2"), page.path("data").findValuesAsText("offset"));
    }

    private static String inEast(int ms) {
        return Instant.ofEpochMilli(TIME_MS + ms)
                .atOffset(ZoneOffset.ofHours(2))
                .toString();
    }

    /** A 403 of the gateway counts as a missing right only if another path with a colon gets through. */
    void callRouteWithColon() {
        try {
            JsonNode page = api.json(
                    post("/records:read", object().put("partition", SMALL).put("limit", 1))
                            .repeatable());
            expect("the first value", "tea", page.at("/data/0/value/data").asText());
        } catch (ApiRefusal e) {
            Stream<String> others = Stream.of(
                    topic.path() + "/records:batch",
                    topic.path() + QUEUE + "/deliveries:receive",
                    "/transactions/" + topic.name() + ":end");
            if (Check.isForbiddenByGateway(e) && others.noneMatch(this::getsThrough)) {
                throw new CommandFailure("Every path with a colon was rejected: " + e.getMessage());
            }
            throw e;
        }
    }

    /** Returns whether Tidemark itself answers a POST. Its body is invalid, so it changes nothing. */
    private boolean getsThrough(String path) {
        return !refusalOf(() -> api.json(ApiCall.json("POST", path, JsonNodeFactory.instance.arrayNode())))
                .isFromGateway();
    }

    /** A path that is decoded twice, or not at all, gives another id in the answer. */
    void encodePath() {
        expectUnknown(topic.name() + "-plain");
        onWorkingRoute(() -> expectUnknown(topic.name() + " ä+%41"));
    }

    private void expectUnknown(String id) {
        ApiRefusal refusal = refusalOf(() -> api.json(ApiCall.get("/transactions/" + ApiCall.encode(id))));
        if (!refusal.is("TRANSACTIONAL_ID_NOT_FOUND")) {
            throw refusal;
        }
        if (!String.valueOf(refusal.getMessage()).contains('"' + id + '"')) {
            throw new CommandFailure("The response does not refer to the id \"" + id + "\": " + refusal.getMessage());
        }
    }

    void commitTransaction() {
        NewProducer wanted =
                new NewProducer(Optional.of(topic.name()), Optional.empty(), Optional.empty(), Optional.empty());
        ProducerData producer = api.call(ApiCall.json("POST", "/producers", wanted), ProducerData.class);
        ObjectNode record =
                record(OTHER, "STRING", "paid").put("base_sequence", 0).setAll(WireJson.tree(producer));
        long offset = committedEnd();
        onWorkingRoute(() -> write(post("/records", record).withHeader("Tidemark-Transactional-Id", topic.name())));
        expect("the last stable offset before the commit", offset, committedEnd());
        TransactionEnd commit =
                new TransactionEnd(producer.producerId(), producer.producerEpoch(), /* committed= */ true);
        api.json(ApiCall.json("POST", "/transactions/" + topic.name() + ":end", commit)
                .repeatable());
        expect("the last stable offset after the commit and its marker", offset + 2, committedEnd());
    }

    private long committedEnd() {
        return api.partition(topic.name(), OTHER).lastStableOffset();
    }

    void workOnQueue() {
        api.json(ApiCall.json(
                        "PUT",
                        topic.path() + QUEUE,
                        new NewQueue(Optional.of("latest"), /* deadLetters= */ Optional.of(false), Optional.empty()))
                .repeatable());
        String job = UUID.randomUUID().toString();
        write(post("/records", record(OTHER, "STRING", job)));
        await(QUEUE_WAIT, "The queue did not deliver a new record", () -> {
            List<JsonNode> received = api.call(post(QUEUE + "/deliveries:receive", object()), DeliveryList.class)
                    .data();
            if (received.isEmpty()) {
                return false;
            }
            JsonNode delivery = received.getFirst();
            expect("the delivered value", job, delivery.at("/value/data").asText());
            AcknowledgementData accepted = new AcknowledgementData(
                    delivery.path("lock").asText(),
                    AcknowledgementData.Type.ACCEPT,
                    Optional.empty(),
                    Optional.empty());
            AcknowledgementBatch batch = new AcknowledgementBatch(List.of(accepted), Optional.empty());
            api.json(post(QUEUE + "/deliveries:acknowledge", WireJson.tree(batch))
                    .repeatable());
            return true;
        });
        expect(
                "the lag after the acknowledgement",
                0L,
                get(QUEUE, QueueData.class).lag());
    }

    /** A subject is below a greedy route of the gateway. */
    void readRegistry() {
        ApiRefusal refusal =
                refusalOf(() -> api.registry().json(ApiCall.get("/subjects/" + topic.name() + "/versions")));
        if (!refusal.is(SchemaError.NO_SUBJECT)) {
            throw refusal;
        }
    }

    /** With one try and no dead letters, the position passes the record only if the function has accepted it. */
    void awaitDelivery(String function, Duration limit) {
        String subscription = "/subscriptions/" + ScratchTopic.PREFIX;
        SubscriptionSettings settings = new SubscriptionSettings(
                function,
                Optional.of("latest"),
                Optional.empty(),
                /* tries= */ Optional.of(1),
                /* deadLetters= */ Optional.of(false),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                /* startPaused= */ false);
        api.json(ApiCall.json("PUT", topic.path() + subscription, settings).repeatable());
        long offset = write(post("/records", record(SMALL, "STRING", DELIVERED_VALUE)));
        await(limit, "The subscription did not deliver a record", () -> {
            SubscriptionProgress progress =
                    get(subscription, SubscriptionData.class).partitions().get(SMALL);
            if (progress.state().is(SubscriptionState.WAITING)) {
                throw new CommandFailure("The delivery failed: " + progress.lastError());
            }
            return progress.nextOffset() > offset;
        });
    }

    /** The records are years old, and a changed config makes their partitions due at the next run. */
    void awaitRetention(Duration limit) {
        api.bytes(ApiCall.json("PUT", topic.path() + "/configs/retention.ms", new ConfigValue("60000"))
                .repeatable());
        await(
                limit,
                "Retention did not delete an old record",
                () -> api.partition(topic.name(), SMALL).logStartOffset() > 0);
    }

    private static void await(Duration limit, String failure, BooleanSupplier isDone) {
        long endNanos = System.nanoTime() + limit.toNanos();
        while (!isDone.getAsBoolean()) {
            if (System.nanoTime() - endNanos > 0) {
                throw new CommandFailure(failure + " within " + limit.toSeconds() + " seconds.");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private long write(ApiCall call) {
        return write(call, 1);
    }

    /** Returns the offset of the first record. The records of a call share one batch, and so its fate. */
    private long write(ApiCall call, int records) {
        JsonNode report = api.parse(api.reports(call, records));
        if (report.path("error_code").asInt() != 200) {
            String message =
                    "The record was not stored: " + report.path("message").asText("no reason is given.");
            throw report.path("error_code").asInt() >= 50_000 ? new StoreFailure(message) : new CommandFailure(message);
        }
        return report.path("offset").asLong();
    }

    private JsonNode get(String path) {
        return api.json(ApiCall.get(topic.path() + path));
    }

    private <T extends Record> T get(String path, Class<T> response) {
        return api.get(topic.path() + path, response);
    }

    private ApiCall post(String path, JsonNode body) {
        return ApiCall.json("POST", topic.path() + path, body);
    }

    /**
     * Runs a call whose route has just worked. If the gateway refuses it, permissions and functions are not the cause.
     */
    private static void onWorkingRoute(Runnable call) {
        try {
            call.run();
        } catch (CommandFailure e) {
            ApiRefusal response = Check.answerIn(e).orElseThrow(() -> e);
            if (response.isFromGateway() && response.status() != 429) {
                throw new CommandFailure(SIMPLER_CALL + e.getMessage());
            }
            throw e;
        }
    }

    private static ApiRefusal refusalOf(Runnable callForMissingName) {
        try {
            callForMissingName.run();
        } catch (ApiRefusal e) {
            return e;
        }
        throw new CommandFailure("The API returned a result for a name that does not exist.");
    }

    private static void expect(String what, Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new CommandFailure("Expected " + expected + " as " + what + ", but got " + actual + ".");
        }
    }

    private static ObjectNode record(int partition, String type, String data) {
        ObjectNode record = object().put("partition_id", partition);
        record.putObject("value").put("type", type).put("data", data);
        return record;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static String randomBase64(int size) {
        return Base64.getEncoder().encodeToString(randomBytes(size));
    }

    /** Random bytes cannot be compressed, so they are as large in the stores as here. */
    private static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
