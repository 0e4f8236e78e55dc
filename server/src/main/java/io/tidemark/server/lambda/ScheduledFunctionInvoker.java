package io.tidemark.server.lambda;

import io.tidemark.record.Bytes;
import io.tidemark.store.RuntimeEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invokes a function with an empty event at regular intervals, like an EventBridge schedule. Invocations never overlap.
 */
public final class ScheduledFunctionInvoker implements AutoCloseable {
    private static final Bytes EVENT = Bytes.utf8("{}");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ScheduledFunctionInvoker.class);

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final LocalLambdaFunction<?, ?> function;
    private final RuntimeEnvironment environment;
    private final Optional<ScheduledFuture<?>> runs;

    /**
     * Starts the schedule.
     *
     * @param interval time between invocations; empty disables the schedule
     */
    public ScheduledFunctionInvoker(
            LocalLambdaFunction<?, ?> function, RuntimeEnvironment environment, Optional<Duration> interval) {
        this.function = function;
        this.environment = environment;
        this.runs = interval.map(pause ->
                executor.scheduleWithFixedDelay(this::run, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Invokes the function once. Catches and logs failures, so that the schedule continues. */
    private void run() {
        String requestId = LocalLambdaContext.newRequestId(environment.random());
        try {
            LocalLambdaContext context = new LocalLambdaContext(
                    function.name(), requestId, environment.clock(), LocalLambdaContext.SCHEDULED_TIMEOUT);
            Bytes answer = function.handleJson(EVENT, context);
            LOG.debug("scheduled function={} request={} answer={}", function.name(), requestId, answer.utf8());
        } catch (IOException | RuntimeException | Error e) {
            LOG.error("scheduled function failed function={} request={}", function.name(), requestId, e);
        }
    }

    /** Stops the schedule. If the function is running, waits until it has ended, but at most 30 seconds. */
    @Override
    public void close() {
        runs.ifPresent(next -> next.cancel(false));
        executor.shutdown();
        try {
            if (!executor.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("shutdown timed out while waiting for a scheduled run, function={}", function.name());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
