package io.tidemark.cli.input;

/**
 * The first lines of a file, as far as release 0.12.0 has loaded it. That release skipped some lines as bad rows that
 * are records today. Its checkpoints know the file only without them, so they must be skipped again. Used for one pass.
 */
final class Release012Lines {
    private final long lastLine;
    private boolean hasNewRecord;

    Release012Lines(InputOptions options) {
        this.lastLine = options.release012Lines;
    }

    boolean contains(long line) {
        return line <= lastLine;
    }

    /** Notes that the pass has read a later line that release 0.12.0 would have skipped. */
    void noteNewRecord() {
        hasNewRecord = true;
    }

    boolean hasNewRecord() {
        return hasNewRecord;
    }
}
