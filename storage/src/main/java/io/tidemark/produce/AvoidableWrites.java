package io.tidemark.produce;

import io.tidemark.layout.SmallObjectItem;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Counts the writes that a server would have saved without early flushes. All flushes around a tick would then have
 * been one upload, with one update of each head. Thread-safe.
 */
public final class AvoidableWrites {
    private static final int WRITE_UNIT_BYTES = 1_024;

    private final long intervalMs;
    private final InstantSource clock;
    private final Set<PartitionId> partitionsOfTick = new HashSet<>();
    private long tick;
    private long bytesOfTick;
    private Totals totals = new Totals(0, 0, 0);

    /**
     * @param uploads to the bucket. Negative if small uploads would together have needed more of them.
     * @param smallUploadUnits write units of the uploads to the table
     */
    public record Totals(long uploads, long smallUploadUnits, long headUpdates) {}

    AvoidableWrites(Duration interval, InstantSource clock) {
        this.intervalMs = interval.toMillis();
        this.clock = clock;
    }

    /** Notes a flush that a cap could have delayed. */
    synchronized void flushed(List<PendingBatch> batches) {
        if (intervalMs == 0) {
            return;
        }
        // A regular flush starts a little before or after its tick, so the border is in the middle of the interval.
        long nearestTick = Math.floorDiv(clock.millis() + intervalMs / 2, intervalMs);
        if (nearestTick != tick) {
            tick = nearestTick;
            bytesOfTick = 0;
            partitionsOfTick.clear();
        }
        long bytes = batches.stream().mapToLong(PendingBatch::sizeBytes).sum();
        long together = bytesOfTick + bytes;
        long repeatedHeads = batches.stream()
                .map(PendingBatch::partition)
                .distinct()
                .filter(partitionsOfTick::contains)
                .count();
        totals = new Totals(
                totals.uploads + uploads(bytesOfTick) + uploads(bytes) - uploads(together),
                totals.smallUploadUnits + units(bytesOfTick) + units(bytes) - units(together),
                totals.headUpdates + repeatedHeads);
        bytesOfTick = together;
        batches.forEach(batch -> partitionsOfTick.add(batch.partition()));
    }

    private static long uploads(long bytes) {
        return bytes <= SmallObjectItem.MAX_SIZE_BYTES ? 0 : Math.ceilDiv(bytes, FlushQueue.MAX_FLUSH_BYTES);
    }

    private static long units(long bytes) {
        return bytes <= SmallObjectItem.MAX_SIZE_BYTES ? Math.ceilDiv(bytes, WRITE_UNIT_BYTES) : 0;
    }

    synchronized Totals totals() {
        return totals;
    }
}
