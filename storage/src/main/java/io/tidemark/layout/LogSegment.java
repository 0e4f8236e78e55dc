package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Many consecutive batches of one partition, stored in one object in the format of a Kafka log file.
 *
 * <p>The object key is {@code segments/<topic id>/<partition>/<ulid>/<base offset>.log}. The metadata is in an item
 * with the sort key {@code S#<begin offset>}.
 *
 * <p>The object of a compressed segment contains that file as zstd {@link Frames}, and its key ends in
 * {@code .log.zst}. All sizes and positions refer to the uncompressed file, unless their name contains "stored".
 *
 * <p>Compaction, joins and trims write a new object, and then point the item to it; see {@link SwapItem}.
 *
 * @param beginOffset the first offset of the segment. After a compaction, the first batch may begin at a higher offset.
 * @param lastOffset the last offset of the segment. After a compaction, the last batch may end at a lower offset.
 * @param object the id of the object; each compaction changes it
 * @param sizeBytes the size of the batches
 * @param newestObjectMs when the newest batch was stored, in epoch milliseconds
 * @param blocks the blocks of the object, in offset order; empty if compaction has deleted all batches
 * @param swapped present if a swap has written the segment
 */
public record LogSegment(
        long beginOffset,
        long lastOffset,
        ObjectId object,
        long sizeBytes,
        long newestObjectMs,
        List<Block> blocks,
        Optional<Swapped> swapped)
        implements SegmentOrPage {
    /** Maximum size of a new segment, which maintenance builds by merging batches. */
    public static final int MAX_SIZE_BYTES = 128 << 20;

    /**
     * When a block has this size or more, the next batch begins a new block. Blocks are small, because a fetch reads a
     * whole block to find one record.
     */
    public static final int BLOCK_SIZE_BYTES = 256 << 10;

    /** The prefix of the keys of all segment objects. */
    public static final String KEY_PREFIX = "segments/";

    private static final String PLAIN_SUFFIX = ".log";
    private static final String COMPRESSED_SUFFIX = ".log.zst";
    private static final String PREFIX = "S#";
    private static final int KEY_PARTS = 5;
    private static final int OBJECT_PART = 3;
    private static final String LAST_OFFSET = "last";
    private static final String MAX_TIMESTAMP = "maxTs";
    private static final AttributePath OBJECT = AttributePath.of("object");
    private static final String NEWEST_OBJECT = "newest";
    private static final String SIZE = "bytes";
    private static final String BLOCKS = "blocks";
    private static final String FROM = "from";
    private static final String OLDEST = "oldest";
    private static final int BLOCK_PACKED_SIZE_BYTES = 7 * Varints.MAX_SIZE_BYTES;

    /**
     * A group of consecutive batches in a segment object. Readers read a whole block at once.
     *
     * @param baseOffset the base offset of the first batch
     * @param position where the block begins in the uncompressed segment, in bytes
     * @param maxTimestampMs the largest timestamp in the block, also of markers; -1 if no record has a timestamp
     * @param records describes the records, without the markers; empty in layout 2
     * @param storedBytes the size of the block's frames; empty if the segment is not compressed
     */
    public record Block(
            long baseOffset,
            int position,
            long maxTimestampMs,
            Optional<RecordSummary> records,
            OptionalInt storedBytes) {
        public Block {
            if (storedBytes.isPresent() && (storedBytes.getAsInt() < 1 || records.isEmpty())) {
                throw new IllegalArgumentException("the compressed block at offset " + baseOffset + " is incomplete");
            }
            if (records.isPresent() && records.get().maxTimestampMs() > maxTimestampMs) {
                throw new IllegalArgumentException("the records of the block at offset " + baseOffset
                        + " have a timestamp above its maximum, " + maxTimestampMs);
            }
        }

        /** Creates a block that is not compressed. */
        public Block(long baseOffset, int position, long maxTimestampMs, Optional<RecordSummary> records) {
            this(baseOffset, position, maxTimestampMs, records, OptionalInt.empty());
        }

        public Block compressedTo(int frameBytes) {
            return new Block(baseOffset, position, maxTimestampMs, records, OptionalInt.of(frameBytes));
        }

        private long layout() {
            if (storedBytes.isPresent()) {
                return ItemFormatVersion.COMPRESSED_SEGMENT;
            }
            return records.isPresent() ? ItemFormatVersion.NEWEST : ItemFormatVersion.CURRENT;
        }

        /** Creates a block of layout 2. */
        public Block(long baseOffset, int position, long maxTimestampMs) {
            this(baseOffset, position, maxTimestampMs, Optional.empty());
        }
    }

    /**
     * A block, with the values that follow from its neighbors.
     *
     * @param lastOffset the last offset that the block can contain, because the next block begins after it
     * @param frames empty if the segment is not compressed
     */
    public record BlockRange(Block block, long sizeBytes, long lastOffset, Optional<Frames> frames) {}

    /**
     * What a segment remembers about the swaps that have produced it.
     *
     * @param fromOffset the records below this offset have been removed from the object
     * @param oldestMs the smallest {@link #retentionTimeMs} of the segments that were joined into this one;
     *     {@code Long.MAX_VALUE} if there was no join
     */
    public record Swapped(long fromOffset, long oldestMs) {}

    /** Creates a segment as a merge writes it. */
    public LogSegment(
            long beginOffset,
            long lastOffset,
            ObjectId object,
            long sizeBytes,
            long newestObjectMs,
            List<Block> blocks) {
        this(beginOffset, lastOffset, object, sizeBytes, newestObjectMs, blocks, Optional.empty());
    }

    public LogSegment {
        blocks = List.copyOf(blocks);
        if (lastOffset < beginOffset - (swapped.isPresent() && blocks.isEmpty() ? 1 : 0)) {
            throw new IllegalArgumentException(
                    "a segment cannot begin at " + beginOffset + " and end at " + lastOffset);
        }
        if (sizeBytes < 0
                || blocks.stream().anyMatch(block -> block.position() < 0)
                || frameBytesOf(blocks) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "the segment of offsets " + beginOffset + " to " + lastOffset + " is larger than 2 GiB");
        }
        if (blocks.stream().map(Block::layout).distinct().count() > 1) {
            throw new IllegalArgumentException("the blocks of a segment must have the same layout");
        }
    }

    /**
     * Returns a placeholder that contains no offsets. A merge stores it to reserve the item's key before it stores the
     * real segment. Readers skip it.
     */
    public static LogSegment reservation(long beginOffset, ObjectId id) {
        return new LogSegment(
                beginOffset,
                beginOffset - 1,
                id,
                0,
                0,
                List.of(),
                Optional.of(new Swapped(beginOffset, Long.MAX_VALUE)));
    }

    public boolean isReservation() {
        return lastOffset < beginOffset;
    }

    public LogSegment with(Swapped newer) {
        return new LogSegment(beginOffset, lastOffset, object, sizeBytes, newestObjectMs, blocks, Optional.of(newer));
    }

    /** Returns the swap history that a new segment inherits when it replaces only this one. */
    public Swapped history() {
        return swapped.orElse(new Swapped(beginOffset, Long.MAX_VALUE));
    }

    /** Returns the lowest offset that a reader can get from this segment. */
    public long fromOffset() {
        return swapped.map(Swapped::fromOffset).orElse(beginOffset);
    }

    /**
     * Returns the time that retention would use for the oldest part of this segment, if that had not been joined with
     * newer parts.
     */
    public long oldestMs() {
        return Math.min(retentionTimeMs(), swapped.map(Swapped::oldestMs).orElse(Long.MAX_VALUE));
    }

    /** Returns whether the object may have records below this offset. */
    public boolean hasRecordsBelow(long offset) {
        return !blocks.isEmpty() && Math.max(fromOffset(), firstOffset()) < offset;
    }

    /**
     * Returns whether the other segment was joined into this one. Its item is then a leftover, and not part of the log.
     */
    public boolean covers(LogSegment other) {
        return swapped.isPresent() && beginOffset < other.beginOffset && other.beginOffset <= lastOffset;
    }

    public static ItemKey key(PartitionId partition, long beginOffset) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), sortKey(beginOffset));
    }

    /**
     * Returns the query for the last segment that begins at or below {@code offset}. Only this segment can contain the
     * offset.
     */
    public static ItemRangeQuery atOrBelow(PartitionId partition, long offset) {
        return ItemRangeQuery.descending(PartitionItemKeys.partitionKey(partition), sortKey(0), sortKey(offset), 1);
    }

    /** Returns the query for the segments that begin below {@code endOffset}, in descending order. */
    public static ItemRangeQuery below(PartitionId partition, long endOffset, int limit) {
        return ItemRangeQuery.descending(
                PartitionItemKeys.partitionKey(partition), sortKey(0), sortKey(endOffset - 1), limit);
    }

    /** Returns the query for the segments that begin in the range {@code [startOffset, endOffset)}. */
    public static ItemRangeQuery between(PartitionId partition, long startOffset, long endOffset, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition), sortKey(startOffset), sortKey(endOffset - 1), limit);
    }

    /**
     * Returns the condition that the stored item still refers to the same object as this segment. The condition fails
     * if a compaction has written a new object.
     */
    public ItemCondition unchangedCondition() {
        return objectCondition(object);
    }

    public static ItemCondition objectCondition(ObjectId object) {
        return ItemCondition.equal(OBJECT, ItemValue.of(object.bytes()));
    }

    /** Returns whether the item of a segment refers to this object. Does not decode the blocks. */
    public static boolean refersTo(Item item, ObjectId object) {
        return item.attribute(OBJECT.attribute()).equals(Optional.of(ItemValue.of(object.bytes())));
    }

    /** Returns the base offset of the first batch. It is above the begin offset if earlier batches were deleted. */
    public long firstOffset() {
        return blocks.isEmpty() ? beginOffset : blocks.get(0).baseOffset();
    }

    public SegmentCompression compression() {
        boolean hasFrames = !blocks.isEmpty() && blocks.getFirst().storedBytes().isPresent();
        return hasFrames ? SegmentCompression.ZSTD : SegmentCompression.NONE;
    }

    /** Returns the size of the object. */
    @Override
    public long storedBytes() {
        return compression() == SegmentCompression.NONE ? sizeBytes : frameBytesOf(blocks);
    }

    private static long frameBytesOf(List<Block> blocks) {
        long sum = 0;
        for (Block block : blocks) {
            sum += block.storedBytes().orElse(0);
        }
        return sum;
    }

    /** Returns each block with its end and its frames, in offset order. */
    public List<BlockRange> blockRanges() {
        List<BlockRange> ranges = new ArrayList<>(blocks.size());
        int storedPosition = 0;
        for (int i = 0; i < blocks.size(); i++) {
            Block block = blocks.get(i);
            boolean isLast = i + 1 == blocks.size();
            long end = isLast ? sizeBytes : blocks.get(i + 1).position();
            long blockBytes = end - block.position();
            Optional<Frames> frames = Optional.empty();
            if (block.storedBytes().isPresent()) {
                int storedBytes = block.storedBytes().getAsInt();
                frames = Optional.of(
                        new Frames(block.position(), Math.toIntExact(blockBytes), storedPosition, storedBytes));
                storedPosition += storedBytes;
            }
            ranges.add(new BlockRange(
                    block, blockBytes, isLast ? lastOffset : blocks.get(i + 1).baseOffset() - 1, frames));
        }
        return ranges;
    }

    /** Returns the key of this segment's object. */
    public String objectKey(PartitionId partition) {
        return objectKey(partition, object, firstOffset(), compression());
    }

    /** Returns the key of a segment object. The last part of the key is the file name that Kafka would use. */
    public static String objectKey(
            PartitionId partition, ObjectId object, long firstBaseOffset, SegmentCompression compression) {
        String suffix = compression == SegmentCompression.NONE ? PLAIN_SUFFIX : COMPRESSED_SUFFIX;
        return objectPrefix(partition) + object.ulid() + "/" + PartitionItemKeys.sortable(firstBaseOffset) + suffix;
    }

    /** Returns whether this is the key of a compressed segment's object. */
    public static boolean isCompressedKey(String key) {
        return key.endsWith(COMPRESSED_SUFFIX);
    }

    /** Returns the object id in the key of a segment object. Returns empty for any other key. */
    public static Optional<ObjectId> objectOfKey(String key) {
        String[] parts = key.split("/", -1);
        return key.startsWith(KEY_PREFIX) && parts.length == KEY_PARTS
                ? ObjectId.parse(parts[OBJECT_PART])
                : Optional.empty();
    }

    /** Returns the key prefix of all segment objects of a partition. */
    public static String objectPrefix(PartitionId partition) {
        return KEY_PREFIX + partition.topic() + "/" + partition.partition() + "/";
    }

    @Override
    public long maxTimestampMs() {
        return blocks.stream().mapToLong(Block::maxTimestampMs).reduce(NO_TIMESTAMP, Math::max);
    }

    /** Returns the format version of the segment's item. */
    public long layout() {
        long ofBlocks =
                blocks.isEmpty() ? ItemFormatVersion.CURRENT : blocks.getFirst().layout();
        return swapped.isPresent() ? Math.max(ofBlocks, ItemFormatVersion.SWAPS) : ofBlocks;
    }

    @Override
    public Optional<Long> firstOffsetAbove(long timestampMs) {
        return blocks.stream()
                .filter(block -> block.maxTimestampMs() > timestampMs)
                .map(Block::baseOffset)
                .findFirst();
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder();
        swapped.ifPresent(
                known -> item.set(FROM, ItemValue.of(known.fromOffset())).set(OLDEST, ItemValue.of(known.oldestMs())));
        return item.version(layout())
                .set(LAST_OFFSET, ItemValue.of(lastOffset))
                .set(MAX_TIMESTAMP, ItemValue.of(maxTimestampMs()))
                .set(OBJECT, ItemValue.of(object.bytes()))
                .set(NEWEST_OBJECT, ItemValue.of(newestObjectMs))
                .set(SIZE, ItemValue.of(sizeBytes))
                .set(BLOCKS, ItemValue.of(packBlocks()))
                .build();
    }

    public static LogSegment decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read(
                "segment " + key.sortKey() + " of " + key.partitionKey(), item, ItemFormatVersion.COMPRESSED_SEGMENT);
        long beginOffset = Long.parseLong(key.sortKey().substring(PREFIX.length()));
        try {
            return new LogSegment(
                    beginOffset,
                    attributes.number(LAST_OFFSET),
                    new ObjectId(attributes.bytes(OBJECT.attribute())),
                    attributes.number(SIZE),
                    attributes.number(NEWEST_OBJECT),
                    unpackBlocks(attributes, beginOffset),
                    isSwapped(attributes)
                            ? Optional.of(new Swapped(attributes.number(FROM), attributes.number(OLDEST)))
                            : Optional.empty());
        } catch (IllegalArgumentException e) {
            throw attributes.damaged(BLOCKS, "valid: " + e.getMessage());
        }
    }

    /**
     * Returns whether a swap wrote the item. The format version does not show this for a compressed segment, because
     * merges and swaps both write those.
     */
    private static boolean isSwapped(AttributeReader attributes) {
        if (attributes.version() == ItemFormatVersion.COMPRESSED_SEGMENT) {
            return attributes.item().attribute(FROM).isPresent();
        }
        return attributes.version() > ItemFormatVersion.NEWEST;
    }

    /**
     * Encodes the blocks. Stores the offset, position and timestamp of each block as differences from the previous
     * block, which need fewer bytes. In layout 3, the number of records follows. If it is not 0, two differences
     * follow: from the block's largest timestamp down to that of its records, and from there down to their smallest. In
     * version 6, the stored size of the block comes last.
     */
    private Bytes packBlocks() {
        ByteBuffer buffer = ByteBuffer.allocate(blocks.size() * BLOCK_PACKED_SIZE_BYTES);
        Block before = new Block(beginOffset, 0, 0);
        for (Block block : blocks) {
            Varints.putUnsigned(buffer, block.baseOffset() - before.baseOffset());
            Varints.putUnsigned(buffer, block.position() - before.position());
            Varints.putSigned(buffer, block.maxTimestampMs() - before.maxTimestampMs());
            block.records().ifPresent(records -> pack(records, block.maxTimestampMs(), buffer));
            block.storedBytes().ifPresent(size -> Varints.putUnsigned(buffer, size));
            before = block;
        }
        return Bytes.copyOf(buffer.flip());
    }

    private static void pack(RecordSummary records, long maxTimestampMs, ByteBuffer buffer) {
        Varints.putUnsigned(buffer, records.count());
        if (records.count() > 0) {
            Varints.putUnsigned(buffer, maxTimestampMs - records.maxTimestampMs());
            Varints.putUnsigned(buffer, records.maxTimestampMs() - records.minTimestampMs());
        }
    }

    private static RecordSummary unpackRecords(ByteBuffer buffer, long maxTimestampMs) {
        long count = Varints.getUnsigned(buffer);
        if (count == 0) {
            return RecordSummary.NONE;
        }
        long maxMs = maxTimestampMs - Varints.getUnsigned(buffer);
        return new RecordSummary(count, maxMs - Varints.getUnsigned(buffer), maxMs);
    }

    private static List<Block> unpackBlocks(AttributeReader attributes, long beginOffset) {
        ByteBuffer buffer = attributes.bytes(BLOCKS).asByteBuffer();
        List<Block> blocks = new ArrayList<>();
        Block before = new Block(beginOffset, 0, 0);
        boolean hasSummaries = attributes.version() > ItemFormatVersion.CURRENT;
        boolean hasFrames = attributes.version() == ItemFormatVersion.COMPRESSED_SEGMENT;
        try {
            while (buffer.hasRemaining()) {
                long baseOffset = before.baseOffset() + Varints.getUnsigned(buffer);
                int position = before.position() + Varints.getUnsignedInt(buffer);
                long maxTimestampMs = before.maxTimestampMs() + Varints.getSigned(buffer);
                Optional<RecordSummary> records =
                        hasSummaries ? Optional.of(unpackRecords(buffer, maxTimestampMs)) : Optional.empty();
                OptionalInt storedBytes =
                        hasFrames ? OptionalInt.of(Varints.getUnsignedInt(buffer)) : OptionalInt.empty();
                before = new Block(baseOffset, position, maxTimestampMs, records, storedBytes);
                blocks.add(before);
            }
        } catch (BufferUnderflowException _) {
            throw attributes.damaged(BLOCKS, "a list of blocks");
        }
        return blocks;
    }

    private static String sortKey(long beginOffset) {
        return PREFIX + PartitionItemKeys.sortable(beginOffset);
    }
}
