package io.tidemark.server.http;

import io.tidemark.concurrent.MemoryBudget;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Divides a {@link MemoryBudget} among requests. Those that wait for bytes are served in order. Thread-safe. */
final class MemoryQueue {
    private final MemoryBudget budget;
    private final Set<Share> waiting = new LinkedHashSet<>();

    MemoryQueue(String name, long limitBytes) {
        this.budget = new MemoryBudget(name, limitBytes);
    }

    /** Returns a share of zero bytes. */
    Share newShare() {
        return new Share();
    }

    MemoryBudget budget() {
        return budget;
    }

    /** Returns whether a request waits for bytes, or will soon get none. */
    synchronized boolean isShort() {
        return !waiting.isEmpty() || budget.freeBytes() < budget.limitBytes() / 4;
    }

    boolean isOverdrawn() {
        return budget.usedBytes() > budget.limitBytes();
    }

    /** The bytes that one request holds. */
    final class Share {
        private long held;
        private long wanted;
        private Runnable whenGranted = () -> {};

        /** Takes more bytes if they are free, and returns whether they were. */
        boolean tryAdd(long bytes) {
            synchronized (MemoryQueue.this) {
                if (!waiting.isEmpty() || !budget.tryReserveWithinLimit(bytes)) {
                    return false;
                }
                held += bytes;
                return true;
            }
        }

        /** Takes more bytes as soon as they are free, and then runs the action on any thread. Does not block. */
        void addWhenFree(long bytes, Runnable action) {
            synchronized (MemoryQueue.this) {
                wanted = bytes;
                whenGranted = action;
                waiting.add(this);
            }
            grant();
        }

        /** Holds exactly this many bytes, even if they are not free, and stops waiting. */
        void set(long bytes) {
            synchronized (MemoryQueue.this) {
                budget.release(held - bytes);
                held = bytes;
                waiting.remove(this);
                whenGranted = () -> {};
                if (waiting.isEmpty()) {
                    return;
                }
            }
            grant();
        }
    }

    private void grant() {
        List<Runnable> granted = new ArrayList<>();
        synchronized (this) {
            for (Iterator<Share> queue = waiting.iterator(); queue.hasNext(); ) {
                Share next = queue.next();
                // One request may always run, even if it is larger than the budget.
                if (budget.usedBytes() > 0 && next.wanted > budget.freeBytes()) {
                    break;
                }
                queue.remove();
                budget.add(next.wanted);
                next.held += next.wanted;
                granted.add(next.whenGranted);
            }
        }
        granted.forEach(Runnable::run);
    }
}
