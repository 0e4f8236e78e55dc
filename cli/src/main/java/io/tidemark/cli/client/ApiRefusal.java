package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.transport.HttpTransport.Answer;
import io.tidemark.common.ErrorName;
import io.tidemark.schemas.format.SchemaError;
import java.util.function.Supplier;

/** The API has answered with an error. */
public final class ApiRefusal extends CommandFailure {
    private static final long serialVersionUID = 1L;

    /** Whether any attempt of the request may have had an effect. */
    final boolean mayHaveApplied;

    /** Whether AWS has refused the signature, because the clock of this machine is wrong. */
    final boolean blamesClock;

    private final int status;
    private final transient JsonNode body;
    private final transient Supplier<String> nearestName;

    ApiRefusal(Answer answer, JsonNode body, String message, boolean mayHaveApplied, Supplier<String> nearestName) {
        super(message);
        this.nearestName = nearestName;
        this.mayHaveApplied = mayHaveApplied;
        this.status = answer.status();
        this.blamesClock = answer.blamesClock() && !body.has("error_code");
        this.body = body;
    }

    /** A user with rights for some names is denied a mistyped one, whether it exists or not. */
    @Override
    public String hint() {
        if (refusesUnknownField()) {
            return " The API is older than this command. Upgrade it, or use the command of its release.";
        }
        if (body.path("error_name").asText().equals(ErrorName.DECIMAL_MARK_NEEDED.name())) {
            return " Add --decimal-mark point or --decimal-mark comma.";
        }
        return (status == 403 || status == 404) ? nearestName.get() : "";
    }

    public int status() {
        return status;
    }

    /** Returns the answer; a missing node if it is not JSON. */
    public JsonNode body() {
        return body;
    }

    /** Returns whether the answer lacks Tidemark's error object, so that a gateway or a proxy has made it. */
    public boolean isFromGateway() {
        return body.path("error_code").asInt() == 0;
    }

    public boolean refusesUnknownField() {
        return body.path("error_name").asText().equals(ErrorName.UNKNOWN_FIELD.name());
    }

    public boolean refusesPageToken() {
        return body.path("error_name").asText().equals(ErrorName.PAGE_TOKEN_REFUSED.name());
    }

    /** Returns whether a registry has answered with this error. */
    public boolean is(SchemaError error) {
        return body.path("error_code").asInt() == error.code();
    }

    /** Returns whether the answer names this error of Kafka, such as TOPIC_ALREADY_EXISTS. */
    public boolean is(String name) {
        return body.path("kafka_error").asText("").equals(name);
    }
}
