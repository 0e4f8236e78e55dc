package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;

/** Thrown if data does not fit its schema, or exceeds a limit. The message names the path in the data, and the cause. */
public final class MisfitException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_NAME_CHARS = 60;
    private static final int MAX_PATH_CHARS = 200;
    private static final int MAX_CAUSE_CHARS = 300;

    private final String cause;
    private final boolean isCostly;

    /** Grows at its front while the exception leaves the nested values, so that data that fits builds no path. */
    private String path = "";

    MisfitException(String cause) {
        this(cause, false);
    }

    private MisfitException(String cause, boolean isCostly) {
        super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.cause = cause;
        this.isCostly = isCostly;
    }

    /** Returns the exception for data that has used up all the work or memory that it may have. */
    static MisfitException costly(String cause) {
        return new MisfitException(cause, true);
    }

    static MisfitException expected(String what, JsonNode found) {
        String shown = switch (found.getNodeType()) {
            case OBJECT -> "an object";
            case ARRAY -> "an array";
            case STRING -> quoted(found.textValue());
            default -> shortened(found.asText(), MAX_NAME_CHARS);
        };
        return new MisfitException("expected " + what + ", but found " + shown);
    }

    static MisfitException tooDeep() {
        return new MisfitException("the data is nested more than " + RecordLimits.MAX_DEPTH + " levels deep");
    }

    static String quoted(String text) {
        return "\"" + shortened(text, MAX_NAME_CHARS) + "\"";
    }

    private static String shortened(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(maxChars)) ? maxChars - 1 : maxChars) + "...";
    }

    MisfitException inField(String name) {
        path = "." + shortened(name, MAX_NAME_CHARS) + path;
        return this;
    }

    MisfitException inElement(long index) {
        path = "[" + index + "]" + path;
        return this;
    }

    /** Returns the cause without the path. */
    String reason() {
        return cause;
    }

    boolean isCostly() {
        return isCostly;
    }

    /** Returns a text such as {@code $.items[2].price: expected a number, but found "x"}. */
    @Override
    public String getMessage() {
        return "$" + shortened(path, MAX_PATH_CHARS) + ": " + shortened(cause, MAX_CAUSE_CHARS);
    }
}
