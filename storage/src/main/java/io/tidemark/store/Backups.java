package io.tidemark.store;

import java.time.Instant;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The past of a deployment: the point-in-time backups of its table, and the versions in its bucket. Each method throws
 * {@link StoreUnavailableException} if a request fails, and can then be called again.
 */
public interface Backups {
    /** The first and the last time to which the table can be restored now. The last one is some minutes ago. */
    record Window(Instant earliest, Instant latest) {}

    /** The state of a table. One that is being created or deleted is {@code CHANGING}. */
    enum TableState {
        MISSING,
        CHANGING,
        READY
    }

    /** Returns empty if the table has no point-in-time backups. */
    Optional<Window> window();

    /** Returns the state of any table. Shortly after a restore has begun, its table can still be {@code MISSING}. */
    TableState stateOf(String table);

    /** Begins to restore the table of the deployment as a new table that is billed by request. Does nothing if a table has that name. */
    void beginRestore(String newTable, Instant time);

    /**
     * Brings back the objects that were deleted since a time, if the bucket has versioning. Removes no version of an object.
     *
     * @param prefix the start of the keys of these objects
     * @param progress gets the number of delete markers that are removed so far
     * @return the number of removed delete markers; empty if the bucket has never had versioning
     */
    Optional<Long> removeDeleteMarkers(String prefix, Instant since, LongConsumer progress);
}
