package io.tidemark.partition;

import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange.BatchSource;
import io.tidemark.record.Bytes;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.KafkaError;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads batches from their objects, and checks the length, checksum and offsets of each batch. Thread-safe. */
public final class BatchLoader {
    /** Approximate maximum size of one ranged GET. Larger reads are split into parallel requests. */
    private static final int RANGE_SIZE_BYTES = 1 << 20;

    /**
     * Maximum size of a chunk: a group of batches that are loaded into memory together. A single batch or segment block
     * is never split, so it may exceed this limit.
     */
    static final int CHUNK_SIZE_BYTES = 8 << 20;

    private static final int BASE_OFFSET_SIZE_BYTES = Long.BYTES;

    private final ObjectStore objects;

    public BatchLoader(ObjectStore objects) {
        this.objects = objects;
    }

    /**
     * Splits the batches of these segments and pages into chunks that each fit into memory. A chunk is a list of byte
     * ranges, which the caller can read with {@link #load}.
     *
     * @param from the first log offset that the caller needs. Byte ranges with only earlier records are left out.
     */
    public static List<List<BatchByteRange>> chunks(
            PartitionId partition, List<? extends SegmentOrPage> parts, long from) {
        List<List<BatchByteRange>> chunks = new ArrayList<>();
        long sizeBytes = 0;
        for (SegmentOrPage part : parts) {
            for (BatchByteRange range : BatchByteRange.of(partition, part)) {
                if (range.lastOffset() < from) {
                    continue;
                }
                sizeBytes += range.sizeBytes();
                if (chunks.isEmpty() || sizeBytes > CHUNK_SIZE_BYTES) {
                    chunks.add(new ArrayList<>());
                    sizeBytes = range.sizeBytes();
                }
                chunks.get(chunks.size() - 1).add(range);
            }
        }
        return chunks;
    }

    /**
     * Reads all batches in these {@link BatchByteRange}s, in order.
     *
     * @throws StalePartitionHeadException if an object does not exist any more, because maintenance has compacted or
     *     deleted it
     */
    public List<StoredBatch> load(List<BatchByteRange> ranges) {
        List<List<BatchByteRange>> groups = adjacent(ranges);
        List<ObjectRange> objectRanges = new ArrayList<>(groups.size());
        for (List<BatchByteRange> group : groups) {
            if (group.get(0).source() instanceof BatchSource.Stored source) {
                objectRanges.add(new ObjectRange(source.objectKey(), source.position(), sizeBytes(group)));
            }
        }
        Iterator<Optional<Bytes>> contents = objects.getAll(objectRanges).iterator();
        List<StoredBatch> batches = new ArrayList<>();
        for (List<BatchByteRange> group : groups) {
            BatchByteRange first = group.get(0);
            if (first.source() instanceof BatchSource.GeneratedMarker source) {
                Bytes marker = source.marker().bytes();
                batches.add(checked(first, StoredBatch.at(first.baseOffset(), marker)));
            } else {
                addBatches(batches, group, contents.next());
            }
        }
        return batches;
    }

    /**
     * Groups {@link BatchByteRange}s that are contiguous in the same object, so that each group needs only one ranged
     * GET.
     */
    private static List<List<BatchByteRange>> adjacent(List<BatchByteRange> ranges) {
        List<List<BatchByteRange>> groups = new ArrayList<>();
        for (int from = 0; from < ranges.size(); ) {
            int to = from + 1;
            int sizeBytes = ranges.get(from).sizeBytes();
            while (to < ranges.size()
                    && sizeBytes < RANGE_SIZE_BYTES
                    && ranges.get(to - 1).isFollowedBy(ranges.get(to))) {
                sizeBytes += ranges.get(to).sizeBytes();
                to++;
            }
            groups.add(ranges.subList(from, to));
            from = to;
        }
        return groups;
    }

    private static int sizeBytes(List<BatchByteRange> ranges) {
        int sizeBytes = 0;
        for (BatchByteRange range : ranges) {
            sizeBytes += range.sizeBytes();
        }
        return sizeBytes;
    }

    /** Splits the result of one ranged GET into batches, and adds them to {@code batches}. */
    private static void addBatches(List<StoredBatch> batches, List<BatchByteRange> adjacent, Optional<Bytes> content) {
        String key = ((BatchSource.Stored) adjacent.get(0).source()).objectKey();
        Bytes bytes = content.orElseThrow(() -> new StalePartitionHeadException("object " + key + " is gone"));
        int position = 0;
        for (BatchByteRange range : adjacent) {
            if (bytes.size() < position + range.sizeBytes()) {
                throw damaged(range, "its object ends early");
            }
            Bytes own = bytes.slice(position, range.sizeBytes());
            if (range.isBlock()) {
                addBatches(batches, range, own);
            } else {
                batches.add(checked(range, StoredBatch.at(range.baseOffset(), own)));
            }
            position += range.sizeBytes();
        }
    }

    /**
     * Parses one block of a segment, and adds its batches to {@code batches}. If only a part of the block was
     * requested, the bytes may end inside a batch. That incomplete batch is ignored.
     */
    private static void addBatches(List<StoredBatch> batches, BatchByteRange range, Bytes block) {
        boolean isCut = ((BatchSource.Stored) range.source()).content() == BatchByteRange.ContentKind.CUT_BLOCK;
        int position = 0;
        while (position < block.size()) {
            Bytes rest = block.slice(position, block.size() - position);
            if (isCut && !StoredBatch.isComplete(rest)) {
                return;
            }
            if (rest.size() < BASE_OFFSET_SIZE_BYTES) {
                throw damaged(range, "its block ends early");
            }
            StoredBatch batch =
                    StoredBatch.at(rest.asByteBuffer().getLong(0), rest).verified();
            if (batch.baseOffset() < range.baseOffset() || batch.lastOffset() > range.lastOffset()) {
                throw damaged(range, "it contains the offsets " + batch.baseOffset() + " to " + batch.lastOffset());
            }
            batches.add(batch);
            position += batch.sizeBytes();
        }
    }

    private static StoredBatch checked(BatchByteRange range, StoredBatch batch) {
        if (batch.lastOffset() != range.lastOffset()) {
            throw damaged(range, "its last offset is " + batch.lastOffset());
        }
        return batch.verified();
    }

    private static CorruptBatchException damaged(BatchByteRange range, String reason) {
        return new CorruptBatchException(
                KafkaError.CORRUPT_MESSAGE,
                "The batch at offset " + range.baseOffset() + " is damaged: " + reason + ". It was read from "
                        + range.source() + ".");
    }
}
