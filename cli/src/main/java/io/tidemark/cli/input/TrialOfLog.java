package io.tidemark.cli.input;

import io.tidemark.cli.input.LineTimeFinder.Found;
import io.tidemark.cli.input.WrittenTime.Calendar;
import io.tidemark.cli.input.WrittenTime.Form;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Watches a pass that tries advice on a log, and throws if a line is dropped, torn from its entry, or may have a time
 * of its own. It is suspicious on purpose: a wrong alarm costs only the advice.
 */
final class TrialOfLog {
    /** A time in any spelling has a clock, or five digits close together, or a number and a year around a word. */
    private static final Pattern ANY_TIME = Pattern.compile(
            "\\d[:h]\\d\\d|\\d(?:\\D{0,2}+\\d){4}|\\d\\W{0,2}\\p{L}{1,9}\\W{0,2}\\d\\d|\\b\\p{L}{3}\\W{1,2}\\d\\d?\\W+\\d\\d");

    private static final Pattern ADDRESS =
            Pattern.compile("(?<![\\d.])\\d{1,3}(?:\\.\\d{1,3}){3}(?:[:.]\\d+)?(?![\\d.])");
    private static final Pattern LABEL = Pattern.compile("(?:(?<key>\\w+)(?:=|\": ?)\"?|(?:\\w+ )?\\w+[ :(\\[]{1,3})$");
    private static final Pattern UNIT = Pattern.compile(" ?(?:[nuµm]?s|(?:nano|micro|milli)?sec(?:ond)?s?|bytes)\\b");
    private static final Pattern FIRST_WORD = Pattern.compile("[^\\p{L}\\d]*+[\\p{L}\\d]{0,40}");

    /** A time begins so near to the start of its line, or to its time of day. */
    private static final int NEAR_CHARS = 16;

    private static final int LABEL_CHARS = 60;
    private static final int MAX_WORDS = 10_000;

    private final TimeAdvice.Options advice;
    private final Set<String> wordsAbove = new HashSet<>();
    private final Set<String> wordsOfRecords = new HashSet<>();
    private final Set<String> wordsOfJoined = new HashSet<>();

    TrialOfLog(TimeAdvice.Options advice) {
        this.advice = advice;
    }

    void skipped(String line) {
        require(wordsOfRecords.isEmpty() || !choosesPosition());
        joined(line);
    }

    void joined(String line) {
        if (line.isBlank() || Character.isWhitespace(line.charAt(0))) {
            return;
        }
        String word = firstWord(line);
        if (wordsOfRecords.isEmpty()) {
            require(!choosesPosition() || !mayHaveTime(line));
            add(wordsAbove, word);
        } else {
            // If the lines above the first time come again, each entry begins above its time.
            require(!choosesPosition() || !wordsAbove.contains(word));
            require(line.startsWith("#") || !mayHaveTime(near(line, 0)));
        }
        require(!wordsOfRecords.contains(word));
        add(wordsOfJoined, word);
    }

    void begun(String line, Found time) {
        String word = firstWord(line);
        require(!wordsOfJoined.contains(word));
        add(wordsOfRecords, word);
        require(!choosesPosition() || !mayHaveTime(line.substring(0, Math.min(time.start(), time.end()))));
        require(time.start() == 0 || !TimeSpellings.isDigit(line, time.start() - 1));
        // The real time of day can pass for the zone of a date that looks like a clock.
        int zone = time.time() instanceof Calendar clock ? TimeSpellings.length(clock.zone()) : 0;
        require(!advice.needsDate() || !mayHaveTime(near(line, time.end() - zone)));
        require(!isAmount(line, time));
    }

    /** A number or a clock without a date can be a duration or a size. Its label or its unit shows that. */
    private static boolean isAmount(String line, Found found) {
        WrittenTime time = found.time();
        if (time.form() != Form.NUMBER && time.form() != Form.NO_DATE) {
            return false;
        }
        Matcher label = LABEL.matcher(line).region(Math.max(0, found.start() - LABEL_CHARS), found.start());
        return UNIT.matcher(near(line, found.end())).lookingAt()
                || (label.find()
                        && (label.group("key") == null
                                ? TimeSpellings.namesDuration(label.group(), time.text())
                                : !TimeSpellings.namesTime(label.group("key"), time.text())));
    }

    /** With a --time-format alone, the times are in a usual position, and a banner or header is what it always is. */
    private boolean choosesPosition() {
        return advice.regex().isPresent() || advice.needsDate();
    }

    private static boolean mayHaveTime(String text) {
        return ANY_TIME.matcher(ADDRESS.matcher(text).replaceAll("")).find();
    }

    private static String near(String line, int start) {
        String rest = ADDRESS.matcher(line.substring(start)).replaceAll("");
        return rest.substring(0, Math.min(rest.length(), NEAR_CHARS));
    }

    /** Lines that begin alike are of one kind, so either all begin a record or none. */
    private static String firstWord(String line) {
        Matcher word = FIRST_WORD.matcher(near(line, 0));
        return word.lookingAt() ? word.group().replaceAll("\\d", "9") : "";
    }

    private static void add(Set<String> words, String word) {
        if (words.size() < MAX_WORDS) {
            words.add(word);
        }
    }

    private static void require(boolean isSafe) {
        if (!isSafe) {
            throw new InputException("the advice would misread the log");
        }
    }
}
