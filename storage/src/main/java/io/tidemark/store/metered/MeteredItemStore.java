package io.tidemark.store.metered;

import io.tidemark.concurrent.LruCache;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.metered.StoreUsageCounter.Count;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the requests to another item store, and the capacity units that DynamoDB would charge for them. Thread-safe.
 *
 * <p>Write units are estimates. DynamoDB charges for the larger of the old and the new item. This class takes the old
 * size from a cache, which can be stale. On a cache miss, only the new size counts.
 */
public final class MeteredItemStore implements ItemStore {
    private static final int MAX_REMEMBERED_SIZES = 100_000;
    private static final int READ_UNIT_BYTES = 4 * 1024;
    private static final int WRITE_UNIT_BYTES = 1024;

    private final ItemStore items;
    private final StoreUsageCounter meter;
    private final LruCache<ItemKey, Long> sizes = new LruCache<>(MAX_REMEMBERED_SIZES);

    public MeteredItemStore(ItemStore items, StoreUsageCounter meter) {
        this.items = items;
        this.meter = meter;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        meter.add(Count.ITEM_GETS, 1);
        Optional<Item> item = items.get(key);
        countRead(key, item);
        return item;
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        meter.add(Count.ITEM_GETS, 1);
        Map<ItemKey, Item> found = items.getAll(keys);
        keys.forEach(key -> countRead(key, Optional.ofNullable(found.get(key))));
        return found;
    }

    /** Counts the read of one item. DynamoDB rounds each item up to whole read units, even in BatchGetItem. */
    private void countRead(ItemKey key, Optional<Item> item) {
        long bytes = bytes(key, item);
        sizes.put(key, bytes);
        meter.add(Count.ITEMS_RETURNED, item.isPresent() ? 1 : 0);
        meter.add(Count.READ_UNITS, units(bytes, READ_UNIT_BYTES));
    }

    @Override
    public Instant now(Clock processClock) {
        return items.now(processClock);
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        meter.add(Count.ITEM_QUERIES, 1);
        ItemQueryResult page = items.query(range);
        long total = 0;
        for (ItemQueryResult.ItemWithKey entry : page.entries()) {
            long bytes = ItemSize.bytes(entry.key(), entry.item());
            sizes.put(entry.key(), bytes);
            total += bytes;
        }
        meter.add(Count.ITEMS_RETURNED, page.entries().size());
        meter.add(Count.READ_UNITS, units(total, READ_UNIT_BYTES));
        return page;
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        meter.add(Count.ITEM_PUTS, 1);
        return countUnits(key, items.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        meter.add(Count.ITEM_DELETES, 1);
        ConditionalWriteResult<Item> outcome = items.delete(key, conditions);
        if (outcome instanceof ConditionalWriteResult.Applied) {
            long before = sizes.put(key, 0L).orElse(0L);
            meter.add(Count.WRITE_UNITS, units(before, WRITE_UNIT_BYTES));
            return outcome;
        }
        return countUnits(key, outcome);
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        meter.add(Count.ITEM_UPDATES, 1);
        return countUnits(key, items.update(key, update));
    }

    private ConditionalWriteResult<Item> countUnits(ItemKey key, ConditionalWriteResult<Item> outcome) {
        if (outcome instanceof ConditionalWriteResult.Applied<Item> applied) {
            long after = ItemSize.bytes(key, applied.item());
            long before = sizes.put(key, after).orElse(0L);
            meter.add(Count.WRITE_UNITS, units(Math.max(before, after), WRITE_UNIT_BYTES));
        } else if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            long current = bytes(key, failed.current());
            sizes.put(key, current);
            meter.add(Count.ITEM_CONDITIONS_FAILED, 1);
            meter.add(Count.WRITE_UNITS, units(current, WRITE_UNIT_BYTES));
        }
        return outcome;
    }

    private static long bytes(ItemKey key, Optional<Item> item) {
        return item.map(found -> ItemSize.bytes(key, found)).orElse(0L);
    }

    private static long units(long bytes, int unitBytes) {
        return Math.max(1, (bytes + unitBytes - 1) / unitBytes);
    }
}
