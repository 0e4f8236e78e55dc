package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most quotas here are so low that one request earns many minutes. So a slow machine changes no result. */
@Exhaustive
final class QuotasIT {
    private static final int BYTES = 20_000;
    private static final String RECORD = "{'value':{'type':'STRING','data':'" + "x".repeat(BYTES) + "'}}";

    private static SecureServer server;
    private static ProtectedResources data;
    private static SecureHttpClient admin;
    private static String orders;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = SecureServer.start(directory);
        try (RawClient client = RawClient.loggedIn(server, SecureServer.ADMIN)) {
            data = ProtectedResources.create(client);
        }
        admin = SecureHttpClient.of(server).as(SecureServer.ADMIN);
        orders = data.name("other");
        admin.json("POST", "topics/" + orders + "/records", RECORD);
        admin.json("POST", "topics/" + orders + "/records", RECORD);
        admin.json(
                "POST",
                "topics",
                "{'topic_name':'unsorted','partitions_count':1,'configs':[{'name':'retention.ms','value':'-1'}]}");
        String entry = "{'id':'%2$.1s','timestamp':'2020-09-13T12:26:%1$dZ','value':{'type':'STRING','data':'%2$s'}}";
        admin.send(
                "POST",
                "topics/unsorted/records:batch",
                "{'entries':[%s,%s]}"
                        .formatted(entry.formatted(40, "x".repeat(BYTES)), entry.formatted(50, "y".repeat(BYTES))));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static SecureHttpClient user(String name, String quota, long rate) {
        server.addUser(name);
        server.allow(name, AclOperation.ALL, ResourceType.TOPIC, "*");
        server.allow(name, AclOperation.ALL, ResourceType.GROUP, "*");
        setQuota(name, quota, rate);
        return admin.as(name);
    }

    private static void setQuota(String name, String quota, Object rate) {
        String body = "{'user_name':'%s','%s':%s}".formatted(name, quota, rate);
        assertThat(admin.send("POST", "quotas:alter", body).statusCode()).isEqualTo(204);
    }

    private static AbstractRequest produce() {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[BYTES]));
        return RawClient.request(data.produce(List.of(orders), records).setTimeoutMs(600_000));
    }

    private static AbstractResponse callAs(String user, AbstractRequest request) throws IOException {
        try (RawClient client = RawClient.loggedIn(server, user)) {
            return client.call(request);
        }
    }

    private static JsonNode endOfOrders() {
        return admin.json("GET", "topics/" + orders + "/partitions/0/offset?offset_type=latest", "");
    }

    @Test
    void otlpRequestCountsWithEachCopyOfItsResource() {
        SecureHttpClient http = user("exporter", "producer_byte_rate", 1_000);
        admin.json("POST", "topics", "{'topic_name':'exported'}");
        String logs =
                "{'resourceLogs':[{'resource':{'attributes':[{'key':'%s'}]},'scopeLogs':[{'logRecords':[%s{}]}]}]}"
                        .formatted("k".repeat(2_000), "{},".repeat(200));

        assertThat(http.send("POST", "topics/exported/otlp/v1/logs", logs).statusCode())
                .isEqualTo(200);
        HttpResponse<String> refused = http.send("POST", "topics/exported/otlp/v1/logs", logs);

        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.headers().firstValue("Retry-After")).isPresent();
        assertThat(refused.body()).startsWith("{\"code\":8,");
        setQuota("exporter", "producer_byte_rate", "null");
    }

    @Test
    void producerGetsItsThrottleTimeAndItsUsersHttpRequestIsRefusedUntilTheQuotaIsRemoved() throws IOException {
        SecureHttpClient http = user("writer", "producer_byte_rate", 10);
        AbstractRequest request = produce();

        AbstractResponse response = callAs("writer", request);
        JsonNode end = endOfOrders();
        HttpResponse<String> refused = http.send("POST", "topics/" + orders + "/records", RECORD);

        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        assertThat(response.throttleTimeMs()).isEqualTo(request.serialize().remaining() * 100 - 10_000);
        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.body()).contains("42901", "producer_byte_rate", "This request had no effect");
        assertThat(refused.headers().firstValue("Retry-After")).hasValue("5");
        assertThat(http.send("POST", "topics/" + orders + "/values", "tea").statusCode())
                .isEqualTo(429);
        assertThat(endOfOrders()).isEqualTo(end);
        assertThat(http.get("topics/" + orders + "/records").statusCode()).isEqualTo(200);
        assertThat(callAs(SecureServer.ADMIN, produce()).throttleTimeMs()).isZero();

        assertThat(admin.get("/metrics").body())
                .contains(
                        "tidemark_throttled_seconds_total{client_id=\"\",quota=\"producer_byte_rate\",user=\"writer\"} "
                                + response.throttleTimeMs() / 1_000.0);
        JsonNode list = admin.json("GET", "quotas", "");
        assertThat(new OpenApiChecker().answerErrors("listQuotas", 200, "application/json", List.of(list)))
                .isEmpty();
        assertThat(list.path("throttled").findValuesAsText("user_name")).contains("writer");

        setQuota("writer", "producer_byte_rate", "null");
        assertThat(http.send("POST", "topics/" + orders + "/records", RECORD).statusCode())
                .isEqualTo(200);
        assertThat(admin.get("quotas").body()).doesNotContain("writer");
    }

    @Test
    @Nightly
    void clientThatIgnoresItsThrottleTimeIsNotReadForThatTime() throws IOException {
        user("hasty", "producer_byte_rate", 1_950);
        try (RawClient client = RawClient.loggedIn(server, "hasty")) {
            long startMs = System.currentTimeMillis();
            int throttleMs = client.call(produce()).throttleTimeMs();
            client.call(RawClient.request(new MetadataRequestData()));

            assertThat(throttleMs).isGreaterThan(250);
            assertThat(System.currentTimeMillis() - startMs).isGreaterThanOrEqualTo(throttleMs);
        }
    }

    /** Those bytes are requests whose timeout runs, so their producer would send them again. */
    @Test
    @Nightly
    void systemHoldsFewUnreadBytesOfAThrottledProducer() throws Exception {
        ClientQuotaAlteration quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of("client-id", "raw")),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 20_000.0)));
        AtomicLong sentBytes = new AtomicLong();
        try (TestServer plain = new TestServer();
                Admin tool = plain.admin();
                Socket socket = new Socket()) {
            tool.alterClientQuotas(List.of(quota)).all().get();
            socket.setSendBufferSize(200_000);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), plain.port()));
            RawClient client = new RawClient(socket);
            MemoryRecords large = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[7 << 20]));
            assertThat(client.call(RawClient.request(data.produce(List.of(orders), large)))
                            .throttleTimeMs())
                    .isGreaterThan(100_000);

            Thread flood = new Thread(() -> {
                try {
                    while (true) {
                        client.send(produce());
                        sentBytes.addAndGet(BYTES);
                    }
                } catch (IOException closed) {
                    // The test is over.
                }
            });
            flood.start();
            flood.join(1_000);
        }

        assertThat(sentBytes.get()).isLessThan(800_000);
    }

    @Test
    void consumerGetsOneBatchAndThenNothingAlsoOnAnotherConnectionOrOverHttp() throws IOException {
        SecureHttpClient http = user("reader", "consumer_byte_rate", 10);
        FetchTopic topic = data.fetchTopic(orders);
        topic.partitions().get(0).setPartitionMaxBytes(1 << 20);
        long offset = http.json("GET", "topics/" + orders + "/partitions/0/offset?offset_type=latest", "")
                .path("offset")
                .asLong();
        topic.partitions().get(0).setFetchOffset(offset - 2);
        AbstractRequest fetch = RawClient.request(new FetchRequestData().setTopics(List.of(topic)));

        FetchResponse first = (FetchResponse) callAs("reader", fetch);
        FetchResponse second = (FetchResponse) callAs("reader", fetch);

        assertThat(FetchResponse.recordsSize(
                        first.data().responses().get(0).partitions().get(0)))
                .isBetween(BYTES, 2 * BYTES - 1);
        assertThat(first.throttleTimeMs()).isGreaterThan(1_990_000);
        assertThat(second.data().responses()).isEmpty();
        assertThat(second.throttleTimeMs()).isPositive();
        assertThat(http.get("topics/" + orders + "/records").statusCode()).isEqualTo(429);
    }

    @Test
    @Nightly
    void newConnectionOfAThrottledUserStoresItsRequestAndIsThenThrottled() throws IOException {
        user("fleeting", "producer_byte_rate", 10);
        long offset = offsetIn(callAs("fleeting", produce()));

        AbstractResponse response = callAs("fleeting", produce());

        assertThat(offsetIn(response)).isEqualTo(offset + 1);
        assertThat(response.throttleTimeMs()).isGreaterThan(1_990_000);
    }

    private static long offsetIn(AbstractResponse response) {
        var topic = ((ProduceResponse) response).data().responses().iterator().next();
        return topic.partitionResponses().get(0).baseOffset();
    }

    @Test
    @Nightly
    void droppedFetchIsNoTrafficKeepsNoMemoryAndHoldsUpNoOtherReader() throws IOException {
        SecureHttpClient http = user("pair", "consumer_byte_rate", 7_000);
        admin.json("PUT", "topics/" + orders + "/queues/pair", "{'start':'earliest'}");
        // This reads 40,000 of the 70,000 bytes that the quota allows at once.
        http.json("GET", "topics/unsorted/records?search=tea", "");
        FetchTopic large = data.fetchTopic(orders).setTopic("unsorted");
        large.partitions().get(0).setPartitionMaxBytes(1).setFetchOffset(0);

        FetchResponse dropped =
                (FetchResponse) callAs("pair", RawClient.request(new FetchRequestData().setTopics(List.of(large)), 12));

        assertThat(dropped.data().responses()).isEmpty();
        assertThat(dropped.throttleTimeMs()).isPositive();
        try (RawClient client = RawClient.loggedIn(server, "pair")) {
            RawShareConsumer consumer = new RawShareConsumer(client, "pair", data.id(orders));
            assertThat(consumer.fetch(consumer.fetching(1, 1))).containsExactly("0: 0-0 x1");
        }
        assertThat(http.get("topics/unsorted/histogram?buckets=1").statusCode()).isEqualTo(200);
        assertThat(admin.get("/metrics").body().lines())
                .isNotEmpty()
                .noneMatch(line -> line.contains("topic=\"unsorted\"") && line.contains("user=\"pair\""));
        ConditionWaiter.until(
                () -> admin.get("/metrics").body(),
                metrics -> metrics.contains("tidemark_memory_used_bytes{pool=\"kafka_fetched_records\"} 0.0"));
    }

    @Test
    @Nightly
    void eventStreamCountsWhatItSearches() {
        SecureHttpClient http = user("watcher", "consumer_byte_rate", 1_000);
        for (int i = 0; i < 2; i++) {
            try (Stream<String> events =
                    http.events("topics/unsorted/records?search=tea").body()) {
                assertThat(events.findFirst()).hasValue("event: checkpoint");
            }
        }

        assertThat(throttledMs("watcher")).isPositive();
    }

    @Test
    @Nightly
    void searchCountsOnceIfItsAnswerHasWhatItHasRead() {
        SecureHttpClient http = user("finder", "consumer_byte_rate", 1_000);

        int bytes = http.get("topics/unsorted/records?search=x&value_format=string")
                .body()
                .length();

        assertThat(bytes).isGreaterThan(BYTES);
        assertThat(throttledMs("finder")).isBetween(bytes - 11_000L, bytes - 10_000L);
    }

    @Test
    @Nightly
    void throttledShareConsumerGetsNoRecordsButRenewsAndAccepts() throws IOException {
        user("sharer", "consumer_byte_rate", 1);
        admin.json("PUT", "topics/" + orders + "/queues/sharers", "{'start':'earliest'}");

        try (RawClient client = RawClient.loggedIn(server, "sharer")) {
            RawShareConsumer consumer = new RawShareConsumer(client, "sharers", data.id(orders));
            AbstractResponse first = consumer.call(consumer.fetching(1, 1));

            assertThat(RawShareConsumer.outline(first)).containsExactly("0: 0-0 x1");
            assertThat(first.throttleTimeMs()).isEqualTo(500);
            assertThat(consumer.errorOf(consumer.acknowledging(0, 0, RawShareConsumer.RENEW)))
                    .isEqualTo(Errors.NONE);
            assertThat(consumer.fetch(consumer.fetching(1, RawShareConsumer.batch(0, 0, RawShareConsumer.ACCEPT))))
                    .isEmpty();
            assertThat(consumer.errorOf(consumer.acknowledging(0, 0, RawShareConsumer.RENEW)))
                    .as("it was accepted")
                    .isEqualTo(Errors.INVALID_RECORD_STATE);

            setQuota("sharer", "consumer_byte_rate", "null");
            assertThat(consumer.fetch(consumer.fetching(1, 1))).containsExactly("0: 1-1 x1");
        }
    }

    /** The quota allows 10,000 bytes at once. Each request reads at least 40,000, and answers with some hundred. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "records?search=tea",
                "records?contains=tea&order=newest",
                "records?key=tea",
                "records?filters=%5B%7B%22key%22%3A%5B%22tea%22%5D%7D%5D",
                "records?search=tea&follow=true&max_wait_ms=1",
                "records?from=2020-09-13T12:26:41Z&to=2020-09-13T12:26:42Z",
                "partitions/0/records?offset=0&search=tea",
                "histogram?search=tea",
                "histogram?buckets=2"
            })
    @Nightly
    void requestThatReadsMuchCountsAsTenSecondsOfTheQuota(String read) {
        String name = "searcher" + read.hashCode();
        SecureHttpClient http = user(name, "consumer_byte_rate", 1_000);
        String path = "topics/unsorted/" + read;

        assertThat(http.get(path).statusCode()).isEqualTo(200);
        assertThat(throttledMs(name)).isZero();
        assertThat(http.get(path).statusCode()).isEqualTo(200);
        assertThat(throttledMs(name)).isBetween(9_000L, 10_000L);
        assertThat(http.get(path).statusCode()).isEqualTo(429);
    }

    @Test
    @Nightly
    void checkOfAConditionCountsAsASearchAndAWriteWithoutOneGoesOn() {
        SecureHttpClient http = user("checker", "consumer_byte_rate", 1_000);
        admin.json("POST", "topics", "{'topic_name':'checked','partitions_count':1}");
        admin.json("POST", "topics/checked/records", RECORD);
        admin.json("POST", "topics/checked/records", RECORD);
        String path = "topics/checked/records:batch";
        String entries = "{'entries':[{'id':'a','key':{'type':'STRING','data':'ann'}}]";
        String conditional = entries + ",'condition':{'scope':'key','end_offset':0}}";

        assertThat(http.send("POST", path, conditional).statusCode()).isEqualTo(207);
        assertThat(http.send("POST", path, conditional).statusCode()).isEqualTo(412);
        assertThat(throttledMs("checker")).isBetween(9_000L, 10_000L);
        assertThat(http.send("POST", path, conditional).statusCode()).isEqualTo(429);
        assertThat(http.send("POST", path, entries + "}").statusCode()).isEqualTo(207);
    }

    private static long throttledMs(String user) {
        return admin.json("GET", "quotas", "")
                .path("throttled")
                .valueStream()
                .filter(each -> each.path("user_name").asText().equals(user))
                .mapToLong(each -> each.path("throttled_ms").asLong())
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RENEW", "ACCEPT"})
    @Nightly
    void throttledWorkerGetsNoRecordsButItsAcknowledgementApplies(String type) {
        SecureHttpClient worker = user(type, "consumer_byte_rate", 1);
        String queue = "topics/" + orders + "/queues/" + type;
        admin.json("PUT", queue, "{'start':'earliest','retry_backoff_ms':0}");
        String lock = worker.json("POST", queue + "/deliveries:receive", "{'limit':1}")
                .at("/data/0/lock")
                .asText();
        String body = "{'acknowledgements':[{'lock':'%s','type':'%s'}]}";

        JsonNode answer = worker.json("POST", queue + "/deliveries:receive", body.formatted(lock, type));

        assertThat(answer.path("data")).isEmpty();
        assertThat(answer.path("results")).extracting(JsonNode::asText).containsExactly("APPLIED");
        assertThat(answer.path("retry_after_ms").asLong()).isEqualTo(5_000);
        worker.json("POST", queue + "/deliveries:receive", body.formatted(lock, "RELEASE"));
        assertThat(admin.json("POST", queue + "/deliveries:receive", "{'limit':1}")
                        .at("/data/0/offset")
                        .asLong(-1))
                .isEqualTo(type.equals("RENEW") ? 0 : 1);
    }

    @Test
    @Nightly
    void eventStreamGoesOnOnlyAfterItsThrottleTime() {
        admin.json("POST", "topics", "{'topic_name':'streamed','partitions_count':1}");
        admin.json("POST", "topics/streamed/records", RECORD);
        SecureHttpClient http = user("follower", "consumer_byte_rate", 1_800);
        long startNanos = System.nanoTime();

        try (Stream<String> events = http.events("topics/streamed/partitions/0/records?offset=0&value_format=string")
                .body()) {
            Iterator<String> records =
                    events.filter(line -> line.length() > BYTES).iterator();
            records.next();
            admin.json("POST", "topics/streamed/records", RECORD);
            records.next();
        }

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'producer_byte_rate':1}",
                "{'user_name':'bad'}",
                "{'user_name':'bad','producer_byte_rate':0}",
                "{'user_name':'bad','producer_byte_rate':1,'consumer_byte_rate':1.5}",
                "{'user_name':'bad','request_percentage':1}",
                "{'user_name':7,'producer_byte_rate':1}",
                "[]"
            })
    @Nightly
    void wrongChangeOverHttpStoresNothing(String body) {
        assertThat(admin.send("POST", "quotas:alter", body).statusCode()).isEqualTo(400);
        assertThat(admin.get("quotas").body()).doesNotContain("\"bad\"");
    }

    @Test
    void quotaSurvivesARestart() throws Exception {
        ClientQuotaEntity app = new ClientQuotaEntity(Map.of("client-id", "app"));
        try (TestServer plain = new TestServer()) {
            try (Admin tool = plain.admin()) {
                ClientQuotaAlteration.Op rate = new ClientQuotaAlteration.Op("producer_byte_rate", 10.0);
                tool.alterClientQuotas(List.of(new ClientQuotaAlteration(app, List.of(rate))))
                        .all()
                        .get();
            }

            plain.restart();

            try (KafkaProducer<String, String> producer = plain.producer(Map.of("client.id", "app"));
                    Admin tool = plain.admin()) {
                producer.send(new ProducerRecord<>("orders", "x".repeat(BYTES))).get();
                assertThat(producer.metrics()).anySatisfy((name, metric) -> {
                    assertThat(name.name()).isEqualTo("produce-throttle-time-max");
                    assertThat((double) metric.metricValue()).isGreaterThan(1_990_000);
                });
                assertThat(tool.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()
                                .get())
                        .isEqualTo(Map.of(app, Map.of("producer_byte_rate", 10.0)));
            }
        }
    }
}
