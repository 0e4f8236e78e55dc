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
    /** Checks whether the current thread's client has disconnected. Present only during a long poll. */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeInvocationLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Waits for a permit, and then runs {@code call}.
     *
     * <p>Only a long poll may release its permit while it sleeps. Otherwise a deadlock is possible: invocation B takes
     * A's permit and waits for A, which needs the permit back.
     *
     * @param isAbandoned present only for a long poll. Returns true if the client has disconnected; the long poll is
     *     then interrupted after its sleep.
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

    /** Wraps a sleeper so that a long poll releases its permit while it sleeps. */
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
                // This cannot deadlock, because no other invocation waits for a long poll.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
