package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times and durations as people write them. */
final class Times {
    /** The API takes a smaller number for seconds, or for the digits of a date, and refuses it. */
    private static final long FIRST_CLEAR_MS = 300_000_000_000L;

    private static final long YEAR_MS = 365 * 86_400_000L;
    private static final Map<String, Long> UNITS = Map.of(
            "ms|milliseconds?", 1L,
            "s|secs?|seconds?", 1000L,
            "m|mins?|minutes?", 60_000L,
            "h|hrs?|hours?", 3_600_000L,
            "d|days?", 86_400_000L,
            "w|weeks?", 604_800_000L,
            "y|years?", YEAR_MS);

    /** Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes. */
    private static final Pattern MONTHS_OR_MINUTES = Pattern.compile("(?:^|[^\\d hH]) *\\d+ *M(?![a-zA-Z])");

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,9}) *([a-z]+) *");
    private static final Pattern YEARS = Pattern.compile("(\\d{1,9}) *[yY]");
    private static final Pattern AGO = Pattern.compile("(?i)-(.+)|(.+)ago");
    private static final Pattern CALENDAR = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)"
            + "(?:[t ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(?:z|utc|([+-]\\d\\d)(?::?(\\d\\d))?))?");

    private Times() {}

    /** Reads a text such as 1h30m. */
    static Optional<Long> durationMs(String typed) {
        String text = typed.toLowerCase(Locale.ROOT);
        if (!text.matches("(?:" + AMOUNT + "){1,8}")
                || MONTHS_OR_MINUTES.matcher(typed).find()) {
            return Optional.empty();
        }
        Optional<Long> total = Optional.of(0L);
        for (MatchResult amount : AMOUNT.matcher(text).results().toList()) {
            total = total.flatMap(sum -> UNITS.entrySet().stream()
                    .filter(unit -> amount.group(2).matches(unit.getKey()))
                    .findAny()
                    .map(Map.Entry::getValue)
                    .filter(unit -> Long.parseLong(amount.group(1)) <= (Long.MAX_VALUE - sum) / unit)
                    .map(unit -> sum + unit * Long.parseLong(amount.group(1))));
        }
        return total;
    }

    /** Refuses what could mean several times. */
    static Instant parse(String typed) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        Matcher ago = AGO.matcher(text.equals("now") ? "-0s" : typed.strip());
        Optional<Instant> time =
                ago.matches() ? before(Objects.requireNonNullElse(ago.group(1), ago.group(2))) : onCalendar(text);
        return time.orElseThrow(() -> new IllegalArgumentException('"' + typed
                + "\" is not a clear time. Give an Instant, or a text such as \"-1h\", \"now\", \"2026-05-20\" (in UTC)"
                + " or \"2026-05-20 16:00+02:00\"."));
    }

    /** Years follow the calendar, as in the commands. */
    private static Optional<Instant> before(String amounts) {
        long years = YEARS.matcher(amounts)
                .results()
                .mapToLong(amount -> Long.parseLong(amount.group(1)))
                .sum();
        long fromMs = OffsetDateTime.now(ZoneOffset.UTC)
                .minusYears(Math.min(years, 1000))
                .toInstant()
                .toEpochMilli();
        return durationMs(amounts).map(ms -> Instant.ofEpochMilli(Math.max(0, fromMs - (ms - years * YEAR_MS))));
    }

    /** Returns whether a date or a time names no zone. */
    static boolean isLocal(String typed) {
        return typed.matches("\\d{4}-\\d\\d-\\d\\d([Tt ][\\d:.]+)?");
    }

    /** Returns whether a time counts from now, as "-1h" does. */
    static boolean moves(String typed) {
        return !CALENDAR.matcher(typed.strip().toLowerCase(Locale.ROOT)).matches();
    }

    private static Optional<Instant> onCalendar(String text) {
        Matcher parts = CALENDAR.matcher(text);
        try {
            return parts.matches()
                    ? Optional.of(OffsetDateTime.parse(parts.group(1) + "T"
                                    + Objects.requireNonNullElse(parts.group(2), "00:00")
                                    + Objects.requireNonNullElse(parts.group(3), "+00") + ":"
                                    + Objects.requireNonNullElse(parts.group(4), "00"))
                            .toInstant())
                    : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    static JsonNode forApi(Instant time) {
        if (time.isBefore(Instant.EPOCH)) {
            throw new IllegalArgumentException(time + " is not a clear time since 1970.");
        }
        long ms = time.toEpochMilli();
        return ms >= FIRST_CLEAR_MS
                ? LongNode.valueOf(ms)
                : TextNode.valueOf(Instant.ofEpochMilli(ms).toString());
    }
}
