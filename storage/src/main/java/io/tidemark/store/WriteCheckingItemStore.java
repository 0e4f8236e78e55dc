package io.tidemark.store;

import java.util.List;

/** An item store that runs a check before each write, and forwards reads unchanged. */
public abstract class WriteCheckingItemStore extends ForwardingItemStore {
    protected WriteCheckingItemStore(ItemStore items) {
        super(items);
    }

    /** If this throws, the write is not sent. */
    protected abstract void beforeWrite(ItemKey key);

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        beforeWrite(key);
        return super.put(key, item, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        beforeWrite(key);
        return super.delete(key, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        beforeWrite(key);
        return super.update(key, update);
    }
}
