package io.tidemark.partition;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Iterates over the log of a partition: first the segments, then the pages, then the tail. Reads the stored items only
 * when the caller needs them. Used by one thread.
 *
 * <p>{@link #next} throws {@link StalePartitionHeadException} if a part of the log is missing. The usual reason is that
 * maintenance has moved this part since the head was read.
 */
public final class LogIterator<T extends SegmentOrPage> implements QueryingIterator<T> {
    private static final int ITEMS_PER_QUERY = 64;

    /**
     * The iterator estimates how many pages or segments hold the bytes that the caller wants. It loads this many extra
     * pages, because pages differ in size.
     */
    private static final int SPARE_PAGES = 4;

    private static final int SPARE_SEGMENTS = 1;

    /**
     * Once the caller has read more than it expected, each query loads this many times as much as it has read so far.
     */
    private static final int QUERY_GROWTH = 3;

    private final PartitionId partition;
    private final Class<T> type;
    private final Bounds bounds;
    private final Iterator<BatchReferenceWithOffset> tail;
    private final QueriedItems entries;

    /** End offset (exclusive) of the range that {@link #entries} covers. At this offset, a new query is needed. */
    private long entriesEnd;

    /** The item limit for a query of small items. It grows with the number of items that the caller has consumed. */
    private int grownLimit;

    private long next;

    /** How many bytes the caller expects to read, or 0 if unknown. Decides how many items one query loads. */
    private long expectedBytes;

    /** How many records the caller expects to read at most. Decides at which offset a query ends. */
    private long expectedRecords = Long.MAX_VALUE;

    /** Size of the batches in the last page that was read; 0 before the first page. */
    private long lastPageBytes;

    private long lastSegmentBytes;

    /**
     * Segments hold the offsets below {@code merged}, and pages those below {@code sealed}. The caller wants [from,
     * end).
     */
    private record Bounds(long from, long merged, long sealed, long end) {}

    private LogIterator(
            ItemStore items, PartitionId partition, Class<T> type, Bounds bounds, List<BatchReferenceWithOffset> tail) {
        this.entries = new QueriedItems(items);
        this.partition = partition;
        this.type = type;
        this.bounds = bounds;
        this.tail = tail.iterator();
        this.entriesEnd = bounds.from();
        this.next = bounds.from();
    }

    /**
     * Returns an iterator over the log, from {@code from} to the high watermark of the head. It begins with the
     * segment, page or tail batch that contains {@code from}.
     */
    public static LogIterator<SegmentOrPage> of(ItemStore items, PartitionId partition, PartitionHead head, long from) {
        return of(items, partition, head, from, Long.MAX_VALUE);
    }

    /** Works like the method above, but loads no item that begins at {@code end} or later. */
    static LogIterator<SegmentOrPage> of(
            ItemStore items, PartitionId partition, PartitionHead head, long from, long end) {
        PartitionHead.Offsets offsets = head.offsets();
        Bounds bounds = new Bounds(from, offsets.merged(), offsets.sealed(), Math.min(end, offsets.high()));
        List<BatchReferenceWithOffset> tail = head.tailWithOffsets().stream()
                .filter(batch -> batch.lastOffset() >= from)
                .toList();
        return new LogIterator<>(items, partition, SegmentOrPage.class, bounds, tail);
    }

    /**
     * Sets how many bytes and records the caller expects to read, and returns this iterator. The iterator uses them to
     * estimate how many items it should read with each query. The caller may still read on.
     */
    LogIterator<T> expecting(long sizeBytes, long records) {
        expectedBytes = sizeBytes;
        expectedRecords = records;
        return this;
    }

    /** Returns an iterator over the segments that contain the offsets from {@code from} to {@code end - 1}. */
    public static LogIterator<LogSegment> ofSegments(ItemStore items, PartitionId partition, long from, long end) {
        return new LogIterator<>(items, partition, LogSegment.class, new Bounds(from, end, end, end), List.of());
    }

    @Override
    public boolean hasNext() {
        return next < bounds.end();
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        SegmentOrPage part = next < bounds.sealed() ? readItem() : nextOfTail();
        if (part.beginOffset() > next || part.lastOffset() < next) {
            throw missing();
        }
        next = part.lastOffset() + 1;
        return type.cast(part);
    }

    @Override
    public boolean needsQuery() {
        return next < bounds.sealed() && (next >= entriesEnd || entries.needsQuery());
    }

    @Override
    public void expectAll() {
        expectedRecords = Long.MAX_VALUE;
        grownLimit = QueriedItems.MAX_ITEMS;
    }

    private Optional<ItemQueryResult.ItemWithKey> nextEntry() {
        if (next >= entriesEnd || entries.isUsedUp()) {
            entries.begin(next < bounds.merged() ? segments() : pages());
        }
        grownLimit = Math.min(QueriedItems.MAX_ITEMS, grownLimit + QUERY_GROWTH);
        return entries.next();
    }

    private LogSegment readSegment() {
        Optional<LogSegment> found;
        do {
            // Skip leftover items. A join may have put their records into the previous segment, and not deleted them
            // yet.
            found = nextEntry().map(entry -> LogSegment.decode(entry.key(), entry.item()));
        } while (!isFirst() && found.isPresent() && found.get().beginOffset() < next);
        LogSegment segment = found.filter(item -> item.beginOffset() <= next && next <= item.lastOffset())
                .or(() -> SegmentFinder.containing(entries.store(), partition, next))
                .filter(item -> item.fromOffset() <= next)
                .orElseThrow(this::missing);
        boolean isNewerThanHead =
                type != LogSegment.class && segment.swapped().isPresent() && segment.lastOffset() >= bounds.merged();
        if (isNewerThanHead || (!isFirst() && segment.beginOffset() < next)) {
            throw new SegmentsJoinedException(partition, next);
        }
        lastSegmentBytes = segment.sizeBytes();
        return segment;
    }

    private SegmentOrPage readItem() {
        if (next < bounds.merged()) {
            return readSegment();
        }
        ItemQueryResult.ItemWithKey entry = nextEntry().orElseThrow(this::missing);
        BatchReferencePage page = BatchReferencePage.decode(entry.key(), entry.item());
        lastPageBytes = page.sizeBytes();
        return page;
    }

    private ItemRangeQuery segments() {
        if (isFirst()) {
            return LogSegment.atOrBelow(partition, next);
        }
        entriesEnd = queryEnd(bounds.merged());
        return LogSegment.between(partition, next, entriesEnd, itemsPerQuery(lastSegmentBytes, SPARE_SEGMENTS));
    }

    private ItemRangeQuery pages() {
        // A query for many pages must begin exactly at a page, but the start offset may be inside one. So the first
        // query loads only the page that contains the start offset. This extra query is skipped if the caller expects
        // more data (see expecting()) and starts where the pages begin.
        boolean isPageBegin = next == bounds.merged();
        if (isFirst() && !(expectedBytes > 0 && isPageBegin)) {
            return BatchReferencePage.atOrBelow(partition, next);
        }
        entriesEnd = queryEnd(bounds.sealed());
        return BatchReferencePage.between(partition, next, entriesEnd, itemsPerQuery(lastPageBytes, SPARE_PAGES));
    }

    private long queryEnd(long bound) {
        long passed = next - bounds.from();
        long ahead = passed < expectedRecords ? expectedRecords - passed : QUERY_GROWTH * passed;
        return next + Math.min(ahead, Math.min(bound, bounds.end()) - next);
    }

    private int itemsPerQuery(long lastItemBytes, int spare) {
        if (expectedBytes <= 0 || lastItemBytes == 0) {
            // Large segments have large items, which fill a response early. A higher limit would save no query for
            // them.
            return Math.max(ITEMS_PER_QUERY, lastItemBytes > BatchLoader.CHUNK_SIZE_BYTES ? 0 : grownLimit);
        }
        return (int) Math.min(ITEMS_PER_QUERY, expectedBytes / lastItemBytes + spare);
    }

    /** Returns whether the iterator is still at its start offset. */
    private boolean isFirst() {
        return next == bounds.from();
    }

    private BatchReferencePage nextOfTail() {
        BatchReferenceWithOffset batch = tail.next();
        return new BatchReferencePage(batch.baseOffset(), List.of(batch.reference()));
    }

    private StalePartitionHeadException missing() {
        return new StalePartitionHeadException("no item of " + partition + " contains offset " + next);
    }
}
