package io.tidemark.client;

import io.tidemark.client.transport.Problem;
import io.tidemark.wire.ProblemData;
import java.util.Optional;

/** A call has failed. The message says why, and what to do. */
public class TidemarkException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String kafkaError;
    private final boolean isTemporary;
    private final boolean mayHaveApplied;
    private final transient ProblemData body;

    TidemarkException(String message) {
        this(message, 0, "", false, false);
    }

    TidemarkException(String message, int status, String kafkaError, boolean isTemporary, boolean mayHaveApplied) {
        this(message, status, kafkaError, isTemporary, mayHaveApplied, ProblemData.NONE);
    }

    TidemarkException(
            String message,
            int status,
            String kafkaError,
            boolean isTemporary,
            boolean mayHaveApplied,
            ProblemData body) {
        super(message);
        this.body = body;
        this.status = status;
        this.kafkaError = kafkaError;
        this.isTemporary = isTemporary;
        this.mayHaveApplied = mayHaveApplied;
    }

    /** Returns the HTTP status; 0 if there was no response. */
    public int status() {
        return status;
    }

    /** Returns Kafka's name for the error, such as UNKNOWN_TOPIC_OR_PARTITION. */
    public Optional<String> kafkaError() {
        return Optional.of(kafkaError).filter(name -> !name.isEmpty());
    }

    boolean is(String name) {
        return kafkaError.equals(name);
    }

    boolean isTemporary() {
        return isTemporary;
    }

    boolean isOutage() {
        return isTemporary || status == 500;
    }

    Problem problem() {
        return new Problem(reason(), status, body, isTemporary, mayHaveApplied);
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
