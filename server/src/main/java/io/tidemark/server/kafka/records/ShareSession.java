package io.tidemark.server.kafka.records;

import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.queue.BatchService.Exchange;
import io.tidemark.queue.QueuePartition;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * What the server remembers of one share consumer: its epoch, its partitions and its locks. Requests on several
 * connections can reach it, so each holds its monitor for a whole round of its work.
 */
final class ShareSession {
    static final int MAX_PARTITIONS = 10_000;

    private static final int SESSION_BYTES = 1_500;
    private static final int PARTITION_BYTES = 120;
    private static final int LOCKED_PARTITION_BYTES = 600;

    /** A consumer leaves a partition that has records once in so many requests, so that no other one starves. */
    private static final int LEAVES_ONE_IN = 8;

    private final String connection;
    private final MemoryBudget memory;

    /** Those that have waited longest for their turn come first. */
    private final Set<SessionPartition> partitions = new LinkedHashSet<>();

    private final Map<QueuePartition, SessionLocks> locks = new HashMap<>();
    private int nextEpoch;
    private long countedBytes;
    private boolean isEnded;

    ShareSession(String connection, MemoryBudget memory) {
        this.connection = connection;
        this.memory = memory;
    }

    static ShareSessionNotFoundException notFound() {
        return new ShareSessionNotFoundException("This server has no share session for the member.");
    }

    boolean isOpenedOn(String connectionId) {
        return connection.equals(connectionId);
    }

    boolean isEnded() {
        return isEnded;
    }

    /**
     * Moves the session on to a request. A consumer that opens its session again keeps its locks, as in Kafka.
     *
     * @throws InvalidShareSessionEpochException if the request is not the next one
     * @throws ShareSessionLimitReachedException if its partitions do not fit. The session must be closed then.
     */
    synchronized void begin(ShareRequest request, long nowNanos) {
        if (isEnded) {
            throw notFound();
        }
        if (request.opensSession()) {
            partitions.clear();
        } else if (!request.closesSession() && request.epoch() != nextEpoch) {
            throw new InvalidShareSessionEpochException(
                    "The next request of this share session must have the epoch " + nextEpoch + ".");
        }
        nextEpoch = ShareRequestMetadata.nextEpoch(request.epoch());
        locks.values().forEach(ofPartition -> ofPartition.dropExpired(nowNanos));
        boolean hasGrown = partitions.addAll(request.added()) || request.opensSession();
        request.forgotten().forEach(partitions::remove);
        count();
        if (partitions.size() > MAX_PARTITIONS) {
            throw new ShareSessionLimitReachedException(
                    "A share session can have at most " + MAX_PARTITIONS + " partitions.");
        }
        if (hasGrown && memory.freeBytes() == 0) {
            throw new ShareSessionLimitReachedException("The server's memory for group members is full."
                    + " Stop unused consumers, or give the server a larger heap.");
        }
    }

    Collection<SessionPartition> partitions() {
        return Collections.unmodifiableSet(partitions);
    }

    /** Returns whether this request should first try the partitions that it acknowledges. That saves a write. */
    boolean stays() {
        return nextEpoch % LEAVES_ONE_IN != 0;
    }

    void moveToEnd(SessionPartition served) {
        if (partitions.remove(served)) {
            partitions.add(served);
        }
    }

    /** Returns whether there is memory for more locks. A consumer that has settled all its records always goes on. */
    boolean mayAcquire() {
        return memory.freeBytes() > 0 || locks.values().stream().allMatch(SessionLocks::isEmpty);
    }

    /** Call {@link #count} after a change of the result. */
    SessionLocks locks(QueuePartition partition) {
        return locks.computeIfAbsent(partition, _ -> new SessionLocks());
    }

    /** Brings the session's part of the memory pool up to date. */
    void count() {
        locks.values().removeIf(SessionLocks::isEmpty);
        long bytes = SESSION_BYTES
                + (long) PARTITION_BYTES * partitions.size()
                + locks.values().stream()
                        .mapToLong(ofPartition -> LOCKED_PARTITION_BYTES + ofPartition.sizeBytes())
                        .sum();
        if (!isEnded) {
            memory.add(bytes - countedBytes);
            countedBytes = bytes;
        }
    }

    /** Frees the memory, and returns what releases the records that the session still holds. */
    synchronized List<Exchange> end(long nowNanos) {
        isEnded = true;
        memory.release(countedBytes);
        countedBytes = 0;
        locks.values().forEach(ofPartition -> ofPartition.dropExpired(nowNanos));
        List<Exchange> releases = locks.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .map(each -> new Exchange(each.getKey(), each.getValue().releaseOfAll(), Optional.empty()))
                .toList();
        locks.clear();
        return releases;
    }
}
