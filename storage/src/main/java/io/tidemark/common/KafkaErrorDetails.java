package io.tidemark.common;

import java.util.List;
import java.util.Optional;

/**
 * A Kafka error for a whole request or for one partition.
 *
 * @param error Kafka's error, never {@link KafkaError#NONE}
 * @param message what was wrong, what was expected, and what to do
 * @param recordErrors the invalid records of a rejected batch (KIP-467); empty for other errors
 */
public record KafkaErrorDetails(
        KafkaError error, String message, List<RecordError> recordErrors, Optional<ErrorName> name) {
    public KafkaErrorDetails {
        if (error == KafkaError.NONE) {
            throw new IllegalArgumentException("NONE is not an error");
        }
        recordErrors = List.copyOf(recordErrors);
    }

    public KafkaErrorDetails(KafkaError error, String message) {
        this(error, message, List.of());
    }

    public KafkaErrorDetails(KafkaError error, String message, List<RecordError> recordErrors) {
        this(error, message, recordErrors, Optional.empty());
    }

    public KafkaErrorDetails named(ErrorName given) {
        return new KafkaErrorDetails(error, message, recordErrors, Optional.of(given));
    }
}
