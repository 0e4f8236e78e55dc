package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.mirror.MirrorMaker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MirrorMaker 2 copies topics and the offsets of their groups from a Kafka broker to Tidemark, and back. */
@Nightly
@Tag("kafka")
final class MirrorMakerIT {
    private static final int BEFORE = 100;
    private static final int AFTER = 20;

    /**
     * A cluster that MirrorMaker knows as {@code alias}. The test creates one topic and one consumer group in each
     * cluster.
     */
    private record MirroredCluster(String alias, String bootstrapServers) {
        String topic() {
            return "orders-of-" + alias;
        }

        String group() {
            return "billing-of-" + alias;
        }

        /** Returns the name that MirrorMaker gives to the copy of the topic in the other cluster. */
        String copy() {
            return alias + "." + topic();
        }

        void create() throws Exception {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers))) {
                admin.createTopics(List.of(new NewTopic(topic(), 1, (short) 1)))
                        .all()
                        .get();
            }
        }

        void write(int from, int count) throws Exception {
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", bootstrapServers), new StringSerializer(), new StringSerializer())) {
                for (String value : values(from, count)) {
                    producer.send(new ProducerRecord<>(topic(), value)).get();
                }
            }
        }

        /** Consumes {@code count} records in a consumer group, commits the offsets, and returns the values. */
        List<String> read(String group, String topic, int count) {
            Map<String, Object> configs = Map.of(
                    "bootstrap.servers",
                    bootstrapServers,
                    "group.id",
                    group,
                    "enable.auto.commit",
                    false,
                    "auto.offset.reset",
                    "earliest");
            try (KafkaConsumer<String, String> member =
                    new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(Set.of(topic));
                List<String> values = new ArrayList<>();
                ConditionWaiter.holds(count + " records of " + topic, () -> {
                    member.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                    return values.size() >= count;
                });
                member.commitSync();
                return values;
            }
        }

        /** Waits until a group has committed this offset. */
        void awaitCommitted(String group, String topic, long offset) {
            TopicPartition partition = new TopicPartition(topic, 0);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers))) {
                ConditionWaiter.holds(
                        group + " has the offset " + offset,
                        () -> Optional.ofNullable(committed(admin, group).get(partition))
                                .filter(committed -> committed.offset() == offset)
                                .isPresent());
            }
        }

        private static Map<TopicPartition, OffsetAndMetadata> committed(Admin admin, String group) {
            try {
                return admin.listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .get();
            } catch (ExecutionException | InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private static List<String> values(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(Integer::toString).toList();
    }

    @Test
    void consumerGroupsResumeOnMirroredTopicsInBothDirections() throws Exception {
        try (TestServer server = new TestServer()) {
            MirroredCluster kafka =
                    new MirroredCluster("kafka", KafkaBroker.running().bootstrapServers());
            MirroredCluster tidemark = new MirroredCluster("tidemark", server.bootstrapServers());
            for (MirroredCluster cluster : List.of(kafka, tidemark)) {
                cluster.create();
                cluster.write(0, BEFORE);
                assertThat(cluster.read(cluster.group(), cluster.topic(), BEFORE))
                        .isEqualTo(values(0, BEFORE));
            }
            MirrorMaker mirrorMaker = new MirrorMaker(configs(kafka, tidemark));
            mirrorMaker.start();
            try {
                checkCopy(kafka, tidemark);
                checkCopy(tidemark, kafka);
            } finally {
                mirrorMaker.stop();
                mirrorMaker.awaitStop();
            }
        }
    }

    /** Checks that the mirrored topic has all records, and that the group resumes where it stopped in the source. */
    private static void checkCopy(MirroredCluster source, MirroredCluster target) throws Exception {
        target.awaitCommitted(source.group(), source.copy(), BEFORE);
        source.write(BEFORE, AFTER);

        assertThat(target.read(source.group(), source.copy(), AFTER)).isEqualTo(values(BEFORE, AFTER));
        assertThat(target.read("another", source.copy(), BEFORE + AFTER)).isEqualTo(values(0, BEFORE + AFTER));
    }

    private static Map<String, String> configs(MirroredCluster kafka, MirroredCluster tidemark) {
        return Map.ofEntries(
                Map.entry("clusters", "kafka,tidemark"),
                Map.entry("kafka.bootstrap.servers", kafka.bootstrapServers()),
                Map.entry("tidemark.bootstrap.servers", tidemark.bootstrapServers()),
                Map.entry("kafka->tidemark.enabled", "true"),
                Map.entry("tidemark->kafka.enabled", "true"),
                Map.entry("topics", "orders-.*"),
                Map.entry("groups", "billing-.*"),
                Map.entry("sync.group.offsets.enabled", "true"),
                Map.entry("sync.group.offsets.interval.seconds", "1"),
                Map.entry("emit.checkpoints.interval.seconds", "1"),
                Map.entry("offset.lag.max", "0"),
                Map.entry("replication.factor", "1"),
                Map.entry("checkpoints.topic.replication.factor", "1"),
                Map.entry("heartbeats.topic.replication.factor", "1"),
                Map.entry("offset-syncs.topic.replication.factor", "1"),
                Map.entry("config.storage.replication.factor", "1"),
                Map.entry("offset.storage.replication.factor", "1"),
                Map.entry("status.storage.replication.factor", "1"));
    }
}
