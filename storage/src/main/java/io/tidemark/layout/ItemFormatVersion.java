package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemValue;

/** The format version of stored items, also called layout version. Each item has it in the attribute {@code v}. */
public final class ItemFormatVersion {
    public static final long CURRENT = 2;

    static final String ATTRIBUTE = "v";

    private static final AttributePath PATH = AttributePath.of(ATTRIBUTE);

    private ItemFormatVersion() {}

    /**
     * Returns the condition that the item exists and has the current format version. Use it in updates: without a
     * condition, DynamoDB creates the item if it does not exist.
     */
    public static ItemCondition currentCondition() {
        return ItemCondition.equal(PATH, ItemValue.of(CURRENT));
    }

    /** Returns the condition that the item does not exist yet. */
    public static ItemCondition absentCondition() {
        return ItemCondition.absent(PATH);
    }

    /**
     * Checks the format version of an item, and returns a reader for its attributes.
     *
     * @param name describes the item in error messages
     * @throws UnreadableItemException if the item has another format version
     */
    static AttributeReader read(String name, Item item) {
        AttributeReader attributes = new AttributeReader(name, item);
        long version = attributes.number(ATTRIBUTE);
        if (version > CURRENT) {
            throw new UnreadableItemException(name + " has layout version " + version + "; this release reads version "
                    + CURRENT + ". Run the release that wrote it, or a later one.");
        }
        if (version < CURRENT) {
            throw new UnreadableItemException(name + " has layout version " + version + ". It was made by a build from"
                    + " before the first release, which this release cannot read. Delete the data and start again.");
        }
        return attributes;
    }
}
