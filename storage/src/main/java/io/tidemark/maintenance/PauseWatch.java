package io.tidemark.maintenance;

import io.tidemark.layout.MaintenancePause;
import io.tidemark.store.ItemStore;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Looks for a {@link MaintenancePause} during one run. A pause ends the time of the run, so the run gives back its claims and
 * leaves its work in the queue. Thread-safe.
 */
final class PauseWatch {
    private final ItemStore items;
    private final Clock clock;
    private final MaintenanceTimeLimits time;
    private final MaintenanceFailureLog failures;
    private final AtomicBoolean hasSeenPause = new AtomicBoolean();

    PauseWatch(ItemStore items, Clock clock, MaintenanceTimeLimits time, MaintenanceFailureLog failures) {
        this.items = items;
        this.clock = clock;
        this.time = time;
        this.failures = failures;
    }

    /** Reads the pause, unless the run has seen it already. Throws if the item cannot be read. */
    boolean isPaused() {
        Optional<Instant> until = hasSeenPause.get() ? Optional.empty() : MaintenancePause.until(items, clock);
        if (until.isPresent() && !hasSeenPause.getAndSet(true)) {
            time.endNow();
            failures.skippedAll("Maintenance is paused until " + until.get()
                    + ", and does nothing except end transactions. To resume it, run `tidemark restore"
                    + " --resume-maintenance`.");
        }
        return hasSeenPause.get();
    }

    /** Returns whether the table is known to have no pause. Reports a failed read instead of throwing it. */
    boolean allowsWork() {
        try {
            return !isPaused();
        } catch (RuntimeException e) {
            failures.failed(Optional.empty(), "maintenance pause", e);
            return false;
        }
    }
}
