package io.tidemark.simulation;

import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import java.time.Clock;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Item store whose calls go through an interceptor. The interceptor can record a call, delay it or make it fail. */
public final class InterceptedItemStore implements ItemStore {
    private final ItemStore items;
    private final StoreInterceptor interceptor;

    public InterceptedItemStore(ItemStore items, StoreInterceptor interceptor) {
        this.items = items;
        this.interceptor = interceptor;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return interceptor.intercept(StoreCall.of(CallType.GET, key), () -> items.get(key));
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        ItemKey first = Collections.min(keys);
        return interceptor.intercept(StoreCall.of(CallType.GET_ALL, first), () -> items.getAll(keys));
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
        return interceptor.intercept(
                StoreCall.of(CallType.GET, new ItemKey("now", "clock")), () -> items.now(processClock));
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return interceptor.intercept(
                StoreCall.of(CallType.QUERY, new ItemKey(range.partition(), range.from())), () -> items.query(range));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return interceptor.intercept(StoreCall.of(CallType.PUT, key), () -> items.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return interceptor.intercept(StoreCall.of(CallType.DELETE, key), () -> items.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return interceptor.intercept(StoreCall.of(CallType.UPDATE, key), () -> items.update(key, update));
    }
}
