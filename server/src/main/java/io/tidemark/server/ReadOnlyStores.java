package io.tidemark.server;

import io.tidemark.record.Bytes;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import java.util.List;

/** Makes stores refuse each change of an item and each new batch, with a reason that reaches the client. */
final class ReadOnlyStores {
    private ReadOnlyStores() {}

    static ItemAndObjectStores of(ItemAndObjectStores stores, String reason) {
        ObjectStore objects = new ForwardingObjectStore(stores.objects()) {
            @Override
            public boolean putIfAbsent(String key, Bytes content) {
                throw StoreUnavailableException.withAdvice(reason);
            }
        };
        ItemStore items = new ForwardingItemStore(stores.items()) {
            @Override
            public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
                throw StoreUnavailableException.withAdvice(reason);
            }

            @Override
            public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
                throw StoreUnavailableException.withAdvice(reason);
            }

            @Override
            public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
                throw StoreUnavailableException.withAdvice(reason);
            }
        };
        return new ItemAndObjectStores(objects, items, stores.embedded(), stores.closing());
    }
}
