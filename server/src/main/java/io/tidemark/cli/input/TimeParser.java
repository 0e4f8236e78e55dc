package io.tidemark.cli.input;

import io.tidemark.cli.input.TimeSpellings.Form;
import io.tidemark.cli.input.TimeSpellings.Found;
import java.math.BigDecimal;
import java.text.ParsePosition;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the times of one file, from its first record to its last. Used for one pass. */
final class TimeParser {
    private static final long EARLIEST_NUMBER_MS =
            Instant.parse("2001-01-01T00:00:00Z").toEpochMilli();
    private static final List<String> UNITS = List.of("seconds", "milliseconds", "microseconds", "nanoseconds");

    /** Patterns of strftime or JavaScript. In Java, Y is the year of a numbered week, and D the day of the year. */
    private static final Pattern FOREIGN_PATTERN = Pattern.compile("%[A-Za-z]|^(?!.*w).*Y|^(?=.*M).*D");

    private static final Pattern SPREADSHEET_DAYS = Pattern.compile("\\d{5}([.,]\\d+)?");
    private static final String MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec";
    private static final Duration MAX_STEP_BACK_WITHOUT_YEAR = Duration.ofDays(7);

    private final InputOptions options;
    private final ZoneId zone;
    private final long latestNumberMs;
    private final boolean isDayFirst;
    private final TimeSpellings spellings;
    private final Optional<DateTimeFormatter> pattern;

    private Optional<String> unit = Optional.empty();
    private Optional<LocalDate> lastWithoutYear = Optional.empty();
    private Optional<String> orderMatters = Optional.empty();
    private Optional<String> firstTime = Optional.empty();
    private boolean usedZone;
    private String lastText = "";
    private long lastMs;

    /** The clock gives the time of day and the zone of this machine. */
    TimeParser(InputOptions options, Clock clock, boolean isDayFirst) {
        this.options = options;
        this.zone = options.zone.orElse(clock.getZone());
        this.latestNumberMs = clock.instant().plus(Duration.ofDays(1)).toEpochMilli();
        this.isDayFirst = isDayFirst;
        this.spellings = new TimeSpellings(zone);
        this.pattern = options.timeFormat.map(TimeParser::formatter);
    }

    private static DateTimeFormatter formatter(String pattern) {
        if (FOREIGN_PATTERN.matcher(pattern.replaceAll("'[^']*'", "")).find()) {
            throw new InputException("--time-format takes a pattern of Java, such as 'dd/MM/yyyy HH:mm:ss'. The year is"
                    + " yyyy, not YYYY or %Y, and the day is dd, not DD or %d.");
        }
        try {
            return new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern(pattern)
                    .parseDefaulting(ChronoField.ERA, 1)
                    .toFormatter(Locale.ENGLISH)
                    .withResolverStyle(ResolverStyle.STRICT);
        } catch (IllegalArgumentException e) {
            throw new InputException(
                    "--time-format is not a pattern (" + e.getMessage() + "). An example is 'dd/MM/yyyy HH:mm:ss'.");
        }
    }

    Optional<String> firstTime() {
        return firstTime;
    }

    /** Returns the zone, if a time without one was read. */
    Optional<ZoneId> usedZone() {
        return usedZone ? Optional.of(zone) : Optional.empty();
    }

    /** Returns the unit of the times that were numbers. */
    Optional<String> unit() {
        return unit;
    }

    /** Returns the first time that would be another one if day and month changed places. */
    Optional<String> orderMatters() {
        return orderMatters;
    }

    /** Returns whether the text is a time. A phone number looks like seconds, so a number also needs a fitting name. */
    boolean looksLikeTime(String fieldName, String text) {
        if (pattern.isPresent()) {
            return timeAt(text, 0).filter(text::equals).isPresent();
        }
        return spellings.whole(text).isPresent() || (namesTime(fieldName) && TimeSpellings.isNumber(text));
    }

    private static boolean namesTime(String fieldName) {
        String name = fieldName.toLowerCase(Locale.ROOT);
        return name.contains("time") || name.equals("ts") || name.endsWith(".ts");
    }

    /** Returns the text of the time that begins at this position. */
    Optional<String> timeAt(String line, int position) {
        if (pattern.isEmpty()) {
            return spellings.at(line, position).map(found -> found.groups().group());
        }
        ParsePosition end = new ParsePosition(position);
        return pattern.get().parseUnresolved(line, end) == null
                ? Optional.empty()
                : Optional.of(line.substring(position, end.getIndex()));
    }

    /** Returns the time in epoch milliseconds. */
    long parse(long line, String text) {
        if (text.isEmpty()) {
            throw new InputException(line, "the record has no time. Give it one, or remove it.");
        }
        if (!text.equals(lastText)) {
            try {
                lastMs = pattern.isPresent() ? fromPattern(pattern.get(), text) : fromSpelling(text);
            } catch (DateTimeException | ArithmeticException e) {
                throw new InputException(line, "the time " + InputException.quote(text) + " " + advice(e));
            }
            lastText = text;
            firstTime = firstTime.or(() -> Optional.of(text));
        }
        if (lastMs < 0) {
            throw new InputException(
                    line, "the time " + InputException.quote(text) + " is before 1970, which a record cannot be.");
        }
        return lastMs;
    }

    private String advice(RuntimeException problem) {
        if (problem instanceof UnclearTimeException) {
            return String.valueOf(problem.getMessage());
        }
        return problem instanceof DateTimeParseException && problem.getCause() == null
                ? "does not fit --time-format " + InputException.quote(options.timeFormat.orElseThrow()) + "."
                : "does not exist ("
                        + Objects.requireNonNullElse(problem.getCause(), problem)
                                .getMessage() + "). Correct it, or give --time-format.";
    }

    private long fromPattern(DateTimeFormatter formatter, String text) {
        TemporalAccessor parsed = formatter.parse(text);
        LocalDate date = parsed.query(TemporalQueries.localDate());
        LocalTime time = parsed.query(TemporalQueries.localTime());
        if (date == null && !parsed.isSupported(ChronoField.DAY_OF_MONTH)) {
            throw new UnclearTimeException("has no date. --time-format needs a day (dd) and a month (MM).");
        }
        if (time == null
                && (parsed.isSupported(ChronoField.HOUR_OF_AMPM) || parsed.isSupported(ChronoField.MINUTE_OF_HOUR))) {
            throw new UnclearTimeException(
                    "has no clear hour. In --time-format, HH is the hour of the day, and MM the month.");
        }
        LocalDateTime local = LocalDateTime.of(
                date == null
                        ? withYear(parsed.get(ChronoField.MONTH_OF_YEAR), parsed.get(ChronoField.DAY_OF_MONTH))
                        : date,
                time == null ? LocalTime.MIDNIGHT : time);
        return inZone(local, Optional.ofNullable(parsed.query(TemporalQueries.zone())));
    }

    private long fromSpelling(String text) {
        if (SPREADSHEET_DAYS.matcher(text).matches()) {
            throw new UnclearTimeException(
                    "looks like a spreadsheet's count of days. Format the column as a date, and save the file again.");
        }
        if (TimeSpellings.isNumber(text)) {
            return fromNumber(new BigDecimal(text));
        }
        Found found = spellings
                .whole(text)
                .orElseThrow(
                        () -> new UnclearTimeException(
                                TimeSpellings.isTimeOfDay(text)
                                        ? "has no date. If another field has it, name both, as in --time date,time."
                                        : "is not in a clear spelling. Give --time-format, such as 'yy/MM/dd HH:mm:ss', name another field with --time, or remove a row of totals or units."));
        Matcher groups = found.groups();
        LocalDateTime local = LocalDateTime.of(date(found), clock(groups));
        String abbreviation = groups.group("abbreviation");
        Optional<ZoneId> named = abbreviation == null
                ? Optional.ofNullable(groups.group("offset"))
                        .map(offset -> ZoneId.of(offset.strip().toUpperCase(Locale.ROOT)))
                : Optional.of(offsetOf(abbreviation, local));
        return inZone(local, named);
    }

    private long fromNumber(BigDecimal number) {
        for (int i = 0; i < UNITS.size(); i++) {
            BigDecimal millis = number.movePointLeft(3 * (i - 1));
            if (millis.doubleValue() >= EARLIEST_NUMBER_MS && millis.doubleValue() <= latestNumberMs) {
                if (unit.isPresent() && !unit.get().equals(UNITS.get(i))) {
                    throw new UnclearTimeException(
                            "is in " + UNITS.get(i) + ", but earlier times are in " + unit.get() + ". Use one unit.");
                }
                unit = Optional.of(UNITS.get(i));
                return millis.longValue();
            }
        }
        throw new UnclearTimeException("is not between 2001 and now, in seconds or a finer unit. If it is a date, give"
                + " --time-format, such as yyyyMMddHHmmss.");
    }

    private LocalDate date(Found found) {
        Matcher groups = found.groups();
        int day = Integer.parseInt(groups.group("day"));
        int month = found.form() == Form.MONTH_NAME
                ? MONTHS.indexOf(groups.group("month").substring(0, 3).toLowerCase(Locale.ROOT)) / 4 + 1
                : Integer.parseInt(groups.group("month"));
        if (groups.group("year") == null) {
            return withYear(month, day);
        }
        int year = Integer.parseInt(groups.group("year"));
        boolean canSwap = found.form() == Form.UNKNOWN_ORDER && day != month;
        if (canSwap && orderMatters.isEmpty()) {
            orderMatters = Optional.of(groups.group());
        }
        return canSwap && !isDayFirst ? LocalDate.of(year, day, month) : LocalDate.of(year, month, day);
    }

    private LocalDate withYear(int month, int day) {
        int year = lastWithoutYear
                .map(LocalDate::getYear)
                .or(() -> options.year)
                .orElseThrow(
                        () -> new UnclearTimeException("has no year. Give the year of the first line with --year."));
        int lastMonth = lastWithoutYear.map(LocalDate::getMonthValue).orElse(month);
        int step = Math.abs(month - lastMonth) == 11 ? Integer.signum(lastMonth - month) : 0;
        LocalDate date = LocalDate.of(year + step, month, day);
        if (step == 0 && date.plusDays(MAX_STEP_BACK_WITHOUT_YEAR.toDays()).isBefore(lastWithoutYear.orElse(date))) {
            throw new UnclearTimeException(
                    "is more than a week before the line above it, so its year is not clear. Split"
                            + " the file here, and load each part with its --year.");
        }
        lastWithoutYear = Optional.of(date);
        return date;
    }

    private static LocalTime clock(Matcher groups) {
        int hour = number(groups.group("hour"));
        String half = groups.group("half");
        if (half != null) {
            ChronoField.CLOCK_HOUR_OF_AMPM.checkValidValue(hour);
            hour = hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
        }
        String fraction = Objects.requireNonNullElse(groups.group("fraction"), "") + "000";
        return LocalTime.of(
                hour,
                number(groups.group("minute")),
                number(groups.group("second")),
                number(fraction.substring(0, 3)) * 1_000_000);
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private ZoneOffset offsetOf(String abbreviation, LocalDateTime local) {
        ZoneOffset winter = zone.getRules().getStandardOffset(local.atZone(zone).toInstant());
        if (abbreviation.equals(TimeSpellings.abbreviation(zone, false))) {
            return winter;
        }
        if (abbreviation.equals(TimeSpellings.abbreviation(zone, true))) {
            return ZoneOffset.ofTotalSeconds(
                    winter.getTotalSeconds() + TimeZone.getTimeZone(zone).getDSTSavings() / 1_000);
        }
        throw new UnclearTimeException("has the abbreviation " + abbreviation + ", which can mean several zones. Give a"
                + " --zone that uses it, such as Europe/Berlin for CEST.");
    }

    private long inZone(LocalDateTime local, Optional<ZoneId> named) {
        usedZone |= named.isEmpty();
        ZoneId where = named.orElse(zone);
        ZoneOffsetTransition change = where.getRules().getTransition(local);
        if (change == null) {
            return local.atZone(where).toInstant().toEpochMilli();
        }
        InputOptions.Dst choice = options.dst.orElseThrow(() -> new UnclearTimeException(
                "was " + (change.isGap() ? "skipped" : "repeated") + " when the clocks changed in " + where
                        + ". Give --dst earlier or --dst later, or another --zone."));
        long before = local.toInstant(change.getOffsetBefore()).toEpochMilli();
        long after = local.toInstant(change.getOffsetAfter()).toEpochMilli();
        return choice == InputOptions.Dst.EARLIER ? Math.min(before, after) : Math.max(before, after);
    }

    /** Its message continues the sentence "The time … ". */
    private static final class UnclearTimeException extends DateTimeException {
        private static final long serialVersionUID = 1L;

        UnclearTimeException(String advice) {
            super(advice);
        }
    }
}
