package io.tidemark.store;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Lets a test wait until another thread or process has made a condition true. */
public final class ConditionWaiter {
    /**
     * How long a test waits for a condition before it fails. The time is long, because the machine may be very slow.
     */
    public static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final long MAX_PAUSE_MS = 100;

    private ConditionWaiter() {}

    /**
     * Reads the value again and again until the condition accepts it, and returns this value. Fails after
     * {@link #PATIENCE}.
     */
    public static <T> T until(Supplier<T> value, Predicate<T> condition) {
        return until(value, condition, last -> "timeout, the value is still " + last);
    }

    private static <T> T until(Supplier<T> value, Predicate<T> condition, Function<T, String> failure) {
        long start = System.nanoTime();
        while (true) {
            T current = value.get();
            if (condition.test(current)) {
                return current;
            }
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            if (waitedMs > PATIENCE.toMillis()) {
                throw new AssertionError(failure.apply(current));
            }
            pause(waitedMs);
        }
    }

    /** Sleeps for a tenth of the time waited so far. So a short wait ends soon, and a long one needs little CPU. */
    private static void pause(long waitedMs) {
        try {
            Thread.sleep(Math.min(1 + waitedMs / 10, MAX_PAUSE_MS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Waits until the condition is true.
     *
     * @param what describes the condition in the error message
     */
    public static void holds(String what, BooleanSupplier condition) {
        boolean _ = until(condition::getAsBoolean, value -> value, _ -> "timeout, not yet true: " + what);
    }

    /** Waits until the latch has counted down to zero. */
    public static void open(CountDownLatch latch) {
        try {
            if (!latch.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("timeout, the latch is still at " + latch.getCount());
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
