package io.tidemark.cli.load;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputFile;
import io.tidemark.cli.input.InputSummary;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Tells the user what a load finds and does. */
record Report(PrintWriter out, PrintWriter err) {
    static String count(long records) {
        return String.format(Locale.ROOT, records == 1 ? "%,d record" : "%,d records", records);
    }

    /** Adds the name of the file to a failure. */
    static <T> T about(Path file, Supplier<T> step) {
        try {
            return step.get();
        } catch (InputException | FileBytes.ChangedException | CommandFailure e) {
            throw new CommandFailure(SourceFile.label(file) + ": " + e.getMessage());
        }
    }

    void print(String line) {
        out.println(Terminal.safe(line));
    }

    void warn(Path file, String text) {
        err.println(Terminal.safe("tidemark: " + SourceFile.label(file) + ": " + text));
    }

    Progress progress() {
        return new Progress(err);
    }

    void content(CheckedFile file, List<String> badRows) {
        InputSummary summary = file.summary();
        print(SourceFile.label(file.source().path()) + ": "
                + summary.format().name().toLowerCase(Locale.ROOT) + ", " + count(summary.records())
                + " from " + Instant.ofEpochMilli(summary.minTimestampMs()) + " to "
                + Instant.ofEpochMilli(summary.maxTimestampMs()));
        summary.notes().forEach(note -> print("  " + note));
        badRows.forEach(line -> print("  " + line));
        if (summary.runsBackwards() && file.hashes().first().record().key().isPresent()) {
            warn(
                    file.source().path(),
                    "the file is in reverse order, with its newest records first. The topic keeps this order, so"
                            + " consumers and compaction will treat the oldest value of each key as its latest."
                            + " Load the reversed file with the same options into a new topic: "
                            + reversingCommand(file.content()));
        }
    }

    /** awk gives the last line an end, without which tac would join it to another. */
    private static String reversingCommand(InputFile file) {
        String load = " | tidemark load TOPIC -";
        return switch (file.summary().format()) {
            case CSV, TSV -> "(head -n 1 FILE; awk 'NR>1' FILE | tac)" + load;
            case JSON ->
                file.recordsField()
                        .map(field -> field.matches("[\\w.-]+") ? field : "FIELD")
                        .map(field -> "jq '.\"" + field.replace(".", "\".\"") + "\" |= reverse' FILE" + load
                                + " --records " + field)
                        .orElse("jq -s 'flatten(1) | reverse' FILE" + load);
            default -> "awk 1 FILE | tac" + load;
        };
    }

    void written(CheckedFile file, boolean namesFile, String topic, long written) {
        String prefix = namesFile ? SourceFile.label(file.source().path()) + ": " : "";
        long records = file.summary().records();
        print(prefix + "Wrote " + count(written) + " to " + topic + "."
                + (written >= records ? "" : " Already loaded: " + count(records - written) + "."));
    }

    /** Says that a record has grown after it was loaded. */
    void grown(Path file, long line, LastValue.Growth growth) {
        warn(
                file,
                "line " + line + ": "
                        + (growth == LastValue.Growth.OPEN_ROW
                                ? "this row was loaded before its last field was complete, so it is"
                                        + " written again in full."
                                : "this record has grown since it was loaded."
                                        + " The new text is stored as a separate record with the same timestamp."));
    }
}
