package io.tidemark.server.http;

import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Limits how many HTTP requests with a large body or a large response run at once. This prevents an OutOfMemoryError. A
 * long poll (a fetch that waits for new records) does not count while it sleeps. Thread-safe.
 */
public final class LargeRequestConcurrencyLimiter {
    private final Semaphore free;
    /** If this thread runs a long poll: a check that returns true once its client has disconnected. Otherwise empty. */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeRequestConcurrencyLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Runs {@code call} as soon as fewer than the maximum number of calls are running. Each running call holds one
     * permit of a semaphore.
     *
     * <p>Only a long poll gives its permit back while it sleeps. An append that sleeps before a retry must keep its
     * permit, because later appends to the same partition wait for it. If they took all permits, the sleeping append
     * could never continue: a deadlock.
     *
     * @param isAbandoned checks whether the client has disconnected; present only for a long poll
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
     * Wraps a {@link Sleeper} so that a sleeping long poll does not count toward the limit. Request handlers must sleep
     * with the returned sleeper. After each sleep, it interrupts a long poll whose client has disconnected.
     */
    public Sleeper releasingPermitDuringSleep(Sleeper sleeper) {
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
                // Take a permit again. One will become free, because no running request waits for this long poll.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
