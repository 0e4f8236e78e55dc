package io.tidemark.ops.audit;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoredObject;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.sweep.OrphanNotes;
import io.tidemark.sweep.OrphanObjectSweep;
import io.tidemark.sweep.ReferencedObjectIds;
import io.tidemark.sweep.RestoreWindow;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts orphans: objects that no item refers to. Not thread-safe.
 *
 * <p>Orphans are normal. For example, a merge copies batches into a segment, and then no item needs the old objects. A
 * periodic cleanup, the {@code OrphanObjectSweep}, deletes orphans. So the audit reports old orphans as a problem only
 * if no sweep has started recently, and it does not keep them for a restore. A restored table has an old sweep, and does not
 * know the newer objects. So orphans are no problem while the bucket belongs to another table, or while maintenance is paused.
 */
final class OrphanObjectAudit {
    private static final int OBJECTS_PER_LIST = 1_000;
    private static final int ITEMS_PER_QUERY = 200;

    private final ObjectStore objects;
    private final ItemStore items;
    private final long oldestAllowedMs;
    private final ReferencedObjectIds referenced =
            new ReferencedObjectIds(ReferencedObjectIds.MAX_IDS, 0, ObjectId.PREFIX_COUNT);
    private String tableId = "";
    private long keptObjects;
    private long keptBytes;

    OrphanObjectAudit(ObjectStore objects, ItemStore items, Instant now, Duration maxAge) {
        this.objects = objects;
        this.items = items;
        this.oldestAllowedMs = now.minus(maxAge).toEpochMilli();
    }

    /**
     * Counts the objects that no item refers to. If an item cannot be read, counts nothing, because this item may refer
     * to any object.
     */
    void check(boolean isPaused, AuditReportBuilder findings) {
        try {
            tableId = TableIdItem.read(items).orElse("");
            new ItemIterator(items, TopicItem.range(Optional.empty(), ITEMS_PER_QUERY))
                    .forEachRemaining(this::addObjectsOfTopic);
        } catch (UnreadableItemException e) {
            findings.add(AuditRule.ITEM_IS_READABLE, "orphan objects", "not counted: " + e.getMessage());
            return;
        }
        Optional<String> otherOwner = new BucketOwnership(objects, items).otherOwner();
        boolean sweepIsLate = !isPaused && otherOwner.isEmpty() && isSweepLate();
        checkObjects(ObjectId.KEY_PREFIX, sweepIsLate, findings);
        checkObjects(LogSegment.KEY_PREFIX, sweepIsLate, findings);
        if (otherOwner.isPresent()) {
            findings.explainOrphans("the bucket belongs to " + otherOwner.get());
        } else if (keptObjects > 0) {
            findings.explainOrphans("%,d of them, %,d bytes, are kept for a restore".formatted(keptObjects, keptBytes));
        }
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
        ItemIterator.stream(
                        items,
                        BatchReferencePage.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY),
                        BatchReferencePage::decode)
                .forEach(page -> addObjectsOfBatches(page.references()));
        SwapItem.read(items, partition)
                .swap()
                .ifPresent(swap -> referenced.add(swap.result().object()));
        ItemIterator.stream(
                        items, LogSegment.between(partition, 0, Long.MAX_VALUE, ITEMS_PER_QUERY), LogSegment::decode)
                .forEach(segment -> referenced.add(segment.object()));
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
        } catch (UnreadableItemException _) {
            return true;
        }
    }

    private void checkObjects(String prefix, boolean sweepIsLate, AuditReportBuilder findings) {
        String after = prefix;
        List<StoredObject> listed = objects.list(prefix, "", OBJECTS_PER_LIST);
        while (!listed.isEmpty()) {
            String last = listed.getLast().key();
            Map<StoredObject, ObjectId> orphans = new LinkedHashMap<>();
            listed.forEach(object -> idIfOrphan(object.key()).ifPresent(id -> orphans.put(object, id)));
            if (!orphans.isEmpty()) {
                OrphanNotes notes = OrphanNotes.read(items, tableId, after, last, Set.copyOf(orphans.values()));
                orphans.forEach((object, id) -> checkOrphan(object, id, notes, sweepIsLate, findings));
            }
            after = last;
            listed = objects.list(prefix, after, OBJECTS_PER_LIST);
        }
    }

    private Optional<ObjectId> idIfOrphan(String key) {
        return LogSegment.objectOfKey(key)
                .or(() -> ObjectId.ofKey(key))
                .filter(id -> referenced.covers(id) && !referenced.contains(id));
    }

    private void checkOrphan(
            StoredObject object, ObjectId id, OrphanNotes notes, boolean sweepIsLate, AuditReportBuilder findings) {
        findings.countOrphan(object.sizeBytes());
        long graceMs = object.key().startsWith(LogSegment.KEY_PREFIX) ? OrphanObjectSweep.SEGMENT_GRACE.toMillis() : 0;
        long dueMs = notes.of(id)
                .map(note -> RestoreWindow.SHORTEST.endOf(note).toEpochMilli())
                .orElse(id.timeMs() + graceMs);
        if (sweepIsLate && dueMs < oldestAllowedMs) {
            findings.add(AuditRule.ORPHANS_ARE_DELETED, object.key(), "no item refers to this object");
        } else if (notes.of(id).isPresent()) {
            keptObjects++;
            keptBytes += object.sizeBytes();
        }
    }
}
