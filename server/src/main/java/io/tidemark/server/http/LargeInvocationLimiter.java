package io.tidemark.server.http;

import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Limits the number of concurrent function invocations with large bodies, to prevent an OutOfMemoryError. A long poll
 * does not count while it sleeps. Thread-safe.
 */
public final class LargeInvocationLimiter {
    private final Semaphore free;
    /** Checks whether this thread's client has disconnected. Present only during a long poll. */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeInvocationLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Runs {@code call} as soon as the concurrency limit allows it.
     *
     * <p>Only long polls may release their semaphore permit while they sleep. Other invocations can depend on each
     * other, so reacquiring the permit could deadlock.
     *
     * @param isAbandoned checks whether the client has disconnected; empty unless the call is a long poll
     */
    void run(Optional<BooleanSupplier> isAbandoned, Runnable call) {
        free.acquireUninterruptibly();
        current.set(isAbandoned);
        try {
            call.run();
        } finally {
            current.remove();
            free.release();
            // Clear the interrupt flag, because this thread is reused for other requests.
            boolean unused = Thread.interrupted();
        }
    }

    /**
     * Wraps a sleeper so that sleeping long polls do not count against the concurrency limit. The wrapper also
     * interrupts a long poll whose client has disconnected.
     */
    public Sleeper pausing(Sleeper sleeper) {
        return duration -> {
            Optional<BooleanSupplier> isAbandoned = current.get();
            if (isAbandoned.isEmpty()) {
                sleeper.sleep(duration);
                return;
            }
            free.release();
            try {
                sleeper.sleep(duration);
            } finally {
                // Blocking here cannot deadlock: other invocations never depend on a long poll.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
