package io.tidemark.cli.input;

import io.tidemark.cli.input.InputException.BadRow;
import io.tidemark.cli.input.InputOptions.OtherTimes;
import io.tidemark.cli.input.LineTimeFinder.Found;
import io.tidemark.cli.input.LineTimeFinder.Position;
import io.tidemark.cli.input.LogLayout.Style;
import io.tidemark.cli.input.WrittenTime.Form;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which lines of a log begin a record. Used for one pass.
 *
 * <p>A file has one position and one spelling for its times, and another time is a part of a message. But two programs
 * can write to one file. So such a line begins a record if it looks like an entry of a log and fits the times of the
 * file, or if it continues the times around it. What is in between is a doubt.
 */
final class RecordStarts {
    private static final String JOIN = " If such a line is part of the previous record, pass --other-times join.";
    private static final long DISORDER_MS = Duration.ofMinutes(5).toMillis();
    private static final long UNRELATED_MS = Duration.ofDays(30).toMillis();
    private static final int MIN_SUSPECT_LINES = 5;

    /** A zone or AM can follow without a space. More digits show a network address. */
    private static final Pattern CLOCK =
            Pattern.compile("\\d{1,2}:\\d{1,2}:\\d{1,2}(?!\\d|\\p{XDigit}+\\b|:\\p{XDigit}{2}:)");

    static final Pattern MANY_DIGITS = Pattern.compile("\\d(?:\\D{0,5}+\\d){6}");
    private static final Pattern HEX_ID = Pattern.compile("\\b(?=[\\d-]{0,40}[a-f])[\\da-f-]{16,}+\\b");
    private static final Pattern PROGRAM = Pattern.compile("\\p{L}*+[\\d._:/-]\\S");
    private static final Pattern MESSAGE =
            Pattern.compile("(?:(?<mark>[]:]|[ -]+\\[|[\\h|-]+" + LineTimeFinder.LEVEL + ")|\\h).*?\\p{L}");
    private static final Pattern JSON_ENTRY = Pattern.compile("\"(?:msg|message|level|severity)\": ?");
    private static final int MAX_CHARS_BEFORE_CLOCK = 100;

    private enum Verdict {
        BEGINS_RECORD,

        /** Begins a record, unless the next record shows that this time was ahead of the others. */
        BEGINS_RECORD_IF_SORTED,
        CONTINUES_RECORD,
        DOUBT
    }

    private record Line(long number, String text, boolean hasZone) {}

    private final InputOptions options;
    private final TimeParser times;
    private final BadRows badRows;
    private final LineTimeFinder timeFinder;
    private final String firstTimedLine;
    private final Matcher clock = CLOCK.matcher("");
    private Optional<Found> typical;
    private Optional<Style> style;
    private String recordLine = "";
    private int recordTimeEnd;
    private long recordMs;
    private long records;
    private long minMs = Long.MAX_VALUE;
    private long maxMs = Long.MIN_VALUE;
    private Verdict verdict = Verdict.BEGINS_RECORD;

    /** The styles of other programs that write to this file. */
    private final Set<Style> otherPrograms = new HashSet<>();

    /** The line of the last record, if the next record must not be much older. */
    private Optional<Line> unconfirmed = Optional.empty();

    /** A JSON object in the last record. It is no part of a message if the next record is not before its time. */
    private Optional<Line> object = Optional.empty();

    private long objectMs = Long.MAX_VALUE;

    /** The lines at the start of the file that were joined, although they have a time somewhere. */
    private final List<Line> suspects = new ArrayList<>();

    private long splitOthers;
    private long joinedOthers;
    private long firstJoinedOther;

    RecordStarts(InputOptions options, TimeParser times, LogLayout layout, BadRows badRows) {
        this.badRows = badRows;
        this.options = options;
        this.times = times;
        this.timeFinder = layout.timeFinder();
        this.firstTimedLine = layout.timedLines().stream().findFirst().orElse("");
        this.typical = layout.typicalTime();
        this.style = typical.map(Style::of);
    }

    /** Returns whether a line with this time begins a record. */
    boolean beginsRecord(long number, String line, Found found) {
        Style other = Style.of(found);
        if (style.isEmpty()) {
            // The first lines had no time that can be that of a record.
            if (found.position() == Position.AFTER_LABEL) {
                return false;
            }
            typical = Optional.of(found);
            style = Optional.of(other);
        }
        boolean isNamed = options.time.isPresent()
                && (other.position() == Position.JSON
                        || (other.position() == Position.LOGFMT && style.get().position() != Position.LOGFMT));
        if (isNamed || (isSame(style.get(), other) && !isRowOfMessage(line, found))) {
            verdict = Verdict.BEGINS_RECORD;
            return true;
        }
        verdict = options.otherTimes
                .map(choice -> choice == OtherTimes.SPLIT ? Verdict.BEGINS_RECORD : Verdict.CONTINUES_RECORD)
                .orElseGet(() -> isSame(style.orElseThrow(), other)
                        ? Verdict.CONTINUES_RECORD
                        : judge(style.get(), number, line, found));
        if (verdict != Verdict.CONTINUES_RECORD && options.isNewToFollower(found.time())) {
            throw new InputException(
                    number,
                    InputException.quote(line) + " has a date format that no earlier record has."
                            + " If such a line starts a record, pass --other-times split.");
        }
        if (verdict == Verdict.DOUBT) {
            throw doubt(
                    new Line(number, line, other.hasZone() && !other.position().isInObject()));
        }
        if (verdict == Verdict.CONTINUES_RECORD) {
            if (joinedOthers == 0) {
                firstJoinedOther = number;
            }
            joinedOthers++;
            if (found.position() != Position.AFTER_LABEL) {
                noteSuspect(number, line);
            }
        }
        return verdict != Verdict.CONTINUES_RECORD;
    }

    /** Returns whether the line has a time in the position and spelling of the file. */
    boolean hasUsualStyle(String line) {
        Optional<Style> own = timeFinder.find(line).map(Style::of);
        return own.isPresent() && style.isPresent() && isSame(style.get(), own.get());
    }

    /** Returns whether the records of the file are mostly JSON lines. */
    boolean hasStyleOfObjects() {
        return style.filter(file -> file.position().isInObject()).isPresent();
    }

    /** Returns whether the line begins with a bare, unrelated time, while the records have theirs in brackets. */
    private boolean isRowOfMessage(String line, Found found) {
        return found.start() == 0
                && recordLine.startsWith("[")
                && found.position() == Position.START
                && !looksLikeEntry(line, found)
                && times.estimate(found.time(), recordMs)
                        .filter(timeMs -> timeMs < minMs - UNRELATED_MS)
                        .isPresent();
    }

    /** A level is a word too. And any word can stand in the place of a label, such as the name of a program. */
    private boolean isSame(Style file, Style line) {
        boolean isSamePosition = line.position() == file.position()
                || (file.position() == Position.AFTER_WORD && line.position() == Position.AFTER_TAGS)
                || (file.position() == Position.AFTER_LABEL && line.isAfterOneWord());
        return line.position() == Position.STATED
                || (isSamePosition
                        && line.hasFormOf(file)
                        && (line.hasZone() == file.hasZone() || options.ignoresBesideTime));
    }

    /** Judges a line whose time has another style than those of the file. */
    private Verdict judge(Style file, long number, String line, Found found) {
        Style other = Style.of(found);
        boolean isEntry = looksLikeEntry(line, found);
        boolean isObject = options.readsObjects && other.position().isInObject();
        if ((isEntry && otherPrograms.contains(other)) || (isObject && isAmongObjects())) {
            return Verdict.BEGINS_RECORD;
        }
        boolean isAlike = other.hasFormOf(file)
                && (other.position() == file.position() || (other.isAfterOneWord() && file.isAfterOneWord()));
        boolean isAtStart = other.position() == Position.START && other.form() != Form.NUMBER;
        Optional<Long> previousMs = records > 0
                ? Optional.of(recordMs)
                : times.estimate(typical.orElseThrow().time(), times.nowMs());
        Optional<Long> timeMs = previousMs.flatMap(previous -> times.estimate(found.time(), previous));
        if (isObject && !isEntry) {
            return judgeObject(new Line(number, line, false), previousMs.orElse(recordMs));
        }
        if (timeMs.isEmpty()) {
            // The time does not exist. If the line begins a record, the message says so.
            return isEntry || isAlike || isAtStart ? Verdict.BEGINS_RECORD : Verdict.CONTINUES_RECORD;
        }
        // Above the first record, the step is measured to the time that follows.
        long stepMs = (timeMs.get() - previousMs.orElseThrow()) * (records > 0 ? 1 : -1);
        boolean isRelated = Math.abs(stepMs) <= UNRELATED_MS || (timeMs.get() >= minMs && timeMs.get() <= maxMs);
        if (isEntry && isRelated) {
            otherPrograms.add(other);
            return Verdict.BEGINS_RECORD;
        }
        // Where any word comes before the time, one that sounds like a label can be a name too.
        if (isAlike && file.position() == Position.AFTER_WORD && hasMessage(line, found)) {
            return Verdict.BEGINS_RECORD;
        }
        // The name of a stream or a process looks like a label too.
        if (other.position() == Position.AFTER_LABEL
                && other.hasFormOf(file)
                && hasMessage(line, found)
                && isRelated
                && stepMs >= 0) {
            return Verdict.BEGINS_RECORD_IF_SORTED;
        }
        // A date alone counts as its midnight, so it can only continue the times on a later day.
        boolean isDateAlone = file.hasTimeOfDay() && !other.hasTimeOfDay();
        if (other.position() == Position.AFTER_LABEL || (isDateAlone && (stepMs < 0 || records == 0))) {
            return (isAlike || isAtStart) && isRelated && records > 0 ? Verdict.DOUBT : Verdict.CONTINUES_RECORD;
        }
        // A log can pause for long, so a time that is far ahead is not as unrelated as an old one.
        boolean mayFollow = isRelated || (records > 0 && other.form() == file.form());
        if ((isAtStart || isAlike) && mayFollow && stepMs >= -DISORDER_MS) {
            return Verdict.BEGINS_RECORD_IF_SORTED;
        }
        boolean mayBeEntry = isAtStart || (other.position() == Position.AFTER_WORD && hasMessage(line, found));
        boolean isLaterEntry = records > 0 && stepMs > 0 && isAtStart && hasMessage(line, found);
        return isEntry || isAlike || isLaterEntry || (mayBeEntry && isRelated)
                ? Verdict.DOUBT
                : Verdict.CONTINUES_RECORD;
    }

    /**
     * Below a line of text, an object is a part of the message unless it may be the next record. It may if one of its
     * times lies between the records around it, or if it follows another object and has a time that a record can have.
     */
    private Verdict judgeObject(Line line, long previousMs) {
        // A line whose time has only whole seconds can show an object that was made later in that second.
        long afterMs = previousMs + (previousMs % 1_000 == 0 ? 1_000 : 1);
        long fromMs = records > 0 && object.isEmpty() ? afterMs : previousMs - UNRELATED_MS;
        long timeMs = timeFinder
                .timesInObject(line.text())
                .flatMap(found -> times.estimate(found.time(), previousMs).stream())
                .filter(estimate -> estimate >= fromMs)
                .reduce(Long.MAX_VALUE, Math::min);
        if (object.isPresent() && timeMs <= Math.max(times.nowMs(), previousMs + UNRELATED_MS)) {
            return Verdict.DOUBT;
        }
        if (object.isEmpty()) {
            object = Optional.of(line);
        }
        objectMs = Math.min(objectMs, timeMs);
        return Verdict.CONTINUES_RECORD;
    }

    private void endRecord(long nextMs) {
        if (object.isPresent() && objectMs <= nextMs) {
            badRows.doubt(doubt(object.get()));
        }
        object = Optional.empty();
        objectMs = Long.MAX_VALUE;
    }

    /** Returns whether a JSON object is a record here, as in a file of JSON lines, and not a part of a message. */
    private boolean isAmongObjects() {
        return options.readsObjects && (recordLine.startsWith("{") || hasStyleOfObjects());
    }

    /** Returns whether the time has what programs write around it: a level, brackets, their name, and a message. */
    private static boolean looksLikeEntry(String line, Found found) {
        Matcher message = MESSAGE.matcher(line).region(found.end(), line.length());
        boolean hasMessage = message.lookingAt();
        boolean hasMark = hasMessage && message.group("mark") != null;
        return found.time().hasTimeOfDay()
                && switch (found.position()) {
                    case ACCESS_LOG, STATED -> true;
                    case LOGFMT -> LogfmtPair.isEntry(line);
                    case JSON -> isJsonEntry(line);
                    case AFTER_TAGS -> hasMessage;
                    case START -> hasMark || found.time().form() == Form.GLOG;
                    case AFTER_WORD ->
                        hasMark || (hasMessage && PROGRAM.matcher(line).lookingAt());
                    case AFTER_LABEL, AFTER_SERVICE, OTHER_JSON_FIELD -> false;
                };
    }

    /** Returns whether a JSON object has a field that logging libraries write. */
    static boolean isJsonEntry(String line) {
        return JSON_ENTRY.matcher(line).find();
    }

    /**
     * Returns whether a service has printed this object between the entries of its logger, so that it counts as text. In
     * a file of data, an object without a time is a bad row.
     */
    static boolean isStrayObject(String line, String recordAbove, InputOptions options, TimeSpellings spellings) {
        return !options.leavesOutBadRows()
                && isJsonEntry(recordAbove)
                && !isJsonEntry(line)
                && JsonRecordParser.fieldsOf(line).isPresent()
                && !TimeAdvice.mayHaveTime(line, spellings);
    }

    private static boolean hasMessage(String line, Found found) {
        return MESSAGE.matcher(line).region(found.end(), line.length()).lookingAt();
    }

    /** Notes the time of a line that begins a record. */
    void begin(long number, String line, Found found, long timeMs) {
        endRecord(timeMs);
        if (unconfirmed.isPresent() && timeMs < recordMs - DISORDER_MS) {
            badRows.doubt(doubt(unconfirmed.get()));
        }
        boolean isOther = !isSame(style.orElseThrow(), Style.of(found));
        // A banner can have one time. But a date, a number or a labelled time below it may as well be in a message.
        if (records == 0 && suspects.size() > (isConvincing(style.get()) ? 1 : 0)) {
            badRows.doubt(timesElsewhere());
        }
        unconfirmed = verdict == Verdict.BEGINS_RECORD_IF_SORTED
                ? Optional.of(new Line(number, line, Style.of(found).hasZone()))
                : Optional.empty();
        if (isOther) {
            splitOthers++;
        }
        recordLine = line;
        recordTimeEnd = found.end();
        if (records == 0 && suspects.stream().anyMatch(banner -> hasClockLike(recordLine, banner.text()))) {
            badRows.doubt(timesElsewhere());
        }
        noteRecord(timeMs);
        if (number > LogLayout.SAMPLE_LINES) {
            finish();
        }
    }

    /** Notes a JSON line that is a record without any doubt, as in a file of JSON lines. */
    void continueBelow(String objectLine, long timeMs) {
        unconfirmed = Optional.empty();
        suspects.clear();
        recordLine = objectLine;
        noteRecord(timeMs);
    }

    private void noteRecord(long timeMs) {
        recordMs = timeMs;
        minMs = Math.min(minMs, timeMs);
        maxMs = Math.max(maxMs, timeMs);
        records++;
    }

    /** Returns whether the line is the beginning of a time like that of the last record, and nothing more. */
    boolean endsInsideTime(String line) {
        return line.length() < recordTimeEnd
                && !line.isBlank()
                && (line.charAt(0) == recordLine.charAt(0) || TimeSpellings.isDigit(line, 0))
                && recordLine.replaceAll("\\d", "9").startsWith(line.replaceAll("\\d", "9"));
    }

    private static boolean isConvincing(Style style) {
        return style.hasTimeOfDay() && style.form() != Form.NUMBER && style.position() != Position.AFTER_LABEL;
    }

    /** Throws if a line in which no time was found seems to have one. */
    void requireNoTime(long number, String line) {
        if (Character.isWhitespace(line.charAt(0)) || options.asksFor(OtherTimes.JOIN)) {
            return;
        }
        if (style.filter(file -> file.position() == Position.LOGFMT).isPresent() && LogfmtPair.isEntry(line)) {
            throw unread(number, line, " has no timestamp in a recognized format.");
        }
        if (isAmongObjects() && JsonRecordParser.fieldsOf(line).isPresent()) {
            if (isStrayObject(line, recordLine, options, times.spellings())) {
                return;
            }
            String problem = options.time
                    .map(name -> " has no timestamp in the field " + InputException.quote(name) + ".")
                    .orElse(" has no recognizable timestamp. If one of its fields is the timestamp,"
                            + " specify it with --time.");
            throw unread(number, line, problem).withExample(null);
        }
        if (TimeAdvice.resemblesDate(line, LineTimeFinder.afterBracket(line, 0))) {
            throw unread(number, line, " seems to begin with a date, but not in " + expected());
        }
        if (hasClockLike(recordLine, line)) {
            throw unread(number, line, " seems to have a time, but no date in " + expected());
        }
        noteSuspect(number, line);
    }

    private String expected() {
        if (options.timeRegex.isPresent()) {
            return "the form that --time-regex matches.";
        }
        return options.timeFormat.isPresent() ? "the format of --time-format." : "a recognized format.";
    }

    private static InputException unread(long number, String line, String problem) {
        return new BadRow(number, InputException.quote(line) + problem + JOIN)
                .withExample(line.substring(LineTimeFinder.afterBracket(line, 0)));
    }

    /** Returns whether a time of day begins the line, or follows the same kind of text as in the record. */
    private boolean hasClockLike(String record, String line) {
        Optional<String> before = shapeBeforeClock(line);
        return before.filter(shape -> shape.isEmpty() || shape.equals("[")).isPresent()
                || (before.isPresent() && before.equals(shapeBeforeClock(record)));
    }

    private Optional<String> shapeBeforeClock(String line) {
        int colon = line.indexOf(':');
        if (colon < 0
                || !clock.reset(line)
                        .region(
                                Math.max(0, colon - 2),
                                Math.min(line.length(), Math.max(colon, MAX_CHARS_BEFORE_CLOCK)))
                        .find()) {
            return Optional.empty();
        }
        return Optional.of(line.substring(0, clock.start())
                .replaceAll("\\p{L}+\\.?", "a")
                .replaceAll("\\d+", "9")
                .replaceAll("\\s+", " "));
    }

    private void noteSuspect(long number, String line) {
        if (number <= LogLayout.SAMPLE_LINES
                && options.otherTimes.isEmpty()
                && options.timeRegex.isEmpty()
                && !LineTimeFinder.isLabelled(line)
                && (TimeAdvice.hasTime(line, times.spellings())
                        || (records == 0 && (hasManyDigits(line) || hasClockLike(firstTimedLine, line))))) {
            suspects.add(new Line(number, line.substring(0, Math.min(line.length(), 1_000)), false));
        }
    }

    /** A time in a spelling that nothing here knows still has many digits close together. */
    private boolean hasManyDigits(String line) {
        return style.filter(RecordStarts::isConvincing).isEmpty()
                && MANY_DIGITS.matcher(HEX_ID.matcher(line).replaceAll("")).find();
    }

    /** Throws if most times at the start of the file are not in the position that was found. */
    void finish() {
        endRecord(Math.min(times.nowMs(), recordMs + UNRELATED_MS));
        if (suspects.size() >= MIN_SUSPECT_LINES && suspects.size() > 2 * records) {
            badRows.doubt(timesElsewhere());
        }
        suspects.clear();
    }

    private InputException timesElsewhere() {
        Line first = suspects.get(0);
        return new InputException(
                        first.number(),
                        InputException.quote(first.text()) + " seems to have a timestamp that would be ignored." + JOIN)
                .withExample(first.text());
    }

    private InputException doubt(Line line) {
        return new InputException(
                line.number(),
                InputException.quote(line.text())
                        + (line.text().startsWith("{")
                                ? " has a timestamp, and may be a separate record."
                                : " has a timestamp in a different position or format than "
                                        + InputException.quote(
                                                typical.orElseThrow().time().text())
                                        + ", and it is out of sequence with the surrounding lines.")
                        + JOIN
                        + " If it starts a new record, pass --other-times split."
                        + (line.hasZone() && !style.orElseThrow().hasZone()
                                ? " If what looks like its time zone is part of the message, pass"
                                        + " --ignore-beside-time."
                                : ""));
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (joinedOthers > 0) {
            notes.add("lines with a timestamp in a different position or format, joined to the previous record: "
                    + joinedOthers + " (first on line " + firstJoinedOther + ")");
        }
        RecordParser.noteCount(
                notes, "records whose timestamp was found in a different position or format", splitOthers);
        return notes;
    }
}
