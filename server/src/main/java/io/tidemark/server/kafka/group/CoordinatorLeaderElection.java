package io.tidemark.server.kafka.group;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.cluster.LeaderToken;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which partitions of {@code __consumer_offsets} this server leads. The leader of a partition coordinates the
 * consumer groups that are stored in it. A server remains the leader until it stops or misses its heartbeats.
 * Thread-safe.
 */
final class CoordinatorLeaderElection {
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final int MAX_RETRY_DOUBLINGS = 6;

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLeaderElection.class);

    private final InternalTopicWriter internalTopics;
    private final TopicAdmin topicAdmin;
    private final ClusterMembership servers;
    private final Scheduler timer;
    private final GroupBudgets budgets;
    private final Map<Integer, CoordinatorPartitionState> partitions = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> failures = new ConcurrentHashMap<>();
    private final AtomicInteger epochs = new AtomicInteger();

    /** The {@code __consumer_offsets} partitions that this server leads, including those that it is still loading. */
    private final Set<Integer> elected = ConcurrentHashMap.newKeySet();

    private volatile boolean isRetired;
    private volatile List<Optional<LeaderToken>> leaders = List.of();
    private volatile Optional<GroupCoordinator> coordinator = Optional.empty();
    private volatile Optional<CoordinatorMetadataUpdater> topicUpdater = Optional.empty();

    CoordinatorLeaderElection(
            InternalTopicWriter internalTopics,
            TopicAdmin topicAdmin,
            ClusterMembership servers,
            Scheduler timer,
            GroupBudgets budgets) {
        this.budgets = budgets;
        this.internalTopics = internalTopics;
        this.topicAdmin = topicAdmin;
        this.servers = servers;
        this.timer = timer;
    }

    /**
     * Sets the group coordinator, which must be told when this server starts or stops leading a partition of
     * {@code __consumer_offsets}. Call this before the first election.
     */
    void start(GroupCoordinator newCoordinator, CoordinatorMetadataUpdater newTopicUpdater) {
        coordinator = Optional.of(newCoordinator);
        topicUpdater = Optional.of(newTopicUpdater);
    }

    CoordinatorPartitionState partition(int number) {
        return partitions.computeIfAbsent(number, key -> new CoordinatorPartitionState(key, budgets));
    }

    /** Returns the {@code __consumer_offsets} partitions whose consumer groups this server coordinates now. */
    List<CoordinatorPartitionState> loaded() {
        return partitions.values().stream()
                .filter(CoordinatorPartitionState::isLoaded)
                .toList();
    }

    boolean hasLoadedAll() {
        return elected.stream().allMatch(number -> partition(number).isLoaded());
    }

    /** Returns whether this server leads this {@code __consumer_offsets} partition, even if it is still loading it. */
    boolean isElected(CoordinatorPartitionState partition) {
        return elected.contains(partition.number());
    }

    /**
     * Returns the running server that leads a partition of {@code __consumer_offsets}, if any. Returns empty while this
     * server is still loading the partition's groups, so that clients do not connect too early. An offset commit fails
     * during the load, and clients do not retry asynchronous commits.
     */
    Optional<Broker> leader(int partition) {
        if (elected.contains(partition)) {
            return partition(partition).isLoaded() ? Optional.of(servers.self()) : Optional.empty();
        }
        List<Optional<LeaderToken>> current = leaders;
        return partition < current.size()
                ? current.get(partition).flatMap(token -> servers.find(token.incarnationId()))
                : Optional.empty();
    }

    /** Returns a future that completes when this server has loaded a partition; at once if no load is about to end. */
    CompletableFuture<Void> whenLoaded(int partition) {
        return elected.contains(partition) && !failures.containsKey(partition)
                ? partition(partition).whenLoaded()
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Updates which {@code __consumer_offsets} partitions this server leads. Takes those that are assigned to this
     * server and have no live leader. Gives up those that another server leads now.
     */
    synchronized void balance(Topic topic) {
        if (servers.sharesStores()) {
            leaders = leaders(topic);
        }
        List<Integer> won = new ArrayList<>();
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            Optional<LeaderToken> token = servers.sharesStores() ? leaders.get(partition) : Optional.empty();
            Optional<LeaderToken> other = liveOther(token);
            // No other server takes a partition while it has this server's token, as after late heartbeats.
            boolean isChosen = token.filter(this::isOwn).isPresent()
                    || servers.leader(topic.id(), partition).equals(servers.self());
            if (other.isPresent() && elected.contains(partition)) {
                resign(partition(partition));
            } else if (other.isEmpty() && isChosen && !elected.contains(partition)) {
                won.add(partition);
            }
        }
        if (!won.isEmpty() && !isRetired) {
            // Each load reads the topics. If the coordinator learned of a deleted topic only then, it would try to
            // delete offsets in the partitions that are loading, and log an error for each.
            topicUpdater.orElseThrow().refresh();
            won.forEach(this::elect);
        }
    }

    private List<Optional<LeaderToken>> leaders(Topic topic) {
        return internalTopics.leaders(topic).stream()
                .map(token -> token.map(LeaderToken::parse))
                .toList();
    }

    private Optional<LeaderToken> liveOther(Optional<LeaderToken> token) {
        return token.filter(leader -> servers.mayBeAlive(leader.incarnationId()));
    }

    private boolean isOwn(LeaderToken token) {
        return token.incarnationId().equals(servers.incarnationId());
    }

    private void elect(int partition) {
        if (isRetired) {
            return;
        }
        synchronized (partition(partition)) {
            elected.add(partition);
            coordinator.orElseThrow().onElection(partition, epochs.incrementAndGet());
        }
    }

    /**
     * Stops leading a {@code __consumer_offsets} partition. Its consumer groups get the error NOT_COORDINATOR from this
     * server from now on.
     */
    void resign(CoordinatorPartitionState partition) {
        // An election between these steps would leave the partition elected, and nothing would ever load it.
        synchronized (partition) {
            elected.remove(partition.number());
            partition.markUnloaded();
            coordinator.orElseThrow().onResignation(partition.number(), OptionalInt.of(epochs.incrementAndGet()));
        }
    }

    /**
     * Stops leading all partitions of {@code __consumer_offsets}. A later {@link #balance} can make this server their
     * leader again, unless another server has taken them.
     */
    void resignAll() {
        elected.forEach(partition -> resign(partition(partition)));
    }

    /** Stops leading all partitions of {@code __consumer_offsets}, and never leads one again. */
    synchronized void retire() {
        isRetired = true;
        resignAll();
    }

    /**
     * Loads the consumer groups of a {@code __consumer_offsets} partition again. Call this when the group coordinator's
     * copy in memory may be wrong.
     */
    void reload(CoordinatorPartitionState partition, Throwable reason) {
        LOG.warn("reloading consumer groups, partition={}", partition.number(), reason);
        resign(partition);
        elect(partition.number());
    }

    /**
     * Makes this server the leader of a {@code __consumer_offsets} partition, by storing a new {@link LeaderToken}.
     * Unfinished appends with an older token then fail, even if this server has started them.
     *
     * @return the new token
     */
    String becomeLeader(TopicPartition partition) {
        Topic topic = value(topicAdmin.describe(partition.topic()));
        Optional<LeaderToken> before = leaders(topic).get(partition.partition());
        if (liveOther(before).isPresent()) {
            throw new NotLeaderOrFollowerException("another server leads the partition: " + before);
        }
        String next =
                new LeaderToken(servers.self().id(), servers.incarnationId(), epochs.incrementAndGet()).toString();
        value(internalTopics.becomeLeader(partition, before.map(LeaderToken::toString), next));
        return next;
    }

    private static <T> T value(ResultOrError<T> answer) {
        return answer.orElseThrow(refusal -> new NotLeaderOrFollowerException(refusal.message()));
    }

    /** Returns the topics as they are now. Call this after {@link #becomeLeader}, when no offset can be added any more. */
    Function<String, Optional<Topic>> topicsForLoad() {
        return topicUpdater.orElseThrow().snapshot();
    }

    /**
     * Finishes the load of a {@code __consumer_offsets} partition: tells the group coordinator which topics exist.
     * Otherwise the coordinator could treat a topic as missing, and briefly take its partitions away from the
     * consumers.
     */
    void loaded(CoordinatorPartitionState partition) {
        topicUpdater.ifPresent(CoordinatorMetadataUpdater::refresh);
        failures.remove(partition.number());
    }

    /** Schedules a retry of a failed partition load, with exponential backoff from 1 s to about a minute. */
    void loadFailed(CoordinatorPartitionState partition, Throwable reason) {
        int before = failures.merge(partition.number(), 1, Integer::sum) - 1;
        long pauseMs = FIRST_RETRY.toMillis() << Math.min(before, MAX_RETRY_DOUBLINGS);
        LOG.warn("cannot load consumer groups, partition={} retryMs={}", partition.number(), pauseMs, reason);
        // Stay the leader until the retry. If this server resigned, the next election would choose it again and
        // start a load. The retry would then start a second load.
        timer.schedule(Duration.ofMillis(pauseMs), () -> retry(partition.number()));
    }

    private synchronized void retry(int partition) {
        if (elected.contains(partition)) {
            elect(partition);
        }
    }
}
