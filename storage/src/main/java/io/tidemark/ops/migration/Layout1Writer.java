package io.tidemark.ops.migration;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.TransactionItem;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import java.util.List;
import java.util.Optional;

/**
 * Replaces a stored item of layout 1 by its conversion. Each write requires that the item is still what was read. So it
 * can be repeated or arrive late, and never overwrites what another process has written. Thread-safe.
 */
record Layout1Writer(ItemStore items) {
    private static final int MAX_TRIES = 5;

    void replace(ItemKey key, Item read) {
        Optional<Item> old = Optional.of(read);
        for (int tries = 0; old.isPresent(); tries++) {
            if (tries == MAX_TRIES) {
                throw new IllegalStateException("item " + key.partitionKey() + " " + key.sortKey() + " keeps changing."
                        + " Stop all functions and servers of the earlier release, and run `tidemark migrate` again.");
            }
            old = refusedBy(write(key, old.get())).filter(Layout1Items::hasLayout1);
        }
    }

    private ConditionalWriteResult<Item> write(ItemKey key, Item old) {
        Item converted = Layout1Items.convert(key, old);
        ItemKey newKey = Layout1Items.convert(key);
        if (newKey.equals(key)) {
            return items.put(key, converted, unchanged(old));
        }
        putTransaction(newKey, converted);
        return items.delete(key, unchanged(old));
    }

    /** An earlier run may have stored the transactional id under its new key. Then the later state wins. */
    private void putTransaction(ItemKey key, Item converted) {
        Optional<Item> existing = refusedBy(items.put(key, converted, List.of(ItemFormatVersion.absentCondition())));
        while (existing.isPresent() && isLater(key, converted, existing.get())) {
            existing = refusedBy(items.put(key, converted, unchanged(existing.get())));
        }
    }

    private static boolean isLater(ItemKey key, Item one, Item other) {
        return TransactionItem.decode(key, one)
                .changedAt()
                .isAfter(TransactionItem.decode(key, other).changedAt());
    }

    /** Returns the stored item if it has made the write fail. */
    private static Optional<Item> refusedBy(ConditionalWriteResult<Item> result) {
        return result instanceof ConditionalWriteResult.ConditionFailed<Item> failed
                ? failed.current()
                : Optional.empty();
    }

    private static List<ItemCondition> unchanged(Item item) {
        return item.attributes().entrySet().stream()
                .map(attribute -> ItemCondition.equal(AttributePath.of(attribute.getKey()), attribute.getValue()))
                .toList();
    }
}
