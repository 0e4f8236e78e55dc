package io.tidemark.server.kafka.cluster;

import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.ServerRegistry.Server;
import io.tidemark.server.runtime.HealthLog;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's entry in the list of servers, and its heartbeats. Thread-safe, but heartbeats must not overlap. */
final class OwnRegistration {
    /**
     * A server stops coordinating groups when its own last heartbeat is this old. Must be shorter than
     * {@link HeartbeatObserver#DEAD}. Otherwise, two servers could coordinate the same group.
     */
    static final Duration SILENT = Duration.ofSeconds(10);

    /** A server whose port has failed every check for this time is broken. */
    static final Duration BROKEN = Duration.ofMinutes(1);

    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(OwnRegistration.class);
    private static final Logger HEALTH = LoggerFactory.getLogger(HealthLog.NAME);

    private final ServerRegistry registry;
    private final BooleanSupplier portCheck;
    private final LongSupplier nanoTime;

    private volatile Server entry;
    private volatile long confirmedNanos;
    private volatile boolean hasLeft;
    private volatile Runnable onResumed = () -> {};
    private volatile Runnable onBroken = () -> {};
    private volatile BooleanSupplier isHealthy = () -> true;

    // Only heartbeats use these.
    private OptionalLong failingSinceNanos = OptionalLong.empty();
    private long nextReportNanos;

    /**
     * Prepares the entry; {@link #join} stores it.
     *
     * @param portCheck checks this server's own port. No heartbeat is sent while the check fails.
     */
    OwnRegistration(
            ServerRegistry registry,
            Broker address,
            String incarnationId,
            BooleanSupplier portCheck,
            LongSupplier nanoTime) {
        this.registry = registry;
        this.portCheck = portCheck;
        this.nanoTime = nanoTime;
        this.entry = new Server(
                address.id(), address.host(), address.port(), incarnationId, 0, Optional.empty(), address.rack());
    }

    void join() {
        confirmedNanos = nanoTime.getAsLong();
        nextReportNanos = confirmedNanos;
        entry = registry.join(entry.host(), entry.port(), entry.incarnationId(), entry.rack());
    }

    void heartbeat() {
        if (hasLeft) {
            return;
        }
        boolean portAnswers = portCheck.getAsBoolean();
        long begin = nanoTime.getAsLong();
        if (!portAnswers) {
            portFailed(begin);
            return;
        }
        failingSinceNanos = OptionalLong.empty();
        boolean isStored = registry.heartbeat(entry);
        if (!isStored && !rejoin()) {
            return;
        }
        if (!isStored || isOverdue()) {
            // Other servers may have taken over this server's consumer groups.
            onResumed.run();
        }
        confirmedNanos = begin;
        if (begin - nextReportNanos >= 0 && isHealthy.getAsBoolean()) {
            nextReportNanos = begin + REPORT_INTERVAL.toNanos();
            // The alarm of the Terraform module counts this message.
            HEALTH.info("the server is healthy");
        }
    }

    private void portFailed(long nowNanos) {
        if (failingSinceNanos.isEmpty()) {
            failingSinceNanos = OptionalLong.of(nowNanos);
        }
        LOG.warn("this server cannot reach its own port, so other servers will take over its consumer groups");
        if (nowNanos - failingSinceNanos.getAsLong() >= BROKEN.toNanos()) {
            onBroken.run();
        }
    }

    private synchronized boolean rejoin() {
        if (hasLeft) {
            return false;
        }
        Optional<Server> again = registry.rejoin(entry);
        if (again.isEmpty()) {
            LOG.error("another server has registered with this server's address {}:{}", entry.host(), entry.port());
            return false;
        }
        entry = again.get();
        LOG.warn("this server was missing from the server list and has joined again, nodeId={}", entry.nodeId());
        return true;
    }

    /** Returns the node id. It changes only if another server has taken it while this one was missing. */
    int nodeId() {
        return entry.nodeId();
    }

    boolean isOverdue() {
        return nanoTime.getAsLong() - confirmedNanos > SILENT.toNanos();
    }

    void reportHealthOnlyIf(BooleanSupplier condition) {
        isHealthy = condition;
    }

    void onResumed(Runnable action) {
        onResumed = action;
    }

    void onBroken(Runnable action) {
        onBroken = action;
    }

    /** Ends the heartbeats, and deletes the entry. */
    synchronized void leave() {
        hasLeft = true;
        registry.remove(entry);
    }
}
