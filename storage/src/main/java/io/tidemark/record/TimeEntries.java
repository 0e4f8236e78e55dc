package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Entries of the in-memory time index, for a range of consecutive records. Not thread-safe.
 *
 * <p>A record gets an entry only if its timestamp is above all earlier ones. No other record can be
 * the result of a lookup by timestamp. Each entry is packed as two varints: the differences in timestamp and offset
 * from the previous entry.
 */
public final class TimeEntries {
    /** No record before this range has a higher timestamp than this. */
    public final long aboveMs;

    private byte[] packed = new byte[16];
    private int sizeBytes;
    private long lastMs;
    private long lastOffset;

    public TimeEntries(long aboveMs) {
        this.aboveMs = aboveMs;
        this.lastMs = aboveMs;
    }

    /** Adds an entry for the next record, if its timestamp is above all earlier ones. */
    public void add(long offset, long timestampMs) {
        if (timestampMs <= lastMs) {
            return;
        }
        int end = sizeBytes
                + ByteUtils.sizeOfVarlong(timestampMs - lastMs)
                + ByteUtils.sizeOfVarlong(offset - lastOffset);
        if (end > packed.length) {
            packed = Arrays.copyOf(packed, Math.max(end, 2 * packed.length));
        }
        ByteBuffer out = ByteBuffer.wrap(packed).position(sizeBytes);
        ByteUtils.writeVarlong(timestampMs - lastMs, out);
        ByteUtils.writeVarlong(offset - lastOffset, out);
        sizeBytes = end;
        lastMs = timestampMs;
        lastOffset = offset;
    }

    /** Tests the entries in offset order, and returns the first one that passes. */
    public Optional<OffsetAndTimestamp> first(Predicate<OffsetAndTimestamp> test) {
        ByteBuffer in = ByteBuffer.wrap(packed, 0, sizeBytes);
        for (long timestampMs = aboveMs, offset = 0; in.hasRemaining(); ) {
            timestampMs += ByteUtils.readVarlong(in);
            offset += ByteUtils.readVarlong(in);
            if (test.test(new OffsetAndTimestamp(offset, timestampMs))) {
                return Optional.of(new OffsetAndTimestamp(offset, timestampMs));
            }
        }
        return Optional.empty();
    }

    public OffsetAndTimestamp last() {
        return new OffsetAndTimestamp(lastOffset, lastMs);
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns the estimated heap size, including the overhead of the Java objects. */
    public int heapBytes() {
        return 96 + packed.length;
    }

    public void encode(ByteBuffer out) {
        out.putLong(aboveMs)
                .putLong(lastMs)
                .putLong(lastOffset)
                .putInt(sizeBytes)
                .put(packed, 0, sizeBytes);
    }

    public static TimeEntries decode(ByteBuffer in) {
        TimeEntries entries = new TimeEntries(in.getLong());
        entries.lastMs = in.getLong();
        entries.lastOffset = in.getLong();
        entries.sizeBytes = in.getInt();
        entries.packed = new byte[entries.sizeBytes];
        in.get(entries.packed);
        return entries;
    }
}
