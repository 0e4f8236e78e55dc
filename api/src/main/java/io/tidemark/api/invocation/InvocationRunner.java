package io.tidemark.api.invocation;

import io.tidemark.common.RequestDeadline;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Wraps each call in this process. Calls an observer before and after the handler, for example to print
 * metrics. Thread-safe.
 */
public final class InvocationRunner {
    private final Clock clock;
    private final Duration commitMargin;
    private final InvocationObserver observer;
    private final AtomicBoolean cold = new AtomicBoolean(true);

    /**
     * Creates a runner.
     *
     * @param commitMargin time that is reserved before the time limit, so that a write can finish. With less time
     *     left, HTTP requests are rejected and no append starts.
     */
    public InvocationRunner(Clock clock, Duration commitMargin, InvocationObserver observer) {
        this.clock = clock;
        this.commitMargin = commitMargin;
        this.observer = observer;
    }

    /**
     * Runs one call.
     *
     * @param function the name of the handler
     * @param work the code of the handler
     */
    public <T> T run(String function, CallContext context, Function<FunctionInvocation, T> work) {
        Instant started = clock.instant();
        Instant end = started.plus(context.timeLimit());
        FunctionInvocation invocation = new FunctionInvocation(
                function, context, cold.getAndSet(false), new RequestDeadline(end.minus(commitMargin)), clock);
        observer.started(invocation);
        try {
            return work.apply(invocation);
        } finally {
            observer.ended(invocation, Duration.between(started, clock.instant()));
        }
    }

    /** Marks the next invocation as a cold start. Must be called after the process was restored from a snapshot. */
    public void restored() {
        cold.set(true);
    }
}
