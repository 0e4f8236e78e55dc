package io.tidemark.lake;

import java.util.function.UnaryOperator;

/** A record needs columns that the table lacks. Its data file ends before it, and the next one has the columns. */
final class MissingColumnsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long offset;
    private final transient UnaryOperator<TableLayout> extension;

    MissingColumnsException(long offset, UnaryOperator<TableLayout> extension) {
        this.offset = offset;
        this.extension = extension;
    }

    long offset() {
        return offset;
    }

    UnaryOperator<TableLayout> extension() {
        return extension;
    }
}
