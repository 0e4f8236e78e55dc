package io.tidemark.produce;

import io.tidemark.concurrent.LruCache;
import java.time.Instant;
import java.util.Optional;

/**
 * Remembers how the producers of transactional ids have sent their requests. A producer can use one connection for its
 * batches and another one for its commits, so {@link ClientPace} does not see all of it. Thread-safe.
 */
final class TransactionPace {
    private static final int MAX_IDS = 10_000;

    // The keys are hash codes, because an id that is not validated yet can be large. A collision changes only when a
    // request is flushed.
    private final LruCache<Integer, Instant> lastAnswers = new LruCache<>(MAX_IDS);
    private final LruCache<Integer, Boolean> allExempt = new LruCache<>(MAX_IDS);

    void answered(String transactionalId, Instant now) {
        lastAnswers.put(transactionalId.hashCode(), now);
    }

    Optional<Instant> lastAnswer(String transactionalId) {
        return lastAnswers.get(transactionalId.hashCode());
    }

    /** @param isExempt whether this Produce request does not wait for the interval */
    void produced(String transactionalId, boolean isExempt) {
        allExempt.merge(transactionalId.hashCode(), isExempt, Boolean::logicalAnd);
    }

    /** Notes the end of a transaction. Returns whether it had batches, and none has waited for the interval. */
    boolean ended(String transactionalId) {
        boolean wasExempt = allExempt.get(transactionalId.hashCode()).orElse(false);
        allExempt.remove(transactionalId.hashCode());
        return wasExempt;
    }
}
