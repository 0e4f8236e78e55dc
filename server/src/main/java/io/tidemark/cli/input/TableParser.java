package io.tidemark.cli.input;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/** Reads a CSV or TSV file. Each row becomes a JSON object of strings, so that 00417 keeps its zeros. */
final class TableParser implements RecordParser {
    private final TableShape shape;
    private final TimeParser times;
    private final TimeAndKeyFields fields;
    private List<String> names;
    private int titleRows;
    private long emptyRows;

    TableParser(TableShape shape, List<String> columns, TimeParser times, TimeAndKeyFields fields) {
        this.shape = shape;
        this.times = times;
        this.fields = fields;
        this.names = checkedNames(columns, "--columns has");
    }

    @Override
    public void parse(FileText text, Consumer<InputRecord> records) throws IOException {
        CSVParser parser = CSVParser.parse(text, shape.syntax());
        long line = 1;
        try {
            for (CSVRecord row : parser) {
                take(line, row, records);
                line = parser.getCurrentLineNumber() + 1;
                text.beginRecord(line);
            }
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof CSVException) {
                throw new InputException(
                        line,
                        "a quote is not closed, or text follows it. Inside quotes, write a quote twice."
                                + " If quotes are ordinary text between tabs, give --format tsv.");
            }
            throw Objects.requireNonNull(e.getCause());
        }
        fields.finish();
    }

    private void take(long line, CSVRecord row, Consumer<InputRecord> records) {
        if (row.stream().allMatch(String::isBlank)) {
            emptyRows++;
        } else if (!names.isEmpty()) {
            records.accept(record(line, row));
        } else if (titleRows < shape.titleRows()) {
            titleRows++;
        } else if (row.stream().anyMatch(field -> times.looksLikeTime("time", field.strip()))) {
            throw new InputException(
                    line, "the first row has a time, so it is not a header. Name the columns with --columns.");
        } else {
            names = checkedNames(row.toList(), "line " + line + ": the header has");
        }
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
            throw new InputException(
                    line,
                    "the row has " + row.size() + " fields, but there are " + names.size()
                            + " columns. A field that contains the separator must be in quotes.");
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
        return fields.record(line, json(values), values);
    }

    private static String json(Map<String, String> values) {
        StringBuilder json = new StringBuilder("{");
        values.forEach((name, value) -> {
            JsonStringEncoder.getInstance().quoteAsString(name, json.append(json.length() == 1 ? "\"" : ",\""));
            JsonStringEncoder.getInstance().quoteAsString(value, json.append("\":\""));
            json.append('"');
        });
        return json.append('}').toString();
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(fields.notes());
        String separator = shape.syntax().getDelimiterString();
        notes.add("separator " + (separator.equals("\t") ? "tab" : InputException.quote(separator)));
        if (titleRows > 0) {
            notes.add("skipped rows above the header: " + titleRows);
        }
        if (emptyRows > 0) {
            notes.add("skipped empty rows: " + emptyRows);
        }
        return notes;
    }
}
