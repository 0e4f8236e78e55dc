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
    /** The client-disconnect check of this thread's long poll; empty if the thread runs no long poll. */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeInvocationLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Waits for a permit, and then runs {@code call}.
     *
     * <p>Only long polls release their permit while they sleep. Other invocations must keep it, or they could deadlock.
     * For example, B takes A's permit and waits for A, while A waits for a permit.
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
     * Wraps a sleeper so that a long poll releases its permit while it sleeps. After the sleep, interrupts the long
     * poll if its client has disconnected.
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
                // This cannot deadlock, because no other invocation waits for a long poll.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
