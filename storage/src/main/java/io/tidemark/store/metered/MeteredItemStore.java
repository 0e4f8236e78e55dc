package io.tidemark.store.metered;

import io.tidemark.concurrent.LruCache;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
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
public final class MeteredItemStore extends ForwardingItemStore {
    /** About 3 MB of heap. Only items above one write unit are remembered. */
    private static final int MAX_REMEMBERED_SIZES = 10_000;

    private static final int READ_UNIT_BYTES = 4 * 1024;
    private static final int WRITE_UNIT_BYTES = 1024;

    private final ItemStore items;
    private final StoreUsageCounter meter;
    private final LruCache<ItemKey, Long> sizes;

    public MeteredItemStore(ItemStore items, StoreUsageCounter meter) {
        this(items, meter, new LruCache<>(MAX_REMEMBERED_SIZES));
    }

    private MeteredItemStore(ItemStore items, StoreUsageCounter meter, LruCache<ItemKey, Long> sizes) {
        super(items);
        this.items = items;
        this.meter = meter;
        this.sizes = sizes;
    }

    /** Returns a store for the same items that counts in another counter. Both share the cache of sizes. */
    public ItemStore countingIn(StoreUsageCounter other) {
        return new MeteredItemStore(items, other, sizes);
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

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        meter.add(Count.ITEM_GETS, 1);
        Map<ItemKey, Item> found = items.getAllEventuallyConsistent(keys);
        meter.add(Count.ITEMS_RETURNED, found.size());
        for (ItemKey key : keys) {
            meter.add(Count.HALF_READ_UNITS, units(bytes(key, Optional.ofNullable(found.get(key))), READ_UNIT_BYTES));
        }
        return found;
    }

    /** Counts the read of one item. DynamoDB rounds each item up to whole read units, even in BatchGetItem. */
    private void countRead(ItemKey key, Optional<Item> item) {
        long bytes = bytes(key, item);
        remember(key, bytes);
        meter.add(Count.ITEMS_RETURNED, item.isPresent() ? 1 : 0);
        meter.add(Count.READ_UNITS, units(bytes, READ_UNIT_BYTES));
    }

    @Override
    public Instant now(Clock processClock) {
        // DynamoDB tells its time in the reply to an eventually consistent read.
        meter.add(Count.ITEM_GETS, 1);
        meter.add(Count.HALF_READ_UNITS, 1);
        return items.now(processClock);
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        meter.add(Count.ITEM_QUERIES, 1);
        ItemQueryResult page = items.query(range);
        long total = 0;
        for (ItemQueryResult.ItemWithKey entry : page.entries()) {
            long bytes = ItemSize.bytes(entry.key(), entry.item());
            remember(entry.key(), bytes);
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
            long before = remember(key, 0);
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
            long before = remember(key, after);
            meter.add(Count.WRITE_UNITS, units(Math.max(before, after), WRITE_UNIT_BYTES));
        } else if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            long current = bytes(key, failed.current());
            remember(key, current);
            meter.add(Count.ITEM_CONDITIONS_FAILED, 1);
            meter.add(Count.WRITE_UNITS, units(current, WRITE_UNIT_BYTES));
        }
        return outcome;
    }

    /** Notes the size of an item, and returns its size before. Returns 0 for a size of at most one write unit. */
    private long remember(ItemKey key, long bytes) {
        long before = sizes.get(key).orElse(0L);
        if (bytes > WRITE_UNIT_BYTES) {
            sizes.put(key, bytes);
        } else if (before > 0) {
            sizes.remove(key);
        }
        return before;
    }

    private static long bytes(ItemKey key, Optional<Item> item) {
        return item.map(found -> ItemSize.bytes(key, found)).orElse(0L);
    }

    private static long units(long bytes, int unitBytes) {
        return Math.max(1, Math.ceilDiv(bytes, unitBytes));
    }
}
