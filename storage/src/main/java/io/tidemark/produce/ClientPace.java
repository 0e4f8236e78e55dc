package io.tidemark.produce;

import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Watches how one connection sends Produce requests, and decides which of them must not wait for the commit interval.
 * Waiting saves nothing if the client cannot send more before it has an answer. Does no I/O. Not thread-safe.
 */
final class ClientPace {
    /** A client with random arrivals is prompt now and then. So only a longer series exempts it. */
    static final int PROMPT_SERIES = 3;

    /** An idempotent producer has at most this many unanswered requests. */
    static final int FULL_WINDOW_REQUESTS = 5;

    /** A full window is flushed early if it has this many bytes for one partition. Less fits into the next batches. */
    static final int FULL_WINDOW_BYTES = 40 << 10;

    /** This many bytes for one partition are flushed early, however many requests they have. */
    static final int BULK_BYTES = 512 << 10;

    /** This many requests are flushed early, so that the server never stops reading from the connection. */
    static final int MAX_HELD_REQUESTS = 512;

    private final Deque<QueuedRequest> held = new ArrayDeque<>();
    private final Map<PartitionId, Integer> heldBytes = new LinkedHashMap<>();
    private int unanswered;
    private int unansweredAtLastArrival;
    private int promptInARow;
    private Optional<Instant> lastAnswer = Optional.empty();

    /**
     * What is known about a request when it arrives.
     *
     * @param isExempt whether the request continues a series of prompt requests
     * @param window how many requests the client seems to send without waiting for an answer
     */
    record Arrival(boolean isExempt, int window) {}

    /**
     * Notes the arrival of a request. It is <i>prompt</i> if no other request is unanswered, and it follows the last
     * answer within the prompt window.
     *
     * @param otherAnswer when the server last answered the client's transactional id, maybe on another connection
     */
    Arrival arrived(Instant now, boolean wantsAnswer, Optional<Instant> otherAnswer, Duration promptWindow) {
        Instant since = now.minus(promptWindow);
        boolean isPrompt = wantsAnswer
                && unanswered == 0
                && (lastAnswer.filter(at -> !at.isBefore(since)).isPresent()
                        || otherAnswer.filter(at -> !at.isBefore(since)).isPresent());
        boolean isExempt = isPrompt && promptInARow == PROMPT_SERIES;
        promptInARow = isPrompt ? Math.min(promptInARow + 1, PROMPT_SERIES) : 0;
        unanswered++;
        int window = Math.max(unanswered, unansweredAtLastArrival);
        unansweredAtLastArrival = unanswered;
        return new Arrival(isExempt, window);
    }

    void answered(Instant now) {
        unanswered--;
        lastAnswer = Optional.of(now);
        forgetFlushed();
    }

    boolean isIdle() {
        return unanswered == 0;
    }

    /** Notes that a request has joined the queue. */
    void hold(QueuedRequest request) {
        forgetFlushed();
        held.add(request);
        request.batches().forEach(batch -> heldBytes.merge(batch.partition(), batch.sizeBytes(), Integer::sum));
    }

    private void forgetFlushed() {
        while (!held.isEmpty() && !held.getFirst().isWaiting()) {
            for (PendingBatch batch : held.removeFirst().batches()) {
                heldBytes.computeIfPresent(
                        batch.partition(),
                        (id, bytes) -> bytes == batch.sizeBytes() ? null : bytes - batch.sizeBytes());
            }
        }
    }

    /** Returns whether the interval would limit the throughput of this client, now that this request is held. */
    boolean isBulk(QueuedRequest newest) {
        if (held.size() == FULL_WINDOW_REQUESTS) {
            return heldBytes.values().stream().anyMatch(bytes -> bytes >= FULL_WINDOW_BYTES);
        }
        return held.size() >= MAX_HELD_REQUESTS
                || newest.batches().stream()
                        .anyMatch(batch -> heldBytes.getOrDefault(batch.partition(), 0) >= BULK_BYTES);
    }

    /** Forgets the held requests, and returns their partitions. */
    Set<PartitionId> release() {
        Set<PartitionId> partitions = new LinkedHashSet<>(heldBytes.keySet());
        held.clear();
        heldBytes.clear();
        return partitions;
    }
}
