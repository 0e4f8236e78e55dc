package io.tidemark.cli.manage;

import io.tidemark.api.json.ConfigWords;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.DurationConverter;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Turns the times and sizes in configs, such as {@code retention.ms=7d}, into the numbers that the API takes. */
final class TypedConfigs {
    /** A unit of one letter is left out, because tools differ on whether it is decimal. */
    private static final Pattern SIZE = Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) *(?:([kmgt])(i)?)?b");

    private TypedConfigs() {}

    static Map<String, String> withNumbers(Map<String, String> configs) {
        Map<String, String> converted = new LinkedHashMap<>();
        configs.forEach((name, value) -> converted.put(name, convert(name, value)));
        return converted;
    }

    /** Returns what each time below a day means that has no unit. Who writes retention.ms=30 can mean days. */
    static List<String> meaningsOfBareTimes(Map<String, String> configs) {
        return configs.entrySet().stream()
                .filter(config -> config.getKey().endsWith(".ms")
                        && config.getValue().strip().matches("\\+?0*[1-9]\\d{0,17}")
                        && Long.parseLong(config.getValue().strip())
                                < Duration.ofDays(1).toMillis())
                .map(config -> config.getKey() + "=" + config.getValue() + " means "
                        + ConfigWords.of(Duration.ofMillis(
                                Long.parseLong(config.getValue().strip())))
                        + ". A time can have a unit, as in 90s or 30d.")
                .toList();
    }

    private static String convert(String name, String value) {
        if (value.strip().matches("[+-]?\\d*") || !(name.endsWith(".ms") || name.endsWith(".bytes"))) {
            return value;
        }
        if (name.endsWith("retention.ms") && value.equalsIgnoreCase("forever")) {
            return "-1";
        }
        try {
            return name.endsWith(".ms")
                    ? Long.toString(new Time().convert(value).toMillis())
                    : bytes(value);
        } catch (TypeConversionException e) {
            throw new CommandFailure(name + "=" + e.getMessage() + ".");
        }
    }

    static String bytes(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw new TypeConversionException(text + " is neither a number of bytes nor a size such as 500MB or 2GiB");
        }
        int power = size.group(2) == null ? 0 : 1 + "kmgt".indexOf(size.group(2));
        BigDecimal unit =
                BigDecimal.valueOf(size.group(3) == null ? 1_000 : 1_024).pow(power);
        return new BigDecimal(size.group(1)).multiply(unit).toBigInteger().toString();
    }

    private static final class Time extends DurationConverter {
        Time() {
            super(
                    Optional.empty(),
                    Duration.ZERO,
                    LONGEST,
                    "is neither a number of milliseconds nor a time such as 90s, 1h30m or 7d");
        }
    }
}
