package io.tidemark.concurrent;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the CPU time of the request that the calling thread works on. Every loop whose cost depends on the client's
 * input checks the budget between iterations. When the budget is used up, a loop that fills a page of results ends the
 * page, after at least one iteration. Any other loop rejects the request.
 *
 * <p>A host starts a budget with {@link CpuLimit#call}. Outside of such a call, nothing is limited.
 */
public final class CpuBudget {
    private static final ScopedValue<Meter> METER = ScopedValue.newInstance();

    private final Semaphore permits;
    private final long shortNanos;
    private final LongSupplier cpuNanos;
    private final AtomicLong usedNanos = new AtomicLong();

    // guarded by this
    private Permit permit = Permit.NOT_ASKED;

    /**
     * Whether the request holds one of its pool's permits for long requests. It asks only once, so a refusal is final.
     */
    private enum Permit {
        NOT_ASKED,
        TAKEN,
        REFUSED
    }

    /** Adds the time of one thread to the budget. */
    private final class Meter {
        private final CpuBudget budget = CpuBudget.this;
        private long countedUntil = cpuNanos.getAsLong();

        /** Adds the time that this thread has used since the last call, and returns the total of all threads. */
        long read() {
            long before = countedUntil;
            countedUntil = cpuNanos.getAsLong();
            if (countedUntil == before) {
                return usedNanos.get();
            }
            return usedNanos.addAndGet(countedUntil - before);
        }
    }

    CpuBudget(Semaphore permits, Duration shortTime, LongSupplier cpuNanos) {
        this.permits = permits;
        this.shortNanos = shortTime.toNanos();
        this.cpuNanos = cpuNanos;
    }

    /**
     * Returns whether the request must end, because it has used all its time, or because it has become long and no
     * permit for long requests is free.
     */
    public static boolean isUsedUp() {
        if (!METER.isBound()) {
            return false;
        }
        Meter meter = METER.get();
        return meter.budget.forbids(meter.read());
    }

    /**
     * Refuses the request if it must end.
     *
     * @param advice a sentence that says how the client can ask for less
     */
    public static void check(String advice) {
        if (isUsedUp()) {
            throw used().compareTo(CpuLimit.MAX) > 0 ? CpuLimitException.exceeded(advice) : CpuLimitException.busy();
        }
    }

    /** Takes a permit for long requests, or rejects the request. Call it before work that needs much memory at once. */
    public static void requirePermit() {
        if (!METER.isBound()) {
            return;
        }
        boolean hasPermit = METER.get().budget.takePermit();
        if (!hasPermit) {
            throw CpuLimitException.busy();
        }
    }

    public static Duration used() {
        return Duration.ofNanos(usedNanos());
    }

    public static long usedNanos() {
        return METER.isBound() ? METER.get().read() : 0;
    }

    public static boolean isLong() {
        if (!METER.isBound()) {
            return false;
        }
        Meter meter = METER.get();
        return meter.read() > meter.budget.shortNanos;
    }

    /** Counts a cost that the clock does not show, such as a request to a store. */
    public static void charge(Duration cost) {
        if (METER.isBound()) {
            METER.get().budget.usedNanos.addAndGet(cost.toNanos());
        }
    }

    /**
     * Wraps the work so that its CPU time counts for this request on any thread. It must end before the request does.
     */
    public static <T> Supplier<T> shared(Supplier<T> work) {
        if (!METER.isBound()) {
            return work;
        }
        CpuBudget budget = METER.get().budget;
        return () -> budget.count(work);
    }

    <T> T count(Supplier<T> work) {
        if (METER.isBound() && METER.get().budget.equals(this)) {
            return work.get();
        }
        Meter meter = new Meter();
        try {
            return ScopedValue.where(METER, meter).call(work::get);
        } finally {
            meter.read();
        }
    }

    private boolean forbids(long nanos) {
        return nanos > shortNanos && (nanos > CpuLimit.MAX.toNanos() || !takePermit());
    }

    private synchronized boolean takePermit() {
        if (permit == Permit.NOT_ASKED) {
            boolean isAcquired = permits.tryAcquire();
            permit = isAcquired ? Permit.TAKEN : Permit.REFUSED;
        }
        return permit == Permit.TAKEN;
    }

    synchronized void leavePermit() {
        if (permit == Permit.TAKEN) {
            permits.release();
        }
        permit = Permit.REFUSED;
    }
}
