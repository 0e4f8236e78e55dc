package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import java.util.List;

/** A text to find in UTF-8, in any letter case. Letters are compared one by one, as in {@link String#equalsIgnoreCase}. */
public final class CaselessText {
    /** Data is decoded in parts of about this size, so that a large record needs little memory. */
    static final int STEP_BYTES = 16_384;

    /** The two cases of a letter can differ in length, but no char of Java takes more bytes than this. */
    private static final int MAX_BYTES_PER_CHAR = 3;

    private final TwoWaySearch folded;
    private final int overlap;

    public CaselessText(Bytes text) {
        this.folded = new TwoWaySearch(fold(text));
        this.overlap = MAX_BYTES_PER_CHAR * fold(text).size();
    }

    /** Takes linear time: a step is at least as long as the overlap of two parts. */
    public boolean occursIn(Bytes data) {

        int step = Math.max(STEP_BYTES, overlap);
        for (long start = 0; start <= data.size(); start += step) {
            if (folded.test(fold(data.part(start, step + overlap)))) {
                return true;
            }
        }
        return false;
    }

    /** Decodes only what lies between the first and the last byte that is not ASCII. */
    private static Bytes fold(Bytes utf8) {
        byte[] bytes = utf8.toByteArray();
        int from = bytes.length;
        int end = 0;
        for (int i = 0; i < bytes.length; i++) {
            if ((char) (bytes[i] - 'A') <= 'Z' - 'A') {
                bytes[i] = (byte) (bytes[i] - 'A' + 'a');
            } else if (bytes[i] < 0) {
                from = Math.min(from, i);
                end = i + 1;
            }
        }
        Bytes lower = Bytes.wrap(bytes);
        return end == 0
                ? lower
                : Bytes.concat(List.of(
                        lower.slice(0, from),
                        foldLetters(lower.slice(from, end - from)),
                        lower.part(end, bytes.length)));
    }

    private static Bytes foldLetters(Bytes utf8) {
        StringBuilder result = new StringBuilder(utf8.size());
        utf8.utf8()
                .codePoints()
                .forEach(letter -> result.appendCodePoint(Character.toLowerCase(Character.toUpperCase(letter))));
        return Bytes.utf8(result.toString());
    }
}
