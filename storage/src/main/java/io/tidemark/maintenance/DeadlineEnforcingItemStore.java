package io.tidemark.maintenance;

import io.tidemark.common.RequestDeadline;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.WriteCheckingItemStore;
import java.time.Clock;

/**
 * Item store that rejects writes after a deadline. A maintenance run can stall, and what it has read then becomes
 * stale. The deadline keeps the run from writing changes based on that data. Every maintenance step tolerates a
 * rejected write. Thread-safe.
 */
public final class DeadlineEnforcingItemStore extends WriteCheckingItemStore {
    private final Clock clock;
    private final RequestDeadline deadline;

    public DeadlineEnforcingItemStore(ItemStore items, Clock clock, RequestDeadline deadline) {
        super(items);
        this.clock = clock;
        this.deadline = deadline;
    }

    /** Thrown when a maintenance run tries to write after its deadline. The next run repeats the interrupted step. */
    public static final class RunTooOldException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private RunTooOldException(ItemKey key) {
            super("item " + key.sortKey() + " of " + key.partitionKey());
        }
    }

    @Override
    protected void beforeWrite(ItemKey key) {
        if (deadline.hasPassed(clock)) {
            throw new RunTooOldException(key);
        }
    }
}
