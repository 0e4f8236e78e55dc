package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checkpoint of an unfinished compaction, from which the next maintenance run continues. It is stored as an item with
 * the sort key {@code C}; in layout 5, inside the {@link SwapItem}.
 *
 * <p>A compaction has two phases. First it scans a range of offsets, to find the newest record of each key. Then it
 * rewrites the segments without the older records of these keys, and without aborted records. Appends do not change the
 * scanned range, so the checkpoint stays valid.
 *
 * <p>The head stores up to which offset the log is compacted. If that offset has changed since this compaction started,
 * the checkpoint is stale. A stale or lost checkpoint is harmless: compaction starts again.
 *
 * @param cleaned the first offset that was not compacted when this compaction started. The scanned range starts there,
 *     or at the log start if that is higher.
 * @param scanEnd the exclusive end of the scanned range; equal to {@code cleaned} if the pass only removes tombstones
 * @param next the offset at which the compaction continues. This compaction has finished all segments below it.
 * @param producers the ids of the producers with an open transaction at offset {@code next}; at most 1,000. The next
 *     run must keep the markers of these transactions.
 */
public record CompactionCursor(long cleaned, long scanEnd, long next, Set<Long> producers) {
    private static final String SORT_KEY = "C";
    private static final AttributePath CLEANED = AttributePath.of("cleaned");
    private static final String SCAN_END = "mapped";
    private static final String NEXT = "next";
    private static final String PRODUCERS = "producers";

    public CompactionCursor {
        producers = Set.copyOf(producers);
        if (cleaned < 0 || scanEnd < cleaned || next < 0) {
            throw new IllegalArgumentException(
                    "invalid offsets: cleaned " + cleaned + ", scanEnd " + scanEnd + ", next " + next);
        }
    }

    public static ItemKey key(PartitionId partition) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), SORT_KEY);
    }

    public Item encode() {
        return new ItemBuilder()
                .set(CLEANED, ItemValue.of(cleaned))
                .set(SCAN_END, ItemValue.of(scanEnd))
                .set(NEXT, ItemValue.of(next))
                .set(PRODUCERS, ItemValue.of(packProducers()))
                .build();
    }

    public static CompactionCursor decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("compaction cursor of " + key.partitionKey(), item);
        Set<Long> producers = unpackProducers(attributes);
        try {
            return new CompactionCursor(
                    attributes.number(CLEANED), attributes.number(SCAN_END), attributes.number(NEXT), producers);
        } catch (IllegalArgumentException _) {
            throw attributes.damaged(SCAN_END, "the end of a range of offsets");
        }
    }

    /**
     * Encodes the producer ids in ascending order. Stores each id as the difference from the previous id, which needs
     * fewer bytes.
     */
    private Bytes packProducers() {
        ByteBuffer buffer = ByteBuffer.allocate(producers.size() * Varints.MAX_SIZE_BYTES);
        long before = 0;
        for (long producer : new TreeSet<>(producers)) {
            Varints.putUnsigned(buffer, producer - before);
            before = producer;
        }
        return Bytes.copyOf(buffer.flip());
    }

    private static Set<Long> unpackProducers(AttributeReader attributes) {
        ByteBuffer buffer = attributes.bytes(PRODUCERS).asByteBuffer();
        Set<Long> producers = new TreeSet<>();
        long before = 0;
        try {
            while (buffer.hasRemaining()) {
                before += Varints.getUnsigned(buffer);
                producers.add(before);
            }
        } catch (BufferUnderflowException _) {
            throw attributes.damaged(PRODUCERS, "a list of producer ids");
        }
        return producers;
    }
}
