package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The item {@code K} of a partition: its {@link KeyFile}s in offset order. Readers scan the offsets between them. A file takes
 * 48 bytes: the components of its record, in their order.
 *
 * @param topic lets the sweep see whether the index is still wanted
 * @param merged the head's {@code merged} at the last write
 * @param stored the files as they were read, also if they are damaged; empty if there was no item
 */
public record KeyFileList(String topic, long merged, List<KeyFile> files, Optional<ItemValue> stored) {

    public static final int MAX_FILES = 1_000;

    /** Only so many of the newest offsets are indexed, so that the list has room for them. */
    private static final long MAX_OFFSETS = 900 * KeyFile.MAX_OFFSETS;

    private static final AttributePath FILES = AttributePath.of("files");
    private static final int FILE_BYTES = 48;

    public static ItemKey key(PartitionId partition) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), "K");
    }

    public static KeyFileList read(ItemStore items, PartitionId partition) {
        return decode(items.get(key(partition)));
    }

    /** Returns the lowest offset that the index should have. */
    public static long startOf(PartitionHead.Offsets offsets) {
        return Math.max(offsets.low(), offsets.dropped().before(KeyFile.limitOf(offsets.merged()), MAX_OFFSETS));
    }

    /** Returns the lowest offset from this one on that lacks a file. Dropped offsets need none. */
    public long firstUnlisted(long from, DroppedOffsets dropped) {
        long next = dropped.firstKept(from);
        for (KeyFile file : files) {
            if (file.from() <= next) {
                next = dropped.firstKept(Math.max(next, file.end()));
            }
        }
        return next;
    }

    /** Returns how many of these offsets need no scan. */
    public long countIndexed(long from, long end, DroppedOffsets dropped) {
        return files.stream()
                .filter(file -> !file.isGap())
                .mapToLong(file -> dropped.keptBetween(Math.max(from, file.from()), Math.min(end, file.end())))
                .sum();
    }

    /** Stores the list, and returns it. Returns empty if the item has changed since it was read. */
    public Optional<KeyFileList> write(ItemStore items, PartitionId partition) {
        Item item = encode();
        ItemCondition unchanged =
                stored.map(old -> ItemCondition.equal(FILES, old)).orElse(ItemCondition.absent(FILES));
        ConditionalWriteResult<Item> result = items.put(key(partition), item, List.of(unchanged));
        return result instanceof ConditionalWriteResult.Applied
                ? Optional.of(decode(Optional.of(item)))
                : Optional.empty();
    }

    public Item encode() {
        ByteBuffer packed = ByteBuffer.allocate(files.size() * FILE_BYTES);
        files.forEach(file -> packed.put(file.id().bytes().asByteBuffer())
                .putLong(file.from())
                .putLong(file.end())
                .putInt(file.entries())
                .putInt(file.checksum())
                .putLong(file.builtMs()));
        return new ItemBuilder()
                .set("topic", ItemValue.of(topic))
                .set("merged", ItemValue.of(merged))
                .set(FILES, ItemValue.of(Bytes.wrap(packed.array())))
                .build();
    }

    /** A missing or unreadable item lists no file: readers scan, and maintenance builds the index again. */
    public static KeyFileList decode(Optional<Item> item) {
        KeyFileList empty = new KeyFileList(
                "", Long.MAX_VALUE, List.of(), item.flatMap(found -> found.attribute(FILES.attribute())));
        try {
            return item.map(found -> ItemFormatVersion.read("list of key files", found))
                    .map(read -> new KeyFileList(
                            new TopicName(read.text("topic")).value(),
                            read.number("merged"),
                            unpack(read),
                            empty.stored()))
                    .orElse(empty);
        } catch (UnreadableItemException | IllegalArgumentException | BufferUnderflowException _) {
            return empty;
        }
    }

    private static List<KeyFile> unpack(AttributeReader read) {
        List<KeyFile> files = new ArrayList<>();
        long end = 0;
        for (ByteBuffer packed = read.bytes(FILES.attribute()).asByteBuffer(); packed.hasRemaining(); ) {
            byte[] id = new byte[ObjectId.SIZE_BYTES];
            packed.get(id);
            KeyFile file = new KeyFile(
                    new ObjectId(Bytes.wrap(id)),
                    packed.getLong(),
                    packed.getLong(),
                    packed.getInt(),
                    packed.getInt(),
                    packed.getLong());
            if (file.from() < end) {
                throw read.damaged(FILES.attribute(), "in offset order");
            }
            files.add(file);
            end = file.end();
        }
        return List.copyOf(files);
    }
}
