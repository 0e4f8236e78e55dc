package io.tidemark.store;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Item store that passes each call on to another item store. A subclass overrides only the methods whose behavior it
 * changes.
 */
public class ForwardingItemStore implements ItemStore {
    private final ItemStore items;

    protected ForwardingItemStore(ItemStore items) {
        this.items = items;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return items.get(key);
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return items.getAll(keys);
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return items.getAllEventuallyConsistent(keys);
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
        return items.now(processClock);
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return items.query(range);
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return items.put(key, item, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return items.delete(key, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return items.update(key, update);
    }
}
