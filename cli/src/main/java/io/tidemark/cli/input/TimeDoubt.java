package io.tidemark.cli.input;

/** Thrown if a time can mean several moments. An option must decide, so --skip-bad does not skip its row. */
final class TimeDoubt extends InputException {
    private static final long serialVersionUID = 1L;

    enum Cause {
        CLOCK_CHANGE,
        ABBREVIATION,
        OTHER
    }

    private final Cause kind;

    /** The advice continues the sentence "The time … ". */
    TimeDoubt(long line, String time, Cause kind, String advice) {
        super(line, "the time " + quote(time) + " " + advice);
        this.kind = kind;
    }

    TimeDoubt(long line, String time, String advice) {
        this(line, time, Cause.OTHER, advice);
    }

    Cause kind() {
        return kind;
    }
}
