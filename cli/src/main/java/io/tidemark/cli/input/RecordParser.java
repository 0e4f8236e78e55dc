package io.tidemark.cli.input;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Splits the text of a file into records. Used for one pass. */
interface RecordParser {
    void parse(FileText text, Consumer<InputRecord> records) throws IOException;

    /** Returns the record that is held back because the next line can still belong to it. */
    default Optional<InputRecord> openRecord() {
        return Optional.empty();
    }

    /** Returns whether the last line was cut off before the end of its time. */
    default boolean endsInsideTime() {
        return false;
    }

    /** Returns whether a record can be lines of text, so that an appended line can belong to the last one. */
    default boolean acceptsText() {
        return false;
    }

    /** Returns what the user should know about the pass, such as the time field and skipped lines. */
    List<String> notes();

    static void noteCount(List<String> notes, String what, long count) {
        if (count > 0) {
            notes.add(what + ": " + count);
        }
    }
}
