package io.tidemark.cli.input;

/** The state of a scanner that tracks the quoting in a CSV row, one character at a time. */
enum QuoteState {
    FIELD_START,
    PLAIN,
    QUOTED,
    AFTER_QUOTE,
    AFTER_FIELD,

    /** Text follows a closing quote. */
    WRONG;

    QuoteState next(char character, char separator, boolean ignoresSpaces) {
        if (character == separator && this != QUOTED && this != WRONG) {
            return FIELD_START;
        }
        boolean isSpace = Character.isWhitespace(character);
        return switch (this) {
            case FIELD_START -> character == '"' ? QUOTED : isSpace && ignoresSpaces ? this : PLAIN;
            case QUOTED -> character == '"' ? AFTER_QUOTE : this;
            case AFTER_QUOTE -> character == '"' ? QUOTED : isSpace ? AFTER_FIELD : WRONG;
            case AFTER_FIELD -> isSpace ? this : WRONG;
            case PLAIN, WRONG -> this;
        };
    }
}
