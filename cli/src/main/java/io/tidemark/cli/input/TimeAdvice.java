package io.tidemark.cli.input;

import io.tidemark.cli.input.WrittenTime.Calendar;
import java.time.LocalDate;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the options that would read a time which was not understood. It suggests only those that pass a trial. */
final class TimeAdvice {
    /** A time is looked for only in the beginning of a line. */
    private static final int MAX_SEARCHED_CHARS = 1_000;

    private static final String MONTH = TimeSpellings.MONTH_NAME;
    private static final String LOOSE_CLOCK = "\\d{1,2}[:.h時时-]\\d{1,2}(?:[:.m分-]\\d{1,2}(?:[.,:]\\d{1,9})?)?"
            + "|\\d{6}(?:[.,]?\\d{3,9})?|\\d{4}|\\d{1,2}(?=\\h?(?i:[AP]M)\\b|$)";

    /** Anything that may be a date, and its time of day. */
    private static final Pattern LOOSE_TIME = Pattern.compile("(?<weekday>" + TimeSpellings.WEEKDAY + ")?(?<date>"
            + "(?!\\d\\d/\\d\\d-\\d\\d:)\\d{1,4}[-/.年]\\d{1,2}[-/.月]\\d{1,4}|\\d{1,4}[-/. ]?" + MONTH
            + "[-/. ]?\\d{1,4}(?![:\\d])|" + MONTH
            + "[-/. ]\\d{1,2}(?:[-/.]|,? )\\d{2,4}(?![:\\d])|(?:\\d{1,2}[-/. ]" + MONTH + "|" + MONTH
            + "[-/. ]\\d{1,2}|\\d{1,2}[-/.]\\d{1,2})(?=\\D{1,2}\\d{1,2}:\\d)|\\d{8}(?=\\D|$|\\d{4})|\\d{6})"
            + "(?:(?<gap>\\D{0,6}?)(?<clock>" + LOOSE_CLOCK + ")(?<half>\\h?(?i:[AP]M)\\b)?)?(?!\\d)");

    /** Text that may be a date, in a spelling that is not clear. */
    private static final Pattern DATE_LIKE = Pattern.compile(
            "\\d{1,4}([-/.])\\d{1,2}\\1\\d{2,4}(?![.\\d])|\\d{6,8}[ T]\\d\\d:?\\d\\d|\\d\\d[-/.]\\d\\d \\d{1,2}:\\d\\d");

    private static final Pattern PART = Pattern.compile("\\d+|[A-Za-z]+| +|.", Pattern.DOTALL);
    private static final Pattern WORD_START = Pattern.compile("(?<![\\p{L}\\d]|\\d[.:/-])[\\p{L}\\d]");
    private static final Pattern DIGITS_OR_MONTH = Pattern.compile("\\d+|[A-Za-z]+");
    private static final Pattern EPOCH = Pattern.compile("(?<![\\w.])1\\d{9}(?:\\d{3}){0,3}(?:\\.\\d+)?(?![\\w.])");
    private static final String CLOCK_REGEX = "\\d{1,2}:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?(?: ?[AP]M)?";
    private static final Pattern CLOCK = Pattern.compile("(?<![\\d:])\\d\\d:\\d\\d:\\d\\d(?!:\\w\\w:)");
    private static final Pattern ANY_CLOCK =
            Pattern.compile("(?<![:.])(?:\\d:\\d\\d?:\\d\\d?|\\d\\d\\.[0-5]\\d\\.[0-5]\\d)(?!\\d|[:.]\\w\\w?\\b)");
    private static final Pattern LABEL_AT_END = Pattern.compile("(?: at |\\b\\w+=\"?|\"[\\w@]+\": ?\"?)$");

    /** Each trial can read the whole file. */
    private static final int MAX_TRIALS = 12;

    private static final int SEARCHED_LINES = 50;

    /** @param needsDate whether the times have no date, so that the user must give it */
    record Options(Optional<String> regex, Optional<String> format, boolean needsDate) {}

    private TimeAdvice() {}

    /**
     * Returns the sentence that says how to read the times, if some options pass the trial.
     *
     * @param example a time, or a line with one, that was not understood
     * @param lines the first lines of a log; none for other formats
     */
    static Optional<String> find(
            String example, List<String> lines, TimeSpellings spellings, Predicate<Options> passesTrial) {
        Stream<List<Options>> positions = lines.isEmpty()
                ? Stream.empty()
                : Stream.concat(Stream.of(example), lines.stream().limit(SEARCHED_LINES))
                        .flatMap(line -> forLine(line, spellings));
        return Stream.concat(Stream.of(formats(Optional.empty(), example)), positions)
                .distinct()
                .limit(MAX_TRIALS)
                .map(orders -> orders.stream().filter(passesTrial).toList())
                .filter(orders -> !orders.isEmpty())
                .findFirst()
                .map(orders -> "To parse the timestamps, pass " + describe(orders) + ".");
    }

    /** Returns the sentences for times that no known options read. */
    static String general(String example, boolean isLog) {
        return (CLOCK.matcher(example).lookingAt() ? "If the lines have no date, pass --date. Otherwise, the" : "The")
                + " timestamp format is unknown. "
                + (isLog
                        ? "Pass a --time-regex whose first group is the timestamp."
                                + " For example, ^\\S+ (\\S+ \\S+) selects the second and third words. "
                        : "")
                + "In a --time-format, dd/MM/yyyy HH:mm:ss matches 31/12/2024 23:59:00.";
    }

    /** The options differ only in the order of day, month and year. */
    private static String describe(List<Options> orders) {
        StringJoiner all = new StringJoiner(" and ");
        Options first = orders.get(0);
        first.regex().ifPresent(regex -> all.add("--time-regex " + forShell(regex)));
        first.format()
                .ifPresent(_ -> all.add(orders.stream()
                        .map(order -> forShell(order.format().orElseThrow()))
                        .collect(Collectors.joining(" or ", "--time-format ", ""))));
        if (first.needsDate()) {
            all.add("the --date of the first line");
        }
        return all.toString();
    }

    /** Returns whether the text may have a date at this position. */
    static boolean resemblesDate(String text, int position) {
        if (!TimeSpellings.isDigit(text, position) && !TimeSpellings.beginsWithName(text, position)) {
            return false;
        }
        return TimeSpellings.isAt(DATE_LIKE.matcher(text), text, position)
                || looseTimeAt(text, position).isPresent();
    }

    /** Returns a date with a time of day in any spelling. Without a colon, it would more often be another number. */
    private static Optional<String> looseTimeAt(String text, int position) {
        Matcher time = LOOSE_TIME.matcher(text).region(position, text.length());
        return time.lookingAt()
                        && time.group("clock") != null
                        && (time.group("clock").contains(":")
                                || time.group("date").length() >= 8)
                        && time.group("clock").length() > 4
                        && !patterns(time.group()).isEmpty()
                ? Optional.of(time.group())
                : Optional.empty();
    }

    private static List<Options> formats(Optional<String> regex, String time) {
        return patterns(time).stream()
                .map(pattern -> new Options(regex, Optional.of(pattern), false))
                .toList();
    }

    static List<String> patterns(String text) {
        Matcher time = LOOSE_TIME.matcher(text);
        if (!time.lookingAt()) {
            return List.of();
        }
        String weekday = Objects.requireNonNullElse(time.group("weekday"), "")
                .replaceFirst("[A-Za-z]{4,}", "EEEE")
                .replaceFirst("^(?!EEEE)[A-Za-z]{3}", "EEE");
        String clock = time.group("clock") == null
                ? ""
                : literal(time.group("gap"))
                        + clockPattern(time.group("clock"), time.group("half") != null)
                        + Objects.requireNonNullElse(time.group("half"), "").replaceFirst("[A-Za-z]+", "a");
        return Stream.of("yMd", "dMy", "Mdy")
                .flatMap(order -> datePattern(time.group("date"), order).stream())
                .map(date -> weekday + date + clock)
                .distinct()
                .filter(pattern -> fits(pattern, time.group()))
                .toList();
    }

    private static Optional<String> datePattern(String date, String order) {
        if (date.matches("\\d+")) {
            return Optional.of(order.replace("y", date.length() == 8 ? "yyyy" : "yy")
                    .replace("M", "MM")
                    .replace("d", "dd"));
        }
        List<MatchResult> parts = DIGITS_OR_MONTH.matcher(date).results().toList();
        String letters = parts.size() == 2 ? order.replace("y", "") : order;
        StringBuilder pattern = new StringBuilder();
        for (int i = 0, end = 0; i < parts.size(); end = parts.get(i++).end()) {
            String part = parts.get(i).group();
            char letter = letters.charAt(i);
            boolean isName = !TimeSpellings.isDigit(part, 0);
            if (isName ? letter != 'M' : (letter == 'y' ? part.length() % 2 == 1 : part.length() > 2)) {
                return Optional.empty();
            }
            int width = isName || letter == 'y' ? Math.min(4, part.length()) : 1;
            pattern.append(literal(date.substring(end, parts.get(i).start())))
                    .append(String.valueOf(letter).repeat(width));
        }
        return Optional.of(pattern.toString());
    }

    private static String clockPattern(String clock, boolean hasHalf) {
        String hour = hasHalf ? "h" : "H";
        Matcher compact = Pattern.compile("\\d{4}(\\d\\d)?([.,]?)(\\d*)").matcher(clock);
        if (compact.matches()) {
            return hour + hour + "mm" + (compact.group(1) == null ? "" : "ss") + compact.group(2)
                    + "S".repeat(compact.group(3).length());
        }
        List<String> numbers = List.of(clock.split("\\D", -1));
        List<String> gaps = List.of(clock.split("\\d+", -1));
        boolean countsMillis = numbers.size() == 4 && gaps.get(3).equals(":");
        boolean isPadded = !countsMillis && numbers.stream().skip(1).limit(2).allMatch(part -> part.length() == 2);
        List<String> letters = new ArrayList<>(List.of(hour, isPadded ? "mm" : "m", isPadded ? "ss" : "s"));
        letters.add("S".repeat(countsMillis ? 3 : numbers.getLast().length()));
        StringBuilder pattern = new StringBuilder();
        for (int i = 0; i < numbers.size(); i++) {
            pattern.append(literal(gaps.get(i))).append(letters.get(i));
        }
        return pattern.toString();
    }

    /** A second space often pads a number, so other lines lack it. */
    private static String literal(String text) {
        return text.matches("(?s).*[A-Za-z\\[\\]{}#'].*")
                ? "'" + text.replace("'", "''") + "'"
                : text.replace("  ", " [ ]");
    }

    private static boolean fits(String pattern, String text) {
        // The trial decides about the century.
        return new TimePattern(pattern, LocalDate.of(2068, 12, 31)).at(text, 0).orElse(null) instanceof Calendar time
                && time.text().equals(text)
                && (time.year() == Calendar.NO_YEAR
                        ? time.month() <= 12
                                && time.day()
                                        <= MonthDay.of(time.month(), 1)
                                                .getMonth()
                                                .maxLength()
                        : time.year() >= 1970 && time.year() < 2100);
    }

    /** Returns the ways to read the first time in the line, the simplest first. */
    private static Stream<List<Options>> forLine(String whole, TimeSpellings spellings) {
        String line = whole.substring(0, Math.min(whole.length(), MAX_SEARCHED_CHARS));
        Optional<String> date = Optional.empty();
        for (int start : wordStarts(line)) {
            Optional<WrittenTime> known = spellings.at(line, start);
            if (known.filter(WrittenTime::hasTimeOfDay).isPresent()) {
                return byRegex(regex(line, start, shapeOf(known.get())));
            }
            Optional<String> loose = looseTimeAt(line, start);
            if (loose.isPresent()) {
                return Stream.of(
                        formats(Optional.empty(), loose.get()),
                        formats(Optional.of(regex(line, start, shape(loose.get()))), loose.get()));
            }
            if (date.isEmpty()) {
                date = known.map(WrittenTime::text);
            }
        }
        Matcher epoch = EPOCH.matcher(line);
        if (epoch.find()) {
            int digits = epoch.group().split("\\.", -1)[0].length();
            return byRegex(regex(line, epoch.start(), "\\b1\\d{" + (digits - 1) + "}(?:\\.\\d+)?\\b"));
        }
        Matcher clock = CLOCK.matcher(line);
        if (!clock.find()) {
            return date.stream().flatMap(found -> byRegex(regex(line, line.indexOf(found), shape(found))));
        }
        if (date.isPresent()) {
            return byRegex("^(?=.*?(?<date>" + shape(date.get()) + ")).*?(?<time>" + CLOCK_REGEX + ")");
        }
        Optional<String> position =
                clock.start() > 1 ? Optional.of(regex(line, clock.start(), CLOCK_REGEX)) : Optional.empty();
        return Stream.of(List.of(new Options(position, Optional.empty(), true)));
    }

    private static Stream<List<Options>> byRegex(String regex) {
        return Stream.of(List.of(new Options(Optional.of(regex), Optional.empty(), false)));
    }

    /** Returns whether the line has a date with a time of day, wherever it is. */
    static boolean hasTime(String line, TimeSpellings spellings) {
        return ANY_CLOCK
                        .matcher(line)
                        .region(0, Math.min(line.length(), MAX_SEARCHED_CHARS))
                        .find()
                || wordStarts(line).stream()
                        .anyMatch(start -> spellings
                                        .at(line, start)
                                        .filter(WrittenTime::hasTimeOfDay)
                                        .isPresent()
                                || looseTimeAt(line, start).isPresent());
    }

    /** Returns whether the line has a time, a date or a number like an epoch time, wherever it is. */
    static boolean mayHaveTime(String line, TimeSpellings spellings) {
        return hasTime(line, spellings)
                || EPOCH.matcher(line).find()
                || wordStarts(line).stream()
                        .anyMatch(start -> resemblesDate(line, start)
                                || spellings.at(line, start).isPresent());
    }

    private static List<Integer> wordStarts(String line) {
        Matcher starts = WORD_START.matcher(line).region(0, Math.min(line.length(), MAX_SEARCHED_CHARS));
        return starts.results().map(MatchResult::start).toList();
    }

    private static String regex(String line, int start, String shape) {
        Matcher label = LABEL_AT_END.matcher(line.substring(0, start));
        return (label.find() ? label.group() : "") + "(" + shape + ")";
    }

    /** A zone at the end needs no place in the expression: the zone after a time is always read. */
    private static String shapeOf(WrittenTime time) {
        String text = time.text();
        if (time instanceof Calendar calendar && calendar.zone().isPresent() && !text.matches(".* \\d{4}")) {
            return shape(text.substring(0, text.length() - calendar.zone().get().length()));
        }
        return shape(text);
    }

    /** Returns a regular expression for times that are written like this one. */
    private static String shape(String time) {
        return PART.matcher(time)
                .replaceAll(part -> Matcher.quoteReplacement(shapeOfPart(part.group())))
                .replaceFirst(
                        Pattern.quote(":\\d+:\\d+") + "(?:(?:\\\\\\.|,)\\\\d\\+)?(?!:)",
                        ":\\\\d+:\\\\d+(?:[.,]\\\\d+)?");
    }

    private static String shapeOfPart(String part) {
        if (TimeSpellings.isDigit(part, 0)) {
            return "\\d+";
        }
        if (part.matches("[A-Za-z]{2,}")) {
            return "[A-Za-z]+";
        }
        return part.isBlank() ? "\\s+" : part.replaceAll("[.+*?|()\\[\\]{}^$\\\\]", "\\\\$0");
    }

    private static String forShell(String value) {
        return value.contains("'") ? '"' + value + '"' : "'" + value + "'";
    }
}
