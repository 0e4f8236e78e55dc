package io.tidemark.layout;

import io.tidemark.common.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Consecutive offsets of a queue that were handed out together, and are not all finished. It is part of a
 * {@link ShareItem}.
 *
 * <p>The packed form is the deadline as a varint, and then the marks. A mark has one byte: the state in bits 4 and 5, and
 * the deliveries below. If bit 7 is set, a varint follows that says how many neighbours have this mark. So the marks
 * never need more than a byte each.
 *
 * @param deadlineMs after this time another worker may take the lease; {@link #DUE} if it may at once
 * @param marks one for each offset from {@code first} on
 */
public record Lease(long first, long deadlineMs, List<Mark> marks) {
    public static final long DUE = 0;

    /** No config lets the leases of a partition cover more offsets. */
    public static final int MAX_OFFSETS = 4_000;

    private static final List<Mark.State> STATE_BY_CODE =
            List.of(Mark.State.HELD, Mark.State.FREE, Mark.State.DEAD, Mark.State.DONE);
    private static final int STATE_SHIFT = 4;
    private static final int REPEATED = 0x80;

    public Lease {
        marks = List.copyOf(marks);
        if (first < 0 || marks.isEmpty() || marks.size() > MAX_OFFSETS) {
            throw new IllegalArgumentException("a lease cannot have " + marks.size() + " offsets from " + first);
        }
    }

    /** Returns the offset after the last one. */
    public long end() {
        return first + marks.size();
    }

    public Mark mark(long offset) {
        return marks.get(Math.toIntExact(offset - first));
    }

    /** Returns the offsets that have this state, in ascending order. */
    public List<Long> offsets(Mark.State state) {
        return LongStream.range(first, end())
                .filter(offset -> mark(offset).is(state))
                .boxed()
                .toList();
    }

    /** Returns whether a request may still work on the lease. Otherwise it only waits for its next delivery. */
    public boolean isBusy() {
        return marks.stream().anyMatch(mark -> mark.is(Mark.State.HELD) || mark.is(Mark.State.DEAD));
    }

    /** Returns all but the first offset. A claim learns that only from the reply to its write. */
    Bytes pack() {
        ByteBuffer packed = ByteBuffer.allocate(Varints.MAX_SIZE_BYTES + marks.size());
        Varints.putUnsigned(packed, deadlineMs);
        for (int from = 0; from < marks.size(); ) {
            Mark mark = marks.get(from);
            int count = 1;
            while (from + count < marks.size() && marks.get(from + count).equals(mark)) {
                count++;
            }
            int code = STATE_BY_CODE.indexOf(mark.state()) << STATE_SHIFT | mark.deliveries();
            packed.put((byte) (count == 1 ? code : code | REPEATED));
            if (count > 1) {
                Varints.putUnsigned(packed, count);
            }
            from += count;
        }
        return Bytes.copyOf(packed.flip());
    }

    /** @throws IllegalArgumentException if the bytes are no lease */
    static Lease unpack(long first, Bytes bytes) {
        ByteBuffer packed = bytes.asByteBuffer();
        try {
            long deadlineMs = Varints.getUnsigned(packed);
            List<Mark> marks = new ArrayList<>();
            while (packed.hasRemaining()) {
                int code = Byte.toUnsignedInt(packed.get());
                int count = (code & REPEATED) == 0 ? 1 : Varints.getUnsignedInt(packed);
                int state = (code & ~REPEATED) >> STATE_SHIFT;
                if (state >= STATE_BY_CODE.size() || count > MAX_OFFSETS - marks.size()) {
                    throw new IllegalArgumentException("a lease has an invalid mark");
                }
                marks.addAll(
                        Collections.nCopies(count, new Mark(STATE_BY_CODE.get(state), code & Mark.MAX_DELIVERIES)));
            }
            Lease lease = new Lease(first, deadlineMs, marks);
            // Updates compare the packed form. With any other spelling, they would fail for ever.
            if (!lease.pack().equals(bytes)) {
                throw new IllegalArgumentException("a lease is not in its shortest form");
            }
            return lease;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a lease is truncated", e);
        }
    }
}
