package io.tidemark.api.json;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats config values for display, such as "7 days" or "unlimited". It rounds nothing. */
public final class ConfigWords {
    private static final List<Map.Entry<String, Long>> SIZE_UNITS = List.of(
            Map.entry("TB", 1_000_000_000_000L),
            Map.entry("GB", 1_000_000_000L),
            Map.entry("MB", 1_000_000L),
            Map.entry("TiB", 1L << 40),
            Map.entry("GiB", 1L << 30),
            Map.entry("MiB", 1L << 20));

    private ConfigWords() {}

    /** @param value a valid value of the config */
    public static String of(String config, String value) {
        boolean isTime = config.endsWith(".ms");
        if (!isTime && !config.endsWith(".bytes")) {
            return value.isEmpty() ? "empty" : value;
        }
        long amount = Long.parseLong(value);
        if (amount < 0 || amount == Long.MAX_VALUE) {
            return "unlimited";
        }
        if (amount == 0) {
            return "0";
        }
        return isTime ? of(Duration.ofMillis(amount)) : size(amount);
    }

    /** @param time at least a millisecond */
    public static String of(Duration time) {
        return Stream.of(
                        time.toDays() + " day",
                        time.toHoursPart() + " hour",
                        time.toMinutesPart() + " minute",
                        time.toSecondsPart() + " second",
                        time.toMillisPart() + " millisecond")
                .filter(part -> !part.startsWith("0 "))
                .map(part -> part.startsWith("1 ") ? part : part + "s")
                .collect(Collectors.joining(" "));
    }

    private static String size(long bytes) {
        for (Map.Entry<String, Long> unit : SIZE_UNITS) {
            if (bytes % unit.getValue() == 0) {
                return bytes / unit.getValue() + " " + unit.getKey();
            }
        }
        return String.format(Locale.ROOT, "%,d %s", bytes, bytes == 1 ? "byte" : "bytes");
    }
}
