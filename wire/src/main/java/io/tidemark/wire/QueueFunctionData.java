package io.tidemark.wire;

import org.jspecify.annotations.Nullable;

/**
 * The function that a queue invokes, and its state.
 *
 * @param function The credentials and the query string of a URL are hidden from callers without ALTER on the cluster.
 *     Without READ on the topic, the path is hidden too.
 * @param state WAITING if the last invocation was rejected, for example because the function is throttled or does not
 *     exist, or while invocations without a response use up all of {@code concurrency}. PAUSED after {@code :pause}.
 * @param isCalling Whether an invocation may still be running, even during a pause.
 * @param lastError The last error since the function was set or resumed. Null if there was none, or if the caller lacks
 *     READ on the topic.
 * @param redriveLag The number of offsets of the dead-letter topic that a redrive has not processed yet.
 */
public record QueueFunctionData(
        String function,
        int concurrency,
        int batchSize,
        boolean decode,
        OpenEnum<State> state,
        boolean isCalling,
        @Nullable String lastError,
        @Schema("format: date-time") @Nullable String lastErrorTime,
        long redriveLag) {
    /** What the function is doing. */
    public enum State {
        IDLE,
        RUNNING,
        WAITING,
        PAUSED
    }
}
