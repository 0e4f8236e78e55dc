package io.tidemark.server.http;

import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Limits the number of concurrent function invocations with large bodies, to prevent an OutOfMemoryError. A long poll
 * (a fetch that waits for new records) does not count while it sleeps. Thread-safe.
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
     * Waits for a semaphore permit, and then runs {@code call}. This limits how many large invocations run at once.
     *
     * <p>A fetch gives its permit back while it waits for new records. All other invocations keep their permit until
     * they end, to avoid a deadlock. For example, an append pauses before a retry, and other appends wait for it. If it
     * gave its permit back, they could take all permits, and it could never continue.
     *
     * @param isAbandoned checks whether the client has disconnected; present only for a fetch that waits for records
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
                // The fetch released its semaphore permit while it waited for new records. Now it needs one again. This
                // cannot deadlock, because the invocations that hold permits never wait for this fetch.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
