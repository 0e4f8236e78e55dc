package io.tidemark.range;

import java.util.Optional;

/** The records that a search has left out only because its filter could not compare one of their values. */
public record Uncompared(long count, Optional<Example> example) {
    public static final Uncompared NONE = new Uncompared(0, Optional.empty());

    /**
     * One such value. Long texts are cut, because the token of a histogram holds them.
     *
     * @param expected what the filter needs, such as "number"
     */
    public record Example(String field, String value, String expected) {
        /** What a filter expects if the decimal mark would decide, and the reader has named none. */
        public static final String DECIMAL_MARK = "decimal mark";

        static final int MAX_CHARS = 60;

        public Example {
            field = cut(field);
            value = cut(value);
            expected = cut(expected);
        }

        public boolean needsDecimalMark() {
            return expected.equals(DECIMAL_MARK);
        }

        private static String cut(String text) {
            return text.length() <= MAX_CHARS ? text : text.substring(0, text.offsetByCodePoints(MAX_CHARS, -1)) + "…";
        }
    }

    public boolean needsDecimalMark() {
        return example.filter(Example::needsDecimalMark).isPresent();
    }

    /** Returns the sum, with the first example that needs a decimal mark, or else the first of all. */
    public Uncompared plus(Uncompared later) {
        boolean isKept = needsDecimalMark() || (example.isPresent() && !later.needsDecimalMark());
        return new Uncompared(count + later.count, isKept ? example : later.example);
    }
}
