package io.tidemark.cli.input;

/**
 * The leading lines of a file that release 0.12.0 has already loaded. That release skipped some lines as bad rows that
 * are now valid records. The hashes in its checkpoints do not include those lines, so they must be skipped again for
 * the file to be recognized. An instance is used for one pass.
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

    /** Records that a line after the loaded ones has become a record, although release 0.12.0 would have skipped it. */
    void noteNewRecord() {
        hasNewRecord = true;
    }

    boolean hasNewRecord() {
        return hasNewRecord;
    }
}
