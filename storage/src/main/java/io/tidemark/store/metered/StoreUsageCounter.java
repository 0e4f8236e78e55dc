package io.tidemark.store.metered;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/** Counts store requests, and the data that they read and write. Thread-safe. */
public final class StoreUsageCounter {

    /** The things that a {@link StoreUsageCounter} counts. */
    enum Count {
        ITEM_GETS,
        ITEM_QUERIES,
        ITEMS_RETURNED,
        READ_UNITS,
        HALF_READ_UNITS,
        ITEM_PUTS,
        ITEM_UPDATES,
        ITEM_DELETES,
        ITEM_CONDITIONS_FAILED,
        WRITE_UNITS,
        OBJECT_GETS,
        OBJECT_BYTES_READ,
        OBJECT_LISTS,
        OBJECT_PUTS,
        OBJECT_BYTES_WRITTEN,
        OBJECT_DELETES
    }

    private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);
    private final Optional<StoreUsageCounter> whole;

    public StoreUsageCounter() {
        this(Optional.empty());
    }

    private StoreUsageCounter(Optional<StoreUsageCounter> whole) {
        this.whole = whole;
        for (Count count : Count.values()) {
            counts.put(count, new LongAdder());
        }
    }

    /** Returns a new counter. All that it counts is also counted here. */
    public StoreUsageCounter newPart() {
        return new StoreUsageCounter(Optional.of(this));
    }

    /** Returns a store that passes all calls on to this one, and counts them here. */
    public ItemStore metered(ItemStore items) {
        return new MeteredItemStore(items, this);
    }

    /** Returns a store that passes all calls on to this one, and counts them here. */
    public ObjectStore metered(ObjectStore objects) {
        return new MeteredObjectStore(objects, this);
    }

    /** Like {@link #metered(ObjectStore)}, but Tidemark uses a local store exactly as it would without the counting. */
    public ObjectStore meteredKeepingLocality(ObjectStore objects) {
        return MeteredObjectStore.keepingLocality(objects, this);
    }

    /** Returns the totals so far. Requests in progress may be only partly counted. */
    public StoreUsage reading() {
        return new StoreUsage(
                new StoreUsage.ItemReads(
                        sum(Count.ITEM_GETS),
                        sum(Count.ITEM_QUERIES),
                        sum(Count.ITEMS_RETURNED),
                        sum(Count.READ_UNITS),
                        sum(Count.HALF_READ_UNITS)),
                new StoreUsage.ItemWrites(
                        sum(Count.ITEM_PUTS),
                        sum(Count.ITEM_UPDATES),
                        sum(Count.ITEM_DELETES),
                        sum(Count.ITEM_CONDITIONS_FAILED),
                        sum(Count.WRITE_UNITS)),
                new StoreUsage.ObjectReads(
                        sum(Count.OBJECT_GETS), sum(Count.OBJECT_BYTES_READ), sum(Count.OBJECT_LISTS)),
                new StoreUsage.ObjectWrites(
                        sum(Count.OBJECT_PUTS), sum(Count.OBJECT_BYTES_WRITTEN), sum(Count.OBJECT_DELETES)));
    }

    void add(Count count, long amount) {
        adder(count).add(amount);
        if (whole.isPresent()) {
            whole.get().add(count, amount);
        }
    }

    private long sum(Count count) {
        return adder(count).sum();
    }

    private LongAdder adder(Count count) {
        return Objects.requireNonNull(counts.get(count));
    }
}
