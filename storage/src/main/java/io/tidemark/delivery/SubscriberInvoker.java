package io.tidemark.delivery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Calls the functions of subscriptions. Thread-safe. */
@FunctionalInterface
public interface SubscriberInvoker {
    /** How long a function may run. */
    Duration CALL_LIMIT = Duration.ofMinutes(5);

    /**
     * How long to wait for a function's response. Must exceed {@link #CALL_LIMIT}. Otherwise the next invocation could
     * overlap with one that is still running.
     */
    Duration CALL_TIMEOUT = CALL_LIMIT.plusSeconds(10);

    /** Maximum size of the JSON payload of one function call. Lambda has the same limit. */
    int MAX_EVENT_BYTES = 6 * 1024 * 1024;

    /**
     * Calls a function with these records, and waits for its answer. Does not repeat the call.
     *
     * @param function the ARN or the URL of the function
     */
    Answer call(String function, List<DeliveredRecord> records);

    /** The answer of a function, or the reason why the function has not answered. */
    sealed interface Answer {

        /** The function has handled all records. */
        record Handled() implements Answer {}

        /**
         * The function has failed.
         *
         * @param firstFailed index of the first failed record in the list that was sent; empty if unknown
         */
        record Failed(Optional<Integer> firstFailed, String error) implements Answer {}

        /**
         * The function was not called, or its answer was lost. This does not count as a failure of the function.
         *
         * @param mayRun whether the function may have been called and may still run
         */
        record Unavailable(String error, boolean mayRun) implements Answer {}
    }
}
