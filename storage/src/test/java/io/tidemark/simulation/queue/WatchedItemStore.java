package io.tidemark.simulation.queue;

import io.tidemark.layout.ShareItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Shows each change of a share item to a listener. Like DynamoDB, it answers some
 * eventually consistent reads with the version before the last.
 */
final class WatchedItemStore extends ForwardingItemStore {
    private final Random random;
    private final Map<ItemKey, Optional<Item>> versionsBefore = new HashMap<>();
    private Listener listener = (_, _, _) -> {};

    /** Gets the share item of a partition before and after a write. */
    interface Listener {
        void changed(int partition, Optional<ShareItem> before, Optional<ShareItem> after);
    }

    WatchedItemStore(ItemStore items, Random random) {
        super(items);
        this.random = random;
    }

    void setListener(Listener newListener) {
        listener = newListener;
    }

    /** Makes all writes so far visible to each read. */
    void catchUp() {
        versionsBefore.clear();
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        Map<ItemKey, Item> found = new HashMap<>();
        for (ItemKey key : new TreeSet<>(keys)) {
            boolean isOld = random.nextInt(10) == 0 && versionsBefore.containsKey(key);
            (isOld ? Objects.requireNonNull(versionsBefore.get(key)) : get(key))
                    .ifPresent(item -> found.put(key, item));
        }
        return found;
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return watch(key, () -> super.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return watch(key, () -> super.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return watch(key, () -> super.update(key, update));
    }

    private ConditionalWriteResult<Item> watch(ItemKey key, Supplier<ConditionalWriteResult<Item>> write) {
        Optional<Item> before = get(key);
        ConditionalWriteResult<Item> result = write.get();
        if (!(result instanceof ConditionalWriteResult.Applied)) {
            return result;
        }
        versionsBefore.put(key, before);
        if (key.sortKey().startsWith("Q#")) {
            Optional<Item> after = get(key);
            after.ifPresent(item ->
                    QueueModel.require(ItemSize.bytes(key, item) <= ShareItem.MAX_SIZE_BYTES, "the item is too large"));
            listener.changed(
                    Integer.parseInt(
                            key.partitionKey().substring(key.partitionKey().lastIndexOf('#') + 1)),
                    before.map(item -> ShareItem.decode(key, item)),
                    after.map(item -> ShareItem.decode(key, item)));
        }
        return result;
    }
}
