package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.List;

/**
 * The progress of a sweep, which deletes objects that no item refers to. The item has the partition key {@code N} and
 * the sort key {@code sweep}.
 *
 * <p>A sweep keeps the ids of all objects in use in memory. If there are too many ids, the sweep checks one group of
 * slices after the other. {@link ObjectId#SLICES} explains what a slice is.
 *
 * <p>The cursor only says where the next maintenance run continues to list objects. Before a run deletes anything, it
 * finds out again which objects are in use. So a lost or outdated cursor does no harm.
 *
 * @param begunAt when this sweep began, with millisecond precision
 * @param fromSlice the first slice of the current group
 * @param toSlice the end of the current group of slices, exclusive
 * @param after the last object key that was listed; empty if no object of the current group was listed yet
 * @param done whether the sweep has finished
 */
public record OrphanSweepCursor(Instant begunAt, int fromSlice, int toSlice, String after, boolean done) {
    private static final ItemKey KEY = new ItemKey("N", "sweep");
    private static final AttributePath BEGUN = AttributePath.of("begun");
    private static final AttributePath FROM = AttributePath.of("from");
    private static final AttributePath TO = AttributePath.of("to");
    private static final AttributePath AFTER = AttributePath.of("after");
    private static final AttributePath DONE = AttributePath.of("done");

    public OrphanSweepCursor {
        if (fromSlice < 0 || fromSlice >= toSlice || toSlice > ObjectId.SLICES) {
            throw new IllegalArgumentException("invalid range of slices: " + fromSlice + " to " + toSlice);
        }
    }

    /** Returns the cursor for the beginning of a new sweep. */
    public static OrphanSweepCursor begin(Instant now) {
        return new OrphanSweepCursor(now, 0, ObjectId.SLICES, "", false);
    }

    public boolean isAtBeginning() {
        return fromSlice == 0 && after.isEmpty() && !done;
    }

    /**
     * Returns a cursor whose current group of key prefixes (slices) ends before {@code slice}. Call this if the ids of
     * all objects in use do not fit into memory.
     */
    public OrphanSweepCursor narrowedTo(int slice) {
        return new OrphanSweepCursor(begunAt, fromSlice, slice, after, done);
    }

    public OrphanSweepCursor listedTo(String key) {
        return new OrphanSweepCursor(begunAt, fromSlice, toSlice, key, done);
    }

    /**
     * Returns the cursor for the key prefixes (slices) after the current group. If none are left, the returned cursor
     * says that the sweep has finished.
     */
    public OrphanSweepCursor afterGroup() {
        return toSlice == ObjectId.SLICES
                ? new OrphanSweepCursor(begunAt, fromSlice, toSlice, after, true)
                : new OrphanSweepCursor(begunAt, toSlice, ObjectId.SLICES, "", false);
    }

    public static ItemKey key() {
        return KEY;
    }

    /** Returns conditions that are true only while the stored cursor is the same as this cursor. */
    public List<ItemCondition> unchangedConditions() {
        return List.of(
                ItemFormatVersion.currentCondition(),
                ItemCondition.equal(BEGUN, ItemValue.of(begunAt.toEpochMilli())),
                ItemCondition.equal(FROM, ItemValue.of(fromSlice)),
                ItemCondition.equal(AFTER, ItemValue.of(after)),
                ItemCondition.equal(DONE, stored(done)));
    }

    public Item encode() {
        return new ItemBuilder()
                .set(BEGUN, ItemValue.of(begunAt.toEpochMilli()))
                .set(FROM, ItemValue.of(fromSlice))
                .set(TO, ItemValue.of(toSlice))
                .set(AFTER, ItemValue.of(after))
                .set(DONE, stored(done))
                .build();
    }

    public static OrphanSweepCursor decode(Item item) {
        AttributeReader attributes = ItemFormatVersion.read("sweep cursor", item);
        try {
            return new OrphanSweepCursor(
                    Instant.ofEpochMilli(attributes.number(BEGUN)),
                    Math.toIntExact(attributes.number(FROM)),
                    Math.toIntExact(attributes.number(TO)),
                    attributes.text(AFTER.attribute()),
                    attributes.number(DONE) != 0);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw attributes.damaged(FROM.attribute(), "the first slice of a range");
        }
    }

    private static ItemValue stored(boolean flag) {
        return ItemValue.of(flag ? 1 : 0);
    }
}
