package io.tidemark.api.json;

import io.tidemark.api.http.Words;
import io.tidemark.range.CalendarBuckets;
import io.tidemark.range.ClockBuckets;
import io.tidemark.range.TimeBuckets;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the {@code by} of stats and histograms: a unit such as {@code hour}, or a width such as {@code 5m}. */
public final class BucketParser {
    public static final String EXPECTED =
            "minute, hour, day, week, month, year, or a duration of at least one second and less"
                    + " than a day, such as 10s, 5m or 1h30m";

    private static final Map<String, ChronoUnit> UNITS = Map.of(
            "minute", ChronoUnit.MINUTES,
            "hour", ChronoUnit.HOURS,
            "day", ChronoUnit.DAYS,
            "week", ChronoUnit.WEEKS,
            "month", ChronoUnit.MONTHS,
            "year", ChronoUnit.YEARS);

    private static final Map<String, ChronoUnit> SYMBOLS = Map.of(
            "ms", ChronoUnit.MILLIS,
            "s", ChronoUnit.SECONDS,
            "m", ChronoUnit.MINUTES,
            "h", ChronoUnit.HOURS,
            "d", ChronoUnit.DAYS,
            "w", ChronoUnit.WEEKS);

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,9})(ms|[smhdw])");
    private static final Pattern DURATION = Pattern.compile("(?:" + AMOUNT.pattern() + "){1,6}");

    private BucketParser() {}

    /** Returns empty unless the string has one of the forms in {@link #EXPECTED}. */
    public static Optional<TimeBuckets> parse(String text, ZoneId zone) {
        Optional<ChronoUnit> unit = Words.find(UNITS, text);
        if (unit.isEmpty()) {
            return duration(text).flatMap(width -> ofWidth(width, zone));
        }
        if (unit.get().isDateBased()) {
            return Optional.of(new CalendarBuckets(unit.get(), zone));
        }
        return ofWidth(unit.get().getDuration(), zone);
    }

    private static Optional<Duration> duration(String text) {
        if (!DURATION.matcher(text).matches()) {
            return Optional.empty();
        }
        return AMOUNT.matcher(text)
                .results()
                .map(amount -> Words.find(SYMBOLS, amount.group(2))
                        .orElseThrow()
                        .getDuration()
                        .multipliedBy(Long.parseLong(amount.group(1))))
                .reduce(Duration::plus);
    }

    private static Optional<TimeBuckets> ofWidth(Duration width, ZoneId zone) {
        if (width.equals(Duration.ofDays(1))) {
            return Optional.of(new CalendarBuckets(ChronoUnit.DAYS, zone));
        }
        if (width.equals(Duration.ofDays(7))) {
            return Optional.of(new CalendarBuckets(ChronoUnit.WEEKS, zone));
        }
        return ClockBuckets.allows(width) ? Optional.of(new ClockBuckets(width.toMillis(), zone)) : Optional.empty();
    }
}
