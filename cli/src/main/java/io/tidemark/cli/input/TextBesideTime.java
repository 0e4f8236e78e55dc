package io.tidemark.cli.input;

import static io.tidemark.cli.input.TimeSpellings.COMMA;
import static io.tidemark.cli.input.TimeSpellings.isAt;

import io.tidemark.cli.input.LineTimeFinder.Found;
import io.tidemark.cli.input.LineTimeFinder.Position;
import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Count;
import io.tidemark.cli.input.WrittenTime.Form;
import io.tidemark.cli.input.WrittenTime.Zone;
import java.time.LocalTime;
import java.util.EnumMap;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses a log if the text beside its times could change their meaning. Used for one pass.
 *
 * <p>A message can begin with anything. So text may be a zone or a time of day only if nearly all records have one, or
 * if they repeat it as they would a zone.
 */
final class TextBesideTime {
    private static final String IGNORE = " If it is not part of the timestamp, pass --ignore-beside-time.";

    /** Zeros after the seconds, and digits after the milliseconds, change nothing. */
    private static final Pattern NO_CHANGE = Pattern.compile("(?<=[.,]\\d{3})\\d+|(?:[:.,]0+(?![\\d]))*");

    private static final Pattern MORE_DIGITS = Pattern.compile("[:.]?\\d+|" + COMMA + "\\d{1,9}(?![\\d,]|\\.\\d)");
    private static final Pattern HALF = Pattern.compile("\\h{0,2}(" + TimeSpellings.HALF_OF_DAY + ")");
    private static final Pattern FRACTION =
            Pattern.compile("(?<=:\\d\\d:\\d\\d)(?:\\.\\d+(?![\\d.])|" + COMMA + "\\d{3}(?![\\d,]|\\.\\d))");
    private static final Pattern SIGNED_NUMBER = Pattern.compile("[-+]\\d\\d?");
    private static final Pattern PADDED_OFFSET = Pattern.compile("[-+]0\\d(?::\\d\\d)?");
    private static final Pattern STATED_ZONE = Pattern.compile(
            "(?i:\\btime ?zone(?: is)?|\\btz|\\b(?:times|timestamps) (?:are in|are|in))[:= ]+\"?([\\w/:+-]+)");
    private static final Pattern CLOCK_NEXT = Pattern.compile(
            "(?:T|[^\\p{L}\\d]{1,5})(?:\\d{1,2}:\\d{1,2}|\\d\\d([.-])\\d\\d\\1\\d\\d(?!\\d|\\.\\d\\d?\\b))\\S*"
                    + "|([.-])\\d\\d\\2\\d\\d\\S*");
    /** Deep in a message, or at its end, 00:15 is rather a duration. */
    private static final Pattern CLOCK_ANYWHERE =
            Pattern.compile("(?<![\\d:.])(?:\\d{1,2}(?::\\d\\d?:|[h時时])\\d\\S*|\\d{1,2}(?::\\d\\d)? ?[AP]M\\b)"
                    + "|\\G(?:\\S*\\h+){0,3}\\W?\\d{1,2}:\\d\\d(?=\\W?\\h)"
                    + "|\\G\\D{1,6}(?:(?<count>(?:1\\d|2[0-3])[0-5]\\d)"
                    + "|(?:[01]\\d|2[0-3])(?:[0-5]\\d(?:[0-5]\\d)?|([.-])[0-5]\\d\\2[0-5]\\d))(?!\\d|\\.\\d\\d?\\b)");

    private static final Pattern ZONE_KEY = Pattern.compile(" (?:tz|timezone)=\"?([^\\s\"]+)");

    private final InputOptions options;
    private final TimeParser times;
    private final BadRows badRows;
    private final ZoneSpellings zones;
    private final boolean isChosenByUser;
    private final Matcher noChange = NO_CHANGE.matcher("").useTransparentBounds(true);
    private final Matcher moreDigits = MORE_DIGITS.matcher("").useTransparentBounds(true);
    private final Matcher half = HALF.matcher("");

    private final Matcher fraction = FRACTION.matcher("").useTransparentBounds(true);

    private long records;
    private Optional<Zone> zoneAbove = Optional.empty();
    private Optional<Zone> firstShortOffset = Optional.empty();

    /** Whether the first time of each spelling ends with AM or PM. */
    private final Map<Form, Boolean> hasHalf = new EnumMap<>(Form.class);

    private long recordsWithZone;
    private long paddedOffsets;
    private long repeatedZones;
    private String lastZone = "";
    private Optional<TimeDoubt> zoneNearby = Optional.empty();
    private final IntSummaryStatistics signedNumbers = new IntSummaryStatistics();
    private String lastDate = "";
    private long datesWithClockElsewhere;
    private long datesWithoutText;
    private Optional<InputException> clockElsewhere = Optional.empty();
    private boolean hasNumberAfterComma;
    private Optional<TimeDoubt> fractionBeforeComma = Optional.empty();

    TextBesideTime(InputOptions options, TimeParser times, BadRows badRows) {
        this.badRows = badRows;
        this.options = options;
        this.times = times;
        this.zones = times.spellings().zones();
        this.isChosenByUser = options.timeFormat.isPresent() || options.timeRegex.isPresent();
    }

    /** Notes a line of the header or banner, which can name the zone of the file. */
    void noteLineAbove(String line) {
        Matcher stated = STATED_ZONE.matcher(line);
        if (options.zone.isEmpty()
                && options.trial.isEmpty()
                && options.decision.isEmpty()
                && zoneAbove.isEmpty()
                && stated.find()) {
            zoneAbove = zones.whole(stated.group(1));
        }
    }

    /** Checks the line that begins a record, and returns its time. */
    WrittenTime check(long number, String line, Found found) {
        records++;
        if (options.ignoresBesideTime) {
            return found.time();
        }
        if (found.time() instanceof Count
                && isAt(moreDigits, line, found.end())
                && ":,".indexOf(line.charAt(found.end())) < 0) {
            throw readInPart(number, line, found, moreDigits.group());
        }
        if (!(found.time() instanceof Calendar time)) {
            return found.time();
        }
        if (time.timeOfDay().isEmpty()) {
            checkDateAlone(number, line, found);
            return time;
        }
        if (time.zone().isPresent()) {
            recordsWithZone++;
            requireSteadyOffset(number, line, found, time.zone().get());
            return time;
        }
        if (!isChosenByUser) {
            requireOneKindOfClock(number, found);
            return withZone(number, line, found, found.end(), time);
        }
        boolean hasFraction = isAt(fraction, line, found.end());
        int end = requireWholeClock(number, line, found, hasFraction ? fraction.end() : found.end(), time);
        return withZone(number, line, found, end, hasFraction ? withFraction(time) : time);
    }

    private Calendar withFraction(Calendar time) {
        int millis = Integer.parseInt((fraction.group() + "00").substring(1, 4));
        Optional<LocalTime> clock = time.timeOfDay().map(seconds -> seconds.withNano(millis * 1_000_000));
        return new Calendar(time.text(), time.form(), time.year(), time.month(), time.day(), clock, time.zone());
    }

    /** A zone moves by an hour in summer. Numbers that differ more are rather a part of the messages. */
    private void requireSteadyOffset(long number, String line, Found found, Zone zone) {
        if (zone.isCertain()
                || zone.name().length() != 3
                || !SIGNED_NUMBER.matcher(zone.name()).matches()
                || !line.startsWith(" ", found.end())
                || line.startsWith(" [", found.end())) {
            return;
        }
        if (firstShortOffset.isEmpty()) {
            firstShortOffset = Optional.of(zone);
        }
        String first = firstShortOffset.orElseThrow().name();
        if (Math.abs(Integer.parseInt(zone.name()) - Integer.parseInt(first)) > 1) {
            throw new TimeDoubt(
                    number,
                    found.time().text(),
                    "ends with a number that may be its UTC offset, but an earlier timestamp has " + first + "."
                            + IGNORE + " If the lines have different offsets, pass a --time-format that ends with X.");
        }
    }

    /** Among times of 24 hours, PM is rather the first word of a message. */
    private void requireOneKindOfClock(long number, Found found) {
        String time = found.time().text();
        boolean endsWithHalf = time.endsWith("M") || time.endsWith("m");
        boolean firstEndsWithHalf = hasHalf.computeIfAbsent(found.time().form(), _ -> endsWithHalf);
        if (firstEndsWithHalf != endsWithHalf && options.otherTimes.isEmpty()) {
            throw new TimeDoubt(
                    number,
                    time,
                    "differs from the earlier timestamps: only some have AM or PM."
                            + " If that word is part of the message, pass a --time-format without it, and"
                            + " --ignore-beside-time. Otherwise, pass --other-times split.");
        }
    }

    /** A pattern or an expression of the user can end too early. Returns where the time of day really ends. */
    private int requireWholeClock(long number, String line, Found found, int readEnd, Calendar time) {
        int end = isAt(noChange, line, readEnd) ? noChange.end() : readEnd;
        if (isAt(moreDigits, line, end)) {
            throw readInPart(number, line, found, moreDigits.group());
        }
        if (!isAt(half, line, end)) {
            return end;
        }
        if (TimeSpellings.isAfternoon(half.group(1))
                != (time.timeOfDay().orElseThrow().getHour() >= 12)) {
            throw readInPart(number, line, found, half.group().strip());
        }
        return half.end();
    }

    private void checkDateAlone(long number, String line, Found found) {
        Matcher next = CLOCK_NEXT.matcher(line);
        if (isAt(next, line, found.end()) || (isChosenByUser && TimeSpellings.isDigit(line, found.end()))) {
            throw readInPart(number, line, found, line.substring(found.end()).strip());
        }
        // A line that ends with its date is rather a part of a message. It does not count against the other lines.
        if (line.substring(found.end()).isBlank()) {
            datesWithoutText++;
        }
        Matcher clock = CLOCK_ANYWHERE.matcher(line);
        if (clock.region(found.end(), line.length()).find()
                || clock.region(0, Math.min(found.start(), found.end())).find()) {
            datesWithClockElsewhere++;
            // In a file with one line a day, 1000 is a count.
            String before = lastDate;
            lastDate = found.time().text();
            if (clock.group("count") != null && !before.equals(lastDate)) {
                return;
            }
            if (clockElsewhere.isEmpty()) {
                String other = InputException.quote(clock.group().strip());
                String problem = "is only a date, and " + other + " may be its time of day." + IGNORE;
                TimeDoubt doubt = new TimeDoubt(number, found.time().text(), problem);
                clockElsewhere = Optional.of(doubt.withExample(line.substring(found.start())));
            }
        }
    }

    /** In 08:15:02,120,a the 120 are milliseconds, unless other lines show that a field stands there. */
    private void checkComma(long number, String line, Found found) {
        String time = found.time().text();
        if (time.lastIndexOf(',') <= time.lastIndexOf(':')) {
            hasNumberAfterComma |= TimeSpellings.isDigit(line, found.end() + 1);
        } else if (fractionBeforeComma.isEmpty()) {
            fractionBeforeComma = Optional.of(new TimeDoubt(
                    number,
                    time,
                    "may end at its comma, as other timestamps do."
                            + " If this is a CSV file, name its columns with --columns."));
        }
    }

    private WrittenTime withZone(long number, String line, Found found, int end, Calendar time) {
        if (line.startsWith(",", end)) {
            checkComma(number, line, found);
        }
        Optional<Zone> stated = end == found.end() ? Optional.empty() : zones.after(line, end);
        if (found.position() == Position.LOGFMT && stated.isEmpty()) {
            Matcher key = ZONE_KEY.matcher(line);
            stated = key.find() ? zones.whole(key.group(1)) : Optional.empty();
        }
        if (stated.isPresent()) {
            recordsWithZone++;
            return time.with(time.text(), stated);
        }
        if (zoneAbove.filter(zone -> times.isChangedBy(time, zone)).isPresent()) {
            throw new TimeDoubt(
                    number,
                    time.text(),
                    "has no time zone, but an earlier line mentions "
                            + zoneAbove.get().name() + ". Specify the time zone with --zone.");
        }
        Optional<Zone> near = zones.near(line, end).or(() -> zoneBefore(line, found));
        Optional<String> doubt = near.filter(zone -> times.isChangedBy(time, zone))
                .map(Zone::name)
                .or(() -> zones.unknownAfter(line, end));
        if (near.isPresent() || doubt.isPresent()) {
            recordsWithZone++;
        }
        doubt.ifPresent(text -> noteUnreadZone(number, time, text, zones.isReadable(line, end)));
        return time;
    }

    private void noteUnreadZone(long number, Calendar time, String text, boolean isReadable) {
        if (SIGNED_NUMBER.matcher(text).matches()) {
            signedNumbers.accept(Integer.parseInt(text));
        }
        if (PADDED_OFFSET.matcher(text).matches()) {
            paddedOffsets++;
        }
        if (text.equals(lastZone)) {
            repeatedZones++;
        }
        lastZone = text;
        if (zoneNearby.isEmpty()) {
            zoneNearby = Optional.of(new TimeDoubt(
                    number,
                    time.text(),
                    "is next to " + InputException.quote(text)
                            + ", which may be its time zone. Specify the time zone with --zone, and pass"
                            + " --ignore-beside-time."
                            + (isReadable
                                    ? " If only such lines are in that time zone, pass --other-times"
                                            + " split instead."
                                    : "")));
        }
        // A followed log has no last line to wait for.
        if (options.decision.isPresent() && isZoneRepeated()) {
            badRows.doubt(zoneNearby.orElseThrow());
        }
    }

    /** Hardly any other number is written like +03. Other text must stay the same, in over a third of the records. */
    private boolean isZoneRepeated() {
        return paddedOffsets > 1 || (repeatedZones > 0 && (repeatedZones + 1) * 3 > records);
    }

    private Optional<Zone> zoneBefore(String line, Found found) {
        return found.start() < 4 || found.start() > 40 || found.position() == Position.ACCESS_LOG
                ? Optional.empty()
                : zones.near(" " + line.substring(0, found.start()), 0);
    }

    private static boolean isNearlyAll(long count, long all) {
        return count * 10 >= all * 9;
    }

    /** Returns the doubt that all lines together raise. */
    Optional<InputException> finish() {
        if (clockElsewhere.isPresent() && isNearlyAll(datesWithClockElsewhere, records - datesWithoutText)) {
            return clockElsewhere;
        }
        if (fractionBeforeComma.isPresent() && hasNumberAfterComma) {
            return Optional.of(fractionBeforeComma.get());
        }
        boolean isSteady = (long) signedNumbers.getMax() - signedNumbers.getMin() <= 1;
        boolean mayBeZone = isZoneRepeated() || (isSteady && isNearlyAll(recordsWithZone, records));
        if (zoneNearby.isPresent() && options.trial.isEmpty() && mayBeZone) {
            return Optional.of(zoneNearby.get());
        }
        return Optional.empty();
    }

    Optional<String> note() {
        return zoneNearby.map(
                doubt -> "text that looks like a time zone is treated as part of the message (first on line "
                        + doubt.line() + ")");
    }

    private static InputException readInPart(long number, String line, Found found, String rest) {
        String problem = "is followed by " + InputException.quote(rest) + ", which would change its value." + IGNORE;
        return new TimeDoubt(number, found.time().text(), problem).withExample(line.substring(found.start()));
    }
}
