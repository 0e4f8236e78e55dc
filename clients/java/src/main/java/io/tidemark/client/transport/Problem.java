package io.tidemark.client.transport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

/**
 * Why a request or a record has failed.
 *
 * @param status 0 if there was no answer
 * @param body the API's error, or its report of the record
 * @param isTemporary whether the same request could succeed later
 */
public record Problem(String message, int status, JsonNode body, boolean isTemporary, boolean mayHaveApplied) {
    /** For a record that was not sent. */
    public Problem(String message) {
        this(message, 0, MissingNode.getInstance(), false, false);
    }

    public int code() {
        return body.path("error_code").asInt();
    }

    /** Returns Tidemark's name for the error, or an empty text. */
    public String name() {
        return body.path("error_name").asText();
    }

    /** Returns Kafka's name for the error, or an empty text. */
    public String kafkaError() {
        return body.path("kafka_error").asText();
    }

    public boolean isConflict() {
        return code() == 41200;
    }
}
