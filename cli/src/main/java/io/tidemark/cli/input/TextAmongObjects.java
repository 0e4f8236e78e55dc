package io.tidemark.cli.input;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes records of the text in a file of JSON lines, such as the stack traces of a service. The text is read as a log.
 * Unless it has times of its own, it gets the time and the key of the JSON line above it. Used for one pass.
 */
final class TextAmongObjects {
    private final InputOptions options;
    private final TimeParser times;
    private final TimeAndKeyFields fields;
    private final BadRows badRows;
    private final Release012Lines oldLines;
    private @Nullable LogParser log;
    private @Nullable InputRecord object;
    private String objectLine = "";
    private boolean isOpen;
    private long leftOut;

    /** The parser of times and the fields are those of the JSON lines. */
    TextAmongObjects(
            InputOptions options,
            TimeParser times,
            TimeAndKeyFields fields,
            BadRows badRows,
            Release012Lines oldLines) {
        this.options = options;
        this.times = times.forText();
        this.fields = fields;
        this.badRows = badRows;
        this.oldLines = oldLines;
    }

    boolean usedMachineZone() {
        return times.usedMachineZone();
    }

    boolean hasObject() {
        return object != null;
    }

    /** Returns whether text has followed the last JSON line. */
    boolean isOpen() {
        return isOpen;
    }

    /** Returns whether a JSON line without a time is text all the same. */
    boolean isStrayObject(String line) {
        return RecordStarts.isStrayObject(line, objectLine, options, times.spellings());
    }

    /** Notes the JSON line that gives further text its time. Call {@link #finish} first. */
    void continueBelow(String line, InputRecord record) {
        objectLine = line;
        object = record;
    }

    void add(long number, String line, Consumer<InputRecord> records) {
        if (oldLines.contains(number)) {
            leftOut++;
            return;
        }
        oldLines.noteNewRecord();
        if (log == null) {
            log = LogParser.ofTextBelow(objectLine, options, times, fields.forText(times), badRows);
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

    void addNotes(List<String> notes) {
        if (log != null) {
            notes.addAll(log.notesOnLines());
        }
        if (usedMachineZone()) {
            notes.add("text in the time zone " + times.lastZone());
        }
        RecordParser.noteCount(notes, "lines of text that an earlier load has skipped", leftOut);
    }
}
