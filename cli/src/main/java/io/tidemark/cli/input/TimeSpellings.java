package io.tidemark.cli.input;

import com.ethlo.time.ITU;
import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Count;
import io.tidemark.cli.input.WrittenTime.Form;
import io.tidemark.cli.input.WrittenTime.Invalid;
import io.tidemark.cli.input.WrittenTime.Zone;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognises the ways in which files write times: a date, then a time of day, then a zone. Not thread-safe. */
final class TimeSpellings {
    static final String WEEKDAY = "(?i:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? +";
    static final String MONTH_NAME = "(?i:Jan(?:uary)?|Feb(?:ruary)?|Mar(?:ch)?|Apr(?:il)?|May|June?|July?|Aug(?:ust)?|"
            + "Sep(?:t|tember)?|Oct(?:ober)?|Nov(?:ember)?|Dec(?:ember)?)";

    private static final String MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec";
    private static final Set<String> NAMES = Set.of((MONTHS + " mon tue wed thu fri sat sun").split(" ", -1));
    private static final String MONTH = "(" + MONTH_NAME + ")\\.?";
    private static final String DAY = "(\\d{1,2})(?:st|nd|rd|th)?";

    /** In 14-Nov-2205:22, a year of two digits runs into the hour. */
    private static final String YEAR = "(?!2[1-9]\\d\\d[:h.-]\\d)(\\d{4})";

    private static final List<DateSpelling> DATES = List.of(
            new DateSpelling(Form.YEAR_FIRST, "(\\d{4})[-/.](\\d{1,2})[-/.](\\d{1,2})", 1, 2, 3),
            new DateSpelling(Form.UNKNOWN_ORDER, "(\\d{1,2})[-/.](\\d{1,2})[-/.]" + YEAR, 3, 2, 1),
            new DateSpelling(
                    Form.DAY_AND_MONTH_NAME,
                    "(?:" + WEEKDAY + ")?" + DAY + "[-/ .]+" + MONTH + "[-/ ,]+" + YEAR,
                    3,
                    2,
                    1),
            new DateSpelling(
                    Form.MONTH_NAME_AND_DAY,
                    "(?:" + WEEKDAY + ")?" + MONTH + " +" + DAY + "(?:,? +(\\d{4}))?",
                    3,
                    1,
                    2),
            new DateSpelling(Form.GLOG, "[IWEF](\\d{4})?(\\d\\d)(\\d\\d)(?= \\d\\d:\\d\\d:)", 1, 2, 3));

    private static final String MORNING = "上午|午前|오전|vorm\\.";
    private static final String AFTERNOON = "下午|午後|오후|nachm\\.";
    private static final Pattern IS_AFTERNOON = Pattern.compile("[Pp]|" + AFTERNOON);

    /** AM or PM, but not the beginning of a name such as pm-prod or pm-01. */
    static final String HALF_OF_DAY =
            "(?![ap]m-\\d{1,3}(?![\\d:]))[AaPp](?:[Mm](?:\\b(?![-.]\\p{L})|(?=Z))|\\. ?[Mm]\\.)" + "|(?:" + MORNING
                    + "|" + AFTERNOON + ")(?!\\p{L})";

    /** The comma before a fraction. If a comma stands before the time of day too, both separate fields. */
    static final String COMMA = "(?<!,\\d\\d?:\\d\\d:\\d\\d),";

    /** A comma can also end the time, in a row of numbers. Only a fraction of a usual length is followed by another. */
    private static final String CLOCK = "(\\d{1,2}):(\\d\\d)(?::(\\d\\d)"
            + "(\\.\\d+|" + COMMA + "(?:(?:\\d{9}|\\d{6}|\\d{3})(?!\\.?\\d)|\\d{1,9}(?![\\d,]|\\.\\d)))?)?"
            + "(?:\\h?(" + HALF_OF_DAY + "))?";

    private static final String BEFORE_CLOCK = "(?:[Tt]|,? +at +| time=|[\\h,;|@/:_-]++|]\\h?\\[|\"[,;\\t]\")"
            + "(?:(?:[AP]M|" + MORNING + "|" + AFTERNOON + ")\\h?)?";

    /** After a bare hyphen, 05:00 is more often an offset than a time of day. */
    private static final Pattern CLOCK_AFTER_DATE = Pattern.compile("(?!-\\d\\d:\\d\\d(?!:))" + BEFORE_CLOCK + CLOCK);

    private static final Pattern HALF_BEFORE = Pattern.compile("[AP]M|" + MORNING + "|" + AFTERNOON);

    private static final Pattern CLOCK_ALONE = Pattern.compile(CLOCK);
    private static final Pattern BEFORE_DATE = Pattern.compile(",?\\h+(?:on |- )?");
    private static final Pattern YEAR_AT_END =
            Pattern.compile(" (?:19|20)\\d\\d\\b(?![:.]\\d|[-.]\\w|:[\\da-f]{0,4}:)");

    /** A date that goes on like this was only understood in part. */
    private static final Pattern MORE_THAN_A_DATE =
            Pattern.compile("[:.]?\\d| \\d{1,2}\\.\\d|T\\d|" + BEFORE_CLOCK + "\\d{1,2}:\\d");

    private static final Pattern NUMBER = Pattern.compile("\\d{9,19}(?:\\.\\d{1,9})?(?![\\w.])");
    private static final Pattern DOT_NET_DATE = Pattern.compile("/Date\\((\\d{9,13})(?:[-+]\\d{4})?\\)/");
    private static final Pattern SPREADSHEET_DAYS = Pattern.compile("\\d{5}([.,]\\d+)?");
    private static final Pattern TIME_OF_DAY = Pattern.compile(CLOCK + "(?: ?(?:[A-Z]{1,4}|[+-]\\d\\d(?::?\\d\\d)?))?");

    private static final Pattern WORD_GAP = Pattern.compile("[^A-Za-z]+|(?<=[a-z])(?=[A-Z])");
    private static final Pattern EVENT_NAME = Pattern.compile("(?:(?i:[_ -]at)|[a-z]At)$");
    private static final Pattern DURATION =
            Pattern.compile("elapsed|duration|latency|time taken|took|spent|remaining|timeout"
                    + "|\\b(?:up|down|life|run|cpu|wall|idle|wait|total|response|processing|execution) ?time\\b");

    /** Each unit adds three digits to a count of seconds. */
    private static final List<Pattern> UNITS_IN_NAMES = Stream.of("ms|msec|milli", "us|usec|micro", "ns|nsec|nano")
            .map(unit -> Pattern.compile(" (?:" + unit + ")(?:s|seconds)?$"))
            .toList();

    /** The numbers say which group of the pattern has the year, the month and the day. */
    private record DateSpelling(Form form, Pattern pattern, int year, int month, int day) {
        DateSpelling(Form form, String pattern, int year, int month, int day) {
            this(form, Pattern.compile(pattern), year, month, day);
        }
    }

    private final InputOptions options;
    private final ZoneSpellings zones;
    private final Optional<TimePattern> pattern;
    private final List<Matcher> dates =
            DATES.stream().map(date -> date.pattern().matcher("")).toList();
    private final Matcher clockAfterDate = CLOCK_AFTER_DATE.matcher("");
    private final Matcher clockAlone = CLOCK_ALONE.matcher("");
    private final Matcher number = NUMBER.matcher("");
    private @Nullable WrittenTime lastRead;

    TimeSpellings(InputOptions options, ZoneSpellings zones, LocalDate today) {
        this.options = options;
        this.zones = zones;
        this.pattern = options.timeFormat.map(format -> new TimePattern(format, today));
    }

    ZoneSpellings zones() {
        return zones;
    }

    /** Returns the time that begins at this position. A number does not count. */
    Optional<WrittenTime> at(String text, int position) {
        if (pattern.isPresent()) {
            return pattern.get()
                    .at(text, position)
                    .map(time ->
                            withZoneAfter(time, text, position + time.text().length()));
        }
        return mayBeginTime(text, position)
                ? dateFirst(text, position).or(() -> clockFirst(text, position))
                : Optional.empty();
    }

    /** Most words and numbers fail this test, which is much quicker than the patterns. */
    private static boolean mayBeginTime(String text, int position) {
        int end = position;
        while (isDigit(text, end)) {
            end++;
        }
        if (end > position) {
            return end - position <= 4 && end + 2 < text.length() && "-/.: snrt".indexOf(text.charAt(end)) >= 0;
        }
        return beginsWithName(text, position)
                || (isDigit(text, position + 1) && "IWEF".indexOf(text.charAt(position)) >= 0);
    }

    /** Returns whether the name of a month or weekday may begin at this position. */
    static boolean beginsWithName(String text, int position) {
        return position + 3 < text.length()
                && "jfmasondtwJFMASONDTW".indexOf(text.charAt(position)) >= 0
                && NAMES.contains(text.substring(position, position + 3).toLowerCase(Locale.ROOT));
    }

    /** Returns the number at this position, if it has enough digits for a time since 1970. */
    Optional<WrittenTime> numberAt(String text, int position) {
        return isDigit(text, position + 8) && isAt(number, text, position)
                ? Optional.of(new Count(number.group()))
                : Optional.empty();
    }

    /** Returns whether a field has a time. A phone number looks like seconds, so a number also needs a fitting name. */
    boolean looksLikeTime(String fieldName, String text) {
        return whole(text)
                        .filter(time -> time.form() != Form.NO_DATE || options.date.isPresent())
                        .isPresent()
                || (pattern.isEmpty() && isNumber(text) && namesTime(fieldName, text));
    }

    /** Returns whether a field has a number, and a name like created_at. Other times are more likely than this one. */
    boolean isNumberOfEvent(String fieldName, String text) {
        return pattern.isEmpty()
                && isNumber(text)
                && EVENT_NAME.matcher(fieldName).find();
    }

    static boolean isUsualName(String fieldName) {
        return List.of("time", "timestamp", "@timestamp", "ts").contains(fieldName.toLowerCase(Locale.ROOT));
    }

    static boolean namesTime(String fieldName, String number) {
        String name = fieldName.toLowerCase(Locale.ROOT);
        return name.contains("time") ? !namesDuration(fieldName, number) : name.equals("ts") || name.endsWith(".ts");
    }

    /** The name of a duration says so, or has a unit in which the value is too small for a time since 1970. */
    static boolean namesDuration(String fieldName, String value) {
        int digits = value.indexOf('.') < 0 ? value.length() : value.indexOf('.');
        String words = WORD_GAP.matcher(fieldName.substring(fieldName.lastIndexOf('.') + 1))
                .replaceAll(" ")
                .strip()
                .toLowerCase(Locale.ROOT);
        return DURATION.matcher(words).find()
                || IntStream.range(0, UNITS_IN_NAMES.size())
                        .anyMatch(i -> digits <= 3 * (i + 4)
                                && UNITS_IN_NAMES.get(i).matcher(words).find());
    }

    /** Returns the time that the text must be, or why it is none. */
    WrittenTime read(String text) {
        // Neighbouring rows often have the same time.
        if (lastRead == null || !lastRead.text().equals(text)) {
            lastRead = readNew(text);
        }
        return lastRead;
    }

    private WrittenTime readNew(String text) {
        if (pattern.isEmpty() && isNumber(text)) {
            return new Count(text);
        }
        return whole(text).orElseGet(() -> {
            Matcher dotNet = DOT_NET_DATE.matcher(text);
            return dotNet.matches() ? new Count(dotNet.group(1)) : unclear(text);
        });
    }

    private Invalid unclear(String text) {
        Optional<String> reason = options.timeFormat.isPresent() ? Optional.empty() : otherRemedy(text);
        String spelling = options.timeFormat
                .map(format -> "does not match --time-format " + InputException.quote(format) + ".")
                .orElse("is not in a recognized format.");
        return new Invalid(text, Form.PATTERN, reason.orElse(spelling), reason.isEmpty());
    }

    private Optional<String> otherRemedy(String text) {
        if (SPREADSHEET_DAYS.matcher(text).matches()) {
            return Optional.of("looks like a spreadsheet's serial date number."
                    + " Format the column as a date, and save the file again.");
        }
        if (isTimeOfDay(text)) {
            return Optional.of("has no date. If the date is in another field, list both, as in --time"
                    + " date,time. Otherwise, pass --date.");
        }
        return at(text, 0)
                .filter(WrittenTime::hasTimeOfDay)
                .map(time -> "ends with "
                        + InputException.quote(
                                text.substring(time.text().length()).strip())
                        + ", which is not a known time zone. Pass --zone, and a --time-format that has this"
                        + " text in quotes.");
    }

    private Optional<WrittenTime> whole(String text) {
        return pattern.isEmpty() && (text.length() < (options.date.isPresent() ? 4 : 8) || text.length() > 90)
                ? Optional.empty()
                : at(text, 0).filter(time -> time.text().length() == text.length());
    }

    boolean isNumber(String text) {
        return isDigit(text, 4) && isDigit(text, 8) && number.reset(text).matches();
    }

    static boolean isTimeOfDay(String text) {
        return TIME_OF_DAY.matcher(text).matches();
    }

    private Optional<WrittenTime> dateFirst(String text, int start) {
        Optional<WrittenTime> usual = iso(text, start);
        if (usual.isPresent()) {
            return usual;
        }
        for (int i = 0; i < DATES.size(); i++) {
            Matcher date = dates.get(i);
            if (isAt(date, text, start)) {
                return isAt(clockAfterDate, text, date.end())
                        ? withClock(DATES.get(i), date, text, start)
                        : dateAlone(DATES.get(i), date, text, start);
            }
        }
        return Optional.empty();
    }

    /** Returns false if more digits may follow, or a {@link #HALF_OF_DAY}. */
    private static boolean endsClearly(String text, int end) {
        if (end + 1 < text.length() && text.charAt(end) == ' ') {
            char next = text.charAt(end + 1);
            return next <= '~' && "AaPpvn".indexOf(next) < 0;
        }
        return end == text.length() || "Z+-]\"".indexOf(text.charAt(end)) >= 0;
    }

    /** Reads the most usual spelling, 2026-05-20T16:00:00.250, several times as fast as the patterns do. */
    private Optional<WrittenTime> iso(String text, int start) {
        int end = start + "2026-05-20T16:00:00".length();
        // The library refuses other text with an exception, which is slow.
        if (!text.startsWith("-", start + 4) || !text.startsWith(":", end - 3) || end > text.length()) {
            return Optional.empty();
        }
        if (text.startsWith(".", end) && isDigit(text, end + 1)) {
            end++;
            while (isDigit(text, end)) {
                end++;
            }
        }
        if (!endsClearly(text, end)) {
            return Optional.empty();
        }
        try {
            LocalDateTime local = ITU.parseLenient(text.substring(start, end)).toLocalDatetime();
            Optional<Zone> zone = zones.after(text, end);
            return Optional.of(new Calendar(
                    text.substring(start, end + length(zone)),
                    Form.YEAR_FIRST,
                    local.getYear(),
                    local.getMonthValue(),
                    local.getDayOfMonth(),
                    Optional.of(local.toLocalTime().truncatedTo(ChronoUnit.MILLIS)),
                    zone));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    private Optional<WrittenTime> dateAlone(DateSpelling spelling, Matcher date, String text, int start) {
        if (date.start(spelling.year()) < 0 || isAt(MORE_THAN_A_DATE.matcher(text), text, date.end())) {
            return Optional.empty();
        }
        // A signed number or a short word after a date is seldom its zone.
        Optional<Zone> zone =
                zones.after(text, date.end()).filter(found -> found.name().matches("UTC|GMT|.*/.*"));
        return Optional.of(
                calendar(spelling, date, text.substring(start, date.end() + length(zone)), Optional.empty(), zone));
    }

    private Optional<WrittenTime> withClock(DateSpelling spelling, Matcher date, String text, int start) {
        int end = clockAfterDate.end();
        if (continuesWithDigit(text, end)) {
            return Optional.empty();
        }
        Optional<Zone> zone = zones.after(text, end);
        end += length(zone);
        String found = text.substring(start, end);
        try {
            Calendar time = calendar(spelling, date, found, Optional.of(timeOfDay(clockAfterDate, text)), zone);
            return Optional.of(time.form() == Form.MONTH_NAME_AND_DAY ? withYearAfter(time, text, start) : time);
        } catch (DateTimeException e) {
            return Optional.of(new Invalid(found, spelling.form(), doesNotExist(e)));
        }
    }

    /** C writes the year after the time of day and the zone, and git writes the zone after the year. */
    private WrittenTime withYearAfter(Calendar time, String text, int start) {
        int end = start + time.text().length();
        if (time.year() != Calendar.NO_YEAR || !isAt(YEAR_AT_END.matcher(text), text, end)) {
            return time;
        }
        int year = Integer.parseInt(text, end + 1, end + 5, 10);
        String found = text.substring(start, end + 5);
        Calendar dated =
                new Calendar(found, time.form(), year, time.month(), time.day(), time.timeOfDay(), time.zone());
        return withZoneAfter(dated, text, end + 5);
    }

    WrittenTime withZoneAfter(WrittenTime time, String text, int end) {
        if (!(time instanceof Calendar calendar) || calendar.zone().isPresent() || !time.hasTimeOfDay()) {
            return time;
        }
        Optional<Zone> zone = zones.after(text, end);
        return zone.isEmpty() ? time : calendar.with(time.text() + text.substring(end, end + length(zone)), zone);
    }

    /** Reads 08:15:02 2024-03-09, and with --date also a time of day alone. */
    private Optional<WrittenTime> clockFirst(String text, int start) {
        if (!isAt(clockAlone, text, start) || continuesWithDigit(text, clockAlone.end())) {
            return Optional.empty();
        }
        Optional<LocalTime> clock;
        try {
            clock = Optional.of(timeOfDay(clockAlone, text));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
        Optional<Zone> zone = zones.after(text, clockAlone.end());
        int end = clockAlone.end() + length(zone);
        Matcher gap = BEFORE_DATE.matcher(text);
        Optional<WrittenTime> next = isAt(gap, text, end) ? dateFirst(text, gap.end()) : Optional.empty();
        if (next.isPresent() && next.get() instanceof Calendar date && !date.hasTimeOfDay()) {
            String found = text.substring(start, gap.end() + date.text().length());
            Calendar time =
                    new Calendar(found, date.form(), date.year(), date.month(), date.day(), clock, zone.or(date::zone));
            return Optional.of(withZoneAfter(time, text, start + found.length()));
        }
        return options.date.map(
                _ -> new Calendar(text.substring(start, end), Form.NO_DATE, Calendar.NO_YEAR, 0, 0, clock, zone));
    }

    private static Calendar calendar(
            DateSpelling spelling, Matcher date, String found, Optional<LocalTime> clock, Optional<Zone> zone) {
        String year = date.group(spelling.year());
        String month = date.group(spelling.month());
        return new Calendar(
                found,
                spelling.form(),
                year == null ? Calendar.NO_YEAR : Integer.parseInt(year),
                isDigit(month, 0)
                        ? Integer.parseInt(month)
                        : MONTHS.indexOf(month.substring(0, 3).toLowerCase(Locale.ROOT)) / 4 + 1,
                Integer.parseInt(date.group(spelling.day())),
                clock,
                zone);
    }

    /** The groups are those of {@link #CLOCK}. */
    private static LocalTime timeOfDay(Matcher clock, String text) {
        int hour = Integer.parseInt(text, clock.start(1), clock.end(1), 10);
        Optional<String> half = halfOfDay(clock, text);
        if (half.isPresent()) {
            // In Japan, the hour after noon is 0.
            if (hour != 0 || !half.get().startsWith("午")) {
                ChronoField.CLOCK_HOUR_OF_AMPM.checkValidValue(hour);
            }
            hour = hour % 12 + (isAfternoon(half.get()) ? 12 : 0);
        }
        int second = clock.start(3) < 0 ? 0 : Integer.parseInt(text, clock.start(3), clock.end(3), 10);
        int millis = 0;
        for (int i = clock.start(4) + 1, digits = 0; digits < 3; i++, digits++) {
            millis = millis * 10 + (i < clock.end(4) ? text.charAt(i) - '0' : 0);
        }
        return LocalTime.of(hour, Integer.parseInt(text, clock.start(2), clock.end(2), 10), second, millis * 1_000_000);
    }

    private static Optional<String> halfOfDay(Matcher clock, String text) {
        if (clock.start(5) >= 0 || clock.start(1) - clock.start() <= 2) {
            return Optional.ofNullable(clock.group(5));
        }
        Matcher before = HALF_BEFORE.matcher(text).region(clock.start(), clock.start(1));
        return before.find() ? Optional.of(before.group()) : Optional.empty();
    }

    static boolean isAfternoon(String halfOfDay) {
        return IS_AFTERNOON.matcher(halfOfDay).lookingAt();
    }

    /** Returns the end of the sentence "The time … ". */
    static String doesNotExist(Throwable problem) {
        return "does not exist (" + problem.getMessage() + "). Correct it, or pass --time-format.";
    }

    static int length(Optional<Zone> zone) {
        return zone.isPresent() ? zone.get().length() : 0;
    }

    static boolean isAt(Matcher matcher, String text, int position) {
        return matcher.reset(text).region(position, text.length()).lookingAt();
    }

    private static boolean continuesWithDigit(String text, int position) {
        return isDigit(text, position)
                || (isDigit(text, position + 1) && (text.charAt(position) == ':' || text.charAt(position) == '.'));
    }

    static boolean isDigit(String text, int position) {
        return position < text.length() && text.charAt(position) >= '0' && text.charAt(position) <= '9';
    }
}
