package io.tidemark.range;

import io.tidemark.record.Bytes;

/** A text to find in UTF-8, in any letter case. Letters are compared one by one, as in {@link String#equalsIgnoreCase}. */
public final class CaselessText {
    /** Data is decoded in parts of about this size, so that a large record needs little memory. */
    static final int STEP_BYTES = 16_384;

    /** The two cases of a letter can differ in length, but no char of Java takes more bytes than this. */
    private static final int MAX_BYTES_PER_CHAR = 3;

    private final Bytes folded;

    public CaselessText(Bytes text) {
        this.folded = fold(text);
    }

    /** Takes linear time: a step is at least as long as the overlap of two parts. */
    public boolean occursIn(Bytes data) {
        int overlap = MAX_BYTES_PER_CHAR * folded.size();
        int step = Math.max(STEP_BYTES, overlap);
        for (long start = 0; start <= data.size(); start += step) {
            if (fold(data.part(start, step + overlap)).contains(folded)) {
                return true;
            }
        }
        return false;
    }

    private static Bytes fold(Bytes utf8) {
        StringBuilder result = new StringBuilder(utf8.size());
        utf8.utf8()
                .codePoints()
                .forEach(letter -> result.appendCodePoint(Character.toLowerCase(Character.toUpperCase(letter))));
        return Bytes.utf8(result.toString());
    }
}
