package io.tidemark.cli.records;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.jspecify.annotations.Nullable;

/** Writes one cell of CSV output. The web UI's csv.js has the same rules. */
final class CsvCell {
    /** Spreadsheets evaluate a cell that begins like this as a formula, unless it is a plain number. */
    private static final Pattern FORMULA =
            Pattern.compile("(?![+-]?[.,]?\\d[\\d.,]*([eE][+-]?\\d+)?\\z)(\\s*[=+\\-@＝＋－＠]|[\\t\\r])");

    private CsvCell() {}

    /** Appends a cell. As in PostgreSQL, null is written as an empty cell, and an empty string as a pair of quotes. */
    static void append(StringBuilder row, @Nullable String text) {
        if (text == null) {
            return;
        }
        try {
            // Each cell is printed as the first of a record, because only there does Commons CSV quote an empty string
            // and omit the comma.
            CSVFormat.RFC4180.print(withoutFormula(text), row, /* newRecord= */ true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String withoutFormula(String text) {
        boolean isPlain = text.isEmpty() || Character.isLetterOrDigit(text.charAt(0));
        return !isPlain && FORMULA.matcher(text).lookingAt() ? "'" + text : text;
    }
}
