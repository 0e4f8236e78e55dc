package io.tidemark.server.kafka.group;

import com.yammer.metrics.core.MetricsRegistry;
import io.tidemark.Log;
import io.tidemark.admin.GroupStore;
import io.tidemark.admin.NewTopic;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.slf4j.LoggerFactory;

/**
 * Runs Kafka's group coordinator inside this server. Thread-safe.
 *
 * <p>The coordinator starts as soon as {@code __consumer_offsets} exists or the first group request arrives.
 */
public final class EmbeddedGroupCoordinator implements AutoCloseable {
    /** How often the server looks for partitions of {@code __consumer_offsets} without a leader. */
    private static final Duration ELECTION_INTERVAL = Duration.ofSeconds(1);

    /**
     * How often {@code __consumer_offsets} is polled for new transaction markers. Offsets that were committed in a
     * transaction take effect only when the coordinator sees the marker. A client that reads committed offsets also
     * triggers a poll.
     */
    private static final Duration MARKER_POLL_INTERVAL = Duration.ofSeconds(10);

    private static final Duration MAX_LOAD_WAIT = Duration.ofSeconds(5);

    private static final Duration COORDINATOR_POLL_INTERVAL = Duration.ofMillis(100);

    private final TopicAdmin topics;
    private final ClusterMembership servers;
    private final BrokerSettings settings;
    private final GroupCoordinatorConfig config;
    private final StoredGroupConfigs groupConfigs;
    private final Executor workers;
    private final GroupBudgets budgets;
    private final ServerEnvironment environment;
    private final Optional<Plugin<Authorizer>> authorizer;
    private final CoordinatorLeaderElection leaderElection;
    private final CoordinatorLogReader reader;
    private final CoordinatorLogWriter writer;
    private final AtomicBoolean hasWarnedOfNoGroups = new AtomicBoolean();
    private volatile boolean hasTopic;
    private volatile boolean hasLooked;

    // guarded by this object
    private Optional<RunningCoordinator> running = Optional.empty();
    private boolean isClosed;

    /** Kafka's group coordinator, and the helpers that notify it of ended transactions and changed topics. */
    record RunningCoordinator(
            GroupCoordinator service, TransactionEndNotifier endNotifier, CoordinatorMetadataUpdater topicUpdater) {}

    /**
     * Prepares the coordinator.
     *
     * @param authorizer keeps a subscription by pattern from matching topics that its member may not describe
     */
    public EmbeddedGroupCoordinator(
            Log log,
            GroupStore groupStore,
            ClusterMembership servers,
            BrokerSettings settings,
            Executor workers,
            ServerScheduler timer,
            GroupBudgets budgets,
            Optional<Plugin<Authorizer>> authorizer,
            ServerEnvironment environment) {
        this.topics = log.topics();
        this.servers = servers;
        this.settings = settings;
        this.config = new GroupCoordinatorConfig(CoordinatorSettings.with(settings.groups()));
        this.groupConfigs = new StoredGroupConfigs(groupStore, config, environment::nanoTime);
        this.workers = workers;
        this.budgets = budgets;
        this.environment = environment;
        this.authorizer = authorizer;
        this.leaderElection = new CoordinatorLeaderElection(log.internalTopicWriter(), topics, servers, timer, budgets);
        this.reader = new CoordinatorLogReader(log.fetcher());
        this.writer = new CoordinatorLogWriter(log.internalTopicWriter(), leaderElection, environment.clock());
        if (settings.hasGroups()) {
            servers.onHeartbeatResumed(leaderElection::resignAll);
            servers.onChange(() -> workers.execute(timer.guard(this::runElection)));
            repeat(timer, ELECTION_INTERVAL, this::runElection);
            repeat(
                    timer,
                    CoordinatorMetadataUpdater.TOPIC_REFRESH_INTERVAL,
                    () -> current().ifPresent(each -> each.topicUpdater().refreshIfUsed()));
            repeat(
                    timer,
                    MARKER_POLL_INTERVAL,
                    () -> current()
                            .ifPresent(each ->
                                    leaderElection.loaded().forEach(each.endNotifier()::forwardMarkersIfLoaded)));
            repeat(
                    timer,
                    Duration.ofMillis(config.offsetsRetentionCheckIntervalMs()),
                    () -> current().ifPresent(this::forgetEmptyShareGroups));
        }
    }

    /** Skips a run while the last one goes on. With a slow store, the runs would pile up until they hold all workers. */
    private void repeat(ServerScheduler timer, Duration interval, Runnable action) {
        AtomicBoolean isRunning = new AtomicBoolean();
        Runnable guarded = timer.guard(() -> {
            if (isRunning.compareAndSet(false, true)) {
                try {
                    action.run();
                } finally {
                    isRunning.set(false);
                }
            }
        });
        timer.repeat(Duration.ZERO, interval, () -> workers.execute(guarded));
    }

    /** Kafka's coordinator would keep them for ever. Their queues and configs stay, because it does not have those. */
    private void forgetEmptyShareGroups(RunningCoordinator coordinator) {
        for (CoordinatorPartitionState partition : leaderElection.loaded()) {
            for (String groupId : partition.memberMemory().emptyShareGroups()) {
                // The coordinator refuses this if a member has joined since. After a failure, the next run tries again.
                var _ = coordinator.service().deleteGroups(null, List.of(groupId), BufferSupplier.NO_CACHING);
            }
        }
    }

    private synchronized Optional<RunningCoordinator> current() {
        return running;
    }

    /**
     * Lets this server become the leader of {@code __consumer_offsets} partitions that have no leader. If this server
     * runs alone, only the first call does anything, because no other server can take its partitions.
     */
    private void runElection() {
        if (servers.hasJoined() && (!hasLooked || servers.sharesStores())) {
            topics.find(CoordinatorPartitionState.TOPIC, List.of()).map(this::runElection);
            hasLooked = true;
        }
    }

    private boolean runElection(Topic topic) {
        var _ = coordinator();
        leaderElection.balance(topic);
        hasTopic = true;
        return true;
    }

    /** Throws unless this server has all groups that it leads. Kafka's coordinator leaves out those of a failed load. */
    void checkAllLoaded() {
        if (!hasLooked) {
            runElection();
        }
        if (!leaderElection.hasLoadedAll()) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
    }

    /** Returns the values of all settings of Kafka's coordinator, by name. */
    public Map<String, ?> settings() {
        return CoordinatorSettings.with(settings.groups()).values();
    }

    /** Returns the coordinator. Starts it if it does not run yet. */
    synchronized RunningCoordinator coordinator() {
        if (isClosed || !settings.hasGroups()) {
            throw new CoordinatorNotAvailableException(
                    "Consumer groups are not enabled on this server." + " Start it with --advertise to enable them.");
        }
        if (running.isEmpty()) {
            int partitions = topics.describe(CoordinatorPartitionState.TOPIC)
                    .map(Topic::partitionCount)
                    .orElseGet(_ -> config.offsetsTopicPartitions());
            GroupCoordinator service = create();
            CoordinatorMetadataUpdater topicUpdater =
                    new CoordinatorMetadataUpdater(topics, service, environment::nanoTime);
            leaderElection.start(service, topicUpdater);
            service.startup(() -> partitions);
            running = Optional.of(new RunningCoordinator(
                    service, new TransactionEndNotifier(reader, service, leaderElection), topicUpdater));
        }
        return running.get();
    }

    private GroupCoordinator create() {
        return new GroupCoordinatorService.Builder(servers.self().id(), config)
                .withTime(environment.kafkaTime())
                .withTimer(new SystemTimerReaper("group-coordinator-reaper", new SystemTimer("group-coordinator")))
                .withLoader(new CoordinatorLogLoader(reader, writer, leaderElection, workers, environment.clock()))
                .withWriter(writer)
                .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(new Metrics()))
                .withGroupCoordinatorMetrics(new GroupCoordinatorMetrics(new MetricsRegistry(), new Metrics()))
                .withGroupConfigManager(groupConfigs)
                .withPersister(new NoOpStatePersister())
                .withAuthorizerPlugin(authorizer)
                .withPartitionMetadataClient(new UnsupportedShareGroupClient())
                .build();
    }

    /** Returns the group's partition of {@code __consumer_offsets}. Creates that topic if it is missing. */
    public TopicPartition partition(String groupId) {
        RunningCoordinator current = coordinator();
        if (!hasTopic) {
            createTopic();
        }
        return new TopicPartition(
                CoordinatorPartitionState.TOPIC, current.service().partitionFor(groupId));
    }

    /** Returns whether this server coordinates a group, or is loading it. */
    boolean coordinates(String groupId) {
        return leaderElection.isElected(state(partition(groupId)));
    }

    /** Returns whether no other server can coordinate a group now. Never waits for the store. */
    boolean isOwn(RunningCoordinator coordinator, String groupId) {
        return !servers.sharesStores() || leaderElection.isElected(state(coordinator, groupId));
    }

    private void createTopic() {
        NewTopic wanted = new NewTopic(
                CoordinatorPartitionState.TOPIC.value(),
                Optional.of(config.offsetsTopicPartitions()),
                Map.of("cleanup.policy", "compact", "segment.ms", "3600000"));
        ResultOrError<Topic> created = topics.createInternal(wanted);
        if (created.hasError(KafkaError.TOPIC_ALREADY_EXISTS)) {
            created = topics.describe(CoordinatorPartitionState.TOPIC);
        }
        runElection(created.orElseThrow(refusal -> new CoordinatorNotAvailableException(refusal.message())));
    }

    /**
     * Finds the server that coordinates a group; empty if that server is down and no other one has taken over yet. Waits
     * a while if this server is loading the group, or if the group moves to another server: librdkafka 2.0 asks only
     * three times for the offsets of a transaction, and then hangs.
     */
    public CompletableFuture<Optional<Broker>> coordinatorOf(String groupId) {
        if (!settings.hasGroups() && !hasWarnedOfNoGroups.getAndSet(true)) {
            // Clients try again for ever, and do not show the reason.
            LoggerFactory.getLogger(EmbeddedGroupCoordinator.class)
                    .warn("a client requested a consumer group, but groups are not enabled: start the"
                            + " server with --advertise");
        }
        return coordinatorOf(partition(groupId).partition(), environment.nanoTime() + MAX_LOAD_WAIT.toNanos());
    }

    private CompletableFuture<Optional<Broker>> coordinatorOf(int partition, long endNanos) {
        Duration left = Duration.ofNanos(endNanos - environment.nanoTime());
        return environment
                .completeOnTimeout(leaderElection.whenLoaded(partition).thenApply(_ -> true), false, left)
                .thenComposeAsync(
                        _ -> {
                            Optional<Broker> leader = leaderElection.leader(partition);
                            if (leader.isPresent()
                                    || !servers.sharesStores()
                                    || environment.nanoTime() - endNanos >= 0) {
                                return CompletableFuture.completedFuture(leader);
                            }
                            return environment
                                    .completeOnTimeout(new CompletableFuture<>(), true, COORDINATOR_POLL_INTERVAL)
                                    .thenCompose(_ -> coordinatorOf(partition, endNanos));
                        },
                        workers);
    }

    /**
     * Returns whether this server has gone too long without a successful heartbeat. Other servers may then have taken
     * over its consumer groups, so it must not answer group requests.
     */
    boolean isHeartbeatOverdue() {
        return servers.isHeartbeatOverdue();
    }

    CoordinatorPartitionState state(RunningCoordinator coordinator, String groupId) {
        return leaderElection.partition(coordinator.service().partitionFor(groupId));
    }

    StoredGroupConfigs groupConfigs() {
        return groupConfigs;
    }

    GroupBudgets budgets() {
        return budgets;
    }

    CoordinatorLogWriter writer() {
        return writer;
    }

    CoordinatorPartitionState state(TopicPartition partition) {
        return leaderElection.partition(partition.partition());
    }

    /** Gives up all groups for good, so that other servers can take them. Clients can still ask who has them. */
    public void handOver() {
        leaderElection.retire();
    }

    /** Stops the coordinator. Consumers stay in their groups if the server restarts within their session timeout. */
    @Override
    public void close() {
        Optional<RunningCoordinator> ended;
        synchronized (this) {
            isClosed = true;
            ended = running;
            running = Optional.empty();
        }
        ended.ifPresent(each -> each.service().shutdown());
    }
}
