package io.tidemark.concurrent;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time of the request that the calling thread works on. Each loop whose cost a client can choose asks it between
 * two steps. A loop that fills a page ends the page, after at least one step. Any other loop refuses the request.
 *
 * <p>A host starts a budget with {@link CpuLimit#call}. Without one, as in a user's own program, nothing is limited.
 */
public final class CpuBudget {
    private static final ThreadLocal<@Nullable Meter> METER = new ThreadLocal<>();

    private final Semaphore places;
    private final long shortNanos;
    private final LongSupplier cpuNanos;
    private final AtomicLong usedNanos = new AtomicLong();

    // guarded by this
    private Place place = Place.NOT_ASKED;

    /** Whether the request is one of the long ones of its pool. It asks only once, so a refusal is final. */
    private enum Place {
        NOT_ASKED,
        TAKEN,
        REFUSED
    }

    /** Adds the time of one thread to the budget. */
    private final class Meter {
        private final CpuBudget budget = CpuBudget.this;
        private long countedUntil = cpuNanos.getAsLong();

        /** Returns the time of all threads. */
        long read() {
            long before = countedUntil;
            countedUntil = cpuNanos.getAsLong();
            return countedUntil == before ? usedNanos.get() : usedNanos.addAndGet(countedUntil - before);
        }
    }

    CpuBudget(Semaphore places, Duration shortTime, LongSupplier cpuNanos) {
        this.places = places;
        this.shortNanos = shortTime.toNanos();
        this.cpuNanos = cpuNanos;
    }

    /** Returns whether the request must end: it has used its time, or it is long and its pool has enough such. */
    public static boolean isUsedUp() {
        Meter meter = METER.get();
        return meter != null && meter.budget.forbids(meter.read());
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

    /** Refuses the request unless it may be long. For work that needs much memory from its start. */
    public static void requirePlace() {
        if (current().filter(meter -> !meter.budget.takePlace()).isPresent()) {
            throw CpuLimitException.busy();
        }
    }

    public static Duration used() {
        return Duration.ofNanos(usedNanos());
    }

    public static long usedNanos() {
        Meter meter = METER.get();
        return meter == null ? 0 : meter.read();
    }

    public static boolean isLong() {
        Meter meter = METER.get();
        return meter != null && meter.read() > meter.budget.shortNanos;
    }

    /** Counts a cost that the clock does not show, such as a request to a store. */
    public static void charge(Duration cost) {
        current().ifPresent(meter -> meter.budget.usedNanos.addAndGet(cost.toNanos()));
    }

    /** Returns the work in a form that counts for this request on any thread. It must end before the request does. */
    public static <T> Supplier<T> shared(Supplier<T> work) {
        return current()
                .<Supplier<T>>map(meter -> () -> meter.budget.count(work))
                .orElse(work);
    }

    private static Optional<Meter> current() {
        return Optional.ofNullable(METER.get());
    }

    <T> T count(Supplier<T> work) {
        Meter outer = METER.get();
        if (outer != null && outer.budget.equals(this)) {
            return work.get();
        }
        Meter meter = new Meter();
        METER.set(meter);
        try {
            return work.get();
        } finally {
            METER.set(outer);
            meter.read();
        }
    }

    private boolean forbids(long nanos) {
        return nanos > shortNanos && (nanos > CpuLimit.MAX.toNanos() || !takePlace());
    }

    private synchronized boolean takePlace() {
        if (place == Place.NOT_ASKED) {
            place = places.tryAcquire() ? Place.TAKEN : Place.REFUSED;
        }
        return place == Place.TAKEN;
    }

    synchronized void leavePlace() {
        if (place == Place.TAKEN) {
            places.release();
        }
        place = Place.REFUSED;
    }
}
