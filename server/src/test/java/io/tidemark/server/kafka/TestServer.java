package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.server.FreePort;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.quota.ClientQuotas;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Tidemark server with in-memory stores for tests. Also creates Kafka clients that connect to it. */
public final class TestServer implements AutoCloseable {
    public static final String CLUSTER_ID = "test";

    private static final long CACHE_BYTES = 1 << 20;

    /** With Kafka's defaults, a new member of a group would wait three to five seconds for its partitions. */
    private static final BrokerSettings SETTINGS = new BrokerSettings(
            true,
            Duration.ofMinutes(15),
            Map.of("group.initial.rebalance.delay.ms", "0", "group.consumer.assignment.interval.ms", "0"),
            true,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final BrokerSettings settings;
    private final Duration commitInterval;
    private TopicDefaults topicDefaults = TopicDefaults.STANDARD;
    private KafkaServer server;

    TestServer() {
        this(NetworkLimits.DEFAULT);
    }

    TestServer(NetworkLimits limits) {
        this(limits, StoreInterceptor.NONE);
    }

    public TestServer(BrokerSettings settings) {
        this(settings, NetworkLimits.DEFAULT, StoreInterceptor.NONE);
    }

    /**
     * Starts a server with the given Kafka broker configs, and ignores unsupported configs. Group heartbeat intervals
     * are short by default, so that rebalances in tests are fast.
     */
    public static TestServer withBrokerConfigs(Map<String, String> configs) {
        Map<String, String> groups = new HashMap<>(
                Map.of("group.initial.rebalance.delay.ms", "0", "group.streams.initial.rebalance.delay.ms", "0"));
        for (String prefix : List.of("group.consumer.", "group.share.", "group.streams.")) {
            groups.put(prefix + "min.heartbeat.interval.ms", "500");
            groups.put(prefix + "heartbeat.interval.ms", "500");
            groups.put(prefix + "assignment.interval.ms", "0");
        }
        configs.forEach((name, value) -> {
            if (name.startsWith("group.") || name.startsWith("offsets.")) {
                groups.put(name, value);
            }
        });
        long maxTimeoutMs = Long.parseLong(configs.getOrDefault("transaction.max.timeout.ms", "900000"));
        boolean createsTopics = Boolean.parseBoolean(configs.getOrDefault("auto.create.topics.enable", "true"));
        return withBrokerDefaults(new BrokerSettings(
                createsTopics,
                Duration.ofMillis(maxTimeoutMs),
                groups,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    }

    /** Starts a server as {@code --default-retention 7d} does, for a comparison with a broker. */
    static TestServer withBrokerDefaults() {
        return withBrokerDefaults(SETTINGS);
    }

    private static TestServer withBrokerDefaults(BrokerSettings settings) {
        return new TestServer(settings, TopicDefaults.KAFKA);
    }

    private TestServer(BrokerSettings settings, TopicDefaults topicDefaults) {
        this.commitInterval = Duration.ZERO;
        this.settings = settings;
        this.topicDefaults = topicDefaults;
        this.server = start(0, process(), settings, NetworkLimits.DEFAULT);
    }

    /** Starts a server that also lists itself under a bootstrap address. */
    static TestServer withBootstrapAddress() throws IOException {
        int port = FreePort.find();
        return new TestServer(port, settingsWithBootstrapPort(port));
    }

    static BrokerSettings settingsWithBootstrapPort(int port) {
        BrokerSettings shared = MultiServerGroupsIT.SHARED;
        return new BrokerSettings(
                true,
                shared.maxTransactionTimeout(),
                shared.groups(),
                false,
                shared.advertised(),
                Optional.of(InetSocketAddress.createUnresolved("localhost", port)),
                Optional.empty());
    }

    private TestServer(int port, BrokerSettings settings) {
        this.commitInterval = Duration.ZERO;
        this.settings = settings;
        this.server = start(port, process(), settings, NetworkLimits.DEFAULT);
    }

    /** @param interceptor receives all calls of the server to its stores */
    TestServer(NetworkLimits limits, StoreInterceptor interceptor) {
        this(SETTINGS, limits, interceptor);
    }

    TestServer(BrokerSettings settings, NetworkLimits limits, StoreInterceptor interceptor) {
        this(settings, limits, interceptor, Duration.ZERO);
    }

    TestServer(StoreInterceptor interceptor, Duration commitInterval) {
        this(SETTINGS, NetworkLimits.DEFAULT, interceptor, commitInterval);
    }

    /** @param clock the clock of the log; the timers of the server use real time */
    TestServer(Clock clock, StoreInterceptor interceptor) {
        this.commitInterval = Duration.ZERO;
        this.settings = SETTINGS;
        this.server = start(0, process(interceptor, clock), settings, NetworkLimits.DEFAULT);
    }

    private TestServer(
            BrokerSettings settings, NetworkLimits limits, StoreInterceptor interceptor, Duration commitInterval) {
        this.commitInterval = commitInterval;
        this.settings = settings;
        this.server = start(0, process(interceptor), settings, limits);
    }

    private static KafkaServer start(int port, TestProcess process, BrokerSettings settings, NetworkLimits limits) {
        try {
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            return KafkaServer.start(
                    address,
                    process.services(),
                    CLUSTER_ID,
                    settings,
                    limits,
                    Optional.empty(),
                    SystemEnvironment.create());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts another server that shares the store and the groups. */
    KafkaServer another() {
        return another(settings, StoreInterceptor.NONE);
    }

    /** Starts another server on the same store. Its store calls go through the interceptor. */
    KafkaServer another(BrokerSettings others, StoreInterceptor interceptor) {
        return start(0, process(interceptor), others, NetworkLimits.DEFAULT);
    }

    KafkaServer anotherAt(int port, BrokerSettings others) {
        return start(port, process(), others, NetworkLimits.DEFAULT);
    }

    /** Stops the server, and starts it again with the same port and store. */
    void restart() {
        restart(() -> {});
    }

    /** Starts a server at this port, and then stops the old one. The settings must let servers share the store. */
    void replace(int port) {
        KafkaServer next = anotherAt(port, settings);
        server.close();
        server = next;
    }

    /** Returns how many bytes a queue or pool of the server holds. */
    long usedBytes(String pool) {
        return server.memory().stream()
                .filter(budget -> budget.name().equals(pool))
                .findFirst()
                .orElseThrow()
                .usedBytes();
    }

    /** Restarts the server, and runs an action while it is stopped. */
    void restart(Runnable whileStopped) {
        int port = port();
        server.close();
        whileStopped.run();
        server = start(port, process(), settings, NetworkLimits.DEFAULT);
    }

    /** Restarts the server with other limits. */
    void restart(NetworkLimits limits) {
        int port = port();
        server.close();
        server = start(port, process(), settings, limits);
    }

    /** Simulates another Tidemark process, with the same store but its own caches. */
    public TestProcess process() {
        return process(StoreInterceptor.NONE);
    }

    ItemStore items() {
        return store.items();
    }

    AccessStore access() {
        return new AccessStore(store.items());
    }

    /** Simulates a process whose clock is wrong by this time. */
    TestProcess process(Duration clockError) {
        return process(StoreInterceptor.NONE, Clock.offset(Clock.systemUTC(), clockError));
    }

    /** Returns how many records were written to {@code __consumer_offsets}. */
    long recordsOfGroups() {
        List<TopicPartition> partitions = IntStream.range(0, 8)
                .mapToObj(partition -> new TopicPartition(new TopicName("__consumer_offsets"), partition))
                .toList();
        return process().status(partitions).stream()
                .mapToLong(status -> ((ResultOrError.Success<PartitionOffsetsAndSize>) status)
                        .value()
                        .offsets()
                        .highWatermark())
                .sum();
    }

    TestProcess process(StoreInterceptor interceptor) {
        return process(interceptor, Clock.systemUTC());
    }

    private TestProcess process(StoreInterceptor interceptor, Clock clock) {
        RuntimeEnvironment environment = new RuntimeEnvironment(
                clock, new SecureRandom(), pause -> LockSupport.parkNanos(pause.toNanos()), threads);
        return new TestProcess(
                new InterceptedObjectStore(store.objects(), interceptor),
                new InterceptedItemStore(store.items(), interceptor),
                environment,
                new TidemarkSettings(
                                MaintenanceSettings.USUAL,
                                settings.maxTransactionTimeout(),
                                CACHE_BYTES,
                                /* sealsInBackground= */ true)
                        .withCommitInterval(commitInterval)
                        .withTopicDefaults(topicDefaults));
    }

    public String bootstrapServers() {
        return server.bootstrapServers();
    }

    ClientQuotas quotas() {
        return server.quotas();
    }

    long earlyRequests(EarlyFlushCause cause) {
        return server.earlyRequests(cause);
    }

    int port() {
        return port(server);
    }

    static int port(KafkaServer running) {
        return URI.create("kafka://" + running.bootstrapServers()).getPort();
    }

    Admin admin() {
        return Admin.create(config(Map.of()));
    }

    KafkaProducer<String, String> producer(Map<String, Object> configs) {
        return new KafkaProducer<>(config(configs), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> configs) {
        return new KafkaConsumer<>(config(configs), new StringDeserializer(), new StringDeserializer());
    }

    private Properties config(Map<String, Object> configs) {
        Properties all = new Properties();
        all.put("bootstrap.servers", bootstrapServers());
        all.putAll(configs);
        return all;
    }

    @Override
    public void close() {
        server.close();
        threads.shutdown();
        try {
            assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        store.close();
    }
}
