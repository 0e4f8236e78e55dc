package io.tidemark.cli.input;

import java.time.LocalTime;
import java.util.Optional;

/** A time as a file writes it. Its year, zone or unit can still depend on the options and on the lines before it. */
sealed interface WrittenTime {
    String text();

    Form form();

    default boolean hasTimeOfDay() {
        return true;
    }

    /** Returns whether it has a year and a time of day, and the order of its day and month is clear. */
    default boolean isComplete() {
        return true;
    }

    /** The ways to write a date. */
    enum Form {
        YEAR_FIRST,
        DAY_AND_MONTH_NAME,
        MONTH_NAME_AND_DAY,

        /** Two numbers and a year. The day is the first number, and the month the second. */
        UNKNOWN_ORDER,

        /** A level, month and day, such as I0309. */
        GLOG,

        /** Only a time of day. The date comes from --date. */
        NO_DATE,

        /** The spelling of --time-format. */
        PATTERN,
        NUMBER
    }

    /**
     * A date, perhaps with a time of day and a zone.
     *
     * @param year {@link #NO_YEAR} if it is not written
     */
    record Calendar(
            String text, Form form, int year, int month, int day, Optional<LocalTime> timeOfDay, Optional<Zone> zone)
            implements WrittenTime {
        static final int NO_YEAR = -1;

        @Override
        public boolean hasTimeOfDay() {
            return timeOfDay.isPresent();
        }

        @Override
        public boolean isComplete() {
            return hasTimeOfDay() && year != NO_YEAR && form != Form.NO_DATE && form != Form.UNKNOWN_ORDER;
        }

        Calendar with(String newText, Optional<Zone> newZone) {
            return new Calendar(newText, form, year, month, day, timeOfDay, newZone);
        }
    }

    /** Seconds since 1970, or a finer unit. */
    record Count(String text) implements WrittenTime {
        @Override
        public Form form() {
            return Form.NUMBER;
        }
    }

    /**
     * Text in the place of a time that is none.
     *
     * @param reason continues the sentence "The time … "
     * @param needsFormat whether a --time-format is the remedy
     */
    record Invalid(String text, Form form, String reason, boolean needsFormat) implements WrittenTime {
        Invalid(String text, Form form, String reason) {
            this(text, form, reason, false);
        }
    }

    /**
     * An offset, a region or an abbreviation.
     *
     * @param length the characters that it takes after the time, with spaces and brackets
     * @param isCertain false if it stands apart from the time, so that it could be other text
     */
    record Zone(String name, int length, boolean isCertain) {}
}
