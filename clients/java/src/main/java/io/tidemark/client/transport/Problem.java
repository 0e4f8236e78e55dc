package io.tidemark.client.transport;

import io.tidemark.wire.ProblemData;

/**
 * Why a request or a record has failed.
 *
 * @param status 0 if there was no response
 * @param body the API's error, or the error in its report of the record
 * @param isTemporary whether the same request could succeed later
 */
public record Problem(String message, int status, ProblemData body, boolean isTemporary, boolean mayHaveApplied) {
    /** For a record that was not sent. */
    public Problem(String message) {
        this(message, 0, ProblemData.NONE, false, false);
    }

    public int code() {
        return body.errorCode();
    }

    /** Returns Tidemark's name for the error, or an empty string. */
    public String name() {
        return body.errorName().orElse("");
    }

    /** Returns Kafka's name for the error, or an empty string. */
    public String kafkaError() {
        return body.kafkaError().orElse("");
    }

    public boolean isConflict() {
        return code() == 41200;
    }
}
