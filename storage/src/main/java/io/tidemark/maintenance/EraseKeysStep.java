package io.tidemark.maintenance;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureOrders;
import io.tidemark.layout.ErasureOrders.Order;
import io.tidemark.layout.ErasureOrders.State;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PlacesCursor;
import io.tidemark.layout.SwapItem;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.CompactionRecordFilter;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Maintenance step that carries out the {@link ErasureOrders} of a partition. Thread-safe.
 *
 * <p><b>What must hold.</b> A record goes only if it lies before the tombstone of an order, and has exactly its key. Markers and
 * aborts stay, so each transaction keeps its outcome. The oldest records go first, so no key falls back to an earlier value.
 *
 * <p><b>The steps.</b>
 *
 * <ol>
 *   <li>An order waits until its tombstone is in a segment, and no transaction before it is open.
 *   <li>A pass reads the keys of its orders from their tombstones. It then swaps each segment that has one of them.
 *   <li>It notes in each order below which offset its key is gone. That stays true, so runs may overlap or come late.
 *   <li>After {@code delete.retention.ms}, a swap removes the tombstone. Only then does the order end.
 * </ol>
 *
 * @param overdue learns since when an order has waited, if the step could not advance it
 */
record EraseKeysStep(ItemStore items, ObjectStore objects, RuntimeEnvironment environment, Consumer<Instant> overdue)
        implements MaintenanceStep {
    /** A pass stores its progress after this much. A failed one reads no more than that again. */
    private static final long BYTES_BETWEEN_NOTES = 16 << 20;

    private static final MaintenanceStepResult OVERTAKEN = new MaintenanceStepResult.Skipped(
            "another run has changed the segments, the key files or the erasure requests");

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.ERASE;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        if (job.head().offsets().erased() == 0) {
            return MaintenanceStepResult.idle();
        }
        Work work = new Work(job);
        MaintenanceStepResult result = OVERTAKEN;
        try {
            result = work.next();
            return result;
        } finally {
            if (!(result instanceof MaintenanceStepResult.Done)) {
                work.firstDue().filter(job.now()::isAfter).ifPresent(overdue);
            }
        }
    }

    /** One call of {@link #run}. */
    private final class Work {
        private final MaintenanceStepInput job;
        private final PartitionId partition;
        private final long low;
        private ErasureOrders stored;
        private boolean hasSwapped;

        Work(MaintenanceStepInput job) {
            this.job = job;
            this.partition = job.partition();
            this.low = job.head().offsets().low();
            this.stored = ErasureOrders.read(items, partition);
        }

        MaintenanceStepResult next() {
            List<Order> over =
                    stored.where(order -> order.offset() < low || (order.state() == State.FAILED && isDue(order)));
            if (!over.isEmpty()) {
                return end(over);
            }
            List<Order> expired = ready(State.ERASED);
            if (!expired.isEmpty()) {
                return removeTombstones(expired);
            }
            List<Order> pass = ready(stored.in(State.RUNNING).isEmpty() ? State.WAITING : State.RUNNING);
            if (!pass.isEmpty()) {
                return pass(pass);
            }
            Instant soon = job.now().plusMillis(1);
            return new MaintenanceStepResult.Idle(firstDue().map(due -> due.isBefore(soon) ? soon : due));
        }

        private List<Order> ready(State state) {
            long end = Math.min(job.head().offsets().merged(), job.head().lastStableOffset());
            // The time of a running order only measures its lag.
            return stored.where(order ->
                    order.state() == state && order.offset() < end && (state == State.RUNNING || isDue(order)));
        }

        private MaintenanceStepResult pass(List<Order> orders) {
            long sinceMs = nowMs();
            SegmentSwapper swapper = SegmentSwapper.open(
                    items, objects, environment, partition, job.topic().config().segmentCompression());
            Map<Bytes, Long> keys = new HashMap<>();
            List<Order> missing = readKeys(orders, keys);
            if (!missing.isEmpty()) {
                return giveUp(missing);
            }
            // An earlier order for the same key still needs its tombstone, and removes it itself.
            Set<Long> tombstones = stored.where(order -> order.state() != State.FAILED).stream()
                    .map(Order::offset)
                    .collect(Collectors.toSet());
            CompactionRecordFilter filter = (offset, key, hasValue) ->
                    offset < key.map(bytes -> keys.getOrDefault(bytes, 0L)).orElse(0L)
                                    && (hasValue || !tombstones.contains(offset))
                            ? CompactionDecision.DROP
                            : CompactionDecision.KEEP;
            long from = orders.stream().mapToLong(Order::next).min().orElseThrow();
            LogIterator<LogSegment> segments = segments(Math.max(low, from), orders);
            for (long unnotedBytes = 0; segments.hasNext(); ) {
                LogSegment segment = segments.next();
                // The key of a marker has the bytes of a small integer.
                if (!rewrite(
                        swapper,
                        segment,
                        batch -> batch.isControl() ? Optional.of(batch) : BatchCompactor.compact(batch, filter, 0))) {
                    return OVERTAKEN;
                }
                unnotedBytes += segment.sizeBytes();
                long fromMs = sinceMs;
                long nowMs = nowMs();
                boolean isOver = nowMs >= job.end().toEpochMilli();
                if (isOver || !segments.hasNext() || unnotedBytes >= BYTES_BETWEEN_NOTES) {
                    if (!update(old -> old.worked(fromMs, nowMs)
                            .changing(orders, order -> order.cleanBelow(segment.lastOffset() + 1, nowMs)))) {
                        return OVERTAKEN;
                    }
                    unnotedBytes = 0;
                    sinceMs = nowMs;
                }
                if (isOver && segments.hasNext()) {
                    return MaintenanceStepResult.Unfinished.INSTANCE;
                }
            }
            return done();
        }

        /** Puts the offset of its last order at each key. Returns the orders whose tombstone is not there. */
        private List<Order> readKeys(List<Order> orders, Map<Bytes, Long> keys) {
            NavigableMap<Long, Order> unread = new TreeMap<>();
            orders.forEach(order -> unread.put(order.offset(), order));
            Consumer<StoredBatch> read = batch -> {
                Order order = unread.get(batch.baseOffset());
                if (order != null
                        && order.names(batch)
                        && batch.records().get(0).value().isEmpty()) {
                    BatchCompactor.readKeys(batch, (offset, key) -> {
                        key.ifPresent(bytes -> keys.put(Bytes.copyOf(bytes.asByteBuffer()), offset));
                        return key.isPresent() && unread.remove(offset) != null;
                    });
                }
            };
            segments(orders.get(0).offset(), orders).forEachRemaining(segment -> {
                for (BatchByteRange block : BatchByteRange.of(partition, segment)) {
                    if (!unread.subMap(block.baseOffset(), block.lastOffset() + 1)
                            .isEmpty()) {
                        new BatchLoader(objects).load(List.of(block)).forEach(read);
                    }
                }
            });
            return List.copyOf(unread.values());
        }

        /** If a compaction has removed a tombstone, it has removed the earlier records too. Any other loss fails its order. */
        private MaintenanceStepResult giveUp(List<Order> missing) {
            // A compaction moves `cleaned` before it clears its cursor, so the head is read last.
            long compacted = Math.max(
                    SwapItem.read(items, partition)
                            .passes()
                            .unfinished()
                            .map(cursor -> cursor.scanEnd())
                            .orElse(0L),
                    currentHead().offsets().cleaned());
            long nowMs = nowMs();
            if (!update(old -> old.changing(
                    missing,
                    order -> order.offset() < compacted ? order.cleanBelow(compacted, nowMs) : order.failed(nowMs)))) {
                return OVERTAKEN;
            }
            List<Long> failed = missing.stream()
                    .filter(order -> stored.orders().contains(order.failed(nowMs)))
                    .map(Order::offset)
                    .toList();
            if (!failed.isEmpty()) {
                throw new IllegalStateException(
                        "some erasures failed, because their tombstones are no longer at offsets " + failed
                                + ". Run `tidemark erase` again for their keys.");
            }
            return done();
        }

        /** Handles those that share the segment of the first. */
        private MaintenanceStepResult removeTombstones(List<Order> expired) {
            SegmentSwapper swapper = SegmentSwapper.open(
                    items, objects, environment, partition, job.topic().config().segmentCompression());
            LogSegment segment = segments(expired.get(0).offset(), expired).next();
            Map<Long, Order> inside = expired.stream()
                    .filter(order -> order.offset() <= segment.lastOffset())
                    .collect(Collectors.toMap(Order::offset, order -> order));
            boolean isRemoved = rewrite(swapper, segment, batch -> {
                Order order = inside.get(batch.baseOffset());
                return order != null && order.names(batch) ? Optional.empty() : Optional.of(batch);
            });
            return isRemoved && outdateKeyFiles(segment.lastOffset()) ? end(List.copyOf(inside.values())) : OVERTAKEN;
        }

        /**
         * Makes each release build the key files up to an offset again. Release 0.9.0 does not see that an erasure has made a file
         * stale. If it has joined such a file with new entries, the time of that file no longer shows it either.
         */
        private boolean outdateKeyFiles(long lastOffset) {
            KeyFileList list = KeyFileList.read(items, partition);
            List<KeyFile> files = list.files().stream()
                    .map(file -> file.hasObject() && file.from() <= lastOffset ? file.halfRebuiltTo(file.from()) : file)
                    .toList();
            return files.equals(list.files())
                    || new KeyFileList(list.topic(), list.merged(), files, list.stored())
                            .write(items, partition)
                            .isPresent();
        }

        private MaintenanceStepResult end(List<Order> orders) {
            Set<Long> offsets = orders.stream().map(Order::offset).collect(Collectors.toSet());
            boolean isUpdated = update(old -> old.with(old.where(order -> !offsets.contains(order.offset()))));
            return isUpdated ? done() : OVERTAKEN;
        }

        /** Returns false if another run has changed the segments since the swapper was opened. */
        private boolean rewrite(
                SegmentSwapper swapper, LogSegment segment, Function<StoredBatch, Optional<StoredBatch>> filter) {
            if (!swapper.prepare()) {
                return false;
            }
            Optional<LogSegment> result = swapper.filter(segment, filter);
            if (result.isPresent() && !hasSwapped) {
                hasSwapped = true;
                swapper.allowGaps();
                // The places in the time index name the old objects. That only makes lookups slower.
                items.delete(PlacesCursor.key(partition), List.of());
            }
            return result.isEmpty() || swapper.swap(List.of(segment), result.get(), swapper.state());
        }

        private boolean update(UnaryOperator<ErasureOrders> change) {
            Optional<ErasureOrders> written = ErasureOrders.update(items, partition, environment, change);
            stored = written.orElse(stored);
            return written.isPresent();
        }

        /** Returns the segments from an offset on, up to that of the last order. */
        private LogIterator<LogSegment> segments(long from, List<Order> orders) {
            return LogIterator.ofSegments(
                    items, partition, from, orders.getLast().offset() + 1);
        }

        private MaintenanceStepResult done() {
            return new MaintenanceStepResult.Done(hasSwapped ? currentHead() : job.head(), true);
        }

        private PartitionHead currentHead() {
            return new PartitionHeadStore(items).read(partition).orElse(job.head());
        }

        Optional<Instant> firstDue() {
            return stored.orders().stream().map(this::dueOf).min(Instant::compareTo);
        }

        private boolean isDue(Order order) {
            return dueOf(order).toEpochMilli() <= nowMs();
        }

        private Instant dueOf(Order order) {
            return stored.dueOf(order, job.topic().config().deleteRetention());
        }

        private long nowMs() {
            return environment.clock().millis();
        }
    }
}
