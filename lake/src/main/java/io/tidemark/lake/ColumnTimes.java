package io.tidemark.lake;

import com.ethlo.time.ITU;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the times of timestamp columns. Digits after the microseconds are cut off. */
final class ColumnTimes {
    private static final long FIRST_MS = Instant.parse("0001-01-01T00:00:00Z").toEpochMilli();
    private static final long LAST_MS =
            Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

    /** Java's formatter takes several times as long. */
    private static final Pattern TIME = Pattern.compile("\\s*+(\\d{4})[-/.](\\d\\d?+)[-/.](\\d\\d?+)"
            + "(?:[Tt ](\\d\\d?+):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,6}+)\\d*+)?+)?+(?: ?+([AaPp])[Mm])?+"
            + "(?: ?+([Zz]|UTC|GMT|[+-]\\d\\d(?::?+\\d\\d)?+))?+)?+\\s*+");

    private static final int YEAR = 1;
    private static final int MONTH = 2;
    private static final int DAY = 3;
    private static final int HOUR = 4;
    private static final int MINUTE = 5;
    private static final int SECOND = 6;
    private static final int FRACTION = 7;
    private static final int AM_OR_PM = 8;
    private static final int ZONE = 9;

    private ColumnTimes() {}

    /**
     * Returns microseconds since 1970, or empty unless the text is exactly one moment.
     *
     * @param zone for a time that names none
     */
    static Optional<Long> parse(String text, Optional<ZoneId> zone) {
        try {
            if (text.endsWith("Z")) {
                OffsetDateTime usual = ITU.parseDateTime(text);
                return micros(usual.toLocalDateTime(), usual.getOffset());
            }
        } catch (DateTimeException _) {
            // The pattern is slower, and knows more spellings.
        }
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return Optional.empty();
        }
        try {
            LocalDateTime local = LocalDateTime.of(
                    number(text, time, YEAR),
                    number(text, time, MONTH),
                    number(text, time, DAY),
                    hourOfDay(text, time),
                    number(text, time, MINUTE),
                    number(text, time, SECOND),
                    time.start(FRACTION) < 0 ? 0 : digits(time.group(FRACTION) + "00000000", 0, 9));
            Optional<ZoneOffset> offset = time.start(ZONE) < 0
                    ? zone.flatMap(id -> onlyOffset(local, id))
                    : Optional.of(offsetOf(time.group(ZONE)));
            return offset.flatMap(found -> micros(local, found));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    private static Optional<Long> micros(LocalDateTime local, ZoneOffset offset) {
        return ofMillis(local.toEpochSecond(offset) * 1000)
                .map(micros -> micros + local.get(ChronoField.MICRO_OF_SECOND));
    }

    /** As seconds, these numbers are the years 2001 to 2286. As milliseconds, they are January to April 1970. */
    static boolean mayBeSeconds(long number) {
        return number >= 1_000_000_000L && number < 10_000_000_000L;
    }

    /** Returns microseconds, or empty outside the years 1 to 9999. */
    static Optional<Long> ofMillis(long ms) {
        return ms >= FIRST_MS && ms <= LAST_MS ? Optional.of(ms * 1000) : Optional.empty();
    }

    private static int hourOfDay(String text, Matcher time) {
        int hour = number(text, time, HOUR);
        if (time.start(AM_OR_PM) < 0) {
            return hour;
        }
        boolean isPm = time.group(AM_OR_PM).equalsIgnoreCase("p");
        return ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12 + (isPm ? 12 : 0);
    }

    /** A time that the clocks skipped has no offset, and one that they repeated has two. */
    private static Optional<ZoneOffset> onlyOffset(LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        return offsets.size() == 1 ? Optional.of(offsets.get(0)) : Optional.empty();
    }

    private static ZoneOffset offsetOf(String name) {
        return Character.isLetter(name.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(name);
    }

    private static int number(String text, Matcher time, int group) {
        return time.start(group) < 0 ? 0 : digits(text, time.start(group), time.end(group));
    }

    private static int digits(String text, int from, int to) {
        return Integer.parseInt(text, from, to, 10);
    }
}
