package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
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
 * A request to remove rows from the Iceberg table of a topic. The item lies beside the {@link TableItem}s, outside their range.
 * Its sort key follows from the rows, so a repeated or late request replaces no other.
 *
 * @param keyHash the SHA-256 of the key whose rows go. If it has no bytes, the rows of all keys go.
 * @param isSalted whether that hash is {@linkplain ErasureRecord#salted salted}, because a restore has made the
 *     request. Release 0.12.0 would match no row, so the sort key of such a request is outside its range.
 * @param origin the topic whose dead letters go. Without it, or with an empty name, all rows go. A row that is no letter
 *     comes from the table's own topic.
 * @param from the first offset that goes
 * @param ends for each partition, the first offset that stays. An empty list means all offsets of all partitions.
 * @param cursor the data files up to this place have none of the rows; empty before the first file
 * @param snapshot the sequence number of the snapshot for which the cursor holds
 */
public record RowRemoval(
        TopicId topic,
        Bytes keyHash,
        boolean isSalted,
        Optional<String> origin,
        long from,
        List<Long> ends,
        String cursor,
        long snapshot) {
    /** The cursor of a request that has read all files with its offsets. It sorts after each place. */
    public static final String DONE = "~";

    /** Returns the request for the rows of one partition from {@code from} to before {@code end}. */
    public static RowRemoval of(PartitionId id, Bytes keyHash, long from, long end) {
        return new RowRemoval(id.topic(), keyHash, false, Optional.empty(), from, endsOf(id.partition(), end), "", 0);
    }

    /** Returns the ends of a request that removes rows of only one partition. */
    public static List<Long> endsOf(int partition, long end) {
        return IntStream.rangeClosed(0, partition)
                .mapToObj(each -> each == partition ? end : 0)
                .toList();
    }

    public boolean covers(int partition, long offset) {
        return ends.isEmpty() || (partition < ends.size() && offset >= from && offset < ends.get(partition));
    }

    /** Returns the only topic whose rows go, or empty if the origin of a row does not matter. */
    public Optional<String> onlyFrom() {
        return origin.filter(name -> !name.isEmpty());
    }

    public boolean isDone() {
        return cursor.equals(DONE);
    }

    public RowRemoval at(String newCursor, long newSnapshot) {
        return new RowRemoval(topic, keyHash, isSalted, origin, from, ends, newCursor, newSnapshot);
    }

    public ItemKey key() {
        String source = origin.map(name -> name + ":").orElse("");
        Bytes rows = Bytes.concat(List.of(keyHash, Bytes.utf8(source + from + ":" + TableItem.text(ends))));
        String id = HexFormat.of().formatHex(Sha256.of(rows.asByteBuffer()).toByteArray(), 0, 16);
        return new ItemKey(TableItem.PARTITION_KEY, "#" + topic + "#" + (isSalted ? "~" : "") + id);
    }

    public static ItemRangeQuery range(TopicId topic, int limit) {
        return ItemRangeQuery.ascending(TableItem.PARTITION_KEY, "#" + topic + "#", "#" + topic + "#~~", limit);
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder().set("hash", ItemValue.of(keyHash));
        origin.ifPresent(name -> item.set("origin", ItemValue.of(name)));
        return item.setUnlessZero("salted", isSalted ? 1 : 0)
                .set("from", ItemValue.of(from))
                .set("ends", ItemValue.of(TableItem.text(ends)))
                .set("cursor", ItemValue.of(cursor))
                .set("snapshot", ItemValue.of(snapshot))
                .build();
    }

    public static RowRemoval decode(TopicId topic, Item item) {
        AttributeReader read = ItemFormatVersion.read("removal of rows of the topic " + topic, item);
        Bytes hash = read.bytes("hash");
        List<Long> ends = TableItem.offsets(read.text("ends"));
        Optional<String> origin = item.attribute("origin").map(value -> read.text("origin"));
        return new RowRemoval(
                topic,
                hash,
                read.numberOrZero("salted") != 0,
                origin,
                read.number("from"),
                ends,
                read.text("cursor"),
                read.number("snapshot"));
    }
}
