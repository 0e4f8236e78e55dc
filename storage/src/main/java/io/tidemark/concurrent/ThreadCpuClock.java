package io.tidemark.concurrent;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Measures the CPU time of a thread. That takes a system call, so each thread caches the value for a millisecond.
 *
 * <p><b>Do not run requests on virtual threads.</b> Java does not measure their CPU time, so this clock falls back to
 * wall-clock time. A request that only waits for a store would then use up its {@link CpuBudget}, and be rejected.
 */
final class ThreadCpuClock {
    private static final long LOOK_NANOS = 1_000_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final ThreadLocal<ThreadCpuClock> OF_THREAD = ThreadLocal.withInitial(ThreadCpuClock::new);

    private long nextLook = System.nanoTime();
    private long cpuNanos;

    private ThreadCpuClock() {}

    /** Returns the CPU time of the calling thread, or wall-clock time if Java cannot measure it. */
    static long nanos() {
        return OF_THREAD.get().read();
    }

    private long read() {
        long now = System.nanoTime();
        if (now - nextLook >= 0) {
            nextLook = now + LOOK_NANOS;
            long measured = THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : -1;
            cpuNanos = measured < 0 ? now : measured;
        }
        return cpuNanos;
    }
}
