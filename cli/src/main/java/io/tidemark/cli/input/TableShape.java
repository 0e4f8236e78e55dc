package io.tidemark.cli.input;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * How the first rows of a CSV or TSV file look.
 *
 * @param columns the number of fields that most rows have
 * @param rows how many of the first rows have that number
 * @param titleRows the rows above the header, without the empty ones
 * @param isRegular whether the header, and most rows after it, have the usual number of fields
 */
record TableShape(CSVFormat syntax, int columns, long rows, int titleRows, boolean isRegular) {
    private static final int SAMPLE_ROWS = 200;

    static TableShape of(String beginning, InputFormat format) {
        CSVFormat.Builder syntax = CSVFormat.RFC4180.builder();
        Stream<CSVFormat> candidates = format == InputFormat.TSV
                ? Stream.of(syntax.setDelimiter('\t').setQuote(null).get())
                : Stream.of('\t', ';', '|', ',')
                        .map(separator -> syntax.setDelimiter(separator).get());
        // Of equal candidates the first wins, because commas are the most common in ordinary text.
        return candidates
                .map(candidate -> of(beginning, withSpaces(beginning, candidate)))
                .max(Comparator.comparing((TableShape shape) -> shape.columns > 1)
                        .thenComparingLong(TableShape::rows)
                        .thenComparingInt(TableShape::columns))
                .orElseThrow();
    }

    /** Returns the shape of a file with tabs that may have cells in quotes, as {@link TabRows} reads it. */
    static TableShape ofTabs(String beginning) {
        TableShape plain = of(beginning, InputFormat.TSV);
        CSVFormat syntax = plain.syntax.builder().setQuote('"').get();
        TableShape quoted = of(beginning, syntax);
        boolean fitsQuotes = quoted.columns > 1 && (quoted.rows >= plain.rows || plain.columns <= 1);
        return fitsQuotes
                ? quoted
                : new TableShape(syntax, plain.columns, plain.rows, plain.titleRows, plain.isRegular);
    }

    /** If a space follows each separator of the header, such spaces are not part of the values. */
    private static CSVFormat withSpaces(String beginning, CSVFormat syntax) {
        String separator = syntax.getDelimiterString();
        boolean hasSpaces = beginning
                .lines()
                .filter(line -> line.contains(separator))
                .limit(1)
                .allMatch(line -> line.contains(separator + " ")
                        && !line.replace(separator + " ", "").contains(separator));
        return syntax.builder().setIgnoreSurroundingSpaces(hasSpaces).get();
    }

    private static TableShape of(String beginning, CSVFormat syntax) {
        List<CSVRecord> rows = firstRows(beginning, syntax);
        Map.Entry<Integer, Long> usual =
                rows.stream().collect(Collectors.groupingBy(CSVRecord::size, Collectors.counting())).entrySet().stream()
                        .max(Map.Entry.<Integer, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                        .orElse(Map.entry(1, 0L));
        // A spreadsheet fills the row of a title with empty fields. A header has a name for almost every column.
        long fullest = rows.stream()
                .filter(row -> row.size() == usual.getKey())
                .mapToLong(TableShape::filled)
                .max()
                .orElse(0);
        long needed = Math.max(Math.min(2, fullest), fullest - 1);
        int titleRows =
                (int) rows.stream().takeWhile(row -> filled(row) < needed).count();
        boolean isRegular = titleRows < rows.size()
                && rows.get(titleRows).size() == usual.getKey()
                && usual.getValue() * 3 >= (rows.size() - titleRows) * 2L;
        return new TableShape(syntax, usual.getKey(), usual.getValue(), titleRows, isRegular);
    }

    private static List<CSVRecord> firstRows(String beginning, CSVFormat syntax) {
        List<CSVRecord> rows = new ArrayList<>();
        try (CSVParser parser = CSVParser.parse(beginning, syntax)) {
            parser.stream().filter(row -> filled(row) > 0).limit(SAMPLE_ROWS).forEachOrdered(rows::add);
        } catch (IOException | UncheckedIOException _) {
            // The separator is wrong, or the sample ends inside quotes. The rows before still count.
            return rows;
        }
        return rows;
    }

    static long filled(CSVRecord row) {
        return row.stream().filter(field -> !field.isBlank()).count();
    }
}
