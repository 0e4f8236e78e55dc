package io.tidemark.cli.input;

import java.io.BufferedReader;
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
final class WellQuotedRows extends Reader {
    /** A field with more lines or characters is taken for a quote that is not closed. */
    private static final int MAX_ROW_LINES = 10_000;

    private static final int MAX_ROW_CHARS = 4_400_000;

    private enum State {
        FIELD_START,
        PLAIN,
        QUOTED,
        AFTER_QUOTE,
        AFTER_FIELD,
        WRONG
    }

    private final BufferedReader source;
    private final char separator;
    private final boolean ignoresSpaces;
    private final LongConsumer emptiedLines;
    private final Deque<String> ahead = new ArrayDeque<>();
    private long lines;
    private String row = "";
    private int position;

    WellQuotedRows(Reader source, CSVFormat syntax, LongConsumer emptiedLines) {
        this.source = new BufferedReader(source);
        this.separator = syntax.getDelimiterString().charAt(0);
        this.ignoresSpaces = syntax.getIgnoreSurroundingSpaces();
        this.emptiedLines = emptiedLines;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (position == row.length()) {
            row = nextRow();
            position = 0;
        }
        int count = Math.min(length, row.length() - position);
        row.getChars(position, position + count, target, offset);
        position += count;
        return row.isEmpty() ? -1 : count;
    }

    /** Returns the row with its line end, or nothing at the end of the file. */
    private String nextRow() throws IOException {
        Deque<String> taken = new ArrayDeque<>();
        State state = State.FIELD_START;
        long chars = 0;
        do {
            String line = ahead.isEmpty() ? readLine() : ahead.removeFirst();
            if (line.isEmpty()) {
                break;
            }
            taken.add(line);
            chars += line.length();
            for (int i = 0; i < line.length(); i++) {
                state = next(state, line.charAt(i));
            }
        } while (state == State.QUOTED && taken.size() < MAX_ROW_LINES && chars < MAX_ROW_CHARS);
        if (state == State.QUOTED || state == State.WRONG) {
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

    private State next(State state, char character) {
        if (character == separator && state != State.QUOTED && state != State.WRONG) {
            return State.FIELD_START;
        }
        boolean isSpace = Character.isWhitespace(character);
        return switch (state) {
            case FIELD_START -> character == '"' ? State.QUOTED : isSpace && ignoresSpaces ? state : State.PLAIN;
            case QUOTED -> character == '"' ? State.AFTER_QUOTE : state;
            case AFTER_QUOTE -> character == '"' ? State.QUOTED : isSpace ? State.AFTER_FIELD : State.WRONG;
            case AFTER_FIELD -> isSpace ? state : State.WRONG;
            case PLAIN, WRONG -> state;
        };
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
