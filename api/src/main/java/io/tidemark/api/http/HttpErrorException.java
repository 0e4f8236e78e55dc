package io.tidemark.api.http;

import io.tidemark.common.ErrorName;
import java.util.List;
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

    private static HttpErrorException badRequest(String message, ErrorDetails details) {
        return new HttpErrorException(new HttpError(40000, message, details));
    }

    public static HttpErrorException tooMany(String excess) {
        return badRequest(excess + ": send the rest in another request.", ErrorDetails.of(ErrorName.TOO_MANY_RECORDS));
    }

    /** Returns an exception with status 413 for a batch of logs that is too large. */
    public static HttpErrorException tooManyLogs(String excess) {
        return new HttpErrorException(new HttpError(
                41300,
                "The request has " + excess + ": send smaller batches.",
                ErrorDetails.of(ErrorName.TOO_MANY_RECORDS)));
    }

    public static HttpErrorException unknownField(String where, String field, List<String> known) {
        return badRequest(
                where + " has an unknown field \"" + field + "\". The allowed fields are " + String.join(", ", known)
                        + ".",
                ErrorDetails.ofField(ErrorName.UNKNOWN_FIELD, field, Optional.empty()));
    }

    /** Returns the same error with an {@code error_name}. */
    public HttpErrorException named(ErrorName name) {
        return with(problem.details().withName(name));
    }

    public Optional<ErrorName> errorName() {
        return problem.details().name();
    }

    public static HttpErrorException decimalMarkNeeded(String field, String value) {
        return badRequest(
                "The meaning of \"" + value + "\" in " + field
                        + " depends on the decimal separator. Set decimal_mark to point for numbers such as"
                        + " 1,200.5, or to comma for 1.200,5.",
                ErrorDetails.ofField(ErrorName.DECIMAL_MARK_NEEDED, field, Optional.of(value)));
    }

    /** Returns the same error with a {@code field} and the {@code reason} why it is invalid. */
    public HttpErrorException withReason(String field, String reason) {
        return with(problem.details().withReason(field, reason));
    }

    private HttpErrorException with(ErrorDetails details) {
        return new HttpErrorException(
                new HttpError(problem.errorCode(), problem.message(), problem.refusal(), problem.headers(), details),
                location);
    }

    public Optional<Location> location() {
        return location;
    }

    public HttpError problem() {
        return problem;
    }
}
