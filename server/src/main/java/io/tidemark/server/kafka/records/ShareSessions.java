package io.tidemark.server.kafka.records;

import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.group.GroupId;
import io.tidemark.queue.BatchService;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;

/**
 * The share sessions of a server. Thread-safe.
 *
 * <p>A session belongs to its connection. One consumer can have several here, because it takes each
 * {@linkplain io.tidemark.server.kafka.cluster.Lanes lane} for a broker.
 */
final class ShareSessions {
    static final int MAX_SESSIONS = 2_000;

    private final BatchService queues;
    private final MemoryBudget memory;
    private final LongSupplier nanoTime;
    private final Map<String, Map<Member, ShareSession>> byConnection = new HashMap<>();
    private int count;

    private record Member(GroupId group, String id) {
        static Member of(ShareRequest request) {
            return new Member(request.group(), request.memberId());
        }
    }

    ShareSessions(BatchService queues, MemoryBudget memory, LongSupplier nanoTime) {
        this.queues = queues;
        this.memory = memory;
        this.nanoTime = nanoTime;
    }

    /** Returns the session of a request. Throws Kafka's errors for sessions. May block. */
    ShareSession begin(String connection, ShareRequest request) {
        ShareSession session = findOrOpen(connection, request);
        try {
            session.begin(request, nanoTime.getAsLong());
        } catch (ShareSessionLimitReachedException e) {
            close(connection, request);
            throw e;
        }
        return session;
    }

    private synchronized ShareSession findOrOpen(String connection, ShareRequest request) {
        ShareSession session = byConnection.getOrDefault(connection, Map.of()).get(Member.of(request));
        if (session != null) {
            return session;
        }
        if (!request.opensSession()) {
            throw new ShareSessionNotFoundException("This connection has no share session for the member.");
        }
        if (count == MAX_SESSIONS) {
            throw new ShareSessionLimitReachedException(
                    "This server has " + MAX_SESSIONS + " share sessions. Stop unused consumers.");
        }
        ShareSession opened = new ShareSession(memory);
        byConnection.computeIfAbsent(connection, absent -> new HashMap<>()).put(Member.of(request), opened);
        count++;
        return opened;
    }

    /** Ends the session of a request, and releases its records. Blocks. */
    void close(String connection, ShareRequest request) {
        remove(connection, Member.of(request)).ifPresent(this::release);
    }

    private synchronized Optional<ShareSession> remove(String connection, Member member) {
        Optional<ShareSession> removed =
                Optional.ofNullable(byConnection.get(connection)).map(sessions -> sessions.remove(member));
        count -= removed.isPresent() ? 1 : 0;
        return removed;
    }

    /** Returns the sessions of a closed connection. The caller must {@link #release} them. */
    synchronized List<ShareSession> removeAll(String connection) {
        List<ShareSession> removed = Optional.ofNullable(byConnection.remove(connection))
                .map(sessions -> List.copyOf(sessions.values()))
                .orElse(List.of());
        count -= removed.size();
        return removed;
    }

    /** Blocks. If the store fails, the locks expire instead. */
    void release(ShareSession removed) {
        List<?> unused = queues.exchange(removed.end(nanoTime.getAsLong()), Duration.ZERO);
    }
}
