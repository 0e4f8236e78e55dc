package io.tidemark.range;

import io.tidemark.record.Bytes;

/** A text to find in UTF-8, in any letter case. Letters are compared one by one, as in {@link String#equalsIgnoreCase}. */
final class CaselessText {
    /** Data is decoded in parts of about this size, so that a large record needs little memory. */
    static final int STEP_BYTES = 16_384;

    /** The two cases of a letter can differ in length, but no char of Java takes more bytes than this. */
    private static final int MAX_BYTES_PER_CHAR = 3;

    private final String folded;

    CaselessText(Bytes text) {
        this.folded = fold(text);
    }

    boolean occursIn(Bytes data) {
        int partBytes = STEP_BYTES + MAX_BYTES_PER_CHAR * folded.length();
        for (long start = 0; start <= data.size(); start += STEP_BYTES) {
            if (fold(data.part(start, partBytes)).contains(folded)) {
                return true;
            }
        }
        return false;
    }

    private static String fold(Bytes utf8) {
        StringBuilder result = new StringBuilder(utf8.size());
        utf8.utf8()
                .codePoints()
                .forEach(letter -> result.appendCodePoint(Character.toLowerCase(Character.toUpperCase(letter))));
        return result.toString();
    }
}
