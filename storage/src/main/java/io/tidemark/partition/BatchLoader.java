package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.layout.Frames;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.partition.BatchByteRange.BatchSource;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.FrameCodec;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectRange;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads batches from their objects, decompresses the frames of compressed segments, and checks the length, checksum and
 * offsets of each batch. Thread-safe.
 */
public final class BatchLoader {
    /** Approximate maximum size of one ranged GET. Larger reads are split into parallel requests. */
    private static final int RANGE_SIZE_BYTES = 1 << 20;

    /**
     * Maximum size of a chunk: a group of batches that are loaded into memory together. A single batch, run or segment
     * block is never split, so it may exceed this limit.
     */
    static final int CHUNK_SIZE_BYTES = 8 << 20;

    private static final int BASE_OFFSET_SIZE_BYTES = Long.BYTES;

    private final ObjectStore objects;
    private final Function<List<ObjectRange>, List<Optional<Bytes>>> downloader;
    private final Predicate<BatchByteRange> isDownloaded;

    public BatchLoader(ObjectStore objects) {
        this(objects, objects::getAll);
    }

    /** @param downloader is used instead of {@link ObjectStore#getAll} */
    BatchLoader(ObjectStore objects, Function<List<ObjectRange>, List<Optional<Bytes>>> downloader) {
        this(objects, downloader, _ -> false);
    }

    /** Creates a loader that uses the data prefetched by {@code early}, and asks the store only for the rest. */
    public BatchLoader(ObjectStore objects, EarlyDownloads early) {
        this(
                objects,
                early::getAll,
                range -> range.inObject().filter(early::has).isPresent());
    }

    private BatchLoader(
            ObjectStore objects,
            Function<List<ObjectRange>, List<Optional<Bytes>>> downloader,
            Predicate<BatchByteRange> isDownloaded) {
        this.objects = objects;
        this.downloader = downloader;
        this.isDownloaded = isDownloaded;
    }

    /**
     * Splits the batches of these segments and pages into chunks that each fit into memory. A chunk is a list of byte
     * ranges, which the caller can read with {@link #load}.
     *
     * @param from the first log offset that the caller needs. Byte ranges with only earlier records are left out.
     */
    public static List<List<BatchByteRange>> chunks(
            PartitionId partition, List<? extends SegmentOrPage> parts, long from) {
        List<BatchByteRange> ranges = parts.stream()
                .flatMap(part -> BatchByteRange.of(partition, part).stream())
                .filter(range -> range.lastOffset() >= from)
                .toList();
        return chunks(ranges, Function.identity(), CHUNK_SIZE_BYTES);
    }

    /**
     * Splits a list into chunks whose ranges total at most {@code maxBytes}. A larger element gets a chunk of its own.
     * A span in a compressed segment counts with the size of its frames, if they are larger than the span itself.
     */
    static <T> List<List<T>> chunks(List<T> elements, Function<T, BatchByteRange> rangeOf, int maxBytes) {
        List<List<T>> chunks = new ArrayList<>();
        long sizeBytes = 0;
        for (T element : elements) {
            BatchByteRange range = rangeOf.apply(element);
            int added = Math.max(range.sizeBytes(), range.storedBytes());
            sizeBytes += added;
            if (chunks.isEmpty() || sizeBytes > maxBytes) {
                chunks.add(new ArrayList<>());
                sizeBytes = added;
            }
            chunks.getLast().add(element);
        }
        return chunks;
    }

    ObjectStore objects() {
        return objects;
    }

    /**
     * Reads all batches in these {@link BatchByteRange}s, in order.
     *
     * @throws StalePartitionHeadException if an object does not exist any more, because maintenance has compacted or
     *     deleted it
     */
    public List<StoredBatch> load(List<BatchByteRange> ranges) {
        return load(ranges, ByteBuffer.allocate(sizeBytes(ranges)));
    }

    /**
     * Works like {@link #load(List)}, but reads into {@code target}. Fills that buffer from index 0, without gaps
     * between the batches. Each batch in the buffer has its real base offset, even if it was stored with base offset 0.
     *
     * @param target must have the {@link #sizeBytes size} of the ranges
     */
    public List<StoredBatch> load(List<BatchByteRange> ranges, ByteBuffer target) {
        List<StoredBatch> batches = new ArrayList<>();
        loadEach(ranges, target).forEach(batches::addAll);
        return batches;
    }

    /** Works like {@link #load(List, ByteBuffer)}, but returns a list of batches for each range. */
    public List<List<StoredBatch>> loadEach(List<BatchByteRange> ranges, ByteBuffer target) {
        List<List<BatchByteRange>> groups =
                !objects.isLocal() && ranges.stream().anyMatch(isDownloaded)
                        ? ranges.stream().map(List::of).toList()
                        : adjacent(ranges);
        Optional<Iterator<Optional<Bytes>>> downloads = downloadIfRemote(groups);
        List<List<StoredBatch>> batches = new ArrayList<>(ranges.size());
        int position = 0;
        for (List<BatchByteRange> group : groups) {
            ByteBuffer part = target.slice(position, sizeBytes(group));
            position += part.capacity();
            if (group.get(0).frames().isPresent()) {
                decompressAll(group, readFrames(group, downloads), part);
            } else {
                readPlain(group.get(0), downloads, part);
            }
            batches.addAll(splitAll(group, part.flip()));
        }
        return batches;
    }

    /** @param frames each single frame that has these batches; none if they are not compressed */
    public record FramedBatches(List<StoredBatch> batches, List<Frames> frames) {}

    /** Works like {@link #load(List)} for consecutive whole blocks of one segment, and also returns their frames. */
    public FramedBatches loadWithFrames(List<BatchByteRange> blocks) {
        if (blocks.getFirst().frames().isEmpty()) {
            return new FramedBatches(load(blocks), List.of());
        }
        List<List<BatchByteRange>> groups = adjacent(blocks);
        Optional<Iterator<Optional<Bytes>>> downloads = downloadIfRemote(groups);
        List<StoredBatch> batches = new ArrayList<>();
        List<Frames> frames = new ArrayList<>();
        for (List<BatchByteRange> group : groups) {
            Bytes stored = readFrames(group, downloads);
            ByteBuffer plain = ByteBuffer.allocate(sizeBytes(group));
            decompressAll(group, stored, plain);
            splitAll(group, plain.flip()).forEach(batches::addAll);
            Frames first = group.getFirst().frames().orElseThrow();
            Frames all = new Frames(first.position(), sizeBytes(group), first.storedPosition(), storedBytes(group));
            frames.addAll(all.split(stored));
        }
        return new FramedBatches(batches, frames);
    }

    private static List<List<StoredBatch>> splitAll(List<BatchByteRange> group, ByteBuffer bytes) {
        List<List<StoredBatch>> batches = new ArrayList<>(group.size());
        for (BatchByteRange range : group) {
            batches.add(split(range, bytes));
            bytes.position(bytes.position() + range.sizeBytes());
        }
        return batches;
    }

    /** Returns whether the range is in a small object, and reading it therefore uses capacity of the DynamoDB table. */
    boolean needsTable(BatchByteRange range) {
        return !objects.isLocal()
                && range.source() instanceof BatchSource.Stored stored
                && SmallObjectItem.key(stored.objectKey()).isPresent();
    }

    /**
     * Downloads objects from S3 or DynamoDB in parallel. Returns empty for objects on this machine, which are read one by
     * one, straight into the buffer.
     */
    private Optional<Iterator<Optional<Bytes>>> downloadIfRemote(List<List<BatchByteRange>> groups) {
        if (objects.isLocal()) {
            return Optional.empty();
        }
        List<ObjectRange> objectRanges = new ArrayList<>(groups.size());
        for (List<BatchByteRange> group : groups) {
            inObject(group).ifPresent(objectRanges::add);
        }
        return Optional.of(downloader.apply(objectRanges).iterator());
    }

    private static Optional<ObjectRange> inObject(List<BatchByteRange> group) {
        return group.get(0).inObject().map(first -> new ObjectRange(first.key(), first.position(), storedBytes(group)));
    }

    private void readPlain(BatchByteRange first, Optional<Iterator<Optional<Bytes>>> downloads, ByteBuffer target) {
        switch (first.source()) {
            case BatchSource.GeneratedMarker generated ->
                target.put(generated.marker().bytes().asByteBuffer());
            case BatchSource.Stored stored
            when downloads.isPresent() -> {
                Bytes content = downloads.get().next().orElseThrow(() -> gone(stored.objectKey(), first.baseOffset()));
                target.put(content.asByteBuffer());
            }
            case BatchSource.Stored stored -> {
                boolean exists =
                        readLocally(first, () -> objects.readInto(stored.objectKey(), stored.position(), target));
                if (!exists) {
                    throw gone(stored.objectKey(), first.baseOffset());
                }
            }
        }
    }

    private Bytes readFrames(List<BatchByteRange> group, Optional<Iterator<Optional<Bytes>>> downloads) {
        ObjectRange stored = inObject(group).orElseThrow();
        Optional<Bytes> content = downloads.isPresent()
                ? downloads.get().next()
                : readLocally(group.get(0), () -> objects.get(stored.key(), stored.position(), stored.length()));
        return content.orElseThrow(() -> gone(stored.key(), group.get(0).baseOffset()));
    }

    /**
     * Runs a read from a local store. Such a store detects corrupt objects itself, but does not know their offsets, so
     * this method adds the offset to the exception.
     */
    private static <T> T readLocally(BatchByteRange first, Supplier<T> read) {
        try {
            return read.get();
        } catch (CorruptBatchException e) {
            throw e.at(first.baseOffset());
        }
    }

    private static void decompressAll(List<BatchByteRange> group, Bytes stored, ByteBuffer target) {
        int position = 0;
        for (BatchByteRange range : group) {
            Frames frames = range.frames().orElseThrow();
            Bytes own = stored.part(position, frames.storedBytes());
            position += frames.storedBytes();
            try {
                if (own.size() < frames.storedBytes()) {
                    throw damaged("its object is truncated");
                }
                decompress(range, frames, own, target);
            } catch (CorruptBatchException e) {
                throw withSource(range, e).at(range.baseOffset());
            }
        }
    }

    /**
     * Decompresses the range into the target. Memory is allocated for the size that the item states, never for the size
     * in a frame's header, which could be corrupt.
     */
    private static void decompress(BatchByteRange range, Frames frames, Bytes stored, ByteBuffer target) {
        if (range.sizeBytes() == frames.sizeBytes()) {
            FrameCodec.decompress(stored, target.slice(target.position(), range.sizeBytes()));
            target.position(target.position() + range.sizeBytes());
            return;
        }
        // A span or a truncated block is only a part of its frames, and the caller has reserved memory only for that
        // part.
        int start = (int) (((BatchSource.Stored) range.source()).position() - frames.position());
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo(frames.sizeBytes());
            byte[] content = new byte[frames.sizeBytes()];
            FrameCodec.decompress(stored, ByteBuffer.wrap(content));
            target.put(content, start, range.sizeBytes());
        }
    }

    private StalePartitionHeadException gone(String objectKey, long offset) {
        String message = "object " + objectKey + " is missing";
        return objects.describeLoss(objectKey)
                .map(loss -> new StalePartitionHeadException(
                        message, new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, loss).at(offset)))
                .orElseGet(() -> new StalePartitionHeadException(message).at(offset));
    }

    /**
     * Groups {@link BatchByteRange}s that are contiguous in the same object, so that each group needs only one ranged
     * GET.
     */
    private static List<List<BatchByteRange>> adjacent(List<BatchByteRange> ranges) {
        List<List<BatchByteRange>> groups = new ArrayList<>();
        for (int from = 0; from < ranges.size(); ) {
            int to = from + 1;
            int storedBytes = ranges.get(from).storedBytes();
            while (to < ranges.size()
                    && storedBytes < RANGE_SIZE_BYTES
                    && ranges.get(to - 1).isFollowedBy(ranges.get(to))) {
                storedBytes += ranges.get(to).storedBytes();
                to++;
            }
            groups.add(ranges.subList(from, to));
            from = to;
        }
        return groups;
    }

    /** Returns the total size of the ranges. */
    public static int sizeBytes(List<BatchByteRange> ranges) {
        int sizeBytes = 0;
        for (BatchByteRange range : ranges) {
            sizeBytes += range.sizeBytes();
        }
        return sizeBytes;
    }

    private static int storedBytes(List<BatchByteRange> ranges) {
        int storedBytes = 0;
        for (BatchByteRange range : ranges) {
            storedBytes += range.storedBytes();
        }
        return storedBytes;
    }

    /** Returns the memory that {@link #load(List)} needs: for the download, and for the batches. */
    public static long memoryBytes(List<BatchByteRange> ranges) {
        return (long) storedBytes(ranges) + sizeBytes(ranges);
    }

    /**
     * Splits the bytes of one range into its batches, and checks them like {@link #load}.
     *
     * @param bytes the bytes of the range, from the buffer's position on. The real base offsets are written
     *     into them, and the batches share them.
     * @throws CorruptBatchException if a batch is damaged, or if the batches do not match the range
     */
    public static List<StoredBatch> split(BatchByteRange range, ByteBuffer bytes) {
        List<StoredBatch> batches = new ArrayList<>();
        try {
            if (bytes.remaining() < range.sizeBytes()) {
                throw damaged("its object is truncated");
            }
            addBatches(batches, range, bytes.slice(bytes.position(), range.sizeBytes()));
        } catch (CorruptBatchException e) {
            throw withSource(range, e).at(range.baseOffset());
        }
        return batches;
    }

    private static void addBatches(List<StoredBatch> batches, BatchByteRange range, ByteBuffer bytes) {
        if (range.isBlock()) {
            addBlock(batches, range, bytes);
        } else if (range.isRun()) {
            addRun(batches, range, bytes);
        } else {
            batches.add(checked(range, StoredBatch.withOffsetInPlace(range.baseOffset(), bytes)));
        }
    }

    /**
     * Parses a run, and adds its batches to {@code batches}. The offsets of a batch follow from the batches before it.
     * So one damaged batch fails the whole run, and the batches must add up to the offsets of the reference.
     */
    private static void addRun(List<StoredBatch> batches, BatchByteRange range, ByteBuffer run) {
        long next = range.baseOffset();
        for (int position = 0; position < run.limit(); ) {
            ByteBuffer rest = run.slice(position, run.limit() - position);
            StoredBatch batch = StoredBatch.withOffsetInPlace(next, rest).verified();
            batches.add(batch);
            next = batch.lastOffset() + 1;
            position += batch.sizeBytes();
        }
        if (next - 1 != range.lastOffset()) {
            throw damaged("its run ends at offset " + (next - 1) + " instead of " + range.lastOffset());
        }
    }

    /**
     * Parses one block of a segment, and adds its batches to {@code batches}. If only a part of the block was
     * requested, the bytes may end inside a batch. That incomplete batch is ignored.
     */
    private static void addBlock(List<StoredBatch> batches, BatchByteRange range, ByteBuffer block) {
        int position = 0;
        long next = range.baseOffset();
        while (position < block.limit()) {
            ByteBuffer rest = block.slice(position, block.limit() - position);
            // No checksum covers a base offset. So compare it with the batch before, also if its own batch is cut off.
            if (position > 0 && rest.limit() >= BASE_OFFSET_SIZE_BYTES && rest.getLong(0) < next) {
                throw damaged("offset " + rest.getLong(0) + " follows offset " + (next - 1));
            }
            if (range.isCut() && !StoredBatch.isComplete(rest)) {
                return;
            }
            if (rest.limit() < BASE_OFFSET_SIZE_BYTES) {
                throw damaged("its block is truncated");
            }
            StoredBatch batch =
                    StoredBatch.withOffsetInPlace(rest.getLong(0), rest).verified();
            if (batch.baseOffset() < range.baseOffset() || batch.lastOffset() > range.lastOffset()) {
                throw damaged("it contains the offsets " + batch.baseOffset() + " to " + batch.lastOffset());
            }
            batches.add(batch);
            next = batch.lastOffset() + 1;
            position += batch.sizeBytes();
        }
    }

    private static StoredBatch checked(BatchByteRange range, StoredBatch batch) {
        if (batch.lastOffset() != range.lastOffset()) {
            throw damaged("its last offset is " + batch.lastOffset());
        }
        if (batch.sizeBytes() != range.sizeBytes()) {
            throw damaged("it has " + batch.sizeBytes() + " bytes instead of " + range.sizeBytes());
        }
        return batch.verified();
    }

    private static CorruptBatchException damaged(String reason) {
        return new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, reason);
    }

    private static CorruptBatchException withSource(BatchByteRange range, CorruptBatchException damage) {
        String source =
                range.source() instanceof BatchSource.Stored stored ? "object " + stored.objectKey() : "a marker";
        return new CorruptBatchException(
                damage.error(),
                "The batch at offset " + range.baseOffset() + " is damaged: " + damage.getMessage()
                        + ". It was read from " + source
                        + ". `tidemark audit --deep` lists all damage, and `tidemark repair` makes the partition readable again.",
                damage);
    }
}
