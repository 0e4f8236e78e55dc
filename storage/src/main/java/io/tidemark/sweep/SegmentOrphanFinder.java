package io.tidemark.sweep;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.SwapItem;
import io.tidemark.partition.SegmentFinder;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the orphans among listed objects below {@code segments/}. The key of an object has its first offset, so only the items
 * near these offsets are read, however long the log is. Used by one thread, for one partition.
 */
final class SegmentOrphanFinder {

    /** A query reads this many more items than there are objects left, because empty segments have none. */
    private static final int SPARE_ITEMS = 32;

    private final ItemStore items;
    private final PartitionId partition;
    private final long cutoffMs;
    private final Set<ObjectId> referenced = new HashSet<>();
    private Optional<LogSegment> last = Optional.empty();

    /** An object with what its key says. A key file has the first offset -1. */
    record Listed(StoredObject object, PartitionId partition, ObjectId id, long firstOffset) {

        private static final Pattern KEY =
                Pattern.compile("segments/([^/]+)/(\\d+)/([^/]+)(?:/(\\d+)\\.log(?:\\.zst)?|\\.keys)");

        boolean isKeyFile() {
            return firstOffset < 0;
        }

        /** Returns empty if the key is not in Tidemark's format. */
        static Optional<Listed> of(StoredObject object) {
            Matcher key = KEY.matcher(object.key());
            try {
                return Optional.of(key)
                        .filter(Matcher::matches)
                        .flatMap(parts -> ObjectId.parse(parts.group(3)))
                        .map(id -> new Listed(
                                object,
                                new PartitionId(TopicId.parse(key.group(1)), Integer.parseInt(key.group(2))),
                                id,
                                key.group(4) == null ? -1 : Long.parseLong(key.group(4))));
            } catch (IllegalArgumentException _) {
                return Optional.empty();
            }
        }
    }

    /** @param cutoffMs a reservation from before this time is given up */
    SegmentOrphanFinder(ItemStore items, PartitionId partition, long cutoffMs) {
        this.items = items;
        this.partition = partition;
        this.cutoffMs = cutoffMs;
    }

    /** Returns the objects that no item refers to, or will ever refer to. */
    List<Listed> orphansAmong(List<Listed> old, RandomGenerator random) {
        SwapItem swaps = SwapItem.read(items, partition);
        List<Listed> orphans = unreferenced(old, swaps);
        if (orphans.isEmpty() || !swaps.isStored()) {
            return orphans;
        }
        // A frozen process may still commit a swap to one of them. A new revision stops that, whoever writes it.
        boolean isWritten = swaps.write(items, partition, random).isPresent();
        return isWritten ? orphans : unreferenced(orphans, SwapItem.read(items, partition));
    }

    /** @param swaps was read before the segments, because a reference moves from there to a segment */
    private List<Listed> unreferenced(List<Listed> objects, SwapItem swaps) {
        swaps.swap().ifPresent(swap -> referenced.add(swap.result().object()));
        long[] offsets =
                objects.stream().mapToLong(Listed::firstOffset).sorted().toArray();
        long markedTo = -1;
        for (int i = 0; i < offsets.length; i++) {
            if (offsets[i] > markedTo) {
                markedTo = markFrom(offsets[i], offsets.length - i + SPARE_ITEMS);
            }
        }
        return objects.stream()
                .filter(object -> !referenced.contains(object.id()))
                .toList();
    }

    /** Marks the segment of an offset, and the next ones. Returns the offset up to which it has seen all items. */
    private long markFrom(long offset, int count) {
        SegmentFinder.candidates(items, partition, offset).forEach(this::mark);
        ItemIterator later = new ItemIterator(items, LogSegment.between(partition, offset + 1, Long.MAX_VALUE, count));
        for (int i = 1; later.hasNext(); i++) {
            ItemQueryResult.ItemWithKey entry = later.next();
            LogSegment segment = LogSegment.decode(entry.key(), entry.item());
            mark(segment);
            if (i == count) {
                return segment.beginOffset();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Deletes an item that a late or stopped merge has left. */
    private void mark(LogSegment segment) {
        referenced.add(segment.object());
        boolean isStray = last.filter(before -> before.covers(segment)).isPresent()
                || (segment.isReservation() && segment.object().timeMs() < cutoffMs);
        ItemKey key = LogSegment.key(partition, segment.beginOffset());
        if (!isStray) {
            last = Optional.of(segment);
        } else if (items.delete(key, List.of(segment.unchangedCondition()))
                instanceof ConditionalWriteResult.ConditionFailed<Item> failed) {
            failed.current()
                    .ifPresent(
                            item -> referenced.add(LogSegment.decode(key, item).object()));
        }
    }
}
