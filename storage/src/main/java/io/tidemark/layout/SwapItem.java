package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The one item of a partition through which its existing segments change, from layout 5 on. A join must write several items, and
 * can stop in between. So each change is first committed here, as a {@link Swap}. Anyone can finish it, and the next one waits for
 * that. The rest says what maintenance has left to do.
 *
 * <p>Its sort key is {@code C}, where earlier layouts store the {@link CompactionCursor}. The documents call it "item C".
 *
 * @param revision a random number that each write compares and replaces; 0 if the item is not stored in layout 5 yet
 */
public record SwapItem(
        long revision, Optional<Swap> swap, Passes passes, Settling settling, Search search, FollowUp followUp) {

    public static final SwapItem NONE = new SwapItem(
            0, Optional.empty(), Passes.NONE, new Settling(0, 0, 0), Search.NONE, FollowUp.nothingLeftOfTrimAt(0));

    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final String PASS = "pass";
    private static final String RESULT = "result";
    private static final String REPLACED = "replaced";

    /** A replaced segment is stored as its begin offset and its object id. */
    private static final int REPLACED_BYTES = Long.BYTES + ObjectId.SIZE_BYTES;

    /** Replaces consecutive segments with one, which takes the key of the first. */
    public record Swap(LogSegment result, List<Replaced> replaced) {
        /** Returns whether this swap combines several segments. Only a join does that, and it keeps all records. */
        public boolean isJoin() {
            return replaced.size() > 1;
        }
    }

    public record Replaced(long beginOffset, ObjectId object) {}

    /**
     * The state of compaction.
     *
     * @param horizonMs the earliest time at which a tombstone expires; during a pass, among those that it has seen
     * @param horizonEnd the offset up to which the last pass has looked for tombstones
     */
    public record Passes(Optional<CompactionCursor> unfinished, long horizonMs, long horizonEnd) {

        public static final Passes NONE = new Passes(Optional.empty(), 0, 0);

        /** Returns from when the compacted segments need a pass even without new records. */
        public Optional<Instant> due(PartitionHead.Offsets offsets, TopicConfig config) {
            if (!config.isCompacted() || (unfinished.isEmpty() && offsets.low() >= offsets.cleaned())) {
                return Optional.empty();
            }
            if (unfinished.isPresent() || horizonEnd < offsets.cleaned()) {
                return Optional.of(Instant.EPOCH);
            }
            return horizonMs == Long.MAX_VALUE ? Optional.empty() : Optional.of(Instant.ofEpochMilli(horizonMs + 1));
        }
    }

    /**
     * Says which segments are old enough to be joined. Each run that began before they were merged, or before this item had
     * layout 5, has ended.
     *
     * @param settled the end of these segments
     * @param noted the head's {@code merged} at the table's time {@code notedMs}
     */
    public record Settling(long settled, long noted, long notedMs) {

        public static final Duration TIME = Duration.ofHours(2);

        public Settling at(Instant now, long merged) {
            long ageMs = now.toEpochMilli() - notedMs;
            // A note from the future comes from a wrong clock. It begins again.
            return Math.abs(ageMs) < TIME.toMillis()
                    ? this
                    : new Settling(ageMs > 0 ? noted : settled, merged, now.toEpochMilli());
        }

        public Duration untilNext(Instant now) {
            return TIME.minusMillis(now.toEpochMilli() - notedMs);
        }
    }

    /**
     * How far the search for joins has come.
     *
     * @param from no later join can begin below this offset
     * @param end the segments below this offset alone give no join
     * @param limits a hash of the topic's limits for which that holds
     */
    public record Search(long from, long end, long limits) {

        public static final Search NONE = new Search(0, 0, 0);

        /** Returns the offset below which segments may be joined. */
        public static long endOf(PartitionHead.Offsets offsets, TopicConfig config) {
            return config.isCompacted() ? offsets.cleaned() : offsets.merged();
        }
    }

    /**
     * What follows from joins and trims.
     *
     * @param unindexed the begin of a segment whose index entries are still to be replaced; -1 if there is none
     * @param staleIndex this version of the time index has lost its largest timestamp; -1 if none has
     * @param trimmedMs the time of the last trim
     */
    public record FollowUp(long unindexed, long staleIndex, long trimmedMs) {

        /** The time index needs no work. The time of the last trim, or of a failed one, only delays the next. */
        public static FollowUp nothingLeftOfTrimAt(long timeMs) {
            return new FollowUp(-1, -1, timeMs);
        }

        public FollowUp withStaleIndex(long version) {
            return new FollowUp(unindexed, version, trimmedMs);
        }

        public FollowUp withUnindexed(long offset) {
            return new FollowUp(offset, staleIndex, trimmedMs);
        }
    }

    public SwapItem withRevision(long newer) {
        return new SwapItem(newer, swap, passes, settling, search, followUp);
    }

    public SwapItem withSwap(Optional<Swap> newer) {
        return new SwapItem(revision, newer, passes, settling, search, followUp);
    }

    public SwapItem with(Passes newer) {
        return new SwapItem(revision, swap, newer, settling, search, followUp);
    }

    public SwapItem with(Settling newer) {
        return new SwapItem(revision, swap, passes, newer, search, followUp);
    }

    public SwapItem with(Search newer) {
        return new SwapItem(revision, swap, passes, settling, newer, followUp);
    }

    public SwapItem with(FollowUp newer) {
        return new SwapItem(revision, swap, passes, settling, search, newer);
    }

    /** Returns the item's key, which it has taken over from the {@link CompactionCursor} of earlier layouts. */
    public static ItemKey key(PartitionId partition) {
        return CompactionCursor.key(partition);
    }

    public static boolean hasSwap(Item item) {
        return item.attribute(RESULT).isPresent();
    }

    /** Returns the partition if this is its item {@code C}, and has a swap. */
    public static Optional<PartitionId> partitionOfSwap(ItemKey key, Item item) {
        return PartitionItemKeys.partitionOf(hasSwap(item) ? key.partitionKey() : "")
                .filter(partition -> key(partition).equals(key));
    }

    public boolean isStored() {
        return revision != 0;
    }

    /** Returns whether this item asks for a visit of maintenance. */
    public boolean hasWork(PartitionHead head, TopicConfig config, Instant now) {
        return swap.isPresent()
                || followUp.unindexed() >= 0
                || followUp.staleIndex() == head.timeIndex().indexVersion()
                || passes.due(head.offsets(), config).filter(now::isAfter).isPresent()
                || Math.max(search.end(), head.offsets().low()) < Search.endOf(head.offsets(), config);
    }

    public static SwapItem read(ItemStore items, PartitionId partition) {
        return items.get(key(partition)).map(item -> decode(partition, item)).orElse(NONE);
    }

    /** Works like {@link #read}, but saves the request if the partition has never had a segment. */
    public static SwapItem readIfMerged(ItemStore items, PartitionId partition, PartitionHead head) {
        return head.offsets().merged() == 0 ? NONE : read(items, partition);
    }

    /** Stores this item with a new revision, and returns it. Returns empty if the stored one has changed since it was read. */
    public Optional<SwapItem> write(ItemStore items, PartitionId partition, RandomGenerator random) {
        SwapItem next = withRevision(random.nextLong(1, Long.MAX_VALUE));
        ConditionalWriteResult<Item> result = items.put(key(partition), next.encode(), List.of(unchangedCondition()));
        return result instanceof ConditionalWriteResult.Applied ? Optional.of(next) : Optional.empty();
    }

    public ItemCondition unchangedCondition() {
        return isStored() ? ItemCondition.equal(REVISION, ItemValue.of(revision)) : ItemCondition.absent(REVISION);
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .version(ItemFormatVersion.SWAPS)
                .set(REVISION, ItemValue.of(revision))
                .set("horizon", ItemValue.of(passes.horizonMs()))
                .set("horizonEnd", ItemValue.of(passes.horizonEnd()))
                .set("settled", ItemValue.of(settling.settled()))
                .set("noted", ItemValue.of(settling.noted()))
                .set("notedAt", ItemValue.of(settling.notedMs()))
                .set("searchFrom", ItemValue.of(search.from()))
                .set("searchEnd", ItemValue.of(search.end()))
                .set("limits", ItemValue.of(search.limits()))
                .set("unindexed", ItemValue.of(followUp.unindexed()))
                .set("staleIndex", ItemValue.of(followUp.staleIndex()))
                .set("trimmedAt", ItemValue.of(followUp.trimmedMs()));
        passes.unfinished()
                .ifPresent(cursor ->
                        item.set(PASS, new ItemValue.Dictionary(cursor.encode().attributes())));
        swap.ifPresent(open -> {
            ByteBuffer packed = ByteBuffer.allocate(open.replaced().size() * REPLACED_BYTES);
            open.replaced()
                    .forEach(old -> packed.putLong(old.beginOffset())
                            .put(old.object().bytes().asByteBuffer()));
            item.set(RESULT, new ItemValue.Dictionary(open.result().encode().attributes()))
                    .set(REPLACED, ItemValue.of(Bytes.copyOf(packed.flip())));
        });
        return item.build();
    }

    /** Also takes the {@link CompactionCursor} that earlier layouts store under this key. */
    public static SwapItem decode(PartitionId partition, Item item) {
        ItemKey key = key(partition);
        AttributeReader read =
                ItemFormatVersion.read("compaction cursor of " + key.partitionKey(), item, ItemFormatVersion.SWAPS);
        if (read.version() < ItemFormatVersion.SWAPS) {
            return NONE.with(new Passes(Optional.of(CompactionCursor.decode(key, item)), 0, 0));
        }
        return new SwapItem(
                read.number(REVISION),
                item.attribute(RESULT).map(_ -> decodeSwap(partition, read)),
                new Passes(
                        item.attribute(PASS).map(_ -> CompactionCursor.decode(key, new Item(read.map(PASS)))),
                        read.number("horizon"),
                        read.number("horizonEnd")),
                new Settling(read.number("settled"), read.number("noted"), read.number("notedAt")),
                new Search(read.number("searchFrom"), read.number("searchEnd"), read.number("limits")),
                new FollowUp(read.number("unindexed"), read.number("staleIndex"), read.number("trimmedAt")));
    }

    private static Swap decodeSwap(PartitionId partition, AttributeReader read) {
        Bytes packed = read.bytes(REPLACED);
        if (packed.isEmpty() || packed.size() % REPLACED_BYTES != 0) {
            throw read.damaged(REPLACED, "a list of segments");
        }
        List<Replaced> replaced = new ArrayList<>();
        for (int at = 0; at < packed.size(); at += REPLACED_BYTES) {
            replaced.add(new Replaced(
                    packed.slice(at, Long.BYTES).asByteBuffer().getLong(),
                    new ObjectId(packed.slice(at + Long.BYTES, ObjectId.SIZE_BYTES))));
        }
        return new Swap(
                LogSegment.decode(LogSegment.key(partition, replaced.get(0).beginOffset()), new Item(read.map(RESULT))),
                replaced);
    }
}
