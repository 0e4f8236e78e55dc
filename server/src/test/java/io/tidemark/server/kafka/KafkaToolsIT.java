package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.internals.Exit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of Kafka's distribution. Each one works, or prints why it does not. */
@Exhaustive
final class KafkaToolsIT {
    private static final String TOOLS = "org.apache.kafka.tools.";

    @TempDir
    static Path files;

    private static TestServer server;

    /** Ends a command that wants to end the process. */
    private static final class Exited extends Error {
        private static final long serialVersionUID = 1L;
    }

    @BeforeAll
    static void start() throws Exception {
        // Between them, the short and the thorough run cover a list of brokers without and with the bootstrap address.
        server = Boolean.getBoolean("tidemark.thorough") ? TestServer.withBootstrapAddress() : new TestServer();
        try (Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of())) {
            admin.createTopics(List.of(
                            new NewTopic("orders", 1, (short) 1),
                            new NewTopic("safe", 1, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("orders", "first")).get();
            admin.alterConsumerGroupOffsets("shop", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        Files.writeString(
                files.resolve("move.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1]}]}");
        Files.writeString(files.resolve("topics.json"), "{\"version\":1,\"topics\":[{\"topic\":\"orders\"}]}");
        Files.writeString(
                files.resolve("delete.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":0}]}");
        Files.writeString(files.resolve("empty.properties"), "");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** In the arguments, {@code @} is the option with the server's address. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AclCommand | @ --list | ACLs are not enabled on this server
            AclCommand | @ --add --allow-principal User:ann --operation Read --topic orders | ACLs are not enabled on this server
            AclCommand | @ --remove --force --topic orders | ACLs are not enabled on this server
            BrokerApiVersionsCommand | @ | DescribeQuorum(55): 0 to
            ClientMetricsCommand | @ --list |
            ClientMetricsCommand | @ --alter --name m --interval 1000 | Only topic and group configs can be changed
            ClusterTool | cluster-id @ | Cluster ID: test
            ClusterTool | list-endpoints @ | 127.0.0.1
            ClusterTool | unregister @ --id 1 | does not support
            ConfigCommand | @ --describe --topic safe | min.insync.replicas=2
            ConfigCommand | @ --describe --entity-type topics | configs for topic orders
            ConfigCommand | @ --alter --topic orders --add-config segment.ms=7000 | Completed updating
            ConfigCommand | @ --describe --all --entity-type brokers | delete.topic.enable=true
            ConfigCommand | @ --describe --broker-defaults | Default configs for brokers
            ConfigCommand | @ --alter --broker 1 --add-config log.retention.ms=1 | Server options are set at startup
            ConfigCommand | @ --describe --broker-logger 1 | There are no configs for BROKER_LOGGER
            ConfigCommand | @ --describe --all --group shop | consumer.session.timeout.ms=45000
            ConfigCommand | @ --alter --group tuned --add-config share.isolation.level=read_committed | Completed updating
            ConfigCommand | @ --describe --entity-type groups | share.isolation.level=read_committed
            ConfigCommand | @ --alter --group tuned --delete-config share.isolation.level | Completed updating
            ConfigCommand | @ --describe --entity-type users |
            ConfigCommand | @ --describe --entity-type clients |
            ConfigCommand | @ --describe --entity-type ips |
            ConfigCommand | @ --alter --client app --add-config producer_byte_rate=1 | Completed updating
            ConfigCommand | @ --describe --entity-type clients | client-id 'app' are producer_byte_rate=1.0
            ConfigCommand | @ --alter --user-defaults --add-config request_percentage=5 | does not support the quota request_percentage
            ConfigCommand | @ --alter --client app --delete-config producer_byte_rate | Completed updating
            ConfigCommand | @ --alter --user ann --add-config SCRAM-SHA-256=[password=secret] | does not support
            ConsumerPerformance | @ --topic orders --num-records 1 | MB.sec
            DelegationTokenCommand | @ --describe --command-config FILES/empty.properties | does not support
            DeleteRecordsCommand | @ --offset-json-file FILES/delete.json | low_watermark: 0
            FeatureCommand | @ describe | transaction.version
            FeatureCommand | @ describe | FinalizedVersionLevel: 4.4-IV2
            FeatureCommand | @ upgrade --feature share.version=1 | does not support
            GetOffsetShell | @ --topic orders | orders:0:1
            GroupsCommand | @ --list | shop
            LeaderElectionCommand | @ --election-type preferred --topic orders --partition 0 | Valid replica already elected
            LeaderElectionCommand | @ --election-type unclean --all-topic-partitions |
            LogDirsCommand | @ --describe | orders-0
            MetadataQuorumCommand | @ describe --status | LeaderId:
            MetadataQuorumCommand | @ describe --replication --human-readable | Leader
            MetadataQuorumCommand | @ remove-controller -i 1 -d AAAAAAAAAAAAAAAAAAAAAQ | does not support
            ProducerPerformance | @ --topic load --num-records 3 --record-size 1 --throughput -1 | 3 records sent
            StreamsResetter | @ --application-id app --input-topics orders --dry-run | Topic: orders Partition: 0 Offset: 0
            TopicCommand | @ --describe --topic safe | ReplicationFactor: 3
            TopicCommand | @ --describe --under-min-isr-partitions |
            TopicCommand | @ --describe --under-replicated-partitions |
            TopicCommand | @ --describe --unavailable-partitions |
            TransactionsCommand | @ list | TransactionalId
            TransactionsCommand | @ find-hanging --broker-id 1 | ProducerId
            TransactionsCommand | @ describe-producers --topic orders --partition 0 | ProducerId
            consumer.ConsoleConsumer | @ --topic orders --partition 0 --offset 0 --max-messages 1 | first
            consumer.group.ConsumerGroupCommand | @ --describe --group shop | orders
            consumer.group.ConsumerGroupCommand | @ --reset-offsets --group shop --all-topics --to-earliest --execute | orders
            consumer.group.ShareGroupCommand | @ --list |
            consumer.group.ShareGroupCommand | @ --describe --group shop | Group shop is not a share group
            reassign.ReassignPartitionsCommand | @ --list | No partition reassignments found
            reassign.ReassignPartitionsCommand | @ --generate --topics-to-move-json-file FILES/topics.json --broker-list 1 | Proposed partition
            reassign.ReassignPartitionsCommand | @ --execute --reassignment-json-file FILES/move.json | Successfully started
            reassign.ReassignPartitionsCommand | @ --verify --reassignment-json-file FILES/move.json | Clearing topic-level throttles
            reassign.ReassignPartitionsCommand | @ --cancel --reassignment-json-file FILES/move.json | None of the specified
            streams.StreamsGroupCommand | @ --list |
            """)
    void commandPrintsItsResultOrAClearRefusal(String tool, String arguments, @Nullable String expected)
            throws Exception {
        String printed = run(tool, arguments);

        if (expected == null) {
            assertThat(printed).isBlank();
        } else {
            assertThat(printed).contains(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            consumer.ConsoleShareConsumer | --max-messages 3 | Processed a total of 3 messages
            ShareConsumerPerformance | --num-records 3 --threads 2 --timeout 120000 | ', 3, '
            """)
    void shareConsumerToolReadsAndAcceptsAllRecords(String tool, String arguments, String expected) throws Exception {
        try (TestServer own = TestServer.withBrokerConfigs(Map.of())) {
            String address = "--bootstrap-server " + own.bootstrapServers();
            printedBy("ProducerPerformance", address + " --topic jobs --num-records 3 --record-size 9 --throughput -1");
            printedBy(
                    "ConfigCommand",
                    address + " --alter --group packers --add-config share.auto.offset.reset=earliest");

            assertThat(printedBy(tool, address + " --topic jobs --group packers " + arguments))
                    .contains(expected);

            assertThat(printedBy("consumer.group.ShareGroupCommand", address + " --describe --group packers"))
                    .containsPattern("jobs +0 +3 +0");
        }
    }

    @Test
    void abortEndsTheTransactionInAllItsPartitions() throws Exception {
        try (Admin admin = server.admin();
                KafkaProducer<String, String> producer =
                        server.producer(Map.of("transactional.id", "stuck", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("left", "value")).get();
            producer.send(new ProducerRecord<>("right", "value")).get();

            assertThat(run("TransactionsCommand", "@ abort --topic left --partition 0 --start-offset 0"))
                    .isBlank();

            TopicPartition other = new TopicPartition("right", 0);
            assertThat(admin.describeProducers(List.of(other))
                            .partitionResult(other)
                            .get()
                            .activeProducers())
                    .singleElement()
                    .satisfies(state ->
                            assertThat(state.currentTransactionStartOffset()).isEmpty());
            assertThatThrownBy(producer::commitTransaction).hasMessageContaining("fences the current one");
        }
    }

    private static String run(String tool, String arguments) throws ReflectiveOperationException {
        return printedBy(
                tool,
                arguments
                        .replace("@", "--bootstrap-server " + server.bootstrapServers())
                        .replace("FILES", files.toString()));
    }

    /** Runs a command, and returns what it prints. */
    static String printedBy(String tool, String arguments) throws ReflectiveOperationException {
        String[] words = arguments.split(" ", -1);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        PrintStream err = System.err;

        Exit.setShutdownHookAdder((_, _) -> {});
        PrintStream both = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Exit.setExitProcedure((_, _) -> {
            // Some commands catch the error and print it.
            both.close();
            throw new Exited();
        });
        System.setOut(both);
        System.setErr(both);
        try {
            Class<?> type = Class.forName(TOOLS + tool);
            invokeMain(type, words, both);
        } finally {
            System.setOut(out);
            System.setErr(err);
            Exit.resetShutdownHookAdder();
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    private static void invokeMain(Class<?> type, String[] words, PrintStream errors) {
        try {
            type.getMethod("main", String[].class).invoke(null, (Object) words);
        } catch (InvocationTargetException e) {
            if (!(e.getCause() instanceof Exited)) {
                // Java prints an exception that ends the main method.
                errors.println(e.getCause());
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " has no main method", e);
        }
    }
}
