package io.tidemark.cli.input;

import io.tidemark.topic.ZoneNames;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads times as people type them on a command line. */
public final class TypedTimes {
    public static final String EXAMPLES = "2026-05-20, '2026-05-20 16:00', 16:30, yesterday, -1h or now";

    private static final Map<ChronoUnit, String> UNITS = new EnumMap<>(Map.of(
            ChronoUnit.MILLIS, "ms|milliseconds?",
            ChronoUnit.SECONDS, "s|secs?|seconds?",
            ChronoUnit.MINUTES, "m|mins?|minutes?",
            ChronoUnit.HOURS, "h|hrs?|hours?",
            ChronoUnit.DAYS, "d|days?",
            ChronoUnit.WEEKS, "w|weeks?",
            ChronoUnit.MONTHS, "months?",
            ChronoUnit.YEARS, "y|years?"));
    private static final Pattern AMOUNT = Pattern.compile(
            "(\\d{1,9}|\\b(?:an?|one)(?= )) *(" + String.join("|", UNITS.values()) + ")(?=ago$|[^a-z]|$)");
    private static final String AMOUNTS = "(?:" + AMOUNT.pattern() + ",? *(?:and +)?){1,8}";
    private static final Pattern AGO = Pattern.compile("now|-" + AMOUNTS + "|" + AMOUNTS + "ago");
    private static final Pattern ZONE_AT_END =
            Pattern.compile("(.+) (UTC|GMT|Z|[A-Za-z]+/[\\w/+-]+|[+-]\\d\\d(?::?\\d\\d)?)", Pattern.CASE_INSENSITIVE);
    private static final Pattern DAY_NAME = Pattern.compile("(yesterday|today|tomorrow)(.*)", Pattern.CASE_INSENSITIVE);
    private static final Map<String, Integer> DAYS = Map.of("yesterday", -1, "today", 0, "tomorrow", 1);

    /** Other numbers of four digits are more likely an offset in the wrong option. */
    private static final Pattern YEAR_OR_MONTH = Pattern.compile("19[7-9]\\d|20\\d\\d|(19[7-9]|[2-9]\\d\\d)\\d-\\d\\d");

    private final Clock clock;

    /** The clock gives the time of day, and the zone of times that name none. */
    public TypedTimes(Clock clock) {
        this.clock = Clock.fixed(clock.instant(), clock.getZone());
    }

    /** Throws {@link InputException} if the text is not a clear time. */
    public Instant parse(String text) {
        return parse(text, clock.instant());
    }

    /** Works like {@link #parse(String)}. A time without a date is on the same day as {@code sameDayAs}. */
    public Instant parse(String typed, Instant sameDayAs) {
        String text = typed.strip();
        String lower = text.toLowerCase(Locale.ROOT);
        if (AGO.matcher(lower).matches()) {
            return before(lower);
        }
        try {
            Matcher zoned = ZONE_AT_END.matcher(text);
            return zoned.matches()
                    ? onCalendar(zoned.group(1), ZoneNames.find(zoned.group(2)), sameDayAs)
                    : onCalendar(text, clock.getZone(), sameDayAs);
        } catch (InputException | DateTimeException e) {
            throw new InputException(InputException.quote(typed) + " is not a clear time since 1970. Write it like "
                    + EXAMPLES + "." + (e instanceof TimeDoubt doubt ? doubt.hint : ""));
        }
    }

    /** A day has 24 hours. Months and years follow the calendar. The result is not before 1970. */
    private Instant before(String amounts) {
        ZonedDateTime time = clock.instant().atZone(clock.getZone());
        for (Matcher amount = AMOUNT.matcher(amounts); amount.find() && time.toEpochSecond() >= 0; ) {
            long count = TimeSpellings.isDigit(amount.group(1), 0) ? Long.parseLong(amount.group(1)) : 1;
            ChronoUnit unit = unit(amount.group(2)).orElseThrow();
            time = unit.compareTo(ChronoUnit.MONTHS) < 0
                    ? time.minus(unit.getDuration().multipliedBy(count))
                    : time.minus(count, unit);
        }
        return time.toEpochSecond() < 0 ? Instant.EPOCH : time.toInstant().truncatedTo(ChronoUnit.MILLIS);
    }

    static Optional<ChronoUnit> unit(String name) {
        return UNITS.keySet().stream()
                .filter(unit -> name.matches(UNITS.get(unit)))
                .findFirst();
    }

    private Instant onCalendar(String text, ZoneId zone, Instant sameDayAs) {
        if (YEAR_OR_MONTH.matcher(text).matches()) {
            Instant first = LocalDate.parse(text + (text.contains("-") ? "-01" : "-01-01"))
                    .atStartOfDay(zone)
                    .toInstant();
            return first.isBefore(Instant.EPOCH) ? Instant.EPOCH : first;
        }
        Matcher day = DAY_NAME.matcher(text);
        String dated = text;
        if (day.matches()) {
            dated = LocalDate.now(clock.withZone(zone))
                            .plusDays(DAYS.getOrDefault(day.group(1).toLowerCase(Locale.ROOT), 0))
                    + day.group(2);
        } else if (text.matches("\\d{1,2}:.*")) {
            dated = LocalDate.ofInstant(sameDayAs, zone) + " " + text;
        }
        TimeParser parser = new TimeParser(new InputOptions(), clock.withZone(zone), TimeParser.Reading.DAY_FIRST);
        long timeMs = parser.parse(1, parser.spellings().read(dated));
        parser.finish();
        if (parser.orderMatters().isPresent()) {
            throw new InputException("either number can be the month");
        }
        return Instant.ofEpochMilli(timeMs);
    }
}
