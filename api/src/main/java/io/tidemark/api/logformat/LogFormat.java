package io.tidemark.api.logformat;

import io.tidemark.common.Bytes;
import java.util.Optional;

/** One way to write fields into a line of text. Its time is linear in the length of the line. Thread-safe. */
@FunctionalInterface
interface LogFormat {
    /**
     * Returns empty unless this format fits the whole line.
     *
     * @param line does not end with a line break, but may continue over several lines
     */
    Optional<ParsedLine> parse(Bytes line);

    /**
     * Returns whether a text that this format cannot parse may still contain the field, because it resembles the
     * format's lines. Only positional formats need this. In other formats, the field's name appears in the text.
     */
    default boolean mayHide(String field, Bytes text) {
        return false;
    }
}
