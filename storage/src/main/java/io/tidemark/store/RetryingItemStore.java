package io.tidemark.store;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Item store that repeats a throttled call for up to a second, so that a client does not see short throttling. The
 * table has not applied such a call, so this is also safe for a write with a condition. Thread-safe.
 *
 * <p>It hides the throttling. So do not use it for work that must slow down then, such as appends and maintenance.
 */
public final class RetryingItemStore implements ItemStore {
    private final ItemStore items;
    private final RuntimeEnvironment environment;

    public RetryingItemStore(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return ThrottlingRetry.briefly(environment, () -> items.get(key));
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return ThrottlingRetry.briefly(environment, () -> items.getAll(keys));
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return ThrottlingRetry.briefly(environment, () -> items.getAllEventuallyConsistent(keys));
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return ThrottlingRetry.briefly(environment, () -> items.query(range));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return ThrottlingRetry.briefly(environment, () -> items.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return ThrottlingRetry.briefly(environment, () -> items.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return ThrottlingRetry.briefly(environment, () -> items.update(key, update));
    }

    @Override
    public Optional<String> tableName() {
        return items.tableName();
    }

    @Override
    public boolean isDirectory() {
        return items.isDirectory();
    }

    @Override
    public void eraseDeleted() {
        items.eraseDeleted();
    }

    @Override
    public Instant now(Clock processClock) {
        return ThrottlingRetry.briefly(environment, () -> items.now(processClock));
    }
}
