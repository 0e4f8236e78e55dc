package io.tidemark.queue.function;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.topic.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Reads and writes the functions of queues. Each method throws {@link StoreUnavailableException} if the store fails. */
record QueueFunctionStore(ItemStore items, RuntimeEnvironment environment) {
    private static final int ITEMS_PER_QUERY = 100;
    private static final int MAX_ATTEMPTS = 16;

    RandomGenerator random() {
        return environment.random();
    }

    /** Returns the items undecoded, so that a damaged one does not hide the others. */
    List<ItemWithKey> list(Optional<TopicId> topic) {
        return ItemIterator.stream(items, QueueFunctionItem.range(topic, ITEMS_PER_QUERY), ItemWithKey::new)
                .toList();
    }

    /** Returns the item, even if it is left from a deleted queue of this name. */
    Optional<QueueFunctionItem> findAny(TopicId topic, GroupId group) {
        ItemKey key = QueueFunctionItem.key(topic, group);
        return items.get(key).map(item -> QueueFunctionItem.decode(key, item));
    }

    Optional<QueueFunctionItem> find(QueueHandle queue) {
        return findAny(queue.topic().id(), queue.name().group())
                .filter(item -> item.function().queueId() == queue.queueId());
    }

    /** Returns false if the queue has got an item meanwhile. */
    boolean create(QueueHandle queue, QueueFunction.Settings settings, QueueFunction.Stop stop) {
        QueueFunctionItem item = new QueueFunctionItem(
                queue.topic().id(),
                queue.name().topic(),
                queue.name().group(),
                QueueFunction.of(queue.queueId(), settings).with(stop),
                random().nextLong());
        return items.update(item.key(), item.updateWhen(ItemFormatVersion.absentCondition()))
                instanceof ConditionalWriteResult.Applied;
    }

    /**
     * Changes a function with a compare-and-set, and returns its new state; empty if it was deleted.
     *
     * @param seen may be old. That costs a failed write and a read, or gives an old answer if nothing changes.
     * @param change runs again after each conflict
     */
    Optional<QueueFunctionItem> change(QueueFunctionItem seen, UnaryOperator<QueueFunction> change) {
        // An old item is no sign of other writers, so no pause follows its conflict.
        return tryChange(seen, change)
                .map(List::of)
                .or(() -> ConflictRetry.run(environment, MAX_ATTEMPTS - 1, () -> {
                    Optional<QueueFunctionItem> stored = items.get(seen.key())
                            .map(item -> QueueFunctionItem.decode(seen.key(), item))
                            .filter(item ->
                                    item.function().queueId() == seen.function().queueId());
                    if (stored.isEmpty()) {
                        return Optional.of(List.<QueueFunctionItem>of());
                    }
                    return tryChange(stored.get(), change).map(List::of);
                }))
                .orElseThrow(() -> new StoreUnavailableException(
                        StoreUnavailableException.Effect.NONE,
                        StoreUnavailableException.Kind.THROTTLED,
                        "too many processes are changing the function of the queue " + seen.group()))
                .stream()
                .findFirst();
    }

    /** Returns empty after a conflict. */
    private Optional<QueueFunctionItem> tryChange(QueueFunctionItem before, UnaryOperator<QueueFunction> change) {
        QueueFunctionItem after = before.next(change.apply(before.function()), random().nextLong());
        if (after.function().equals(before.function())) {
            return Optional.of(before);
        }
        ConditionalWriteResult<Item> result = items.update(before.key(), after.updateWhen(before.unchangedCondition()));
        return result instanceof ConditionalWriteResult.Applied ? Optional.of(after) : Optional.empty();
    }

    /** Deletes the function of this queue, and not that of a later queue with the same name. */
    void delete(QueueFunctionItem item) {
        items.delete(item.key(), List.of(item.sameQueueCondition()));
    }
}
