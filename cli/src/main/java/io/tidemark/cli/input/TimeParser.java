package io.tidemark.cli.input;

import io.tidemark.cli.input.InputException.BadRow;
import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Count;
import io.tidemark.cli.input.WrittenTime.Form;
import io.tidemark.cli.input.WrittenTime.Invalid;
import io.tidemark.cli.input.WrittenTime.Zone;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts the times of one file to moments, from its first record to its last. Used for one pass. */
final class TimeParser {
    private static final long EARLIEST_NUMBER_MS =
            Instant.parse("2001-01-01T00:00:00Z").toEpochMilli();
    private static final long LATEST_FOLLOWED_NUMBER_MS =
            Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();
    private static final Pattern COMPACT_DATE = Pattern.compile("20\\d\\d[01]\\d[0-3]\\d");
    private static final List<String> UNITS = List.of("seconds", "milliseconds", "microseconds", "nanoseconds");
    private static final Duration MAX_STEP_BACK_WITHOUT_YEAR = Duration.ofDays(7);

    /** A change of the clocks goes back one hour. A longer step back is the next day. */
    private static final Duration MAX_STEP_BACK_WITHOUT_DATE = Duration.ofMinutes(65);

    /** What only the whole file shows. The first pass assumes it, and later passes know it. */
    record Reading(boolean isDayFirst, RepeatedHours.Findings repeatedHours) {
        static final Reading DAY_FIRST = new Reading(true, RepeatedHours.Findings.NONE);
        static final Reading MONTH_FIRST = new Reading(false, RepeatedHours.Findings.NONE);
    }

    /** A local minute in which the clocks were not changed. The next line is most likely in the same one. */
    private record Minute(long number, ZoneId zone, long offsetMs) {}

    private final InputOptions options;
    private final Clock clock;
    private final Reading reading;
    private final Optional<Instant> above;
    private final TimeSpellings spellings;
    private final RepeatedHours repeatedHours;
    private final BadRows badRows;
    private final Release012Lines oldLines;

    private ZoneId zone;
    private ZoneId lastZone;
    private long latestNumberMs;
    private Minute lastMinute = new Minute(0, ZoneOffset.UTC, 0);
    private Optional<String> unit = Optional.empty();
    private Optional<LocalDate> lastWithoutYear = Optional.empty();
    private Optional<LocalDateTime> lastWithoutDate = Optional.empty();
    private Optional<String> orderMatters = Optional.empty();
    private Optional<String> firstTime = Optional.empty();
    private Optional<LocalDate> firstDateFromAbove = Optional.empty();
    private boolean isOrderProven;
    private boolean usedZone;
    private boolean hasDatesAlone;

    TimeParser(InputOptions options, Clock clock, Reading reading) {
        this(options, clock, reading, Optional.empty(), new BadRows(options), new Release012Lines(options));
    }

    /**
     * @param clock gives the time of day and the zone of this machine
     * @param above the time of a line before the first one. It counts more than --year and --date.
     */
    TimeParser(
            InputOptions options,
            Clock clock,
            Reading reading,
            Optional<Instant> above,
            BadRows badRows,
            Release012Lines oldLines) {
        this.oldLines = oldLines;
        this.badRows = badRows;
        this.above = above;
        this.options = options;
        this.clock = clock;
        this.reading = reading;
        this.zone = options.zone.orElse(clock.getZone());
        this.lastZone = zone;
        this.spellings = new TimeSpellings(options, new ZoneSpellings(zone), LocalDate.now(clock));
        this.repeatedHours = new RepeatedHours(options.dst, reading.repeatedHours(), badRows);
    }

    /** Returns a parser for the text among JSON lines, which must not change how their times are read. */
    TimeParser forText() {
        return new TimeParser(options, clock, Reading.DAY_FIRST, Optional.empty(), badRows, oldLines);
    }

    TimeSpellings spellings() {
        return spellings;
    }

    long nowMs() {
        return clock.millis();
    }

    /** Notes that the file says which zone its times have. Only --zone counts more. */
    void assumeZone(ZoneId stated) {
        zone = options.zone.orElse(stated);
    }

    /** Returns the zone in which the last date was read. */
    ZoneId lastZone() {
        return lastZone;
    }

    boolean usedMachineZone() {
        return usedZone && options.zone.isEmpty() && zone.equals(clock.getZone());
    }

    /** Returns the first time that would be another one if day and month changed places. */
    Optional<String> orderMatters() {
        return orderMatters;
    }

    /** Returns whether the order of day and month matters, and this pass only tries one. */
    boolean isOrderOpen() {
        return orderMatters.isPresent()
                && options.decision.flatMap(Decision::isDayFirst).isEmpty();
    }

    boolean hasDatesAlone() {
        return hasDatesAlone || options.decision.filter(Decision::hasDatesAlone).isPresent();
    }

    /** Returns whether a date exists only with this order of day and month. */
    boolean isOrderProven() {
        return isOrderProven;
    }

    /** Returns the text of the first time, if the times have no year or no date. */
    Optional<String> firstUndatedTime() {
        return lastWithoutYear.isPresent() || lastWithoutDate.isPresent() ? firstTime : Optional.empty();
    }

    /** Call this after the last time. Returns how later passes must read the file. */
    Reading finish() {
        return new Reading(reading.isDayFirst(), repeatedHours.finish());
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        firstTime.ifPresent(time -> notes.add("timestamps look like " + InputException.quote(time)));
        unit.ifPresent(name -> notes.add("timestamp unit: " + name + " since 1970"));
        orderMatters.ifPresent(
                _ -> notes.add(reading.isDayFirst() ? "date order: day before month" : "date order: month before day"));
        firstDateFromAbove.ifPresent(
                date -> notes.add("date of the first line: " + date + ", based on earlier loads of this log"));
        if (usedZone) {
            notes.add("time zone: " + (zone.equals(ZoneOffset.UTC) ? "UTC" : zone));
        }
        if (!reading.repeatedHours().orders().isEmpty()) {
            notes.add("timestamps in the repeated hour at the end of daylight saving time are resolved by"
                    + " the order of the lines");
        }
        return notes;
    }

    /** Returns the time in epoch milliseconds. */
    long parse(long line, WrittenTime time) {
        if (time.text().isEmpty()) {
            throw new BadRow(line, "the record has no timestamp. Add one, or remove the record.");
        }
        if (time instanceof Invalid invalid) {
            throw bad(line, time, invalid.reason()).withExample(invalid.needsFormat() ? time.text() : null);
        }
        long timeMs;
        try {
            timeMs = time instanceof Calendar calendar ? fromCalendar(line, calendar) : fromNumber(line, time);
        } catch (DateTimeException | ArithmeticException e) {
            throw bad(line, time, TimeSpellings.doesNotExist(e));
        }
        if (timeMs < 0) {
            throw bad(line, time, "is before 1970, which is not supported.");
        }
        hasDatesAlone |= !time.hasTimeOfDay();
        if (firstTime.isEmpty()) {
            firstTime = Optional.of(time.text());
        }
        return timeMs;
    }

    /**
     * Returns the most likely meaning of a time, to compare it with others. Changes nothing.
     *
     * @param nearMs gives the year or the date, if the time has none
     */
    Optional<Long> estimate(WrittenTime time, long nearMs) {
        if (time instanceof Count) {
            BigDecimal number = new BigDecimal(time.text());
            return unitOf(number).map(index -> toMillis(number, index));
        }
        if (!(time instanceof Calendar written)) {
            return Optional.empty();
        }
        try {
            LocalDate near = LocalDate.ofInstant(Instant.ofEpochMilli(nearMs), zone);
            int year = written.year() == Calendar.NO_YEAR ? near.getYear() : written.year();
            LocalDateTime local = (written.form() == Form.NO_DATE ? near : dateInOrder(written, year))
                    .atTime(written.timeOfDay().orElse(LocalTime.MIDNIGHT));
            ZoneId where = written.zone()
                    .flatMap(named -> spellings.zones().resolve(named.name(), local))
                    .orElse(zone);
            return Optional.of(local.atZone(where).toInstant().toEpochMilli());
        } catch (DateTimeException | ArithmeticException _) {
            return Optional.empty();
        }
    }

    /** Returns whether a time without a zone would be another moment in this one. */
    boolean isChangedBy(Calendar time, Zone other) {
        LocalDateTime anyTime = LocalDateTime.now(clock);
        try {
            return spellings.zones().resolve(other.name(), anyTime).isEmpty()
                    || !estimate(time, nowMs()).equals(estimate(time.with(time.text(), Optional.of(other)), nowMs()));
        } catch (DateTimeException _) {
            return true;
        }
    }

    private long fromNumber(long line, WrittenTime time) {
        BigDecimal number = new BigDecimal(time.text());
        int index = unitOf(number)
                .or(() -> unitOfFutureTime(line, number))
                .orElseThrow(
                        () -> bad(line, time, "is not a Unix time between 2001 and now, in seconds or a smaller unit.")
                                .withExample(time.text()));
        String name = UNITS.get(index);
        if (!unit.orElse(name).equals(name)) {
            throw bad(
                    line,
                    time,
                    "is in " + name + ", but earlier timestamps are in " + unit.get() + ". Use the same unit for all.");
        }
        unit = Optional.of(name);
        return toMillis(number, index);
    }

    private Optional<Integer> unitOf(BigDecimal number) {
        double millis = number.doubleValue() * 1_000;
        for (int i = 0; i < UNITS.size() && millis >= EARLIEST_NUMBER_MS; i++, millis /= 1_000) {
            if (millis > latestNumberMs && millis < EARLIEST_NUMBER_MS * 1_000.0) {
                // A file that is followed can be open for days.
                latestNumberMs = nowMs() + Duration.ofDays(1).toMillis();
            }
            if (millis <= latestNumberMs) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    /** A wrong clock must not end a followed log. But a first time such as 20240309081502 needs --time-format. */
    private Optional<Integer> unitOfFutureTime(long line, BigDecimal number) {
        if (!options.isFollowed
                || oldLines.contains(line)
                || (unit.isEmpty()
                        && COMPACT_DATE.matcher(number.toPlainString()).lookingAt())) {
            return Optional.empty();
        }
        double millis = number.doubleValue() * 1_000;
        for (int i = 0; i < UNITS.size() && millis >= EARLIEST_NUMBER_MS; i++, millis /= 1_000) {
            if (millis < LATEST_FOLLOWED_NUMBER_MS) {
                oldLines.noteNewRecord();
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    private static long toMillis(BigDecimal number, int unitIndex) {
        return number.movePointLeft(3 * (unitIndex - 1)).longValue();
    }

    private long fromCalendar(long line, Calendar time) {
        LocalDateTime local = date(line, time).atTime(time.timeOfDay().orElse(LocalTime.MIDNIGHT));
        ZoneId where = zoneOf(line, time, local);
        lastZone = where;
        long localMs =
                Math.multiplyExact(local.toEpochSecond(ZoneOffset.UTC), 1_000) + local.get(ChronoField.MILLI_OF_SECOND);
        long minute = Math.floorDiv(localMs, 60_000);
        if (lastMinute.number() != minute || !lastMinute.zone().equals(where)) {
            ZoneOffsetTransition change = where.getRules().getTransition(local);
            if (change != null) {
                return atClockChange(line, time, local, change, where);
            }
            lastMinute =
                    new Minute(minute, where, where.getRules().getOffset(local).getTotalSeconds() * 1_000L);
        }
        long timeMs = localMs - lastMinute.offsetMs();
        repeatedHours.add(line, timeMs);
        return timeMs;
    }

    private long atClockChange(
            long line, Calendar time, LocalDateTime local, ZoneOffsetTransition change, ZoneId where) {
        // A date in a file must keep the time that earlier releases gave it, or a follower would write its records
        // again.
        if (!time.hasTimeOfDay() && options.isTyped) {
            return local.toLocalDate().atStartOfDay(where).toInstant().toEpochMilli();
        }
        long before = local.toInstant(change.getOffsetBefore()).toEpochMilli();
        if (change.isOverlap()) {
            return repeatedHours.choose(line, time.text(), change, where.getId(), before);
        }
        if (options.dst.isEmpty()) {
            badRows.doubt(new TimeDoubt(
                    line,
                    time.text(),
                    TimeDoubt.CLOCK_CHANGE,
                    "was skipped when the clocks changed in " + where
                            + ". Pass --dst earlier or --dst later, or a different --zone."));
        }
        return options.dst.equals(Optional.of(InputOptions.Dst.LATER))
                ? before
                : local.toInstant(change.getOffsetAfter()).toEpochMilli();
    }

    private ZoneId zoneOf(long line, Calendar time, LocalDateTime local) {
        if (time.zone().isEmpty()
                || ((options.ignoresBesideTime || options.trial.isPresent())
                        && !time.zone().get().isCertain())) {
            usedZone = true;
            return zone;
        }
        String name = time.zone().get().name();
        return spellings
                .zones()
                .resolve(name, local)
                .or(() -> onlyMeaning(line, time, name, local))
                .orElseThrow(() -> new TimeDoubt(
                        line,
                        time.text(),
                        TimeDoubt.ABBREVIATION,
                        "has the abbreviation " + name
                                + ", which can mean several time zones. Pass a --zone that uses it"
                                + ZoneSpellings.userOf(name)
                                        .map(id -> ", such as --zone " + id)
                                        .orElse("")
                                + ". With --ignore-beside-time, the abbreviation is ignored and only --zone applies."));
    }

    /** With --time-format, an abbreviation needs no --zone if all zones that use it agree, as they do on SGT. */
    private Optional<ZoneId> onlyMeaning(long line, Calendar time, String abbreviation, LocalDateTime local) {
        if (time.form() != Form.PATTERN || !ZoneAbbreviations.isAdded(abbreviation) || oldLines.contains(line)) {
            return Optional.empty();
        }
        Optional<ZoneId> meaning = spellings.zones().onlyMeaning(abbreviation, local);
        if (meaning.isPresent()) {
            oldLines.noteNewRecord();
        }
        return meaning;
    }

    private LocalDate date(long line, Calendar time) {
        if (time.form() == Form.NO_DATE) {
            return dateFromOption(line, time);
        }
        if (time.year() == Calendar.NO_YEAR) {
            return withYear(line, time);
        }
        if (time.form() == Form.UNKNOWN_ORDER && time.day() != time.month()) {
            requireOrder(line, time);
        }
        return dateInOrder(time, time.year());
    }

    private LocalDate dateInOrder(Calendar time, int year) {
        return time.form() == Form.UNKNOWN_ORDER && !reading.isDayFirst()
                ? LocalDate.of(year, time.day(), time.month())
                : LocalDate.of(year, time.month(), time.day());
    }

    /** A date that exists only in the other order is no bad row. It shows that this pass has the wrong order. */
    private void requireOrder(long line, Calendar time) {
        boolean fitsDayFirst = exists(time.year(), time.month(), time.day());
        boolean fitsMonthFirst = exists(time.year(), time.day(), time.month());
        if (orderMatters.isEmpty() && (fitsDayFirst || fitsMonthFirst)) {
            orderMatters = Optional.of(time.text());
        }
        if (fitsDayFirst != fitsMonthFirst && fitsDayFirst != reading.isDayFirst()) {
            throw new TimeDoubt(
                    line,
                    time.text(),
                    "has day and month in a different order than the earlier timestamps."
                            + " Correct it, or pass --time-format and --skip-bad.");
        }
        isOrderProven |= fitsDayFirst != fitsMonthFirst;
    }

    private static boolean exists(int year, int month, int day) {
        return month >= 1 && month <= 12 && YearMonth.of(year, month).isValidDay(day);
    }

    private LocalDate withYear(long line, Calendar time) {
        int year = lastWithoutYear
                .map(LocalDate::getYear)
                .or(() -> options.year.map(option -> firstYear(time, option)))
                .orElseThrow(() -> new TimeDoubt(
                        line, time.text(), "has no year. Specify the year of the first line with --year."));
        int lastMonth = lastWithoutYear.map(LocalDate::getMonthValue).orElse(time.month());
        int step = Math.abs(time.month() - lastMonth) == 11 ? Integer.signum(lastMonth - time.month()) : 0;
        LocalDate date = LocalDate.of(year + step, time.month(), time.day());
        if (date.plusDays(MAX_STEP_BACK_WITHOUT_YEAR.toDays()).isBefore(lastWithoutYear.orElse(date))) {
            throw new TimeDoubt(
                    line,
                    time.text(),
                    "is more than a week earlier than the previous line, so its year is ambiguous."
                            + " Split the file here, and load each part with its own --year.");
        }
        lastWithoutYear = Optional.of(date);
        return date;
    }

    /** Takes the year that is nearest to the line above the file. */
    private int firstYear(Calendar time, int option) {
        if (above.isEmpty()) {
            return option;
        }
        LocalDate near = LocalDate.ofInstant(above.get(), zone);
        int year = near.getYear() + (near.getMonthValue() - time.month()) / 7;
        if (year != option) {
            firstDateFromAbove = Optional.of(LocalDate.of(year, time.month(), time.day()));
        }
        return year;
    }

    /** Takes the first day on which the time is not long before the line above it. */
    private LocalDate dateFromOption(long line, Calendar time) {
        LocalDate first = options.date.orElseThrow(
                () -> new TimeDoubt(line, time.text(), "has no date. Specify the date of the first line with --date."));
        LocalTime timeOfDay = time.timeOfDay().orElseThrow();
        boolean isFirst = lastWithoutDate.isEmpty();
        LocalDateTime lowest = lastWithoutDate
                .or(() -> above.map(moment -> LocalDateTime.ofInstant(moment, zone)))
                .map(last -> last.minus(MAX_STEP_BACK_WITHOUT_DATE))
                .orElse(first.atStartOfDay());
        LocalDateTime local = lowest.with(timeOfDay);
        lastWithoutDate = Optional.of(local.isBefore(lowest) ? local.plusDays(1) : local);
        LocalDate date = lastWithoutDate.get().toLocalDate();
        if (isFirst && !date.equals(first)) {
            firstDateFromAbove = Optional.of(date);
        }
        return date;
    }

    private static BadRow bad(long line, WrittenTime time, String reason) {
        return new BadRow(line, "the timestamp " + InputException.quote(time.text()) + " " + reason);
    }
}
