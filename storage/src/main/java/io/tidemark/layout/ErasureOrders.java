package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.ConflictRetry;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The item {@code E} of a partition: its orders to erase the history of a key. An order names its tombstone, so the item has no
 * key of a record. An order takes 32 bytes: the components of its record, in their order.
 *
 * <p>The item is never deleted before its topic. Otherwise a late write could bring a finished order back.
 *
 * @param revision rises with each write; 0 if the item is not stored
 * @param orders in the order of their offsets
 * @param ranMs for how long the last pass has worked
 * @param progressMs when a pass has last stored its progress
 */
public record ErasureOrders(long revision, List<Order> orders, long ranMs, long progressMs) {
    public static final ErasureOrders NONE = new ErasureOrders(0, List.of(), 0, 0);
    public static final int MAX_ORDERS = 2_000;

    /** A failed order stays this long, so that an operator sees it. */
    private static final Duration FAILED_TIME = Duration.ofDays(30);

    private static final Duration MAX_REST = Duration.ofDays(1);
    private static final int REST_PER_WORK = 10;
    private static final int MAX_ATTEMPTS = 10;
    private static final int ORDER_BYTES = 4 * Long.BYTES;
    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final String ORDERS = "orders";

    public enum State {
        WAITING,
        RUNNING,
        /** Only the tombstone is left. */
        ERASED,
        /** The tombstone was lost before the end of the pass, and the key with it. */
        FAILED
    }

    /**
     * An order to remove the records that lie before a tombstone, and have its key.
     *
     * @param orderedMs the timestamp of the tombstone
     * @param next the key has no record below this offset; -1 if the order has failed
     * @param changedMs when {@code next} was set
     */
    public record Order(long offset, long orderedMs, long next, long changedMs) {
        public State state() {
            if (next <= 0) {
                return next == 0 ? State.WAITING : State.FAILED;
            }
            return next > offset ? State.ERASED : State.RUNNING;
        }

        public boolean needsPass() {
            return next >= 0 && next <= offset;
        }

        /** After a restore, offsets are used again. So the time must show that this is no producer's tombstone. */
        public boolean names(StoredBatch batch) {
            return batch.baseOffset() == offset
                    && batch.lastOffset() == offset
                    && batch.producerId().isEmpty()
                    && batch.maxTimestampMs() == orderedMs;
        }

        public Order cleanBelow(long end, long nowMs) {
            return needsPass() && end > next ? new Order(offset, orderedMs, end, nowMs) : this;
        }

        public Order failed(long nowMs) {
            return needsPass() ? new Order(offset, orderedMs, -1, nowMs) : this;
        }
    }

    public ErasureOrders {
        orders = orders.stream().sorted(Comparator.comparingLong(Order::offset)).toList();
    }

    public List<Order> where(Predicate<Order> wanted) {
        return orders.stream().filter(wanted).toList();
    }

    public List<Order> in(State state) {
        return where(order -> order.state() == state);
    }

    public ErasureOrders with(List<Order> newer) {
        return new ErasureOrders(revision, newer, ranMs, progressMs);
    }

    /** Changes the orders that have the offsets of these. */
    public ErasureOrders changing(List<Order> some, UnaryOperator<Order> change) {
        List<Long> offsets = some.stream().map(Order::offset).toList();
        return with(orders.stream()
                .map(order -> offsets.contains(order.offset()) ? change.apply(order) : order)
                .toList());
    }

    /** Notes that a pass has worked between two times. Call this before the change of its orders. */
    public ErasureOrders worked(long fromMs, long toMs) {
        long beforeMs = in(State.RUNNING).isEmpty() ? 0 : ranMs;
        return new ErasureOrders(revision, orders, beforeMs + Math.max(0, toMs - fromMs), toMs);
    }

    /** Returns from when maintenance has work with this order. */
    public Instant dueOf(Order order, Duration deleteRetention) {
        long changedMs = order.changedMs();
        return Instant.ofEpochMilli(
                switch (order.state()) {
                    case WAITING ->
                        Math.max(changedMs, progressMs + Math.min(MAX_REST.toMillis(), REST_PER_WORK * ranMs));
                    case RUNNING -> changedMs;
                    case ERASED -> changedMs + Math.min(deleteRetention.toMillis(), Long.MAX_VALUE - changedMs);
                    case FAILED -> changedMs + FAILED_TIME.toMillis();
                });
    }

    public static ItemKey key(PartitionId partition) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), "E");
    }

    public static ErasureOrders read(ItemStore items, PartitionId partition) {
        return items.get(key(partition)).map(item -> decode(partition, item)).orElse(NONE);
    }

    /** Changes the stored item, and returns the result. Returns empty if other writers always came first. */
    public static Optional<ErasureOrders> update(
            ItemStore items,
            PartitionId partition,
            RuntimeEnvironment environment,
            UnaryOperator<ErasureOrders> change) {
        return ConflictRetry.run(environment, MAX_ATTEMPTS, () -> {
            ErasureOrders old = read(items, partition);
            ErasureOrders changed = change.apply(old);
            ErasureOrders next = new ErasureOrders(old.revision + 1, changed.orders, changed.ranMs, changed.progressMs);
            ItemCondition unchanged = old.revision == 0
                    ? ItemCondition.absent(REVISION)
                    : ItemCondition.equal(REVISION, ItemValue.of(old.revision));
            ConditionalWriteResult<Item> result = items.put(key(partition), next.encode(), List.of(unchanged));
            return result instanceof ConditionalWriteResult.Applied ? Optional.of(next) : Optional.empty();
        });
    }

    public Item encode() {
        ByteBuffer packed = ByteBuffer.allocate(orders.size() * ORDER_BYTES);
        orders.forEach(order -> packed.putLong(order.offset())
                .putLong(order.orderedMs())
                .putLong(order.next())
                .putLong(order.changedMs()));
        return new ItemBuilder()
                .set(REVISION, ItemValue.of(revision))
                .set(ORDERS, ItemValue.of(Bytes.wrap(packed.array())))
                .set("ran", ItemValue.of(ranMs))
                .set("progressAt", ItemValue.of(progressMs))
                .build();
    }

    public static ErasureOrders decode(PartitionId partition, Item item) {
        AttributeReader read = ItemFormatVersion.read("erasure requests of " + partition, item);
        ByteBuffer packed = read.bytes(ORDERS).asByteBuffer();
        if (packed.remaining() % ORDER_BYTES != 0) {
            throw read.damaged(ORDERS, "a list of erasure requests");
        }
        List<Order> orders = new ArrayList<>();
        while (packed.hasRemaining()) {
            orders.add(new Order(packed.getLong(), packed.getLong(), packed.getLong(), packed.getLong()));
        }
        return new ErasureOrders(read.number(REVISION), orders, read.number("ran"), read.number("progressAt"));
    }
}
