package io.tidemark.concurrent;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/** The CPU time of a thread. A look at it is a system call, so this class looks at most once in a millisecond. */
final class ThreadCpuClock {
    private static final long LOOK_NANOS = 1_000_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final ThreadLocal<ThreadCpuClock> OF_THREAD = ThreadLocal.withInitial(ThreadCpuClock::new);

    private long nextLook = System.nanoTime();
    private long cpuNanos;

    private ThreadCpuClock() {}

    /** Returns the time of the calling thread. If Java cannot measure it, returns the time that has passed. */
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
