package io.tidemark.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Limits for tests, which count steps and not time. */
public final class CountedCpu {
    private CountedCpu() {}

    /** Returns a limit on a clock that stands still. Only {@link CpuBudget#charge} uses it up. */
    public static CpuLimit charged(int longRequests) {
        return new CpuLimit(longRequests, CpuLimit.SHORT, () -> 0);
    }

    /** Returns a limit for which a second passes whenever a thread looks at its budget. */
    public static CpuLimit secondPerLook(int longRequests) {
        return new CpuLimit(longRequests, CpuLimit.SHORT, secondPerLook());
    }

    public static LongSupplier secondPerLook() {
        ThreadLocal<AtomicLong> nanos = ThreadLocal.withInitial(AtomicLong::new);
        return () -> nanos.get().addAndGet(Duration.ofSeconds(1).toNanos());
    }
}
