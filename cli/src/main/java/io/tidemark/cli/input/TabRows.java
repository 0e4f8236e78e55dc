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
 * Converts the rows of a tab-separated file to CSV quoting, so that a CSV parser can read them. Spreadsheets enclose
 * some cells in quotes, while other programs write quotes as ordinary text. The first line that contains a quote
 * determines which style the file uses, and all later lines must agree. A file is therefore parsed in the same way
 * after it has grown.
 *
 * <p>A quote is <i>stray</i> if it opens a cell in a line that is already a complete row, and that cell is invalid or
 * would swallow further rows. In a file that is followed or has been loaded before, a stray quote is treated as
 * ordinary text, because a single value, such as a search for {@code "red shoes}, must not stop such a load.
 */
final class TabRows extends RowReader {
    /**
     * The closing quote is optional, because a cell that contains a tab or a line break is cut off there before it is
     * matched.
     */
    private static final Pattern QUOTED_CELL = Pattern.compile("\"(?:[^\"]++|\"\")*+\"?");

    private final boolean ignoresSpaces;
    private final int columns;
    private final InputOptions options;
    private final TimeSpellings spellings;
    private final BadRows badRows;

    /** Lines that were read ahead in search of a closing quote, but turned out to be separate rows. */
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
            reportMixedQuotes(lines);
        }
        return rowWithQuotesAsText(line);
    }

    private @Nullable String nextLine() throws IOException {
        return ahead.isEmpty() ? source.readLine() : ahead.removeFirst();
    }

    /**
     * Reports that the file mixes both styles of quoting, unless stray quotes are already accepted as text in this
     * file.
     */
    private void reportMixedQuotes(long line) {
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
        // In concatenated files, a repeated header can begin with a byte order mark.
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

    /**
     * Returns whether both lines are separate rows, rather than one row with a multi-line cell. Such a cell can contain
     * tabs too, but is unlikely to have a timestamp in the same column as the line above.
     */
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
            reportMixedQuotes(number);
        }
        return state;
    }
}
