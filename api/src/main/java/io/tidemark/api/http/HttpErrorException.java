package io.tidemark.api.http;

import io.tidemark.common.ErrorName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Thrown to answer a request with an error. {@link HttpApi} catches it and sends the error. */
public final class HttpErrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient HttpError problem;
    private final transient Optional<Location> location;

    /**
     * The parts of a message of the form "where: reason". A caller that names the input differently builds its own
     * message from them.
     *
     * @param where a part of the request, such as {@code Record 2, value}
     */
    public record Location(String where, String reason) {}

    public HttpErrorException(HttpError problem) {
        this(problem, Optional.empty());
    }

    private HttpErrorException(HttpError problem, Optional<Location> location) {
        super(problem.message());
        this.problem = problem;
        this.location = location;
    }

    /** Returns an exception with status 400 for an invalid part of a request. */
    public static HttpErrorException at(String where, String reason) {
        return at(40000, where, reason);
    }

    public static HttpErrorException at(int errorCode, String where, String reason) {
        return new HttpErrorException(
                new HttpError(errorCode, where + ": " + reason), Optional.of(new Location(where, reason)));
    }

    /** Returns an exception with status 400 for an invalid request. */
    public static HttpErrorException badRequest(String message) {
        return new HttpErrorException(new HttpError(40000, message));
    }

    private static HttpErrorException badRequest(String message, Map<String, String> fields) {
        return new HttpErrorException(new HttpError(40000, message, Optional.empty(), Map.of(), fields));
    }

    public static HttpErrorException tooMany(String excess) {
        return badRequest(
                excess + ": send the rest in another request.",
                Map.of("error_name", ErrorName.TOO_MANY_RECORDS.name()));
    }

    /** Returns an exception with status 413 for a batch of logs that is too large. */
    public static HttpErrorException tooManyLogs(String excess) {
        return new HttpErrorException(new HttpError(
                41300,
                "The request has " + excess + ": send smaller batches.",
                Optional.empty(),
                Map.of(),
                Map.of("error_name", ErrorName.TOO_MANY_RECORDS.name())));
    }

    public static HttpErrorException unknownField(String where, String field, List<String> known) {
        return badRequest(
                where + " has the unknown field \"" + field + "\": allowed are " + String.join(", ", known) + ".",
                Map.of("error_name", ErrorName.UNKNOWN_FIELD.name(), "field", field));
    }

    /** Returns the same error with an {@code error_name}. */
    public HttpErrorException named(ErrorName name) {
        return withFields(Map.of("error_name", name.name()));
    }

    public Optional<ErrorName> errorName() {
        return Optional.ofNullable(problem.fields().get("error_name")).map(name -> ErrorName.valueOf(name.toString()));
    }

    public static HttpErrorException decimalMarkNeeded(String field, String value) {
        return badRequest(
                "What \"" + value + "\" in " + field + " means depends on the decimal mark."
                        + " Set decimal_mark to point for numbers such as 1,200.5, or to comma for 1.200,5.",
                Map.of("error_name", ErrorName.DECIMAL_MARK_NEEDED.name(), "field", field, "value", value));
    }

    /** Returns a copy whose JSON has these fields too. */
    public HttpErrorException withFields(Map<String, String> added) {
        Map<String, Object> fields = new HashMap<>(problem.fields());
        fields.putAll(added);
        return new HttpErrorException(
                new HttpError(problem.errorCode(), problem.message(), problem.refusal(), problem.headers(), fields),
                location);
    }

    public Optional<Location> location() {
        return location;
    }

    public HttpError problem() {
        return problem;
    }
}
