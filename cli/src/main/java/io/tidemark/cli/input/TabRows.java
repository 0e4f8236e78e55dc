package io.tidemark.cli.input;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The text of a file with tabs, with the quoting of CSV. Spreadsheets put some cells in quotes, while other programs
 * write quotes as ordinary text. The first line with a quote shows which kind the file is, and all later lines must
 * agree. So a file keeps its reading when it grows.
 *
 * <p>A quote is <i>stray</i> if it opens a cell in a line that is a whole row, and that cell is not valid or would
 * swallow further rows. It is ordinary text in a file that is followed or was loaded before, because one value, such as
 * a search for {@code "red shoes}, must not stop such a load.
 */
final class TabRows extends RowReader {
    /** The closing quote is missing if the cell has a tab or a line break. */
    private static final Pattern QUOTED_CELL = Pattern.compile("\"(?:[^\"]++|\"\")*+\"?");

    private final boolean ignoresSpaces;
    private final int columns;
    private final InputOptions options;
    private final TimeSpellings spellings;
    private final BadRows badRows;

    /** The lines that were read in search of a closing quote, and have turned out to be rows of their own. */
    private final Deque<String> ahead = new ArrayDeque<>();

    private long lines;
    private long firstLineWithQuote;
    private boolean hasQuotedCells;
    private boolean hasStrayQuote;

    TabRows(Reader source, TableShape shape, InputOptions options, TimeSpellings spellings, BadRows badRows) {
        super(source);
        this.ignoresSpaces = shape.syntax().getIgnoreSurroundingSpaces();
        this.columns = shape.columns();
        this.options = options;
        this.spellings = spellings;
        this.badRows = badRows;
    }

    boolean hasStrayQuote() {
        return hasStrayQuote;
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
        String line = nextLine();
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
        if (hasQuotedCells) {
            return rowWithQuotedCells(line);
        }
        if (hasQuotedCell(line)) {
            noteMix(lines);
        }
        return rowWithQuotesAsText(line);
    }

    private @Nullable String nextLine() throws IOException {
        return ahead.isEmpty() ? source.readLine() : ahead.removeFirst();
    }

    /** Once a stray quote was taken for text, it is known that the file can have any quotes. */
    private void noteMix(long line) {
        if (!options.keepsStrayQuotes && !(options.isFollowed && hasStrayQuote)) {
            badRows.doubt(new InputException.MixedQuotes(line, firstLineWithQuote));
        }
    }

    private String rowWithQuotesAsText(String line) {
        return Arrays.stream(line.split("\t", -1))
                .map(cell -> ignoresSpaces ? cell.strip() : cell)
                .map(cell -> cell.startsWith("\"") ? '"' + cell.replace("\"", "\"\"") + '"' : cell)
                .collect(Collectors.joining("\t", "", "\n"));
    }

    private String rowWithQuotedCells(String firstLine) throws IOException {
        boolean mayBeText = (options.isFollowed || options.keepsStrayQuotes) && isWholeRow(firstLine);
        List<String> row = new ArrayList<>(List.of(firstLine));
        long chars = firstLine.length();
        // The header of a joined file can follow a byte order mark.
        String unmarked = firstLine.startsWith("\uFEFF") ? firstLine.substring(1) : firstLine;
        QuoteState state = scan(QuoteState.FIELD_START, unmarked, lines);
        while (state == QuoteState.QUOTED && row.size() <= MAX_ROW_LINES && chars < MAX_ROW_CHARS) {
            String line = nextLine();
            if (line == null) {
                if (options.isFollowed && !options.hasEnded) {
                    // The next line may close the cell.
                    throw new InputException.MixedQuotes(lines, firstLineWithQuote);
                }
                break;
            }
            row.add(line);
            chars += line.length() + 1;
            if (areBothRows(firstLine, line)) {
                hasStrayQuote = true;
                if (mayBeText) {
                    break;
                }
            }
            state = scan(state, line, lines + row.size() - 1);
        }
        if (state != QuoteState.QUOTED && state != QuoteState.WRONG) {
            lines += row.size() - 1;
            return String.join("\n", row) + "\n";
        }
        if (!mayBeText) {
            throw new InputException.MixedQuotes(lines, firstLineWithQuote);
        }
        hasStrayQuote = true;
        if (lines == firstLineWithQuote) {
            hasQuotedCells = false;
        }
        row.subList(1, row.size()).reversed().forEach(ahead::addFirst);
        return rowWithQuotesAsText(firstLine);
    }

    private boolean isWholeRow(String line) {
        return line.split("\t", -1).length == columns;
    }

    /** A cell can have line breaks and tabs. But it hardly has a time exactly where the row above has one. */
    private boolean areBothRows(String first, String second) {
        if (!isWholeRow(first) || !isWholeRow(second)) {
            return false;
        }
        List<Integer> times = columnsWithTime(first);
        return times.isEmpty() || columnsWithTime(second).stream().anyMatch(times::contains);
    }

    private List<Integer> columnsWithTime(String line) {
        String[] cells = line.replace("\"", "").split("\t", -1);
        return IntStream.range(0, cells.length)
                .filter(i -> spellings.looksLikeTime("time", cells[i].strip()))
                .boxed()
                .toList();
    }

    private QuoteState scan(QuoteState before, String line, long number) {
        QuoteState state = before;
        boolean hasQuoteAsText = false;
        for (int i = 0; i < line.length(); i++) {
            hasQuoteAsText |= state == QuoteState.PLAIN && line.charAt(i) == '"';
            state = state.next(line.charAt(i), '\t', ignoresSpaces);
        }
        if (hasQuoteAsText) {
            noteMix(number);
        }
        return state;
    }
}
