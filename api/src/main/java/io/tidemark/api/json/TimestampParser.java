package io.tidemark.api.json;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses timestamps in requests. Both epoch milliseconds and RFC 3339 texts are allowed, but no time before 1970. */
public final class TimestampParser {
    public static final String EXPECTED = "give epoch milliseconds (0 or more), or an RFC 3339 time with a UTC offset,"
            + " such as 2026-01-31T12:00:00.250Z. The time must not be before 1970";

    private static final Pattern RFC_3339 = Pattern.compile("(\\d{4}-\\d{2}-\\d{2})[Tt ](\\d{2}:\\d{2}:\\d{2})"
            + "(?:(\\.\\d{1,9})\\d{0,21})?([Zz]|[+-]\\d{2}:\\d{2})");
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
     * @throws HttpErrorException 400 if the timestamp seems to be in epoch seconds
     */
    public static long requireMillis(long timestamp) {
        if (timestamp >= FIRST_SECONDS && timestamp < END_OF_SECONDS) {
            throw HttpErrorException.badRequest(
                    "The time " + timestamp + " looks like seconds: give milliseconds, such as " + timestamp
                            + "000. If you really mean a time before 1974, write it in RFC 3339 format.");
        }
        return timestamp;
    }

    /**
     * Returns the time in a query parameter, in epoch milliseconds.
     *
     * @throws HttpErrorException 400 if it is missing or not valid
     */
    public static long required(QueryParameters query, String name) {
        return parse(query.required(name))
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The query parameter " + name + " is not a time: " + EXPECTED + "."));
    }

    /**
     * Returns the timestamp in epoch milliseconds, rounded down; absent if the text is not a valid timestamp.
     *
     * @throws HttpErrorException 400 if the number seems to be in epoch seconds
     */
    public static Optional<Long> parse(String text) {
        try {
            if (MILLIS.matcher(text).matches()) {
                return Optional.of(requireMillis(Long.parseLong(text)));
            }
            Matcher parts = RFC_3339.matcher(text);
            if (!parts.matches()) {
                return Optional.empty();
            }
            String fraction = Optional.ofNullable(parts.group(3)).orElse("");
            String iso = parts.group(1) + "T" + parts.group(2) + fraction + parts.group(4);
            return Optional.of(OffsetDateTime.parse(iso.toUpperCase(Locale.ROOT))
                            .toInstant()
                            .toEpochMilli())
                    .filter(millis -> millis >= 0);
        } catch (NumberFormatException | DateTimeException e) {
            return Optional.empty();
        }
    }
}
