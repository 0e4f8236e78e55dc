package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.system.UnderLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Java and librdkafka, through kcat, write and read 25 seconds of their quota, on a broker and on a server at the same time.
 * Each client has a topic with the name of its id. {@code ClientQuotasTest} counts the bytes that a quota lets pass.
 */
@UnderLoad
final class ThrottledClientsIT {
    private static final double QUOTA = 40_000;
    private static final int RECORDS = 1_000;
    private static final int RECORD_BYTES = 1_000;
    private static final int PARTITIONS = 3;
    private static final String FREE = "free";
    private static final List<String> LIMITED = List.of("java", "librdkafka", "librdkafka-idempotent");
    private static final List<String> CLIENTS =
            Stream.concat(LIMITED.stream(), Stream.of(FREE)).toList();

    private final Side kafka = new Side("kafka", KafkaBroker.running().bootstrapServers());

    @TempDir
    Path directory;

    private record Side(String name, String address) {
        Map<String, Object> java(String client) {
            return Map.of("bootstrap.servers", address, "client.id", client, "auto.offset.reset", "earliest");
        }

        ProcessBuilder kcat(String client, String options) {
            String line = "kcat -q -b %s -t %s -X client.id=%2$s %s".formatted(address, client, options);
            return new ProcessBuilder(line.split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT);
        }
    }

    @Test
    void throttledClientsLoseNothingWhileAnotherIsNotThrottled() throws Exception {
        Files.write(
                input(),
                IntStream.range(0, RECORDS).mapToObj(ThrottledClientsIT::value).toList());
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TestServer server = new TestServer(StoreInterceptor.NONE, Duration.ofMillis(250))) {
            Side tidemark = prepare(new Side("tidemark", server.bootstrapServers()));
            prepare(kafka);
            List<Future<List<Integer>>> runs = Stream.of(kafka, tidemark)
                    .flatMap(side -> CLIENTS.stream().map(client -> threads.submit(() -> run(side, client))))
                    .toList();

            for (Future<List<Integer>> read : runs) {
                assertThat(read.get().stream().sorted())
                        .containsExactlyElementsOf(
                                IntStream.range(0, RECORDS).boxed().toList());
            }
            PrometheusRegistry metrics = new PrometheusRegistry();
            server.quotas().addMetricsTo(metrics);
            assertThat(metrics.scrape().get(0).getDataPoints())
                    .as("who was throttled, once for each quota")
                    .extracting(point -> point.getLabels().get("client_id"))
                    .containsExactlyInAnyOrderElementsOf(LIMITED.stream()
                            .flatMap(each -> Stream.of(each, each))
                            .toList());
        } finally {
            threads.shutdownNow();
        }
    }

    @AfterEach
    void removeTheQuotasOfTheSharedBroker() throws Exception {
        try (Admin admin = Admin.create(kafka.java("admin"))) {
            alter(admin, null);
            admin.deleteTopics(CLIENTS).all().get();
        }
    }

    private Path input() {
        return directory.resolve("input.txt");
    }

    private static String value(int number) {
        return "%06d".formatted(number) + "x".repeat(RECORD_BYTES - 6);
    }

    private static Side prepare(Side side) throws Exception {
        try (Admin admin = Admin.create(side.java("admin"))) {
            alter(admin, QUOTA);
            List<NewTopic> topics = CLIENTS.stream()
                    .map(client -> new NewTopic(client, PARTITIONS, (short) 1))
                    .toList();
            admin.createTopics(topics).all().get();
            // A broker that refuses a producer's first batch, and takes the second, never takes the first
            // (KAFKA-15591).
            // This call is repeated until the broker leads each partition.
            admin.listOffsets(CLIENTS.stream()
                            .flatMap(client ->
                                    IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(client, i)))
                            .collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest())))
                    .all()
                    .get();
        }
        return side;
    }

    private static void alter(Admin admin, @Nullable Double rate) throws Exception {
        List<Op> rates = List.of(new Op("producer_byte_rate", rate), new Op("consumer_byte_rate", rate));
        List<ClientQuotaAlteration> all = LIMITED.stream()
                .map(client -> new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("client-id", client)), rates))
                .toList();
        admin.alterClientQuotas(all).all().get();
    }

    /** Writes all records, and returns the numbers of those that it then reads. */
    private List<Integer> run(Side side, String client) throws Exception {
        if (!client.startsWith("librdkafka")) {
            produce(side, client);
            return consume(side, client);
        }
        finish(side.kcat(client, "-P -X batch.size=16384 -X enable.idempotence=" + client.endsWith("idempotent"))
                .redirectInput(input().toFile()));
        return consumeWithKcat(side, client);
    }

    private static void produce(Side side, String client) {
        try (var producer = new KafkaProducer<>(side.java(client), new StringSerializer(), new StringSerializer())) {
            for (Future<?> sent : IntStream.range(0, RECORDS)
                    .mapToObj(i -> producer.send(new ProducerRecord<>(client, value(i))))
                    .toList()) {
                assertThat(sent)
                        .as("a record of %s for %s", client, side.name())
                        .succeedsWithin(Duration.ofMinutes(3));
            }
        }
    }

    private static List<Integer> consume(Side side, String client) {
        List<Integer> read = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(side.java(client), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(i -> new TopicPartition(client, i))
                    .toList());
            long endNanos = System.nanoTime() + ConditionWaiter.PATIENCE.toNanos();
            while (read.size() < RECORDS && System.nanoTime() - endNanos < 0) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> read.add(numberOf(record.value())));
            }
        }
        return read;
    }

    private List<Integer> consumeWithKcat(Side side, String client) throws Exception {
        Path output = directory.resolve(side.name() + client);
        finish(side.kcat(client, "-C -o beginning -c " + RECORDS).redirectOutput(output.toFile()));
        try (Stream<String> lines = Files.lines(output)) {
            return lines.map(ThrottledClientsIT::numberOf).toList();
        }
    }

    private static int numberOf(String value) {
        return Integer.parseInt(value.substring(0, 6));
    }

    private static void finish(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
