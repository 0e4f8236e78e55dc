package io.tidemark.server.kafka;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.TidemarkServices;
import io.tidemark.cluster.ServerRegistry;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.produce.AvoidableWrites;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.pacing.EarlyFlushCause;
import io.tidemark.server.access.AccessRules;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.cost.CostRoute;
import io.tidemark.server.cost.EarlyClients;
import io.tidemark.server.kafka.admin.ApiVersionsApi;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.group.EmbeddedGroupCoordinator;
import io.tidemark.server.kafka.group.GroupBudgets;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.kafka.network.NetworkThread;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import io.tidemark.server.kafka.network.SecureChannels;
import io.tidemark.server.kafka.network.TlsPort;
import io.tidemark.server.quota.ClientQuotas;
import io.tidemark.server.runtime.HealthLog;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.server.runtime.ServerPool;
import io.tidemark.server.runtime.ServerScheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Server for Kafka clients. Serves the log of a process. */
public final class KafkaServer implements CostRoute.Cluster, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaServer.class);
    private static final Logger HEALTH = LoggerFactory.getLogger(HealthLog.NAME);

    private static final int BROKER_ID = 1;

    /**
     * Maximum number of threads for requests that access stored data, except Produce. Produce requests can be slow, so
     * they have a separate pool of up to {@link #MAX_APPENDS} threads.
     */
    private static final int MAX_WORKERS = 64;

    private static final int MAX_APPENDS = 256;

    /** Size of the TCP accept backlog. If the backlog is full, new clients retry after a second. */
    private static final int MAX_UNACCEPTED = 1_024;

    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(200);
    private static final Duration MAX_STOP = Duration.ofSeconds(5);

    /** How long a server goes on after it has left the list. The others notice it and take over its groups meanwhile. */
    private static final Duration HANDOVER = Duration.ofSeconds(3);

    /**
     * A broker's default. Without it, the system holds megabytes of a throttled producer. Its timeout runs for those
     * requests, so it sends them again. It must be set before the first bytes, when the user is not known yet.
     */
    private static final int RECEIVE_BYTES_WITH_QUOTAS = 100 << 10;

    private final ServerEnvironment environment;
    private final ClusterMembership servers;
    private final ServerSocketChannel socket;
    private final Optional<TlsPort> tls;
    private final NetworkThread connections;
    private final ThreadPoolExecutor workers;
    private final ThreadPoolExecutor appenders;
    private final IntervalWriter writer;
    private final EarlyClients earlyClients;
    private final TrafficMetrics traffic;
    private final ClientQuotas quotas;
    private final ServerScheduler timer;
    private final EmbeddedGroupCoordinator groups;
    private final List<Thread> threads;
    private final MemoryBudget fetchMemory;
    private final GroupBudgets groupMemory;

    private KafkaServer(
            ServerSocketChannel socket,
            TidemarkServices services,
            ClusterMembership servers,
            BrokerSettings settings,
            NetworkLimits limits,
            Optional<TlsPort> tls,
            Optional<AccessRules> rules,
            ServerEnvironment environment) {
        this.environment = environment;
        this.socket = socket;
        this.fetchMemory =
                new MemoryBudget("kafka_fetched_records", limits.heap().fetchedRecordsBytes());
        this.groupMemory = new GroupBudgets(
                limits.heap().newBudget(ServerPool.COMMITTED_OFFSETS),
                limits.heap().newBudget(ServerPool.GROUP_MEMBERS));
        this.tls = tls;
        this.servers = servers;
        this.workers = new WorkerPool(MAX_WORKERS, environment.threads("kafka-worker"));
        this.appenders = new WorkerPool(MAX_APPENDS, environment.threads("kafka-append"));
        this.writer = services.log().intervalWriters().apply(environment.schedulerOn(appenders));
        this.earlyClients = new EarlyClients(environment.clock());
        this.traffic = new TrafficMetrics(environment.clock());
        this.quotas = new ClientQuotas(
                services.operations().quotas(),
                settings.isAlone(),
                limits.heap().bytes(ServerPool.QUOTA_COUNTERS),
                workers,
                environment);
        this.timer = environment.newScheduler("kafka-timer", 1);
        timer.repeat(Duration.ofMinutes(1), this::reportStretch);
        this.groups = new EmbeddedGroupCoordinator(
                services.log(),
                services.consumers().groups(),
                servers,
                settings,
                workers,
                timer,
                groupMemory,
                rules.map(AccessRules::plugin),
                environment);
        Executor budgeted = new CpuLimit(MAX_WORKERS / 4).on(workers);
        RequestHandlerRegistry served = new RequestHandlerRegistryFactory(
                        services.log(),
                        services.consumers(),
                        servers,
                        settings,
                        limits,
                        groups,
                        rules,
                        budgeted,
                        environment)
                .served(timer, writer, earlyClients, fetchMemory, groupMemory.members(), traffic, quotas);
        this.connections = new NetworkThread(
                served,
                limits,
                tls.map(port -> new SecureChannels(
                        port,
                        new ApiVersionsApi(served, servers.self().clusterId())::response,
                        environment.kafkaTime())),
                environment.kafkaTime());
        this.threads = List.of(
                environment.threads("kafka-network").newThread(connections),
                environment.threads("kafka-accept").newThread(this::accept));
    }

    /**
     * Opens the port and starts to serve.
     *
     * @param address where to listen; port 0 for any free port
     * @throws IOException if the port cannot be used
     */
    public static KafkaServer start(
            InetSocketAddress address,
            TidemarkServices services,
            String clusterId,
            BrokerSettings settings,
            ServerEnvironment environment)
            throws IOException {
        return start(address, services, clusterId, settings, Optional.empty(), environment);
    }

    /** Opens the port and starts to serve. With {@code security}, clients must use TLS and log in. */
    public static KafkaServer start(
            InetSocketAddress address,
            TidemarkServices services,
            String clusterId,
            BrokerSettings settings,
            Optional<Security> security,
            ServerEnvironment environment)
            throws IOException {
        NetworkLimits limits =
                NetworkLimits.of(ServerHeap.ofThisProcess(ServerHeap.Stores.DIRECTORY, security.isPresent()));
        return start(address, services, clusterId, settings, limits, security, environment);
    }

    /** Opens the port and starts to serve, within these limits. */
    public static KafkaServer start(
            InetSocketAddress asked,
            TidemarkServices services,
            String clusterId,
            BrokerSettings settings,
            NetworkLimits limits,
            Optional<Security> security,
            ServerEnvironment environment)
            throws IOException {
        Optional<TlsPort> tls = security.map(TlsPort::new);
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            socket.bind(asked, MAX_UNACCEPTED);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        ClusterMembership servers =
                servers((InetSocketAddress) socket.getLocalAddress(), services, clusterId, settings, tls, environment);
        tls.ifPresent(port -> port.trust().trust(servers::identities));
        security.ifPresent(
                secure -> servers.reportHealthOnlyIf(() -> !secure.certificate().hasExpired()));
        KafkaServer server = new KafkaServer(
                socket, services, servers, settings, limits, tls, security.map(Security::rules), environment);
        // Clients come as soon as the server is listed, so all slow work is done before.
        try {
            servers.join();
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        server.threads.forEach(Thread::start);
        return server;
    }

    private static ClusterMembership servers(
            InetSocketAddress local,
            TidemarkServices services,
            String clusterId,
            BrokerSettings settings,
            Optional<TlsPort> tls,
            ServerEnvironment environment) {
        String start = UUID.randomUUID().toString();
        if (settings.advertised().isEmpty()) {
            // Clients cannot connect to a wildcard address such as 0.0.0.0, so they get the loopback address instead.
            InetAddress host =
                    local.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : local.getAddress();
            Broker self = new Broker(clusterId, BROKER_ID, host.getHostAddress(), local.getPort(), settings.rack());
            return ClusterMembership.alone(self, start);
        }
        InetSocketAddress advertised = settings.advertised().get();
        int port = advertised.getPort() == 0 ? local.getPort() : advertised.getPort();
        Broker self = new Broker(clusterId, BROKER_ID, advertised.getHostString(), port, settings.rack());
        if (settings.isAlone()) {
            return ClusterMembership.alone(self, start);
        }
        ServerRegistry registry = tls.map(
                        secure -> services.operations().servers().withIdentity(secure.trust()::identity))
                .orElseGet(services.operations()::servers);
        return ClusterMembership.shared(
                registry, self, start, () -> KafkaPortHealthCheck.answers(local, tls), environment);
    }

    private void accept() {
        while (socket.isOpen()) {
            try {
                serve(socket.accept());
            } catch (ClosedChannelException e) {
                LOG.debug("no longer accepting Kafka connections: the server is shutting down", e);
            } catch (IOException e) {
                // Accepting can fail temporarily, for example while the process has too many open files.
                LOG.warn("cannot accept a Kafka connection", e);
                environment.sleep(ACCEPT_PAUSE);
            }
        }
    }

    private void serve(SocketChannel client) throws IOException {
        try {
            client.configureBlocking(false);
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (quotas.writes().hasQuotas()) {
                client.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BYTES_WITH_QUOTAS);
            }
            if (tls.isPresent()) {
                // Kafka's authenticator asks for this name on the network thread. The address remembers the answer.
                var _ = client.socket().getLocalAddress().getHostName();
            }
            connections.add(client);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** Returns the address for the client option {@code bootstrap.servers}. */
    @Override
    public String bootstrapServers() {
        return address(servers.self());
    }

    @Override
    public List<String> addresses() {
        return servers.all().stream().map(KafkaServer::address).toList();
    }

    public ClusterMembership membership() {
        return servers;
    }

    private static String address(Broker server) {
        return server.host() + ":" + server.port();
    }

    @Override
    public EarlyClients earlyClients() {
        return earlyClients;
    }

    /** Returns the counts of bytes. The HTTP port adds its own to them. */
    public TrafficMetrics traffic() {
        return traffic;
    }

    /** Returns the quotas. The HTTP port counts against them too. */
    public ClientQuotas quotas() {
        return quotas;
    }

    /** Returns the settings for a Kafka client inside this process. With TLS, it logs in as the super user. */
    public Map<String, Object> ownClientConfigs() {
        Map<String, Object> configs = new HashMap<>(Map.of("bootstrap.servers", bootstrapServers()));
        tls.ifPresent(port -> configs.putAll(port.trust().clientConfigs()));
        return configs;
    }

    /** Returns the memory of this port's queues and pools, for metrics. */
    public List<MemoryBudget> memory() {
        List<MemoryBudget> all = new ArrayList<>(connections.memory());
        all.add(fetchMemory);
        all.add(groupMemory.offsets());
        all.add(groupMemory.members());
        return all;
    }

    /** Returns how many Produce requests did not wait for the commit interval, because their client was prompt. */
    public long promptRequests() {
        return writer.promptRequests();
    }

    @Override
    public AvoidableWrites.Totals avoidableWrites() {
        return writer.avoidableWrites();
    }

    long earlyRequests(EarlyFlushCause cause) {
        return writer.earlyRequests(cause);
    }

    private void reportStretch() {
        if (writer.stretch() > 1) {
            // An alarm of the Terraform module counts this message.
            HEALTH.warn("the stores throttle appends, so the commit interval is stretched");
        }
    }

    public void addMetricsTo(PrometheusRegistry registry) {
        traffic.addMetricsTo(registry);
        quotas.addMetricsTo(registry);
        GaugeWithCallback.builder()
                .name("tidemark_commit_interval_stretch_ratio")
                .help("Factor by which the commit interval is extended because the stores are throttling"
                        + " appends. From 1 to 8")
                .callback(gauge -> gauge.call(writer.stretch()))
                .register(registry);
        CounterWithCallback.builder()
                .name("tidemark_produce_prompt_requests_total")
                .help("Produce requests that did not wait for the commit interval, because their client"
                        + " waits for each response. Each costs a separate write")
                .callback(counter -> counter.call((double) promptRequests()))
                .register(registry);
        CounterWithCallback.builder()
                .name("tidemark_produce_early_requests_total")
                .help("Produce requests that did not wait for the whole commit interval, because that"
                        + " would slow down their client. They cause additional writes")
                .labelNames("cause")
                .callback(counter -> {
                    for (EarlyFlushCause cause : EarlyFlushCause.values()) {
                        counter.call((double) earlyRequests(cause), cause.name().toLowerCase(Locale.ROOT));
                    }
                })
                .register(registry);
    }

    /** Sets the callback for when a server that shares its stores has not answered on its own port for a minute. */
    public void onBroken(Runnable action) {
        servers.onBroken(action);
    }

    /**
     * Leaves the list of servers, and waits until the others have noticed it. A client whose connection closes after that
     * learns its new leaders from the first server that it asks. Does nothing if no other server runs.
     */
    public void leave() {
        if (!servers.hasSuccessors()) {
            return;
        }
        groups.handOver();
        servers.leave();
        environment.sleep(HANDOVER);
    }

    /**
     * Leaves the list of servers. Closes the port, flushes the requests that wait for the commit interval, and closes all connections. Then gives
     * in-flight requests some seconds to finish.
     */
    @Override
    public void close() {
        leave();
        try {
            socket.close();
        } catch (IOException e) {
            LOG.warn("cannot close the Kafka port", e);
        }
        flush();
        connections.close();
        timer.stopNow();
        groups.close();
        servers.close();
        try {
            for (Thread thread : threads) {
                thread.join(MAX_STOP.toMillis());
            }
            // Only now, because the workers release the records of share consumers whose connections were closed.
            workers.shutdown();
            flush();
            appenders.shutdown();
            if (!appenders.awaitTermination(MAX_STOP.toMillis(), TimeUnit.MILLISECONDS)
                    || !workers.awaitTermination(MAX_STOP.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("shutdown timed out while waiting for Kafka requests");
            }
        } catch (InterruptedException _) {
            workers.shutdown();
            Thread.currentThread().interrupt();
        }
    }

    private void flush() {
        environment.completeOnTimeout(writer.stopWaiting(), false, MAX_STOP).join();
    }
}
