package io.tidemark.server.kafka.records;

import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.queue.BatchService;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.kafka.cluster.Lanes;
import io.tidemark.server.kafka.network.ClientRequestContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;

/**
 * The share sessions of a server. Thread-safe.
 *
 * <p>As in Kafka, a member may use its session on any connection, and the session ends with the one that has opened it.
 */
final class ShareSessions {
    static final int MAX_SESSIONS = 2_000;

    private final BatchService queues;
    private final MemoryBudget memory;
    private final LongSupplier nanoTime;
    private final Map<Owner, ShareSession> sessions = new HashMap<>();

    /**
     * Whom a session belongs to.
     *
     * @param user member ids are no secret, so another user must not reach the session with one
     * @param lane the connection of a client with {@link Lanes}. It takes each lane for a broker, so it opens a session on
     *     each, and nothing else in its requests tells them apart.
     */
    private record Owner(String user, GroupId group, String memberId, Optional<String> lane) {
        static Owner of(ClientRequestContext source, ShareRequest request) {
            boolean hasLanes = Lanes.of(source.clientId()).wanted() > 1;
            return new Owner(
                    source.user(),
                    request.group(),
                    request.memberId(),
                    hasLanes ? Optional.of(source.connectionId()) : Optional.empty());
        }
    }

    ShareSessions(BatchService queues, MemoryBudget memory, LongSupplier nanoTime) {
        this.queues = queues;
        this.memory = memory;
        this.nanoTime = nanoTime;
    }

    /** Returns the session of a request. Throws Kafka's errors for sessions. May block. */
    ShareSession begin(ClientRequestContext source, ShareRequest request) {
        Owner owner = Owner.of(source, request);
        if (request.opensSession()) {
            open(owner, source.connectionId()).ifPresent(this::release);
        }
        ShareSession session = find(owner);
        try {
            session.begin(request, nanoTime.getAsLong());
        } catch (ShareSessionLimitReachedException e) {
            close(source, request, session);
            throw e;
        }
        return session;
    }

    /** Returns the session that this replaces. Its client has lost that connection, though the server may not know yet. */
    private synchronized Optional<ShareSession> open(Owner owner, String connection) {
        Optional<ShareSession> old = Optional.ofNullable(sessions.get(owner));
        if (old.filter(session -> session.isOpenedOn(connection)).isPresent()) {
            return Optional.empty();
        }
        if (old.isEmpty() && sessions.size() == MAX_SESSIONS) {
            throw new ShareSessionLimitReachedException(
                    "This server has reached its limit of " + MAX_SESSIONS + " share sessions. Stop unused consumers.");
        }
        sessions.put(owner, new ShareSession(connection, memory));
        return old;
    }

    private synchronized ShareSession find(Owner owner) {
        return Optional.ofNullable(sessions.get(owner)).orElseThrow(ShareSession::notFound);
    }

    /** Ends the session of a request, and releases its records. Blocks. */
    void close(ClientRequestContext source, ShareRequest request, ShareSession session) {
        synchronized (this) {
            sessions.remove(Owner.of(source, request), session);
        }
        release(session);
    }

    /** Returns the sessions that a closed connection has opened. The caller must {@link #release} them. */
    synchronized List<ShareSession> removeAll(String connection) {
        List<ShareSession> removed = sessions.values().stream()
                .filter(session -> session.isOpenedOn(connection))
                .toList();
        sessions.values().removeIf(session -> session.isOpenedOn(connection));
        return removed;
    }

    /** Blocks. If the store fails, the locks expire instead. */
    void release(ShareSession removed) {
        var _ = queues.exchange(removed.end(nanoTime.getAsLong()), Duration.ZERO);
    }
}
