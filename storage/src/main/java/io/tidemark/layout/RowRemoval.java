package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A request to remove rows from the Iceberg table of a topic. Its item has the same partition key as the
 * {@link TableItem}s, but a sort key outside their range. The sort key is derived from the rows to remove, so a
 * repeated or delayed request never overwrites a different one.
 *
 * @param keyHash the SHA-256 of the record key whose rows are removed. {@link #ALL_KEYS} removes the rows
 *     whatever their key is.
 * @param salt the {@linkplain ErasureRecord#salted salt} of the hash, which is present if a restore has created the
 *     request. Release 0.12.0 would match no row with such a hash, so these requests have sort keys outside the range
 *     that it reads.
 * @param origin restricts the request to dead letters that came from this topic. A row that is not a dead letter counts
 *     as coming from the table's own topic. If the origin is absent or an empty string, there is no restriction.
 * @param from the first offset to remove
 * @param ends for each partition, the end (exclusive) of the offsets to remove. An empty list means all offsets of all
 *     partitions.
 * @param cursor the position up to which the data files contain none of the rows; {@link #START} before the first file
 * @param cleanSequenceNumber the sequence number of the Iceberg snapshot for which the cursor is valid. Older snapshots
 *     can still contain the rows.
 */
public record RowRemoval(
        TopicId topic,
        Bytes keyHash,
        Optional<TopicId> salt,
        Optional<String> origin,
        long from,
        List<Long> ends,
        String cursor,
        long cleanSequenceNumber) {
    /** The {@link #keyHash} of a request that removes the rows in the offset gap of a restore. */
    public static final Bytes ALL_KEYS = Bytes.EMPTY;

    /** The cursor of a request that has processed no file yet. It sorts before every file position. */
    public static final String START = "";

    /**
     * The cursor of a request that has processed all files that can contain its offsets. It sorts after every file
     * position.
     */
    public static final String DONE = "~";

    /** Returns a request for the rows of one partition with offsets in {@code [from, end)}. */
    public static RowRemoval of(PartitionId id, Bytes keyHash, long from, long end) {
        return new RowRemoval(
                id.topic(), keyHash, Optional.empty(), Optional.empty(), from, endsOf(id.partition(), end), START, 0);
    }

    /** Returns a request for all rows in the offset gap {@code [from, end)} that a restore has left. */
    public static RowRemoval ofGap(PartitionId id, long from, long end) {
        return of(id, ALL_KEYS, from, end);
    }

    /** Returns the {@link #ends} for a request that removes rows of only one partition. */
    public static List<Long> endsOf(int partition, long end) {
        return IntStream.rangeClosed(0, partition)
                .mapToObj(each -> each == partition ? end : 0)
                .toList();
    }

    public boolean covers(int partition, long offset) {
        return ends.isEmpty() || (partition < ends.size() && offset >= from && offset < ends.get(partition));
    }

    /** Returns the source topic to which the request is restricted, or empty if the origin of a row does not matter. */
    public Optional<String> onlyFrom() {
        return origin.filter(name -> !name.isEmpty());
    }

    /** Returns whether the request erases a key. Otherwise it removes the rows in the offset gap of a restore. */
    public boolean isErasure() {
        return !keyHash.equals(ALL_KEYS);
    }

    public boolean isDone() {
        return cursor.equals(DONE);
    }

    public RowRemoval at(String newCursor, long newSequenceNumber) {
        return new RowRemoval(topic, keyHash, salt, origin, from, ends, newCursor, newSequenceNumber);
    }

    public ItemKey key() {
        String source = origin.map(name -> name + ":").orElse("");
        Bytes rows = Bytes.concat(List.of(keyHash, Bytes.utf8(source + from + ":" + TableItem.text(ends))));
        String id = HexFormat.of().formatHex(Sha256.of(rows.asByteBuffer()).toByteArray(), 0, 16);
        return new ItemKey(TableItem.PARTITION_KEY, "#" + topic + "#" + (salt.isPresent() ? "~" : "") + id);
    }

    public static ItemRangeQuery range(TopicId topic, int limit) {
        return ItemRangeQuery.ascending(TableItem.PARTITION_KEY, "#" + topic + "#", "#" + topic + "#~~", limit);
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder().set("hash", ItemValue.of(keyHash));
        origin.ifPresent(name -> item.set("origin", ItemValue.of(name)));
        salt.ifPresent(id -> item.set("salt", ItemValue.of(id.toString())));
        return item.set("from", ItemValue.of(from))
                .set("ends", ItemValue.of(TableItem.text(ends)))
                .set("cursor", ItemValue.of(cursor))
                .set("snapshot", ItemValue.of(cleanSequenceNumber))
                .build();
    }

    public static RowRemoval decode(TopicId topic, Item item) {
        AttributeReader read = ItemFormatVersion.read("removal of rows of the topic " + topic, item);
        Bytes hash = read.bytes("hash");
        List<Long> ends = TableItem.offsets(read.text("ends"));
        Optional<String> origin = item.attribute("origin").map(_ -> read.text("origin"));
        return new RowRemoval(
                topic,
                hash,
                saltOf(read),
                origin,
                read.number("from"),
                ends,
                read.text("cursor"),
                read.number("snapshot"));
    }

    private static Optional<TopicId> saltOf(AttributeReader read) {
        try {
            return read.optionalText(AttributePath.of("salt")).map(TopicId::parse);
        } catch (IllegalArgumentException _) {
            throw read.damaged("salt", "a topic id");
        }
    }
}
