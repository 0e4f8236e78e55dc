package io.tidemark.cli.input;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Separates the JSON lines of a log entry from the text around them, such as a banner or a stack trace.
 *
 * <p>An entry is only split when it is written. Checkpoints hash the whole entry, as they did in earlier releases, so
 * any release can continue a file that another one has loaded. An interrupted load must produce the same records when
 * it is resumed, so these rules must not change.
 */
public final class MixedLines {
    /**
     * A service may print only plain text for hours. These limits keep that text from becoming a record that is too
     * large for the topic.
     */
    private static final int MAX_TEXT_LINES = 1_000;

    private static final int MAX_TEXT_BYTES = 250_000;

    private final InputRecord entry;
    private final List<InputRecord> records = new ArrayList<>();
    private final List<String> text = new ArrayList<>();

    private MixedLines(InputRecord entry) {
        this.entry = entry;
    }

    /** Returns the records to store for an entry. All of them have the entry's timestamp and key. */
    public static List<InputRecord> split(InputRecord entry) {
        if (!entry.isMixed()) {
            return List.of(entry);
        }
        MixedLines lines = new MixedLines(entry);
        entry.value().utf8().lines().forEach(lines::take);
        lines.finishText();
        return lines.records;
    }

    private void take(String line) {
        if (JsonRecordParser.beginsLikeObject(line)
                && JsonRecordParser.fieldsOf(line).isPresent()) {
            finishText();
            records.add(entry.withValue(Bytes.utf8(line)));
            return;
        }
        if (text.size() == MAX_TEXT_LINES) {
            finishText();
        }
        if (!text.isEmpty() || !line.isEmpty()) {
            text.add(line);
        }
    }

    private void finishText() {
        while (!text.isEmpty() && text.getLast().isEmpty()) {
            text.removeLast();
        }
        if (!text.isEmpty()) {
            records.addAll(Pieces.of(entry.withValue(Bytes.utf8(String.join("\n", text))), MAX_TEXT_BYTES));
        }
        text.clear();
    }
}
