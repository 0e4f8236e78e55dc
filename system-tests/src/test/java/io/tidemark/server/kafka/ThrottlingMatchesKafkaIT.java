package io.tidemark.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs the same clients above their quota on a broker and on a server, and compares what is stored and answered. */
@Nightly
final class ThrottlingMatchesKafkaIT {
    private static final String WRITES = "producer_byte_rate";
    private static final String READS = "consumer_byte_rate";

    /** The partition for the bytes that use up the quota. */
    private static final int BULK = 0;

    /** The partition for the tiny records. */
    private static final int TINY = 1;

    /** The last version of Produce and Fetch that has the names of topics. */
    private static final int VERSION = 12;

    @Test
    void newProducersStoreTheirRecordsAfterOneThatIsFarAboveTheQuota() throws Exception {
        assertOnBoth(WRITES, 18_000, List.of("acks=1", "acks=-1", "acks=0"), side -> {
            assertThat(side.write(BULK, "x".repeat(900_000), 1).throttleTimeMs())
                    .isPositive();
            side.write(TINY, "acks=1", 1);
            side.write(TINY, "acks=-1", -1);
            side.writeWithoutAnswer("acks=0");
            return side.tinyRecords(3);
        });
    }

    @Test
    void twentyNewProducersGetThroughBesideFourBusyOnes() throws Exception {
        assertOnBoth(WRITES, 200_000, numbers(20), side -> {
            List<KafkaProducer<String, String>> busy = new ArrayList<>();
            try {
                for (int i = 0; i < 4; i++) {
                    busy.add(side.busyProducer());
                }
                ConditionWaiter.holds(
                        "a producer is throttled",
                        () -> busy.stream().anyMatch(ThrottlingMatchesKafkaIT::wasThrottled));
                for (String value : numbers(20)) {
                    side.write(TINY, value, -1);
                }
                return side.tinyRecords(20);
            } finally {
                busy.forEach(producer -> producer.close(Duration.ZERO));
            }
        });
    }

    /**
     * Both sides can let a request overtake one of another connection by some milliseconds. So each run waits until its
     * record is stored. The throttle time is nearly four hours, so that would fail if a request had to wait for it.
     */
    @Test
    void shortRunsWithoutAcknowledgementsAreStoredAtOnceAndInOrder() throws Exception {
        assertOnBoth(WRITES, 10, numbers(10), side -> {
            assertThat(side.write(BULK, "x".repeat(140_000), 1).throttleTimeMs())
                    .isPositive();
            List<String> stored = List.of();
            for (String value : numbers(10)) {
                side.writeWithoutAnswer(value);
                stored = side.tinyRecords(stored.size() + 1);
            }
            return stored;
        });
    }

    @Test
    void smallFetchPassesWhileTheConsumerOfABacklogIsThrottled() throws Exception {
        List<String> expected = Collections.nCopies(5, "backlog: no records, throttled; tiny: records");
        assertOnBoth(READS, 100_000, expected, side -> {
            side.write(BULK, "x".repeat(390_000), 1);
            List<String> rounds = new ArrayList<>();
            for (String value : numbers(5)) {
                side.write(TINY, value, -1);
                // Two of these fit. A slow machine may need more, because the quota forgets the first ones.
                String backlog;
                do {
                    backlog = side.fetch(BULK, 0);
                } while (backlog.equals("records"));
                rounds.add("backlog: " + backlog + "; tiny: " + side.fetch(TINY, Integer.parseInt(value)));
            }
            return rounds;
        });
    }

    private interface Scenario {
        List<String> run(Side side) throws Exception;
    }

    private static void assertOnBoth(String quota, double rate, List<String> expected, Scenario scenario)
            throws Exception {
        try (Side kafka = new Side(KafkaBroker.running().bootstrapServers(), quota)) {
            kafka.prepare(rate);
            assertThat(scenario.run(kafka)).as("broker").isEqualTo(expected);
        }
        try (TestServer server = new TestServer();
                Side tidemark = new Side(server.bootstrapServers(), quota)) {
            tidemark.prepare(rate);
            assertThat(scenario.run(tidemark)).as("Tidemark").isEqualTo(expected);
        }
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static boolean wasThrottled(KafkaProducer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .anyMatch(metric -> metric.getKey().name().equals("produce-throttle-time-max")
                        && (double) metric.getValue().metricValue() > 0);
    }

    /** A topic, and a client id with a quota, which have the same name. Each request has a new connection. */
    private static final class Side implements AutoCloseable {
        private final String name = "throttled-" + UUID.randomUUID();
        private final ClientQuotaEntity entity = new ClientQuotaEntity(Map.of("client-id", name));
        private final String address;
        private final String quota;
        private final Admin admin;

        Side(String address, String quota) {
            this.address = address;
            this.quota = quota;
            this.admin = Admin.create(Map.of("bootstrap.servers", address));
        }

        /** A broker learns of a change a moment after its controller has answered. It applies the changes in order. */
        void prepare(double rate) throws Exception {
            setQuota(rate);
            admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
            ConditionWaiter.holds("the quota is known", this::hasQuota);
            tinyRecords(0);
        }

        private void setQuota(@Nullable Double rate) {
            admin.alterClientQuotas(List.of(
                            new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(quota, rate)))))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }

        private boolean hasQuota() {
            return admin.describeClientQuotas(ClientQuotaFilter.all())
                    .entities()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .containsKey(entity);
        }

        private RawClient connect() throws IOException {
            RawClient client = new RawClient(Utils.getPort(address));
            client.setClientId(name);
            // As each real client does.
            client.call(RawClient.request(new MetadataRequestData()));
            return client;
        }

        AbstractResponse write(int partition, String value, int acks) throws IOException {
            try (RawClient client = connect()) {
                AbstractResponse response = client.call(produce(partition, value, acks));
                assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
                return response;
            }
        }

        void writeWithoutAnswer(String value) throws IOException {
            try (RawClient client = connect()) {
                client.send(produce(TINY, value, 0));
            }
        }

        private AbstractRequest produce(int partition, String value, int acks) {
            MemoryRecords records = MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8)));
            ProduceRequestData request =
                    new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
            request.topicData()
                    .add(new TopicProduceData()
                            .setName(name)
                            .setPartitionData(List.of(new PartitionProduceData()
                                    .setIndex(partition)
                                    .setRecords(records))));
            return RawClient.request(request, VERSION);
        }

        /** Returns a producer that has records for a minute of the whole quota. */
        KafkaProducer<String, String> busyProducer() {
            var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", address, "client.id", name),
                    new StringSerializer(),
                    new StringSerializer());
            String value = "x".repeat(500_000);
            for (int i = 0; i < 24; i++) {
                var _ = producer.send(new ProducerRecord<>(name, BULK, null, value));
            }
            return producer;
        }

        String fetch(int partition, long offset) throws IOException {
            FetchPartition wanted = new FetchPartition()
                    .setPartition(partition)
                    .setFetchOffset(offset)
                    .setPartitionMaxBytes(1 << 20);
            FetchRequestData request = new FetchRequestData()
                    .setMinBytes(1)
                    .setMaxWaitMs(30_000)
                    .setTopics(List.of(new FetchTopic().setTopic(name).setPartitions(List.of(wanted))));
            try (RawClient client = connect()) {
                FetchResponse response = (FetchResponse) client.call(RawClient.request(request, VERSION));
                boolean hasRecords = response.data().responses().stream()
                        .anyMatch(topic ->
                                FetchResponse.recordsSize(topic.partitions().get(0)) > 0);
                return (hasRecords ? "records" : "no records") + (response.throttleTimeMs() > 0 ? ", throttled" : "");
            }
        }

        /** Waits until so many are stored, and returns them. This reader has no quota. */
        List<String> tinyRecords(int count) {
            List<String> values = new ArrayList<>();
            Map<String, Object> configs =
                    Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20);
            try (var consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
                // This waits until the broker leads both partitions.
                consumer.endOffsets(List.of(new TopicPartition(name, BULK), new TopicPartition(name, TINY)));
                consumer.assign(List.of(new TopicPartition(name, TINY)));
                return ConditionWaiter.until(
                        () -> {
                            consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
                            return values;
                        },
                        read -> read.size() >= count);
            }
        }

        /** The broker is shared with other tests. */
        @Override
        public void close() {
            try (admin) {
                setQuota(null);
                admin.deleteTopics(List.of(name));
                ConditionWaiter.holds("the quota is gone", () -> !hasQuota());
            }
        }
    }
}
