package io.tidemark.cli.input;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if a file cannot be loaded. The message says what is wrong, and what to do. */
public class InputException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long line;
    private @Nullable String example;
    private String advice = "";

    public InputException(String problem) {
        super(problem);
        this.line = 0;
    }

    public InputException(long line, String problem) {
        super("line " + line + ": " + problem);
        this.line = line;
    }

    /** Thrown if a file has no records, as a log that has just begun. */
    public static final class NoRecords extends InputException {
        private static final long serialVersionUID = 1L;

        NoRecords(long aborted) {
            super("the file has no records"
                    + (aborted == 0 ? "." : ", except aborted ones, which are skipped: " + aborted + "."));
        }
    }

    /** Thrown if a log has lines, but none with a time. */
    public static final class NoTime extends InputException {
        private static final long serialVersionUID = 1L;

        private final String guesses;

        NoTime(long line, String problem, String guesses) {
            super(line, problem);
            this.guesses = guesses;
        }

        @Override
        String guesses() {
            return guesses;
        }
    }

    /** Thrown if a file has bytes that its encoding does not allow, or is not text at all. */
    public static final class NotText extends InputException {
        private static final long serialVersionUID = 1L;

        NotText(long line, String problem) {
            super(line, problem);
        }
    }

    /** Thrown if a table was joined with one that has another first row. */
    public static final class OtherFile extends InputException {
        private static final long serialVersionUID = 1L;

        OtherFile(long line) {
            super(
                    line,
                    "a byte order mark shows that another file begins here."
                            + " Split the file before this line and load the first part."
                            + " Load the second part only if it has not been loaded before.");
        }
    }

    /** Thrown if some quotes of a file with tabs enclose a cell, and others are a part of the text. */
    public static final class MixedQuotes extends InputException {
        private static final long serialVersionUID = 1L;

        private final long firstLineWithQuote;

        MixedQuotes(long line, long firstLineWithQuote) {
            super(
                    line,
                    "a tab-separated cell begins with a quote, but not all quotes"
                            + (line == firstLineWithQuote ? "" : " from line " + firstLineWithQuote + " on")
                            + " are valid CSV quoting. If quotes are ordinary text, pass --format tsv."
                            + " If they enclose cells, close each quote, double the quotes inside cells, and"
                            + " pass --format csv.");
            this.firstLineWithQuote = firstLineWithQuote;
        }

        public long firstLineWithQuote() {
            return firstLineWithQuote;
        }
    }

    /** Thrown if a record has two fields that can be its time. No later line decides that. */
    public static final class TwoTimes extends InputException {
        private static final long serialVersionUID = 1L;

        TwoTimes(long line, String one, String other) {
            super(
                    line,
                    "both " + quote(one) + " and " + quote(other) + " look like a timestamp. Choose one with --time.");
        }
    }

    /** Thrown if one row, object or line cannot become a record. The rest of the file may be good. */
    public static final class BadRow extends InputException {
        private static final long serialVersionUID = 1L;

        private final String problem;
        private final boolean isLikelyAlone;

        BadRow(long line, String problem) {
            this(line, problem, true);
        }

        /** The last argument is false if the other rows most likely have the same problem. */
        BadRow(long line, String problem, boolean isLikelyAlone) {
            super(line, problem);
            this.problem = problem;
            this.isLikelyAlone = isLikelyAlone;
        }

        InputException withAdvice(String sentence) {
            return new BadRow(line(), problem + sentence, isLikelyAlone).withExample(super.example);
        }

        /** Returns the refusal of the whole file. */
        InputException refusal() {
            return new RefusedRow(line(), problem + (isLikelyAlone ? " To skip such rows, pass --skip-bad." : ""))
                    .withExample(super.example);
        }
    }

    /** Thrown if a row cannot be read, and is not left out. */
    public static final class RefusedRow extends InputException {
        private static final long serialVersionUID = 1L;

        RefusedRow(long line, String problem) {
            super(line, problem);
        }
    }

    /** Notes a text whose time another option may read. {@link InputFile#check} then adds the advice to the message. */
    InputException withExample(@Nullable String text) {
        example = text;
        return this;
    }

    Optional<String> example() {
        return Optional.ofNullable(example);
    }

    /** Returns the advice to give if no option is known to help. It is empty, or ends with a space. */
    String guesses() {
        return "";
    }

    void advise(String sentences) {
        advice = " " + sentences;
    }

    @Override
    public String getMessage() {
        return super.getMessage() + advice;
    }

    /** Returns the line of the problem, or 0 if it concerns the whole file. */
    public long line() {
        return line;
    }

    /** Returns the beginning of a text from the file, in quotes and without control characters. */
    static String quote(String text) {
        String shown = text.length() > 60 ? text.substring(0, 60) + "…" : text;
        return '"' + shown.replaceAll("[\\p{Cc}\\p{Cf}]", "?") + '"';
    }
}
