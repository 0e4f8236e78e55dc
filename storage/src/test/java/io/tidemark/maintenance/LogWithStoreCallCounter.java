package io.tidemark.maintenance;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.sweep.SweepEnvironment;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * A test log that counts store calls. It writes the items that describe segments and pages, but no records. So even a
 * very long log is cheap to build. In this class, "part" means a segment or a page. Each part has one batch.
 */
final class LogWithStoreCallCounter {
    static final int OFFSETS_PER_PART = 10;
    static final int SIZE_BYTES = 1_000;

    final OnePartitionEnvironment env = new OnePartitionEnvironment(61);
    private final Random random = new Random(62);
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private int parts;

    /** Creates a log of segments followed by pages, with increasing timestamps. */
    LogWithStoreCallCounter(int segments, int pages) {
        for (int i = 0; i < segments; i++) {
            segment(timestampMs(parts));
        }
        set(ItemUpdate.builder().set(PartitionHead.MERGED, ItemValue.of(begin(segments))));
        for (int i = 0; i < pages; i++) {
            page(timestampMs(parts));
        }
    }

    /** Returns the base offset of the segment or page at index {@code part}, counted from 0 in log order. */
    static long begin(int part) {
        return (long) part * OFFSETS_PER_PART;
    }

    static long timestampMs(int part) {
        return SweepEnvironment.START.toEpochMilli() + 1_000L * part;
    }

    ItemStore items() {
        return new MeteredItemStore(plain(), meter);
    }

    ItemStore plain() {
        return env.items();
    }

    PartitionHead head() {
        return env.head();
    }

    /** Runs the maintenance step once for this log, and returns how many store calls it has made. */
    StoreUsage costOf(MaintenanceStep step) {
        return costOf(() -> env.run(step, head()));
    }

    StoreUsage costOf(Runnable work) {
        StoreUsage before = meter.reading();
        work.run();
        return meter.reading().minus(before);
    }

    void set(ItemUpdate.Builder update) {
        env.update(update);
    }

    /** Moves the log start to the segment or page with this index, counted from 0. Earlier ones stay in the store. */
    void moveLogStart(int part) {
        set(ItemUpdate.builder().set(PartitionHead.LOW, ItemValue.of(begin(part))));
    }

    private void segment(long timestampMs) {
        LogSegment segment = new LogSegment(
                begin(parts),
                begin(parts + 1) - 1,
                ObjectId.create(env.now(), random),
                SIZE_BYTES,
                timestampMs,
                List.of(new LogSegment.Block(begin(parts), 0, timestampMs)));
        plain().put(LogSegment.key(env.partition, begin(parts)), segment.encode(), List.of());
        sealed(timestampMs);
    }

    /**
     * Adds a page with one batch at the end of the log. If its timestamp is the largest so far, the page also gets a
     * time-index entry.
     */
    BatchReferencePage page(long timestampMs) {
        ObjectId object = ObjectId.create(env.now(), random);
        BatchReferencePage page = new BatchReferencePage(
                begin(parts),
                List.of(new BatchReference.SingleBatch(
                        object, false, 0, SIZE_BYTES, OFFSETS_PER_PART - 1, timestampMs)));
        plain().put(BatchReferencePage.key(env.partition, page.baseOffset()), page.encode(), List.of());
        sealed(timestampMs);
        return page;
    }

    private void sealed(long timestampMs) {
        PartitionHead.TimeIndexState max = head().timeIndex();
        if (timestampMs > max.maxTimestampMs()) {
            put(
                    max.indexVersion(),
                    new TimeIndexEntry(timestampMs, begin(parts), max.maxTimestampMs(), max.fromOffset()));
        }
        parts++;
        set(ItemUpdate.builder()
                .set(PartitionHead.SEALED, ItemValue.of(begin(parts)))
                .set(PartitionHead.HIGH, ItemValue.of(begin(parts)))
                .set(PartitionHead.MAX_TIMESTAMP, ItemValue.of(Math.max(timestampMs, max.maxTimestampMs())))
                .add(PartitionHead.SIZE, SIZE_BYTES));
    }

    void put(long version, TimeIndexEntry entry) {
        plain().put(TimeIndexEntry.key(env.partition, version, entry.timestampMs()), entry.encode(), List.of());
    }

    /** Returns all entries of this version of the time index, sorted by timestamp. */
    List<TimeIndexEntry> entries(long version) {
        return env.itemsOf(env.partition).stream()
                .filter(entry -> entry.key().sortKey().startsWith("I" + version + "#"))
                .map(entry -> TimeIndexEntry.decode(entry.key(), entry.item()).withoutLocations())
                .toList();
    }

    /** Returns the base offset of each segment or page with an index in {@code [from, before)}. */
    static List<Long> begins(int from, int before) {
        return LongStream.range(from, before)
                .mapToObj(part -> begin((int) part))
                .toList();
    }
}
