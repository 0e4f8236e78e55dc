package io.tidemark.api.invocation;

import java.time.Duration;

/**
 * What a host knows about a call before the API reads it.
 *
 * @param requestId names the call in the log
 * @param timeLimit how long the host lets the call run
 */
public record CallContext(String requestId, Caller caller, Duration timeLimit) {}
