package io.tidemark.cli.input;

import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Form;
import io.tidemark.cli.input.WrittenTime.Invalid;
import io.tidemark.cli.input.WrittenTime.Zone;
import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.format.SignStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The spelling that --time-format describes. Not thread-safe. */
final class TimePattern {
    /** Patterns of strftime or JavaScript. In Java, Y is the year of a numbered week, and D the day of the year. */
    private static final Pattern FOREIGN = Pattern.compile("%[A-Za-z]|^(?!.*w).*Y|^(?=.*M).*D");

    /** Quoted text, a year of two digits, and milliseconds after a colon. */
    private static final Pattern OWN_FIELDS =
            Pattern.compile("'[^']*'|(?<![yu])(?:yy|uu)(?![yu])|(?<=s:)SSS(?!S)(?!.*])");

    /** A pattern that takes these letters for ordinary text would lose the zone. */
    private static final Pattern QUOTED_UTC = Pattern.compile(".*' ?(?:Z|UTC|GMT)'[^HhKkms]*");

    private static final Pattern SHARED_ABBREVIATION = Pattern.compile("\\b[ICB]ST\\b");

    private static final Pattern WORD = Pattern.compile("[A-Z]{3,5}\\b");

    /** The letters for the short name of a zone, outside quoted text. */
    private static final Pattern ZONE_LETTERS = Pattern.compile("(?<!z)z{1,3}(?!z)(?=(?:[^']*'[^']*')*[^']*$)");

    private final String pattern;
    private final int latestYear;
    private final DateTimeFormatter formatter;

    /** For each abbreviation that Java lacks, the pattern with that text in the place of the zone. */
    private final Map<String, DateTimeFormatter> byAbbreviation = new HashMap<>();

    private final Optional<Zone> quotedZone;
    private final boolean hasZoneName;
    private final boolean lacksDay;
    private final LocalDate latestDate;
    private Optional<WrittenTime> last = Optional.empty();

    /** A year of two digits is at most a year after {@code today}. */
    TimePattern(String pattern, LocalDate today) {
        String letters = pattern.replaceAll("'[^']*'", "");
        if (FOREIGN.matcher(letters).find()) {
            throw new InputException(
                    "--time-format takes a Java DateTimeFormatter pattern, such as 'dd/MM/yyyy HH:mm:ss'."
                            + " The year is yyyy, not YYYY or %Y, and the day is dd, not DD or %d.");
        }
        this.latestDate = letters.matches(".*(?<![yu])(?:yy|uu)(?![yu]).*") ? today.plusYears(1) : LocalDate.MAX;
        this.lacksDay = letters.matches("[yuML\\P{L}]+");
        this.pattern = pattern;
        this.latestYear = today.getYear() + 1;
        this.formatter = formatter(pattern);
        this.quotedZone =
                QUOTED_UTC.matcher(pattern).matches() ? Optional.of(new Zone("Z", 0, false)) : Optional.empty();
        this.hasZoneName = letters.contains("z");
    }

    private DateTimeFormatter formatter(String pattern) {
        DateTimeFormatterBuilder builder = new DateTimeFormatterBuilder().parseCaseInsensitive();
        int end = 0;
        try {
            for (Matcher field = OWN_FIELDS.matcher(pattern); field.find(); end = field.end()) {
                builder.appendPattern(pattern.substring(end, field.start()));
                switch (field.group()) {
                    case "yy", "uu" -> builder.appendValueReduced(ChronoField.YEAR, 2, 2, latestYear - 99);
                    // They are a number like the seconds before them: 7 is 007, and not 700.
                    case "SSS" -> builder.appendValue(ChronoField.MILLI_OF_SECOND, 1, 3, SignStyle.NOT_NEGATIVE);
                    default -> builder.appendPattern(field.group());
                }
            }
            builder.appendPattern(pattern.substring(end));
        } catch (IllegalArgumentException e) {
            throw new InputException("--time-format is not a valid pattern (" + e.getMessage()
                    + "). An example is 'dd/MM/yyyy HH:mm:ss'.");
        }
        if (lacksDay) {
            builder.parseDefaulting(ChronoField.MONTH_OF_YEAR, 1).parseDefaulting(ChronoField.DAY_OF_MONTH, 1);
        }
        return builder.parseDefaulting(ChronoField.ERA, 1)
                .toFormatter(Locale.ENGLISH)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** Returns the time that begins at this position. A month or year means its first day, unless a day follows. */
    Optional<WrittenTime> at(String text, int position) {
        ParsePosition end = new ParsePosition(position);
        Optional<String> abbreviation = Optional.empty();
        try {
            if (formatter.parseUnresolved(text, end) == null) {
                abbreviation = abbreviationAt(text, end.getErrorIndex());
                end = new ParsePosition(position);
                if (abbreviation.isEmpty() || formatterWith(abbreviation).parseUnresolved(text, end) == null) {
                    return Optional.empty();
                }
            }
        } catch (DateTimeException _) {
            // Only an offset out of range is thrown here.
            return Optional.empty();
        }
        if (lacksDay
                && TimeSpellings.isDigit(text, end.getIndex() + 1)
                && "-/.".indexOf(text.charAt(end.getIndex())) >= 0) {
            return Optional.empty();
        }
        String found = text.substring(position, end.getIndex());
        if (last.isEmpty() || !last.get().text().equals(found)) {
            last = Optional.of(read(found, abbreviation));
        }
        return last;
    }

    private Optional<String> abbreviationAt(String text, int position) {
        if (!hasZoneName) {
            return Optional.empty();
        }
        Matcher word = WORD.matcher(text).region(position, text.length());
        return word.lookingAt() ? Optional.of(word.group()).filter(ZoneAbbreviations::isAdded) : Optional.empty();
    }

    private DateTimeFormatter formatterWith(Optional<String> abbreviation) {
        // The brackets keep the quotes apart from those of a text beside them.
        return abbreviation
                .map(name -> byAbbreviation.computeIfAbsent(
                        name, _ -> formatter(ZONE_LETTERS.matcher(pattern).replaceAll("['" + name + "']"))))
                .orElse(formatter);
    }

    private WrittenTime read(String text, Optional<String> abbreviation) {
        try {
            TemporalAccessor parsed = formatterWith(abbreviation).parse(text);
            return resolve(
                    text,
                    parsed,
                    abbreviation.map(name -> new Zone(name, 0, true)).or(() -> zone(text, parsed)));
        } catch (DateTimeException e) {
            return new Invalid(
                    text, Form.PATTERN, TimeSpellings.doesNotExist(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    private WrittenTime resolve(String text, TemporalAccessor parsed, Optional<Zone> zone) {
        LocalDate date = parsed.query(TemporalQueries.localDate());
        Optional<LocalTime> time = Optional.ofNullable(parsed.query(TemporalQueries.localTime()));
        if (time.isEmpty()
                && (parsed.isSupported(ChronoField.HOUR_OF_AMPM) || parsed.isSupported(ChronoField.MINUTE_OF_HOUR))) {
            return new Invalid(
                    text,
                    Form.PATTERN,
                    "has a missing or ambiguous hour. In --time-format, HH is the hour of the day,"
                            + " and MM is the month.");
        }
        if (date != null) {
            int year = date.getYear() - (date.isAfter(latestDate) ? 100 : 0);
            return new Calendar(text, Form.PATTERN, year, date.getMonthValue(), date.getDayOfMonth(), time, zone);
        }
        if (parsed.isSupported(ChronoField.DAY_OF_MONTH)) {
            int month = parsed.get(ChronoField.MONTH_OF_YEAR);
            return new Calendar(
                    text, Form.PATTERN, Calendar.NO_YEAR, month, parsed.get(ChronoField.DAY_OF_MONTH), time, zone);
        }
        return time.isPresent()
                ? new Calendar(text, Form.NO_DATE, Calendar.NO_YEAR, 0, 0, time, zone)
                : new Invalid(text, Form.PATTERN, "has no date. --time-format needs a day (dd) and a month (MM).");
    }

    /** Java takes IST, CST and BST for one of their zones, without a doubt. So these stay abbreviations. */
    private Optional<Zone> zone(String text, TemporalAccessor parsed) {
        Matcher name = SHARED_ABBREVIATION.matcher(text);
        if (hasZoneName && name.find()) {
            return Optional.of(new Zone(name.group(), 0, true));
        }
        return Optional.ofNullable(parsed.query(TemporalQueries.zone()))
                .map(zone -> new Zone(zone.getId(), 0, true))
                .or(() -> quotedZone);
    }
}
