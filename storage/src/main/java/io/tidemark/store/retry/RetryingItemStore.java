package io.tidemark.store.retry;

import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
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
public final class RetryingItemStore extends ForwardingItemStore {
    private final RuntimeEnvironment environment;

    public RetryingItemStore(ItemStore items, RuntimeEnvironment environment) {
        super(items);
        this.environment = environment;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return ThrottlingRetry.briefly(environment, () -> super.get(key));
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return ThrottlingRetry.briefly(environment, () -> super.getAll(keys));
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return ThrottlingRetry.briefly(environment, () -> super.getAllEventuallyConsistent(keys));
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return ThrottlingRetry.briefly(environment, () -> super.query(range));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return ThrottlingRetry.briefly(environment, () -> super.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return ThrottlingRetry.briefly(environment, () -> super.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return ThrottlingRetry.briefly(environment, () -> super.update(key, update));
    }

    @Override
    public Instant now(Clock processClock) {
        return ThrottlingRetry.briefly(environment, () -> super.now(processClock));
    }
}
