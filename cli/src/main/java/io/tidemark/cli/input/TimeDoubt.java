package io.tidemark.cli.input;

/** Thrown if a time can mean several moments. An option must decide, so --skip-bad does not skip its row. */
final class TimeDoubt extends InputException {
    private static final long serialVersionUID = 1L;

    static final String CLOCK_CHANGE = " The clocks changed at that time, so add a UTC offset, such as +01:00.";
    static final String ABBREVIATION =
            " An abbreviation can mean several time zones, so use an offset or a name, such as"
                    + " +02:00 or Europe/Berlin.";

    /** What to do if the time was typed on the command line. */
    final String hint;

    /** The advice continues the sentence "The time … ". */
    TimeDoubt(long line, String time, String hint, String advice) {
        super(line, "the timestamp " + quote(time) + " " + advice);
        this.hint = hint;
    }

    TimeDoubt(long line, String time, String advice) {
        this(line, time, "", advice);
    }
}
