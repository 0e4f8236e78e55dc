package io.tidemark.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.mirror.MirrorMaker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/move-from-kafka.md with its own settings: from a Kafka broker to Tidemark, and back. */
@Nightly
@Tag("kafka")
final class MoveFromKafkaGuideIT {
    private static final String ORDERS = "shop-orders";
    private static final String PAYMENTS = "shop-payments";
    private static final String GROUP = "shop-billing";
    private static final int PARTITIONS = 3;
    private static final int STEP = 30;

    /** All orders so far, as their producers know them. */
    private final List<Seen> orders = new ArrayList<>();

    private int readers;

    private record Seen(int partition, long offset, long timestamp, String key, String value, List<Header> headers) {
        static Seen of(ConsumerRecord<String, String> record) {
            return new Seen(
                    record.partition(),
                    record.offset(),
                    record.timestamp(),
                    record.key(),
                    record.value(),
                    List.of(record.headers().toArray()));
        }
    }

    @Test
    void recordsTimestampsAndOffsetsSurviveTheMoveAndTheWayBack() throws Exception {
        try (TestServer server = new TestServer()) {
            String kafka = KafkaBroker.running().bootstrapServers();
            String tidemark = server.bootstrapServers();
            ask(
                    kafka,
                    admin -> admin.createTopics(List.of(
                                    new NewTopic(ORDERS, PARTITIONS, (short) 1).configs(Map.of("retention.ms", "-1")),
                                    new NewTopic(PAYMENTS, 1, (short) 1)))
                            .all());
            abortOnePaymentAndCommitAnother(kafka);
            assertGroupReadsExactlyTheNextOrders(kafka, kafka);

            move(kafka, tidemark, settings(1, kafka, tidemark));

            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, ORDERS);
            AlterConfigOp unknownToKafka =
                    new AlterConfigOp(new ConfigEntry("tidemark.commit.immediate", "true"), AlterConfigOp.OpType.SET);
            ask(
                    tidemark,
                    admin -> admin.incrementalAlterConfigs(Map.of(topic, List.of(unknownToKafka)))
                            .all());
            ask(kafka, admin -> admin.deleteTopics(List.of(ORDERS, PAYMENTS)).all());
            awaitCommitted(kafka, 0);

            move(tidemark, kafka, settings(2, kafka, tidemark));

            var configs =
                    ask(kafka, admin -> admin.describeConfigs(List.of(topic)).all());
            assertThat(configs.values())
                    .extracting(config -> config.get("retention.ms").value())
                    .containsExactly("-1");
        }
    }

    /** Runs steps 2 to 4. */
    private void move(String source, String target, Map<String, String> settings) throws Exception {
        MirrorMaker mirrorMaker = new MirrorMaker(settings);
        mirrorMaker.start();
        try {
            awaitCommitted(target, orders.size());
            assertGroupReadsExactlyTheNextOrders(source, target);
            assertGroupReadsExactlyTheNextOrders(target, target);
            assertThat(read(target, "reader-" + readers++, PAYMENTS, 1))
                    .extracting(Seen::value)
                    .containsExactly("committed");
        } finally {
            mirrorMaker.stop();
            mirrorMaker.awaitStop();
        }
        assertThat(read(target, "reader-" + readers++, ORDERS, orders.size())).isEqualTo(orders);
    }

    /** Returns the first blocks of the guide. Only the addresses differ, and the factors, because there is one broker. */
    private static Map<String, String> settings(int blocks, String kafka, String tidemark) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(Pattern.compile("```properties\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/move-from-kafka.md")))
                .results()
                .limit(blocks)
                .map(block -> block.group(1))
                .collect(Collectors.joining())));
        settings.setProperty("kafka.bootstrap.servers", kafka);
        settings.setProperty("tidemark.bootstrap.servers", tidemark);
        if (settings.containsKey("replication.factor")) {
            for (String kind : List.of(
                    "",
                    "checkpoints.topic.",
                    "offset-syncs.topic.",
                    "config.storage.",
                    "offset.storage.",
                    "status.storage.")) {
                settings.setProperty(kind + "replication.factor", "1");
            }
        }
        return Utils.propsToStringMap(settings);
    }

    /** Writes orders with old timestamps, which are not in order. */
    private void assertGroupReadsExactlyTheNextOrders(String ofProducer, String ofConsumer) throws Exception {
        int first = orders.size();
        try (KafkaProducer<String, String> producer = producer(Map.of("bootstrap.servers", ofProducer))) {
            for (int i = first; i < first + STEP; i++) {
                long timestamp = 1_600_000_000_000L + i * 37L % 101;
                List<Header> headers = List.of(new RecordHeader("trace", ("t" + i).getBytes(UTF_8)));
                long offset = producer.send(
                                new ProducerRecord<>(ORDERS, i % PARTITIONS, timestamp, "k" + i, "v" + i, headers))
                        .get()
                        .offset();
                orders.add(new Seen(i % PARTITIONS, offset, timestamp, "k" + i, "v" + i, headers));
            }
        }
        assertThat(read(ofConsumer, GROUP, ORDERS, STEP)).isEqualTo(orders.subList(first, orders.size()));
    }

    private static void abortOnePaymentAndCommitAnother(String address) throws Exception {
        try (KafkaProducer<String, String> producer =
                producer(Map.of("bootstrap.servers", address, "transactional.id", PAYMENTS))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(PAYMENTS, "k", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(PAYMENTS, "k", "committed")).get();
            producer.commitTransaction();
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> configs) {
        return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    }

    private static List<Seen> read(String address, String group, String topic, int count) {
        Map<String, Object> configs =
                Map.of("bootstrap.servers", address, "group.id", group, "auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> member =
                new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(Set.of(topic));
            List<Seen> records = new ArrayList<>();
            ConditionWaiter.holds(count + " records of " + topic, () -> {
                member.poll(Duration.ofMillis(100)).forEach(record -> records.add(Seen.of(record)));
                return records.size() >= count;
            });
            member.commitSync();
            records.sort(Comparator.comparingLong(Seen::offset).thenComparingInt(Seen::partition));
            return records;
        }
    }

    private static void awaitCommitted(String address, long records) {
        ConditionWaiter.holds("the group has committed " + records + " records", () -> committed(address) == records);
    }

    private static long committed(String address) {
        return ask(address, admin -> admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata())
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private static <T> T ask(String address, Function<Admin, KafkaFuture<T>> request) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            return request.apply(admin)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
    }
}
