package io.tidemark.benchmarks.bill;

import io.tidemark.cluster.cost.ItemsByCause;
import io.tidemark.common.Bytes;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Supplier;

/** Stores in memory that answer as slowly as AWS, and add the price of each request to its cause. Thread-safe. */
final class BilledStores implements AutoCloseable {
    private static final Duration OBJECT_PUT = Duration.ofMillis(60);
    private static final Duration OBJECT_GET = Duration.ofMillis(25);
    private static final Duration ITEM = Duration.ofMillis(5);

    private static final int OFFSETS_PARTITIONS = 8;

    /** A segment is uploaded in parts of this size. Each part is a put. */
    private static final double PART_BYTES = 8 << 20;

    /** The other puts of a segment: the start of the upload, a last small part, and the completion. */
    private static final int PUTS_PER_SEGMENT = 3;

    private static final Price PUT_DOLLARS = Price.of(new StoreUsage(
            new StoreUsage.ItemReads(0, 0, 0, 0, 0),
            new StoreUsage.ItemWrites(0, 0, 0, 0, 0),
            new StoreUsage.ObjectReads(0, 0, 0),
            new StoreUsage.ObjectWrites(1, 0, 0)));

    private final SlowMotion time;
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final ItemStore meteredItems = new MeteredItemStore(store.items(), meter);
    private final ObjectStore meteredObjects = new MeteredObjectStore(store.objects(), meter);
    private final Map<Cause, Price> dollars = new EnumMap<>(Cause.class);
    private volatile Phase phase = Phase.TRAFFIC;

    // Guarded by this.
    private OptionalDouble unitsPerSecond = OptionalDouble.empty();
    private double unitsLeft;
    private long refillNanos;

    enum Phase {
        TRAFFIC,
        MERGE,
        SWEEP
    }

    BilledStores(SlowMotion time) {
        this.time = time;
    }

    void begin(Phase next) {
        phase = next;
    }

    ItemStore items() {
        return new Table();
    }

    ObjectStore objects() {
        return new Bucket();
    }

    /** Returns the dollars of each cause since the last call. */
    synchronized Map<Cause, Price> takeDollars() {
        Map<Cause, Price> taken = new EnumMap<>(dollars);
        dollars.clear();
        return taken;
    }

    synchronized long writeUnits() {
        return meter.reading().itemWrites().writeUnits();
    }

    /** Throttles writes to the table above this rate. Unlike DynamoDB, it saves unused units for only one second. */
    synchronized void limitWriteUnits(OptionalDouble perSecond) {
        unitsPerSecond = perSecond;
        unitsLeft = perSecond.orElse(0);
        refillNanos = time.nanos();
    }

    private <T> T write(Cause cause, Supplier<T> request) {
        return call(cause, ITEM, () -> {
            unitsPerSecond.ifPresent(this::checkUnitsLeft);
            long before = writeUnits();
            T result = request.get();
            unitsLeft -= (double) (writeUnits() - before);
            return result;
        });
    }

    private void checkUnitsLeft(double perSecond) {
        long now = time.nanos();
        unitsLeft = Math.min(perSecond, unitsLeft + perSecond * (double) (now - refillNanos) / 1e9);
        refillNanos = now;
        if (unitsLeft < 1) {
            throw new StoreUnavailableException(Effect.NONE, Kind.THROTTLED, "the table has no write units left");
        }
    }

    private <T> T call(Cause cause, Duration delay, Supplier<T> request) {
        if (!time.skipsWaits()) {
            time.sleep(delay);
        }
        synchronized (this) {
            StoreUsage before = meter.reading();
            T result = request.get();
            add(cause, Price.of(meter.reading().minus(before)));
            return result;
        }
    }

    private synchronized void add(Cause cause, Price amount) {
        dollars.merge(cause, amount, Price::plus);
    }

    /** @param growsWithData whether maintenance makes this request for some batches, and not for each visit */
    private Cause cause(Cause ofTraffic, boolean growsWithData) {
        return switch (phase) {
            case TRAFFIC -> ofTraffic;
            case MERGE -> growsWithData ? Cause.MERGED_DATA : Cause.MERGED_PARTITIONS;
            case SWEEP -> growsWithData ? Cause.SWEPT_OBJECTS : Cause.SWEPT_PARTITIONS;
        };
    }

    /** The keys are those of docs/internals/stored.md. */
    private Cause cause(String partitionKey, String sortKey, boolean isWrite) {
        if (partitionKey.startsWith("D#")) {
            return cause(isWrite ? Cause.SMALL_UPLOADS : Cause.READS, true);
        }
        if (partitionKey.startsWith("P#") && (sortKey.startsWith("B#") || sortKey.startsWith("I"))) {
            return cause(isWrite ? Cause.SEALS : Cause.READS, phase == Phase.MERGE);
        }
        if (partitionKey.startsWith("X#")) {
            return cause(Cause.TRANSACTIONS, false);
        }
        if (sortKey.startsWith("server#")) {
            return cause(Cause.TIMERS, false);
        }
        return cause(isWrite ? Cause.SCHEDULE : Cause.READS, false);
    }

    private Cause cause(ItemKey key, boolean isWrite) {
        return cause(key.partitionKey(), key.sortKey(), isWrite);
    }

    private Cause cause(ItemKey key, ItemUpdate update) {
        if (!key.sortKey().equals("H")) {
            return cause(key, true);
        }
        Cause ofTraffic = switch (ItemsByCause.causeOfHeadUpdate(update)) {
            case APPENDS -> Cause.APPENDS;
            case MARKERS -> Cause.MARKERS;
            default -> Cause.SEALS;
        };
        return cause(ofTraffic, false);
    }

    @Override
    public void close() {
        store.close();
    }

    private final class Table implements ItemStore {
        @Override
        public Instant now(Clock processClock) {
            return call(cause(Cause.READS, false), ITEM, () -> meteredItems.now(processClock));
        }

        @Override
        public Optional<Item> get(ItemKey key) {
            return call(cause(key, false), ITEM, () -> meteredItems.get(key));
        }

        @Override
        public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
            // The server reads the heads of all partitions of __consumer_offsets, to see who leads them.
            boolean isElection = keys.size() == OFFSETS_PARTITIONS
                    && keys.stream().allMatch(key -> key.sortKey().equals("H"));
            Cause cause = isElection
                    ? cause(Cause.TIMERS, false)
                    : cause(keys.iterator().next(), false);
            return call(cause, ITEM, () -> meteredItems.getAll(keys));
        }

        @Override
        public Map<ItemKey, Item> getAllEventuallyConsistent(Set<ItemKey> keys) {
            ItemKey first = keys.iterator().next();
            Cause cause = first.sortKey().equals("H") ? cause(Cause.POLLS, false) : cause(first, false);
            return call(cause, ITEM, () -> meteredItems.getAllEventuallyConsistent(keys));
        }

        @Override
        public ItemQueryResult query(ItemRangeQuery range) {
            Cause cause = range.partition().equals("T")
                    ? cause(Cause.TIMERS, false)
                    : cause(range.partition(), range.from(), false);
            return call(cause, ITEM, () -> meteredItems.query(range));
        }

        @Override
        public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
            // The index entries of a segment grow with its data. Counting the first one so too errs on the high side.
            boolean isPerMerge = phase == Phase.MERGE && !key.sortKey().startsWith("I");
            Cause cause = isPerMerge ? Cause.MERGED_PARTITIONS : cause(key, true);
            return write(cause, () -> meteredItems.put(key, item, conditions));
        }

        @Override
        public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
            return write(cause(key, true), () -> meteredItems.delete(key, conditions));
        }

        @Override
        public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
            return write(cause(key, update), () -> meteredItems.update(key, update));
        }
    }

    private final class Bucket implements ObjectStore {
        @Override
        public boolean putIfAbsent(String key, Bytes content) {
            return call(cause(Cause.UPLOADS, false), OBJECT_PUT, () -> meteredObjects.putIfAbsent(key, content));
        }

        /** The segments of a short run are small. They are priced as the start of a segment of the usual size. */
        @Override
        public ObjectWriter write(String key) {
            add(cause(Cause.UPLOADS, false), PUT_DOLLARS.times(PUTS_PER_SEGMENT));
            ObjectWriter writer = store.objects().write(key);
            return new ObjectWriter() {
                @Override
                public void append(Bytes part) {
                    add(cause(Cause.UPLOADS, true), PUT_DOLLARS.times(part.size() / PART_BYTES));
                    writer.append(part);
                }

                @Override
                public boolean commitIfAbsent() {
                    return writer.commitIfAbsent();
                }

                @Override
                public void close() {
                    writer.close();
                }
            };
        }

        @Override
        public Optional<Bytes> get(String key, long position, int length) {
            return call(cause(Cause.READS, true), OBJECT_GET, () -> meteredObjects.get(key, position, length));
        }

        @Override
        public List<StoredObject> list(String prefix, String after, int limit) {
            List<StoredObject> listed =
                    call(cause(Cause.READS, false), OBJECT_GET, () -> meteredObjects.list(prefix, after, limit));
            // A day has many more objects than this run, and each thousand of them needs another list request.
            add(cause(Cause.READS, true), PUT_DOLLARS.times((double) listed.size() / ObjectStore.MAX_LISTED));
            return listed;
        }

        @Override
        public void delete(List<String> keys) {
            store.objects().delete(keys);
        }
    }
}
