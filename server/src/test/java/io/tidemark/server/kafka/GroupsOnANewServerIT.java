package io.tidemark.server.kafka;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.server.FreePort;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Running clients go on with a server process that has counted nothing yet. The first process has seen more changes of
 * the topics than the second one will, so a stored count of its own would hide the later changes.
 */
@Exhaustive
@Nightly
final class GroupsOnANewServerIT {
    private static final TopicPartition FIRST = new TopicPartition("logs-1", 0);

    @AutoClose
    private final TestServer server = new TestServer(new BrokerSettings(
            true,
            Duration.ofMinutes(15),
            Map.of(
                    "group.initial.rebalance.delay.ms", "0",
                    "group.consumer.min.heartbeat.interval.ms", "500",
                    "group.consumer.heartbeat.interval.ms", "500",
                    "group.consumer.assignment.interval.ms", "0",
                    "group.share.min.heartbeat.interval.ms", "500",
                    "group.share.heartbeat.interval.ms", "500",
                    "group.share.assignment.interval.ms", "0"),
            false,
            MultiServerGroupsIT.SHARED.advertised(),
            Optional.empty(),
            Optional.empty()));

    private int nextPort;

    enum Change {
        RESTART,
        REPLACEMENT
    }

    @BeforeEach
    void createTopics() throws Exception {
        nextPort = FreePort.find();
        try (Admin admin = server.admin()) {
            for (String topic : List.of("a", "b", "c", FIRST.topic())) {
                create(topic);
                admin.alterConsumerGroupOffsets("other", Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void membersKeepTheirOffsetsAndGetNewTopicsAndPartitions(Change change) throws Exception {
        try (KafkaProducer<String, String> producer = server.producer(settings(Map.of()));
                KafkaConsumer<String, String> classic = member("classic");
                KafkaConsumer<String, String> modern = member("consumer")) {
            classic.subscribe(Pattern.compile("logs-.*"));
            modern.subscribe(new SubscriptionPattern("logs-.*"));
            List<KafkaConsumer<String, String>> members = List.of(classic, modern);
            producer.send(new ProducerRecord<>("logs-1", 0, "key", "before")).get();
            assertThat(read(members, 1)).containsExactly("before", "before");
            members.forEach(KafkaConsumer::commitSync);

            apply(change);
            value(server.process().topics().grow(new TopicName("logs-1"), 2, false));
            create("logs-2");
            producer.send(new ProducerRecord<>("logs-1", 1, "key", "new partition"))
                    .get();
            producer.send(new ProducerRecord<>("logs-2", 0, "key", "new topic")).get();

            assertThat(read(members, 2))
                    .containsExactlyInAnyOrder("new partition", "new topic", "new partition", "new topic");
        }
    }

    @ParameterizedTest
    @EnumSource
    void resetOutlastsATransactionThatTheNewServerEnds(Change change) {
        try (KafkaProducer<String, String> producer = server.producer(
                        settings(Map.of("transactional.id", "copier", "transaction.timeout.ms", 600_000)));
                KafkaConsumer<String, String> consumer = member("classic")) {
            Map<TopicPartition, OffsetAndMetadata> reset = Map.of(FIRST, new OffsetAndMetadata(0));
            consumer.commitSync(reset);
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(FIRST, new OffsetAndMetadata(10)), consumer.groupMetadata());

            apply(change);
            consumer.commitSync(reset);
            producer.commitTransaction();

            assertThat(consumer.committed(Set.of(FIRST))).isEqualTo(reset);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shareConsumerFollowsAResetAndGetsANewPartition(Change change) throws Exception {
        TopicPartition added = new TopicPartition(FIRST.topic(), 1);
        try (KafkaProducer<String, String> producer = server.producer(settings(Map.of()));
                Admin admin = Admin.create(settings(Map.of()))) {
            admin.alterShareGroupOffsets("workers", Map.of(FIRST, 0L)).all().get();
            producer.send(new ProducerRecord<>("logs-1", 0, "key", "before")).get();
            try (KafkaShareConsumer<String, String> worker = worker()) {
                assertThat(accept(worker)).containsExactly("before");
            }
            ConditionWaiter.until(
                    () -> admin.describeShareGroups(List.of("workers"))
                            .all()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .join()
                            .values(),
                    groups -> groups.stream().allMatch(group -> group.members().isEmpty()));
            admin.alterShareGroupOffsets("workers", Map.of(FIRST, 0L)).all().get();

            KafkaShareConsumer<String, String> worker = worker();
            try {
                assertThat(accept(worker)).containsExactly("before");

                apply(change);
                value(server.process().topics().grow(new TopicName("logs-1"), 2, false));
                producer.send(new ProducerRecord<>("logs-1", 1, "key", "new partition"))
                        .get();

                assertThat(accept(worker)).containsExactly("new partition");
            } finally {
                worker.close(Duration.ofSeconds(2));
            }
            assertThat(admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo("workers")
                            .get())
                    .containsOnlyKeys(FIRST, added)
                    .isNotEmpty()
                    .allSatisfy((_, offsets) -> assertThat(offsets.lag()).contains(0L));
        }
    }

    private KafkaShareConsumer<String, String> worker() {
        KafkaShareConsumer<String, String> worker = new KafkaShareConsumer<>(
                settings(Map.of("group.id", "workers")), new StringDeserializer(), new StringDeserializer());
        worker.subscribe(List.of(FIRST.topic()));
        return worker;
    }

    /** Waits for records, and accepts them. */
    private static List<String> accept(KafkaShareConsumer<String, String> worker) {
        List<String> values = new ArrayList<>();
        ConditionWaiter.holds("a record arrives", () -> {
            worker.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return !values.isEmpty();
        });
        assertThat(worker.commitSync().values()).isNotEmpty().allMatch(Optional::isEmpty);
        return values;
    }

    private void apply(Change change) {
        switch (change) {
            case RESTART -> server.restart();
            case REPLACEMENT -> server.replace(nextPort);
        }
    }

    private KafkaConsumer<String, String> member(String protocol) {
        return server.consumer(settings(Map.of(
                "group.id",
                protocol,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false)));
    }

    private Map<String, Object> settings(Map<String, Object> own) {
        Map<String, Object> all = new HashMap<>(own);
        all.put("bootstrap.servers", server.bootstrapServers() + ",127.0.0.1:" + nextPort);
        all.put("metadata.max.age.ms", 500);
        return all;
    }

    /** Returns the values that the members get, until each has so many. A rebalance can repeat uncommitted records. */
    private static List<String> read(List<KafkaConsumer<String, String>> members, int each) {
        Set<Map.Entry<Object, String>> values = new HashSet<>();
        ConditionWaiter.holds("the records arrive", () -> {
            members.forEach(member -> member.poll(Duration.ofMillis(50))
                    .forEach(record -> values.add(Map.entry(member, record.value()))));
            return values.size() >= each * members.size();
        });
        return values.stream().map(Map.Entry::getValue).toList();
    }

    private void create(String topic) {
        value(server.process().topics().create(new NewTopic(topic, Optional.of(1), Map.of())));
    }
}
