package io.tidemark.cli.input;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the plain text in a file of JSON lines, such as a service's stack traces, into records. The text is parsed as a
 * log. Unless it has its own timestamps, it gets the timestamp and the key of the JSON line above it. An instance is
 * used for one pass.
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
    private long skippedLines;

    /**
     * {@code times} and {@code fields} belong to the JSON lines. The text uses copies, so that it cannot affect them.
     */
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

    /** Returns whether a JSON line without a timestamp should be treated as text rather than as a bad row. */
    boolean isStrayObject(String line) {
        return RecordStarts.isStrayObject(line, objectLine, options, times.spellings());
    }

    /** Sets the JSON line whose timestamp and key the following text gets. Call {@link #finish} first. */
    void continueBelow(String line, InputRecord record) {
        objectLine = line;
        object = record;
    }

    void add(long number, String line, Consumer<InputRecord> records) {
        if (oldLines.contains(number)) {
            skippedLines++;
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

    /** Passes the pending text, if any, to the consumer as a record. */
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
            notes.add("time zone of plain-text lines: " + times.lastZone());
        }
        RecordParser.noteCount(notes, "plain-text lines that an earlier load skipped", skippedLines);
    }
}
