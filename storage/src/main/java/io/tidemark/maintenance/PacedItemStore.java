package io.tidemark.maintenance;

import io.tidemark.concurrent.LruCache;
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
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.retry.Backoff;
import io.tidemark.store.retry.ThrottlingRetry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Item store for maintenance, which leaves most of the table's capacity to clients. It spreads calls over time, and
 * repeats a throttled call after a pause. Thread-safe.
 */
final class PacedItemStore extends ForwardingItemStore {
    /** One partition of a table gives 1,000 write units a second. A sweep or purge works on one key at a time. */
    static final int WRITE_UNITS_PER_SECOND = 400;

    /** One partition of a table gives 3,000 read units a second. */
    static final int READ_UNITS_PER_SECOND = 1_500;

    /** The pauses between these attempts add up to between 3 and 6.4 seconds. */
    static final int MAX_ATTEMPTS = 8;

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofMillis(3_200));
    private static final int WRITE_UNIT_BYTES = 1_024;
    private static final int READ_UNIT_BYTES = 4_096;
    private static final int MAX_REMEMBERED = 4_000;

    private final RuntimeEnvironment environment;
    private final Budget budget;
    private final BooleanSupplier isOver;

    /** The capacity that all maintenance runs of one process share. */
    static final class Budget {
        private final Pace writes;
        private final Pace reads;

        /** The write units of the large items that queries have returned. A delete costs as much as the item. */
        private final LruCache<ItemKey, Long> largeItems = new LruCache<>(MAX_REMEMBERED);

        Budget(Clock clock, MaintenanceSettings settings) {
            this.writes = new Pace(clock, WRITE_UNITS_PER_SECOND, settings.writeCapacity());
            this.reads = new Pace(clock, READ_UNITS_PER_SECOND, settings.readCapacity());
        }
    }

    /**
     * Creates a store for one part of a maintenance run.
     *
     * @param isOver returns whether the time for this part is over. A delete that would have to wait then counts as
     *     throttled. This ends every long series of deletes in time.
     */
    PacedItemStore(ItemStore items, RuntimeEnvironment environment, Budget budget, BooleanSupplier isOver) {
        super(items);
        this.environment = environment;
        this.budget = budget;
        this.isOver = isOver;
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return send(budget.reads, 1, true, () -> super.get(key));
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        return send(budget.reads, keys.size(), true, () -> super.getAll(keys));
    }

    @Override
    public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
        return send(budget.reads, (keys.size() + 1) / 2, true, () -> super.getAllEventuallyConsistent(keys));
    }

    @Override
    public Instant now(Clock processClock) {
        return send(budget.reads, 1, true, () -> super.now(processClock));
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        ItemQueryResult result = send(budget.reads, 1, true, () -> super.query(range));
        long totalBytes = 0;
        for (ItemQueryResult.ItemWithKey entry : result.entries()) {
            long bytes = ItemSize.bytes(entry.key(), entry.item());
            totalBytes += bytes;
            if (bytes > WRITE_UNIT_BYTES) {
                budget.largeItems.put(entry.key(), writeUnits(bytes));
            }
        }
        // The price is known only now, so the next call waits for it.
        budget.reads.take(totalBytes / READ_UNIT_BYTES);
        return result;
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        long units = writeUnits(ItemSize.bytes(key, item));
        return send(budget.writes, units, conditions.isEmpty(), () -> super.put(key, item, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        if (isOver.getAsBoolean() && !budget.writes.take(0).isZero()) {
            throw new StoreUnavailableException(
                    Effect.NONE, Kind.THROTTLED, "the run has no time left to wait for write capacity");
        }
        long units = budget.largeItems.get(key).orElse(1L);
        return send(budget.writes, units, conditions.isEmpty(), () -> super.delete(key, conditions));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return send(budget.writes, 1, false, () -> super.update(key, update));
    }

    /** Makes the call. If it is not idempotent, repeats it only after an attempt that surely had no effect. */
    private <T> T send(Pace pace, long units, boolean isIdempotent, Supplier<T> call) {
        Supplier<T> paced = () -> {
            Duration wait = pace.take(units);
            if (!wait.isZero()) {
                environment.sleeper().sleep(wait);
            }
            return call.get();
        };
        return new ThrottlingRetry(environment, BACKOFF).call(paced, (failure, failures, _) -> {
            pace.slowDown();
            return failures < MAX_ATTEMPTS && (isIdempotent || ThrottlingRetry.wasRefused(failure));
        });
    }

    private static long writeUnits(long bytes) {
        return Math.ceilDiv(bytes, WRITE_UNIT_BYTES);
    }
}
