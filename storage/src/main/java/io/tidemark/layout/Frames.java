package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.FrameCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One or more consecutive zstd frames in the object of a compressed segment. A frame has whole batches of one block.
 *
 * @param position where their content begins in the plain segment, which is the Kafka log file
 * @param sizeBytes the size of their content
 * @param storedPosition where they begin in the object
 * @param storedBytes their size in the object
 */
public record Frames(int position, int sizeBytes, int storedPosition, int storedBytes) {
    /**
     * A frame ends once it has this much content. Frames are smaller than blocks, because a lookup reads a whole one.
     */
    public static final int FULL_BYTES = 64 << 10;

    /** What lies before the first frame of an object. */
    public static final Frames NONE = new Frames(0, 0, 0, 0);

    static final int MAX_PACKED_BYTES = 4 * Varints.MAX_INT_SIZE_BYTES;

    /** Returns the plain position of the first byte after these frames. */
    public int end() {
        return position + sizeBytes;
    }

    public int storedEnd() {
        return storedPosition + storedBytes;
    }

    /** Returns the frames of these sizes that follow in the object. */
    public Frames next(int nextSizeBytes, int nextStoredBytes) {
        return new Frames(end(), nextSizeBytes, storedEnd(), nextStoredBytes);
    }

    public boolean contains(Span span) {
        return position <= span.position() && span.end() <= end();
    }

    /**
     * Returns each single frame, as the headers in the stored bytes describe it.
     *
     * @throws CorruptBatchException if a header is damaged
     */
    public List<Frames> split(Bytes stored) {
        List<Frames> frames = new ArrayList<>();
        Frames frame = new Frames(position, 0, storedPosition, 0);
        while (frame.end() < end()) {
            Bytes rest = stored.part(frame.storedEnd() - storedPosition, storedBytes);
            frame = frame.next(
                    FrameCodec.plainBytesOfFirst(rest, end() - frame.end()), FrameCodec.storedBytesOfFirst(rest));
            frames.add(frame);
        }
        if (frame.storedEnd() != storedEnd()) {
            throw new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, "there are extra bytes after its zstd frames");
        }
        return frames;
    }

    /** Writes these frames as their differences from earlier ones. That usually takes 7 bytes. */
    void packAfter(Frames before, ByteBuffer buffer) {
        Varints.putUnsigned(buffer, position - before.end());
        Varints.putUnsigned(buffer, sizeBytes);
        Varints.putUnsigned(buffer, storedPosition - before.storedEnd());
        Varints.putUnsigned(buffer, storedBytes);
    }

    static Frames unpackAfter(Frames before, ByteBuffer buffer) {
        int position = before.end() + Varints.getUnsignedInt(buffer);
        int sizeBytes = Varints.getUnsignedInt(buffer);
        int storedPosition = before.storedEnd() + Varints.getUnsignedInt(buffer);
        Frames frames = new Frames(position, sizeBytes, storedPosition, Varints.getUnsignedInt(buffer));
        if (position < 0 || storedPosition < 0 || frames.end() <= position || frames.storedEnd() <= storedPosition) {
            throw new UnreadableItemException("an index entry has an impossible frame at position " + position);
        }
        return frames;
    }
}
