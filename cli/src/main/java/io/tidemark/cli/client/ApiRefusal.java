package io.tidemark.cli.client;

import io.tidemark.client.transport.HttpTransport.Response;
import io.tidemark.common.ErrorName;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.wire.ProblemData;
import java.util.Optional;
import java.util.function.Supplier;

/** The API has answered with an error. */
public final class ApiRefusal extends CommandFailure {
    private static final long serialVersionUID = 1L;

    /** Whether any attempt of the request may have had an effect. */
    final boolean mayHaveApplied;

    /** Whether AWS has refused the signature, because the clock of this machine is wrong. */
    final boolean blamesClock;

    private final int status;
    private final transient ProblemData body;
    private final transient Supplier<String> nearestName;

    ApiRefusal(
            Response response, ProblemData body, String message, boolean mayHaveApplied, Supplier<String> nearestName) {
        super(message);
        this.nearestName = nearestName;
        this.mayHaveApplied = mayHaveApplied;
        this.status = response.status();
        this.blamesClock = response.blamesClock() && body.errorCode() == 0;
        this.body = body;
    }

    /** A user with permissions for some names is denied a mistyped one, whether it exists or not. */
    @Override
    public String hint() {
        if (refusesUnknownField()) {
            return " The API is older than this CLI. Upgrade the API, or use the CLI from the same release.";
        }
        if (is(ErrorName.DECIMAL_MARK_NEEDED)) {
            return " Add --decimal-mark point or --decimal-mark comma.";
        }
        return (status == 403 || status == 404) ? nearestName.get() : "";
    }

    public int status() {
        return status;
    }

    /** Returns {@link ProblemData#NONE} if the response is not one of Tidemark's errors. */
    public ProblemData body() {
        return body;
    }

    public boolean is(ErrorName name) {
        return body.errorName().equals(Optional.of(name.name()));
    }

    /** Returns whether the answer lacks Tidemark's error object, so that a gateway or a proxy has made it. */
    public boolean isFromGateway() {
        return body.errorCode() == 0;
    }

    public boolean refusesUnknownField() {
        return is(ErrorName.UNKNOWN_FIELD);
    }

    public boolean refusesPageToken() {
        return is(ErrorName.PAGE_TOKEN_REFUSED);
    }

    /** Returns whether a registry has answered with this error. */
    public boolean is(SchemaError error) {
        return body.errorCode() == error.code();
    }

    /** Returns whether the answer names this error of Kafka, such as TOPIC_ALREADY_EXISTS. */
    public boolean is(String name) {
        return body.kafkaError().equals(Optional.of(name));
    }
}
