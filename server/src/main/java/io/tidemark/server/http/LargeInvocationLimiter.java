package io.tidemark.server.http;

import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Limits the number of concurrent function invocations with large bodies, to prevent an OutOfMemoryError. A long poll
 * (a fetch that waits for new records) does not count while it sleeps. Thread-safe.
 */
public final class LargeInvocationLimiter {
    private final Semaphore free;
    /**
     * Tells whether the client of this thread's request has disconnected. Present only if the request is a fetch that
     * waits for new records.
     */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeInvocationLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Waits for a semaphore permit, and then runs {@code call}. This limits how many large invocations run at once.
     *
     * <p>A long poll (a fetch that waits for new records) gives its permit back while it sleeps. Other invocations keep
     * theirs while they sleep, to avoid a deadlock. For example, appends can wait for another append that sleeps before
     * a retry. If the waiting appends held all permits, the sleeping one could never continue.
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
                // The fetch is awake, so it counts toward the concurrency limit again and needs a permit. Waiting for
                // one cannot deadlock, because the invocations that hold permits never wait for this fetch.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
