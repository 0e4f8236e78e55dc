package io.tidemark.partition;

import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The state of a partition at the moment when its head was read. Used by one thread at a time.
 *
 * <p>Methods throw {@link StalePartitionHeadException} if maintenance has moved data since then.
 * {@link PartitionReader} catches the exception and retries with a new snapshot.
 */
public final class PartitionSnapshot {
    private final PartitionId partition;
    private final PartitionHead head;
    private final PartitionHeadStore heads;
    private final ItemStore items;
    private final BatchLoader loader;

    /**
     * The last query of the time index. It is cached, so that a search does not repeat it when the
     * {@link BatchLocation} had no match.
     */
    private Optional<IndexQuery> lastIndexQuery = Optional.empty();

    private record IndexQuery(long timestampMs, Optional<TimeIndexEntry> entry) {}

    PartitionSnapshot(PartitionId partition, PartitionHead head, PartitionHeadStore heads, BatchLoader loader) {
        this.partition = partition;
        this.head = head;
        this.heads = heads;
        this.items = heads.items();
        this.loader = loader;
    }

    public PartitionId partition() {
        return partition;
    }

    public PartitionHead head() {
        return head;
    }

    public long logStartOffset() {
        return head.offsets().low();
    }

    public long highWatermark() {
        return head.offsets().high();
    }

    /** Returns the offset below which all batches have been merged into segments. */
    public long mergedOffset() {
        return head.offsets().merged();
    }

    /** Returns the last stable offset (KIP-98). All transactions that began below this offset have ended. */
    public long lastStableOffset() {
        return head.lastStableOffset();
    }

    /**
     * Returns the aborted transactions for a READ_COMMITTED read that starts at {@code offset}.
     *
     * <p>Call this before {@link #batchRangesFrom}. In the opposite order, maintenance could delete an aborted batch
     * and the entry for its abort between the two calls. You would then have the batch without the entry, so its
     * records would look committed.
     */
    public AbortedTransactionList abortedFrom(long offset) {
        return AbortedTransactionList.read(items, partition, head, offset, offset);
    }

    /**
     * Works like {@link #abortedFrom}, for a backward read from {@code end - 1} down to {@code from}. The offset
     * {@code end - 1} must be in the log.
     */
    public AbortedTransactionList.Last abortedBelow(long from, long end, long expectedRecords) {
        return AbortedTransactionList.readLast(
                items, partition, head, Math.max(from, logStartOffset()), end, expectedRecords);
    }

    /**
     * Throws if a time lookup may have missed a record because compaction ran at the same time.
     *
     * <p>Example: the log ends at offset 10 when the lookup starts, and the matching record is at offset 5. Then a
     * matching record with the same key arrives at offset 12, and compaction deletes offset 5. The lookup reads only up
     * to offset 10. It would report no match, although the log had one at all times.
     *
     * @param bound the end of the log as the lookup sees it; 10 in the example
     * @throws StalePartitionHeadException if compaction may have read records at or above {@code bound}
     */
    public void requireNoneCompactedAbove(long bound) {
        PartitionHead now = heads.read(partition)
                .orElseThrow(() -> new StalePartitionHeadException("the head of " + partition + " no longer exists"));
        if (Math.min(now.offsets().merged(), now.lastStableOffset()) > bound) {
            throw new StalePartitionHeadException("offsets above " + bound + " may have been compacted");
        }
    }

    /**
     * Returns a lazy iterator over the locations of the stored batches. It starts at the batch that contains
     * {@code offset}. Use {@link #read} to read the batches themselves.
     */
    public Iterator<BatchByteRange> batchRangesFrom(long offset) {
        return ranges(LogIterator.of(items, partition, head, offset), offset);
    }

    /**
     * Estimates the age of the first batch at or after an offset, from the items alone. Returns empty if there is no
     * such batch, or if it has no timestamp.
     */
    public Optional<Duration> ageAt(long offset, Instant now) {
        long timestampMs = timeAt(Math.max(offset, logStartOffset()));
        return timestampMs < 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.max(0, now.toEpochMilli() - timestampMs)));
    }

    /**
     * Estimates the timestamp at an offset. A block of a segment can span a day, or even months after a join, so its
     * timestamps are interpolated linearly over its offsets. For a batch that is not merged yet, the largest timestamp
     * is used. Otherwise a few late records in a stream would keep the lag alarm of every reader active.
     */
    private long timeAt(long offset) {
        for (Iterator<SegmentOrPage> parts = LogIterator.of(items, partition, head, offset); parts.hasNext(); ) {
            SegmentOrPage part = parts.next();
            for (BatchByteRange range : BatchByteRange.of(partition, part)) {
                if (range.lastOffset() >= offset) {
                    long oldestMs = part instanceof LogSegment segment
                            ? (range.minTimestampMs() < 0 ? segment.oldestMs() : range.minTimestampMs())
                            : range.maxTimestampMs();
                    double ahead = Math.min(
                            1,
                            (double) (range.lastOffset() - offset)
                                    / Math.max(1, range.lastOffset() - range.baseOffset()));
                    return range.maxTimestampMs() - (long) (ahead * Math.max(0, range.maxTimestampMs() - oldestMs));
                }
            }
        }
        return SegmentOrPage.NO_TIMESTAMP;
    }

    /**
     * Works like {@link #batchRangesFrom}, but loads only about as many pages and segments as the caller needs.
     *
     * @param expectedBytes how many bytes of batches the caller expects to read at most; 0 if it does not know
     * @param expectedRecords how many records the caller expects to read at most
     */
    public QueryingIterator<BatchByteRange> batchRangesWithReadAhead(
            long offset, long expectedBytes, long expectedRecords) {
        return ranges(LogIterator.of(items, partition, head, offset).expecting(expectedBytes, expectedRecords), offset);
    }

    /** Works like {@link #batchRangesFrom}, but ends with the segment or page that contains {@code end - 1}. */
    public QueryingIterator<BatchByteRange> batchRangesBetween(long from, long end, long expectedRecords) {
        return ranges(LogIterator.of(items, partition, head, from, end).expecting(0, expectedRecords), from);
    }

    /**
     * Works like {@link #batchRangesFrom}, but goes from the batch that contains {@code end - 1} down to {@code from}.
     */
    public QueryingIterator<BatchByteRange> batchRangesBackwards(long from, long end, long expectedRecords) {
        return ranges(new BackwardLogIterator(items, partition, head, from, end, expectedRecords), (unread, range) -> {
            if (range.baseOffset() < end) {
                unread.addFirst(range);
            }
        });
    }

    private QueryingIterator<BatchByteRange> ranges(QueryingIterator<SegmentOrPage> parts, long offset) {
        return ranges(parts, (unread, range) -> {
            if (range.lastOffset() >= offset) {
                unread.addLast(range);
            }
        });
    }

    /**
     * @param enqueue receives the ranges of each segment or page in offset order, and adds the wanted ones to the queue
     */
    private QueryingIterator<BatchByteRange> ranges(
            QueryingIterator<SegmentOrPage> parts, BiConsumer<Deque<BatchByteRange>, BatchByteRange> enqueue) {
        return new QueryingIterator<>() {
            private final Deque<BatchByteRange> unread = new ArrayDeque<>();

            @Override
            public boolean needsQuery() {
                while (unread.isEmpty() && parts.hasNext() && !parts.needsQuery()) {
                    addPart();
                }
                return unread.isEmpty() && parts.hasNext();
            }

            @Override
            public boolean hasNext() {
                while (unread.isEmpty() && parts.hasNext()) {
                    addPart();
                }
                return !unread.isEmpty();
            }

            @Override
            public void expectAll() {
                parts.expectAll();
            }

            private void addPart() {
                BatchByteRange.of(partition, parts.next()).forEach(range -> enqueue.accept(unread, range));
            }

            @Override
            public BatchByteRange next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return unread.remove();
            }
        };
    }

    /** Returns the segment of an offset below {@link #mergedOffset}. Several threads may call this at once. */
    public LogSegment segmentAt(long offset) {
        return (LogSegment) LogIterator.of(items, partition, head, offset).next();
    }

    /**
     * Returns the pages for a range of offsets that are not merged yet. Each reference in the tail is returned as a
     * page of its own.
     *
     * @param needsAll whether the first query should load several hundred pages
     */
    public Iterator<SegmentOrPage> pages(long from, long end, boolean isBackward, boolean needsAll) {
        if (isBackward) {
            BackwardLogIterator pages = new BackwardLogIterator(items, partition, head, from, end, end - from);
            if (needsAll && from == mergedOffset()) {
                pages.expectManyPages();
            }
            return pages;
        }
        LogIterator<SegmentOrPage> pages =
                LogIterator.of(items, partition, head, from).expecting(Integer.MAX_VALUE, end - from);
        if (needsAll) {
            pages.expectAll();
        }
        return pages;
    }

    public KeyFileList readKeyFiles() {
        return KeyFileList.read(items, partition);
    }

    public ObjectStore objects() {
        return loader.objects();
    }

    /** Returns whether {@link #read} loads this range from DynamoDB, which stores small objects. */
    public boolean needsTable(BatchByteRange range) {
        return loader.needsTable(range);
    }

    /**
     * Loads the batches of the ranges, and returns what {@code reader} finds in them. The reader must not keep the
     * batches. This method waits for memory while other threads hold large batches, because one request can read many
     * partitions at once.
     */
    public <T> T read(List<BatchByteRange> ranges, Function<List<StoredBatch>, T> reader) {
        return WorkMemory.PROCESS.call(BatchLoader.memoryBytes(ranges), () -> reader.apply(loader.load(ranges)));
    }

    /**
     * Reads the batches of the ranges into a buffer, one after the other.
     * Adjacent byte ranges of an object share one request.
     */
    public List<StoredBatch> loadAll(List<BatchByteRange> ranges, ByteBuffer target) {
        return loader.load(ranges, target);
    }

    /** Returns the first record of these batches that has at least this timestamp, and is not below the log start. */
    public Optional<OffsetAndTimestamp> firstAtOrAfter(long timestampMs, List<StoredBatch> batches) {
        for (StoredBatch batch : batches) {
            Optional<OffsetAndTimestamp> match = batch.firstAtOrAfter(timestampMs, logStartOffset());
            if (match.isPresent()) {
                return match;
            }
        }
        return Optional.empty();
    }

    /** Returns the offset at which a search for this timestamp can start. All records before it have a lower one. */
    public long searchStart(long timestampMs) {
        long low = logStartOffset();
        if (timestampMs > head.timeIndex().maxTimestampMs()) {
            return Math.max(low, head.offsets().sealed());
        }
        if (timestampMs <= SegmentOrPage.NO_TIMESTAMP) {
            return low;
        }
        return indexEntry(timestampMs)
                .map(entry -> Math.max(low, entry.offset()))
                .orElse(low);
    }

    /**
     * Returns the time-index entry that says where a search for this timestamp can start. Returns empty if the search
     * must start at the log start.
     */
    public Optional<TimeIndexEntry> indexEntry(long timestampMs) {
        IndexQuery query = lastIndexQuery
                .filter(last -> last.timestampMs() == timestampMs)
                .orElseGet(() -> new IndexQuery(timestampMs, readIndexEntry(timestampMs)));
        lastIndexQuery = Optional.of(query);
        return query.entry();
    }

    private Optional<TimeIndexEntry> readIndexEntry(long timestampMs) {
        long version = head.timeIndex().indexVersion();
        if (version == 0) {
            return Optional.empty();
        }
        ItemQueryResult page = items.query(TimeIndexEntry.atOrAbove(partition, version, timestampMs));
        if (page.entries().isEmpty()) {
            return Optional.empty();
        }
        ItemQueryResult.ItemWithKey first = page.entries().get(0);
        return Optional.of(TimeIndexEntry.decodeUpTo(first.key(), first.item(), timestampMs))
                .filter(entry -> entry.allowsSearchFromOffset(timestampMs, logStartOffset()));
    }
}
