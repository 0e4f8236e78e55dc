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
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/** Reads a CSV or TSV file. Each row becomes a JSON object of strings, so that 00417 keeps its zeros. */
final class TableParser implements RecordParser {
    private static final String WRONG_QUOTE = "a quote is not closed, or text follows it. Inside quotes, write a quote"
            + " twice. If quotes are ordinary text between tabs, give --format tsv.";

    private static final String NO_HEADER = "the first row has a time, so it is not a header. Name the columns with"
            + " --columns, or give --format log to keep each line as it is.";

    private final TableShape shape;
    private final TimeSpellings spellings;
    private final TimeAndKeyFields fields;
    private final BadRows badRows;
    private final long loadedUnfiltered;

    /** The header and the rows above it. Each file that was joined to this one repeats them. */
    private final Set<List<String>> topRows = new HashSet<>();

    private final Set<String> topFields = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private List<String> names;
    private boolean hasRecords;
    private long goodRecords;
    private long repeatedRows;
    private int titleRows;
    private long headerLine;
    private long emptyRows;

    TableParser(
            TableShape shape, InputOptions options, TimeSpellings spellings, TimeAndKeyFields fields, BadRows badRows) {
        this.shape = shape;
        this.spellings = spellings;
        this.fields = fields;
        this.badRows = badRows;
        this.names = checkedNames(options.columns, "--columns has");
        this.loadedUnfiltered = options.loadedUnfiltered;
        noteTopRow(names);
    }

    @Override
    public void parse(FileText text, Consumer<InputRecord> records) throws IOException {
        text.limitFields(shape.syntax().getDelimiterString().charAt(0));
        Reader rows = badRows.skips() && shape.syntax().isQuoteCharacterSet()
                ? new WellQuotedRows(text, shape.syntax(), this::skipWrongQuote)
                : text;
        CSVParser parser = CSVParser.parse(rows, shape.syntax());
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
        // An empty table is no error among other files, so it must not hide a line with an unknown kind of time.
        if (!hasRecords && headerLine > 0 && names.stream().anyMatch(RecordStarts.MANY_DIGITS.asPredicate())) {
            throw new InputException(headerLine, NO_HEADER);
        }
        fields.finish();
    }

    private void skipWrongQuote(long line) {
        badRows.add(new BadRow(line, WRONG_QUOTE));
        // The parser gets an empty row in its place.
        emptyRows--;
    }

    private Optional<InputRecord> take(long line, CSVRecord row) {
        if (row.get(0).isBlank() && row.stream().allMatch(String::isBlank)) {
            emptyRows++;
        } else if (names.isEmpty()) {
            takeTitleOrHeader(line, row);
            noteTopRow(bare(row));
        } else if (!hasRecords && isHeaderBesideColumns(row)) {
            titleRows++;
            noteTopRow(row.get(0).startsWith("#") ? names : bare(row));
        } else if (goodRecords >= loadedUnfiltered && repeatsTopRow(line, row)) {
            badRows.isJoined = true;
            repeatedRows++;
            if (names.size() == 1) {
                badRows.add(new BadRow(line, "the row repeats the header. If it is a value, rename the column."));
            }
        } else {
            hasRecords = true;
            try {
                InputRecord record = record(line, row);
                goodRecords++;
                return Optional.of(record);
            } catch (BadRow e) {
                badRows.add(e);
            }
        }
        return Optional.empty();
    }

    /** Throws if the row begins another table: it has a byte order mark, or most of its fields are names of columns. */
    private boolean repeatsTopRow(long line, CSVRecord row) {
        boolean hasMark = row.get(0).startsWith("\uFEFF");
        if (!hasMark && !topFields.contains(row.get(0).strip()) && !topFields.contains(row.get(row.size() - 1))) {
            return false;
        }
        if (topRows.contains(bare(row))) {
            return true;
        }
        Stream<String> known = bare(row).stream().filter(field -> !field.isEmpty() && topFields.contains(field));
        if (hasMark || known.distinct().count() > Math.max(1, row.size() / 2)) {
            String sign = hasMark ? "a byte order mark and another first row" : "another header";
            throw new InputException(line, "another file begins here, with " + sign + ". Load the files one by one.");
        }
        return false;
    }

    /** After a byte order mark, the parser takes quotes for text. */
    private static List<String> bare(CSVRecord row) {
        return row.stream()
                .map(field -> (field.startsWith("\uFEFF") ? field.replaceAll("\uFEFF+\"?|\"$", "") : field).strip())
                .toList();
    }

    private void noteTopRow(List<String> row) {
        topRows.add(row);
        topFields.addAll(row);
    }

    private void takeTitleOrHeader(long line, CSVRecord row) {
        if (titleRows < shape.titleRows()) {
            titleRows++;
        } else if (row.stream().anyMatch(field -> spellings.looksLikeTime("time", field.strip()))) {
            throw new InputException(line, NO_HEADER);
        } else if (row.stream().anyMatch(name -> name.indexOf(FileText.UNDECODABLE) >= 0)) {
            throw new InputException(line, "the header is not in the encoding of the file. Name that with --encoding.");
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

    private InputRecord record(long line, CSVRecord row) {
        if (row.size() != names.size()) {
            throw new BadRow(
                    line,
                    "the row has " + row.size() + " fields, but there are " + names.size()
                            + " columns. A field that contains the separator must be in quotes."
                            + (row.size() == shape.columns() && row.size() > names.size()
                                    ? " If the header lacks names, give --columns with its names and then the others."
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
        StringJoiner json = new StringJoiner(",", "{", "}");
        values.forEach((name, value) -> json.add('"' + escaped(name) + "\":\"" + escaped(value) + '"'));
        return json.toString();
    }

    /** The library copies each character alone, and most texts need no change. */
    private static String escaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) == '"' || text.charAt(i) == '\\') {
                return new String(JsonStringEncoder.getInstance().quoteAsString(text));
            }
        }
        return text;
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(fields.notes());
        String separator = shape.syntax().getDelimiterString();
        notes.add("separator " + (separator.equals("\t") ? "tab" : InputException.quote(separator)));
        RecordParser.noteCount(notes, "skipped rows above the header", titleRows);
        RecordParser.noteCount(notes, "skipped rows that repeat the header", repeatedRows);
        RecordParser.noteCount(notes, "skipped empty rows", emptyRows);
        return notes;
    }
}
