package io.tidemark.api.background;

import io.tidemark.api.invocation.FunctionInvocation;
import java.util.Map;

/** Work that a schedule or an operator starts with an event in JSON. Thread-safe. */
public interface Job {
    /** Returns the name of the function that does this work, as in QUARKUS_LAMBDA_HANDLER and the Invoke route. */
    String name();

    /** Does the work, and returns a report that can be written as JSON. */
    Map<String, Object> run(Map<String, Object> event, FunctionInvocation invocation);
}
