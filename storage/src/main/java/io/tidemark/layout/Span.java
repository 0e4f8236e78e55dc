package io.tidemark.layout;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Consecutive batches in the object of a segment: one batch, or small batches of up to {@link #MAX_JOINED_BYTES}
 * together. A lookup by time reads one span.
 *
 * @param position where the span begins in the plain segment, in bytes
 * @param maxTimestampMs the largest timestamp in the span, also of markers
 * @param frames the frame that contains the span; empty if the segment is not compressed
 */
public record Span(
        long baseOffset, long lastOffset, int position, int sizeBytes, long maxTimestampMs, Optional<Frames> frames) {
    public static final int MAX_JOINED_BYTES = 8 << 10;

    static final int MAX_PACKED_BYTES = 5 * Varints.MAX_SIZE_BYTES;

    /** The first span of a list is stored as its differences from this one. */
    static final Span BEFORE_FIRST = new Span(0, -1, 0, 0, 0);

    /** Creates a span without frames. */
    public Span(long baseOffset, long lastOffset, int position, int sizeBytes, long maxTimestampMs) {
        this(baseOffset, lastOffset, position, sizeBytes, maxTimestampMs, Optional.empty());
    }

    /** @throws IllegalArgumentException if a part of this span lies outside the frames */
    public Span in(Frames around) {
        if (!around.contains(this)) {
            throw new IllegalArgumentException(this + " does not lie in " + around);
        }
        return new Span(baseOffset, lastOffset, position, sizeBytes, maxTimestampMs, Optional.of(around));
    }

    /** Returns the position of the first byte after this span. */
    public int end() {
        return position + sizeBytes;
    }

    /** Writes this span as its differences from the span before it. That usually takes 8 bytes. */
    void packAfter(Span before, ByteBuffer buffer) {
        Varints.putUnsigned(buffer, baseOffset - before.lastOffset - 1);
        Varints.putUnsigned(buffer, lastOffset - baseOffset);
        Varints.putUnsigned(buffer, position - before.end());
        Varints.putUnsigned(buffer, sizeBytes);
        Varints.putUnsigned(buffer, maxTimestampMs - before.maxTimestampMs);
    }

    static Span unpackAfter(Span before, ByteBuffer buffer) {
        long baseOffset = before.lastOffset + 1 + Varints.getUnsigned(buffer);
        long lastOffset = baseOffset + Varints.getUnsigned(buffer);
        int position = before.end() + Varints.getUnsignedInt(buffer);
        int sizeBytes = Varints.getUnsignedInt(buffer);
        long maxTimestampMs = before.maxTimestampMs + Varints.getUnsigned(buffer);
        if (position < 0 || sizeBytes < 1 || position + sizeBytes < 0 || lastOffset < baseOffset) {
            throw new UnreadableItemException("an index entry has an impossible span at offset " + baseOffset);
        }
        return new Span(baseOffset, lastOffset, position, sizeBytes, maxTimestampMs);
    }
}
