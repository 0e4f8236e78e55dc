package io.tidemark.store;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stores items, like a DynamoDB table. An item is a small map from attribute names to values. Thread-safe.
 *
 * <p>Each put, delete or update changes only one item, completely or not at all. A read sees all writes that were
 * confirmed before the read began. A read never returns data that could still be lost in a crash.
 *
 * <p>Every method throws {@link StoreUnavailableException} if the store cannot be reached or fails. After a failed
 * write, {@link StoreUnavailableException#effect()} says whether the write may have been applied.
 */
public interface ItemStore {
    /** Maximum number of items that one call of {@link #getAll} can read. DynamoDB has the same limit. */
    int MAX_KEYS = 100;

    Optional<Item> get(ItemKey key);

    /**
     * Reads several items with one request. Other writers may change some of the items during the call.
     *
     * @param keys at most {@link #MAX_KEYS} keys
     * @return the items that exist, by key
     */
    Map<ItemKey, Item> getAll(Set<ItemKey> keys);

    /**
     * Works like {@link #getAll}, but may return older versions of the items, or miss a new item. Such a read costs
     * half as much in DynamoDB. Use it only as a hint that something has changed.
     */
    default Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return getAll(keys);
    }

    /**
     * Returns the first items of the range, like one DynamoDB Query. Stops at the range's limit or at
     * {@link ItemSize#MAX_PAGE_BYTES}. Use {@link ItemIterator} to read the whole range.
     */
    ItemQueryResult query(ItemRangeQuery range);

    /**
     * Creates or replaces an item, if the stored item meets all conditions. The conditions treat a missing item as an
     * item without attributes.
     *
     * @throws IllegalArgumentException if the new item is larger than {@link ItemSize#MAX_ITEM_BYTES}
     */
    ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions);

    /**
     * Deletes the stored item, if all conditions are true for it. Without conditions, the delete also succeeds if the
     * item does not exist.
     */
    ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions);

    /**
     * Changes the stored item, if all conditions of the update are true for it. Conditions and actions read the item as
     * it was before the call.
     *
     * <p>If the item does not exist, the update creates it. To prevent this, add a condition that is false for a
     * missing item. That is any condition except {@link ItemCondition.Absent}.
     *
     * @throws IllegalArgumentException if the new item would exceed {@link ItemSize#MAX_ITEM_BYTES}, or if an action is
     *     invalid for the item. An example is adding a number to a list. The item stays unchanged.
     */
    ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update);

    /**
     * Returns the store's current time. Use it to decide whether data is old enough to delete, because a process's own
     * clock may be wrong.
     *
     * @param processClock the clock of the calling process. A local store has no clock of its own, so it uses this one.
     */
    default Instant now(Clock processClock) {
        return processClock.instant();
    }

    /**
     * Removes the bytes of all previously deleted or replaced items from the files of a local store. This can take as
     * long as copying the files, but does not block other calls. Other stores do nothing.
     */
    default void eraseDeleted() {}

    /**
     * Returns the name of the DynamoDB table, if there is one. The name tells a table from a restored copy with the
     * same items.
     */
    default Optional<String> tableName() {
        return Optional.empty();
    }

    /** Returns whether items and objects are stored in the same directory, so that every backup contains both. */
    default boolean isDirectory() {
        return false;
    }

    /** Throws if there are more than {@link #MAX_KEYS} keys. Implementations of {@link #getAll} call this first. */
    static void checkKeys(Set<ItemKey> keys) {
        if (keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("a request can read at most " + MAX_KEYS + " items, not " + keys.size());
        }
    }
}
