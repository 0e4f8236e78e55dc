package io.tidemark.delivery;

import io.tidemark.concurrent.MemoryBudget;
import java.util.concurrent.Semaphore;

/**
 * Limits the memory for the batches or records that deliveries have read. A server delivers up to 1,000 partitions at a time, and
 * each of them can have a backlog. Deliveries get memory in the order in which they ask. Thread-safe.
 */
public final class DeliveryMemory {
    private final int limitBytes;
    private final FreeBytes freeBytes;

    /** Only shows the use. The semaphore keeps the limit. */
    private final MemoryBudget budget;

    DeliveryMemory(MemoryBudget budget) {
        this.budget = budget;
        this.limitBytes = (int) Math.min(budget.limitBytes(), Integer.MAX_VALUE);
        this.freeBytes = new FreeBytes(this.limitBytes);
    }

    /** A fair semaphore that can fall below zero. */
    private static final class FreeBytes extends Semaphore {
        private static final long serialVersionUID = 1;

        FreeBytes(int bytes) {
            super(bytes, /* fair= */ true);
        }

        void reduce(int bytes) {
            reducePermits(bytes);
        }
    }

    public MemoryBudget budget() {
        return budget;
    }

    /**
     * Works like {@link #add}, unless a delivery waits, or no more is free than the caller holds already. So calls that
     * hang leave room for others. For a caller that cannot wait.
     */
    public synchronized boolean tryAdd(int bytes, long heldBytes) {
        boolean hasCapacity = freeBytes.availablePermits() > heldBytes && !freeBytes.hasQueuedThreads();
        add(hasCapacity ? bytes : 0);
        return hasCapacity;
    }

    /** Counts bytes until {@link #release}, even beyond the limit. */
    public void add(int bytes) {
        freeBytes.reduce(bytes);
        budget.add(bytes);
    }

    public void release(int bytes) {
        budget.release(bytes);
        freeBytes.release(bytes);
    }

    /** The memory of one delivery. Used by one thread. */
    final class Reservation implements AutoCloseable {
        private int heldBytes;

        /** Gives up what is held, and waits until this many bytes are free. */
        void renew(long bytes) {
            close();
            heldBytes = (int) Math.min(bytes, limitBytes);
            freeBytes.acquireUninterruptibly(heldBytes);
            budget.add(heldBytes);
        }

        /** Works like {@link #renew}, but does not wait. It holds nothing if the bytes are not free. */
        boolean tryRenew(long bytes) {
            close();
            int wanted = (int) Math.min(bytes, limitBytes);
            boolean isFree = freeBytes.tryAcquire(wanted);
            heldBytes = isFree ? wanted : 0;
            budget.add(heldBytes);
            return isFree;
        }

        /** Works like {@link #tryRenew}, but leaves half of the memory free, which is enough for any call. */
        boolean tryRenewForLong(long bytes) {
            close();
            boolean isFree = bytes <= limitBytes / 2 && tryRenew(bytes + limitBytes / 2);
            shrinkTo(bytes);
            return isFree;
        }

        /** Holds this many bytes if they are free, and else what it held before. Returns how many it holds. */
        int growIfFree(int bytes) {
            if (bytes > heldBytes && freeBytes.tryAcquire(bytes - heldBytes)) {
                budget.add(bytes - heldBytes);
                heldBytes = bytes;
            }
            return heldBytes;
        }

        /** Gives up what is not needed, so that a subscriber that hangs with a few records delays nobody. */
        void shrinkTo(long bytes) {
            int spare = (int) Math.max(0, heldBytes - bytes);
            heldBytes -= spare;
            release(spare);
        }

        @Override
        public void close() {
            shrinkTo(0);
        }
    }

    Reservation reservation() {
        return new Reservation();
    }
}
