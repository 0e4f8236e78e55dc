package io.tidemark.cli.client;

import io.tidemark.schemas.format.SchemaError;

/** The API has answered with an error. */
public final class ApiRefusal extends CommandFailure {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final int errorCode;
    private final String kafkaError;

    ApiRefusal(int status, int errorCode, String kafkaError, String message) {
        super(message);
        this.status = status;
        this.errorCode = errorCode;
        this.kafkaError = kafkaError;
    }

    public int status() {
        return status;
    }

    /** Returns whether a registry has answered with this error. */
    public boolean is(SchemaError error) {
        return errorCode == error.code();
    }

    /** Returns whether the answer names this error of Kafka, such as TOPIC_ALREADY_EXISTS. */
    public boolean is(String name) {
        return kafkaError.equals(name);
    }
}
