package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.ResultOrError;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another process, such as a Lambda function, deletes a topic. A new topic with its name has no committed offsets. */
@Exhaustive
@Nightly
final class RecreatedTopicOffsetsIT {
    private static final String GROUP = "shop";
    private static final TopicPartition INPUT = new TopicPartition("input", 0);
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final OffsetAndMetadata FIVE = new OffsetAndMetadata(5);

    private final TestServer server = new TestServer();

    @BeforeEach
    void createTopics() {
        create(INPUT, Duration.ZERO);
        create(KEPT, Duration.ZERO);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void topicThatIsRecreatedWhileNoServerRunsHasNoOffsets(boolean inTransaction) throws Exception {
        commit(inTransaction, Map.of(INPUT, FIVE, KEPT, FIVE));

        // The new topic seems older than the offset, so only its id can tell them apart.
        server.restart(() -> {
            delete();
            create(INPUT, Duration.ofMinutes(-1));
        });

        assertThat(committed()).isNull();
        assertThat(allOffsets()).isEqualTo(Map.of(KEPT, FIVE));
    }

    @Test
    void topicThatIsCreatedAgainAfterARestartHasOnlyItsOwnOffsets() throws Exception {
        commit(true, Map.of(INPUT, FIVE, KEPT, FIVE));
        server.restart(this::delete);
        assertThat(allOffsets()).isEqualTo(Map.of(KEPT, FIVE));
        create(INPUT, Duration.ZERO);
        assertThat(committed()).isNull();

        commit(true, Map.of(INPUT, new OffsetAndMetadata(2)));
        server.restart();

        assertThat(committed()).isEqualTo(new OffsetAndMetadata(2));
    }

    @Test
    void offsetsOfADeletedTopicAreDeletedInTheLogOnce() throws Exception {
        commit(false, Map.of(INPUT, FIVE));
        long before = server.recordsOfGroups();

        for (int start = 0; start < 2; start++) {
            server.restart(() -> server.process().topics().delete(new TopicName(INPUT.topic())));

            assertThat(allOffsets()).isEmpty();
            assertThat(server.recordsOfGroups()).isEqualTo(before + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void topicThatIsRecreatedBesideARunningServerHasNoOffsets(boolean inTransaction) throws Exception {
        commit(inTransaction, Map.of(INPUT, FIVE));
        assertThat(committed()).isEqualTo(FIVE);

        delete();
        create(INPUT, Duration.ZERO);

        assertThat(committed()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstCommitForATopicThatWasJustRecreatedIsKept(boolean inTransaction) throws Exception {
        try (RawClient client = new RawClient(server.port());
                KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "copier"))) {
            GroupRequests requests = new GroupRequests(client);
            begin(producer, Map.of(KEPT, FIVE));
            // This puts the old topic into the server's cache.
            requests.call(GroupRequests.commit("other", INPUT, 1), GroupRequests.COMMIT_WITH_NAMES);
            delete();
            create(INPUT, Duration.ZERO);

            if (inTransaction) {
                producer.sendOffsetsToTransaction(Map.of(INPUT, FIVE), groupMetadata());
            } else {
                requests.call(GroupRequests.commit(GROUP, INPUT, 5), GroupRequests.COMMIT_WITH_NAMES);
            }
            producer.commitTransaction();
        }

        assertThat(committed()).isEqualTo(FIVE);
    }

    @Test
    void offsetOfATransactionThatOutlivesItsTopicIsDropped() throws Exception {
        try (KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "copier"))) {
            begin(producer, Map.of(INPUT, FIVE, KEPT, FIVE));
            server.restart(() -> {
                delete();
                create(INPUT, Duration.ZERO);
            });
            producer.commitTransaction();
        }

        assertThat(allOffsets()).isEqualTo(Map.of(KEPT, FIVE));
    }

    private void commit(boolean inTransaction, Map<TopicPartition, OffsetAndMetadata> offsets) throws Exception {
        if (inTransaction) {
            try (KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "copier"))) {
                begin(producer, offsets);
                producer.commitTransaction();
            }
        } else {
            try (Admin admin = server.admin()) {
                admin.alterConsumerGroupOffsets(GROUP, offsets).all().get();
            }
        }
    }

    private void begin(KafkaProducer<String, String> producer, Map<TopicPartition, OffsetAndMetadata> offsets) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(offsets, groupMetadata());
    }

    private ConsumerGroupMetadata groupMetadata() {
        try (KafkaConsumer<String, String> consumer = server.consumer(Map.of("group.id", GROUP))) {
            return consumer.groupMetadata();
        }
    }

    private @Nullable OffsetAndMetadata committed() throws Exception {
        return offsets(new ListConsumerGroupOffsetsSpec().topicPartitions(Set.of(INPUT)))
                .get(INPUT);
    }

    private Map<TopicPartition, OffsetAndMetadata> allOffsets() throws Exception {
        return offsets(new ListConsumerGroupOffsetsSpec());
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets(ListConsumerGroupOffsetsSpec wanted) throws Exception {
        try (Admin admin = server.admin()) {
            return admin.listConsumerGroupOffsets(Map.of(GROUP, wanted))
                    .partitionsToOffsetAndMetadata()
                    .get();
        }
    }

    private void create(TopicPartition partition, Duration clockError) {
        assertThat(server.process(clockError)
                        .topics()
                        .create(new NewTopic(partition.topic(), Optional.of(1), Map.of())))
                .isInstanceOf(ResultOrError.Success.class);
    }

    private void delete() {
        assertThat(server.process().topics().delete(new TopicName(INPUT.topic())))
                .isInstanceOf(ResultOrError.Success.class);
    }
}
