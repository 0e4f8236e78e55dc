package io.tidemark.benchmarks.bill;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * The simulated time of a run. It passes more slowly than real time, so the machine seems that much faster. All times
 * in this package are simulated, unless their name says "real". Thread-safe.
 */
final class SlowMotion implements InstantSource {
    private final int factor;
    private final Instant start = Instant.now();
    private final long startRealNanos = System.nanoTime();
    private final LongAdder waits = new LongAdder();
    private final LongAdder lateNanos = new LongAdder();
    private volatile Duration skipped = Duration.ZERO;
    private volatile boolean skipsWaits;

    SlowMotion(int factor) {
        this.factor = factor;
    }

    int factor() {
        return factor;
    }

    /** Returns the time since the start. */
    long nanos() {
        return (System.nanoTime() - startRealNanos) / factor + skipped.toNanos();
    }

    @Override
    public Instant instant() {
        return start.plusNanos(nanos());
    }

    /** Returns the setting for a timer that runs on real time. */
    Duration real(Duration simulated) {
        return simulated.multipliedBy(factor);
    }

    void sleep(Duration time) {
        if (skipsWaits) {
            skip(time);
        } else {
            sleepUntil(nanos() + time.toNanos());
        }
    }

    /** Waits, and notes how late the thread woke up. Returns at once if the time has passed. */
    void sleepUntil(long wakeNanos) {
        if (wakeNanos <= nanos()) {
            return;
        }
        for (long left = wakeNanos - nanos(); left > 0; left = wakeNanos - nanos()) {
            LockSupport.parkNanos(left * factor);
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
        }
        wokeLate(nanos() - wakeNanos);
    }

    void wokeLate(long nanos) {
        waits.increment();
        lateNanos.add(nanos);
    }

    /** Returns how late threads have woken up on average since the last call. A busy CPU raises this. */
    double takeLatenessMs() {
        return lateNanos.sumThenReset() / 1e6 / Math.max(1, waits.sumThenReset());
    }

    void sleepUntil(Instant wake) {
        sleepUntil(Duration.between(start, wake).toNanos());
    }

    /** Moves the clock forward. A thread that sleeps meanwhile wakes up late. */
    synchronized void jump(Duration time) {
        skipped = skipped.plus(time);
    }

    /** Moves the clock forward. From now on, each sleep does so too, and returns at once. */
    synchronized void skip(Duration time) {
        skipsWaits = true;
        jump(time);
    }

    boolean skipsWaits() {
        return skipsWaits;
    }
}
