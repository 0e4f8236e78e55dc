package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.Lanes;
import io.tidemark.layout.ErasureOrders;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.PlacesCursor;
import io.tidemark.layout.RowRemoval;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SegmentFinder;
import io.tidemark.produce.ErasureService;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Carries out an {@link ErasurePlan} in a restored log, before that log serves a request.
 *
 * <p><b>What must hold.</b> No reader gets an erased record again. A record that was written after the erasure of its
 * key stays. After any crash, a second run completes the first.
 *
 * <p><b>The steps.</b>
 *
 * <ol>
 *   <li>{@link #search} reads the partitions. The records of erasures have only hashes, so this also finds the keys.
 *   <li>Each key that was found gets a tombstone, because the first one was dropped, and a consumer may have missed it.
 *   <li>Each segment with an erased record is replaced. An erasure request would do that too, but only minutes later,
 *       and it would also remove later writes of the key.
 *   <li>The Iceberg tables get their requests.
 *   <li>The restored log gets the records of the erasures. They come last, because they mark the work as done.
 * </ol>
 */
final class ErasureRepeater {
    /** Each partition holds a part of a segment in memory, and an upload. */
    private static final int PARTITIONS_AT_ONCE = 4;

    private final ObjectStore objects;
    private final ItemStore items;
    private final ErasureService erasures;
    private final RuntimeEnvironment environment;
    private final PartitionHeadStore heads;

    /** The cutover searches while the old table still serves, and again when both tables are retired. */
    private final Map<Search, Found> searched = new ConcurrentHashMap<>();

    /** @param end where the segments end. It tells a search from an earlier one, if the partition has grown since. */
    record Search(Topic topic, PartitionId partition, long start, long end, ErasedRecords erased) {}

    /**
     * @param offsets for each segment with erased records, the offset of the last one
     * @param keys the keys that get a tombstone
     * @param tombstones those of unfinished erasure requests, which fail without them
     */
    private record Found(NavigableSet<Long> offsets, Set<Bytes> keys, Set<Long> tombstones) {}

    ErasureRepeater(ObjectStore objects, ItemStore items, ErasureService erasures, RuntimeEnvironment environment) {
        this.objects = objects;
        this.items = items;
        this.erasures = erasures;
        this.environment = environment;
        this.heads = new PartitionHeadStore(items);
    }

    /** Finds the erased records. Only reads. Call it when all records are in segments, but before the gaps are left. */
    List<Search> search(ErasurePlan plan) {
        List<Topic> topics = LogSwitch.publicTopics(items);
        ErasedRecords erased = ErasedRecords.of(plan.missing(), topics);
        List<Search> searches = new ArrayList<>();
        for (Topic topic : topics) {
            List<PartitionId> partitions = topic.partitions().stream()
                    .filter(partition -> erased.mayBeIn(topic, partition))
                    .toList();
            heads.readAll(partitions)
                    .forEach((partition, head) -> searches.add(new Search(
                            topic,
                            partition,
                            head.offsets().low(),
                            head.offsets().merged(),
                            erased)));
        }
        new Lanes(environment.executor(), PARTITIONS_AT_ONCE).forEach(searches, this::resultOf);
        return searches;
    }

    private Found resultOf(Search search) {
        if (!searched.containsKey(search)) {
            searched.put(search, read(search));
        }
        return searched.get(search);
    }

    private Found read(Search search) {
        PartitionId partition = search.partition();
        Set<Long> tombstones = ErasureOrders.read(items, partition).orders().stream()
                .map(ErasureOrders.Order::offset)
                .collect(Collectors.toSet());
        Found found = new Found(new TreeSet<>(), new HashSet<>(), tombstones);
        LogIterator.ofSegments(items, partition, search.start(), search.end()).forEachRemaining(segment -> {
            for (List<BatchByteRange> chunk : BatchLoader.chunks(partition, List.of(segment), search.start())) {
                for (StoredBatch batch : new BatchLoader(objects).load(chunk)) {
                    forEachRecord(batch, record -> note(search, segment, record, found));
                }
            }
        });
        return found;
    }

    private static void note(Search search, LogSegment segment, StoredRecord record, Found found) {
        boolean isErased = isErased(search, found, record);
        if (isErased) {
            found.offsets().tailSet(segment.beginOffset()).clear();
            found.offsets().add(record.offset());
        }
        record.key().ifPresent(key -> {
            if (isErased && search.erased().endOf(search.partition(), key).isPresent()) {
                found.keys().add(Bytes.copyOf(key.asByteBuffer()));
            } else if (record.value().isPresent()) {
                // A tombstone would also delete this later write.
                found.keys().remove(key);
            }
        });
    }

    private static boolean isErased(Search search, Found found, StoredRecord record) {
        return search.erased().contains(search.topic(), search.partition(), record)
                && !found.tombstones().contains(record.offset());
    }

    /** The key of a transaction marker has the bytes of a small integer, so markers are left out. */
    private static void forEachRecord(StoredBatch batch, Consumer<StoredRecord> action) {
        if (!batch.isControl()) {
            batch.visit(Integer.MAX_VALUE, (record, _) -> {
                action.accept(record);
                return true;
            });
        }
    }

    /** Call this when the partitions have their gaps, because the tombstones need unused offsets. */
    void repeat(ErasurePlan plan, List<Search> searches, ReplacedLog replaced) {
        new Lanes(environment.executor(), PARTITIONS_AT_ONCE).forEach(searches, search -> {
            Found found = resultOf(search);
            if (!found.offsets().isEmpty()) {
                erase(search, found);
            }
        });
        List<StoredTable> laterTables =
                replaced.items().map(ErasurePlan::tablesOf).orElse(List.of());
        for (StoredTable table : ErasurePlan.tablesOf(items)) {
            boolean wasDropped =
                    laterTables.stream().noneMatch(later -> later.createdAt().equals(table.createdAt()));
            removeRows(table, wasDropped, plan);
        }
        new Lanes(environment.executor(), LogSwitch.AT_ONCE).forEach(plan.missing(), record -> record.store(items));
    }

    private void erase(Search search, Found found) {
        PartitionId partition = search.partition();
        long erasedBefore = heads.read(partition).orElseThrow().offsets().erased();
        for (Bytes key : found.keys()) {
            appendTombstone(new TopicPartition(search.topic().name(), partition.partition()), key);
        }
        // Below this offset, maintenance rebuilds the key index, and the sweep does not keep replaced segments for
        // long.
        PartitionHead head = heads.read(partition).orElseThrow();
        long erased = Math.max(head.offsets().erased(), found.offsets().last() + 1);
        heads.update(partition, head.raiseErased(erased));
        Instant now = items.now(environment.clock());
        ErasureRecord.InPartition link = new ErasureRecord.InPartition(partition.partition(), erased, erasedBefore);
        if (erased > erasedBefore) {
            new ErasureRecord(now.toEpochMilli(), partition.topic(), Bytes.EMPTY, link).store(items);
        }
        PartitionMaintenanceTask due =
                PartitionMaintenanceTask.exactly(search.topic().name(), partition, now);
        items.put(due.key(), due.encode(), List.of());
        rewriteSegments(search, found);
    }

    /**
     * A topic can refuse the tombstone for good, for example at its limit of unfinished erasures. That must not block
     * the cutover, so the records then go without one.
     */
    private void appendTombstone(TopicPartition partition, Bytes key) {
        if (erasures.repeat(partition, key) instanceof ResultOrError.Failure<?>(var details)
                && details.error().retriable()) {
            throw new RepairException("an erasure in " + partition + " cannot be repeated: " + details.message());
        }
    }

    private void rewriteSegments(Search search, Found found) {
        PartitionId partition = search.partition();
        SegmentSwapper swapper = SegmentSwapper.open(
                items, objects, environment, partition, search.topic().config().segmentCompression());
        requireUnchanged(swapper.prepare(), partition);
        swapper.allowGaps();
        // The batch locations in the time index name the old objects. Maintenance then adds the new ones.
        items.delete(PlacesCursor.key(partition), List.of());
        for (long offset : found.offsets()) {
            LogSegment old = SegmentFinder.containing(items, partition, offset).orElseThrow();
            swapper.filter(old, batch -> withoutErased(search, found, batch))
                    .ifPresent(
                            result -> requireUnchanged(swapper.swap(List.of(old), result, swapper.state()), partition));
        }
    }

    private static Optional<StoredBatch> withoutErased(Search search, Found found, StoredBatch batch) {
        Set<Long> erased = new HashSet<>();
        forEachRecord(batch, record -> {
            if (isErased(search, found, record)) {
                erased.add(record.offset());
            }
        });
        if (erased.isEmpty()) {
            return Optional.of(batch);
        }
        return BatchCompactor.compact(
                batch,
                (offset, _, _) -> erased.contains(offset) ? CompactionDecision.DROP : CompactionDecision.KEEP,
                0);
    }

    private static void requireUnchanged(boolean isUnchanged, PartitionId partition) {
        if (!isUnchanged) {
            throw new RepairException("another process changes the segments of partition " + partition);
        }
    }

    /** @param wasDropped whether the table was dropped after the backup, so that later erasures have left it out */
    private void removeRows(StoredTable table, boolean wasDropped, ErasurePlan plan) {
        List<Long> ends = endsOf(table);
        for (ErasureRecord erasure : plan.missing()) {
            if (!erasure.topic().equals(table.topicId()) || erasure.keyHash().isEmpty()) {
                continue;
            }
            switch (erasure.scope()) {
                case ErasureRecord.InTable in -> request(erasure, in.origin(), lowest(in.ends(), ends));
                case ErasureRecord.InPartition in
                when wasDropped -> request(erasure, "", lowest(RowRemoval.endsOf(in.partition(), in.end()), ends));
                case ErasureRecord.InPartition _ -> {}
            }
        }
    }

    /** Returns where the partitions of a table's topic end; an empty list if that topic is deleted. */
    private List<Long> endsOf(StoredTable table) {
        return LogSwitch.publicTopics(items).stream()
                .filter(table::belongsTo)
                .flatMap(topic -> topic.partitions().stream())
                .map(partition ->
                        heads.read(partition).map(head -> head.offsets().high()).orElse(0L))
                .toList();
    }

    /**
     * Limits the ends of an erasure to those of the restored partitions. An empty list means all rows. That was right
     * for a deleted topic, but it would also remove the rows that the restored topic gets later.
     */
    private static List<Long> lowest(List<Long> erased, List<Long> restored) {
        if (erased.isEmpty() || restored.isEmpty()) {
            return erased.isEmpty() ? restored : erased;
        }
        return IntStream.range(0, Math.min(erased.size(), restored.size()))
                .mapToObj(i -> Math.min(erased.get(i), restored.get(i)))
                .toList();
    }

    private void request(ErasureRecord erasure, String origin, List<Long> ends) {
        RowRemoval rows = new RowRemoval(erasure.topic(), erasure.keyHash(), true, Optional.of(origin), 0, ends, "", 0);
        items.put(rows.key(), rows.encode(), List.of(ItemFormatVersion.absentCondition()));
    }
}
