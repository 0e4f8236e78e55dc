package org.apache.kafka.common.test.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.ResultOrError;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.kafka.TestServer;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/**
 * Starts a Tidemark server for each of Kafka's own tests. Shadows Kafka's class of the same name on the class path, so
 * that the unchanged tests use Tidemark instead of brokers.
 */
public final class RaftClusterInvocationContext implements TestTemplateInvocationContext {
    static {
        // Start the permanent timeout thread of CompletableFuture now. If it started during a test, Kafka would report
        // a thread leak.
        var _ = new CompletableFuture<>().orTimeout(1, TimeUnit.MILLISECONDS);
    }

    private static final Duration MAX_THREAD_END = Duration.ofSeconds(10);

    private final String name;
    private final SingleServerCluster cluster;

    /** Has the signature that Kafka's test extension calls. Ignores {@code isCombined}. */
    public RaftClusterInvocationContext(String name, ClusterConfig config, boolean isCombined) {
        this.name = name;
        this.cluster = new SingleServerCluster(config);
    }

    @Override
    public String getDisplayName(int invocation) {
        return name + " [" + invocation + "] " + String.join(",", cluster.config.displayTags());
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        return List.of(
                (BeforeEachCallback) _ -> cluster.start(),
                (AfterTestExecutionCallback) _ -> cluster.stop(),
                new ClusterInstanceParameterResolver(cluster));
    }

    /** One Tidemark server. It has no broker objects, so tests that look into brokers do not work. */
    private static final class SingleServerCluster implements ClusterInstance {
        private final ClusterConfig config;

        /** All threads of the server. A new thread belongs to the group of the thread that creates it. */
        private final ThreadGroup threads = new ThreadGroup("server");

        private Optional<TestServer> server = Optional.empty();
        private boolean isStopped;

        SingleServerCluster(ClusterConfig config) {
            this.config = config;
        }

        @Override
        public void start() {
            Map<String, String> configs = new HashMap<>(config.serverProperties());
            // Shorten the initial rebalance delay to save time. 200 ms are enough for members that start together.
            configs.replace("group.initial.rebalance.delay.ms", "1000", "200");
            server = Optional.of(
                    CompletableFuture.supplyAsync(() -> TestServer.withBrokerConfigs(configs), this::runInGroup)
                            .join());
        }

        @Override
        public void stop() {
            if (!isStopped) {
                CompletableFuture.runAsync(() -> server.ifPresent(TestServer::close), this::runInGroup)
                        .join();
            }
            isStopped = true;
            awaitThreads();
        }

        /** Waits until all threads of the server have ended, so that Kafka's tests report no thread leak. */
        private void awaitThreads() {
            Thread[] running = new Thread[threads.activeCount()];
            int count = threads.enumerate(running);
            try {
                for (int i = 0; i < count; i++) {
                    running[i].join(MAX_THREAD_END.toMillis());
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        private void runInGroup(Runnable task) {
            new Thread(threads, task).start();
        }

        @Override
        public boolean started() {
            return server.isPresent();
        }

        @Override
        public boolean stopped() {
            return isStopped;
        }

        @Override
        public String bootstrapServers() {
            return server.orElseThrow().bootstrapServers();
        }

        @Override
        public <K, V> Consumer<K, V> consumer(Map<String, Object> configs) {
            Map<String, Object> all = new HashMap<>(configs);
            all.putIfAbsent("key.deserializer", ByteArrayDeserializer.class.getName());
            all.putIfAbsent("value.deserializer", ByteArrayDeserializer.class.getName());
            all.putIfAbsent("auto.offset.reset", "earliest");
            all.putIfAbsent("group.id", "group_" + UUID.randomUUID());
            all.putIfAbsent("bootstrap.servers", bootstrapServers());
            return new KafkaConsumer<>(all);
        }

        /** Tidemark has some settings of a broker only for each group. So the consumer's group gets them, unless it has its own. */
        @Override
        public <K, V> ShareConsumer<K, V> shareConsumer(
                Map<String, Object> configs, Deserializer<K> keys, Deserializer<V> values) {
            List<TopicConfigChange> defaults = Stream.of("share.record.lock.duration.ms", "share.delivery.count.limit")
                    .flatMap(name -> Stream.ofNullable(config.serverProperties().get("group." + name))
                            .map(value -> TopicConfigChange.set(name, value)))
                    .toList();
            assertThat(server.orElseThrow()
                            .process()
                            .groups()
                            .change(
                                    new GroupId(String.valueOf(configs.get("group.id"))),
                                    group -> group.config()
                                            .altered(group.config().notSetAmong(defaults))
                                            .map(group::withConfig)))
                    .isInstanceOf(ResultOrError.Success.class);
            return ClusterInstance.super.shareConsumer(configs, keys, values);
        }

        /** Creates a topic. For {@code __consumer_offsets}, waits until the server has created and loaded it. */
        @Override
        public void createTopic(String name, int partitions, short replicas) throws InterruptedException {
            if (name.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                awaitCoordinators();
            } else {
                ClusterInstance.super.createTopic(name, partitions, replicas);
            }
        }

        /**
         * Waits until the group coordinator has loaded {@code __consumer_offsets}.
         *
         * <p>The admin client retries a request about a group until the group's partition of that topic is loaded. So
         * this method waits by describing 50 made-up groups, which are spread over many partitions.
         */
        private void awaitCoordinators() throws InterruptedException {
            List<String> groups =
                    IntStream.range(0, 50).mapToObj(number -> "group-" + number).toList();
            try (Admin admin = admin()) {
                for (KafkaFuture<?> group :
                        admin.describeConsumerGroups(groups).describedGroups().values()) {
                    assertThatThrownBy(group::get).hasCauseInstanceOf(GroupIdNotFoundException.class);
                }
            }
        }

        @Override
        public String clusterId() {
            return TestServer.CLUSTER_ID;
        }

        @Override
        public ClusterConfig config() {
            return config;
        }

        @Override
        public Type type() {
            return Type.KRAFT;
        }

        @Override
        public Set<GroupProtocol> supportedGroupProtocols() {
            return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
        }

        @Override
        public ListenerName clientListener() {
            return config.brokerListenerName();
        }

        @Override
        public Map<Integer, KafkaBroker> brokers() {
            return Map.of();
        }

        @Override
        public Map<Integer, ControllerServer> controllers() {
            return Map.of();
        }

        @Override
        public Set<Integer> brokerIds() {
            return Set.of(1);
        }

        @Override
        public Set<Integer> controllerIds() {
            return Set.of();
        }

        @Override
        public Optional<FaultHandlerException> firstFatalException() {
            return Optional.empty();
        }

        @Override
        public Optional<FaultHandlerException> firstNonFatalException() {
            return Optional.empty();
        }

        @Override
        public void waitForReadyBrokers() {
            // No-op: starting the server already waits until it is ready.
        }

        @Override
        public ListenerName controllerListenerName() {
            throw noBroker();
        }

        @Override
        public String bootstrapControllers() {
            throw noBroker();
        }

        /** Stops the Tidemark server. Ignores the broker id, because this test cluster has only one server. */
        @Override
        public void shutdownBroker(int brokerId) {
            stop();
        }

        @Override
        public void startBroker(int brokerId) {
            throw noBroker();
        }

        @Override
        public void restartBrokersWithSwappedClientListenerPorts(int first, int second) {
            throw noBroker();
        }

        @Override
        public void restartBroker(int brokerId, Map<String, Object> configs) {
            throw noBroker();
        }

        /** The server has no TLS, so clients need no further settings. */
        @Override
        public Map<String, Object> setClientSslConfig(Map<String, Object> configs) {
            return configs;
        }

        private static UnsupportedOperationException noBroker() {
            return new UnsupportedOperationException("There are no brokers and controllers.");
        }
    }
}
