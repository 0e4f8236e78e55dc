package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import java.util.List;
import java.util.Optional;

/**
 * The format version of stored items, also called layout version. Each item has it in the attribute {@code v}. It is
 * the oldest layout that describes the item, so a release can read every item whose version it knows.
 */
public final class ItemFormatVersion {
    /** The version of every item that has no content of a newer layout. */
    public static final long CURRENT = 2;

    /**
     * The newest version of heads, pages and merges. A {@link Subscription} can have a higher one, and so can the
     * layout of the store; see {@link StoreLayout}.
     */
    public static final long NEWEST = 3;

    /** The version of what only a release with swaps may use; see {@link SwapItem}. */
    public static final long SWAPS = 5;

    /** The version of a compressed segment. The layout of the store stays, so that release 0.12.0 still accepts writes. */
    public static final long COMPRESSED_SEGMENT = 6;

    /** Is added to the version of items in a table that must acknowledge nothing. They also get {@link #SUCCESSOR}. */
    public static final long RETIRED = 1_000;

    /** The name of the table that a retired one gives way to. */
    public static final AttributePath SUCCESSOR = AttributePath.of("successor");

    static final String ATTRIBUTE = "v";

    public static final AttributePath PATH = AttributePath.of(ATTRIBUTE);

    private ItemFormatVersion() {}

    /**
     * Returns the condition that the item exists and is not newer than this release. Use it in updates: without a
     * condition, DynamoDB creates the item if it does not exist.
     */
    public static ItemCondition currentCondition() {
        return ItemCondition.atMost(PATH, NEWEST);
    }

    /** Returns the condition that the item does not exist yet. */
    public static ItemCondition absentCondition() {
        return ItemCondition.absent(PATH);
    }

    /** Returns the conditions that a small item is as it was read, apart from a retirement. They make a late write fail. */
    public static List<ItemCondition> unchangedConditions(Optional<Item> read) {
        return read.map(item -> item.attributes().entrySet().stream()
                        .filter(entry -> !entry.getKey().equals(ATTRIBUTE))
                        .map(entry -> ItemCondition.equal(AttributePath.of(entry.getKey()), entry.getValue()))
                        .toList())
                .orElse(List.of(absentCondition()));
    }

    /**
     * Checks the format version of an item, and returns a reader for its attributes.
     *
     * @param name describes the item in error messages
     * @throws UnreadableItemException if the item has another format version
     */
    static AttributeReader read(String name, Item item) {
        return read(name, item, CURRENT);
    }

    /** Works like {@link #read(String, Item)} for a kind of item that can have the versions up to {@code newest}. */
    static AttributeReader read(String name, Item item, long newest) {
        AttributeReader attributes = new AttributeReader(name, item);
        long version = attributes.number(ATTRIBUTE);
        Optional<String> successor = version > RETIRED ? attributes.optionalText(SUCCESSOR) : Optional.empty();
        if (successor.isPresent()) {
            throw new UnreadableItemException(
                    "This DynamoDB table is retired, because a restore transfers its bucket to the table "
                            + successor.get() + ". Use that table once `tidemark adopt-bucket` has finished."
                            + " If that command was interrupted, run it again.");
        }
        if (version > newest) {
            throw tooNew(name, version, newest);
        }
        if (version < CURRENT) {
            throw new UnreadableItemException(name + " has layout version " + version
                    + ", from an earlier release. To convert the data, stop all processes of that release"
                    + " and run `tidemark migrate`.");
        }
        return attributes;
    }

    static UnreadableItemException tooNew(String name, long version, long newest) {
        return new UnreadableItemException(name + " has layout version " + version + "; this release reads version "
                + newest + ". Run the release that wrote it, or a later one.");
    }
}
