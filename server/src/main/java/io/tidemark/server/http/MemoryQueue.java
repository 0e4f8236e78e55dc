package io.tidemark.server.http;

import io.tidemark.concurrent.MemoryBudget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Divides a {@link MemoryBudget} among requests. Those that wait for bytes are served in order. Thread-safe.
 *
 * <p>Slow readers can hold all bytes for a long time. So a request for a topic that holds none may pass the queue, and
 * exceed the budget. A request of a user who holds none may exceed it once more.
 */
final class MemoryQueue {
    private final MemoryBudget budget;
    private final Set<Share> waiting = new LinkedHashSet<>();

    private final Map<Owner, Long> heldByOwner = new HashMap<>();
    private final Map<String, Long> heldByUser = new HashMap<>();

    /** @param topic empty if the request names none */
    record Owner(String user, String topic) {}

    MemoryQueue(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Returns a queue in front of a pool. It has no memory of its own, and so no name in the metrics. */
    static MemoryQueue gate(long limit) {
        return new MemoryQueue(new MemoryBudget("", limit));
    }

    /** Returns a share of zero bytes, which never passes the queue. */
    Share newShare() {
        return new Share(Optional.empty());
    }

    /** Returns a share of zero bytes. */
    Share newShare(Owner owner) {
        return new Share(Optional.of(owner));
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
        private final Optional<Owner> owner;
        private long held;
        private long wanted;
        private Runnable whenGranted = () -> {};

        private Share(Optional<Owner> owner) {
            this.owner = owner;
        }

        private void add(long bytes) {
            budget.add(bytes);
            held += bytes;
            owner.ifPresent(present -> {
                heldByOwner.merge(present, bytes, Long::sum);
                heldByOwner.remove(present, 0L);
                heldByUser.merge(present.user(), bytes, Long::sum);
                heldByUser.remove(present.user(), 0L);
            });
        }

        private boolean mayPass() {
            long excess = budget.usedBytes() - budget.limitBytes();
            return owner.filter(present -> heldByUser.containsKey(present.user())
                            ? excess <= 0 && !heldByOwner.containsKey(present)
                            : excess <= wanted)
                    .isPresent();
        }

        /** Takes more bytes if they are free, and returns whether they were. */
        boolean tryAdd(long bytes) {
            synchronized (MemoryQueue.this) {
                if (!waiting.isEmpty() || budget.usedBytes() + bytes > budget.limitBytes()) {
                    return false;
                }
                add(bytes);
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
                add(bytes - held);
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
            boolean isFirst = true;
            for (Iterator<Share> queue = waiting.iterator(); queue.hasNext(); ) {
                Share next = queue.next();
                // One request may always run, even if it is larger than the budget.
                isFirst &= budget.usedBytes() == 0 || next.wanted <= budget.freeBytes();
                if (isFirst || next.mayPass()) {
                    queue.remove();
                    next.add(next.wanted);
                    granted.add(next.whenGranted);
                }
            }
        }
        granted.forEach(Runnable::run);
    }
}
