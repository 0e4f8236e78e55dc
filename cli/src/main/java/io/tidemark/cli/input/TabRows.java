package io.tidemark.cli.input;

import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a file with tabs, with the quoting of CSV. Spreadsheets put some cells in quotes, while other programs
 * write quotes as ordinary text. The first line with a quote shows which kind the file is, and all later lines must
 * agree. So a file keeps its reading when it grows.
 */
final class TabRows extends RowReader {
    /** The closing quote is missing if the cell has a tab or a line break. */
    private static final Pattern QUOTED_CELL = Pattern.compile("\"(?:[^\"]++|\"\")*+\"?");

    private final boolean ignoresSpaces;
    private final BadRows badRows;
    private long lines;
    private long firstLineWithQuote;
    private boolean hasQuotedCells;

    TabRows(Reader source, boolean ignoresSpaces, BadRows badRows) {
        super(source);
        this.ignoresSpaces = ignoresSpaces;
        this.badRows = badRows;
    }

    boolean hasQuotedCells() {
        return hasQuotedCells;
    }

    /** Returns whether a line has the beginning of a cell in quotes. */
    private boolean hasQuotedCell(String line) {
        return Arrays.stream(line.split("\t", -1))
                .anyMatch(cell ->
                        QUOTED_CELL.matcher(ignoresSpaces ? cell.strip() : cell).matches());
    }

    @Override
    String nextRow() throws IOException {
        String line = source.readLine();
        if (line == null) {
            return "";
        }
        lines++;
        if (line.indexOf('"') < 0) {
            return line + "\n";
        }
        if (firstLineWithQuote == 0) {
            firstLineWithQuote = lines;
            hasQuotedCells = hasQuotedCell(line);
        }
        return hasQuotedCells ? rowWithQuotedCells(line) : rowWithQuotesAsText(line);
    }

    private String rowWithQuotesAsText(String line) {
        if (hasQuotedCell(line)) {
            badRows.doubt(new InputException.MixedQuotes(lines, firstLineWithQuote));
        }
        return Arrays.stream(line.split("\t", -1))
                .map(cell -> ignoresSpaces ? cell.strip() : cell)
                .map(cell -> cell.startsWith("\"") ? '"' + cell.replace("\"", "\"\"") + '"' : cell)
                .collect(Collectors.joining("\t", "", "\n"));
    }

    private String rowWithQuotedCells(String firstLine) throws IOException {
        long start = lines;
        StringBuilder row = new StringBuilder(firstLine).append('\n');
        // The header of a joined file can follow a byte order mark.
        QuoteState state =
                scan(QuoteState.FIELD_START, firstLine.startsWith("\uFEFF") ? firstLine.substring(1) : firstLine);
        while (state == QuoteState.QUOTED && lines - start < MAX_ROW_LINES && row.length() < MAX_ROW_CHARS) {
            String line = source.readLine();
            if (line == null) {
                break;
            }
            lines++;
            row.append(line).append('\n');
            state = scan(state, line);
        }
        if (state == QuoteState.QUOTED || state == QuoteState.WRONG) {
            throw new InputException.MixedQuotes(start, firstLineWithQuote);
        }
        return row.toString();
    }

    private QuoteState scan(QuoteState before, String line) {
        QuoteState state = before;
        boolean hasQuoteAsText = false;
        for (int i = 0; i < line.length(); i++) {
            hasQuoteAsText |= state == QuoteState.PLAIN && line.charAt(i) == '"';
            state = state.next(line.charAt(i), '\t', ignoresSpaces);
        }
        if (hasQuoteAsText) {
            badRows.doubt(new InputException.MixedQuotes(lines, firstLineWithQuote));
        }
        return state;
    }
}
