package io.tidemark.common;

import java.util.Optional;
import java.util.function.Function;

/**
 * The result of an operation: a value or a Kafka error. A request for several partitions returns one result for each
 * partition. So an error in one partition does not affect the other partitions.
 *
 * @param <T> the type of the value
 */
public sealed interface ResultOrError<T> {

    record Success<T>(T value) implements ResultOrError<T> {}

    record Failure<T>(KafkaErrorDetails details) implements ResultOrError<T> {}

    static <T> ResultOrError<T> of(T value) {
        return new Success<>(value);
    }

    static <T> ResultOrError<T> failure(KafkaError error, String message) {
        return new Failure<>(new KafkaErrorDetails(error, message));
    }

    static <T> ResultOrError<T> failure(KafkaErrorDetails details) {
        return new Failure<>(details);
    }

    /** Chains another operation, like {@code flatMap}. An error is returned unchanged, without calling {@code next}. */
    default <R> ResultOrError<R> then(Function<T, ResultOrError<R>> next) {
        return switch (this) {
            case Success(var value) -> next.apply(value);
            case Failure(var details) -> new Failure<>(details);
        };
    }

    /** If this is a value, converts the value with {@code next}. If this is an error, returns the error. */
    default <R> ResultOrError<R> map(Function<T, R> next) {
        return then(value -> ResultOrError.of(next.apply(value)));
    }

    /** Returns the value, or what {@code other} makes of the error. */
    default T orElseGet(Function<KafkaErrorDetails, T> other) {
        return switch (this) {
            case Success(var value) -> value;
            case Failure(var details) -> other.apply(details);
        };
    }

    /** Returns the value, or throws what {@code exception} makes of the error. */
    default T orElseThrow(Function<KafkaErrorDetails, RuntimeException> exception) {
        return switch (this) {
            case Success(var value) -> value;
            case Failure(var details) -> throw exception.apply(details);
        };
    }

    /** Returns the value; empty after any error. */
    default Optional<T> toOptional() {
        return this instanceof Success<T> success ? Optional.of(success.value()) : Optional.empty();
    }

    default boolean hasError(KafkaError error) {
        return this instanceof Failure<T> failure && failure.details().error() == error;
    }
}
