package io.tidemark.partition;

import io.tidemark.layout.LogSegment;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Finds the segment of an offset, although items that a late merge has left may lie between its begin and the offset. */
public final class SegmentFinder {

    /** Only a merge that began before layout 5 can leave a whole segment there, so this is far more than are possible. */
    private static final int MAX_STRAY_SEGMENTS = 32;

    private SegmentFinder() {}

    public static Optional<LogSegment> containing(ItemStore items, PartitionId partition, long offset) {
        return candidates(items, partition, offset).stream()
                .filter(segment -> segment.lastOffset() >= offset)
                .findFirst();
    }

    /** Returns the last items that begin at or below the offset, lowest first. No earlier item can contain it. */
    public static List<LogSegment> candidates(ItemStore items, PartitionId partition, long offset) {
        Deque<LogSegment> found = new ArrayDeque<>();
        ItemIterator stored = new ItemIterator(items, LogSegment.below(partition, offset + 1, MAX_STRAY_SEGMENTS));
        int segments = 0;
        while (segments < MAX_STRAY_SEGMENTS && stored.hasNext()) {
            ItemQueryResult.ItemWithKey entry = stored.next();
            LogSegment segment = LogSegment.decode(entry.key(), entry.item());
            found.addFirst(segment);
            if (!segment.isReservation() && segment.swapped().isPresent()) {
                break;
            }
            if (!segment.isReservation()) {
                segments++;
            }
        }
        return List.copyOf(found);
    }
}
