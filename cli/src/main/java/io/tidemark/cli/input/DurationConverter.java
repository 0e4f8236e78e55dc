package io.tidemark.cli.input;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of an option that is a duration, such as {@code 250ms} or {@code 1h30m}. A subclass sets the limits. */
public abstract class DurationConverter implements ITypeConverter<Duration> {
    /** The longest duration whose milliseconds fit into a long. */
    protected static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,11}");
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,11}) *([a-zA-Z]+) *");

    /** Some tools mean months by a capital M. Only after hours, as in 1H30M, it is clearly minutes. */
    static final Pattern MONTHS_OR_MINUTES = Pattern.compile("(?:^|[^\\d hH]) *\\d+ *M(?![a-zA-Z])");

    static final String WRITE_MIN = " can mean months or minutes. Use min for minutes, or a number of days such as 30d";

    private final Optional<ChronoUnit> plainUnit;
    private final Duration min;
    private final Duration max;
    private final String problem;

    /**
     * @param plainUnit what a number without a unit means; empty if it is refused
     * @param problem follows a wrong value in the error message
     */
    protected DurationConverter(Optional<ChronoUnit> plainUnit, Duration min, Duration max, String problem) {
        this.plainUnit = plainUnit;
        this.min = min;
        this.max = max;
        this.problem = problem;
    }

    @Override
    public Duration convert(String text) {
        if (MONTHS_OR_MINUTES.matcher(text).find()) {
            throw new TypeConversionException(text + WRITE_MIN);
        }
        Optional<Duration> read =
                NUMBER.matcher(text).matches() ? plainUnit.map(unit -> times(text, unit)) : sumOfAmounts(text);
        return read.filter(duration -> duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0)
                .orElseThrow(() -> new TypeConversionException(text + " " + problem));
    }

    private static Optional<Duration> sumOfAmounts(String text) {
        Matcher amount = AMOUNT.matcher(text);
        Duration sum = Duration.ZERO;
        while (amount.lookingAt() && sum.compareTo(LONGEST) <= 0) {
            Optional<ChronoUnit> unit = TypedTimes.unit(amount.group(2).toLowerCase(Locale.ROOT));
            // The length of months varies.
            if (unit.isEmpty() || unit.get() == ChronoUnit.MONTHS) {
                return Optional.empty();
            }
            sum = sum.plus(times(amount.group(1), unit.get()));
            if (amount.end() == text.length()) {
                return Optional.of(sum);
            }
            amount.region(amount.end(), text.length());
        }
        return Optional.empty();
    }

    private static Duration times(String number, ChronoUnit unit) {
        return (unit == ChronoUnit.YEARS ? Duration.ofDays(365) : unit.getDuration())
                .multipliedBy(Long.parseLong(number));
    }
}
