package io.tidemark.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the dead letters of share groups (KIP-1191) on a Kafka broker and on Tidemark. Each difference that a test
 * expects is a row in docs/reference/kafka.md.
 */
@Nightly
final class DeadLettersMatchKafkaIT {
    private static final String TOPIC_CONFIG = "errors.deadletterqueue.topic.name";
    private static final String COPY_CONFIG = "errors.deadletterqueue.copy.record.enable";
    private static final Map<String, String> ENABLED = Map.of("errors.deadletterqueue.group.enable", "true");
    private static final long RECORD_TIME_MS = System.currentTimeMillis() - 60_000;

    /** The name of the topic and of the group. All tests share the broker. */
    private final String name = "orders-" + UUID.randomUUID();

    private final String deadLetterTopic = "dlq." + name;

    @AutoClose
    private final TestServer server = new TestServer();

    @AutoClose
    private final Cluster tidemark = new Cluster(server.bootstrapServers());

    @AutoClose
    private final Cluster kafka = new Cluster(KafkaBroker.running().bootstrapServers());

    private record DeadLetter(
            int partition, @Nullable String key, @Nullable String value, Map<String, String> headers) {
        DeadLetter withoutHeaders(String... names) {
            Map<String, String> kept = new LinkedHashMap<>(headers);
            for (String header : names) {
                assertThat(kept.remove(header)).as(header).isNotNull();
            }
            return new DeadLetter(partition, key, value, kept);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "REJECT, , 1, Offset rejected by client.",
        "RELEASE, REJECT, 2, Offset rejected by client.",
        "RELEASE, RELEASE, 2, Offset delivery count exceeded the threshold."
    })
    void failedRecordBecomesKafkasDeadLetterWithTwoMoreHeaders(
            AcknowledgeType first, @Nullable AcknowledgeType second, String deliveries, String message)
            throws Exception {
        for (Cluster cluster : List.of(kafka, tidemark)) {
            cluster.createTopic(deadLetterTopic, ENABLED);
            cluster.configureGroup(Map.of(TOPIC_CONFIG, deadLetterTopic));
            cluster.fail(0, second == null ? List.of(first) : List.of(first, second));
        }

        assertThat(kafka.deadLetter())
                .isEqualTo(new DeadLetter(
                        0,
                        null,
                        null,
                        Map.of(
                                "__dlq.errors.topic", name,
                                "__dlq.errors.partition", "0",
                                "__dlq.errors.offset", "1",
                                "__dlq.errors.group", name,
                                "__dlq.errors.delivery.count", deliveries,
                                "__dlq.errors.message", message)))
                .isEqualTo(tidemark.deadLetter().withoutHeaders("__dlq.errors.timestamp", "__dlq.errors.topic.id"));
    }

    @Test
    void copyHasKeyAndValueAndOnlyInTidemarkTheHeadersOfItsRecord() throws Exception {
        for (Cluster cluster : List.of(kafka, tidemark)) {
            cluster.createTopic(deadLetterTopic, ENABLED);
            cluster.configureGroup(Map.of(TOPIC_CONFIG, deadLetterTopic, COPY_CONFIG, "true"));
            cluster.fail(0, List.of(REJECT));
        }

        DeadLetter ours = tidemark.deadLetter();
        assertThat(ours).extracting(DeadLetter::key, DeadLetter::value).containsExactly("key", "bad");
        assertThat(ours.withoutHeaders("trace", "__dlq.errors.timestamp", "__dlq.errors.topic.id"))
                .isEqualTo(kafka.deadLetter());
    }

    @Test
    void deadLetterKeepsItsPartitionNumberOnlyInKafka() throws Exception {
        for (Cluster cluster : List.of(kafka, tidemark)) {
            cluster.createTopic(deadLetterTopic, ENABLED);
            cluster.configureGroup(Map.of(TOPIC_CONFIG, deadLetterTopic));
            cluster.fail(1, List.of(REJECT));
        }

        assertThat(kafka.deadLetter().partition()).isOne();
        assertThat(tidemark.deadLetter().partition()).isZero();
    }

    @Test
    void missingTopicIsCreatedOnlyByTidemark() throws Exception {
        for (Cluster cluster : List.of(kafka, tidemark)) {
            cluster.configureGroup(Map.of(TOPIC_CONFIG, deadLetterTopic));
            cluster.fail(0, List.of(REJECT));
        }

        assertThat(kafka.admin.listTopics().names().get()).doesNotContain(deadLetterTopic);
        assertThat(tidemark.deadLetter().headers()).containsEntry("__dlq.errors.offset", "1");
    }

    @Test
    void topicThatIsNotEnabledGetsTheDeadLetterOnlyInTidemark() throws Exception {
        for (Cluster cluster : List.of(kafka, tidemark)) {
            cluster.createTopic(deadLetterTopic, Map.of());
            cluster.configureGroup(Map.of(TOPIC_CONFIG, deadLetterTopic));
            cluster.fail(0, List.of(REJECT));
        }

        assertThat(kafka.deadLetters()).isEmpty();
        assertThat(tidemark.deadLetters()).hasSize(1);
    }

    /** A compacted topic refuses a dead letter without a key. */
    @Test
    void refusedDeadLetterIsDroppedByKafkaAndWrittenLaterByTidemark() throws Exception {
        Map<String, String> compacted = new LinkedHashMap<>(ENABLED);
        compacted.put("cleanup.policy", "compact");
        for (Cluster cluster : List.of(kafka, tidemark)) {
            cluster.createTopic(deadLetterTopic, compacted);
            cluster.configureGroup(Map.of(TOPIC_CONFIG, deadLetterTopic));
        }

        kafka.fail(0, List.of(REJECT));
        assertThat(kafka.deadLetters()).isEmpty();

        try (KafkaShareConsumer<String, String> consumer = tidemark.acknowledge(0, List.of(REJECT))) {
            assertThat(tidemark.lag(0))
                    .hasValueSatisfying(lag -> assertThat(lag).isPositive());
            tidemark.configure(ConfigResource.Type.TOPIC, deadLetterTopic, Map.of("cleanup.policy", "delete"));
            tidemark.awaitFinished(consumer, 0);
        }
        assertThat(tidemark.deadLetters()).hasSize(1);
    }

    @Test
    void topicWithoutThePrefixIsRefusedByTidemarkAndGetsNothingFromKafka() throws Exception {
        Map<String, String> configs = Map.of(TOPIC_CONFIG, name + "-failed");
        assertThatThrownBy(() -> tidemark.configureGroup(configs))
                .hasCauseInstanceOf(InvalidConfigurationException.class);

        kafka.createTopic(name + "-failed", ENABLED);
        kafka.configureGroup(configs);
        kafka.fail(0, List.of(REJECT));

        assertThat(kafka.recordsOf(name + "-failed")).isEmpty();
    }

    private final class Cluster implements AutoCloseable {
        private final String address;
        private final Admin admin;

        Cluster(String address) {
            this.address = address;
            this.admin = Admin.create(Map.of("bootstrap.servers", address, "default.api.timeout.ms", 180_000));
        }

        void createTopic(String topic, Map<String, String> configs) throws Exception {
            admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(configs)))
                    .all()
                    .get();
        }

        /** Also lets the group begin at the first record, and deliver each record at most twice. */
        void configureGroup(Map<String, String> configs) throws Exception {
            configure(ConfigResource.Type.GROUP, name, configs);
            configure(
                    ConfigResource.Type.GROUP,
                    name,
                    Map.of("share.auto.offset.reset", "earliest", "share.delivery.count.limit", "2"));
        }

        void configure(ConfigResource.Type type, String resource, Map<String, String> configs) throws Exception {
            List<AlterConfigOp> changes = configs.entrySet().stream()
                    .map(config -> new AlterConfigOp(
                            new ConfigEntry(config.getKey(), config.getValue()), AlterConfigOp.OpType.SET))
                    .toList();
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, resource), changes))
                    .all()
                    .get();
        }

        /** Works like {@link #acknowledge}, and waits until the group has finished both records. */
        void fail(int partition, List<AcknowledgeType> verdicts) throws Exception {
            try (KafkaShareConsumer<String, String> consumer = acknowledge(partition, verdicts)) {
                awaitFinished(consumer, partition);
            }
        }

        /** Writes a good and a bad record. A share consumer accepts the first, and gives the second these verdicts in turn. */
        KafkaShareConsumer<String, String> acknowledge(int partition, List<AcknowledgeType> verdicts) throws Exception {
            createTopic(name, Map.of());
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", address),
                    new StringSerializer(),
                    new StringSerializer())) {
                for (String value : List.of("good", "bad")) {
                    ProducerRecord<String, String> record =
                            new ProducerRecord<>(name, partition, RECORD_TIME_MS, "key", value);
                    record.headers().add("trace", "abc".getBytes(UTF_8));
                    producer.send(record).get();
                }
            }
            KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                    Map.of("bootstrap.servers", address, "group.id", name, "share.acknowledgement.mode", "explicit"),
                    new StringDeserializer(),
                    new StringDeserializer());
            consumer.subscribe(List.of(name));
            List<AcknowledgeType> left = new ArrayList<>(verdicts);
            ConditionWaiter.holds("the bad record has got all verdicts", () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    consumer.acknowledge(record, record.value().equals("good") ? ACCEPT : left.removeFirst());
                }
                consumer.commitSync();
                return left.isEmpty();
            });
            return consumer;
        }

        /** A record is finished when its dead letter is written, or given up. */
        void awaitFinished(KafkaShareConsumer<String, String> consumer, int partition) {
            ConditionWaiter.holds("both records are finished", () -> {
                assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                return lag(partition).equals(Optional.of(0L));
            });
        }

        Optional<Long> lag(int partition) {
            try {
                var offset = admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(name)
                        .get()
                        .get(new TopicPartition(name, partition));
                return offset == null ? Optional.empty() : offset.lag();
            } catch (InterruptedException | ExecutionException e) {
                throw new AssertionError(e);
            }
        }

        DeadLetter deadLetter() {
            List<DeadLetter> all = deadLetters();
            assertThat(all).hasSize(1);
            return all.getFirst();
        }

        List<DeadLetter> deadLetters() {
            List<DeadLetter> deadLetters = new ArrayList<>();
            for (ConsumerRecord<String, String> record : recordsOf(deadLetterTopic)) {
                assertThat(record.timestamp()).as("the time of the dead letter").isGreaterThan(RECORD_TIME_MS);
                Map<String, String> headers = new LinkedHashMap<>();
                for (Header header : record.headers()) {
                    headers.put(header.key(), new String(header.value(), UTF_8));
                }
                deadLetters.add(new DeadLetter(record.partition(), record.key(), record.value(), headers));
            }
            return deadLetters;
        }

        List<ConsumerRecord<String, String>> recordsOf(String topic) {
            try (var consumer = new KafkaConsumer<>(
                    Map.<String, Object>of("bootstrap.servers", address, "auto.offset.reset", "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.assign(consumer.partitionsFor(topic).stream()
                        .map(partition -> new TopicPartition(topic, partition.partition()))
                        .toList());
                long count = consumer.endOffsets(consumer.assignment()).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
                List<ConsumerRecord<String, String>> records = new ArrayList<>();
                ConditionWaiter.holds("all records are read", () -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                    return records.size() >= count;
                });
                return records;
            }
        }

        @Override
        public void close() {
            admin.close();
        }
    }
}
