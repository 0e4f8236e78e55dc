package io.tidemark.schemas.format;

/** Thrown if the registry refuses a request. The message is for the client. */
public final class SchemaException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED_CHARS = 300;

    private final SchemaError error;

    SchemaException(SchemaError error, String message) {
        super(message);
        this.error = error;
    }

    /** Returns the refusal of a schema. The cause may contain any amount of the client's text. */
    public static SchemaException badSchema(String cause) {
        return SchemaError.BAD_SCHEMA.exception("The schema is invalid: " + shortened(cause, 4 * MAX_QUOTED_CHARS));
    }

    /** Returns a client's text in quotes for a message, shortened if it is long. */
    public static String quoted(String text) {
        return "\"" + shortened(text, MAX_QUOTED_CHARS) + "\"";
    }

    static String shortened(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars) + "...";
    }

    public SchemaError error() {
        return error;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
