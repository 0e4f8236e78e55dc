package io.tidemark.ops.repair;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.ErasureLink;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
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
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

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
    private final Map<Search, Matches> searched = new ConcurrentHashMap<>();

    /** @param end where the segments end. It tells a search from an earlier one, if the partition has grown since. */
    record Search(Topic topic, PartitionId partition, long start, long end, ErasedRecords erased) {}

    /**
     * What a search has found in its partition.
     *
     * @param lastOffsets for each segment with erased records, by its first offset, the offset of the last one
     * @param keys the keys that get a tombstone
     * @param tombstones those of unfinished erasure requests, which fail without them
     */
    private record Matches(NavigableMap<Long, Long> lastOffsets, Set<Bytes> keys, Set<Long> tombstones) {}

    ErasureRepeater(ObjectStore objects, ItemStore items, ErasureService erasures, RuntimeEnvironment environment) {
        this.objects = objects;
        this.items = items;
        this.erasures = erasures;
        this.environment = environment;
        this.heads = new PartitionHeadStore(items);
    }

    /** Finds the erased records. Only reads. Call it when all records are in segments, but before the gaps are left. */
    List<Search> search(ErasurePlan plan) {
        List<Topic> topics = Cutover.publicTopics(items);
        Map<String, TopicErasures> byTopic = TopicErasures.byName(plan.missing(), topics);
        List<Search> searches = new ArrayList<>();
        for (Topic topic : topics) {
            ErasedRecords erased = ErasedRecords.of(topic, byTopic);
            List<PartitionId> partitions = topic.partitions().stream()
                    .filter(partition -> erased.mayBeIn(partition.partition()))
                    .toList();
            heads.readAll(partitions)
                    .forEach((partition, head) -> searches.add(new Search(
                            topic,
                            partition,
                            head.offsets().low(),
                            head.offsets().merged(),
                            erased)));
        }
        new ParallelLoop(environment.executor(), PARTITIONS_AT_ONCE).forEach(searches, this::resultOf);
        return searches;
    }

    private Matches resultOf(Search search) {
        if (!searched.containsKey(search)) {
            searched.put(search, read(search));
        }
        return searched.get(search);
    }

    private Matches read(Search search) {
        PartitionId partition = search.partition();
        Set<Long> tombstones = ErasureRequests.read(items, partition).requests().stream()
                .map(ErasureRequests.ErasureRequest::offset)
                .collect(Collectors.toSet());
        Matches matches = new Matches(new TreeMap<>(), new HashSet<>(), tombstones);
        LogIterator.ofSegments(items, partition, search.start(), search.end()).forEachRemaining(segment -> {
            for (List<BatchByteRange> chunk : BatchLoader.chunks(partition, List.of(segment), search.start())) {
                for (StoredBatch batch : new BatchLoader(objects).load(chunk)) {
                    forEachRecord(batch, record -> addIfErased(search, segment, record, matches));
                }
            }
        });
        return matches;
    }

    private static void addIfErased(Search search, LogSegment segment, StoredRecord record, Matches matches) {
        if (record.key().isEmpty()) {
            return;
        }
        Bytes key = record.key().get();
        if (isErased(search, matches, record)) {
            matches.lastOffsets().put(segment.beginOffset(), record.offset());
            // A dead letter that goes only because of its origin gets no tombstone, which would remove other records.
            if (search.erased().own().covers(search.partition().partition(), record.offset(), key)) {
                matches.keys().add(Bytes.copyOf(key.asByteBuffer()));
            }
        } else if (record.value().isPresent()) {
            // A tombstone would also delete this later write.
            matches.keys().remove(key);
        }
    }

    private static boolean isErased(Search search, Matches matches, StoredRecord record) {
        return search.erased().contains(search.partition().partition(), record)
                && !matches.tombstones().contains(record.offset());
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
        new ParallelLoop(environment.executor(), PARTITIONS_AT_ONCE).forEach(searches, search -> {
            Matches matches = resultOf(search);
            if (!matches.lastOffsets().isEmpty()) {
                erase(search, matches);
            }
        });
        ErasedRows.requestRemovals(items, plan.missing());
        List<ErasureLink> links = replaced.related()
                .map(log -> new UnrecordedErasures(items, log).linksToCarry(items.now(environment.clock())))
                .orElse(List.of());
        ParallelLoop writers = new ParallelLoop(environment.executor(), Cutover.AT_ONCE);
        writers.forEach(plan.missing(), record -> record.store(items));
        writers.forEach(links, link -> link.store(items));
    }

    private void erase(Search search, Matches matches) {
        PartitionId partition = search.partition();
        long erasedBefore = heads.read(partition).orElseThrow().offsets().erased();
        for (Bytes key : matches.keys()) {
            appendTombstone(new TopicPartition(search.topic().name(), partition.partition()), key);
        }
        // Below "erased", maintenance rebuilds the key index, and the sweep deletes replaced segments early.
        PartitionHead head = heads.read(partition).orElseThrow();
        long erased = Math.max(
                head.offsets().erased(), matches.lastOffsets().lastEntry().getValue() + 1);
        heads.update(partition, head.raiseErased(erased));
        Instant now = items.now(environment.clock());
        if (erased > erasedBefore) {
            new ErasureLink(now.toEpochMilli(), partition, erasedBefore, erased).store(items);
        }
        PartitionMaintenanceTask due =
                PartitionMaintenanceTask.exactly(search.topic().name(), partition, now);
        items.put(due.key(), due.encode(), List.of());
        rewriteSegments(search, matches);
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

    private void rewriteSegments(Search search, Matches matches) {
        PartitionId partition = search.partition();
        SegmentSwapper swapper = SegmentSwapper.open(
                items, objects, environment, partition, search.topic().config().segmentCompression());
        requireUnchanged(swapper.prepare(), partition);
        swapper.allowGaps();
        // The batch locations in the time index name the old objects. Maintenance then adds the new ones.
        items.delete(BatchLocationsCursor.key(partition), List.of());
        for (long offset : matches.lastOffsets().values()) {
            LogSegment old = SegmentFinder.containing(items, partition, offset).orElseThrow();
            swapper.filter(old, batch -> withoutErased(search, matches, batch))
                    .ifPresent(
                            result -> requireUnchanged(swapper.swap(List.of(old), result, swapper.state()), partition));
        }
    }

    private static Optional<StoredBatch> withoutErased(Search search, Matches matches, StoredBatch batch) {
        Set<Long> erased = new HashSet<>();
        forEachRecord(batch, record -> {
            if (isErased(search, matches, record)) {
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
            throw new RepairException("another process is changing the segments of partition " + partition);
        }
    }
}
