package io.tidemark.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.store.ConditionWaiter;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Exhaustive
class TidemarkServerIT {
    @Test
    void twoServersHaveTheirOwnPortsAndData() throws Exception {
        try (TidemarkServer first = TidemarkServer.start();
                TidemarkServer second = TidemarkServer.start()) {
            send(first, "apples");
            send(second, "pears");

            assertThat(read(first)).contains("apples").doesNotContain("pears");
            assertThat(read(second)).contains("pears").doesNotContain("apples");
        }
    }

    @Test
    void closeEndsAllThreadsAndCanBeRepeated() throws Exception {
        // A new thread joins the group of the thread that creates it.
        ThreadGroup group = new ThreadGroup("tidemark");
        FutureTask<TidemarkServer> starting = new FutureTask<>(TidemarkServer::start);
        new Thread(group, starting).start();
        TidemarkServer server = starting.get();
        try (server) {
            send(server, "apples");
            assertThat(read(server)).contains("apples");
            assertThat(threadsOf(group)).isNotEmpty();
        }

        server.close();

        ConditionWaiter.until(() -> threadsOf(group), List::isEmpty);
    }

    @Test
    void consumerOfTheGuideStartsAtTheFirstMatchOrElseAtTheEnd(@TempDir Path directory) throws Exception {
        Instant start = Instant.now().minusSeconds(3600);
        long startMs = start.toEpochMilli();
        try (TidemarkServer server = TidemarkServer.start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrapServers()));
                KafkaProducer<String, String> producer = producer(server);
                KafkaConsumer<String, String> consumer = consumer(server)) {
            admin.createTopics(List.of(new NewTopic("groceries", 2, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("groceries", 0, startMs - 1, "tea", "old"))
                    .get();
            producer.send(new ProducerRecord<>("groceries", 0, startMs, "tea", "match"))
                    .get();
            producer.send(new ProducerRecord<>("groceries", 1, startMs - 1, "rice", "old"))
                    .get();

            startAtTime(directory, consumer, "groceries", start);

            assertThat(consumer.position(new TopicPartition("groceries", 0))).isEqualTo(1);
            assertThat(consumer.position(new TopicPartition("groceries", 1))).isEqualTo(1);
        }
    }

    @Test
    void topicWithTheConfigsOfTheGuideIsCompactedByOneCallAndLosesItsTombstoneByTheNext() throws Exception {
        Map<String, String> configs = Pattern.compile("(?m)^ +\"([a-z.]+)\", \"(\\w+)\"")
                .matcher(Files.readString(Path.of("../docs/java.md")))
                .results()
                .collect(Collectors.toMap(match -> match.group(1), match -> match.group(2)));
        try (TidemarkServer server = TidemarkServer.start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrapServers()));
                KafkaProducer<String, String> producer = producer(server)) {
            admin.createTopics(List.of(
                            new NewTopic("prices", 1, (short) 1).configs(configs),
                            new NewTopic("patient", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
            // The sixteenth append seals the tail in the background, perhaps at the same time as maintenance.
            for (int appends : List.of(2, 16, 1, 17)) {
                for (int i = 1; i <= appends; i++) {
                    producer.send(new ProducerRecord<>("prices", "tea", "v" + i))
                            .get();
                }
                server.runMaintenance();
                assertThat(values(server, "prices")).containsExactly("v" + appends);
            }
            for (String topic : List.of("prices", "patient")) {
                producer.send(new ProducerRecord<>(topic, "rice", "old")).get();
                producer.send(new ProducerRecord<>(topic, "rice", null)).get();
            }

            server.runMaintenance();
            assertThat(values(server, "prices")).containsExactly("v17", "");
            server.runMaintenance();
            assertThat(values(server, "prices")).containsExactly("v17");
            assertThat(values(server, "patient")).containsExactly("old", "");
        }
    }

    @Test
    void clientsOutlastAnOutageWithTheirRecordsAndOffsets() throws Exception {
        try (TidemarkServer server = TidemarkServer.start();
                KafkaProducer<String, String> producer = producer(server);
                KafkaConsumer<String, String> consumer = consumer(server)) {
            producer.send(new ProducerRecord<>("orders", "before")).get();
            consumer.subscribe(List.of("orders"));
            assertThat(next(consumer)).containsExactly("before");
            consumer.commitSync();

            server.stop();
            server.stop();
            Future<RecordMetadata> during = producer.send(new ProducerRecord<>("orders", "during"));
            assertThatThrownBy(() -> read(server)).isInstanceOf(ConnectException.class);
            assertThatThrownBy(server::runMaintenance).hasMessageContaining("it is stopped");
            assertThat(during).isNotDone();
            server.restart();

            assertThat(during.get().offset()).isEqualTo(1);
            assertThat(next(consumer)).containsExactly("during");
            server.restart();
            assertThat(values(server, "orders")).containsExactly("before", "during");
            TopicPartition partition = new TopicPartition("orders", 0);
            assertThat(consumer.committed(Set.of(partition)))
                    .containsKey(partition)
                    .doesNotContainValue(null);
        }
    }

    @Test
    void restartFailsWhileAPortIsTakenAndAfterClose() throws Exception {
        TidemarkServer server = TidemarkServer.start();
        try (server) {
            send(server, "apples");
            server.stop();
            try (ServerSocket other = new ServerSocket(server.url().getPort(), 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(server::restart).hasMessageContaining("port " + other.getLocalPort() + " is in use");
            }
            server.restart();
            assertThat(read(server)).contains("apples");
        }

        assertThatThrownBy(server::restart).hasMessageContaining("call stop() instead");
    }

    @Test
    void coordinatorHasNoWaitForMoreMembers() throws Exception {
        try (TidemarkServer server = TidemarkServer.start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrapServers()))) {
            ConfigResource broker = new ConfigResource(
                    ConfigResource.Type.BROKER,
                    admin.describeCluster().controller().get().idString());

            Config config = admin.describeConfigs(List.of(broker))
                    .all()
                    .get()
                    .values()
                    .iterator()
                    .next();

            assertThat(config.get("group.initial.rebalance.delay.ms").value()).isEqualTo("0");
        }
    }

    /** Compiles the Java block of docs/kafka-clients.md, and calls its method. */
    private static void startAtTime(Path directory, Consumer<?, ?> consumer, String topic, Instant start)
            throws Exception {
        Matcher code = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/kafka-clients.md")));
        assertThat(code.find()).isTrue();
        Path source = Files.writeString(directory.resolve("StartAtTime.java"), code.group(1));
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString());
        assertThat(status).isZero();

        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, Consumer.class.getClassLoader())) {
            Method assign = loader.loadClass("StartAtTime")
                    .getDeclaredMethod("assign", Consumer.class, String.class, Instant.class);
            assign.setAccessible(true);
            assign.invoke(null, consumer, topic, start);
        }
    }

    private static KafkaProducer<String, String> producer(TidemarkServer server) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", server.bootstrapServers(), "linger.ms", 0),
                new StringSerializer(),
                new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(TidemarkServer server) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers", server.bootstrapServers(), "group.id", "billing", "auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static List<String> next(KafkaConsumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        ConditionWaiter.until(() -> consumer.poll(Duration.ofMillis(100)), records -> !records.isEmpty())
                .forEach(record -> values.add(record.value()));
        return values;
    }

    private static List<String> values(TidemarkServer server, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", server.bootstrapServers(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> values.add(Objects.toString(record.value(), "")));
            }
        }
        return values;
    }

    /** Leaves out the threads that the JDK and Netty start once for the whole JVM. */
    private static List<String> threadsOf(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> group.equals(thread.getThreadGroup()))
                .map(Thread::getName)
                .filter(name -> !name.matches("(CompletableFutureDelay|ForkJoinPool\\.common|globalEventExecutor).*"))
                .toList();
    }

    private static void send(TidemarkServer server, String value) throws Exception {
        try (KafkaProducer<String, String> producer = producer(server)) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    private static String read(TidemarkServer server) throws Exception {
        HttpURLConnection connection = (HttpURLConnection) server.url()
                .resolve("/v3/clusters/local/topics/orders/partitions/0/records?offset=0")
                .toURL()
                .openConnection();
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            connection.disconnect();
        }
    }
}
