package io.tidemark.audit;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoredObject;
import io.tidemark.sweep.OrphanObjectSweep;
import io.tidemark.sweep.ReferencedObjectIds;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Counts orphans: objects that no item refers to. Not thread-safe.
 *
 * <p>Orphans are normal. For example, a merge copies batches into a segment, and then no item needs the old objects. A
 * periodic cleanup, the {@code OrphanObjectSweep}, deletes orphans. So the audit reports old orphans as a problem only
 * if no sweep has started recently.
 */
final class OrphanObjectAudit {
    private static final int OBJECTS_PER_LIST = 1_000;
    private static final int ITEMS_PER_QUERY = 200;

    private final ObjectStore objects;
    private final ItemStore items;
    private final long oldestAllowedMs;
    private final ReferencedObjectIds referenced =
            new ReferencedObjectIds(ReferencedObjectIds.MAX_IDS, 0, ObjectId.PREFIX_COUNT);

    OrphanObjectAudit(ObjectStore objects, ItemStore items, Instant now, Duration maxAge) {
        this.objects = objects;
        this.items = items;
        this.oldestAllowedMs = now.minus(maxAge).toEpochMilli();
    }

    /**
     * Counts the objects that no item refers to. If an item cannot be read, counts nothing, because this item may refer
     * to any object.
     */
    void check(AuditReportBuilder findings) {
        try {
            new ItemIterator(items, TopicItem.range(Optional.empty(), ITEMS_PER_QUERY))
                    .forEachRemaining(this::addObjectsOfTopic);
        } catch (UnreadableItemException e) {
            findings.add(AuditRule.ITEM_IS_READABLE, "orphan objects", "not counted: " + e.getMessage());
            return;
        }
        boolean sweepIsLate = isSweepLate();
        checkObjects(ObjectId.KEY_PREFIX, sweepIsLate, findings);
        checkObjects(LogSegment.KEY_PREFIX, sweepIsLate, findings);
    }

    private void addObjectsOfTopic(ItemQueryResult.ItemWithKey entry) {
        Topic topic = TopicItem.decode(entry.key(), entry.item()).topic();
        for (int i = 0; i < topic.partitionCount(); i++) {
            addObjectsOfPartition(topic.partition(i));
        }
    }

    private void addObjectsOfPartition(PartitionId partition) {
        items.get(PartitionHead.key(partition))
                .map(item -> PartitionHead.decode(PartitionHead.key(partition), item))
                .ifPresent(head -> addObjectsOfBatches(head.tail()));
        new ItemIterator(items, BatchReferencePage.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY))
                .forEachRemaining(entry -> addObjectsOfBatches(
                        BatchReferencePage.decode(entry.key(), entry.item()).references()));
        SwapItem.read(items, partition)
                .swap()
                .ifPresent(swap -> referenced.add(swap.result().object()));
        new ItemIterator(items, LogSegment.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY))
                .forEachRemaining(entry -> referenced.add(
                        LogSegment.decode(entry.key(), entry.item()).object()));
    }

    private void addObjectsOfBatches(List<BatchReference> references) {
        references.stream()
                .filter(BatchReference.InObject.class::isInstance)
                .map(BatchReference.InObject.class::cast)
                .forEach(reference -> referenced.add(reference.object()));
    }

    /** Returns whether the last {@code OrphanObjectSweep} started too long ago, or its start time is unknown. */
    private boolean isSweepLate() {
        try {
            return items.get(OrphanSweepCursor.key())
                    .map(OrphanSweepCursor::decode)
                    .filter(cursor -> cursor.begunAt().toEpochMilli() >= oldestAllowedMs)
                    .isEmpty();
        } catch (UnreadableItemException e) {
            return true;
        }
    }

    private void checkObjects(String prefix, boolean sweepIsLate, AuditReportBuilder findings) {
        List<StoredObject> listed = objects.list(prefix, "", OBJECTS_PER_LIST);
        while (!listed.isEmpty()) {
            listed.forEach(object -> checkObject(object, sweepIsLate, findings));
            listed = objects.list(prefix, listed.get(listed.size() - 1).key(), OBJECTS_PER_LIST);
        }
    }

    private void checkObject(StoredObject object, boolean sweepIsLate, AuditReportBuilder findings) {
        Optional<ObjectId> segment = LogSegment.objectOfKey(object.key());
        Optional<ObjectId> id = segment.or(() -> ObjectId.ofKey(object.key()));
        if (id.isEmpty() || !referenced.covers(id.get()) || referenced.contains(id.get())) {
            return;
        }
        findings.countOrphan(object.sizeBytes());
        long graceMs = segment.isPresent() ? OrphanObjectSweep.SEGMENT_GRACE.toMillis() : 0;
        if (sweepIsLate && id.get().timeMs() < oldestAllowedMs - graceMs) {
            findings.add(AuditRule.ORPHANS_ARE_DELETED, object.key(), "no item refers to this object");
        }
    }
}
