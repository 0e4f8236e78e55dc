package io.tidemark.queue.function;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The records that a function has refused, although it may take others. They wait for the next round, and the others go
 * on. The wait between two rounds doubles from a second to a minute. Does no I/O. Not thread-safe.
 *
 * <p>Nothing of this is stored. The records stay due in their leases, so they keep the run alive.
 */
final class RefusedRecords {
    private static final long FIRST_WAIT_MS = 1_000;
    private static final long LONGEST_WAIT_MS = 60_000;

    private Set<Position> waiting = new HashSet<>();
    private Set<Position> ofLastRound = Set.of();
    private long waitMs = FIRST_WAIT_MS;
    private long roundBeganMs;
    private long nextRoundMs;
    private long forgottenAtMs;

    private record Position(int partition, long offset) {}

    /** Only a call with one record shows which record is meant. */
    void add(QueueCall refused, long nowMs) {
        forgottenAtMs = nowMs + 2 * LONGEST_WAIT_MS;
        if (refused.sent().size() != 1) {
            return;
        }
        Position record =
                new Position(refused.lock().partition(), refused.sent().get(0).sourceOffset());
        if (waiting.isEmpty()) {
            roundBeganMs = nowMs;
        }
        waiting.add(record);
        // A round tries all records before the next begins. But a stream of new ones must not keep it open.
        if (ofLastRound.contains(record) || nowMs < roundBeganMs + LONGEST_WAIT_MS) {
            nextRoundMs = nowMs + waitMs;
        }
    }

    /** Returns which offsets must wait; empty if nothing was refused lately. */
    Optional<LongPredicate> in(int partition, long nowMs) {
        if (nowMs >= forgottenAtMs) {
            clear();
            return Optional.empty();
        }
        if (nowMs >= nextRoundMs && !waiting.isEmpty()) {
            ofLastRound = waiting;
            waiting = new HashSet<>();
            waitMs = Math.min(2 * waitMs, LONGEST_WAIT_MS);
        }
        return Optional.of(offset -> waiting.contains(new Position(partition, offset)));
    }

    void clear() {
        waiting.clear();
        ofLastRound = Set.of();
        waitMs = FIRST_WAIT_MS;
        forgottenAtMs = 0;
    }
}
