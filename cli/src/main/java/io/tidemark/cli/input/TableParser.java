package io.tidemark.cli.input;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.tidemark.cli.input.InputException.BadRow;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/** Reads a CSV or TSV file. Each row becomes a JSON object of strings, so that 00417 keeps its zeros. */
final class TableParser implements RecordParser {
    private static final String WRONG_QUOTE =
            "a quote is not closed, or is followed by more text." + " Inside a quoted cell, each quote must be doubled."
                    + " If the file is tab-separated and quotes are ordinary text, pass --format tsv.";

    private static final String NO_HEADER = "the first row has a timestamp, so it is not a header."
            + " Name the columns with --columns, or pass --format log to store each line unchanged.";

    private final InputOptions options;
    private final TableShape shape;
    private final TimeSpellings spellings;
    private final TimeAndKeyFields fields;
    private final BadRows badRows;
    private final long loadedUnfiltered;
    private final boolean detectsQuoting;
    private final boolean hasTimes;

    /** The header and the rows above it. Each file that was joined to this one repeats them. */
    private final Set<List<String>> topRows = new HashSet<>();

    private @Nullable TabRows tabRows;
    private List<String> names;
    private boolean hasRecords;
    private long goodRecords;
    private long repeatedRows;
    private int titleRows;
    private long headerLine;
    private long emptyRows;

    TableParser(
            String beginning,
            InputFormat format,
            InputOptions options,
            TimeSpellings spellings,
            TimeAndKeyFields fields,
            BadRows badRows) {
        this.detectsQuoting = format == InputFormat.TSV && options.format.isEmpty();
        this.shape = detectsQuoting ? TableShape.ofTabs(beginning) : TableShape.of(beginning, format);
        this.options = options;
        this.spellings = spellings;
        this.fields = fields;
        this.badRows = badRows;
        this.names = checkedNames(options.columns, "--columns has");
        this.loadedUnfiltered = options.loadedUnfiltered;
        this.hasTimes = !options.asksForNow();
        topRows.add(names);
    }

    @Override
    public void parse(FileText text, Consumer<InputRecord> records) throws IOException {
        text.limitFields(shape.syntax().getDelimiterString().charAt(0));
        CSVParser parser = CSVParser.parse(rows(text), shape.syntax());
        long line = 1;
        try {
            for (CSVRecord row : parser) {
                take(line, row).ifPresent(records);
                line = parser.getCurrentLineNumber() + 1;
                text.beginRecord(line);
            }
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof CSVException) {
                throw new BadRow(line, WRONG_QUOTE).refusal();
            }
            throw Objects.requireNonNull(e.getCause());
        }
        if (headerLine > 0) {
            names.stream().filter(RecordStarts.MANY_DIGITS.asPredicate()).forEach(this::requireNoTime);
        }
        fields.finish();
    }

    private Reader rows(FileText text) {
        if (detectsQuoting) {
            tabRows = new TabRows(text, shape, options, spellings, badRows);
            return tabRows;
        }
        if (badRows.skips() && shape.syntax().isQuoteCharacterSet()) {
            return new WellQuotedRows(text, shape.syntax(), this::skipWrongQuote);
        }
        return text;
    }

    /** Throws if this name may be a time in an unknown spelling. The header would then be a record that gets lost. */
    private void requireNoTime(String name) {
        // An empty table is no error among other files, so it must not hide such a line.
        if (!hasRecords) {
            throw new InputException(headerLine, NO_HEADER);
        }
        // If the title is as long as the table, both can be lines of a log.
        Optional<String> timeField = fields.foundField();
        if (timeField.isPresent() && (timeField.get().equals(name) || goodRecords <= titleRows)) {
            throw new InputException(
                    headerLine,
                    InputException.quote(name)
                            + " may be a timestamp, so this row may be a record rather than the header."
                            + " Name the columns with --columns, or pass --format log to store each line"
                            + " unchanged. If it is the header, pass --time " + InputException.quote(timeField.get())
                            + ".");
        }
    }

    private void skipWrongQuote(long line) {
        badRows.add(new BadRow(line, WRONG_QUOTE));
        // The parser gets an empty row in its place.
        emptyRows--;
    }

    boolean hasQuotedCellsBetweenTabs() {
        return tabRows != null && tabRows.hasQuotedCells();
    }

    boolean hasStrayQuote() {
        return tabRows != null && tabRows.hasStrayQuote();
    }

    private Optional<InputRecord> take(long line, CSVRecord row) {
        if (row.get(0).isBlank() && row.stream().allMatch(String::isBlank)) {
            emptyRows++;
        } else if (names.isEmpty()) {
            takeTitleOrHeader(line, row);
            topRows.add(bare(row));
        } else if (!hasRecords && isHeaderBesideColumns(row)) {
            titleRows++;
            topRows.add(row.get(0).startsWith("#") ? names : bare(row));
        } else if (goodRecords >= loadedUnfiltered && repeatsTopRow(row)) {
            badRows.isJoined = true;
            repeatedRows++;
        } else if (goodRecords >= loadedUnfiltered && row.get(0).startsWith("\uFEFF")) {
            return Optional.of(recordAfterMark(line, row));
        } else {
            hasRecords = true;
            try {
                InputRecord record = record(line, row.toList());
                goodRecords++;
                return Optional.of(record);
            } catch (BadRow e) {
                badRows.add(e);
            }
        }
        return Optional.empty();
    }

    /** The name of an only column can be its value, unless it follows a byte order mark. */
    private boolean repeatsTopRow(CSVRecord row) {
        String first = row.get(0).strip();
        if (!row.get(0).startsWith("\uFEFF")) {
            return names.size() > 1 && topRows.stream().anyMatch(top -> top.contains(first) && top.equals(bare(row)));
        }
        String text = String.join("\0", bare(row));
        return topRows.stream().anyMatch(top -> String.join("\0", top).equalsIgnoreCase(text));
    }

    /**
     * A byte order mark shows that another file begins, or that a program has appended rows. Only a time in the right
     * column shows that the row belongs to this table.
     */
    private InputRecord recordAfterMark(long line, CSVRecord row) {
        List<String> cells = new ArrayList<>(row.toList());
        String first = cells.getFirst().replaceFirst("\uFEFF+", "");
        boolean isQuoted = first.length() > 1 && first.startsWith("\"") && first.endsWith("\"");
        if (!hasTimes || (first.startsWith("\"") && !isQuoted)) {
            throw new InputException.OtherFile(line);
        }
        cells.set(0, isQuoted ? first.substring(1, first.length() - 1).replace("\"\"", "\"") : first);
        try {
            InputRecord record = record(line, cells);
            badRows.isJoined = true;
            hasRecords = true;
            goodRecords++;
            return record;
        } catch (BadRow | InputException.TwoTimes _) {
            throw new InputException.OtherFile(line);
        }
    }

    /** After a byte order mark, the parser takes quotes for text. */
    private static List<String> bare(CSVRecord row) {
        return row.stream()
                .map(field -> (field.startsWith("\uFEFF") ? field.replaceAll("\uFEFF+\"?|\"$", "") : field).strip())
                .toList();
    }

    private void takeTitleOrHeader(long line, CSVRecord row) {
        if (titleRows < shape.titleRows()) {
            titleRows++;
        } else if (row.stream().anyMatch(field -> spellings.looksLikeTime("time", field.strip()))) {
            throw new InputException(line, NO_HEADER);
        } else if (row.stream().anyMatch(name -> name.indexOf(FileText.UNDECODABLE) >= 0)) {
            throw new InputException(
                    line, "the header is not valid in the file's encoding. Specify the encoding with --encoding.");
        } else {
            names = checkedNames(row.toList(), "line " + line + ": the header has");
            headerLine = line;
        }
    }

    /** A file can have a comment, or a header that lacks the names of its last columns. */
    private boolean isHeaderBesideColumns(CSVRecord row) {
        return row.size() < names.size()
                && (row.get(0).startsWith("#") || row.toList().equals(names.subList(0, row.size())));
    }

    private static List<String> checkedNames(List<String> header, String where) {
        List<String> names = header.stream().map(String::strip).toList();
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!name.isEmpty() && !seen.add(name.toLowerCase(Locale.ROOT))) {
                throw new InputException(
                        where + " the name " + InputException.quote(name) + " twice. Rename one column.");
            }
        }
        return names;
    }

    private InputRecord record(long line, List<String> row) {
        if (row.size() < names.size() && shape.syntax().getDelimiterString().equals("\t")) {
            // The row above may be the beginning of this one. So the message must not advise --skip-bad.
            throw new BadRow(
                    line,
                    "the row has " + row.size() + " fields, but there are " + names.size()
                            + " columns. A cell with a line break must be in quotes, and --format tsv does"
                            + " not support quoting. Correct or remove the row.",
                    false);
        }
        if (row.size() != names.size()) {
            throw new BadRow(
                    line,
                    "the row has " + row.size() + " fields, but there are " + names.size()
                            + " columns. A field that contains the delimiter must be in quotes."
                            + (row.size() == shape.columns() && row.size() > names.size()
                                    ? " If the header is incomplete, pass --columns with the"
                                            + " header's names followed by the missing ones."
                                    : ""));
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            // Spreadsheets add empty columns without a name.
            if (!names.get(i).isEmpty() || !row.get(i).isBlank()) {
                values.put(
                        names.get(i).isEmpty() ? "column " + (i + 1) : names.get(i),
                        row.get(i).replace("\r\n", "\n"));
            }
        }
        String json = json(values);
        badRows.requireText(line, json);
        return fields.record(line, json, values);
    }

    private static String json(Map<String, String> values) {
        StringBuilder json = new StringBuilder(256).append('{');
        values.forEach((name, value) -> json.append(json.length() > 1 ? ",\"" : "\"")
                .append(escaped(name))
                .append("\":\"")
                .append(escaped(value))
                .append('"'));
        return json.append('}').toString();
    }

    /** The library copies each character alone, and most texts need no change. */
    private static String escaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each == '"' || each == '\\') {
                return new String(JsonStringEncoder.getInstance().quoteAsString(text));
            }
        }
        return text;
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(fields.notes());
        String separator = shape.syntax().getDelimiterString();
        notes.add("delimiter: " + (separator.equals("\t") ? "tab" : InputException.quote(separator)));
        if (hasQuotedCellsBetweenTabs()) {
            notes.add("quotes around cells are removed");
        }
        RecordParser.noteCount(notes, "skipped rows above the header", titleRows);
        RecordParser.noteCount(notes, "skipped rows that repeat the header", repeatedRows);
        RecordParser.noteCount(notes, "skipped empty rows", emptyRows);
        return notes;
    }
}
