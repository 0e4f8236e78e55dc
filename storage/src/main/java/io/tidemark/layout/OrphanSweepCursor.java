package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.List;

/**
 * Saved progress of the orphan sweep, which deletes unreferenced objects. The item has the partition key {@code N} and
 * the sort key {@code sweep}.
 *
 * <p>The sweep keeps the ids of referenced objects in memory. If they do not all fit, it checks one range of key
 * prefixes at a time. The prefixes of the object keys are {@code data/00} to {@code data/ff}, stored here as 0 to 255.
 *
 * <p>A lost or stale cursor is harmless: maintenance always reloads the referenced ids before it deletes anything.
 *
 * @param begunAt when this sweep began, with millisecond precision
 * @param fromPrefix start of the current range of key prefixes, inclusive
 * @param toPrefix end of the current range of key prefixes, exclusive
 * @param after the last listed object key; empty if nothing in the current range was listed yet
 * @param done whether the sweep has finished
 */
public record OrphanSweepCursor(Instant begunAt, int fromPrefix, int toPrefix, String after, boolean done) {
    private static final ItemKey KEY = new ItemKey("N", "sweep");
    private static final AttributePath BEGUN = AttributePath.of("begun");
    private static final AttributePath FROM = AttributePath.of("from");
    private static final AttributePath TO = AttributePath.of("to");
    private static final AttributePath AFTER = AttributePath.of("after");
    private static final AttributePath DONE = AttributePath.of("done");

    public OrphanSweepCursor {
        if (fromPrefix < 0 || fromPrefix >= toPrefix || toPrefix > ObjectId.PREFIX_COUNT) {
            throw new IllegalArgumentException("invalid range of key prefixes: " + fromPrefix + " to " + toPrefix);
        }
    }

    /** Returns the cursor for the beginning of a new sweep. */
    public static OrphanSweepCursor begin(Instant now) {
        return new OrphanSweepCursor(now, 0, ObjectId.PREFIX_COUNT, "", false);
    }

    public boolean isAtBeginning() {
        return fromPrefix == 0 && after.isEmpty() && !done;
    }

    /**
     * Returns a copy of this cursor with a smaller range of object keys. The sweep keeps in memory which objects of the
     * range are still in use. If there are too many, it shrinks the range, and checks the rest later.
     *
     * @param prefixNumber the new end of the range, exclusive. For example, with 0x80 the range ends before the key
     *     prefix {@code data/80}.
     */
    public OrphanSweepCursor narrowedTo(int prefixNumber) {
        return new OrphanSweepCursor(begunAt, fromPrefix, prefixNumber, after, done);
    }

    public OrphanSweepCursor listedTo(String key) {
        return new OrphanSweepCursor(begunAt, fromPrefix, toPrefix, key, done);
    }

    /**
     * Returns the cursor from which the sweep continues after it has checked one range of object keys. For example,
     * after {@code data/00} to {@code data/7f}, it continues with {@code data/80} to {@code data/ff}. After the last
     * range, the returned cursor marks the sweep as finished.
     */
    public OrphanSweepCursor nextRange() {
        return toPrefix == ObjectId.PREFIX_COUNT
                ? new OrphanSweepCursor(begunAt, fromPrefix, toPrefix, after, true)
                : new OrphanSweepCursor(begunAt, toPrefix, ObjectId.PREFIX_COUNT, "", false);
    }

    public static ItemKey key() {
        return KEY;
    }

    /**
     * Returns write conditions that fail if another maintenance run has advanced the sweep since this cursor was read.
     * They keep two runs from overwriting each other's progress.
     */
    public List<ItemCondition> unchangedConditions() {
        return List.of(
                ItemCondition.atMost(ItemFormatVersion.PATH, ItemFormatVersion.SWAPS),
                ItemCondition.equal(BEGUN, ItemValue.of(begunAt.toEpochMilli())),
                ItemCondition.equal(FROM, ItemValue.of(fromPrefix)),
                ItemCondition.equal(AFTER, ItemValue.of(after)),
                ItemCondition.equal(DONE, stored(done)));
    }

    public Item encode() {
        return new ItemBuilder()
                .set(BEGUN, ItemValue.of(begunAt.toEpochMilli()))
                .set(FROM, ItemValue.of(fromPrefix))
                .set(TO, ItemValue.of(toPrefix))
                .set(AFTER, ItemValue.of(after))
                .set(DONE, stored(done))
                .build();
    }

    public static OrphanSweepCursor decode(Item item) {
        AttributeReader attributes = ItemFormatVersion.read("sweep cursor", item, ItemFormatVersion.SWAPS);
        try {
            return new OrphanSweepCursor(
                    Instant.ofEpochMilli(attributes.number(BEGUN)),
                    Math.toIntExact(attributes.number(FROM)),
                    Math.toIntExact(attributes.number(TO)),
                    attributes.text(AFTER.attribute()),
                    attributes.number(DONE) != 0);
        } catch (IllegalArgumentException | ArithmeticException _) {
            throw attributes.damaged(FROM.attribute(), "the first key prefix of a range");
        }
    }

    private static ItemValue stored(boolean flag) {
        return ItemValue.of(flag ? 1 : 0);
    }
}
