package io.tidemark.sweep;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds all objects that heads and pages refer to, so that the sweep keeps them. Thread-safe.
 *
 * <p>Throws if an item is unreadable. Otherwise the sweep would delete objects that are still in use.
 */
final class ReferencedObjectFinder {
    private static final int TOPICS_PER_QUERY = 500;
    private static final int ITEMS_PER_QUERY = 200;

    /** How many partitions are read at the same time. */
    private static final int PARTITIONS_AT_ONCE = 64;

    private static final Logger LOG = LoggerFactory.getLogger(ReferencedObjectFinder.class);

    private final ObjectStore objects;
    private final ItemStore items;
    private final PartitionHeadStore heads;
    private final Executor executor;

    ReferencedObjectFinder(ObjectStore objects, ItemStore items, Executor executor) {
        this.objects = objects;
        this.items = items;
        this.heads = new PartitionHeadStore(items);
        this.executor = executor;
    }

    /** @param isTopicChecked is shared by the partitions of a topic, so that only the first without a head reads the others */
    private record UncheckedPartition(Topic topic, PartitionId id, AtomicBoolean isTopicChecked) {}

    /**
     * A partition that was scanned for references to objects.
     *
     * @param hasObsoleteItems whether the partition has segments or pages that maintenance must delete
     * @param isDue whether it has segments to join, trim or index, expired tombstones, an unfinished swap, or erasure
     *     requests
     */
    record CheckedPartition(
            Topic topic, PartitionId partition, PartitionHead head, boolean hasObsoleteItems, boolean isDue) {}

    /**
     * Collects the ids of all objects that are in use, so that the sweep keeps them.
     *
     * <p>A slow append could add a reference to an old object after its partition was scanned. The sweep would then
     * delete an object in use. To prevent this, {@code objectCutoffMs} is written into each head before the partition
     * is scanned.
     *
     * @param objectCutoffMs from now on, an append fails if its object was uploaded before this time
     * @param referenced receives the ids
     * @param onChecked called after each partition is scanned
     * @return false if the deadline passed before all partitions were scanned
     */
    boolean findAll(
            long objectCutoffMs,
            ReferencedObjectIds referenced,
            Consumer<CheckedPartition> onChecked,
            BooleanSupplier isOver) {
        List<UncheckedPartition> group = new ArrayList<>();
        for (Topic topic : TopicItem.topics(items, TOPICS_PER_QUERY)) {
            AtomicBoolean isTopicChecked = new AtomicBoolean();
            for (int i = 0; i < topic.partitionCount(); i++) {
                group.add(new UncheckedPartition(topic, topic.partition(i), isTopicChecked));
                if (group.size() < PARTITIONS_AT_ONCE) {
                    continue;
                }
                if (isOver.getAsBoolean()) {
                    return false;
                }
                checkGroup(group, objectCutoffMs, referenced, onChecked);
                group.clear();
            }
        }
        if (isOver.getAsBoolean()) {
            return false;
        }
        checkGroup(group, objectCutoffMs, referenced, onChecked);
        return true;
    }

    private void checkGroup(
            List<UncheckedPartition> group,
            long objectCutoffMs,
            ReferencedObjectIds referenced,
            Consumer<CheckedPartition> onChecked) {
        ParallelTaskRunner.map(
                        executor, group, partition -> addObjectsOfPartition(partition, objectCutoffMs, referenced))
                .forEach(checked -> checked.ifPresent(onChecked));
    }

    private Optional<CheckedPartition> addObjectsOfPartition(
            UncheckedPartition unchecked, long objectCutoffMs, ReferencedObjectIds referenced) {
        Topic topic = unchecked.topic();
        PartitionId partition = unchecked.id();
        Optional<PartitionHead> head = raiseObjectCutoff(partition, objectCutoffMs);
        if (head.isEmpty()) {
            if (!unchecked.isTopicChecked().getAndSet(true)) {
                requireNoReferences(topic, partition);
            }
            return Optional.empty();
        }
        addObjectsOfBatches(head.get().tail(), referenced);
        boolean hasObsoletePages = addObjectsOfPages(partition, head.get().offsets(), referenced);
        long low = head.get().offsets().low();
        Optional<LogSegment> first = low == 0
                ? Optional.empty()
                : ItemIterator.first(items, LogSegment.between(partition, 0, low, 1))
                        .map(entry -> LogSegment.decode(entry.key(), entry.item()));
        boolean hasObsoleteSegments =
                first.filter(segment -> segment.lastOffset() < low).isPresent();
        boolean needsTrim =
                first.filter(segment -> segment.hasRecordsBelow(low)).isPresent();
        boolean hasSegmentWork = needsTrim || needsSwapOrRecount(unchecked, head.get(), objectCutoffMs);
        boolean needsKeys = topic.config().hasKeyIndex()
                && new KeyFileSweep(items, objects, partition).repair(head.get().offsets());
        return Optional.of(new CheckedPartition(
                topic,
                partition,
                head.get(),
                hasObsoletePages || hasObsoleteSegments,
                hasSegmentWork || needsKeys || hasErasureRequests(partition, head.get())));
    }

    /**
     * Adds the object ids in each page to {@code referenced}. Returns true if any page is obsolete: already merged, or
     * below the log start.
     */
    private boolean addObjectsOfPages(
            PartitionId partition, PartitionHead.Offsets offsets, ReferencedObjectIds referenced) {
        boolean hasObsolete = false;
        for (BatchReferencePage page : ItemIterator.each(
                items,
                BatchReferencePage.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY),
                BatchReferencePage::decode)) {
            addObjectsOfBatches(page.references(), referenced);
            hasObsolete |= page.lastOffset() < Math.max(offsets.low(), offsets.merged());
        }
        return hasObsolete;
    }

    private boolean hasErasureRequests(PartitionId partition, PartitionHead head) {
        try {
            return head.offsets().erased() > 0
                    && !ErasureRequests.read(items, partition).requests().isEmpty();
        } catch (UnreadableItemException _) {
            return true;
        }
    }

    private boolean needsSwapOrRecount(UncheckedPartition partition, PartitionHead head, long timeMs) {
        try {
            SwapItem swaps = SwapItem.readIfMerged(items, partition.id(), head);
            return swaps.hasWork(head, partition.topic().config(), Instant.ofEpochMilli(timeMs))
                    || !head.sizeCount().isCurrent(head.offsets(), swaps);
        } catch (UnreadableItemException _) {
            // The visit reports it. The item names no batch object, so the sweep can go on.
            return true;
        }
    }

    private static void addObjectsOfBatches(List<BatchReference> references, ReferencedObjectIds referenced) {
        for (BatchReference reference : references) {
            if (reference instanceof BatchReference.InObject batch) {
                referenced.add(batch.object());
            }
        }
    }

    /**
     * Makes the partition reject appends of batches that were uploaded before {@code objectCutoffMs}. Returns the
     * current head, or empty if the partition has no head.
     */
    private Optional<PartitionHead> raiseObjectCutoff(PartitionId partition, long objectCutoffMs) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.atMost(PartitionHead.OBJECT_CUTOFF, objectCutoffMs))
                .set(PartitionHead.OBJECT_CUTOFF, ItemValue.of(objectCutoffMs))
                .build();
        return switch (heads.update(partition, update)) {
            case ConditionalWriteResult.Applied(var raised) -> Optional.of(raised);
            case ConditionalWriteResult.ConditionFailed(var current) -> {
                if (current.filter(head -> head.objectCutoffMs() < objectCutoffMs)
                        .isPresent()) {
                    throw new IllegalStateException("cannot raise the object cutoff in the head of " + partition);
                }
                yield current;
            }
        };
    }

    /**
     * Checks that a topic with a missing head can refer to no object. Either it was deleted, or none of its partitions has any
     * item. A late request of a copy leaves such a topic. Any other item means damage, and batch objects are shared.
     */
    private void requireNoReferences(Topic topic, PartitionId headless) {
        if (!exists(topic)) {
            return;
        }
        boolean hasItems = topic.partitions().stream()
                .map(partition -> PartitionItemKeys.everything(partition, 1))
                .anyMatch(range -> ItemIterator.first(items, range).isPresent());
        if (hasItems) {
            throw new IllegalStateException("topic " + topic.name() + " has no head item for partition " + headless
                    + ". Run `tidemark audit`. If you already deleted this topic, delete it again.");
        }
        LOG.warn(
                "the sweep is skipping a topic whose partitions have no items; delete the topic, topic={}",
                topic.name());
    }

    private boolean exists(Topic topic) {
        return items.get(TopicItem.key(topic.name()))
                .map(item -> TopicItem.decode(TopicItem.key(topic.name()), item).topic())
                .filter(found -> found.id().equals(topic.id()) && !found.deleting())
                .isPresent();
    }
}
