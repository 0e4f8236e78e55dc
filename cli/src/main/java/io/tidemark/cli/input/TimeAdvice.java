package io.tidemark.cli.input;

import io.tidemark.cli.input.WrittenTime.Calendar;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the options that would read a time which was not understood. They go into messages; nothing applies them. */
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
    private static final Pattern DIGITS_OR_MONTH = Pattern.compile("\\d+|[A-Za-z]+");
    private static final Pattern EPOCH = Pattern.compile("(?<![\\w.])1\\d{9}(?:\\d{3}){0,3}(?:\\.\\d+)?(?![\\w.])");
    private static final String CLOCK_REGEX = "\\d{1,2}:\\d\\d(?::\\d\\d(?:[.,]\\d+)?)?(?: ?[AP]M)?";
    private static final Pattern CLOCK = Pattern.compile("(?<![\\d:])\\d\\d:\\d\\d:\\d\\d(?!:\\w\\w:)");
    private static final Pattern ANY_CLOCK =
            Pattern.compile("(?<![:.])(?:\\d:\\d\\d?:\\d\\d?|\\d\\d\\.[0-5]\\d\\.[0-5]\\d)(?!\\d|[:.]\\w\\w?\\b)");
    private static final Pattern LABEL_AT_END = Pattern.compile("(?: at |\\b\\w+=\"?|\"[\\w@]+\": ?\"?)$");

    private TimeAdvice() {}

    /** Returns whether the text may have a date at this position. */
    static boolean resemblesDate(String text, int position) {
        if (!TimeSpellings.isDigit(text, position) && !TimeSpellings.beginsWithName(text, position)) {
            return false;
        }
        if (DATE_LIKE.matcher(text).region(position, text.length()).lookingAt()) {
            return true;
        }
        return looseTimeAt(text, position).isPresent();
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

    /** Returns the option for the time at the start of the text, such as {@code --time-format 'd/M/yy' or 'M/d/yy'}. */
    static Optional<String> format(String text) {
        return format(text, "");
    }

    /** Works like {@link #format(String)}, for times that all end with the same other text. */
    static Optional<String> format(String text, String ending) {
        List<String> patterns = patterns(text);
        return patterns.isEmpty()
                ? Optional.empty()
                : Optional.of(patterns.stream()
                        .map(pattern -> forShell(pattern + literal(ending)))
                        .collect(Collectors.joining(" or ", "--time-format ", "")));
    }

    private static List<String> patterns(String text) {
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
        letters.add(
                "S".repeat(countsMillis ? 3 : numbers.get(numbers.size() - 1).length()));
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
        if (!(new TimePattern(pattern).at(text, 0).orElse(null) instanceof Calendar time)
                || !time.text().equals(text)) {
            return false;
        }
        return time.year() == Calendar.NO_YEAR
                ? time.month() <= 12
                        && time.day() <= MonthDay.of(time.month(), 1).getMonth().maxLength()
                : time.year() >= 1970 && time.year() < 2100;
    }

    /** Returns the options that would read most of these lines of a log. */
    static Optional<String> forLines(List<String> lines, TimeSpellings spellings) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        lines.forEach(line -> forLine(line, spellings).ifPresent(advice -> counts.merge(advice, 1, Integer::sum)));
        return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    private static Optional<String> forLine(String whole, TimeSpellings spellings) {
        String line = whole.substring(0, Math.min(whole.length(), MAX_SEARCHED_CHARS));
        Optional<String> date = Optional.empty();
        for (int start : wordStarts(line)) {
            Optional<WrittenTime> known = spellings.at(line, start);
            if (known.filter(WrittenTime::hasTimeOfDay).isPresent()) {
                return Optional.of(regex(line, start, shapeOf(known.get())));
            }
            Optional<String> loose = looseTimeAt(line, start);
            if (loose.isPresent()) {
                String place = start <= 1 && line.matches("(?s)[\\[\\w].*")
                        ? ""
                        : regex(line, start, shape(loose.get())) + " and ";
                return format(loose.get()).map(format -> place + format);
            }
            date = date.or(() -> known.map(WrittenTime::text));
        }
        Matcher epoch = EPOCH.matcher(line);
        if (epoch.find()) {
            return Optional.of(regex(
                    line,
                    epoch.start(),
                    "\\b1\\d{" + (epoch.group().split("\\.", -1)[0].length() - 1) + "}(?:\\.\\d+)?\\b"));
        }
        Matcher clock = CLOCK.matcher(line);
        if (!clock.find()) {
            return date.map(found -> regex(line, line.indexOf(found), shape(found)));
        }
        String place = clock.start() <= 1 ? "" : regex(line, clock.start(), CLOCK_REGEX) + " and ";
        return date.map(TimeAdvice::regexForParts).or(() -> Optional.of(place + "the --date of the first line"));
    }

    /** Returns the option for lines in which the time of day stands apart from this date. */
    static String regexForParts(String date) {
        return "--time-regex " + forShell("^(?=.*?(?<date>" + shape(date) + ")).*?(?<time>" + CLOCK_REGEX + ")");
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

    private static List<Integer> wordStarts(String line) {
        List<Integer> starts = new ArrayList<>();
        for (int i = 0; i < Math.min(line.length(), MAX_SEARCHED_CHARS); i++) {
            boolean isInNumber = i > 1 && ".:/-".indexOf(line.charAt(i - 1)) >= 0 && TimeSpellings.isDigit(line, i - 2);
            if (Character.isLetterOrDigit(line.charAt(i))
                    && (i == 0 || !Character.isLetterOrDigit(line.charAt(i - 1)))
                    && !isInNumber) {
                starts.add(i);
            }
        }
        return starts;
    }

    private static String regex(String line, int start, String shape) {
        Matcher label = LABEL_AT_END.matcher(line.substring(0, start));
        return "--time-regex " + forShell((label.find() ? label.group() : "") + "(" + shape + ")");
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
