package io.tidemark.range;

import java.util.Optional;
import java.util.stream.Stream;

/** The records that a search has left out only because its filter could not read or compare a value. */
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

        /** What a filter expects if no format fits a text that may have the field. */
        public static final String FIELDS = "fields";

        public static final int MAX_CHARS = 60;

        public Example {
            field = cut(field);
            value = cut(value);
            expected = cut(expected);
        }

        public boolean needsDecimalMark() {
            return expected.equals(DECIMAL_MARK);
        }

        public boolean isUnparsed() {
            return expected.equals(FIELDS);
        }

        /** Returns the later example if it asks more of the user, and otherwise this one. */
        public Example or(Example later) {
            return later.urgency() > urgency() ? later : this;
        }

        private int urgency() {
            return switch (expected) {
                case DECIMAL_MARK -> 2;
                case FIELDS -> 1;
                default -> 0;
            };
        }

        private static String cut(String text) {
            return text.length() <= MAX_CHARS ? text : text.substring(0, text.offsetByCodePoints(MAX_CHARS, -1)) + "…";
        }
    }

    /** Returns the sum, with the first of the most urgent examples. */
    public Uncompared plus(Uncompared later) {
        return new Uncompared(
                count + later.count,
                Stream.concat(example.stream(), later.example.stream()).reduce(Example::or));
    }
}
