package io.tidemark.server;

import io.tidemark.common.Bytes;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.WriteCheckingItemStore;

/**
 * Wraps the stores so that they reject every item write and every new object, with a reason that reaches the client.
 */
final class ReadOnlyStores {
    private ReadOnlyStores() {}

    static ItemAndObjectStores of(ItemAndObjectStores stores, String reason) {
        ObjectStore objects = new ForwardingObjectStore(stores.objects()) {
            @Override
            public boolean putIfAbsent(String key, Bytes content) {
                throw StoreUnavailableException.withAdvice(reason);
            }
        };
        ItemStore items = new WriteCheckingItemStore(stores.items()) {
            @Override
            protected void beforeWrite(ItemKey key) {
                throw StoreUnavailableException.withAdvice(reason);
            }
        };
        return new ItemAndObjectStores(objects, items, stores.embedded(), stores.closing());
    }
}
