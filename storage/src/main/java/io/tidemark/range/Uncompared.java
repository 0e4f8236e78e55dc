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
        static final int MAX_CHARS = 60;

        public Example {
            field = cut(field);
            value = cut(value);
            expected = cut(expected);
        }

        private static String cut(String text) {
            return text.length() <= MAX_CHARS ? text : text.substring(0, text.offsetByCodePoints(MAX_CHARS, -1)) + "…";
        }
    }

    /** Returns the sum, with the first example. */
    public Uncompared plus(Uncompared later) {
        return new Uncompared(count + later.count, example.isPresent() ? example : later.example);
    }
}
