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
    /**
     * Tells whether the client of this thread's request has disconnected. Present only if the request is a fetch that
     * waits for new records.
     */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeRequestConcurrencyLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Waits for a free permit, and then runs {@code call}.
     *
     * <p>Only a long poll gives its permit back while it sleeps. For an append that sleeps before a retry, this could
     * deadlock. Other appends could take all permits and then wait for the sleeping one.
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
     * Returns the {@link Sleeper} that request handlers must use. With it, a long poll gives its permit back while it
     * sleeps. After each sleep, the long poll is interrupted if its client has disconnected.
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
                // Take a permit again. One will become free, because no running request ever waits for a long poll.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
