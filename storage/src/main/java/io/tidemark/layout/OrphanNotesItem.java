package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Says since when the orphans in one page of the bucket's listing are known. The item has the partition key {@code O}. Its sort
 * key is the last object key of that page.
 *
 * @param tableId the notes count only while the table has this {@linkplain TableIdItem id}
 */
public record OrphanNotesItem(String tableId, List<Note> notes) {
    /** Sorts after each key of an object. */
    public static final String END = "~";

    private static final String PARTITION_KEY = "O";
    private static final String TABLE = "table";
    private static final String NOTES = "notes";

    /** A note is stored as the id, the time, and one byte that is 1 for {@code isKeptForJoin}. */
    private static final int NOTE_BYTES = ObjectId.SIZE_BYTES + Long.BYTES + 1;

    /**
     * @param sinceMs no item has referred to the object from this time on
     * @param isKeptForJoin whether it is a segment whose records were all still in the log
     */
    public record Note(ObjectId object, long sinceMs, boolean isKeptForJoin) {}

    public static ItemKey key(String lastObjectKey) {
        return new ItemKey(PARTITION_KEY, lastObjectKey);
    }

    /** Selects the items that can have notes of the objects after a key. A page mostly overlaps two of them. */
    public static ItemRangeQuery after(String objectKey) {
        return ItemRangeQuery.ascending(PARTITION_KEY, objectKey, END, 2).continuedAfter(objectKey);
    }

    public Item encode() {
        ByteBuffer packed = ByteBuffer.allocate(notes.size() * NOTE_BYTES);
        for (Note note : notes) {
            packed.put(note.object().bytes().asByteBuffer())
                    .putLong(note.sinceMs())
                    .put((byte) (note.isKeptForJoin() ? 1 : 0));
        }
        return new ItemBuilder()
                .set(TABLE, ItemValue.of(tableId))
                .set(NOTES, ItemValue.of(Bytes.wrap(packed.array())))
                .build();
    }

    public static OrphanNotesItem decode(Item item) {
        AttributeReader read = ItemFormatVersion.read("orphan notes of the sweep", item);
        Bytes packed = read.bytes(NOTES);
        if (packed.size() % NOTE_BYTES != 0) {
            throw read.damaged(NOTES, "a list of notes");
        }
        List<Note> notes = new ArrayList<>();
        for (int at = 0; at < packed.size(); at += NOTE_BYTES) {
            notes.add(new Note(
                    new ObjectId(packed.slice(at, ObjectId.SIZE_BYTES)),
                    packed.slice(at + ObjectId.SIZE_BYTES, Long.BYTES)
                            .asByteBuffer()
                            .getLong(),
                    packed.at(at + NOTE_BYTES - 1) != 0));
        }
        return new OrphanNotesItem(read.text(TABLE), notes);
    }
}
