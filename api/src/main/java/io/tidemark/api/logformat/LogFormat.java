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
     * Returns whether this format has the field, and a text that it does not fit resembles its lines. Only a format
     * that finds fields by their position needs this, because other lines contain the names of their fields.
     */
    default boolean mayHide(String field, Bytes text) {
        return false;
    }
}
