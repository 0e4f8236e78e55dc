package io.tidemark.store.embedded.objects;

import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectStoreContract;

class MemoryObjectStoreTest extends ObjectStoreContract {
    private final ObjectStore store = new MemoryObjectStore(StoreMemoryLimiter.ofThisProcess());

    @Override
    protected ObjectStore objects() {
        return store;
    }
}
