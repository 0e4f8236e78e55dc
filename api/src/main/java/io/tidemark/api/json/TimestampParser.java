package io.tidemark.api.json;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.NumberParser;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.layout.Subscription.Settings;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses timestamps in requests: epoch milliseconds, dates, and times with a UTC offset. No time is before 1970. */
public final class TimestampParser {
    public static final String EXPECTED =
            "use epoch milliseconds (0 or more), a date in UTC such as 2026-01-31, or an RFC 3339"
                    + " time with a UTC offset, such as 2026-01-31T12:00:00.250Z. The time must not be before 1970";

    private static final Pattern TIME = Pattern.compile("(?<date>\\d{4}-\\d{2}-\\d{2})(?:[Tt ]"
            + "(?<time>\\d{2}:\\d{2}(?::\\d{2}(?:\\.\\d{1,9})?)?)(?:(?<=\\.\\d{9})\\d{1,21})?"
            + "(?: ?(?<offset>[Zz]|[+-]\\d{2}(?::?\\d{2})?))?)?");

    /** A date without its separators, perhaps with a time of day. */
    private static final Pattern DIGITS_OF_DATE = Pattern.compile(
            "((?:19[7-9]|20\\d)\\d)(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])(?:(?:[01]\\d|2[0-3])(?:[0-5]\\d){1,2})?");

    /** The years 1979 to 2128 in microseconds. Usual numbers for "no limit", such as the year 9999, are outside. */
    private static final long FIRST_MICROS = 300_000_000_000_000L;

    private static final long END_OF_MICROS = 5_000_000_000_000_000L;

    /**
     * Timestamps from this value up to {@link #END_OF_SECONDS} are rejected, because the client probably sent epoch
     * seconds by mistake. In milliseconds, they would mean a date between 1970 and 1973.
     */
    private static final long FIRST_SECONDS = 1_000_000_000L;

    private static final long END_OF_SECONDS = 100_000_000_000L;
    private static final Pattern MILLIS = Pattern.compile("\\d{1,19}");

    private TimestampParser() {}

    /**
     * Checks that the timestamp is in epoch milliseconds, and returns it.
     *
     * @throws HttpErrorException 400 if the timestamp seems to be in another unit, or to be the digits of a date
     */
    public static long requireMillis(long timestamp) {
        if (timestamp >= FIRST_SECONDS && timestamp < END_OF_SECONDS) {
            throw HttpErrorException.badRequest(
                    "The time " + timestamp + " looks like seconds. Use milliseconds, such as " + timestamp
                            + "000. If you really mean a time before 1974, write it in RFC 3339 format.");
        }
        doubt(Long.toString(timestamp)).ifPresent(doubt -> {
            throw HttpErrorException.badRequest(doubt);
        });
        return timestamp;
    }

    /**
     * Returns the time in a query parameter, in epoch milliseconds.
     *
     * @throws HttpErrorException 400 if it is missing or not valid
     */
    public static long required(QueryParameters query, String name) {
        return required(query, name, Optional.empty());
    }

    /** @param zone that of a date or a time without an offset. Without it, a date is in UTC, and such a time is refused. */
    public static long required(QueryParameters query, String name, Optional<ZoneId> zone) {
        return parse(query.required(name), zone).orElseThrow(() -> query.invalid(name, "is not a time: " + EXPECTED));
    }

    /**
     * Returns the time in an optional parameter, in epoch milliseconds.
     *
     * @throws HttpErrorException 400 if it is not valid
     */
    public static Optional<Long> optional(QueryParameters query, String name) {
        return query.text(name).map(_ -> required(query, name));
    }

    /** Reads the field {@code start} of a subscription or a queue. Returns a timestamp as in ListOffsets. */
    public static long start(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "earliest" -> Settings.EARLIEST;
            case "latest" -> Settings.LATEST;
            default ->
                parse(text)
                        .orElseThrow(() ->
                                RequestBinder.invalid("start", "is neither earliest, latest nor a time: " + EXPECTED));
        };
    }

    /** Returns a message if the text is a number that the client has probably not meant as epoch milliseconds. */
    private static Optional<String> doubt(String text) {
        Matcher date = DIGITS_OF_DATE.matcher(text);
        if (date.matches()) {
            String day = date.group(1) + "-" + date.group(2) + "-" + date.group(3);
            return Optional.of("The time " + text + " looks like a date, but as epoch milliseconds it is "
                    + Instant.ofEpochMilli(Long.parseLong(text)) + ". Write a date as " + day + ", and a time as " + day
                    + "T16:00:00Z.");
        }
        return NumberParser.parse(text, FIRST_MICROS, Long.MAX_VALUE).flatMap(number -> {
            boolean isNanos = number >= END_OF_MICROS;
            long micros = isNanos ? number / 1_000 : number;
            return micros < FIRST_MICROS || micros >= END_OF_MICROS
                    ? Optional.empty()
                    : Optional.of("The time " + text + " looks like " + (isNanos ? "nanoseconds" : "microseconds")
                            + ". Use milliseconds, such as " + micros / 1_000 + ".");
        });
    }

    /**
     * Returns the timestamp in epoch milliseconds, rounded down; absent if the text is not a valid timestamp.
     *
     * @throws HttpErrorException as {@link #requireMillis} does
     */
    public static Optional<Long> parse(String text) {
        return parse(text, Optional.empty());
    }

    private static Optional<Long> parse(String text, Optional<ZoneId> zone) {
        try {
            if (MILLIS.matcher(text).matches()) {
                return Optional.of(requireMillis(Long.parseLong(text)));
            }
            Matcher parts = TIME.matcher(text);
            if (!parts.matches()) {
                return Optional.empty();
            }
            LocalDate date = LocalDate.parse(parts.group("date"));
            if (parts.group("time") == null) {
                long ms = date.atStartOfDay(zone.orElse(ZoneOffset.UTC)).toEpochSecond() * 1_000;
                return date.getYear() >= 1970 ? Optional.of(Math.max(0, ms)) : Optional.empty();
            }
            LocalDateTime time = date.atTime(LocalTime.parse(parts.group("time")));
            String offset = parts.group("offset");
            Optional<ZoneId> meant = offset == null ? zone : Optional.of(ZoneId.of(offset.toUpperCase(Locale.ROOT)));
            if (meant.isPresent() && meant.get().getRules().getTransition(time) != null) {
                throw HttpErrorException.badRequest("In the time zone " + meant.get() + ", the time " + text
                        + " is skipped or occurs twice. Add its UTC offset.");
            }
            return meant.map(in -> time.atZone(in).toInstant().toEpochMilli()).filter(millis -> millis >= 0);
        } catch (NumberFormatException | DateTimeException _) {
            return Optional.empty();
        }
    }
}
