package io.tidemark.queue;

/** The offsets from {@code from} up to, but without, {@code to}. */
record OffsetRange(long from, long to) {
    static final OffsetRange NONE = new OffsetRange(0, 0);

    /** Returns the first offset from this one on that is outside the range. */
    long skip(long offset) {
        return from <= offset && offset < to ? to : offset;
    }
}
