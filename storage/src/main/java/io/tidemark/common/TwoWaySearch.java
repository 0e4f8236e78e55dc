package io.tidemark.common;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.Predicate;

/**
 * Finds bytes in other bytes with the two-way algorithm of Crochemore and Perrin. Clients choose both, so the time is
 * linear for any input, and it needs no table. One instance finds one text. Thread-safe.
 */
public final class TwoWaySearch implements Predicate<Bytes> {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final int STEP = 2 * Long.BYTES;

    static {
        // If the quick compiler meets a use of the handle that has never run, it makes a slow call of it for ever.
        var _ = wordAt(new byte[Long.BYTES], 0);
    }

    private final Bytes part;
    private final int cut;
    private final boolean isPeriodic;
    private final int shift;

    public TwoWaySearch(Bytes part) {
        Suffix ascending = largestSuffix(part, 1);
        Suffix descending = largestSuffix(part, -1);
        Suffix right = ascending.start() > descending.start() ? ascending : descending;
        this.part = part;
        this.cut = right.start();
        this.isPeriodic = part.slice(0, cut).equals(part.part(right.period(), cut));
        this.shift = isPeriodic ? right.period() : Math.max(cut, part.size() - cut) + 1;
    }

    /** The largest suffix of a text: where it begins, and its period. */
    private record Suffix(int start, int period) {}

    /** Returns whether the text occurs in the data. */
    @Override
    public boolean test(Bytes data) {
        return indexIn(data) >= 0;
    }

    /** Returns where the text first occurs in the data, or -1. */
    public int indexIn(Bytes data) {
        int size = part.size();
        if (size == 0 || size > data.size()) {
            return size == 0 ? 0 : -1;
        }
        int last = data.size() - size;
        // So many bytes at the beginning of the part have matched in the attempt before.
        int known = 0;
        int at = 0;
        while (at <= last) {
            if (known == 0) {
                at = skipTo(data.sharedArray(), data.start() + at, data.start() + last) - data.start();
                if (at > last) {
                    return -1;
                }
            }
            int end = Math.max(cut, known);
            while (end < size && part.at(end) == data.at(at + end)) {
                end++;
            }
            if (end < size) {
                at += end - cut + 1;
                known = 0;
            } else if (known >= cut || part.slice(0, cut).equals(data.slice(at, cut))) {
                return at;
            } else {
                at += shift;
                known = isPeriodic ? size - shift : 0;
            }
        }
        return -1;
    }

    /**
     * Returns the first position at which both ends of the text match, or {@code last + 1}. Tries 16 positions at once.
     */
    private int skipTo(byte[] data, int from, int last) {
        int distance = part.size() - 1;
        byte begin = part.sharedArray()[part.start()];
        byte end = part.sharedArray()[part.start() + distance];
        long begins = LOW_BITS * (begin & 0xff);
        long ends = LOW_BITS * (end & 0xff);
        int at = from;
        // Each record is also searched for a backslash, and a single byte needs only half of the loads.
        if (distance == 0) {
            while (at < last - STEP
                    && (zeroBytes(wordAt(data, at) ^ begins) | zeroBytes(wordAt(data, at + Long.BYTES) ^ begins))
                            == 0) {
                at += STEP;
            }
        } else {
            // One test for both ends: in real text, the processor cannot predict a test for the first byte alone.
            for (; at < last - STEP; at += STEP) {
                int next = at + Long.BYTES;
                long first = (wordAt(data, at) ^ begins) | (wordAt(data, at + distance) ^ ends);
                long second = (wordAt(data, next) ^ begins) | (wordAt(data, next + distance) ^ ends);
                if ((zeroBytes(first) | zeroBytes(second)) != 0) {
                    break;
                }
            }
        }
        while (at <= last && (data[at] != begin || data[at + distance] != end)) {
            at++;
        }
        return at;
    }

    /** Tests eight bytes at once, which C1 does not do by itself. */
    static boolean isAscii(byte[] data, int from, int to) {
        long all = 0;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            all |= wordAt(data, at);
        }
        for (; at < to; at++) {
            all |= data[at];
        }
        return (all & HIGH_BITS) == 0;
    }

    private static long wordAt(byte[] data, int at) {
        return (long) WORDS.get(data, at);
    }

    /** Returns 0 unless the word has a zero byte. */
    private static long zeroBytes(long word) {
        return (word - LOW_BITS) & ~word & HIGH_BITS;
    }

    /** The sign is 1 for the usual order of bytes, and -1 for the reverse order. */
    private static Suffix largestSuffix(Bytes text, int sign) {
        int start = 0;
        int period = 1;
        for (int i = 1; i < text.size(); i++) {
            int order = sign * (text.at(i) - text.at(i - period));
            if (order < 0) {
                period = i - start + 1;
            } else if (order > 0) {
                start = i - (i - start) % period;
                period = 1;
                i = start;
            }
        }
        return new Suffix(start, period);
    }
}
