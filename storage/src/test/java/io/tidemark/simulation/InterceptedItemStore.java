package io.tidemark.simulation;

import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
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
public final class InterceptedItemStore extends ForwardingItemStore {
    private final StoreInterceptor interceptor;

    public InterceptedItemStore(ItemStore items, StoreInterceptor interceptor) {
        super(items);
        this.interceptor = interceptor;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return interceptor.intercept(StoreCall.of(CallType.GET, key), () -> super.get(key));
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        ItemKey first = Collections.min(keys);
        return interceptor.intercept(StoreCall.of(CallType.GET_ALL, first), () -> super.getAll(keys));
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return getAll(keys);
    }

    @Override
    public Instant now(Clock processClock) {
        return interceptor.intercept(
                StoreCall.of(CallType.GET, new ItemKey("now", "clock")), () -> super.now(processClock));
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return interceptor.intercept(
                StoreCall.of(CallType.QUERY, new ItemKey(range.partition(), range.from())), () -> super.query(range));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return interceptor.intercept(StoreCall.of(CallType.PUT, key), () -> super.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return interceptor.intercept(StoreCall.of(CallType.DELETE, key), () -> super.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return interceptor.intercept(StoreCall.of(CallType.UPDATE, key), () -> super.update(key, update));
    }
}
