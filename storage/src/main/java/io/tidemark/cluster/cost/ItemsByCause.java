package io.tidemark.cluster.cost;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.SchemaGuidItem;
import io.tidemark.layout.SchemaItem;
import io.tidemark.layout.SubjectItem;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemUpdateAction;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Passes each call on to the store of its cause, which can count it. The cause follows from the key; see
 * docs/internals/stored.md. Thread-safe.
 */
public final class ItemsByCause extends ForwardingItemStore {
    private static final Set<String> CLUSTER_KEYS = Set.of("N", "T", "U");
    private static final Set<String> REGISTRY_KEYS =
            Set.of(SubjectItem.PARTITION_KEY, SchemaItem.PARTITION_KEY, SchemaGuidItem.PARTITION_KEY);

    private final Map<CostCause, ItemStore> stores = new EnumMap<>(CostCause.class);

    /** @param storeOf returns the store for a cause. All must have the same items. */
    public ItemsByCause(Function<CostCause, ItemStore> storeOf) {
        super(storeOf.apply(CostCause.TABLE_READS));
        for (CostCause cause : CostCause.values()) {
            stores.put(cause, storeOf.apply(cause));
        }
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return forRead(key.partitionKey()).get(key);
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return forRead(keys.isEmpty() ? "" : keys.iterator().next().partitionKey())
                .getAll(keys);
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        boolean areObjects = keys.stream().anyMatch(key -> key.partitionKey().startsWith("D#"));
        return store(areObjects ? CostCause.TABLE_READS : CostCause.POLLS).getAllEventuallyConsistent(keys);
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return forRead(range.partition()).query(range);
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return store(causeOfPut(key)).put(key, item, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return store(causeOfKey(key.partitionKey(), CostCause.OTHER_WRITES)).delete(key, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        boolean isHead = key.partitionKey().startsWith("P#") && key.sortKey().equals("H");
        return store(isHead ? causeOfHeadUpdate(update) : causeOfKey(key.partitionKey(), CostCause.OTHER_WRITES))
                .update(key, update);
    }

    private ItemStore forRead(String partitionKey) {
        return store(causeOfKey(partitionKey, CostCause.TABLE_READS));
    }

    private ItemStore store(CostCause cause) {
        return Objects.requireNonNull(stores.get(cause));
    }

    private static CostCause causeOfPut(ItemKey key) {
        if (key.partitionKey().startsWith("D#")) {
            return CostCause.SMALL_UPLOADS;
        }
        boolean isPageOrIndex = key.partitionKey().startsWith("P#")
                && (key.sortKey().startsWith("B#") || key.sortKey().startsWith("I"));
        return isPageOrIndex ? CostCause.SEALS : causeOfKey(key.partitionKey(), CostCause.OTHER_WRITES);
    }

    /** Returns the cause of an update of a head. Almost all that add nothing to its tail are seals. */
    public static CostCause causeOfHeadUpdate(ItemUpdate update) {
        for (ItemUpdateAction action : update.actions()) {
            if (action instanceof ItemUpdateAction.AppendToList tail
                    && !tail.elements().isEmpty()) {
                boolean isMarker = BatchReference.unpack(tail.elements().get(0)) instanceof BatchReference.Marker;
                return isMarker ? CostCause.MARKERS : CostCause.APPENDS;
            }
        }
        return CostCause.SEALS;
    }

    private static CostCause causeOfKey(String partitionKey, CostCause otherwise) {
        if (partitionKey.startsWith("X#")) {
            return CostCause.TRANSACTIONS;
        }
        if (REGISTRY_KEYS.contains(partitionKey)) {
            return CostCause.SCHEMAS;
        }
        return CLUSTER_KEYS.contains(partitionKey) ? CostCause.CLUSTER : otherwise;
    }
}
