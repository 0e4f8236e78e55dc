package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The layout in which all processes of a store append, like Kafka's {@code metadata.version}. It only rises.
 * Thread-safe.
 *
 * <p>The item has the partition key {@code N} and the sort key {@code layout}. Without the item, processes append in
 * layout 2, so that they can run beside processes that read nothing newer. Readers never need the item.
 *
 * <p>Layout 4 changes no item. It says that no process of an earlier release is left, so topics may have newer configs.
 * Layout 5 says the same of releases without swaps; see {@link SwapItem}.
 */
public final class StoreLayout {
    /** The newest layout of a store that this release knows. */
    public static final long NEWEST = 5;

    private static final long FIRST_WITH_RUNS = 3;

    /** A process notices after at most this time that the layout was raised. */
    public static final Duration MAX_AGE = Duration.ofMinutes(1);

    private static final ItemKey KEY = new ItemKey("N", "layout");
    private static final AttributePath LAYOUT = AttributePath.of("layout");

    private final ItemStore items;
    private final Clock clock;
    private final AtomicLong highestSeen = new AtomicLong();
    private volatile Instant nextRead = Instant.MIN;

    public StoreLayout(ItemStore items, Clock clock) {
        this.items = items;
        this.clock = clock;
    }

    /**
     * Returns whether appends use {@link BatchReference.Run}s. Reads the item at most once per {@link #MAX_AGE}, and
     * never again after it has named layout 3 or higher. Throws like {@link #read}.
     */
    public boolean allowsRuns() {
        return allows(FIRST_WITH_RUNS);
    }

    /** Works like {@link #allowsRuns} for layout 5. */
    public boolean allowsSwaps() {
        return allows(ItemFormatVersion.SWAPS);
    }

    private boolean allows(long layout) {
        if (highestSeen.get() < layout && !clock.instant().isBefore(nextRead)) {
            read();
        }
        return highestSeen.get() >= layout;
    }

    /**
     * Returns the layout that the store names now.
     *
     * @throws UnreadableItemException if that layout is newer than this release, or if the item is damaged
     * @throws io.tidemark.store.StoreUnavailableException if the store does not answer
     */
    public long read() {
        Instant now = clock.instant();
        long layout = items.get(KEY).map(StoreLayout::decode).orElse(ItemFormatVersion.CURRENT);
        highestSeen.accumulateAndGet(layout, Math::max);
        nextRead = now.plus(MAX_AGE);
        return layout;
    }

    /**
     * Raises the layout to the newest one. Call this only if every process of the store can read that layout. It is
     * safe to repeat the call. Throws like {@link #read}.
     *
     * @return false if the store already had the newest layout
     */
    public boolean raise() {
        boolean raised = putIf(ItemFormatVersion.absentCondition())
                || (read() < NEWEST && putIf(ItemCondition.atMost(LAYOUT, NEWEST - 1)));
        highestSeen.set(NEWEST);
        return raised;
    }

    /**
     * Gives a store without topics the newest layout, unless it already names one. Such a store has no records that an
     * older process could need. Call this before creating a topic.
     *
     * @return false if the store takes no topic, because it has an {@link UnfinishedCopy}
     */
    public boolean startIfNoTopicExists() {
        List<ItemQueryResult.ItemWithKey> first =
                items.query(UnfinishedCopy.orFirstTopic()).entries();
        if (first.isEmpty()) {
            putIf(ItemFormatVersion.absentCondition());
        }
        return first.isEmpty() || !first.get(0).key().equals(UnfinishedCopy.KEY);
    }

    /**
     * Returns whether the store has at least this layout, or gets it with its first topic. Throws like {@link #read}.
     */
    public boolean reaches(long layout) {
        return items.get(KEY)
                .map(item -> decode(item) >= layout)
                .orElseGet(() -> layout <= ItemFormatVersion.CURRENT || hasNoTopic());
    }

    private boolean hasNoTopic() {
        return items.query(TopicItem.range(Optional.empty(), 1)).entries().isEmpty();
    }

    private boolean putIf(ItemCondition condition) {
        return items.put(KEY, encode(NEWEST), List.of(condition)) instanceof ConditionalWriteResult.Applied<Item>;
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
