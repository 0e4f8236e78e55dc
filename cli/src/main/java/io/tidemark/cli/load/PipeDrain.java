package io.tidemark.cli.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Delays the exit after SIGINT or SIGTERM until the followed pipes are stored, because they cannot be read again.
 * Ctrl-C reaches the writer of a pipe too, which then prints its last lines and closes it.
 */
final class PipeDrain implements AutoCloseable {
    /** How long the load waits for the pipes to close, and then again for its last write to finish. */
    private static final Duration WAIT = Duration.ofSeconds(5);

    private final List<SourceFile> pipes;
    private final Report report;
    private final CountDownLatch unstored;
    private final Thread onSignal = new Thread(this::drain, "drain");

    PipeDrain(List<SourceFile> sources, Report report) {
        this.pipes = sources.stream().filter(SourceFile::isPipe).toList();
        this.report = report;
        this.unstored = new CountDownLatch(pipes.size());
        Runtime.getRuntime().addShutdownHook(onSignal);
    }

    /** Signals that one of the pipes has been stored completely. */
    void countStored() {
        unstored.countDown();
    }

    private void drain() {
        if (!awaitStored()) {
            for (SourceFile pipe : pipes) {
                if (pipe.endPipe()) {
                    report.warn(
                            pipe.path(),
                            "the pipe is still open " + WAIT.toSeconds()
                                    + " seconds after the signal. Any further output is not stored.");
                }
            }
            if (!awaitStored()) {
                pipes.forEach(pipe -> report.warn(pipe.path(), "the load has stopped. The last lines may be lost."));
            }
        }
        report.out().flush();
    }

    private boolean awaitStored() {
        try {
            return unstored.await(WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException _) {
            // The JVM is already shutting down, so the hook is running and cannot be removed.
        }
    }
}
