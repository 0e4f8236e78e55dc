package io.tidemark.cli.input;

import io.tidemark.cli.input.InputException.BadRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Refuses the file at its first bad row or doubt. It names and counts them instead: bad rows with --skip-bad, and doubts
 * after a {@link Decision}. It also counts the aborted records of an export, which are always left out. Used for one pass.
 */
final class BadRows {
    private static final int MAX_EXPLAINED = 10;
    private static final int MAX_NAMED = 1_000;

    /** What differs between two warnings about the same problem: numbers, and quotations from the line. */
    private static final Pattern LINE_SPECIFICS = Pattern.compile("\\d+|\".*\"");

    private final boolean skips;
    private final boolean isLog;
    private final Set<String> kindsOfDoubts = new HashSet<>();
    private final boolean keepsMarks;
    private final List<BadRow> explained = new ArrayList<>();

    /** The first and the last line of each range of further bad rows. */
    private final NavigableMap<Long, Long> furtherLines = new TreeMap<>();

    private long unnamed;
    private long count;
    private final boolean isSettled;
    private long aborted;
    private long knownAborted = Long.MAX_VALUE;
    private long doubts;
    private String firstDoubt = "";
    private long known = Long.MAX_VALUE;
    private long knownDoubts = Long.MAX_VALUE;
    private Consumer<String> newRows = _ -> {};

    /** Whether the pass has left out the header or the byte order mark of a further file, which was joined to the first. */
    boolean isJoined;

    private boolean isReadingText;

    BadRows(InputOptions options) {
        this.keepsMarks = options.loadedUnfiltered > 0;
        this.skips = options.leavesOutBadRows();
        this.isLog = options.isSettledLog();
        this.isSettled = options.decision.isPresent();
    }

    boolean skips() {
        return skips;
    }

    /** Returns whether a line of a followed log that cannot be read is stored as text, with a warning. */
    boolean keepsAsText() {
        return isSettled && !skips;
    }

    /** Reads a line of text among JSON lines. A doubt about its time is only a warning, as in a followed log. */
    <T> T despiteDoubts(Supplier<T> reading) {
        isReadingText = true;
        try {
            return reading.get();
        } finally {
            isReadingText = false;
        }
    }

    /** Returns the line of a followed log with U+FFFD in place of the bytes that its encoding does not allow. */
    String decoded(long number, String line) {
        if (!keepsAsText() || line.indexOf(FileText.UNDECODABLE) < 0) {
            return line;
        }
        doubt(new InputException(
                number,
                "some bytes are not valid in the file's encoding, and are stored as U+FFFD."
                        + " If the log uses a different encoding, specify it, as in --encoding windows-1252."));
        return line.replace(FileText.UNDECODABLE, '\uFFFD');
    }

    long count() {
        return count;
    }

    /** Names each row at once that comes after those which an earlier pass has reported. */
    void announceAfter(BadRows earlier, Consumer<String> listener) {
        known = earlier.count;
        knownDoubts = earlier.doubts;
        knownAborted = earlier.aborted;
        newRows = listener;
    }

    long aborted() {
        return aborted;
    }

    /** Removes byte order marks from the start of a line, unless an earlier release has loaded the file with them. */
    String unmarked(String line) {
        boolean removes = !keepsMarks && line.startsWith("\uFEFF");
        isJoined |= removes;
        return removes ? line.replaceFirst("\uFEFF+", "") : line;
    }

    void addAborted(long line) {
        aborted++;
        if (aborted > knownAborted) {
            newRows.accept("skipped line " + line + ": its transaction was aborted.");
        }
    }

    /** Throws unless bad rows are skipped. */
    void add(BadRow row) {
        if (!skips) {
            throw row.refusal();
        }
        count++;
        if (count > known) {
            newRows.accept("skipped " + row.getMessage());
        }
        if (count <= MAX_EXPLAINED) {
            explained.add(row);
        } else {
            name(row.line());
        }
    }

    /** The check of quotes reads ahead, so lines do not always come in their order. */
    private void name(long line) {
        Map.Entry<Long, Long> before = furtherLines.floorEntry(line);
        long first = before != null && before.getValue() >= line - 1 ? before.getKey() : line;
        Long last = furtherLines.remove(line + 1);
        if (furtherLines.containsKey(first) || furtherLines.size() < MAX_NAMED - MAX_EXPLAINED) {
            furtherLines.merge(first, last == null ? line : last, Math::max);
        } else {
            unnamed++;
        }
    }

    /** Throws unless the format is settled. Anybody who can write to a log can cause doubts, so each kind is named once. */
    void doubt(InputException doubt) {
        if (!isSettled && !isReadingText) {
            throw doubt;
        }
        String warning = doubt.getMessage() + " " + outcomeOfDoubt();
        if (doubts == 0) {
            firstDoubt = warning;
        }
        doubts++;
        String kind = LINE_SPECIFICS.matcher(warning).replaceAll("");
        boolean isNewKind = kindsOfDoubts.size() < MAX_EXPLAINED && !kindsOfDoubts.contains(kind);
        if (isNewKind) {
            kindsOfDoubts.add(kind);
        }
        if (doubts > knownDoubts && (isNewKind || doubts % MAX_NAMED == 0)) {
            newRows.accept(warning + " Affected lines so far: " + doubts + ".");
        }
    }

    private String outcomeOfDoubt() {
        if (!isSettled) {
            return "The line is stored as text.";
        }
        return isLog && !skips ? "The line is stored anyway." : "The load continues.";
    }

    /** Throws if the text has bytes that its encoding does not allow. A strict pass never gets this far with them. */
    void requireText(long line, String text) {
        if ((skips || isSettled) && text.indexOf(FileText.UNDECODABLE) >= 0) {
            throw new BadRow(
                    line,
                    "the row is not valid in the file's encoding."
                            + " If the file uses a different encoding, specify it, as in --encoding windows-1252.");
        }
    }

    /** Call this if no row was good. Then the file is refused, whatever the options say. */
    void requireNone() {
        if (count > 0) {
            throw explained.get(0);
        }
    }

    /** Returns the lines of a report, or none if all rows were good. */
    List<String> report() {
        List<String> report = new ArrayList<>();
        RecordParser.noteCount(report, "skipped aborted records", aborted);
        if (count > 0) {
            report.add("skipped bad rows: " + count);
            explained.forEach(row -> report.add("  " + row.getMessage()));
        }
        if (!furtherLines.isEmpty()) {
            report.add(furtherLines.entrySet().stream()
                    .map(range -> range.getKey() + (range.getValue() > range.getKey() ? "-" + range.getValue() : ""))
                    .collect(Collectors.joining(
                            ", ", "  also lines ", unnamed > 0 ? ", and " + unnamed + " more" : "")));
        }
        if (doubts > 0) {
            report.add(firstDoubt + " Affected lines in total: " + doubts + ".");
        }
        return report;
    }
}
