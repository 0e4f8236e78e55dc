package io.tidemark.api.logformat;

import io.tidemark.common.Bytes;
import java.util.Optional;

/** One way to write fields into a line of text. Its time is linear in the length of the line. Thread-safe. */
@FunctionalInterface
interface LogFormat {
    /**
     * Returns empty unless this format fits the whole line.
     *
     * @param line has no line ending
     */
    Optional<ParsedLine> parse(Bytes line);
}
