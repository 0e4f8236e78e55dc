package io.tidemark.delivery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Invokes the functions that subscribe to topics. Thread-safe. */
@FunctionalInterface
public interface SubscriberInvoker {
    /** Maximum run time of one invocation of a subscribed function. */
    Duration CALL_LIMIT = Duration.ofMinutes(5);

    /**
     * How long to wait for a subscribed function's response. Must exceed the function's maximum run time,
     * {@link #CALL_LIMIT}. Otherwise the next invocation could overlap with one that is still running.
     */
    Duration CALL_TIMEOUT = CALL_LIMIT.plusSeconds(10);

    /** Maximum size of the JSON payload of one function call. Lambda has the same limit. */
    int MAX_EVENT_BYTES = 6 * 1024 * 1024;

    /**
     * Invokes a function with these records, and waits for its response. Does not retry.
     *
     * @param function the ARN or the URL of the function
     */
    Response call(String function, List<DeliveredRecord> records);

    /** The response of a function, or the reason why the function has not responded. */
    sealed interface Response {
        /** Returns whether the function may still be running. */
        default boolean mayRun() {
            return false;
        }

        /** Returns the failure that a queue counts for the record with this index. */
        default Optional<Failed> failureOf(int index) {
            return Optional.empty();
        }

        /** The function has handled all records. */
        record Handled() implements Response {}

        /**
         * The function has failed.
         *
         * @param firstFailed index of the first failed record in the list that was sent; empty if unknown
         * @param onlyFailed the indexes of all failed records, if the function says that it has handled the others; else
         *     empty. A subscription ignores it, because it must keep the order.
         * @param reasons by index, why a record has failed, where that is not {@code error}
         * @param rejected the indexes of the records that shall become dead letters at once
         * @param mayRun whether the function may still be running, because it has ended the connection without an answer
         */
        record Failed(
                Optional<Integer> firstFailed,
                String error,
                Set<Integer> onlyFailed,
                Map<Integer, String> reasons,
                Set<Integer> rejected,
                boolean mayRun)
                implements Response {
            public Failed {
                onlyFailed = Set.copyOf(onlyFailed);
                reasons = Map.copyOf(reasons);
                rejected = Set.copyOf(rejected);
            }

            public Failed(Optional<Integer> firstFailed, String error, Set<Integer> onlyFailed) {
                this(firstFailed, error, onlyFailed, Map.of(), Set.of(), false);
            }

            public Failed(Optional<Integer> firstFailed, String error) {
                this(firstFailed, error, Set.of());
            }

            /** Returns whether the record with this index has failed, or may not have been tried. */
            public boolean includes(int index) {
                return onlyFailed.isEmpty() ? index >= firstFailed.orElse(0) : onlyFailed.contains(index);
            }

            @Override
            public Optional<Failed> failureOf(int index) {
                return includes(index) ? Optional.of(this) : Optional.empty();
            }

            public String reasonOf(int index) {
                return reasons.getOrDefault(index, error);
            }
        }

        /**
         * The function was not invoked, asks for a pause, or its response was lost. This does not count as its failure.
         *
         * @param mayRun whether the function may still be running
         * @param retryAfter the pause that the function asks for, cut to 15 minutes; zero if it names none
         * @param mayTakeOthers whether the refusal may be meant for one of the records, and not for each call
         * @param handled the indexes of the records that the function has handled before it asked for the pause; never all
         * @param tried the records that have failed before that. A subscription sends them again, like untried ones.
         */
        record Unavailable(
                String error,
                boolean mayRun,
                Duration retryAfter,
                boolean mayTakeOthers,
                Set<Integer> handled,
                Optional<Failed> tried)
                implements Response {
            private static final Duration LONGEST_PAUSE = Duration.ofMinutes(15);

            public Unavailable {
                if (retryAfter.isNegative()) {
                    retryAfter = Duration.ZERO;
                } else if (retryAfter.compareTo(LONGEST_PAUSE) > 0) {
                    retryAfter = LONGEST_PAUSE;
                }
                handled = Set.copyOf(handled);
            }

            public Unavailable(
                    String error, boolean mayRun, Duration retryAfter, boolean mayTakeOthers, Set<Integer> handled) {
                this(error, mayRun, retryAfter, mayTakeOthers, handled, Optional.empty());
            }

            public Unavailable(String error, boolean mayRun, Duration retryAfter, boolean mayTakeOthers) {
                this(error, mayRun, retryAfter, mayTakeOthers, Set.of());
            }

            public Unavailable(String error, boolean mayRun) {
                this(error, mayRun, Duration.ZERO, false);
            }

            @Override
            public Optional<Failed> failureOf(int index) {
                return tried.flatMap(failed -> failed.failureOf(index));
            }

            public boolean isHandledOrFailed(int index) {
                return handled.contains(index) || failureOf(index).isPresent();
            }

            public int firstUntried() {
                return (int) IntStream.iterate(0, this::isHandledOrFailed, index -> index + 1)
                        .count();
            }

            /** Returns the index of the first record that a subscription must send again. */
            public int firstLeft() {
                return (int) IntStream.iterate(0, handled::contains, index -> index + 1)
                        .count();
            }
        }
    }
}
