package io.tidemark.sweep;

import io.tidemark.layout.OrphanSweepCursor;

/**
 * Result of the scan for orphan objects (the sweep) in one maintenance run.
 *
 * @param finished whether all objects were checked; if not, the next run continues the sweep
 * @param partitionsRead number of partitions that were read to find out which objects are still in use. A partition
 *     that was read twice counts twice.
 * @param objectsListed number of objects that were checked
 * @param objectsDeleted number of objects that were deleted, because no item refers to them
 * @param bytesDeleted total size of the deleted objects
 * @param queueEntriesRestored number of missing entries that the sweep has added to the maintenance queue; see
 *     {@link MaintenanceQueueRepair}.
 * @param cursor where the next run continues
 */
public record OrphanSweepResult(
        boolean finished,
        long partitionsRead,
        long objectsListed,
        long objectsDeleted,
        long bytesDeleted,
        long queueEntriesRestored,
        OrphanSweepCursor cursor) {

    /** Returns this result with the counts of an earlier sweep added. */
    public OrphanSweepResult after(OrphanSweepResult earlier) {
        return new OrphanSweepResult(
                finished,
                partitionsRead + earlier.partitionsRead,
                objectsListed + earlier.objectsListed,
                objectsDeleted + earlier.objectsDeleted,
                bytesDeleted + earlier.bytesDeleted,
                queueEntriesRestored + earlier.queueEntriesRestored,
                cursor);
    }
}
