package io.tidemark.delivery;

import io.tidemark.common.ErrorName;
import io.tidemark.common.ResultOrError;
import java.util.List;

/** Chooses the records of one call to a subscriber. Used by one thread. */
@FunctionalInterface
public interface DeliveryFilter {
    /** Stands for a subscription without filters. */
    DeliveryFilter ALL = _ -> Verdict.MATCHES;

    enum Verdict {
        MATCHES,
        PASSED_OVER,
        /** Left out too, but only because a value cannot be parsed or compared. A replay counts such records. */
        UNCOMPARED,
        /** The test would take too long. The record is treated like one that is too large for an event. */
        TOO_COSTLY
    }

    /** Makes a filter from the patterns of a subscription. The host has the JSON parser for that. Thread-safe. */
    @FunctionalInterface
    interface Compiler {
        /** Refuses all patterns, so that a process that cannot apply them delivers nothing past them. */
        Compiler NONE = _ -> SubscriptionCreator.refused("Only a server or a function can apply filters.");

        /** Returns the filter, or an error that says which pattern is wrong. */
        ResultOrError<DeliveryFilter> compile(List<String> patterns);

        /** Returns the filter for the conditions of a replay. */
        default ResultOrError<DeliveryFilter> compile(String conditions) {
            return NONE.compile(List.of());
        }

        /** Returns the filter for the records that meet both. Each may be empty. */
        default ResultOrError<DeliveryFilter> of(List<String> patterns, String conditions) {
            ResultOrError<DeliveryFilter> own = patterns.isEmpty() ? ResultOrError.of(ALL) : compile(patterns);
            return conditions.isEmpty()
                    ? own
                    : own.then(second -> compile(conditions).map(first -> record -> {
                        Verdict verdict = first.test(record);
                        return verdict == Verdict.MATCHES ? second.test(record) : verdict;
                    }));
        }
    }

    /** A filter cannot judge a record without the user. Delivery waits, and shows the message. */
    final class UndecidedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public UndecidedException(String message) {
            super(message);
        }

        public UndecidedException(ErrorName name, String message) {
            super(name.before(message));
        }
    }

    /** @param record has the JSON of each part that can be decoded */
    Verdict test(DeliveredRecord record);

    /** Returns whether this filter has done so much work that the delivery should store its progress first. */
    default boolean isExhausted() {
        return false;
    }
}
