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

/**
 * Reads the {@link BatchLocation}s of many lookups in one round trip: their batches, and beside them their segments'
 * items.
 */
record BatchLocationReader(ItemStore items, BatchLoader loader, Executor executor) {

    /** See {@link PartitionReader#matchesAt}. */
    List<Optional<OffsetAndTimestamp>> matchesAt(List<BatchLocation> locations) {
        Set<ItemKey> segmentKeys = new HashSet<>();
        locations.forEach(location -> location.segmentKey().ifPresent(segmentKeys::add));
        List<Optional<OffsetAndTimestamp>> matches = new ArrayList<>(locations.size());
        Map<ItemKey, Item> segments = new HashMap<>();
        ParallelTaskRunner.runBoth(
                executor, () -> searchAll(locations, matches), () -> segments.putAll(read(segmentKeys)));
        for (int i = 0; i < locations.size(); i++) {
            if (!locations.get(i).isCurrent(segments)) {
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

    /**
     * Reads as many batch locations at once as fit into memory. Local reads share no round trip, so they stay small.
     */
    private void searchAll(List<BatchLocation> locations, List<Optional<OffsetAndTimestamp>> matches) {
        BatchLoader.chunks(
                        locations, BatchLocation::range, loader.objects().isLocal() ? 0 : BatchLoader.CHUNK_SIZE_BYTES)
                .forEach(chunk -> matches.addAll(search(chunk)));
    }

    private List<Optional<OffsetAndTimestamp>> search(List<BatchLocation> locations) {
        List<BatchByteRange> ranges = new ArrayList<>(locations.size());
        locations.forEach(location -> ranges.add(location.range()));
        int sizeBytes = BatchLoader.sizeBytes(ranges);
        return WorkMemory.PROCESS.call(
                BatchLoader.memoryBytes(ranges),
                () -> matchesIn(locations, loader.loadEach(ranges, ByteBuffer.allocate(sizeBytes))));
    }

    private static List<Optional<OffsetAndTimestamp>> matchesIn(
            List<BatchLocation> locations, List<List<StoredBatch>> batches) {
        List<Optional<OffsetAndTimestamp>> matches = new ArrayList<>(locations.size());
        for (int i = 0; i < locations.size(); i++) {
            // A batch location without a match is left to the search, which has the error for this case.
            matches.add(
                    CpuBudget.isUsedUp() ? Optional.empty() : locations.get(i).matchIn(batches.get(i)));
        }
        return matches;
    }
}
