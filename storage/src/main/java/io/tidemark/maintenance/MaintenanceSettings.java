package io.tidemark.maintenance;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.sweep.OrphanObjectSweep;
import java.time.Duration;

/**
 * Maintenance settings that an operator can change.
 *
 * @param mergeMaxAge age at which pages are merged even if they do not fill a segment; at least
 *     {@link #MIN_MERGE_MAX_AGE}
 * @param sweepGrace grace period before an unused object is deleted; at least {@link #MIN_SWEEP_GRACE}. A
 *     bucket keeps it for at least 24 hours after its last use, for a restore of the table.
 * @param parallel number of partitions maintained at once, 1 to {@link #MAX_PARALLEL}. Each can need 100 MiB of memory.
 * @param isOnlyProcess true if no other process uses the stores. The grace period is then only a few seconds, instead
 *     of {@code sweepGrace}. So maintenance runs execute one at a time. Otherwise a sweep could delete a segment that a
 *     merge has uploaded but not yet committed.
 * @param writeCapacity the table's fixed write units a second, or 0 if it is on demand. Maintenance starts at a quarter.
 * @param readCapacity the same for read units
 * @param mergeMemoryBytes memory for the downloads and upload buffers of a merge; a quarter of the heap by default. With
 *     less, fewer partitions are merged together. The keys of a compaction use it too.
 */
public record MaintenanceSettings(
        Duration mergeMaxAge,
        Duration sweepGrace,
        int parallel,
        boolean isOnlyProcess,
        int writeCapacity,
        int readCapacity,
        long mergeMemoryBytes) {
    public static final Duration MIN_MERGE_MAX_AGE = Duration.ofMinutes(1);
    public static final Duration MIN_SWEEP_GRACE = OrphanObjectSweep.MIN_GRACE;

    /** Maximum value of {@code mergeMaxAge} and {@code sweepGrace}, so that calculations with them cannot overflow. */
    public static final Duration MAX = Duration.ofDays(30);

    public static final int MAX_PARALLEL = PartitionMaintenanceTask.SHARDS;

    private static final int MAX_KEY_INDEX_BYTES = 64 << 20;

    public static final MaintenanceSettings USUAL = new MaintenanceSettings(Duration.ofDays(1), MIN_SWEEP_GRACE, 2);

    /** Settings for a process that is the only user of its stores, such as the local server. */
    public static final MaintenanceSettings ONLY_PROCESS =
            new MaintenanceSettings(USUAL.mergeMaxAge, USUAL.sweepGrace, USUAL.parallel, true);

    /** Creates settings for stores that other processes may use too. */
    public MaintenanceSettings(Duration mergeMaxAge, Duration sweepGrace, int parallel) {
        this(mergeMaxAge, sweepGrace, parallel, false);
    }

    /** Creates settings for a table without fixed capacity. */
    public MaintenanceSettings(Duration mergeMaxAge, Duration sweepGrace, int parallel, boolean isOnlyProcess) {
        this(mergeMaxAge, sweepGrace, parallel, isOnlyProcess, 0, 0, HeapShare.MERGE.bytes());
    }

    public MaintenanceSettings {
        if (mergeMemoryBytes < 1 << 20) {
            throw new IllegalArgumentException(
                    "a merge needs at least 1 MiB of memory, not " + mergeMemoryBytes + " bytes");
        }
        if (writeCapacity < 0 || readCapacity < 0) {
            throw new IllegalArgumentException("the capacity of a DynamoDB table cannot be negative");
        }
        check("merge.max.age", mergeMaxAge, MIN_MERGE_MAX_AGE);
        check("sweep grace", sweepGrace, MIN_SWEEP_GRACE);
        if (parallel < 1 || parallel > MAX_PARALLEL) {
            throw new IllegalArgumentException(
                    "the number of parallel partitions is " + parallel + ", but must be from 1 to " + MAX_PARALLEL);
        }
    }

    /** Returns these settings for a table with this fixed capacity, in units a second. */
    public MaintenanceSettings withCapacity(int writeUnits, int readUnits) {
        return new MaintenanceSettings(
                mergeMaxAge, sweepGrace, parallel, isOnlyProcess, writeUnits, readUnits, mergeMemoryBytes);
    }

    public MaintenanceSettings withMergeMemoryBytes(long bytes) {
        return new MaintenanceSettings(
                mergeMaxAge, sweepGrace, parallel, isOnlyProcess, writeCapacity, readCapacity, bytes);
    }

    /** Returns the memory for the keys of one compaction. A run does not merge meanwhile, so it can use that memory. */
    int compactionMapBytes() {
        return (int)
                Math.min(Integer.MAX_VALUE, Math.max(mergeMemoryBytes, HeapShare.MAINTENANCE_TABLE.bytes()) / parallel);
    }

    /** Returns the memory in which one partition sorts keys for its index. */
    int keyIndexBytes() {
        return (int) Math.min(MAX_KEY_INDEX_BYTES, HeapShare.MAINTENANCE_TABLE.bytes()) / parallel;
    }

    private static void check(String name, Duration value, Duration min) {
        if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be between " + min + " and " + MAX);
        }
    }
}
