package io.tidemark.ops.audit;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.CompactionCursor;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.SegmentFinder;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectRange;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks the stored data of one partition: the head, all batches, the time index and the transactions. Not thread-safe.
 */
record PartitionAudit(
        EarlyDownloads objects, ItemStore items, PartitionUnderAudit partition, AuditReportBuilder findings) {
    private static final int ITEMS_PER_QUERY = 100;
    private static final int MAX_TAIL_LENGTH = 128;

    void check() {
        checkHead(partition.head());
        TimeIndexAudit index = TimeIndexAudit.load(items, partition, findings);
        TransactionAudit transactions = TransactionAudit.load(items, partition, findings);
        BatchAudit batches = new BatchAudit(objects, partition, index, transactions, findings);
        SegmentAudit segments = new SegmentAudit(objects, partition, index, transactions, findings);
        checkSegments(segments);
        checkPages(batches, index);
        objects.along(partition.head().tailWithOffsets().iterator(), batch -> batches.rangesOf(List.of(batch)))
                .forEachRemaining(batches::check);
        transactions.checkUnfinished();
        checkSegmentsAhead(segments);
        checkPagesAhead();
        checkCompactionCursor();
        if (partition.offsets().erased() > 0) {
            findings.decode(
                    where(ErasureRequests.key(partition.id())), () -> ErasureRequests.read(items, partition.id()));
        }
        new QueueAudit(items, partition, findings).check();
    }

    private void checkHead(PartitionHead head) {
        PartitionHead.Offsets offsets = head.offsets();
        if (offsets.low() < 0 || offsets.low() > offsets.high()) {
            inconsistent("log start " + offsets.low() + ", high watermark " + offsets.high());
        }
        if (offsets.merged() < 0 || offsets.merged() > offsets.sealed() || offsets.sealed() > offsets.high()) {
            inconsistent("merged " + offsets.merged() + ", sealed " + offsets.sealed() + ", high watermark "
                    + offsets.high());
        }
        if (head.tail().size() > MAX_TAIL_LENGTH) {
            inconsistent("the tail has " + head.tail().size() + " batches, more than " + MAX_TAIL_LENGTH);
        }
        head.producers().forEach((id, producer) -> {
            for (ProducerState.Batch batch : producer.batches()) {
                if (batch.baseOffset() + batch.recordCount() > offsets.high()) {
                    inconsistent("producer " + id + " has a batch at offset " + batch.baseOffset()
                            + ", above the high watermark " + offsets.high());
                }
            }
        });
    }

    private void inconsistent(String detail) {
        findings.add(AuditRule.HEAD_IS_CONSISTENT, partition.name(), detail);
    }

    private void checkSegments(SegmentAudit segments) {
        long next = partition.offsets().low();
        long end = partition.offsets().merged();
        if (next >= end) {
            return;
        }
        long first = beginOfSegment(next);
        Optional<LogSegment> last = Optional.empty();
        Iterator<Optional<LogSegment>> entries = readAhead(
                LogSegment.between(partition.id(), first, end, ITEMS_PER_QUERY),
                this::decodeSegment,
                segments::rangesOf);
        while (entries.hasNext()) {
            Optional<LogSegment> segment = entries.next().filter(item -> !item.isReservation());
            if (segment.isEmpty()) {
                continue;
            }
            if (last.filter(before -> before.covers(segment.get())).isPresent()) {
                // A stopped join has yet to delete this item, so a reader that begins in it still needs its object.
                segments.checkLength(segment.get());
            } else {
                last = segment;
                next = checkNext(next, segment.get().fromOffset(), segment.get().lastOffset(), "segment");
                segments.check(segment.get());
            }
        }
        checkEnd(next, end, "segments");
    }

    private long beginOfSegment(long offset) {
        Optional<Long> begin;
        try {
            begin = SegmentFinder.containing(items, partition.id(), offset).map(LogSegment::beginOffset);
        } catch (UnreadableItemException _) {
            // The walk through the segments reports it.
            begin = Optional.empty();
        }
        return begin.or(() -> PartitionItemKeys.firstOffset(items, LogSegment.atOrBelow(partition.id(), offset)))
                .orElse(offset);
    }

    private void checkPages(BatchAudit batches, TimeIndexAudit index) {
        long next = Math.max(partition.offsets().low(), partition.offsets().merged());
        long end = partition.offsets().sealed();
        if (next >= end) {
            return;
        }
        long first = PartitionItemKeys.firstOffset(items, BatchReferencePage.atOrBelow(partition.id(), next))
                .orElse(next);
        Iterator<Optional<BatchReferencePage>> entries = readAhead(
                BatchReferencePage.between(partition.id(), first, end, ITEMS_PER_QUERY),
                this::decodePage,
                page -> batches.rangesOf(page.referencesWithOffsets()));
        while (entries.hasNext()) {
            Optional<BatchReferencePage> page = entries.next();
            if (page.isPresent()) {
                next = checkNext(next, page.get().baseOffset(), page.get().lastOffset(), "page");
                page.get().referencesWithOffsets().forEach(batches::check);
                index.checkLocations(page.get());
            }
        }
        checkEnd(next, end, "pages");
    }

    /** Returns the decoded items of a query, and downloads the ranges of many of them together. */
    private <T> Iterator<Optional<T>> readAhead(
            ItemRangeQuery query,
            Function<ItemQueryResult.ItemWithKey, Optional<T>> decode,
            Function<T, List<ObjectRange>> rangesOf) {
        return objects.along(
                ItemIterator.stream(items, query, ItemQueryResult.ItemWithKey::new)
                        .map(decode)
                        .iterator(),
                part -> part.map(rangesOf).orElse(List.of()));
    }

    /**
     * Reports an audit finding unless a page or segment continues the log without a gap.
     *
     * @param expected the first offset after the pages or segments that were already checked
     * @param first the first offset of this page or segment
     * @param last its last offset
     * @return the offset at which the log must continue after this page or segment
     */
    private long checkNext(long expected, long first, long last, String kind) {
        if (first > expected) {
            findings.add(
                    AuditRule.LOG_HAS_NO_GAP,
                    partition.name(),
                    "no item has offset " + expected + "; the next " + kind + " starts at " + first);
        } else if (last < expected) {
            findings.add(
                    AuditRule.LOG_HAS_NO_GAP,
                    partition.name(),
                    "the " + kind + " from " + first + " ends at " + last + ", but must contain offset " + expected);
        }
        return Math.max(expected, last + 1);
    }

    private void checkEnd(long next, long end, String kind) {
        if (next != end) {
            findings.add(
                    AuditRule.LOG_HAS_NO_GAP,
                    partition.name(),
                    "the " + kind + " end before offset " + next + ", expected " + end);
        }
    }

    /**
     * Reports unexpected segments. Normally, all segments lie below {@code merged}, the offset up to which the head
     * says that the log is merged.
     *
     * <p>An unfinished merge is the exception, because it writes its segment before it updates the head. So a segment
     * is allowed if it begins exactly at {@code merged}, and contains no offset of the tail. The next merge
     * commits it without reading it, so its object must exist.
     */
    private void checkSegmentsAhead(SegmentAudit segments) {
        long merged = partition.offsets().merged();
        new ItemIterator(items, LogSegment.between(partition.id(), merged, Long.MAX_VALUE, ITEMS_PER_QUERY))
                .forEachRemaining(entry -> decodeSegment(entry).ifPresent(segment -> {
                    if (segment.beginOffset() > merged
                            || segment.lastOffset() >= partition.offsets().sealed()) {
                        unexpected("segment", segment.beginOffset());
                    } else {
                        segments.checkLength(segment);
                    }
                }));
    }

    /**
     * Reports unexpected pages. Normally, all pages come before the first offset of the tail.
     *
     * <p>Unfinished sealing is the exception, because it copies the tail into a page before it updates the head. So a
     * page is allowed if it begins with the same batches as the tail.
     */
    private void checkPagesAhead() {
        long sealed = partition.offsets().sealed();
        new ItemIterator(items, BatchReferencePage.between(partition.id(), sealed, Long.MAX_VALUE, ITEMS_PER_QUERY))
                .forEachRemaining(entry -> decodePage(entry)
                        .filter(page -> page.baseOffset() > sealed || !matchesTail(page))
                        .ifPresent(page -> unexpected("page", page.baseOffset())));
    }

    /**
     * Returns whether the given page could be a sealed copy of the tail: both begin with the same batches. Their
     * lengths may differ, because the audit reads the head and the page at different times.
     */
    private boolean matchesTail(BatchReferencePage page) {
        List<BatchReference> tail = partition.head().tail();
        int common = Math.min(page.references().size(), tail.size());
        return page.references().subList(0, common).equals(tail.subList(0, common));
    }

    private void unexpected(String kind, long offset) {
        findings.add(AuditRule.NO_UNEXPECTED_ITEM, partition.name(), "the " + kind + " at offset " + offset);
    }

    /**
     * Checks that the item in which compaction saves its progress can be decoded. If the item is corrupt, the partition
     * cannot be compacted.
     */
    private void checkCompactionCursor() {
        ItemKey key = CompactionCursor.key(partition.id());
        items.get(key).ifPresent(item -> findings.decode(where(key), () -> SwapItem.decode(partition.id(), item)));
    }

    private Optional<LogSegment> decodeSegment(ItemQueryResult.ItemWithKey entry) {
        return findings.decode(where(entry.key()), () -> LogSegment.decode(entry.key(), entry.item()));
    }

    private Optional<BatchReferencePage> decodePage(ItemQueryResult.ItemWithKey entry) {
        return findings.decode(where(entry.key()), () -> BatchReferencePage.decode(entry.key(), entry.item()));
    }

    private String where(ItemKey key) {
        return partition.name() + " " + key.sortKey();
    }
}
