package io.tidemark.sweep;

import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.layout.ErasureLink;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what items can still tell about erased or deleted records: old {@link ErasureRecord}s, and the error texts of
 * functions, which can quote a record. Runs as a part of the daily {@link OrphanObjectSweep}, which also repeats a
 * write that has lost against a running delivery.
 */
record ErasedDataExpiry(ItemStore items, RuntimeEnvironment environment, Instant now) {
    static final String EXPIRED_ERROR = "The text of this error has expired, because it can quote a deleted record.";

    /** With the day between two sweeps, a text goes before the bytes of its record do. */
    private static final Duration ERROR_RETENTION = Duration.ofDays(2);

    private static final int ITEMS_PER_QUERY = 100;
    private static final Logger LOG = LoggerFactory.getLogger(ErasedDataExpiry.class);

    void run() {
        forEach(ErasureRecord.expired(now), (key, _) -> items.delete(key, List.of()));
        forEach(ErasureLink.expired(now), (key, _) -> items.delete(key, List.of()));
        forEach(
                QueueFunctionItem.range(Optional.empty(), ITEMS_PER_QUERY),
                (key, item) -> expireError(QueueFunctionItem.decode(key, item)));
        forEach(
                Subscription.range(Optional.empty(), ITEMS_PER_QUERY),
                (key, item) -> expireErrors(Subscription.decode(key, item)));
    }

    private void expireError(QueueFunctionItem item) {
        item.function()
                .lastFailure()
                .filter(failure -> hasExpired(failure.error(), Instant.ofEpochMilli(failure.atMs())))
                .ifPresent(failure -> {
                    QueueFunction changed =
                            item.function().with(new QueueFunction.Failure(EXPIRED_ERROR, failure.atMs()));
                    QueueFunctionItem next =
                            item.next(changed, environment.random().nextLong());
                    items.update(item.key(), next.updateWhen(item.unchangedCondition()));
                });
    }

    private void expireErrors(Subscription subscription) {
        ItemKey topic = TopicItem.key(subscription.topic());
        int partitions = items.get(topic)
                .map(item -> TopicItem.decode(topic, item).topic().partitionCount())
                .orElse(0);
        SubscriptionStore store = new SubscriptionStore(items, environment);
        for (int i = 0; i < partitions; i++) {
            PartitionId partition = new PartitionId(subscription.topicId(), i);
            SubscriptionAndPartition id = new SubscriptionAndPartition(partition, subscription.name());
            store.cursor(id)
                    .filter(cursor -> hasExpiredError(cursor, partition))
                    .ifPresent(cursor -> store.replace(
                            id,
                            Optional.of(cursor),
                            cursor.with(cursor.state(), cursor.attempts().withError(EXPIRED_ERROR))));
        }
    }

    /**
     * A cursor has only the time of its next retry, and none after a dead letter. Such a text would always go
     * with the next sweep, so it stays until the partition has lost a record.
     */
    private boolean hasExpiredError(SubscriptionCursor cursor, PartitionId partition) {
        return hasExpired(cursor.attempts().lastError(), cursor.attempts().notBefore())
                && !cursor.isLeased(now)
                && new PartitionHeadStore(items)
                        .read(partition)
                        .filter(head -> head.offsets().low() > 0
                                || head.offsets().cleaned() > 0
                                || head.offsets().erased() > 0)
                        .isPresent();
    }

    private boolean hasExpired(String error, Instant time) {
        return !error.isEmpty() && !error.equals(EXPIRED_ERROR) && time.isBefore(now.minus(ERROR_RETENTION));
    }

    private void forEach(ItemRangeQuery range, BiConsumer<ItemKey, Item> action) {
        new ItemIterator(items, range).forEachRemaining(entry -> {
            try {
                action.accept(entry.key(), entry.item());
            } catch (UnreadableItemException e) {
                LOG.warn(
                        "cannot check an item for an expired error message, item={} reason={}",
                        entry.key(),
                        e.getMessage());
            }
        });
    }
}
