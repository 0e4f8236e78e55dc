package io.tidemark.delivery;

import io.tidemark.layout.DeliveryRetryTimer;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.Lease;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.ParallelTaskRunner;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.subscription.SubscriptionStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asynchronously starts a {@link PartitionDeliveryWorker} for each partition with undelivered records. Thread-safe.
 *
 * <p>A delivery can crash or never start. So this class first stores a {@link DeliveryRetryTimer}, a durable timer. If
 * records are still undelivered when the timer expires, {@link #wakeDue} restarts the delivery.
 */
final class SubscriptionDeliveryStarter {
    private static final int PARALLEL = 32;

    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionDeliveryStarter.class);

    private final SubscriptionStore subscriptions;
    private final DeliveryRetryTimerStore retryTimers;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;

    SubscriptionDeliveryStarter(
            SubscriptionStore subscriptions,
            DeliveryRetryTimerStore retryTimers,
            PartitionHeadStore heads,
            RuntimeEnvironment environment) {
        this.subscriptions = subscriptions;
        this.retryTimers = retryTimers;
        this.heads = heads;
        this.environment = environment;
    }

    /**
     * Starts delivery for each subscription that has undelivered records in a changed partition.
     *
     * @param start starts one delivery asynchronously
     */
    void wake(List<PartitionId> changed, Consumer<SubscriptionAndPartition> start) {
        heads.readAll(changed).forEach((partition, head) -> wake(partition, head, start));
    }

    /**
     * Works like {@link #wake(List, Consumer)} for partitions that may not have changed. A partition that fails does not
     * stop the others; the next check tries it again.
     */
    void check(List<PartitionId> partitions, Consumer<SubscriptionAndPartition> start) {
        List<Map.Entry<PartitionId, PartitionHead>> found =
                List.copyOf(heads.readAll(partitions).entrySet());
        ParallelTaskRunner.map(environment.executor(), PARALLEL, found, entry -> {
            try {
                wake(entry.getKey(), entry.getValue(), start);
                return true;
            } catch (StoreUnavailableException | UnreadableItemException e) {
                LOG.warn("cannot check for undelivered records, partition={} reason={}", entry.getKey(), e.toString());
                return false;
            }
        });
    }

    private void wake(PartitionId partition, PartitionHead head, Consumer<SubscriptionAndPartition> start) {
        subscriptions.cursors(partition).forEach((id, cursor) -> {
            if (isBehind(cursor, head)) {
                startUnlessBusy(id, cursor, start);
            }
        });
    }

    private void startUnlessBusy(
            SubscriptionAndPartition id, SubscriptionCursor cursor, Consumer<SubscriptionAndPartition> start) {
        Instant now = environment.clock().instant();
        boolean isLeased = leaseEnd(cursor).isAfter(now);
        if (!isLeased && cursor.attempts().notBefore().isAfter(now)) {
            // delivery is backing off after a failure; a stored DeliveryRetryTimer restarts it later
            return;
        }
        retryTimers.putForStart(id, now);
        if (!isLeased) {
            start.accept(id);
        }
    }

    /**
     * Handles all expired {@link DeliveryRetryTimer} timers. If handling one timer fails, it is retried later, and the
     * other timers are still handled.
     */
    void wakeDue(Consumer<SubscriptionAndPartition> start) {
        Instant now = environment.clock().instant();
        ItemIterator due = retryTimers.due(now);
        while (due.hasNextPage()) {
            List<ItemKey> keys =
                    due.nextPage().stream().map(entry -> entry.key()).toList();
            ParallelTaskRunner.map(environment.executor(), PARALLEL, keys, key -> handle(key, now, start));
        }
    }

    private boolean handle(ItemKey key, Instant now, Consumer<SubscriptionAndPartition> start) {
        try {
            handle(DeliveryRetryTimer.decode(key), now, start);
            return true;
        } catch (StoreUnavailableException | UnreadableItemException e) {
            LOG.warn("cannot restart a delivery; will try again, timer={} reason={}", key.sortKey(), e.toString());
            return false;
        }
    }

    private void handle(DeliveryRetryTimer retryTimer, Instant now, Consumer<SubscriptionAndPartition> start) {
        SubscriptionAndPartition id = retryTimer.partition();
        Optional<SubscriptionCursor> cursor = subscriptions.cursor(id).filter(found -> found.state() != State.PAUSED);
        if (cursor.isPresent()) {
            Instant busyUntil = busyUntil(cursor.get());
            if (busyUntil.isAfter(now)) {
                retryTimers.put(DeliveryRetryTimer.notBefore(busyUntil, id), now);
            } else if (Optional.ofNullable(
                            heads.readAll(List.of(id.partition())).get(id.partition()))
                    .filter(head -> isBehind(cursor.get(), head))
                    .isPresent()) {
                retryTimers.putForStart(id, now);
                start.accept(id);
            }
        }
        retryTimers.delete(retryTimer);
    }

    private static boolean isBehind(SubscriptionCursor cursor, PartitionHead head) {
        return cursor.state() != State.PAUSED && cursor.next() < cursor.end(head);
    }

    /**
     * Returns when the next delivery may start. A running delivery holds a lease, which must expire first. After a
     * failed delivery, the retry backoff must end too.
     */
    private static Instant busyUntil(SubscriptionCursor cursor) {
        Instant leaseEnd = leaseEnd(cursor);
        Instant notBefore = cursor.attempts().notBefore();
        return leaseEnd.isAfter(notBefore) ? leaseEnd : notBefore;
    }

    private static Instant leaseEnd(SubscriptionCursor cursor) {
        return cursor.lease().map(Lease::end).orElse(Instant.EPOCH);
    }
}
