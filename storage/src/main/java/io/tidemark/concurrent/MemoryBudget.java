package io.tidemark.concurrent;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that a queue or pool holds, and refuses more at a limit. Thread-safe. */
public final class MemoryBudget {
    private final String name;
    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param name identifies the budget in metrics */
    public MemoryBudget(String name, long limitBytes) {
        this.name = name;
        this.limitBytes = limitBytes;
    }

    /**
     * Reserves the bytes unless the budget is used up. The last reservation may exceed the limit. Without this rule,
     * many small reservations could make a large one wait forever.
     */
    public boolean tryReserve(long bytes) {
        return usedBytes.getAndUpdate(used -> used < limitBytes ? used + bytes : used) < limitBytes;
    }

    /** Reserves the bytes only if all of them fit. */
    public boolean tryReserveWithinLimit(long bytes) {
        return usedBytes.getAndUpdate(used -> used + bytes <= limitBytes ? used + bytes : used) + bytes <= limitBytes;
    }

    /** Counts bytes that are in memory already, even above the limit. */
    public void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    public void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    /** Returns how many bytes are left; 0 if the budget is used up. */
    public long freeBytes() {
        return Math.max(0, limitBytes - usedBytes.get());
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long limitBytes() {
        return limitBytes;
    }

    public String name() {
        return name;
    }
}
