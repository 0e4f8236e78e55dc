package io.tidemark.cli.client;

/** The API has answered with an error. */
public final class ApiRefusal extends CommandFailure {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String kafkaError;

    ApiRefusal(int status, String kafkaError, String message) {
        super(message);
        this.status = status;
        this.kafkaError = kafkaError;
    }

    public int status() {
        return status;
    }

    /** Returns whether the answer names this error of Kafka, such as TOPIC_ALREADY_EXISTS. */
    public boolean is(String name) {
        return kafkaError.equals(name);
    }
}
