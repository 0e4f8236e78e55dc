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

    private static final Map<String, Long> UNITS = Map.of(
            "ms|milliseconds?", 1L,
            "s|secs?|seconds?", 1000L,
            "m|mins?|minutes?", 60_000L,
            "h|hrs?|hours?", 3_600_000L,
            "d|days?", 86_400_000L,
            "w|weeks?", 604_800_000L,
            "y|years?", 365 * 86_400_000L);

    /** Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes. */
    private static final Pattern MONTHS_OR_MINUTES = Pattern.compile("(?:^|[^\\d hH]) *\\d+ *M(?![a-zA-Z])");

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,11}) *([a-z]+) *");
    private static final Pattern CALENDAR_AMOUNT =
            Pattern.compile("(?i)(\\d{1,11}) *(?:y|years?|(months?))(?![a-z]) *");
    private static final Pattern AGO = Pattern.compile("(?i)now|-(.+)|(.+)ago");
    private static final Pattern CALENDAR = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)"
            + "(?:(?:[t ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?| )(?:z|utc|([+-]\\d\\d)(?::?(\\d\\d))?))?");

    /** Other numbers of four digits are more likely an offset. */
    private static final Pattern YEAR_OR_MONTH = Pattern.compile("^(19[7-9]\\d|20\\d\\d|\\d{4}-\\d\\d)(?= |$)");

    private Times() {}

    /** Reads a duration or "forever". */
    static Optional<Long> retentionMs(String text) {
        return text.equalsIgnoreCase("forever") ? Optional.of(-1L) : durationMs(text);
    }

    /** Reads a text such as 1h30m. */
    private static Optional<Long> durationMs(String typed) {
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
        return parse(typed, Instant.now());
    }

    static Instant parse(String typed, Instant now) {
        String text = typed.strip();
        Matcher ago = AGO.matcher(text);
        Optional<Instant> time;
        if (ago.matches()) {
            time = before(now, Objects.requireNonNullElse(ago.group(1), Objects.toString(ago.group(2), "0s")));
        } else if (text.matches("\\d{13}")) {
            time = Optional.of(Instant.ofEpochMilli(Long.parseLong(text)));
        } else {
            time = onCalendar(withDay(text).toLowerCase(Locale.ROOT));
        }
        return time.orElseThrow(() -> new IllegalArgumentException('"' + typed
                + "\" is not an unambiguous time. Pass an Instant, or a string such as"
                + " \"-1h\", \"now\", \"2026-05-20\" (in UTC) or \"2026-05-20 16:00+02:00\"."));
    }

    /** Months and years follow the calendar, as in the CLI. */
    private static Optional<Instant> before(Instant now, String words) {
        String amounts = words.replaceAll("(?i)\\b(an?|one) ", "1 ").replaceAll("(?i),|\\band ", " ");
        long months = CALENDAR_AMOUNT
                .matcher(amounts)
                .results()
                .mapToLong(amount -> Long.parseLong(amount.group(1)) * (amount.group(2) == null ? 12 : 1))
                .sum();
        long fromMs = now.atOffset(ZoneOffset.UTC)
                .minusMonths(Math.min(months, 12_000))
                .toInstant()
                .toEpochMilli();
        return durationMs(CALENDAR_AMOUNT.matcher(amounts).replaceAll("0s"))
                .map(ms -> ms >= fromMs ? Instant.EPOCH : Instant.ofEpochMilli(fromMs - ms));
    }

    /** Returns the text of a date or a time that names no time zone. */
    static Optional<String> localText(String typed) {
        return Optional.of(withDay(typed)).filter(text -> text.matches("\\d{4}-\\d\\d-\\d\\d([Tt ][\\d:.]+)?"));
    }

    /** Returns whether a time counts from now, as "-1h" does. */
    static boolean moves(String typed) {
        return AGO.matcher(typed.strip()).matches();
    }

    /** Replaces a year or a month by its first day. */
    private static String withDay(String text) {
        return YEAR_OR_MONTH.matcher(text).replaceFirst(start -> (start.group() + "-01-01").substring(0, 10));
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
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    static JsonNode forApi(Instant time) {
        if (time.isBefore(Instant.EPOCH)) {
            throw new IllegalArgumentException(time + " is not an unambiguous time since 1970.");
        }
        long ms = time.toEpochMilli();
        return ms >= FIRST_CLEAR_MS
                ? LongNode.valueOf(ms)
                : TextNode.valueOf(Instant.ofEpochMilli(ms).toString());
    }
}
