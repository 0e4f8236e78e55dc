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
    private static final String TIME_OF_DAY = "\\d{1,2}:.*";
    private static final Map<String, Integer> DAYS = Map.of("yesterday", -1, "today", 0, "tomorrow", 1);

    /** Other numbers of four digits are more likely an offset in the wrong option. */
    private static final Pattern YEAR_OR_MONTH = Pattern.compile("19[7-9]\\d|20\\d\\d|(19[7-9]|[2-9]\\d\\d)\\d-\\d\\d");

    private final Clock clock;
    private final Optional<ZoneId> givenZone;
    private final Runnable usesDefaultZone;

    /**
     * @param clock gives the time of day, and the time zone of times that name none
     * @param givenZone that of {@code --zone}. It counts more than the zone of the clock, and than that of a start.
     * @param usesDefaultZone runs for each time that depends on the given zone, or on that of the clock
     */
    public TypedTimes(Clock clock, Optional<ZoneId> givenZone, Runnable usesDefaultZone) {
        this.clock = Clock.fixed(clock.instant(), givenZone.orElse(clock.getZone()));
        this.givenZone = givenZone;
        this.usesDefaultZone = usesDefaultZone;
    }

    public ZonedDateTime now() {
        return ZonedDateTime.now(clock);
    }

    /** Throws {@link InputException} if the text is not a clear time. */
    public Instant parse(String text) {
        return parse(text, now()).toInstant();
    }

    /** Works like {@link #parse(String)}, and keeps the zone. A time without a date takes the day and the zone of the start. */
    public ZonedDateTime parse(String typed, ZonedDateTime start) {
        String text = typed.strip();
        String lower = text.toLowerCase(Locale.ROOT);
        if (AGO.matcher(lower).matches()) {
            if (DurationConverter.MONTHS_OR_MINUTES.matcher(text).find()) {
                throw new InputException(InputException.quote(typed) + DurationConverter.WRITE_MIN);
            }
            return before(lower).atZone(clock.getZone());
        }
        try {
            Matcher zoned = ZONE_AT_END.matcher(text);
            // An abbreviation, as in 17:00 CEST, belongs to the zone of the clock. The start may have only an offset.
            boolean takesZoneOfStart = text.matches(TIME_OF_DAY) && !text.matches(".*[A-Z]{3}.*");
            ZoneId unnamed = takesZoneOfStart ? givenZone.orElse(start.getZone()) : clock.getZone();
            return zoned.matches()
                    ? onCalendar(zoned.group(1), ZoneNames.find(zoned.group(2)), start.toInstant())
                    : onCalendar(text, unnamed, start.toInstant());
        } catch (InputException | DateTimeException e) {
            throw new InputException(
                    InputException.quote(typed) + " is not a valid, unambiguous time since 1970. Use a form such as "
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
                    : readIn(time.getZone(), time.toInstant()).minus(count, unit);
        }
        return time.toEpochSecond() < 0 ? Instant.EPOCH : time.toInstant().truncatedTo(ChronoUnit.MILLIS);
    }

    static Optional<ChronoUnit> unit(String name) {
        return UNITS.keySet().stream()
                .filter(unit -> name.matches(UNITS.get(unit)))
                .findFirst();
    }

    private ZonedDateTime onCalendar(String text, ZoneId zone, Instant sameDayAs) {
        if (YEAR_OR_MONTH.matcher(text).matches()) {
            Instant first = LocalDate.parse(text + (text.contains("-") ? "-01" : "-01-01"))
                    .atStartOfDay(zone)
                    .toInstant();
            return readIn(zone, first.isBefore(Instant.EPOCH) ? Instant.EPOCH : first);
        }
        Matcher day = DAY_NAME.matcher(text);
        String dated = text;
        if (day.matches()) {
            dated = LocalDate.now(clock.withZone(zone))
                            .plusDays(DAYS.getOrDefault(day.group(1).toLowerCase(Locale.ROOT), 0))
                    + day.group(2);
        } else if (text.matches(TIME_OF_DAY)) {
            dated = LocalDate.ofInstant(sameDayAs, zone) + " " + text;
        }
        InputOptions options = new InputOptions();
        options.isTyped = true;
        TimeParser parser = new TimeParser(options, clock.withZone(zone), TimeParser.Reading.DAY_FIRST);
        WrittenTime written = parser.spellings().read(dated);
        Instant time = Instant.ofEpochMilli(parser.parse(1, written));
        parser.finish();
        if (parser.orderMatters().isPresent()) {
            throw new InputException("the order of day and month is ambiguous");
        }
        return written instanceof WrittenTime.Count ? time.atZone(zone) : readIn(parser.lastZone(), time);
    }

    private ZonedDateTime readIn(ZoneId zone, Instant time) {
        if (zone.equals(clock.getZone())) {
            usesDefaultZone.run();
        }
        return time.atZone(zone);
    }
}
