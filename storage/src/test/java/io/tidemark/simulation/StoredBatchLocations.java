package io.tidemark.simulation;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.partition.LogIterator;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;

/** Shows what the current time index of a partition says about batch locations. */
public final class StoredBatchLocations {
    private StoredBatchLocations() {}

    public static List<TimeIndexEntry> entries(ItemStore items, PartitionId partition) {
        long version = head(items, partition).timeIndex().indexVersion();
        List<TimeIndexEntry> entries = new ArrayList<>();
        new ItemIterator(items, TimeIndexEntry.all(partition, version, ItemStore.MAX_KEYS))
                .forEachRemaining(found -> entries.add(TimeIndexEntry.decode(found.key(), found.item())));
        return entries;
    }

    /** Returns the segments of the log whose current object is named by no entry. */
    public static List<LogSegment> segmentsWithoutLocations(ItemStore items, PartitionId partition) {
        PartitionHead.Offsets offsets = head(items, partition).offsets();
        List<TimeIndexEntry> entries = entries(items, partition);
        List<LogSegment> segments = new ArrayList<>();
        LogIterator.ofSegments(items, partition, offsets.low(), offsets.merged())
                .forEachRemaining(segments::add);
        segments.removeIf(segment -> entries.stream().anyMatch(entry -> entry.hasLocationsIn(segment)));
        return segments;
    }

    private static PartitionHead head(ItemStore items, PartitionId partition) {
        ItemKey key = PartitionHead.key(partition);
        return PartitionHead.decode(key, items.get(key).orElseThrow());
    }
}
