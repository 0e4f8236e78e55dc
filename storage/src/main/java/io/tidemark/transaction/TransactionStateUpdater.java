package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the stored state of a transactional id with optimistic locking. Rules such as {@link EndTransactionDecider}
 * compute the new state, and are evaluated again after a conflict. Thread-safe.
 */
final class TransactionStateUpdater {
    static final int MAX_TRIES = 8;

    private static final Logger LOG = LoggerFactory.getLogger(TransactionStateUpdater.class);

    private static final KafkaErrorDetails TOO_LATE = new KafkaErrorDetails(
            KafkaError.COORDINATOR_NOT_AVAILABLE, "The request waited too long and had no effect. Send it again.");

    private final TransactionStateStore store;
    private final TransactionFinalizer completion;
    private final TransactionTimeoutScheduler timeouts;
    private final Clock clock;

    TransactionStateUpdater(
            TransactionStateStore store,
            TransactionFinalizer completion,
            TransactionTimeoutScheduler timeouts,
            Clock clock) {
        this.store = store;
        this.completion = completion;
        this.timeouts = timeouts;
        this.clock = clock;
    }

    /**
     * Updates the stored state of a transactional id. After a commit or abort, also writes the transaction markers. If
     * writing the markers fails, the transaction stays committed or aborted, and maintenance writes them later.
     *
     * @param deadline after this time, the request starts no write of a new state. The client may have given up and
     *     begun its next transaction, which the old request must not change.
     * @param rule decides from the current state what to do, such as writing a new state or rejecting the request
     * @return the new state, or the error if the request is refused
     */
    ResultOrError<TransactionItem> apply(
            TransactionalId id,
            RequestDeadline deadline,
            Function<Optional<TransactionItem>, TransactionCoordinatorDecision> rule) {
        return applyWithoutMarkers(id, deadline, rule).map(item -> completed(item, Set.of()));
    }

    /** Like {@link #apply}, but the caller must call {@link #completed} for the new state. */
    ResultOrError<TransactionItem> applyWithoutMarkers(
            TransactionalId id,
            RequestDeadline deadline,
            Function<Optional<TransactionItem>, TransactionCoordinatorDecision> rule) {
        try {
            return tryToApply(id, deadline, rule);
        } catch (StoreUnavailableException e) {
            LOG.warn("cannot read or change a transactional id, transactionalId={} reason={}", id, e.toString());
            return ResultOrError.failure(KafkaError.COORDINATOR_NOT_AVAILABLE, e.advice());
        }
    }

    /**
     * Updates the state of a transactional id, and retries after a conflict.
     *
     * <p>To save a read, the first attempt uses the cached state, which may be stale. If the rule decides to write,
     * this is safe, because the write is conditional. Any other decision, such as a rejection, could be wrong. So this
     * method then reads the stored state, and calls the rule again.
     *
     * @param rule decides from the current state what to do, such as writing a new state or rejecting the request
     */
    private ResultOrError<TransactionItem> tryToApply(
            TransactionalId id,
            RequestDeadline deadline,
            Function<Optional<TransactionItem>, TransactionCoordinatorDecision> rule) {
        Optional<TransactionItem> item = store.cached(id);
        boolean isFresh = item.isEmpty();
        if (isFresh) {
            item = store.read(id);
        }
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            TransactionCoordinatorDecision decision = rule.apply(item);
            if (!isFresh && !(decision instanceof TransactionCoordinatorDecision.WriteState)) {
                item = store.read(id);
                isFresh = true;
                continue;
            }
            switch (decision) {
                case TransactionCoordinatorDecision.WriteState write -> {
                    if (deadline.hasPassed(clock)) {
                        return ResultOrError.failure(TOO_LATE);
                    }
                    Optional<TransactionItem> current;
                    switch (write(item, write.item())) {
                        case ConditionalWriteResult.Applied(var written) -> {
                            return ResultOrError.of(written);
                        }
                        case ConditionalWriteResult.ConditionFailed(var stored) -> current = stored;
                    }
                    // The stored state has changed. Retry, unless the retry could change a later transaction:
                    // 1. The transaction ended or the epoch changed after this request read the store (not the cache).
                    // 2. The producer has begun a newer transaction with the same epoch.
                    if (hasMovedOn(item, current) && (isFresh || hasNewerTransactionInSameEpoch(item, current))) {
                        return concurrent(id);
                    }
                    item = current;
                    isFresh = true;
                }
                case TransactionCoordinatorDecision.RejectRequest refused -> {
                    return ResultOrError.failure(refused.details());
                }
                case TransactionCoordinatorDecision.AlreadyDone done -> {
                    return ResultOrError.of(done.item());
                }
                case TransactionCoordinatorDecision.FinishFirst first -> {
                    item = completion.tryToFinish(first.item(), Set.of());
                    if (item.isEmpty()) {
                        return concurrent(id);
                    }
                }
            }
        }
        return concurrent(id);
    }

    /**
     * Returns whether a transaction has ended, or the producer epoch has changed, between the two states. A request
     * that was meant for the old transaction must not change the next one.
     */
    private static boolean hasMovedOn(Optional<TransactionItem> before, Optional<TransactionItem> current) {
        return !before.map(TransactionItem::openOrNext).equals(current.map(TransactionItem::openOrNext));
    }

    /**
     * Returns whether the producer has begun another transaction with the same epoch, as clients before Kafka 4.0 do.
     * In that case, a late request for the old transaction looks like a request for the new one.
     */
    private static boolean hasNewerTransactionInSameEpoch(
            Optional<TransactionItem> before, Optional<TransactionItem> current) {
        return before.isPresent()
                && current.isPresent()
                && current.get().next().equals(before.get().next())
                && current.get().number() > before.get().number();
    }

    /**
     * Stores the item of a transactional id. For a new id or a new transaction, schedules maintenance first. Otherwise
     * a crash could leave a transaction that never times out, or an id that never expires.
     */
    private ConditionalWriteResult<TransactionItem> write(Optional<TransactionItem> expected, TransactionItem item) {
        boolean wasOpen = expected.filter(TransactionStateUpdater::isOpen).isPresent();
        boolean opens = isOpen(item) && !wasOpen;
        if (expected.isPresent() && !opens) {
            return store.replace(expected, item);
        }
        timeouts.scheduleNotAfter(item.id(), TransactionExpiryRules.nextCheck(item));
        ConditionalWriteResult<TransactionItem> outcome = store.replace(expected, item);
        timeouts.rescheduleIfDue(item.id());
        return outcome;
    }

    private static boolean isOpen(TransactionItem item) {
        return item.state() instanceof TransactionState.Ongoing;
    }

    /**
     * Writes the markers if the state is PrepareCommit or PrepareAbort. On failure, maintenance retries.
     *
     * @param written the partitions that have their marker already
     */
    TransactionItem completed(TransactionItem item, Set<PartitionId> written) {
        if (!(item.state() instanceof TransactionState.Prepare prepare)) {
            return item;
        }
        if (completion.tryToFinish(item, written).isEmpty()) {
            timeouts.scheduleNow(item.id());
            return item;
        }
        // Do not return the item from tryToFinish(). That is the latest stored item, so it may already contain the
        // epoch of a newer producer. This client must not get that epoch.
        return item.with(item.next(), prepare.complete());
    }

    private static ResultOrError<TransactionItem> concurrent(TransactionalId id) {
        return ResultOrError.failure(
                KafkaError.CONCURRENT_TRANSACTIONS,
                "The transactional id \"" + id
                        + "\" is busy: its last transaction has not ended yet, or another request is"
                        + " changing it. Try again in a moment.");
    }
}
