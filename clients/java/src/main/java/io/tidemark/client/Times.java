package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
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
            "w|weeks?", 604_800_000L);
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,9}) *([a-z]+) *");
    private static final Pattern AGO = Pattern.compile("-(.+)|(.+)ago");
    private static final Pattern CALENDAR = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)"
            + "(?:[t ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(?:z|utc|([+-]\\d\\d)(?::?(\\d\\d))?))?");

    private Times() {}

    /** Reads a text such as 1h30m. */
    static Optional<Long> durationMs(String text) {
        if (!text.matches("(?:" + AMOUNT + "){1,8}")) {
            return Optional.empty();
        }
        Optional<Long> total = Optional.of(0L);
        for (MatchResult amount : AMOUNT.matcher(text).results().toList()) {
            total = total.flatMap(sum -> UNITS.entrySet().stream()
                    .filter(unit -> amount.group(2).matches(unit.getKey()))
                    .findAny()
                    .map(unit -> sum + unit.getValue() * Long.parseLong(amount.group(1))));
        }
        return total;
    }

    /** Refuses what could mean several times. */
    static Instant parse(String typed) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        Matcher ago = AGO.matcher(text.equals("now") ? "-0s" : text);
        Optional<Instant> time = ago.matches()
                ? durationMs(Objects.requireNonNullElse(ago.group(1), ago.group(2)))
                        .map(ms -> Instant.ofEpochMilli(Math.max(0, System.currentTimeMillis() - ms)))
                : onCalendar(text);
        return time.orElseThrow(() -> new IllegalArgumentException('"' + typed
                + "\" is not a clear time. Give an Instant, or a text such as \"-1h\", \"now\", \"2026-05-20\" (in UTC)"
                + " or \"2026-05-20 16:00+02:00\"."));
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
