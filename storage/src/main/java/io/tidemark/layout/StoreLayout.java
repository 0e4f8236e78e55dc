package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest layout that the items of a store may have, like Kafka's {@code metadata.version}. It only rises, and a release
 * that does not know it refuses to start.
 *
 * <p>The item has the partition key {@code N} and the sort key {@code layout}. A store without it has layout 2 or 1, or is new.
 */
public final class StoreLayout {
    /** The only layout that this release writes. It reads the items of the layouts from 2 on. */
    public static final long NEWEST = 5;

    private static final ItemKey KEY = new ItemKey("N", "layout");
    private static final AttributePath LAYOUT = AttributePath.of("layout");

    private static final Logger LOG = LoggerFactory.getLogger(StoreLayout.class);

    private StoreLayout() {}

    /**
     * Returns the layout that the store names.
     *
     * @throws UnreadableItemException if that layout is newer than this release, or if the item is damaged
     * @throws io.tidemark.store.StoreUnavailableException if the store does not answer
     */
    public static long read(ItemStore items) {
        return items.get(KEY).map(StoreLayout::decode).orElse(ItemFormatVersion.CURRENT);
    }

    /**
     * Gives a store without items of layout 1 the newest layout. Several processes can do that at once, and each write can be
     * repeated, however late. The layout comes last, so whoever finds the newest one has nothing to do. Throws like {@link #read}.
     */
    public static void raise(ItemStore items) {
        Optional<Long> named = items.get(KEY).map(StoreLayout::decode);
        if (named.equals(Optional.of(NEWEST))) {
            return;
        }
        if (named.isPresent() || hasTopics(items)) {
            LOG.warn(
                    "upgrading the layout of the stored data; releases before 0.8.0 cannot open it"
                            + " afterwards, layout={}",
                    NEWEST);
            restartSweep(items);
        }
        putUnlessRaised(items, KEY, encode(NEWEST), LAYOUT, named.isPresent());
    }

    /** Returns whether the store has a topic, of any layout. */
    public static boolean hasTopics(ItemStore items) {
        return ItemIterator.first(items, TopicItem.range(Optional.empty(), 1)).isPresent();
    }

    /**
     * Gives the sweep a cursor that releases without swaps refuse, because they would delete the object of a swap. The sweep
     * begins again, and queues the partitions that have segments to join.
     */
    private static void restartSweep(ItemStore items) {
        Optional<SweepItem> last;
        try {
            last = SweepItem.read(items);
        } catch (UnreadableItemException _) {
            last = Optional.empty();
        }
        Instant begun = last.map(item -> item.cursor().begunAt()).orElse(Instant.EPOCH);
        SweepItem next = new SweepItem(OrphanSweepCursor.begin(begun), last.flatMap(SweepItem::notedMs));
        putUnlessRaised(items, OrphanSweepCursor.key(), next.encode(), ItemFormatVersion.PATH, last.isPresent());
    }

    /** A store cannot join two conditions with "or", so an item that has appeared since it was read needs a second request. */
    private static void putUnlessRaised(
            ItemStore items, ItemKey key, Item item, AttributePath layout, boolean wasFound) {
        if (!wasFound) {
            ConditionalWriteResult<Item> created = items.put(key, item, List.of(ItemCondition.absent(layout)));
            if (created instanceof ConditionalWriteResult.Applied) {
                return;
            }
        }
        items.put(key, item, List.of(ItemCondition.atMost(layout, NEWEST - 1)));
    }

    public static ItemKey key() {
        return KEY;
    }

    public static Item encode(long layout) {
        return new ItemBuilder().set(LAYOUT, ItemValue.of(layout)).build();
    }

    /** @throws UnreadableItemException if the item names a layout that is newer than this release, or is damaged */
    public static long decode(Item item) {
        AttributeReader attributes = ItemFormatVersion.read("the item that names the layout", item);
        long layout = attributes.number(LAYOUT);
        if (layout > NEWEST) {
            throw ItemFormatVersion.tooNew("the store", layout, NEWEST);
        }
        if (layout < ItemFormatVersion.CURRENT) {
            throw attributes.damaged(LAYOUT.attribute(), "at least " + ItemFormatVersion.CURRENT);
        }
        return layout;
    }
}
