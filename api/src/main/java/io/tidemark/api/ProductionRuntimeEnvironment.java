package io.tidemark.api;

import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.store.RuntimeEnvironment;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the runtime environment for production: the system clock, secure random numbers, real sleeps and a thread
 * pool.
 */
public final class ProductionRuntimeEnvironment {
    /**
     * Maximum number of threads for parallel store calls. If all of them are busy, the calling thread makes the store
     * call itself.
     */
    private static final int MAX_THREADS = 256;

    private static final Duration IDLE_THREAD = Duration.ofSeconds(30);

    private ProductionRuntimeEnvironment() {}

    public static RuntimeEnvironment create() {
        return new RuntimeEnvironment(
                Clock.systemUTC(), new SecureRandom(), ProductionRuntimeEnvironment::pause, threads());
    }

    private static Executor threads() {
        return new ThreadPoolExecutor(
                0,
                MAX_THREADS,
                IDLE_THREAD.toSeconds(),
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new DaemonThreadFactory("tidemark-store"),
                new ThreadPoolExecutor.CallerRunsPolicy());
    }

    private static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
