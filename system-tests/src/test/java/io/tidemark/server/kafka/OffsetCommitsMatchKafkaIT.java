package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.SeededTestRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commits offsets in and outside transactions, on a Kafka broker and on Tidemark, and compares what is read back. */
@Nightly
final class OffsetCommitsMatchKafkaIT {
    @AutoClose
    private final TestServer server = new TestServer();

    /** The commits outside a transaction repeat two offsets, because the server skips those that change nothing. */
    private enum Step {
        RESET,
        ADVANCE,
        DELETE_OFFSET,
        DELETE_GROUP,
        /** Only Tidemark restarts. */
        RESTART,
        BEGIN_WITH_OFFSET,
        COMMIT,
        ABORT,
        READ
    }

    static long[] seeds() {
        return SeededTestRunner.seeds(SeededTestRunner.size(2, 20));
    }

    @Test
    void resetAfterACommittedTransactionIsStored() throws Exception {
        List<Step> steps = List.of(Step.RESET, Step.BEGIN_WITH_OFFSET, Step.COMMIT, Step.RESET, Step.READ);

        assertThat(offsetsRead(server.bootstrapServers(), server::restart, steps))
                .containsExactly(0L);
    }

    @Test
    void resetDuringATransactionOutlastsIt() throws Exception {
        List<Step> steps = List.of(Step.RESET, Step.BEGIN_WITH_OFFSET, Step.RESET, Step.COMMIT, Step.READ);

        assertThat(offsetsRead(server.bootstrapServers(), server::restart, steps))
                .containsExactly(0L);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomCommitsLeaveKafkasOffsets(long seed) throws Exception {
        List<Step> steps = randomSteps(new Random(seed));

        assertThat(offsetsRead(server.bootstrapServers(), server::restart, steps))
                .as("%s", steps)
                .isEqualTo(offsetsRead(KafkaBroker.running().bootstrapServers(), () -> {}, steps));
    }

    @Test
    void producerCommitsAnOffsetOfARecreatedTopic() throws Exception {
        assertThat(offsetsCommittedAroundRecreation(server.bootstrapServers())).containsExactly(10L, 1L);
    }

    /** This is why Tidemark withholds TxnOffsetCommit version 6. Announce it once a newer client fails this test. */
    @Test
    void producerCannotCommitAnOffsetOfARecreatedTopicOnKafka() throws Exception {
        assertThat(offsetsCommittedAroundRecreation(KafkaBroker.running().bootstrapServers()))
                .containsExactly(10L);
    }

    /** One producer commits 10, and then 1 for a new topic of the same name. Returns the commits that did not time out. */
    private static List<Long> offsetsCommittedAroundRecreation(String servers) throws Exception {
        String name = "recreated-" + UUID.randomUUID();
        TopicPartition partition = new TopicPartition(name, 0);
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "group.id", name, "transactional.id", name);
        List<Long> committed = new ArrayList<>();
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try (Admin admin = Admin.create(settings);
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            for (long offset : List.of(10L, 1L)) {
                admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                        .all()
                        .get();
                producer.beginTransaction();
                try {
                    producer.sendOffsetsToTransaction(
                            Map.of(partition, new OffsetAndMetadata(offset)), consumer.groupMetadata());
                } catch (TimeoutException _) {
                    break;
                }
                producer.commitTransaction();
                consumer.committed(Set.of(partition)).values().forEach(read -> committed.add(read.offset()));
                admin.deleteTopics(List.of(name)).all().get();
            }
        } finally {
            // A normal close would wait for the request that is being retried.
            producer.close(Duration.ZERO);
        }
        return committed;
    }

    private static List<Step> randomSteps(Random random) {
        List<Step> steps = new ArrayList<>(List.of(Step.RESET));
        for (int transaction = 0; transaction < 10; transaction++) {
            steps.add(Step.BEGIN_WITH_OFFSET);
            addOthers(steps, random);
            steps.add(random.nextInt(3) == 0 ? Step.ABORT : Step.COMMIT);
            addOthers(steps, random);
            addSometimes(steps, Step.READ, random);
        }
        steps.add(Step.READ);
        return steps;
    }

    private static void addOthers(List<Step> steps, Random random) {
        List<Step> rare = List.of(Step.ADVANCE, Step.DELETE_OFFSET, Step.DELETE_GROUP, Step.RESTART);
        if (random.nextBoolean()) {
            steps.add(rare.get(random.nextInt(rare.size())));
        }
        addSometimes(steps, Step.RESET, random);
    }

    private static void addSometimes(List<Step> steps, Step step, Random random) {
        if (random.nextBoolean()) {
            steps.add(step);
        }
    }

    private static List<Long> offsetsRead(String servers, Runnable restart, List<Step> steps) throws Exception {
        String name = "commits-" + UUID.randomUUID();
        TopicPartition partition = new TopicPartition(name, 0);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                name,
                "transactional.id",
                name,
                "default.api.timeout.ms",
                180_000);
        List<Long> read = new ArrayList<>();
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
            producer.initTransactions();
            long nextOffset = 10;
            for (Step step : steps) {
                switch (step) {
                    case RESET -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(0)));
                    case ADVANCE -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1)));
                    case DELETE_OFFSET ->
                        ifGroupExists(admin.deleteConsumerGroupOffsets(name, Set.of(partition))
                                .all());
                    case DELETE_GROUP ->
                        ifGroupExists(admin.deleteConsumerGroups(List.of(name)).all());
                    case RESTART -> restart.run();
                    case BEGIN_WITH_OFFSET -> {
                        producer.beginTransaction();
                        producer.sendOffsetsToTransaction(
                                Map.of(partition, new OffsetAndMetadata(nextOffset++)), consumer.groupMetadata());
                    }
                    case COMMIT -> producer.commitTransaction();
                    case ABORT -> producer.abortTransaction();
                    case READ ->
                        read.add(Optional.ofNullable(
                                        consumer.committed(Set.of(partition)).get(partition))
                                .map(OffsetAndMetadata::offset)
                                .orElse(-1L));
                }
            }
        }
        return read;
    }

    private static void ifGroupExists(KafkaFuture<Void> deletion) throws InterruptedException {
        try {
            deletion.get();
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(GroupIdNotFoundException.class);
        }
    }
}
