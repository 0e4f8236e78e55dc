package io.tidemark.queue;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.Lease;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.record.HeldBatches;
import io.tidemark.store.ItemKey;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the batches that a receive has fetched but not used up, for the next receives of its queue. A partition can have
 * several ranges, because retries read behind the new records. Thread-safe.
 */
final class BatchCache {
    private static final int MAX_RANGES = 4;
    private static final int GROWTH = 4;
    private static final int ENTRY_BYTES = 2_000;

    /** A compaction that is not complete, or that only removes tombstones, does not change the head. Nor does the pass of an erasure. */
    private static final long COMPACTED_PERIOD_MS = 30_000;

    private final LruCache<ItemKey, Entry> entries;
    private final int maxEntryBytes;
    private final Clock clock;

    /** All that decides which records a range of a partition has. */
    private record Version(IsolationLevel isolation, long cleaned, long period) {}

    private record Entry(Version version, List<HeldBatches> ranges, int sizeBytes) {}

    BatchCache(long maxBytes, Clock clock) {
        this.entries = new LruCache<>(maxBytes, entry -> ENTRY_BYTES + entry.sizeBytes());
        this.maxEntryBytes = (int) Math.min(maxBytes - ENTRY_BYTES, 1 << 30);
        this.clock = clock;
    }

    /** Returns batches for a read from this offset, if the request's head agrees with them. */
    Optional<HeldBatches> find(SharedPartition partition, long offset) {
        PartitionOffsets log = SharedPartition.offsetsOf(partition.head());
        long end = log.end(partition.queue().isolation());
        return ranges(partition).stream()
                .filter(held -> held.contains(offset) && offset >= log.logStartOffset() && held.end() <= end)
                .findFirst()
                .map(held -> held.countRead(offset) ? split(partition, held, offset) : held);
    }

    /**
     * Returns how many offsets a fetch from this one should take for later receives. A process that has used up the
     * merged batches before it is catching up, and should not wait for each block.
     */
    long offsetsAhead(SharedPartition partition, long offset) {
        return ranges(partition).stream()
                .filter(held -> held.end() == offset)
                .mapToLong(held -> Math.min(
                        GROWTH * (offset - held.start()),
                        partition.head().offsets().merged() - offset))
                .reduce(0, Math::max);
    }

    /** Keeps what fits of the batches, and returns the batches for a read from this offset. */
    HeldBatches keep(SharedPartition partition, HeldBatches held, long offset) {
        if (held.sizeBytes() > maxEntryBytes / 2) {
            return split(partition, held, offset);
        }
        return replace(partition, held, held);
    }

    private HeldBatches split(SharedPartition partition, HeldBatches held, long offset) {
        HeldBatches small = held.split(offset, maxEntryBytes / 2);
        if (small.equals(held)) {
            return held;
        }
        return replace(partition, held, small);
    }

    private synchronized HeldBatches replace(SharedPartition partition, HeldBatches old, HeldBatches added) {
        long unfinished = partition.share().leases().values().stream()
                .mapToLong(Lease::first)
                .reduce(partition.share().next(), Math::min);
        List<HeldBatches> kept = new ArrayList<>(List.of(added));
        int sizeBytes = added.sizeBytes();
        for (HeldBatches held : ranges(partition)) {
            boolean fits = kept.size() < MAX_RANGES && sizeBytes + held.sizeBytes() <= maxEntryBytes;
            if (fits && held.end() > unfinished && held.start() != old.start()) {
                kept.add(held);
                sizeBytes += held.sizeBytes();
            }
        }
        // A retry can fetch a batch again whose rest is split already. That rest must be found first.
        kept.sort(Comparator.comparingLong(HeldBatches::start).reversed());
        entries.put(partition.queue().shareKey(partition.number()), new Entry(versionOf(partition), kept, sizeBytes));
        return added;
    }

    /** The key has the id of the topic, so a new topic of the same name finds nothing. */
    private List<HeldBatches> ranges(SharedPartition partition) {
        return entries.get(partition.queue().shareKey(partition.number()))
                .filter(entry -> entry.version().equals(versionOf(partition)))
                .map(Entry::ranges)
                .orElse(List.of());
    }

    private Version versionOf(SharedPartition partition) {
        OpenQueue queue = partition.queue();
        boolean losesRecords = queue.topic().config().isCompacted()
                || partition.head().offsets().erased() > 0;
        long period = losesRecords ? clock.millis() / COMPACTED_PERIOD_MS : 0;
        return new Version(queue.isolation(), partition.head().offsets().cleaned(), period);
    }
}
