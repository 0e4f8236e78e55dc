package io.tidemark.ops.copy;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The lowest keys, above a given one, of the objects that items refer to. If not all fit, the rest needs another round. Thread-safe. */
final class UsedObjects {
    /** They take about 100 MB, with the lists that are made of them. */
    static final int MAX_KEYS = 400_000;

    private final LogItems source;
    private final String after;
    private final int maxKeys;
    private final NavigableMap<String, Boolean> keys = new TreeMap<>();
    private long oldestSharedMs = Long.MAX_VALUE;
    private long lastPassMs;
    private long lastErasureRequestMs;

    UsedObjects(LogItems source, String after, int maxKeys) {
        this.source = source;
        this.after = after;
        this.maxKeys = maxKeys;
    }

    /** Maps each key to whether readers need its object. They need no key file, and nothing that maintenance is about to remove. */
    synchronized NavigableMap<String, Boolean> keys() {
        return keys;
    }

    synchronized Optional<UsedObjects> nextRound() {
        return keys.size() < maxKeys ? Optional.empty() : Optional.of(new UsedObjects(source, keys.lastKey(), maxKeys));
    }

    /**
     * Returns until when the objects usually have erased bytes, if they can have some: a pass waits for up to a day, and its tombstone
     * stays for another. After that, an object from before the pass has them until each partition that shares it is merged.
     */
    synchronized Optional<Instant> erasedBytesUntil() {
        Instant end = Instant.ofEpochSecond(Math.max(lastErasureRequestMs, lastPassMs) / 1_000)
                .plus(2, ChronoUnit.DAYS);
        return lastErasureRequestMs > 0 || oldestSharedMs <= lastPassMs ? Optional.of(end) : Optional.empty();
    }

    void addAll(Optional<PartitionId> owner, List<ItemWithKey> page) {
        owner.ifPresent(partition -> {
            PartitionHead head = source.retry(() -> new PartitionHeadStore(source.store()).read(partition))
                    .orElseThrow(() -> CopyException.missing("The head of the partition " + partition));
            page.forEach(entry -> addObjectsOf(partition, head, entry.key(), entry.item()));
        });
    }

    private void addObjectsOf(PartitionId partition, PartitionHead head, ItemKey key, Item item) {
        PartitionHead.Offsets offsets = head.offsets();
        switch (key.sortKey().charAt(0)) {
            case 'H' -> add(head.tailWithOffsets(), offsets.low());
            case 'B' ->
                add(
                        BatchReferencePage.decode(key, item).referencesWithOffsets(),
                        Math.max(offsets.low(), offsets.merged()));
            case 'S' -> {
                LogSegment segment = LogSegment.decode(key, item);
                add(segment.objectKey(partition), !segment.blocks().isEmpty() && segment.lastOffset() >= offsets.low());
            }
            case 'C' ->
                SwapItem.decode(partition, item)
                        .swap()
                        .ifPresent(swap -> add(swap.result().objectKey(partition), false));
            case 'E' -> add(ErasureRequests.decode(partition, item));
            case 'K' ->
                KeyFileList.decode(Optional.of(item))
                        .files()
                        .forEach(file -> add(KeyFile.objectKey(partition, file.id()), false));
            default -> {}
        }
    }

    private synchronized void add(ErasureRequests erasures) {
        lastPassMs = Math.max(lastPassMs, erasures.progressMs());
        erasures.where(request -> request.state() != ErasureRequests.State.FAILED)
                .forEach(request -> lastErasureRequestMs = Math.max(lastErasureRequestMs, request.requestedMs()));
    }

    private synchronized void add(List<BatchReferenceWithOffset> references, long neededFrom) {
        for (BatchReferenceWithOffset each : references) {
            if (each.reference() instanceof BatchReference.InObject batch) {
                add(batch.object().objectKey(), each.lastOffset() >= neededFrom);
                oldestSharedMs = Math.min(oldestSharedMs, batch.timeMs());
            }
        }
    }

    private synchronized void add(String key, boolean isNeeded) {
        if (key.compareTo(after) > 0) {
            keys.merge(key, isNeeded, Boolean::logicalOr);
            if (keys.size() > maxKeys) {
                keys.pollLastEntry();
            }
        }
    }
}
