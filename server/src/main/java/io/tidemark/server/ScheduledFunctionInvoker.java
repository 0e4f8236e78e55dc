package io.tidemark.server;

import io.tidemark.api.background.Job;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a job with an empty event at regular intervals, like an EventBridge schedule. Invocations never overlap.
 */
final class ScheduledFunctionInvoker implements AutoCloseable {
    /** Equals the timeout of the maintenance function on Lambda. */
    private static final Duration TIME_LIMIT = Duration.ofMinutes(15);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ScheduledFunctionInvoker.class);

    private final ServerScheduler timer;
    private final Job function;
    private final InvocationRunner invocations;

    /**
     * Starts the schedule.
     *
     * @param interval time between invocations; empty disables the schedule
     */
    ScheduledFunctionInvoker(
            Job function, InvocationRunner invocations, Optional<Duration> interval, ServerEnvironment environment) {
        this.function = function;
        this.invocations = invocations;
        this.timer = environment.newScheduler("scheduled-" + function.name(), 1);
        interval.ifPresent(pause -> timer.repeat(pause, this::run));
    }

    private void run() {
        String requestId = UUID.randomUUID().toString();
        CallContext call = new CallContext(requestId, Caller.ANONYMOUS, TIME_LIMIT);
        Map<String, Object> answer =
                invocations.run(function.name(), call, invocation -> function.run(Map.of(), invocation));
        LOG.debug("scheduled function={} request={} answer={}", function.name(), requestId, answer);
    }

    /** Stops the schedule. If the function is running, waits until it has ended, but at most 30 seconds. */
    @Override
    public void close() {
        timer.stop();
        try {
            if (!timer.awaitStop(STOP_TIMEOUT)) {
                LOG.warn("shutdown timed out while waiting for a scheduled run, function={}", function.name());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
