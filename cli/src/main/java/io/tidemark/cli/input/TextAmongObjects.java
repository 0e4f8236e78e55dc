package io.tidemark.cli.input;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes records of the text in a file of JSON lines, such as the stack traces of a service. The text is read as a log.
 * Unless it has times of its own, it gets the time and the key of the JSON line above it. Used for one pass.
 */
final class TextAmongObjects {
    private final Function<String, LogParser> logParsers;
    private final BadRows badRows;
    private @Nullable LogParser log;
    private @Nullable InputRecord object;
    private String objectLine = "";
    private boolean isOpen;
    private long leftOut;

    /** @param logParsers returns the parser for a log that begins with the given line */
    TextAmongObjects(Function<String, LogParser> logParsers, BadRows badRows) {
        this.logParsers = logParsers;
        this.badRows = badRows;
    }

    boolean hasObject() {
        return object != null;
    }

    /** Returns whether text has followed the last JSON line. */
    boolean isOpen() {
        return isOpen;
    }

    /** Notes the JSON line that gives further text its time. Call {@link #finish} first. */
    void continueBelow(String line, InputRecord record) {
        objectLine = line;
        object = record;
    }

    void add(long number, String line, Consumer<InputRecord> records) {
        if (!badRows.appliesNewerRule(number)) {
            leftOut++;
            return;
        }
        if (log == null) {
            log = logParsers.apply(objectLine);
        }
        if (!isOpen) {
            log.beginTextBelow(objectLine, Objects.requireNonNull(object), number);
            isOpen = true;
        }
        log.takeText(number, line, records);
    }

    /** Gives the open text to the consumer. */
    void finish(Consumer<InputRecord> records) {
        if (isOpen) {
            Objects.requireNonNull(log).finishRecord(records);
            isOpen = false;
        }
    }

    Optional<InputRecord> openRecord() {
        return log == null ? Optional.empty() : log.openRecord();
    }

    /** The notes of a log include those about its fields. */
    void addNotes(List<String> notes) {
        if (log != null) {
            log.notes().stream().filter(note -> !notes.contains(note)).toList().forEach(notes::add);
        }
        RecordParser.noteCount(notes, "lines of text that an earlier load has skipped", leftOut);
    }
}
