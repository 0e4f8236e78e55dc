package io.tidemark.api.invocation;

import java.time.Duration;

/** Callback that runs before and after every function invocation, for example to print metrics. */
public interface InvocationObserver {
    /** An observer that does nothing. */
    InvocationObserver NONE = new InvocationObserver() {
        @Override
        public void started(FunctionInvocation invocation) {}

        @Override
        public void ended(FunctionInvocation invocation, Duration elapsed) {}
    };

    void started(FunctionInvocation invocation);

    void ended(FunctionInvocation invocation, Duration elapsed);
}
