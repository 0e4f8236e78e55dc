package io.tidemark.simulation;

import io.tidemark.layout.PartitionHead;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.topic.PartitionId;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Item store that calls a listener after each change of a partition that has subscriptions. It stands in for DynamoDB
 * Streams. Thread-safe if the listener is thread-safe.
 */
public final class HeadChangeNotifyingItemStore extends ForwardingItemStore {
    private final Consumer<PartitionId> listener;

    /**
     * Wraps an item store.
     *
     * @param listener is called with each changed partition that has subscriptions. It must be fast, and must not throw
     *     exceptions.
     */
    public HeadChangeNotifyingItemStore(ItemStore items, Consumer<PartitionId> listener) {
        super(items);
        this.listener = listener;
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        ConditionalWriteResult<Item> outcome = super.update(key, update);
        if (outcome instanceof ConditionalWriteResult.Applied<Item> applied) {
            Optional<PartitionId> partition = PartitionHead.partitionOf(key);
            if (partition.isPresent()
                    && applied.item()
                            .attribute(PartitionHead.SUBSCRIBED_FLAG.attribute())
                            .filter(PartitionHead.SUBSCRIBED::equals)
                            .isPresent()) {
                listener.accept(partition.get());
            }
        }
        return outcome;
    }
}
