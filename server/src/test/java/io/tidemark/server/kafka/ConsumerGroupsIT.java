package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests consumer groups with Kafka's Java client. */
final class ConsumerGroupsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final TopicPartition INPUT = new TopicPartition("input", 0);

    private TestServer server;

    @BeforeEach
    void start() {
        server = new TestServer();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void newMemberContinuesAtCommittedOffsetAfterRestart(String protocol) throws Exception {
        produce("orders", 0, 10);
        try (KafkaConsumer<String, String> consumer = member("shop", protocol)) {
            consumer.subscribe(List.of("orders"));
            assertThat(read(consumer, 10)).hasSize(10);
            consumer.commitSync();
        }

        server.restart();
        produce("orders", 10, 15);

        try (KafkaConsumer<String, String> consumer = member("shop", protocol)) {
            consumer.subscribe(List.of("orders"));
            assertThat(read(consumer, 5)).containsExactly("10", "11", "12", "13", "14");
        }
    }

    @Test
    void transactionalOffsetsAreHiddenUntilTheTransactionCommits() throws Exception {
        produce("input", 0, 30);
        try (KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "copier"))) {
            producer.initTransactions();
            commit(producer, 10);
            producer.commitTransaction();
            assertThat(committed()).isEqualTo(10);

            commit(producer, 20);
            producer.abortTransaction();
            assertThat(committed()).isEqualTo(10);

            commit(producer, 30);
            server.restart();
            producer.commitTransaction();
            assertThat(committed()).isEqualTo(30);
        }
    }

    @Test
    void offsetsAreDiscardedIfTransactionAbortsAfterServerRestart() throws Exception {
        produce("input", 0, 30);
        try (KafkaProducer<String, String> producer =
                server.producer(Map.of("transactional.id", "copier", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            commit(producer, 10);
            producer.commitTransaction();
            commit(producer, 20);

            server.restart();
            try (Admin admin = server.admin()) {
                // This call waits until the restarted coordinator has loaded the group. It loads both the committed
                // offset 10 and the uncommitted offset 20. The abort below must remove offset 20.
                ListConsumerGroupOffsetsResult loaded = admin.listConsumerGroupOffsets("copiers");
                assertThat(loaded.partitionsToOffsetAndMetadata().get())
                        .containsEntry(INPUT, new OffsetAndMetadata(10));
            }
            producer.abortTransaction();

            assertThat(committed()).isEqualTo(10);
        }
    }

    @Test
    @Exhaustive
    void transactionalOffsetsAreDiscardedIfTheTransactionTimesOut() throws Exception {
        produce("input", 0, 30);
        KafkaProducer<String, String> dead =
                server.producer(Map.of("transactional.id", "dead", "transaction.timeout.ms", 1_000));
        dead.initTransactions();
        commit(dead, 10);
        dead.commitTransaction();
        commit(dead, 20);

        try (KafkaConsumer<String, String> consumer = member("copiers", "classic")) {
            // As in Kafka, reading the committed offset blocks while the transaction is open.
            assertThatThrownBy(() -> consumer.committed(Set.of(INPUT), Duration.ofMillis(500)))
                    .isInstanceOf(TimeoutException.class);
        }
        TestProcess process = server.process();
        ConditionWaiter.holds("the transaction was aborted", () -> {
            process.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)));
            return process.describeTransaction("dead").toString().contains("CompleteAbort");
        });
        assertThat(committed()).isEqualTo(10);
        dead.close(Duration.ZERO);
    }

    @Test
    void newTopicWithTheNameOfADeletedTopicHasNoCommittedOffsets() throws Exception {
        produce("input", 0, 10);
        try (Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "copier"))) {
            producer.initTransactions();
            commit(producer, 10);
            producer.commitTransaction();
            assertThat(committed()).isEqualTo(10);

            admin.deleteTopics(List.of("input")).all().get();
            produce("input", 0, 1);
            try (KafkaConsumer<String, String> consumer = member("copiers", "classic")) {
                assertThat(consumer.committed(Set.of(INPUT), TIMEOUT)).containsEntry(INPUT, null);
            }
            commit(producer, 1);
            producer.commitTransaction();
            assertThat(committed()).isEqualTo(1);
        }
    }

    private void commit(KafkaProducer<String, String> producer, long offset) {
        producer.beginTransaction();
        try (KafkaConsumer<String, String> consumer = member("copiers", "classic")) {
            producer.sendOffsetsToTransaction(Map.of(INPUT, new OffsetAndMetadata(offset)), consumer.groupMetadata());
        }
    }

    private long committed() {
        try (KafkaConsumer<String, String> consumer = member("copiers", "classic")) {
            return Optional.ofNullable(
                            consumer.committed(Set.of(INPUT), TIMEOUT).get(INPUT))
                    .orElseThrow()
                    .offset();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Exhaustive
    void repeatedOffsetCommitWritesNothing(String protocol) throws Exception {
        produce("orders", 0, 10);
        try (KafkaConsumer<String, String> consumer = member("shop", protocol)) {
            consumer.subscribe(List.of("orders"));
            assertThat(read(consumer, 10)).hasSize(10);
            consumer.commitSync();
            long before = server.recordsOfGroups();

            consumer.commitSync();
            consumer.commitSync();
            assertThat(server.recordsOfGroups()).isEqualTo(before);

            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(5)));
            assertThat(server.recordsOfGroups()).isEqualTo(before + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Exhaustive
    void repeatedOffsetCommitByAdminClientIsRejectedOnceTheGroupHasMembers(String protocol) throws Exception {
        produce("orders", 0, 1);
        Map<TopicPartition, OffsetAndMetadata> start =
                Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
        try (Admin admin = server.admin();
                KafkaConsumer<String, String> consumer = member("shop", protocol)) {
            admin.alterConsumerGroupOffsets("shop", start).all().get();
            consumer.subscribe(List.of("orders"));
            assertThat(read(consumer, 1)).hasSize(1);

            assertThatThrownBy(admin.alterConsumerGroupOffsets("shop", start).all()::get)
                    .hasCauseInstanceOf(UnknownMemberIdException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Exhaustive
    void repeatedCommitToAGroupWithoutMembersWritesNothing(String protocol) throws Exception {
        produce("orders", 0, 1);
        try (KafkaConsumer<String, String> consumer = member("shop", protocol)) {
            consumer.subscribe(List.of("orders"));
            assertThat(read(consumer, 1)).hasSize(1);
        }
        Map<TopicPartition, OffsetAndMetadata> start =
                Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
        try (Admin admin = server.admin()) {
            admin.alterConsumerGroupOffsets("shop", start).all().get();
            long before = server.recordsOfGroups();

            admin.alterConsumerGroupOffsets("shop", start).all().get();

            assertThat(server.recordsOfGroups()).isEqualTo(before);
        }
    }

    @Test
    void clientsCannotWriteToTheConsumerOffsetsTopic() throws Exception {
        produce("orders", 0, 1);
        try (KafkaConsumer<String, String> consumer = member("shop", "classic");
                KafkaProducer<String, String> producer = server.producer(Map.of());
                Admin admin = server.admin()) {
            consumer.subscribe(List.of("orders"));
            assertThat(read(consumer, 1)).hasSize(1);

            assertThat(admin.listTopics().names().get()).containsExactly("orders");
            assertThat(admin.listTopics(new ListTopicsOptions().listInternal(true))
                            .names()
                            .get())
                    .containsExactlyInAnyOrder("orders", "__consumer_offsets");
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("__consumer_offsets", "key", "value"))
                            .get())
                    .hasCauseInstanceOf(InvalidTopicException.class);
            assertThatThrownBy(() -> admin.deleteTopics(List.of("__consumer_offsets"))
                            .all()
                            .get())
                    .hasCauseInstanceOf(InvalidTopicException.class);
        }
    }

    private void produce(String topic, int from, int to) throws Exception {
        try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = from; i < to; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, 0, "key", Integer.toString(i))));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }

    private KafkaConsumer<String, String> member(String group, String protocol) {
        Map<String, Object> configs = new HashMap<>(Map.of(
                "group.id",
                group,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed"));
        // A consumer that closes waits for the end of its last fetch.
        configs.put("fetch.max.wait.ms", 20);
        return server.consumer(configs);
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (values.size() < count && System.nanoTime() < end) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
