package io.tidemark.partition.keyindex;

import io.tidemark.layout.KeyFile;
import io.tidemark.layout.LogSegment;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.SegmentsJoinedException;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.KeyHashes;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.Predicate;

/** Reads segments, and collects the entries of a {@link KeyFile} in limited memory. Used once, by one thread. */
public final class SegmentKeys {

    private static final int MAX_ENTRIES = 2_000_000;

    private final ItemStore items;
    private final ObjectStore objects;
    private final PartitionId partition;
    private final int maxEntries;
    private final KeyHashes hasher = new KeyHashes();
    private long[] entries = new long[KeyFile.CHUNK_ENTRIES];
    private int count;
    private long next;
    private long end;
    private boolean isDamaged;

    public SegmentKeys(ItemStore items, ObjectStore objects, PartitionId partition, long memoryBytes) {
        this.items = items;
        this.objects = objects;
        this.partition = partition;
        // The array exists twice while it grows.
        this.maxEntries = (int) Math.min(MAX_ENTRIES, memoryBytes / (2 * Long.BYTES));
    }

    /**
     * Reads from an offset on, and returns the offset up to which it has come, which is higher.
     *
     * @param goesOn is asked after each download
     */
    public long read(long from, long wantedEnd, Predicate<List<BatchByteRange>> goesOn) {
        next = from;
        end = Math.min(wantedEnd, KeyFile.limitOf(from));
        try (EarlyDownloads downloads = new EarlyDownloads(objects)) {
            BatchLoader loader = new BatchLoader(objects, downloads);
            Iterator<LogSegment> segments =
                    downloads.alongSegments(partition, LogIterator.ofSegments(items, partition, from, end));
            while (next < end) {
                LogSegment segment = segments.next();
                for (List<BatchByteRange> piece : BatchLoader.chunks(partition, List.of(segment), next)) {
                    long pieceEnd = piece.getLast().lastOffset() + 1;
                    if (!add(loader, segment, piece)) {
                        isDamaged = next == from;
                        return isDamaged ? Math.min(end, pieceEnd) : next;
                    }
                    next = pieceEnd;
                    if (!goesOn.test(piece) || next >= end) {
                        return Math.min(next, end);
                    }
                }
                next = segment.lastOffset() + 1;
            }
            return end;
        }
    }

    /** Returns false, and adds nothing, if the batches are damaged. */
    private boolean add(BatchLoader loader, LogSegment segment, List<BatchByteRange> piece) {
        int before = count;
        try {
            for (StoredBatch batch : loader.load(piece)) {
                if (batch.lastOffset() >= next && batch.baseOffset() < end) {
                    hasher.visit(batch, this::add);
                }
            }
            return true;
        } catch (CorruptBatchException | StalePartitionHeadException _) {
            if (items.get(LogSegment.key(partition, segment.beginOffset()))
                    .filter(item -> LogSegment.refersTo(item, segment.object()))
                    .isEmpty()) {
                throw new SegmentsJoinedException(partition, next);
            }
            count = before;
            return false;
        }
    }

    private boolean add(long offset, List<Long> hashes) {
        if (offset >= next && offset < end) {
            if (count + hashes.size() > entries.length) {
                entries = Arrays.copyOf(entries, Math.min(2 * entries.length, maxEntries + KeyHashes.MAX_PER_RECORD));
            }
            for (long hash : hashes) {
                entries[count++] = KeyFile.entry(hash, offset);
            }
            if (count >= maxEntries) {
                end = offset + 1;
            }
        }
        return offset + 1 < end;
    }

    /** Returns whether the offsets that it has passed could not be read. */
    public boolean isDamaged() {
        return isDamaged;
    }

    public int count() {
        return count;
    }

    public PrimitiveIterator.OfLong sorted() {
        Arrays.sort(entries, 0, count);
        return Arrays.stream(entries, 0, count).iterator();
    }
}
