package io.tidemark.record;

/**
 * Finds bytes in other bytes with the two-way algorithm of Crochemore and Perrin. Clients choose both, so the time is
 * linear for any input, and it needs no table.
 */
final class TwoWaySearch {
    private TwoWaySearch() {}

    /** The largest suffix of a text: where it begins, and its period. */
    private record Suffix(int start, int period) {}

    /** Returns where {@code part} first occurs in {@code data}, or -1. */
    static int indexOf(Bytes data, Bytes part) {
        int size = part.size();
        if (size == 0 || size > data.size()) {
            return size == 0 ? 0 : -1;
        }
        Suffix ascending = largestSuffix(part, 1);
        Suffix descending = largestSuffix(part, -1);
        Suffix right = ascending.start() > descending.start() ? ascending : descending;
        int cut = right.start();
        boolean isPeriodic = part.slice(0, cut).equals(part.slice(right.period(), cut));
        int shift = isPeriodic ? right.period() : Math.max(cut, size - cut) + 1;
        int last = data.size() - size;
        // So many bytes at the beginning of the part have matched in the attempt before.
        int known = 0;
        int at = 0;
        while (at <= last) {
            if (known == 0) {
                at = skipTo(data, part.at(cut), at + cut, last + cut) - cut;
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

    /** Returns the first place of a byte from {@code from} on, but at most {@code last}. */
    private static int skipTo(Bytes data, byte wanted, int from, int last) {
        int at = from;
        while (at < last && data.at(at) != wanted) {
            at++;
        }
        return at;
    }

    /** The sign is 1 for the usual order of bytes, and -1 for the reverse order. */
    private static Suffix largestSuffix(Bytes text, int sign) {
        int start = 0;
        int period = 1;
        for (int i = 1; i < text.size(); i++) {
            int order = sign * Byte.compare(text.at(i), text.at(i - period));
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
