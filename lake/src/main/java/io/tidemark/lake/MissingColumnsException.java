package io.tidemark.lake;

import io.tidemark.schemas.record.Shape;

/** A record needs columns that the table lacks. Its data file ends before it, and the next one has the columns. */
final class MissingColumnsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long offset;
    private final transient Shape shape;

    MissingColumnsException(long offset, Shape shape) {
        this.offset = offset;
        this.shape = shape;
    }

    long offset() {
        return offset;
    }

    Shape shape() {
        return shape;
    }
}
