package io.tidemark.store;

import java.util.UUID;

/**
 * All tests that an implementation of {@link ItemStore} must pass. Each implementation has a test class that extends
 * this class and provides the store. Several tests can use the same store, because each test has its own partition key.
 */
public abstract class ItemStoreContract
        implements ItemWriteContract,
                ItemBatchReadContract,
                ItemConditionContract,
                ItemUpdateContract,
                ItemQueryContract,
                ItemRaceContract,
                ShareUpdateContract {
    private final String partition = "contract#" + UUID.randomUUID();

    @Override
    public String partition() {
        return partition;
    }
}
