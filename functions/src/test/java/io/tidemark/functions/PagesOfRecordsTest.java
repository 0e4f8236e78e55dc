package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.api.ApiFactory;
import io.tidemark.api.BinaryRangePage;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.delivery.LambdaKafkaEventCodec;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.RequestHead;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.suite.AwkwardRecords;
import io.tidemark.api.suite.BinaryRangePages;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/**
 * Reads records that need several pages, in each way. {@link LambdaApiHost} counts the bytes that the function writes,
 * and fails if Lambda would refuse them.
 */
@Exhaustive
class PagesOfRecordsTest {
    private static final String TOPIC = "/v3/clusters/test/topics/t";
    private static final String JSON = "application/json";
    private static final String OCTETS = "application/octet-stream";
    private static final List<String> FORMATS = List.of("auto", "string", "json", "binary");

    @Test
    void anyTextComesOnceAndUnchangedThroughEachRouteAndSubscription() throws InterruptedException {
        SeededTestRunner.forEach(3, 56, seed -> {
            Log log = new Log(new AwkwardText(seed).records(5_000_000, 1_000));
            String format = FORMATS.get((int) ((seed - 1 + seed / 15) % FORMATS.size()));

            log.requireAll(log.fetchAsJson(format));
            log.requireAll(log.rangeAsJson(format));
            log.requireAll(log.receivedFromQueue(format));
            log.requireAll(log.fetchAsBatches());
            log.requireAll(log.rangeAsBinary());
            assertThat(log.streamedOffsets(TOPIC + "/records", "follow=false")).isEqualTo(log.offsets());
            assertThat(log.streamedOffsets(TOPIC + "/partitions/0/records", "offset=0&limit=" + log.written.size()))
                    .isEqualTo(log.offsets());
            assertThat(log.deliveredOffsets()).isEqualTo(log.offsets());
        });
    }

    @Test
    void emojiNeedNoMoreRoomThanTheirBytes() {
        Optional<Bytes> value = Optional.of(Bytes.utf8("😀".repeat(1_000)));
        Log log = new Log(Collections.nCopies(1_000, new NewRecord(1_000, Optional.empty(), value, List.of())));

        assertThat(json(log.get(TOPIC + "/records", JSON)).path("data")).hasSize(1_000);
    }

    @Test
    void recordsThatDoNotFitIntoAnAnswerGoBackToTheirQueue() {
        Optional<Bytes> quotes = Optional.of(Bytes.utf8("\"".repeat(3_000)));
        Log log = new Log(Collections.nCopies(520, new NewRecord(1_000, Optional.empty(), quotes, List.of())));

        log.requireAll(log.receivedFromQueue("string"));
    }

    private static JsonNode json(ApiResponse response) {
        return StrictJsonMapper.read(response.text());
    }

    /** A topic with one partition. Each method reads all of it, and requires that each page has a record. */
    private static final class Log {
        private final List<NewRecord> written;
        private final LambdaApiHost host = new LambdaApiHost();
        private final HandlerDependencies service;

        Log(List<NewRecord> written) {
            this.written = written;
            EmbeddedStore store = EmbeddedStore.inMemory();
            TestProcess tidemark =
                    new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
            service = TestDependencies.of(tidemark, "test", Clock.systemUTC());
            host.start(service);
            AwkwardRecords.createTopic(tidemark, "t");
            for (int from = 0; from < written.size(); from += 20) {
                Bytes batch =
                        BatchWriter.plain(written.subList(from, Math.min(from + 20, written.size())), Optional.empty());
                ok(host.send(
                        "POST", TOPIC + "/partitions/0/records", Map.of("content-type", OCTETS), batch.toByteArray()));
            }
        }

        List<Long> offsets() {
            return LongStream.range(0, written.size()).boxed().toList();
        }

        void requireAll(List<StoredRecord> read) {
            assertThat(read).map(StoredRecord::offset).isEqualTo(offsets());
            assertThat(read)
                    .map(record -> new NewRecord(record.timestampMs(), record.key(), record.value(), record.headers()))
                    .isEqualTo(written);
        }

        List<StoredRecord> fetchAsJson(String format) {
            List<StoredRecord> read = new ArrayList<>();
            for (long next = 0; next < written.size(); ) {
                JsonNode page = json(get(fetch(next) + "&key_format=" + format + "&value_format=" + format, JSON));
                add(read, page.path("data").valueStream().map(this::record).toList());
                next = page.path("next_offset").longValue();
            }
            return read;
        }

        /** Records that do not fit into an answer must come later, and still as their first delivery. */
        List<StoredRecord> receivedFromQueue(String format) {
            Map<String, String> headers = Map.of("content-type", JSON);
            host.send("PUT", TOPIC + "/queues/g", headers, "{\"start\":\"earliest\"}");
            List<StoredRecord> read = new ArrayList<>();
            List<String> accepted = List.of();
            while (read.size() < written.size()) {
                String body = "{\"limit\":500,\"key_format\":\"%s\",\"value_format\":\"%s\",\"acknowledgements\":%s}"
                        .formatted(format, format, accepted);
                JsonNode data = json(ok(host.send("POST", TOPIC + "/queues/g/deliveries:receive", headers, body)))
                        .path("data");
                assertThat(data)
                        .isNotEmpty()
                        .allMatch(each -> each.path("delivery_count").asInt() == 1);
                add(read, data.valueStream().map(this::record).toList());
                accepted = data.valueStream()
                        .map(each -> "{\"type\":\"ACCEPT\",\"lock\":" + each.path("lock") + "}")
                        .distinct()
                        .toList();
            }
            read.sort(Comparator.comparingLong(StoredRecord::offset));
            return read;
        }

        List<StoredRecord> fetchAsBatches() {
            List<StoredRecord> read = new ArrayList<>();
            for (long next = 0; next < written.size(); ) {
                ApiResponse page = get(fetch(next), OCTETS);
                List<StoredRecord> records = new ArrayList<>();
                MemoryRecords.readableRecords(page.body().asByteBuffer())
                        .batches()
                        .forEach(batch -> {
                            ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
                            batch.writeTo(bytes);
                            records.addAll(StoredBatch.at(batch.baseOffset(), Bytes.wrap(bytes.array()))
                                    .records());
                        });
                add(read, records);
                next = Long.parseLong(page.headers().getOrDefault("tidemark-next-offset", ""));
            }
            return read;
        }

        List<StoredRecord> rangeAsJson(String format) {
            List<StoredRecord> read = new ArrayList<>();
            String token = "";
            do {
                JsonNode page = json(get(
                        TOPIC + "/records?key_format=" + format + "&value_format=" + format + "&page_token=" + token,
                        JSON));
                add(read, page.path("data").valueStream().map(this::record).toList());
                token = page.path("next_page_token").asText();
            } while (!token.isEmpty());
            return read;
        }

        List<StoredRecord> rangeAsBinary() {
            List<StoredRecord> read = new ArrayList<>();
            String token = "";
            do {
                ApiResponse response = ok(host.send(
                        "POST",
                        TOPIC + "/records:read",
                        Map.of("content-type", JSON, "accept", OCTETS),
                        StrictJsonMapper.text(Map.of("page_token", token))));
                BinaryRangePage page = BinaryRangePages.decode(response.body()).orElseThrow();
                add(read, page.records().stream().map(RangeRecord::record).toList());
                token = StrictJsonMapper.read(page.progress().utf8())
                        .path("next_page_token")
                        .asText();
            } while (!token.isEmpty());
            return read;
        }

        /** Only a server sends event streams. They have no limit, but are cut into the same pages. */
        List<Long> streamedOffsets(String path, String query) {
            RequestHead head = new RequestHead(
                    "request",
                    path,
                    query,
                    Map.of("accept", "text/event-stream"),
                    RouteMatch.of(RouteTable.ALL, "GET", path),
                    /* allowsStream= */ true);
            CallContext call =
                    new CallContext("request", Caller.withoutLogin("ann", "192.0.2.1"), Duration.ofMinutes(5));
            Optional<ApiReply> part = Optional.of(service.invocations()
                    .run(
                            "fetch",
                            call,
                            invocation -> ApiFactory.forServer(service).answer(head, () -> Bytes.EMPTY, invocation)));
            List<Long> offsets = new ArrayList<>();
            for (;
                    part.isPresent();
                    part = part.get().next().map(next -> next.reply().get())) {
                add(
                        offsets,
                        part.get()
                                .body()
                                .utf8()
                                .lines()
                                .filter(line -> line.startsWith("data: {\"partition_id\""))
                                .map(line -> StrictJsonMapper.read(line.substring("data: ".length()))
                                        .path("offset")
                                        .longValue())
                                .toList());
            }
            return offsets;
        }

        List<Long> deliveredOffsets() {
            ok(host.send(
                    "PUT",
                    TOPIC + "/subscriptions/s",
                    Map.of("content-type", JSON),
                    "{\"function\":\"arn:f\",\"start\":\"earliest\",\"batch_size\":10000}"));
            Topic topic =
                    HttpErrorConverter.valueOf(service.services().log().topics().describe(new TopicName("t")));
            List<Long> offsets = new ArrayList<>();
            List<Integer> sizes = new ArrayList<>();
            SubscriberInvoker subscriber = (_, records) -> {
                sizes.add(LambdaKafkaEventCodec.event("c".repeat(64), records).size());
                records.forEach(record -> offsets.add(record.sourceOffset()));
                return new SubscriberInvoker.Response.Handled();
            };
            service.services()
                    .consumers()
                    .subscriptions()
                    .deliver(
                            new SubscriptionAndPartition(topic.partition(0), new SubscriptionName("s")),
                            subscriber,
                            RequestDeadline.NONE,
                            _ -> {});
            assertThat(sizes).isNotEmpty().allMatch(size -> size <= LambdaApiHost.MAX_PAYLOAD_BYTES);
            return offsets;
        }

        ApiResponse get(String target, String accept) {
            return ok(host.send("GET", target, Map.of("accept", accept), ""));
        }

        private static String fetch(long offset) {
            return TOPIC + "/partitions/0/records?max_bytes=100000000&offset=" + offset;
        }

        private static ApiResponse ok(ApiResponse response) {
            assertThat(response.status()).as(response::text).isLessThan(300);
            return response;
        }

        private <T> void add(List<T> read, List<T> page) {
            assertThat(page).as("page after %s records", read.size()).isNotEmpty();
            read.addAll(page);
            assertThat(read.size()).isLessThanOrEqualTo(written.size());
        }

        private StoredRecord record(JsonNode json) {
            NewRecord sent = written.get(json.path("offset").intValue());
            List<RecordHeader> headers = json.path("headers")
                    .valueStream()
                    .map(header -> new RecordHeader(header.path("name").asText(), base64(header.path("value"))))
                    .toList();
            return new StoredRecord(
                    json.path("offset").longValue(),
                    json.path("timestamp").longValue(),
                    payload(json.path("key"), sent.key()),
                    payload(json.path("value"), sent.value()),
                    headers);
        }

        private static Optional<Bytes> payload(JsonNode json, Optional<Bytes> sent) {
            JsonNode data = json.path("data");
            if (data.isNull() || json.path("type").asText().equals("BINARY")) {
                return base64(data);
            }
            if (json.path("type").asText().equals("STRING")) {
                return Optional.of(Bytes.utf8(data.asText()));
            }
            // The parser has dropped the white space, so only the trees can be compared.
            return sent.filter(bytes -> StrictJsonMapper.read(bytes.utf8()).equals(data));
        }

        private static Optional<Bytes> base64(JsonNode text) {
            return Optional.ofNullable(text.textValue())
                    .map(Base64.getDecoder()::decode)
                    .map(Bytes::wrap);
        }
    }
}
