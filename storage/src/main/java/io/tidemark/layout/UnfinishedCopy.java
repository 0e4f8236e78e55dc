package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.util.stream.Stream;

/**
 * Marks a store that {@code tidemark copy} is filling. Its topics come last, so until then everything else looks abandoned.
 * Whoever cleans up must look for this item after reading what it would remove.
 *
 * <p>The item has the partition key {@code T} and the sort key {@code " copy"}, which is below the range of the topics. So the
 * creation of a topic finds it with a query that it makes anyway.
 *
 * @param bucket the bucket that gets the objects; empty for a directory
 * @param fingerprint a hash of the source's items
 */
public record UnfinishedCopy(String bucket, long fingerprint, Phase phase) {
    public static final ItemKey KEY = new ItemKey("T", " copy");
    public static final String MESSAGE =
            "A copy into this log is unfinished. Wait for `tidemark copy`, or run it again.";

    /** What the next run of the command must do. Stored as its name. */
    public enum Phase {
        /** Remove the items that the target has. */
        CLEAR,
        /** Copy all objects, and all items but the topics. */
        CONTENT,
        /** Write the topics. From here on, clients can change the target. */
        TOPICS
    }

    public static boolean isIn(ItemStore items) {
        return items.get(KEY).isPresent();
    }

    /** Selects this item, or else the first topic. */
    static ItemRangeQuery orFirstTopic() {
        return ItemRangeQuery.ascending(KEY.partitionKey(), KEY.sortKey(), "~", 1);
    }

    public Item encode() {
        return new ItemBuilder()
                .set("bucket", ItemValue.of(bucket))
                .set("source", ItemValue.of(fingerprint))
                .set("phase", ItemValue.of(phase.name()))
                .build();
    }

    public static UnfinishedCopy decode(Item item) {
        AttributeReader read = ItemFormatVersion.read("mark of an unfinished copy", item);
        Phase phase = Stream.of(Phase.values())
                .filter(known -> known.name().equals(read.text("phase")))
                .findFirst()
                .orElseThrow(() -> read.damaged("phase", "a known phase"));
        return new UnfinishedCopy(read.text("bucket"), read.number("source"), phase);
    }
}
