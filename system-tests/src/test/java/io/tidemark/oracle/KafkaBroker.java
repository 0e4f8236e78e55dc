package io.tidemark.oracle;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;
import org.apache.kafka.common.utils.internals.Exit;
import org.jspecify.annotations.Nullable;

/**
 * Real Kafka 4.4 broker that all tests in this JVM share. It starts when a test first needs it, and stops with the
 * JVM.
 */
public final class KafkaBroker {
    private static final Map<String, String> CONFIGS = Map.ofEntries(
            Map.entry("auto.create.topics.enable", "false"),
            // On a busy machine, the heartbeats of the broker can be late. With the default timeout, the controller
            // would then fence the broker, and tests would fail.
            Map.entry("broker.session.timeout.ms", "600000"),
            Map.entry("initial.broker.registration.timeout.ms", "600000"),
            Map.entry("controlled.shutdown.enable", "false"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("log.cleaner.dedupe.buffer.size", "2097152"),
            Map.entry("log.index.size.max.bytes", "1048576"),
            // The broker looks for segments to compact every 100 ms, so that tests do not wait long for a compaction.
            Map.entry("log.cleaner.backoff.ms", "100"),
            // The broker checks retention only once a day, so never during a test. Tests call deleteOldSegments
            // instead. By default, its first check would come 30 seconds after its start.
            Map.entry("log.initial.task.delay.ms", "86400000"),
            Map.entry("log.retention.check.interval.ms", "86400000"),
            Map.entry("num.io.threads", "2"),
            Map.entry("num.network.threads", "1"),
            Map.entry("offsets.topic.num.partitions", "1"),
            Map.entry("offsets.topic.replication.factor", "1"),
            Map.entry("share.coordinator.state.topic.min.isr", "1"),
            Map.entry("share.coordinator.state.topic.num.partitions", "1"),
            Map.entry("share.coordinator.state.topic.replication.factor", "1"),
            Map.entry("transaction.state.log.min.isr", "1"),
            Map.entry("transaction.state.log.num.partitions", "1"),
            Map.entry("transaction.state.log.replication.factor", "1"));

    private final KafkaClusterTestKit cluster;

    private KafkaBroker(KafkaClusterTestKit cluster) {
        this.cluster = cluster;
    }

    /** Returns the broker. The first call also starts it. */
    public static KafkaBroker running() {
        return SharedBroker.RUNNING;
    }

    /** Starts a further broker, which has ACLs, logins with PLAIN, and creates topics on demand. The caller stops it. */
    public static KafkaBroker startWithLogins(
            String superUser, Collection<String> users, UnaryOperator<String> passwords) {
        String accounts = Stream.concat(Stream.of(superUser), users.stream())
                .map(user -> "user_" + user + "=\"" + passwords.apply(user) + "\"")
                .collect(Collectors.joining(" "));
        Map<String, String> configs = new HashMap<>(CONFIGS);
        configs.putAll(Map.of(
                "auto.create.topics.enable", "true",
                "listener.security.protocol.map", "EXTERNAL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.external.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\" %s;"
                                .formatted(superUser, passwords.apply(superUser), accounts),
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                // The broker does not log in at its controller.
                "super.users", "User:ANONYMOUS;User:" + superUser));
        return start(configs);
    }

    /** Stops a broker from {@link #startWithLogins}. */
    public void stop() {
        close(cluster);
    }

    public String bootstrapServers() {
        return cluster.bootstrapServers();
    }

    /** Opens a new connection to the broker. */
    KafkaConnection connect() {
        return KafkaConnection.to(bootstrapServers());
    }

    /**
     * Returns the offset up to which the broker has compacted partition 0 of a topic. Returns 0 if it has compacted
     * nothing yet.
     */
    long cleanedTo(String topic) {
        try (Stream<String> lines = Files.lines(logDirectory().resolve("cleaner-offset-checkpoint"))) {
            return lines.map(line -> line.split(" "))
                    .filter(words -> words.length == 3 && words[0].equals(topic) && words[1].equals("0"))
                    .mapToLong(words -> Long.parseLong(words[2]))
                    .findFirst()
                    .orElse(0);
        } catch (IOException | UncheckedIOException absentYet) {
            return 0;
        }
    }

    /**
     * Deletes old segments of partition 0 now, according to the retention configs of the topic. Without this call, the
     * broker would delete them only at its daily check.
     */
    void deleteOldSegments(String topic) {
        try {
            cluster.brokers()
                    .values()
                    .iterator()
                    .next()
                    .logManager()
                    .getLog(new TopicPartition(topic, 0), false)
                    .get()
                    .deleteOldSegments();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Returns the broker's file for partition 0 of a topic. This is only the first segment, which starts at offset 0.
     */
    Path segmentOf(String topic) {
        return logDirectory().resolve(topic + "-0").resolve("00000000000000000000.log");
    }

    private Path logDirectory() {
        return cluster.nodes().brokerNodes().values().stream()
                .flatMap(node -> node.logDataDirectories().stream())
                .map(Path::of)
                .findFirst()
                .orElseThrow();
    }

    private static KafkaBroker startShared() {
        KafkaBroker broker = start(CONFIGS);
        Runtime.getRuntime().addShutdownHook(new Thread(broker::stop, "kafka-broker-close"));
        return broker;
    }

    private static KafkaBroker start(Map<String, String> configs) {
        neverEndTheTests();
        try {
            KafkaClusterTestKit.Builder builder = new KafkaClusterTestKit.Builder(new TestKitNodes.Builder()
                    .setCombined(true)
                    .setNumBrokerNodes(1)
                    .setNumControllerNodes(1)
                    .build());
            configs.forEach(builder::setConfigProp);
            KafkaClusterTestKit cluster = builder.build();
            formatSilently(cluster);
            cluster.startup();
            cluster.waitForReadyBrokers();
            return new KafkaBroker(cluster);
        } catch (Exception cannotStart) {
            throw new IllegalStateException("the Kafka broker does not start", cannotStart);
        }
    }

    /**
     * Prevents the broker from ending the JVM of the tests. After the last test, Kafka deletes the data directory of
     * the broker while the broker still runs. A broker without data directory normally ends its JVM.
     */
    private static void neverEndTheTests() {
        Exit.setHaltProcedure(KafkaBroker::refuseToEnd);
        Exit.setExitProcedure(KafkaBroker::refuseToEnd);
    }

    private static void refuseToEnd(int status, @Nullable String message) {
        throw new IllegalStateException("the broker wants to end the process, status " + status + ": " + message);
    }

    /** Prepares the data directory of the broker. Hides the messages that Kafka prints to standard output meanwhile. */
    private static void formatSilently(KafkaClusterTestKit cluster) throws Exception {
        PrintStream out = System.out;
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try {
            cluster.format();
        } finally {
            System.setOut(out);
        }
    }

    private static void close(KafkaClusterTestKit cluster) {
        try {
            cluster.close();
        } catch (Exception leftBehind) {
            throw new IllegalStateException("the Kafka broker does not stop", leftBehind);
        }
    }

    private static final class SharedBroker {
        private static final KafkaBroker RUNNING = startShared();
    }
}
