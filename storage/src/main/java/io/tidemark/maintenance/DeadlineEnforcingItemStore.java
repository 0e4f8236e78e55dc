package io.tidemark.maintenance;

import io.tidemark.record.RequestDeadline;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import java.time.Clock;
import java.util.List;

/**
 * Item store that rejects writes after a deadline. A maintenance run can stall, and what it has read then becomes
 * stale. The deadline keeps the run from writing changes based on that data. Every maintenance step tolerates a
 * rejected write. Thread-safe.
 */
public final class DeadlineEnforcingItemStore extends ForwardingItemStore {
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
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        checkDeadline(key);
        return super.put(key, item, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        checkDeadline(key);
        return super.delete(key, conditions);
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        checkDeadline(key);
        return super.update(key, update);
    }

    private void checkDeadline(ItemKey key) {
        if (deadline.hasPassed(clock)) {
            throw new RunTooOldException(key);
        }
    }
}
