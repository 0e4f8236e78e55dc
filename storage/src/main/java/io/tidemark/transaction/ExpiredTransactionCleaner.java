package io.tidemark.transaction;

import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ConditionalWriteResult;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The part of maintenance that cleans up transactions. It aborts timed-out transactions, writes missing commit or abort
 * markers, and deletes unused transactional ids. Thread-safe.
 */
public final class ExpiredTransactionCleaner {
    private final TransactionStateStore store;
    private final TransactionFinalizer completion;
    private final LongSupplier producerIds;

    ExpiredTransactionCleaner(TransactionStateStore store, TransactionFinalizer completion, LongSupplier producerIds) {
        this.store = store;
        this.completion = completion;
        this.producerIds = producerIds;
    }

    /**
     * Result of checking one transactional id.
     *
     * @param changed whether the check has changed anything
     * @param next when to check the id again; empty if the transactional id does not exist any more
     */
    public record CheckResult(boolean changed, Optional<Instant> next) {}

    /**
     * Returns when maintenance must check this transactional id next. The result is valid until the id's stored state
     * changes.
     */
    public static Instant nextCheck(TransactionItem item) {
        return TransactionExpiryRules.nextCheck(item);
    }

    /**
     * Checks whether one transactional id needs maintenance. If so, aborts its open transaction, writes missing
     * markers, or deletes the transactional id.
     *
     * @return empty if another process changed the id's stored state at the same time; check the id again later
     * @throws RuntimeException if a store does not answer or an item is unreadable; check the id again later
     */
    public Optional<CheckResult> check(TransactionalId id, Instant now) {
        Optional<TransactionItem> stored = store.read(id);
        if (stored.isEmpty()) {
            return Optional.of(new CheckResult(false, Optional.empty()));
        }
        TransactionItem item = stored.get();
        if (!TransactionExpiryRules.isDue(item, now)) {
            return Optional.of(new CheckResult(false, Optional.of(TransactionExpiryRules.nextCheck(item))));
        }
        if (item.state() instanceof TransactionState.Prepare) {
            return Optional.of(finish(item));
        }
        if (item.state() instanceof TransactionState.Ongoing open) {
            return abort(item, open);
        }
        boolean isDeleted = store.delete(item);
        return isDeleted ? Optional.of(new CheckResult(true, Optional.empty())) : Optional.empty();
    }

    private Optional<CheckResult> abort(TransactionItem item, TransactionState.Ongoing open) {
        TransactionItem aborted =
                EndTransactionDecider.end(item, open, false, item.next().next(producerIds));
        if (store.replace(Optional.of(item), aborted)
                instanceof ConditionalWriteResult.Applied<TransactionItem> applied) {
            return Optional.of(finish(applied.item()));
        }
        return Optional.empty();
    }

    private CheckResult finish(TransactionItem item) {
        return new CheckResult(true, completion.finish(item).map(TransactionExpiryRules::nextCheck));
    }
}
