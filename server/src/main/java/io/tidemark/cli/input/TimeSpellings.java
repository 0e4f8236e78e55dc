package io.tidemark.cli.input;

import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises the ways in which files write times. */
final class TimeSpellings {
    /** Other abbreviations, such as GET and CAT, are more often ordinary words. They count only for their own zone. */
    private static final String COMMON_ZONES =
            "[CEW]ES?T|BST|MSK|IST|JST|KST|[ECMP][SD]T|AK[SD]T|HST|A[ECW][SD]T|NZ[SD]T|SGT|HKT|SAST|BRT";

    private static final String WEEKDAY = "(?:(?i:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? +)?";
    private static final String MONTH =
            "(?<month>(?i:Jan(?:uary)?|Feb(?:ruary)?|Mar(?:ch)?|Apr(?:il)?|May|June?|July?|Aug(?:ust)?|"
                    + "Sep(?:t|tember)?|Oct(?:ober)?|Nov(?:ember)?|Dec(?:ember)?))\\.?";
    private static final String DAY = "(?<day>\\d{1,2})";
    private static final String YEAR = "(?<year>\\d{4})";
    private static final String CLOCK =
            "(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
                    + "(?:\\h?(?<half>[AaPp][Mm])\\b)?";

    /** A time that goes on like this was only understood in part. */
    private static final String COMPLETE = "(?![:.]?\\d|[ T]\\d{1,2}[:.]\\d|T\\d)";

    private static final Pattern TIME_OF_DAY = Pattern.compile(CLOCK + "(?: ?(?:[A-Z]{1,4}|[+-]\\d\\d(?::?\\d\\d)?))?");
    private static final Pattern NUMBER = Pattern.compile("\\d{9,19}(?:\\.\\d{1,9})?(?![\\w.])");

    /** Text that may be a date, in a spelling that is not clear. */
    private static final Pattern DATE_LIKE = Pattern.compile(
            "\\d{1,4}([-/.])\\d{1,2}\\1\\d{2,4}(?![.\\d])|\\d{6,8}[ T]\\d\\d:?\\d\\d|\\d\\d[-/.]\\d\\d \\d{1,2}:\\d\\d");

    /** The forms of dates. Each has the same named groups. */
    enum Form {
        YEAR_FIRST,
        MONTH_NAME,

        /** Two numbers and a year. The groups "day" and "month" are the first and second number. */
        UNKNOWN_ORDER
    }

    /** A time in a text. Each spelling has the same named groups. */
    record Found(Form form, Matcher groups) {}

    private record Spelling(Form form, Matcher matcher) {}

    private final List<Spelling> spellings;

    TimeSpellings(ZoneId zone) {
        String names = COMMON_ZONES + "|" + Pattern.quote(abbreviation(zone, false)) + "|"
                + Pattern.quote(abbreviation(zone, true));
        String time = CLOCK
                + "(?:(?<offset>[Zz]\\b|(?: ?(?:UTC|GMT))?[+-]\\d\\d(?::?\\d\\d)?| [+-]\\d\\d(?::?\\d\\d|$)| ?(?:UTC|GMT)\\b)"
                + "(?: [A-Z]{3,4}$)?| (?<abbreviation>" + names + ")\\b)?";
        this.spellings = List.of(
                spelling(
                        Form.YEAR_FIRST,
                        YEAR + "[-/.](?<month>\\d{1,2})[-/.]" + DAY + "(?:(?:[Tt_]|,? +)" + time + ")?"),
                spelling(
                        Form.MONTH_NAME,
                        WEEKDAY + DAY + "[-/ .]+" + MONTH + "[-/ ,]+" + YEAR + "(?:[: ,]+" + time + ")?"),
                spelling(Form.MONTH_NAME, WEEKDAY + MONTH + " +" + DAY + ",? +" + YEAR + "(?:,? +" + time + ")?"),
                spelling(
                        Form.MONTH_NAME,
                        WEEKDAY + MONTH + " +" + DAY + " +" + time + "(?: (?<year>(?:19|20)\\d\\d)\\b)?"),
                spelling(Form.UNKNOWN_ORDER, DAY + "[-/.](?<month>\\d{1,2})[-/.]" + YEAR + "(?:,? +" + time + ")?"));
    }

    /** The atomic group keeps the pattern from matching only the date, if the time after it is not complete. */
    private static Spelling spelling(Form form, String pattern) {
        return new Spelling(
                form, Pattern.compile("(?>" + pattern + ")" + COMPLETE).matcher(""));
    }

    static String abbreviation(ZoneId zone, boolean isSummer) {
        return TimeZone.getTimeZone(zone).getDisplayName(isSummer, TimeZone.SHORT, Locale.ENGLISH);
    }

    /** Returns the time that begins at this position. The result is valid until the next call. */
    Optional<Found> at(String text, int position) {
        for (Spelling spelling : spellings) {
            if (spelling.matcher().reset(text).region(position, text.length()).lookingAt()) {
                return Optional.of(new Found(spelling.form(), spelling.matcher()));
            }
        }
        return Optional.empty();
    }

    /** Returns the time that is the whole text. */
    Optional<Found> whole(String text) {
        // Most fields fail this quick test.
        if (text.length() < 8 || text.length() > 60 || !hasDigit(text)) {
            return Optional.empty();
        }
        return at(text, 0).filter(found -> found.groups().end() == text.length());
    }

    private static boolean hasDigit(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isDigit(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number at this position, if it has enough digits for a time since 1970. */
    static Optional<String> numberAt(String text, int position) {
        Matcher number = NUMBER.matcher(text).region(position, text.length());
        return number.lookingAt() ? Optional.of(number.group()) : Optional.empty();
    }

    static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }

    static boolean isTimeOfDay(String text) {
        return TIME_OF_DAY.matcher(text).matches();
    }

    static boolean resemblesDate(String text, int position) {
        return DATE_LIKE.matcher(text).region(position, text.length()).lookingAt();
    }
}
