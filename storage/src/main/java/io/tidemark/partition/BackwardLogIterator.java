package io.tidemark.partition;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;

/** Works like {@link LogIterator}, from the end of the log: first the tail, then the pages, then the segments. */
final class BackwardLogIterator implements QueryingIterator<SegmentOrPage> {
    /** The most items of a query after a large segment, and of a query whose size is estimated. */
    private static final int FEW_ITEMS = 64;

    /** The first query loads one item, and each further one at least this many times as much. */
    private static final int QUERY_GROWTH = 4;

    private final PartitionId partition;
    private final PartitionHead.Offsets offsets;
    private final Deque<BatchReferenceWithOffset> tail;
    private final long from;
    private long end;

    private final QueriedItems entries;

    /** The caller will probably read down to this offset. */
    private final long expectedFrom;

    /** The lowest offset of the batches that the caller has got; the largest number before the first. */
    private long givenFrom = Long.MAX_VALUE;

    private final long firstEnd;
    private int lastLimit;
    private int nextLimit;

    /** Iterates over the parts that contain the offsets from {@code end - 1} down to {@code from}. */
    BackwardLogIterator(
            ItemStore items, PartitionId partition, PartitionHead head, long from, long end, long expectedRecords) {
        this.entries = new QueriedItems(items);
        this.partition = partition;
        this.offsets = head.offsets();
        this.tail = new ArrayDeque<>(head.tailWithOffsets());
        this.from = from;
        this.end = end;
        this.firstEnd = end;
        this.expectedFrom = Math.max(from, end - expectedRecords);
        this.nextLimit = end > offsets.merged() && expectedFrom <= offsets.merged() ? FEW_ITEMS : 1;
        tail.removeIf(batch -> batch.baseOffset() >= end);
    }

    /** Lets the first query load as many pages as it can. */
    void expectManyPages() {
        nextLimit = QueriedItems.MAX_ITEMS;
    }

    @Override
    public boolean hasNext() {
        return from < end;
    }

    @Override
    public SegmentOrPage next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        SegmentOrPage part = end > offsets.sealed() ? lastOfTail() : readItem();
        if (part.lastOffset() < end - 1) {
            throw missing();
        }
        if (part.lastOffset() >= givenFrom) {
            // A block of it may have batches that the caller already has.
            throw new SegmentsJoinedException(partition, end);
        }
        if (!(part instanceof LogSegment segment) || segment.hasRecordsBelow(firstEnd)) {
            givenFrom = part.beginOffset();
        }
        end = part.beginOffset();
        return part;
    }

    private SegmentOrPage lastOfTail() {
        BatchReferenceWithOffset batch = tail.removeLast();
        return new BatchReferencePage(batch.baseOffset(), List.of(batch.reference()));
    }

    @Override
    public boolean needsQuery() {
        return hasNext() && end <= offsets.sealed() && (end == offsets.merged() || entries.needsQuery());
    }

    private SegmentOrPage readItem() {
        boolean isSegment = end <= offsets.merged();
        if (end == offsets.merged() || entries.isUsedUp()) {
            lastLimit = end == offsets.merged() ? 1 : nextLimit;
            entries.begin(
                    isSegment
                            ? LogSegment.below(partition, end, lastLimit)
                            : BatchReferencePage.below(partition, end, lastLimit));
        }
        ItemQueryResult.ItemWithKey entry = entries.next().orElseThrow(this::missing);
        SegmentOrPage part = isSegment
                ? checked(LogSegment.decode(entry.key(), entry.item()))
                : BatchReferencePage.decode(entry.key(), entry.item());
        long offsetsOfItem = part.lastOffset() + 1 - part.beginOffset();
        long expectedItems = (part.beginOffset() - expectedFrom) / offsetsOfItem + 2;
        long itemsLeft = Math.max(0, part.beginOffset() - from) / offsetsOfItem + 1;
        int grown = QUERY_GROWTH * lastLimit;
        nextLimit = part.sizeBytes() > BatchLoader.CHUNK_SIZE_BYTES
                ? (int) Math.min(itemsLeft, Math.min(FEW_ITEMS, grown))
                : (int) Math.max(Math.min(FEW_ITEMS, expectedItems), Math.min(QueriedItems.MAX_ITEMS, grown));
        return part;
    }

    /** Returns the segment of the next offset, if it fits to the head. */
    private LogSegment checked(LogSegment item) {
        LogSegment segment = item;
        if (item.lastOffset() < end - 1) {
            entries.discard();
            segment = SegmentFinder.containing(entries.store(), partition, end - 1)
                    .orElseThrow(this::missing);
        }
        boolean lacksRecords = segment.fromOffset() > Math.max(from, segment.beginOffset());
        if (lacksRecords || (segment.swapped().isPresent() && segment.lastOffset() >= offsets.merged())) {
            throw missing();
        }
        return segment;
    }

    private StalePartitionHeadException missing() {
        return new StalePartitionHeadException("no item of " + partition + " contains offset " + (end - 1));
    }
}
