package io.tidemark.cli.input;

import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a log file. A line with a time begins a record, and lines without one belong to the record before. */
final class LogParser implements RecordParser {
    private static final int MAX_JOINED_LINES = 1_000;
    private static final Pattern WEB_LOG_HEADER = Pattern.compile("#[A-Za-z-]+:.*");
    private static final Pattern ACCESS_LOG_TIME = Pattern.compile(" \\[(?=\\d\\d/[A-Za-z]{3}/\\d{4}:)");

    private final InputOptions options;
    private final TimeParser times;
    private final StringBuilder value = new StringBuilder();
    private long firstLine;
    private long lastLine;
    private long timestampMs;
    private long joined;
    private long headers;

    LogParser(InputOptions options, TimeParser times) {
        this.options = options;
        this.times = times;
    }

    @Override
    public void parse(FileText text, Consumer<InputRecord> records) throws IOException {
        if (options.key.isPresent() || options.time.isPresent()) {
            throw new InputException(
                    "a log file has no fields for --time or --key. Give --time-regex, or another --format.");
        }
        BufferedReader lines = new BufferedReader(text);
        long number = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            number++;
            if (line.isBlank()) {
                continue;
            }
            Optional<String> time =
                    line.startsWith("#") && WEB_LOG_HEADER.matcher(line).matches() ? Optional.empty() : timeIn(line);
            if (time.isPresent()) {
                finishRecord(records);
                text.beginRecord(number);
                timestampMs = times.parse(number, time.get());
                firstLine = number;
                lastLine = number;
                value.append(line);
            } else if (line.startsWith("#")
                    && (firstLine == 0 || WEB_LOG_HEADER.matcher(line).matches())) {
                headers++;
            } else {
                join(number, line);
            }
        }
        finishRecord(records);
    }

    /** Looks only at the start of the line, and in the brackets of an access log. Lines often have further times. */
    Optional<String> timeIn(String line) {
        if (options.timeRegex.isPresent()) {
            Matcher found = options.timeRegex.get().matcher(line);
            return found.find() ? Optional.ofNullable(found.group(Math.min(1, found.groupCount()))) : Optional.empty();
        }
        return times.timeAt(line, afterBracket(line, 0))
                .or(() -> times.timeAt(line, secondWord(line)))
                .or(() -> accessLogTime(line))
                .or(() -> TimeSpellings.numberAt(line, afterBracket(line, 0))
                        .filter(number -> firstLine == 0 || times.unit().isPresent()));
    }

    private Optional<String> accessLogTime(String line) {
        Matcher bracket = ACCESS_LOG_TIME.matcher(line);
        return bracket.find() ? times.timeAt(line, bracket.end()) : Optional.empty();
    }

    /** An indented line has no second word: it continues a record, whatever it says. */
    private static int secondWord(String line) {
        int position = 0;
        while (position < line.length() && !Character.isWhitespace(line.charAt(position))) {
            position++;
        }
        while (position > 0 && position < line.length() && Character.isWhitespace(line.charAt(position))) {
            position++;
        }
        return afterBracket(line, position);
    }

    private static int afterBracket(String line, int position) {
        return line.startsWith("[", position) ? position + 1 : position;
    }

    private void join(long number, String line) {
        if (TimeSpellings.resemblesDate(line, afterBracket(line, 0))) {
            throw new InputException(
                    number,
                    InputException.quote(line) + " seems to begin with a date, but not in "
                            + (options.timeFormat.isPresent()
                                    ? "the spelling of --time-format."
                                    : "a clear spelling. Give --time-format, such as 'yy/MM/dd HH:mm:ss'."));
        }
        if (firstLine == 0 || number - firstLine > MAX_JOINED_LINES) {
            throw new InputException(
                    number,
                    (firstLine == 0
                                    ? InputException.quote(line) + " does not begin with a time."
                                    : "no time was found in 1,000 lines.")
                            + " Say where it is with --time-regex, how it is written with --time-format, or give another --format.");
        }
        value.append("\n".repeat(Math.toIntExact(number - lastLine))).append(line);
        lastLine = number;
        joined++;
    }

    private void finishRecord(Consumer<InputRecord> records) {
        openRecord().ifPresent(records);
        value.setLength(0);
    }

    @Override
    public Optional<InputRecord> openRecord() {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        NewRecord record =
                new NewRecord(timestampMs, Optional.empty(), Optional.of(Bytes.utf8(value.toString())), List.of());
        return Optional.of(new InputRecord(firstLine, record));
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (joined > 0) {
            notes.add("lines without a time, joined to the record before: " + joined);
        }
        if (headers > 0) {
            notes.add("skipped header lines with #: " + headers);
        }
        return notes;
    }
}
