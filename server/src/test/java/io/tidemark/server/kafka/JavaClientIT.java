package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.NewRecord;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses Kafka's Java clients against the server. */
final class JavaClientIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static TestServer server;

    @BeforeAll
    static void start() {
        server = new TestServer();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void consumerReadsRecordsOfEachCodecInOrder(String codec) throws Exception {
        String topic = "codec-" + codec;
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        // small batches, so that the producer has several requests in flight
        try (KafkaProducer<String, String> producer =
                server.producer(Map.of("compression.type", codec, "batch.size", 200))) {
            for (int i = 0; i < 500; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, 0, "key", "value-" + i)));
            }
        }
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i).get().offset()).isEqualTo(i);
        }

        assertThat(read(topic, 500, Map.of()))
                .extracting(ConsumerRecord::value)
                .isEqualTo(IntStream.range(0, 500).mapToObj(i -> "value-" + i).toList());
    }

    @Test
    void fetchDoesNotWaitForMinBytesIfTheResponseIsAlreadyFull() throws Exception {
        try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("backlog", "x".repeat(6_000)))
                        .get();
            }
        }
        // Only one batch of 6 KB fits into a response, so fetch.min.bytes can never be reached. The server must answer
        // at once, and not wait for fetch.max.wait.ms.
        Map<String, Object> configs = Map.of(
                "max.partition.fetch.bytes", 10_000,
                "fetch.min.bytes", 10_000,
                "fetch.max.wait.ms", 120_000,
                "request.timeout.ms", 180_000);

        assertThat(read("backlog", 2, configs)).hasSizeGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "all"})
    void recordsProducedWithAnyAcksSettingCanBeConsumed(String acks) {
        String topic = "acks-" + acks;
        Map<String, Object> configs = Map.of("acks", acks, "enable.idempotence", acks.equals("all"));
        try (KafkaProducer<String, String> producer = server.producer(configs)) {
            for (int i = 0; i < 20; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, "value-" + i));
            }
        }
        assertThat(read(topic, 20, Map.of())).hasSize(20);
    }

    @Test
    @Exhaustive
    void waitingConsumerReceivesRecordsAppendedByAnyProcess() throws Exception {
        // A fetch waits for a minute, and a poll only half as long. So a record arrives only if it wakes the fetch.
        Map<String, Object> configs = Map.of("fetch.max.wait.ms", 60_000, "request.timeout.ms", 180_000);
        Duration pollTime = Duration.ofSeconds(30);
        try (Admin admin = server.admin();
                KafkaConsumer<String, String> consumer = server.consumer(configs)) {
            admin.createTopics(List.of(new NewTopic("news", 1, (short) 3)))
                    .all()
                    .get();
            TopicPartition partition = new TopicPartition("news", 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            assertThat(consumer.poll(Duration.ofSeconds(1))).isEmpty();

            try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
                producer.send(new ProducerRecord<>("news", "own")).get();
            }
            assertThat(consumer.poll(pollTime))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("own");

            appendByAnotherProcess("news", "other");
            assertThat(consumer.poll(pollTime))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("other");
            // A normal close would wait for the next fetch.
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private static void appendByAnotherProcess(String topic, String value) {
        NewRecord record = new NewRecord(1_000, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of());
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                new TopicName(topic),
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.empty(), record)),
                Optional.empty(),
                Optional.empty());
        assertThat(server.process().produceRecords(request))
                .isNotEmpty()
                .allMatch(answer -> answer instanceof ResultOrError.Success);
    }

    @Test
    void adminClientCanCreateTopicAddPartitionsAndDeleteTopic() throws Exception {
        try (Admin admin = server.admin()) {
            admin.createTopics(List.of(new NewTopic("grown", 2, (short) 1).configs(Map.of("retention.ms", "1234567"))))
                    .all()
                    .get();
            assertThat(describe(admin, "grown").partitions()).hasSize(2);

            admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(5)))
                    .all()
                    .get();
            assertThat(describe(admin, "grown").partitions()).hasSize(5);
            assertThatThrownBy(() -> admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(5)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(InvalidPartitionsException.class);

            try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
                assertThat(producer.send(new ProducerRecord<>("grown", 4, "key", "value"))
                                .get()
                                .offset())
                        .isZero();
            }
            admin.deleteTopics(List.of("grown")).all().get();
            assertThat(admin.listTopics().names().get()).doesNotContain("grown");
        }
    }

    private static TopicDescription describe(Admin admin, String topic)
            throws InterruptedException, ExecutionException {
        return List.copyOf(admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .values())
                .get(0);
    }

    @Test
    void describeAclsReturnsSecurityDisabled() {
        try (Admin admin = server.admin()) {
            assertThatThrownBy(() ->
                            admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .hasCauseInstanceOf(SecurityDisabledException.class);
        }
    }

    @Test
    void listOffsetsFindsRecordByTimestamp() throws Exception {
        try (Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of())) {
            for (long timestamp : List.of(1_000L, 3_000L, 2_000L)) {
                producer.send(new ProducerRecord<>("times", 0, timestamp, "key", "value"))
                        .get();
            }
            TopicPartition partition = new TopicPartition("times", 0);
            assertThat(offset(admin, partition, OffsetSpec.forTimestamp(1_001))).isEqualTo(1);
            assertThat(offset(admin, partition, OffsetSpec.forTimestamp(3_001))).isEqualTo(-1);
            assertThat(offset(admin, partition, OffsetSpec.maxTimestamp())).isEqualTo(1);
            assertThat(offset(admin, partition, OffsetSpec.earliest())).isZero();
            assertThat(offset(admin, partition, OffsetSpec.latest())).isEqualTo(3);
            // The next three lookups are for Kafka's tiered storage (KIP-405). Records count as tiered once maintenance
            // has merged them into a segment. That has not happened here, so all records count as local.
            assertThat(offset(admin, partition, OffsetSpec.earliestLocal())).isZero();
            assertThat(offset(admin, partition, OffsetSpec.latestTiered())).isEqualTo(-1);
            assertThat(offset(admin, partition, OffsetSpec.earliestPendingUpload()))
                    .isZero();
        }
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    @Test
    void readCommittedConsumerSkipsAbortedTransactions() {
        Map<String, Object> configs = Map.of("transactional.id", "copier");
        try (KafkaProducer<String, String> producer = server.producer(configs)) {
            producer.initTransactions();
            for (int i = 0; i < 4; i++) {
                producer.beginTransaction();
                for (String topic : List.of("transactions", "transactions-too")) {
                    var _ = producer.send(new ProducerRecord<>(topic, 0, "key", "value-" + i));
                }
                if (i % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.flush();
                    producer.abortTransaction();
                }
            }
        }
        Map<String, Object> committed = Map.of("isolation.level", "read_committed");
        assertThat(read("transactions", 2, committed))
                .extracting(ConsumerRecord::value)
                .containsExactly("value-0", "value-2");
        assertThat(read("transactions", 4, Map.of())).hasSize(4);
    }

    @Test
    void newProducerFencesTheOldOneWithTheSameTransactionalId() {
        Map<String, Object> configs = Map.of("transactional.id", "fenced");
        try (KafkaProducer<String, String> old = server.producer(configs);
                KafkaProducer<String, String> young = server.producer(configs)) {
            old.initTransactions();
            young.initTransactions();
            old.beginTransaction();
            var _ = old.send(new ProducerRecord<>("fenced", "value"));
            assertThatThrownBy(old::commitTransaction).isInstanceOf(InvalidProducerEpochException.class);
        }
    }

    private static List<ConsumerRecord<String, String>> read(String topic, int count, Map<String, Object> configs) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        // A consumer that closes waits for the end of its last fetch.
        Map<String, Object> all = new HashMap<>(Map.of("fetch.max.wait.ms", 20));
        all.putAll(configs);
        try (KafkaConsumer<String, String> consumer = server.consumer(all)) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (records.size() < count && System.nanoTime() < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            }
        }
        return records;
    }
}
