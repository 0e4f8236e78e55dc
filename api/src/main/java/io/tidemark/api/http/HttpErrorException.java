package io.tidemark.api.http;

/** Thrown to answer a request with an error. {@link HttpApi} catches it and sends the error. */
public final class HttpErrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient HttpError problem;

    public HttpErrorException(HttpError problem) {
        super(problem.message());
        this.problem = problem;
    }

    /** Returns an exception with status 400 for an invalid request. */
    public static HttpErrorException badRequest(String message) {
        return new HttpErrorException(new HttpError(40000, message));
    }

    public HttpError problem() {
        return problem;
    }
}
