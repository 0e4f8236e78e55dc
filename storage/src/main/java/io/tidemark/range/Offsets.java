package io.tidemark.range;

import io.tidemark.partition.BatchByteRange;

/**
 * The offsets from {@code from} up to, but not including, {@code end}, and the direction in which they are read. A read
 * backwards lowers {@code end}, and any other raises {@code from}.
 */
record Offsets(long from, long end, boolean isBackward) {
    static Offsets forward(long from, long end) {
        return new Offsets(from, end, /* isBackward= */ false);
    }

    boolean isEmpty() {
        return from >= end;
    }

    boolean contains(long offset) {
        return overlaps(offset, offset);
    }

    boolean overlaps(long first, long last) {
        return Math.max(first, from) <= Math.min(last, end - 1);
    }

    long count() {
        return end - from;
    }

    /** Returns how many records of the range can have one of these offsets. */
    long recordsOf(BatchByteRange range) {
        return Math.min(
                range.maxRecordCount(),
                within(range.baseOffset(), range.lastOffset() + 1).count());
    }

    /** Returns the offset that is read next. */
    long next() {
        return isBackward ? end - 1 : from;
    }

    /** Returns what is left when the read has come to this offset, but has not yet passed it. */
    Offsets startingAt(long offset) {
        return isBackward ? within(from, offset + 1) : within(offset, end);
    }

    /** Returns what is left when the read goes back to an offset that it has passed. */
    Offsets backTo(long offset) {
        return isBackward ? new Offsets(from, offset + 1, true) : forward(offset, end);
    }

    /** Returns what is left when the read has passed the offsets from {@code first} to {@code last}. */
    Offsets after(long first, long last) {
        return startingAt(isBackward ? first - 1 : last + 1);
    }

    /** Returns what the read has passed when it has come to the rest. */
    Offsets before(Offsets rest) {
        return isBackward ? within(rest.end, end) : within(from, rest.from);
    }

    Offsets within(Offsets other) {
        return within(other.from, other.end);
    }

    /** Returns the part that lies between these bounds. */
    Offsets within(long otherFrom, long otherEnd) {
        long first = Math.min(Math.max(from, otherFrom), end);
        return new Offsets(first, Math.max(first, Math.min(end, otherEnd)), isBackward);
    }
}
