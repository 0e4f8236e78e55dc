package io.tidemark.api.http;

/**
 * Shortens text from a client before an error message quotes it. Otherwise, long input would make long error messages.
 */
public final class ErrorTextShortener {
    private static final int MAX_LENGTH = 80;

    private ErrorTextShortener() {}

    public static String text(String given) {
        return given.length() <= MAX_LENGTH ? given : given.substring(0, MAX_LENGTH) + "…";
    }
}
