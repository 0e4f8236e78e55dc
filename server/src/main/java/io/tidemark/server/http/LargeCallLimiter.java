package io.tidemark.server.http;

import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Limits how many calls with large bodies run at the same time, so that the heap is always large enough. A fetch that
 * waits for new records does not count, so many fetches can wait. Thread-safe.
 */
public final class LargeCallLimiter {
    private final Semaphore free;
    /** The {@code isAbandoned} argument of the {@link #run} call that is active on the current thread. */
    private final ThreadLocal<Optional<BooleanSupplier>> current = ThreadLocal.withInitial(Optional::empty);

    public LargeCallLimiter(int maxCalls) {
        this.free = new Semaphore(maxCalls, true);
    }

    /**
     * Waits for a permit, and then runs the call.
     *
     * @param isAbandoned returns whether the client has disconnected; present only for a long poll (a fetch that waits
     *     for new records). A long poll releases its permit while it sleeps, and is interrupted afterwards if its
     *     client has disconnected. Any other call keeps its permit, because other permit holders may wait for that
     *     call.
     */
    void run(Optional<BooleanSupplier> isAbandoned, Runnable call) {
        free.acquireUninterruptibly();
        current.set(isAbandoned);
        try {
            call.run();
        } finally {
            current.remove();
            free.release();
            // Clears the interrupt of this thread, because the thread will run other calls later.
            boolean unused = Thread.interrupted();
        }
    }

    /**
     * Returns a sleeper for the calls that this limiter runs. A call that can wait for new records releases its permit
     * while it sleeps.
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
                // This cannot cause a deadlock: a call that holds a permit never waits for a long poll.
                free.acquireUninterruptibly();
            }
            if (isAbandoned.get().getAsBoolean()) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
