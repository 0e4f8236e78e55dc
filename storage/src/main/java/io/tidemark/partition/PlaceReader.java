package io.tidemark.partition;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/** Reads the {@link Place}s of many lookups in one round trip: their batches, and beside them their segments' items. */
record PlaceReader(ItemStore items, BatchLoader loader, Executor executor) {

    /** See {@link PartitionReader#matchesAt}. */
    List<Optional<OffsetAndTimestamp>> matchesAt(List<Place> places) {
        Set<ItemKey> segmentKeys = new HashSet<>();
        places.forEach(place -> place.segmentKey().ifPresent(segmentKeys::add));
        List<Optional<OffsetAndTimestamp>> matches = new ArrayList<>(places.size());
        Map<ItemKey, Item> segments = new HashMap<>();
        ParallelTaskRunner.runBoth(
                executor, () -> searchAll(places, matches), () -> segments.putAll(read(segmentKeys)));
        for (int i = 0; i < places.size(); i++) {
            if (!places.get(i).isCurrent(segments)) {
                matches.set(i, Optional.empty());
            }
        }
        return matches;
    }

    private Map<ItemKey, Item> read(Set<ItemKey> keys) {
        if (keys.size() > 1) {
            return items.getAll(keys);
        }
        Map<ItemKey, Item> found = new HashMap<>();
        keys.forEach(key -> items.get(key).ifPresent(item -> found.put(key, item)));
        return found;
    }

    /** Reads as many places at once as fit into memory. Local reads share no round trip, so they stay small. */
    private void searchAll(List<Place> places, List<Optional<OffsetAndTimestamp>> matches) {
        BatchLoader.chunks(places, Place::range, loader.objects().isLocal() ? 0 : BatchLoader.CHUNK_SIZE_BYTES)
                .forEach(chunk -> matches.addAll(search(chunk)));
    }

    private List<Optional<OffsetAndTimestamp>> search(List<Place> places) {
        List<BatchByteRange> ranges = new ArrayList<>(places.size());
        places.forEach(place -> ranges.add(place.range()));
        int sizeBytes = BatchLoader.sizeBytes(ranges);
        return WorkMemory.PROCESS.call(
                BatchLoader.memoryBytes(ranges),
                () -> matchesIn(places, loader.loadEach(ranges, ByteBuffer.allocate(sizeBytes))));
    }

    private static List<Optional<OffsetAndTimestamp>> matchesIn(List<Place> places, List<List<StoredBatch>> batches) {
        List<Optional<OffsetAndTimestamp>> matches = new ArrayList<>(places.size());
        for (int i = 0; i < places.size(); i++) {
            // A place without a match is left to the search, which has the error for this case.
            matches.add(CpuBudget.isUsedUp() ? Optional.empty() : places.get(i).matchIn(batches.get(i)));
        }
        return matches;
    }
}
