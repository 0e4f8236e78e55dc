package io.tidemark.simulation;

import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Item store that throttles like a new on-demand DynamoDB table. It has 4 physical partitions. Each gives 1,000 write
 * units and 3,000 read units a second, and saves up those of one second at most. Thread-safe.
 *
 * <p>Units come back only when the clock moves. So give the code under test a sleeper that moves a {@link ManualClock}.
 */
public final class YoungTable extends ForwardingItemStore {
    public static final int WRITE_UNITS_PER_SECOND = 1_000;
    public static final int READ_UNITS_PER_SECOND = 3_000;

    private static final int PARTITIONS = 4;
    private static final int WRITE_UNIT_BYTES = 1_024;
    private static final int READ_UNIT_BYTES = 4_096;

    private final Clock clock;
    private final Capacity writes = new Capacity(WRITE_UNITS_PER_SECOND);
    private final Capacity reads = new Capacity(READ_UNITS_PER_SECOND);
    private long throttled;

    public YoungTable(ItemStore items, Clock clock) {
        super(items);
        this.clock = clock;
    }

    /** Returns the number of requests that were refused. */
    public synchronized long throttled() {
        return throttled;
    }

    public synchronized long writeUnits() {
        return Math.round(writes.used);
    }

    public synchronized long readUnits() {
        return Math.round(reads.used);
    }

    /** Lets other clients use this part of all units from now on: 0 for none, 1 for all. */
    public synchronized void shareWithOthers(double part) {
        writes.leave(1 - part);
        reads.leave(1 - part);
    }

    /** Refuses all requests for this time. */
    public synchronized void exhaustFor(Duration time) {
        writes.exhaustFor(time);
        reads.exhaustFor(time);
    }

    @Override
    public synchronized Optional<Item> get(ItemKey key) {
        admit(reads, key.partitionKey());
        return read(key, 1);
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return readAll(keys, 1);
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return readAll(keys, 0.5);
    }

    /** Reads the keys for which units are left, and pays for them. Then throws if a key is unprocessed. */
    private synchronized Map<ItemKey, Item> readAll(Set<ItemKey> keys, double price) {
        ItemStore.checkKeys(keys);
        Map<ItemKey, Item> found = new HashMap<>();
        int unprocessed = 0;
        for (ItemKey key : new TreeSet<>(keys)) {
            if (reads.hasUnits(key.partitionKey())) {
                read(key, price).ifPresent(item -> found.put(key, item));
            } else {
                unprocessed++;
            }
        }
        if (unprocessed > 0) {
            throw refusal(unprocessed + " unprocessed keys");
        }
        return found;
    }

    private Optional<Item> read(ItemKey key, double price) {
        Optional<Item> item = super.get(key);
        reads.take(key.partitionKey(), price * units(bytes(key, item), READ_UNIT_BYTES));
        return item;
    }

    @Override
    public synchronized ItemQueryResult query(ItemRangeQuery range) {
        admit(reads, range.partition());
        ItemQueryResult result = super.query(range);
        long bytes = result.entries().stream()
                .mapToLong(entry -> ItemSize.bytes(entry.key(), entry.item()))
                .sum();
        reads.take(range.partition(), units(bytes, READ_UNIT_BYTES));
        return result;
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        return write(key, () -> super.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return write(key, () -> super.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return write(key, () -> super.update(key, update));
    }

    /** A write pays for the larger of the old and the new item, also if its condition is false. */
    private synchronized ConditionalWriteResult<Item> write(ItemKey key, Supplier<ConditionalWriteResult<Item>> call) {
        admit(writes, key.partitionKey());
        long before = bytes(key, super.get(key));
        ConditionalWriteResult<Item> result = call.get();
        writes.take(key.partitionKey(), units(Math.max(before, bytes(key, super.get(key))), WRITE_UNIT_BYTES));
        return result;
    }

    private void admit(Capacity capacity, String partitionKey) {
        if (!capacity.hasUnits(partitionKey)) {
            throw refusal("no units for " + partitionKey);
        }
    }

    private StoreUnavailableException refusal(String reason) {
        throttled++;
        return new StoreUnavailableException(Effect.NONE, Kind.THROTTLED, "the table throttles: " + reason);
    }

    private static long bytes(ItemKey key, Optional<Item> item) {
        return item.map(found -> ItemSize.bytes(key, found)).orElse(0L);
    }

    private static double units(long bytes, int unitBytes) {
        return Math.max(1, Math.ceil((double) bytes / unitBytes));
    }

    /** The read or write units of all physical partitions. A request may overdraw; later ones then wait longer. */
    private final class Capacity {
        private final int fullPerSecond;
        private final double[] left = new double[PARTITIONS];
        private double perSecond;
        private long filledAtMs = Long.MIN_VALUE / 2;
        private double used;

        Capacity(int perSecond) {
            this.fullPerSecond = perSecond;
            this.perSecond = perSecond;
        }

        boolean hasUnits(String partitionKey) {
            fill();
            return left[partition(partitionKey)] >= 1;
        }

        void take(String partitionKey, double units) {
            left[partition(partitionKey)] -= units;
            used += units;
        }

        void leave(double part) {
            fill();
            perSecond = fullPerSecond * part;
        }

        void exhaustFor(Duration time) {
            filledAtMs = clock.millis() + time.toMillis();
            for (int i = 0; i < PARTITIONS; i++) {
                left[i] = 0;
            }
        }

        private void fill() {
            long passedMs = Math.max(0, clock.millis() - filledAtMs);
            filledAtMs += passedMs;
            for (int i = 0; i < PARTITIONS; i++) {
                left[i] = Math.min(perSecond, left[i] + perSecond * passedMs / 1_000);
            }
        }

        private int partition(String partitionKey) {
            return Math.floorMod(partitionKey.hashCode(), PARTITIONS);
        }
    }
}
