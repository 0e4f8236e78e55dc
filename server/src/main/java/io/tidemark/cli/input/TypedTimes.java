package io.tidemark.cli.input;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads times as people type them on a command line. */
public final class TypedTimes {
    public static final String EXAMPLES = "2026-05-20, '2026-05-20 16:00', 16:30, yesterday, -1h or now";

    private static final Pattern AGO =
            Pattern.compile("-((?:\\d{1,9} ?(?:ms|[smhdw]) ?)+)|((?:\\d{1,9} ?(?:ms|[smhdw]) ?)+)ago");
    private static final Pattern AMOUNT = Pattern.compile("(\\d+) ?(ms|[smhdw])");
    private static final Pattern ZONE_AT_END =
            Pattern.compile("(.+) (UTC|GMT|Z|[A-Za-z]+/[\\w/+-]+|[+-]\\d\\d(?::?\\d\\d)?)", Pattern.CASE_INSENSITIVE);
    private static final Pattern DAY_NAME = Pattern.compile("(yesterday|today|tomorrow)(.*)", Pattern.CASE_INSENSITIVE);
    private static final Map<String, Integer> DAYS = Map.of("yesterday", -1, "today", 0, "tomorrow", 1);
    private static final Map<String, Duration> UNITS = Map.of(
            "ms", Duration.ofMillis(1),
            "s", Duration.ofSeconds(1),
            "m", Duration.ofMinutes(1),
            "h", Duration.ofHours(1),
            "d", Duration.ofDays(1),
            "w", Duration.ofDays(7));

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
        Matcher ago = AGO.matcher(lower);
        if (lower.equals("now") || ago.matches()) {
            Duration before = AMOUNT.matcher(lower)
                    .results()
                    .map(amount -> Objects.requireNonNull(UNITS.get(amount.group(2)))
                            .multipliedBy(Long.parseLong(amount.group(1))))
                    .reduce(Duration.ZERO, Duration::plus);
            return Instant.ofEpochMilli(Math.max(
                    0,
                    clock.millis()
                            - Math.min(before.toSeconds(), clock.millis() / 1_000 + 1) * 1_000
                            - before.toMillisPart()));
        }
        try {
            Matcher zoned = ZONE_AT_END.matcher(text);
            return zoned.matches()
                    ? onCalendar(zoned.group(1), zone(zoned.group(2)), sameDayAs)
                    : onCalendar(text, clock.getZone(), sameDayAs);
        } catch (InputException | DateTimeException e) {
            throw new InputException(InputException.quote(typed) + " is not a clear time since 1970. Write it like "
                    + EXAMPLES + "." + hint(String.valueOf(e.getMessage())));
        }
    }

    private static String hint(String reason) {
        if (reason.contains("--dst")) {
            return " The clocks changed at that time: add an offset, such as +01:00.";
        }
        return reason.contains("--zone")
                ? " An abbreviation can mean several zones: write an offset or a name, such as +02:00 or Europe/Berlin."
                : "";
    }

    /** Returns the zone with this name or offset, in any letter case. Throws {@link DateTimeException} if none has it. */
    public static ZoneId zone(String name) {
        return ZoneId.of(ZoneId.getAvailableZoneIds().stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElse(name.toUpperCase(Locale.ROOT)));
    }

    private Instant onCalendar(String text, ZoneId zone, Instant sameDayAs) {
        Matcher day = DAY_NAME.matcher(text);
        String dated = text;
        if (day.matches()) {
            dated = LocalDate.now(clock.withZone(zone))
                            .plusDays(DAYS.getOrDefault(day.group(1).toLowerCase(Locale.ROOT), 0))
                    + day.group(2);
        } else if (text.matches("\\d{1,2}:.*")) {
            dated = LocalDate.ofInstant(sameDayAs, zone) + " " + text;
        }
        TimeParser parser = new TimeParser(new InputOptions(), clock.withZone(zone), true);
        long timeMs = parser.parse(1, dated);
        if (parser.orderMatters().isPresent()) {
            throw new InputException("either number can be the month");
        }
        return Instant.ofEpochMilli(timeMs);
    }
}
