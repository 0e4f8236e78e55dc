package io.tidemark.store;

import java.util.Optional;
import java.util.function.Function;

/**
 * Result of a conditional write of an item: {@link Applied} or {@link ConditionFailed}. A false condition does not
 * cause an exception.
 *
 * @param <T> {@link Item}, or the type to which the caller decodes the item
 */
public sealed interface ConditionalWriteResult<T> {

    /**
     * The conditions were true, and the write was applied.
     *
     * @param item the item after the write. After a delete, this is an item without attributes.
     */
    record Applied<T>(T item) implements ConditionalWriteResult<T> {}

    /**
     * A condition was false, so the write has changed nothing.
     *
     * @param current the stored item; empty if it does not exist
     */
    record ConditionFailed<T>(Optional<T> current) implements ConditionalWriteResult<T> {}

    /** Returns a result of the same kind, with its item converted by {@code decode}. */
    default <R> ConditionalWriteResult<R> map(Function<T, R> decode) {
        return switch (this) {
            case Applied(var item) -> new Applied<>(decode.apply(item));
            case ConditionFailed(var current) -> new ConditionFailed<>(current.map(decode));
        };
    }
}
