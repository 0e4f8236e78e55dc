package io.tidemark.server.kafka.cluster;

import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.ServerRegistry.Server;
import io.tidemark.server.kafka.cluster.HeartbeatObserver.Verdict;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.Backoff;
import io.tidemark.store.retry.OutageRetry;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * List of the servers that use the same stores and are alive. Each server sends a heartbeat every few seconds: it
 * increments a counter in the table. Thread-safe.
 */
public final class ClusterMembership implements AutoCloseable {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Backoff THROTTLED_HEARTBEAT = new Backoff(Duration.ofMillis(100), Duration.ofMillis(400));

    /** How long a new server waits for the next heartbeat of the registered servers before it joins them. */
    private static final Duration MAX_FIRST_LOOK = Duration.ofSeconds(5);

    private static final Duration FIRST_LOOK_INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

    private final Broker address;
    private final String incarnationId;
    private final Optional<Membership> membership;
    private volatile Verdict others = Verdict.NONE;
    private volatile List<ServerRegistry.Identity> identities = List.of();
    private volatile boolean hasJoined;
    private volatile boolean hasLeft;
    private volatile boolean isClosed;
    private volatile Runnable onChange = () -> {};

    /** What a server needs if it shares its stores. Only one read of the list at a time uses the two observers. */
    private record Membership(
            ServerRegistry registry,
            OwnRegistration own,
            HeartbeatObserver observer,
            RecentIdentities identities,
            ServerEnvironment environment,
            ServerScheduler timer) {
        long nanoTime() {
            return environment.nanoTime();
        }
    }

    private ClusterMembership(Broker address, String incarnationId, Optional<Membership> membership) {
        this.address = address;
        this.incarnationId = incarnationId;
        this.membership = membership;
        this.hasJoined = membership.isEmpty();
    }

    /** Creates a server list that contains only this server. Used if no other server shares the stores. */
    public static ClusterMembership alone(Broker self, String incarnationId) {
        return new ClusterMembership(self, incarnationId, Optional.empty());
    }

    /**
     * Creates the list for a server that shares its stores. Others learn of the server only with {@link #join}.
     *
     * @param healthCheck checks this server's own port. No heartbeat is sent while the check fails.
     */
    public static ClusterMembership shared(
            ServerRegistry registry,
            Broker address,
            String incarnationId,
            BooleanSupplier healthCheck,
            ServerEnvironment environment) {
        OwnRegistration own = new OwnRegistration(registry, address, incarnationId, healthCheck, environment::nanoTime);
        // Two threads, so that a slow read of the list does not delay a heartbeat.
        ServerScheduler timer = environment.newScheduler("kafka-heartbeat", 2);
        return new ClusterMembership(
                address,
                incarnationId,
                Optional.of(new Membership(
                        registry, own, new HeartbeatObserver(), new RecentIdentities(), environment, timer)));
    }

    /**
     * Registers this server and starts its heartbeats. Call this when the server is about to answer requests. Takes some
     * seconds if other servers are registered. A restart at the same address keeps the node id.
     */
    public void join() {
        membership.ifPresent(shared -> {
            OutageRetry.AT_START.run(shared.environment().storage(), () -> awaitHeartbeats(shared));
            register(shared);
            hasJoined = true;
            onChange.run();
            repeat(shared, HEARTBEAT_INTERVAL, () -> heartbeat(shared), shared.nanoTime());
            repeat(shared, CHECK_INTERVAL, this::updateOthers, shared.nanoTime());
            LOG.debug("joined the cluster, nodeId={} host={} port={}", self().id(), address.host(), address.port());
        });
    }

    private void register(Membership shared) {
        try {
            OutageRetry.AT_START.run(shared.environment().storage(), shared.own()::join);
            OutageRetry.AT_START.run(shared.environment().storage(), this::updateOthers);
        } catch (StoreUnavailableException e) {
            // The registration may be stored. The other servers would send clients to this one for 15 seconds.
            Runnable removal = () -> shared.registry().all().stream()
                    .filter(server -> server.incarnationId().equals(incarnationId))
                    .forEach(shared.registry()::remove);
            shared.timer().guard(removal).run();
            throw e;
        }
    }

    /** Returns whether this server has its node id and knows the other servers. */
    public boolean hasJoined() {
        return hasJoined;
    }

    /**
     * Watches the registered servers until each has sent a heartbeat. Clients keep their metadata for minutes. So the
     * first answer of this server must name neither a dead server, nor this one as the leader of all partitions.
     */
    private void awaitHeartbeats(Membership shared) {
        long begin = shared.nanoTime();
        while (!shared.observer().observe(shared.registry().all(), shared.nanoTime()).unknown().stream()
                        .allMatch(server -> server.isAt(address.host(), address.port()))
                && shared.nanoTime() - begin < MAX_FIRST_LOOK.toNanos()) {
            shared.environment().sleep(FIRST_LOOK_INTERVAL);
        }
    }

    /** Repeats a throttled heartbeat until the next one is due. Three missed ones would cost this server its groups. */
    private void heartbeat(Membership shared) {
        long begin = shared.nanoTime();
        new ThrottlingRetry(shared.environment().storage(), THROTTLED_HEARTBEAT)
                .run(
                        shared.own()::heartbeat,
                        (_, _, pause) -> !isClosed
                                && pause.plusNanos(shared.nanoTime() - begin).compareTo(HEARTBEAT_INTERVAL) < 0);
    }

    /** Starts the action once in each interval. A slow run does not add to the pause, and missed runs are not made up. */
    private void repeat(Membership shared, Duration interval, Runnable action, long lastStartNanos) {
        Duration pause = interval.minusNanos(shared.nanoTime() - lastStartNanos);
        shared.timer().schedule(pause, () -> {
            long startNanos = shared.nanoTime();
            shared.timer().guard(action).run();
            repeat(shared, interval, action, startNanos);
        });
    }

    private void updateOthers() {
        Membership shared = membership.orElseThrow();
        List<Server> registered = shared.registry().all();
        identities = shared.identities().observe(registered, shared.nanoTime());
        List<Broker> before = all();
        others = shared.observer()
                .observe(
                        registered.stream()
                                .filter(server -> !server.incarnationId().equals(incarnationId))
                                .toList(),
                        shared.nanoTime());
        if (!all().equals(before)) {
            onChange.run();
        }
        others.forgotten().forEach(shared.registry()::removeIfSilent);
    }

    /**
     * Returns whether the last heartbeat of this server is too old. If so, this server must not answer requests for
     * groups, because other servers may have taken over these groups. It must not change transactions either.
     */
    public boolean isHeartbeatOverdue() {
        return membership.isPresent() && membership.get().own().isOverdue();
    }

    /**
     * Sets the callback for when this server recovers from missed heartbeats. Other servers may have taken over its
     * consumer groups meanwhile. So the callback runs before this server answers requests for groups again.
     */
    public void onHeartbeatResumed(Runnable action) {
        membership.ifPresent(shared -> shared.own().onResumed(action));
    }

    /** Sets the callback for when the check of this server's own port has failed for a minute. It can run again. */
    public void onBroken(Runnable action) {
        membership.ifPresent(shared -> shared.own().onBroken(action));
    }

    /** Lets this server say that it is healthy only while the condition holds. Its heartbeats go on. */
    public void reportHealthOnlyIf(BooleanSupplier condition) {
        membership.ifPresent(shared -> shared.own().reportHealthOnlyIf(condition));
    }

    /** Sets the callback for when a server has joined, left or died. It must not block. */
    public void onChange(Runnable action) {
        onChange = action;
    }

    /** Returns whether the stores are shared, so that other servers may exist. True even if none is running now. */
    public boolean sharesStores() {
        return membership.isPresent();
    }

    /** Returns the identities of the servers with TLS that are registered, or have just left. */
    public List<ServerRegistry.Identity> identities() {
        return identities;
    }

    public Broker self() {
        return membership
                .map(shared -> new Broker(
                        address.clusterId(), shared.own().nodeId(), address.host(), address.port(), address.rack()))
                .orElse(address);
    }

    /** Returns the random id of this server process. It changes with each start. */
    public String incarnationId() {
        return incarnationId;
    }

    /**
     * Returns whether another server process may be alive, and so may still coordinate groups. The argument is that
     * process's {@link #incarnationId}.
     */
    public boolean mayBeAlive(String otherIncarnationId) {
        Verdict current = others;
        return Stream.concat(current.alive().stream(), current.unknown().stream())
                .anyMatch(server -> server.incarnationId().equals(otherIncarnationId));
    }

    /** Returns another server, if its process is known to be alive. */
    public Optional<Broker> find(String otherIncarnationId) {
        return others.alive().stream()
                .filter(server -> server.incarnationId().equals(otherIncarnationId))
                .findFirst()
                .map(this::broker);
    }

    /** Returns the servers that clients should use, ordered by node id. Never empty. */
    public List<Broker> all() {
        Broker self = self();
        List<Broker> alive = others.alive().stream().map(this::broker).toList();
        // Another server has this server's id or address only while this server's registration is missing.
        boolean isReplaced = alive.stream().anyMatch(other -> other.id() == self.id() || other.isAt(self));
        if ((hasLeft || isReplaced) && !alive.isEmpty()) {
            return alive;
        }
        return Stream.concat(alive.stream(), Stream.of(self))
                .sorted(Comparator.comparingInt(Broker::id))
                .toList();
    }

    private Broker broker(Server server) {
        return new Broker(address.clusterId(), server.nodeId(), server.host(), server.port(), server.rack());
    }

    /**
     * Chooses one of the live servers as the coordinator of a transactional id. Any server could do that work, but all
     * make the same choice. KafkaJS asks before each request, and fails at a server that knows only an older transaction.
     */
    public Broker transactionCoordinator(String transactionalId) {
        return choose(all(), transactionalId.hashCode());
    }

    /**
     * Returns the node id of the server that clients see as the controller. Any server can handle requests for the
     * controller.
     */
    public int controllerId() {
        return all().get(0).id();
    }

    /**
     * Chooses one of the live servers as the leader of a partition. All servers make the same choice. When a server
     * stops, only the partitions that it led get a new leader.
     */
    public Broker leader(TopicId topic, int partition) {
        return leader(all(), topic, partition);
    }

    private static Broker leader(List<Broker> servers, TopicId topic, int partition) {
        return choose(servers, 31 * topic.value().hashCode() + partition);
    }

    private static Broker choose(List<Broker> servers, int hash) {
        return servers.stream()
                .max(Comparator.comparingInt(server -> mix(31 * hash + server.id())))
                .orElseThrow();
    }

    /**
     * Returns the node ids that clients see as the replicas of a partition, the leader first. They are all in the
     * leader's rack, because a consumer takes a partition as near if any replica is. If the topic's replication factor is
     * higher than the number of these servers, the ids repeat.
     */
    public List<Integer> replicas(Topic topic, int partition) {
        List<Broker> all = all();
        Broker leader = leader(all, topic.id(), partition);
        List<Integer> ids = leader.inSameRack(all).stream().map(Broker::id).toList();
        int first = ids.indexOf(leader.id());
        return IntStream.range(first, first + topic.replicationFactor())
                .mapToObj(i -> ids.get(i % ids.size()))
                .toList();
    }

    /** Hashes a number, so that similar numbers get very different hashes. This is the last step of murmur3. */
    private static int mix(int number) {
        int hash = number;
        hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
        return hash ^ (hash >>> 16);
    }

    /** Returns whether this server is on the list together with others, which can take over its work. */
    public boolean hasSuccessors() {
        return hasJoined && !hasLeft && !others.alive().isEmpty();
    }

    /**
     * Takes this server off the list, so that the others need not wait for its heartbeat to expire. They take over its
     * consumer groups at once, so it must have given them up. From now on, it sends clients to the other servers.
     */
    public synchronized void leave() {
        if (hasJoined && !hasLeft) {
            hasLeft = true;
            membership.ifPresent(
                    shared -> shared.timer().guard(shared.own()::leave).run());
        }
    }

    /** Leaves the list, and stops reading it. */
    @Override
    public void close() {
        onChange = () -> {};
        leave();
        isClosed = true;
        membership.ifPresent(shared -> shared.timer().stopNow());
    }
}
