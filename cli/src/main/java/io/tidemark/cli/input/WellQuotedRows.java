package io.tidemark.cli.input;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;
import org.apache.commons.csv.CSVFormat;

/**
 * The text of a CSV file, in which each line that begins a row with wrong quotes is empty. A CSV parser cannot go on
 * after such a row, and a quote that is not closed would swallow the good rows after it.
 */
final class WellQuotedRows extends RowReader {
    private final char separator;
    private final boolean ignoresSpaces;
    private final LongConsumer emptiedLines;
    private final Deque<String> ahead = new ArrayDeque<>();
    private long lines;

    WellQuotedRows(Reader source, CSVFormat syntax, LongConsumer emptiedLines) {
        super(source);
        this.separator = syntax.getDelimiterString().charAt(0);
        this.ignoresSpaces = syntax.getIgnoreSurroundingSpaces();
        this.emptiedLines = emptiedLines;
    }

    @Override
    String nextRow() throws IOException {
        Deque<String> taken = new ArrayDeque<>();
        QuoteState state = QuoteState.FIELD_START;
        long chars = 0;
        do {
            String line = ahead.isEmpty() ? readLine() : ahead.removeFirst();
            if (line.isEmpty()) {
                break;
            }
            taken.add(line);
            chars += line.length();
            for (int i = 0; i < line.length(); i++) {
                state = state.next(line.charAt(i), separator, ignoresSpaces);
            }
        } while (state == QuoteState.QUOTED && taken.size() < MAX_ROW_LINES && chars < MAX_ROW_CHARS);
        if (state == QuoteState.QUOTED || state == QuoteState.WRONG) {
            while (taken.size() > 1) {
                ahead.addFirst(taken.removeLast());
            }
            emptiedLines.accept(++lines);
            return "\n";
        }
        lines += taken.size();
        return String.join("", taken);
    }

    /** Keeps the end of the line, so that a field has the same text as in a pass that refuses bad rows. */
    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = source.read(); next >= 0; next = source.read()) {
            line.append((char) next);
            source.mark(1);
            boolean ends = next == '\n' || (next == '\r' && source.read() != '\n');
            source.reset();
            if (ends) {
                break;
            }
        }
        return line.toString();
    }
}
