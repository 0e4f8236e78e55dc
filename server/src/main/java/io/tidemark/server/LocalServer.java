package io.tidemark.server;

import io.tidemark.LogStores;
import io.tidemark.TidemarkServices;
import io.tidemark.TidemarkSettings;
import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.background.DeliveryTriggerJob;
import io.tidemark.api.background.Job;
import io.tidemark.api.background.MaintenanceJob;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.cluster.cost.SharedUsage;
import io.tidemark.maintenance.MaintenanceHelpers;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.server.access.AccessRoutes;
import io.tidemark.server.access.Security;
import io.tidemark.server.cost.CostRoute;
import io.tidemark.server.groups.GroupHttpApiAndLagMetric;
import io.tidemark.server.http.HttpListener;
import io.tidemark.server.http.HttpRequestDispatcher;
import io.tidemark.server.kafka.KafkaServer;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.overview.OverviewRoutes;
import io.tidemark.server.quota.QuotaRoutes;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.server.runtime.ServerPool;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.sweep.BucketOwnership;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server of {@code tidemark local}: it serves the HTTP API and Kafka clients. */
public final class LocalServer implements AutoCloseable {
    static final String CLUSTER_ID = "local";

    private static final int USUAL_KAFKA_PORT = 9092;

    /** How long the server waits for running requests before it stops. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final Duration STORE_CALL_GRACE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(LocalServer.class);

    private final ItemAndObjectStores stores;
    private final HttpListener listener;
    private final KafkaServer kafka;
    private final Background background;

    /** The parts of the server that run in the background, beside the listeners for HTTP and Kafka. */
    private record Background(
            Optional<GroupHttpApiAndLagMetric> groups,
            Optional<QueueLagMetric> queueLag,
            ScheduledFunctionInvoker maintenance,
            ImmediateMaintenance immediateMaintenance,
            LocalTables tables,
            LocalSubscriptionDelivery delivery,
            StoreMetrics storeMetrics,
            CostRoute cost,
            Optional<Security> security,
            Optional<InMemoryTimeIndexFile> memoryIndexFile,
            Executor storeCalls) {}

    private LocalServer(ItemAndObjectStores stores, HttpListener listener, KafkaServer kafka, Background background) {
        this.stores = stores;
        this.listener = listener;
        this.kafka = kafka;
        this.background = background;
    }

    /**
     * Opens the stores and starts the server. The HTTP port opens last, when all its routes and the Kafka port serve.
     *
     * @throws StartupException if the port or the stores cannot be used
     */
    public static LocalServer start(ServerOptions options) throws StartupException {
        return start(options, UnaryOperator.identity());
    }

    /** @param decorate lets a test put faults between the server and its stores */
    static LocalServer start(ServerOptions options, UnaryOperator<ItemAndObjectStores> decorate)
            throws StartupException {
        ServerEnvironment system = SystemEnvironment.create();
        ItemAndObjectStores stores = ItemAndObjectStores.open(options.location(), system.storage());
        return listen(decorate.apply(readOnlyUnlessOwner(stores)), system, options);
    }

    /**
     * If the bucket belongs to another table, a write here would not reach the deployment, whose sweep would delete its
     * object. The server still starts, because users look at a restored table before they switch to it.
     */
    private static ItemAndObjectStores readOnlyUnlessOwner(ItemAndObjectStores stores) throws StartupException {
        Optional<String> owner;
        try {
            owner = new BucketOwnership(stores.objects(), stores.items()).otherOwner();
        } catch (StoreUnavailableException | UnreadableDataException e) {
            stores.close();
            throw new StartupException("cannot check which table the bucket belongs to: " + e.getMessage(), e);
        }
        if (owner.isEmpty()) {
            return stores;
        }
        String reason = "This server is read-only, because its bucket belongs to " + owner.get()
                + ". To enable writes, restart it with the correct --table, or restart it after `tidemark"
                + " adopt-bucket`.";
        LOG.warn(reason);
        return ReadOnlyStores.of(stores, reason);
    }

    /** Starts a server on open stores, which it treats like those of the options' location. It closes them. */
    public static LocalServer startOn(ItemAndObjectStores stores, ServerOptions options) throws StartupException {
        return listen(stores, SystemEnvironment.create(), options);
    }

    /** A test calls this to give the server another clock. */
    static LocalServer listen(ItemAndObjectStores stores, ServerEnvironment system, ServerOptions options)
            throws StartupException {
        LocalServer server;
        try {
            server = start(stores, system, options);
        } catch (StartupException e) {
            stores.close();
            throw e;
        }
        try {
            open("--port", options.port(), _ -> server.listener.listen());
            return server;
        } catch (StartupException e) {
            server.close();
            throw e;
        }
    }

    private static LocalServer start(ItemAndObjectStores stores, ServerEnvironment system, ServerOptions options)
            throws StartupException {
        StoreMetrics storeMetrics = new StoreMetrics(system);
        Optional<Security> security = SecuritySetup.start(
                options,
                new AccessStore(new RetryingItemStore(storeMetrics.metered(stores.items()), system.storage())),
                system);
        ServerHeap heap = options.heap(security.isPresent());
        ItemStore items = storeMetrics.metered(stores.items());
        Optional<InMemoryTimeIndex> memoryIndex =
                stores.embedded().map(_ -> new InMemoryTimeIndex(items, heap.newBudget(ServerPool.TIME_STEPS)));
        Optional<InMemoryTimeIndexFile> memoryIndexFile =
                options.location() instanceof StorageBackend.Directory directory
                        ? memoryIndex.map(index ->
                                new InMemoryTimeIndexFile(directory.path().resolve("time-steps"), index))
                        : Optional.empty();
        memoryIndexFile.ifPresent(InMemoryTimeIndexFile::load);
        ObjectStore objects = storeMetrics.metered(stores.objects());
        LogStores logStores = memoryIndex.isPresent()
                ? LogStores.withTimeIndex(objects, memoryIndex.get(), system.storage())
                : LogStores.of(objects, items, system.storage());
        TidemarkSettings settings = new TidemarkSettings(
                        options.maintenanceSettings(System.getenv()).withMergeMemoryBytes(heap.mergeBytes()),
                        options.maxTransactionTimeout(),
                        heap.bytes(ServerPool.RECENT_BATCHES),
                        /* sealsInBackground= */ true)
                .withTopicDefaults(options.topicDefaults())
                .withCommitInterval(options.commitIntervalOrDefault())
                .withMaxEarlyFlushes(options.maxEarlyFlushes());
        HandlerDependencies connected = HandlerDependencies.connect(logStores, settings, CLUSTER_ID);
        try {
            return start(stores, system, options, connected, storeMetrics, security, memoryIndexFile);
        } catch (StartupException e) {
            security.ifPresent(Security::close);
            throw e;
        }
    }

    private static LocalServer start(
            ItemAndObjectStores stores,
            ServerEnvironment system,
            ServerOptions options,
            HandlerDependencies connected,
            StoreMetrics storeMetrics,
            Optional<Security> security,
            Optional<InMemoryTimeIndexFile> memoryIndexFile)
            throws StartupException {
        BrokerSettings settings = SecuritySetup.brokerSettings(options, security);
        LocalSubscriptionDelivery delivery = new LocalSubscriptionDelivery(
                CLUSTER_ID, options.location(), new EnvironmentVariables(System.getenv()), system);
        HandlerDependencies service = connected.with(delivery.access());
        TidemarkServices services = service.services();
        services.log().topics().limitSubscribedPartitions(service.delivery().maxPartitions());
        LocalTables maintain = new LocalTables(
                new MaintenanceJob(
                        services.operations().maintenance(),
                        service.clock(),
                        service.maintenanceMargin(),
                        MaintenanceHelpers.NONE),
                services,
                service.schemas().lookup(),
                options.location(),
                system.clock());
        Job wake = new DeliveryTriggerJob(
                services.consumers().subscriptions(), services.consumers().queueFunctions(), service.delivery());
        ServerHeap heap = options.heap(security.isPresent());
        HttpRequestDispatcher dispatcher = new HttpRequestDispatcher(service, List.of(maintain, wake), heap, system);
        services.consumers().queues().onEvents(new QueueEventMetrics(dispatcher.registry()));
        security.ifPresent(logins -> dispatcher.add(new AccessRoutes(CLUSTER_ID, logins.rules()).byId()));
        HttpListener listener = open(
                "--port", options.port(), port -> HttpListener.prepare(port, options.access(), dispatcher, security));
        try {
            KafkaServer kafka = openKafkaPort(
                    options,
                    port -> KafkaServer.start(
                            new InetSocketAddress(options.access().host(), port),
                            services,
                            CLUSTER_ID,
                            settings,
                            NetworkLimits.of(heap),
                            security,
                            system));
            kafka.addMetricsTo(dispatcher.registry());
            dispatcher.countTrafficIn(kafka.traffic(), kafka.quotas());
            dispatcher.add(new QuotaRoutes(CLUSTER_ID, kafka.quotas()).byId());
            security.ifPresent(logins -> logins.addMetricsTo(dispatcher.registry()));
            MemoryMetrics.register(
                    dispatcher.registry(),
                    Stream.of(kafka.memory(), dispatcher.budgets(), service.memoryPools())
                            .flatMap(List::stream)
                            .toList());
            ScheduledFunctionInvoker maintenance = new ScheduledFunctionInvoker(
                    maintain, service.invocations(), options.maintenanceInterval(), system);
            Optional<GroupHttpApiAndLagMetric> groups = settings.hasGroups()
                    ? Optional.of(new GroupHttpApiAndLagMetric(
                            CLUSTER_ID, kafka.ownClientConfigs(), services.log(), system, dispatcher.registry()))
                    : Optional.empty();
            groups.ifPresent(endpoints -> dispatcher.add(endpoints.handlers()));
            Optional<QueueLagMetric> queueLag = options.measuresQueueLag()
                    ? Optional.of(
                            new QueueLagMetric(services.consumers().queues().admin(), system, dispatcher.registry()))
                    : Optional.empty();
            maintain.addMetricsTo(dispatcher.registry());
            delivery.addMetricsTo(dispatcher.registry());
            system.failures().addMetricsTo(dispatcher.registry());
            storeMetrics.start(dispatcher.registry());
            CostRoute cost = startCost(stores, system, options, storeMetrics, kafka);
            dispatcher.add(cost.byId(CLUSTER_ID));
            OverviewRoutes overview = new OverviewRoutes(
                    CLUSTER_ID,
                    kafka.membership(),
                    security.map(Security::certificate),
                    services.consumers().subscriptions());
            dispatcher.add(overview.byId());
            dispatcher.add(
                    new IcebergCatalogRoutes(services.operations().tables(), storeMetrics.metered(stores.objects()))
                            .byId());
            delivery.start(services.consumers(), services.log().newRecords(), wake, service.invocations());
            memoryIndexFile.ifPresent(InMemoryTimeIndexFile::delete);
            return new LocalServer(
                    stores,
                    listener,
                    kafka,
                    new Background(
                            groups,
                            queueLag,
                            maintenance,
                            new ImmediateMaintenance(
                                    services.operations().maintenance(),
                                    services.log().topics(),
                                    system.storage()),
                            maintain,
                            delivery,
                            storeMetrics,
                            cost,
                            security,
                            memoryIndexFile,
                            system.storage().executor()));
        } catch (StartupException e) {
            listener.stop(Duration.ZERO);
            throw e;
        } catch (StoreUnavailableException e) {
            listener.stop(Duration.ZERO);
            throw new StartupException("cannot join the other servers: " + e.getMessage(), e);
        }
    }

    private static CostRoute startCost(
            ItemAndObjectStores stores,
            ServerEnvironment system,
            ServerOptions options,
            StoreMetrics metrics,
            KafkaServer kafka) {
        Optional<SharedUsage> shared = options.hasLocalStores()
                ? Optional.empty()
                : Optional.of(new SharedUsage(
                        new RetryingItemStore(metrics.metered(stores.items()), system.storage()),
                        system.clock(),
                        UUID.randomUUID().toString()));
        return new CostRoute(metrics.meter(), kafka, shared, system);
    }

    /** Opens a port. */
    @FunctionalInterface
    private interface PortOpener<T> {
        T open(int port) throws IOException;
    }

    /**
     * Opens the port for Kafka clients. Takes a free port if the usual one is taken, and the user has named none. With
     * an advertised address it does not: that address would send the clients to the other process.
     */
    private static <T> T openKafkaPort(ServerOptions options, PortOpener<T> opening) throws StartupException {
        try {
            return open("--kafka-port", options.kafkaPort().orElse(USUAL_KAFKA_PORT), opening);
        } catch (StartupException e) {
            if (options.kafkaPort().isPresent()
                    || options.advertised().isPresent()
                    || !(e.getCause() instanceof BindException)) {
                throw e;
            }
            T opened = open("--kafka-port", 0, opening);
            LOG.warn(
                    "port {} is in use, so the Kafka API listens on a free port instead: choose"
                            + " one with --kafka-port",
                    USUAL_KAFKA_PORT);
            return opened;
        }
    }

    private static <T> T open(String option, int port, PortOpener<T> opening) throws StartupException {
        try {
            return opening.open(port);
        } catch (IOException e) {
            throw new StartupException(portProblem(option, port, e), e);
        }
    }

    /**
     * Returns the error message for a port that cannot be used. Java throws the same exception for a port in use and
     * for a port that needs root permissions. This method tells them apart.
     */
    static String portProblem(String option, int port, IOException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!(failure instanceof BindException)) {
            return "cannot listen on port " + port + ": " + reason;
        }
        if (reason.contains("Permission denied")) {
            return "port " + port + " needs root permissions: choose 1024 or higher with " + option;
        }
        if (reason.contains("Cannot assign requested address")) {
            return "--host is not an address of this machine";
        }
        return "port " + port + " is in use: choose another one with " + option;
    }

    /** Returns the certificate, users and ACLs, if the server has TLS. */
    public Optional<Security> security() {
        return background.security();
    }

    /** Returns the URL of the HTTP API. */
    public URI url() {
        return listener.url();
    }

    /** Returns the address for Kafka clients. */
    public String kafkaAddress() {
        return kafka.bootstrapServers();
    }

    /** Runs maintenance for all topics, whatever their schedule is, and waits for its end. */
    public void runMaintenance() {
        background.immediateMaintenance().run();
    }

    /** Sets the callback for when a server that shares its stores has not answered on its Kafka port for a minute. */
    public void onBroken(Runnable action) {
        kafka.onBroken(action);
    }

    /** Stops the server. First waits some seconds until running requests have finished, and then closes the stores. */
    @Override
    public void close() {
        stores.embedded().ifPresent(EmbeddedStore::stopErasing);
        kafka.leave();
        // HTTP requests for groups need the Kafka port until they end.
        listener.stop(GRACE);
        background.groups().ifPresent(GroupHttpApiAndLagMetric::close);
        kafka.close();
        background.queueLag().ifPresent(QueueLagMetric::close);
        background.tables().close();
        background.maintenance().close();
        background.delivery().close();
        background.storeMetrics().close();
        background.cost().close();
        background.security().ifPresent(Security::close);
        if (background.storeCalls() instanceof ExecutorService threads) {
            awaitStoreCalls(threads);
        }
        background.memoryIndexFile().ifPresent(InMemoryTimeIndexFile::save);
        stores.close();
        LOG.info("the server has stopped");
    }

    /** Waits for store calls that still run in the background after their request was answered. */
    private static void awaitStoreCalls(ExecutorService threads) {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(STORE_CALL_GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.info("shutdown timed out while waiting for store calls");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
