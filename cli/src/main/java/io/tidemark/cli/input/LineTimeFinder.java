package io.tidemark.cli.input;

import io.tidemark.cli.input.WrittenTime.Calendar;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the time of a log line. It looks only in the usual positions, because messages mention times too. */
final class LineTimeFinder {
    static final String LEVEL =
            "(?i:trace|debug|dbg|info|inf|information|notice|note|warn|warning|wrn|error|err|fatal|ftl"
                    + "|crit|critical|alert|emerg|panic|severe|config|fine|finer|finest|verbose|vrb|log)\\b";

    /** The escape sequences of terminals, and the zeros that a crash leaves before a line. */
    private static final Pattern INVISIBLE =
            Pattern.compile("^\\x00+|\\e(?:\\[[0-?]*+[ -/]*+[@-~]|][^\\a\\e]*+(?:\\a|\\e\\\\)|[ -/]*+[0-~])");

    /** What programs write before the time: a level, a thread in brackets, the priority of syslog. */
    private static final Pattern TAG = Pattern.compile(
            "(?:<\\d{1,3}>(?:1 )?|\\[[^\\[\\]]{0,80}]|" + LEVEL + "|[A-Z]{1,8}(?=,?\\h|\\[)|# Time:)[\\h:,|-]*+");

    /** The name of the service, as docker compose writes it before each line. */
    private static final Pattern SERVICE = Pattern.compile("\\w[\\w.-]*+ ++\\| {0,2}");

    /** A word after which a time is a part of the message, as in "Expires: …" and "since …". */
    private static final Pattern LABEL =
            Pattern.compile("\\S*[:=]|\\p{Punct}+|(?i:at|on|in|by|to|of|and|is|was|from|since|until|till"
                    + "|after|before|between|expires|due|next|last|[a-z]{2,}ed)");

    private static final Pattern LABELLED = Pattern.compile("(?!" + LEVEL + ")[A-Za-z][\\w.$-]*+(?: \\w++){0,3}: ");
    private static final Pattern DAY = Pattern.compile("(?:.*[\"'\\[(<>,;|])?\\d{1,2}");
    private static final Pattern OPENING = Pattern.compile("#*[\"'(<{|*]");
    private static final Pattern ACCESS_LOG_TIME = Pattern.compile(" \\[(?=\\d\\d/[A-Za-z]{3}/\\d{4}[: ])");
    private static final Pattern PADDED_LEVEL = Pattern.compile(" {1,4}" + LEVEL + "[\\h:,|-]*+");

    /** Finds most times of JSON lines without a parser, also in a line that is cut off. */
    private static final Pattern JSON_TIME =
            Pattern.compile("\\{(?:[^{]{0,200}?,)? ?\"(?:time|ts|@?timestamp)\": ?\"?");

    private static final Set<String> TIME_KEYS =
            Set.of("time", "ts", "t", "timestamp", "@timestamp", "datetime", "date", "Time", "Timestamp", "TIME");
    private static final int MAX_TAGS = 6;

    enum Position {
        START,

        /** After a level or brackets. */
        AFTER_TAGS,
        AFTER_WORD,
        AFTER_LABEL,
        AFTER_SERVICE,
        ACCESS_LOG,
        LOGFMT,

        /** In a JSON object, under a usual name or that of --time. */
        JSON,
        OTHER_JSON_FIELD,

        /** Where an option or the header of the file says. */
        STATED;

        boolean isInObject() {
            return this == JSON || this == OTHER_JSON_FIELD;
        }
    }

    /** The time of a line, and where it begins and ends. */
    record Found(Position position, int start, int end, WrittenTime time) {}

    private final InputOptions options;
    private final TimeSpellings spellings;
    private final Optional<Integer> column;
    private final boolean hasNamedParts;
    private final boolean isLog;
    private final Matcher tag = TAG.matcher("");
    private final Matcher label = LABEL.matcher("");
    private final Matcher opening = OPENING.matcher("");
    private final Matcher accessLogTime = ACCESS_LOG_TIME.matcher("");

    /** The column, counted from 0, is present if the header of the file names it. */
    LineTimeFinder(InputOptions options, TimeSpellings spellings, Optional<Integer> column, boolean isLog) {
        this.isLog = isLog;
        this.options = options;
        this.spellings = spellings;
        this.column = column;
        this.hasNamedParts = options.timeRegex
                .map(Pattern::pattern)
                .filter(regex -> regex.contains("(?<date>") && regex.contains("(?<time>"))
                .isPresent();
    }

    /** Returns the line as a terminal shows it, unless an expression of the user finds a clean time in the raw line. */
    static String visible(String line, InputOptions options) {
        boolean staysRaw = (line.indexOf('\033') < 0 && !line.startsWith("\0"))
                || options.timeRegex
                        .map(regex -> regex.matcher(line))
                        .filter(Matcher::find)
                        .map(match -> match.group(Math.min(1, match.groupCount())))
                        .filter(time -> time.indexOf('\033') < 0)
                        .isPresent();
        return staysRaw ? line : INVISIBLE.matcher(line).replaceAll("");
    }

    /** The line is {@link #visible}, and not blank. */
    Optional<Found> find(String line) {
        if (options.timeRegex.isPresent()) {
            return byRegex(options.timeRegex.get().matcher(line), line);
        }
        if (options.time.isEmpty()) {
            return inAnyPosition(line);
        }
        // In a log, --time leaves the lines without fields as they are. A table has none.
        boolean mayBeText = isLog && options.readsObjects && !line.startsWith("{");
        return inObject(line).or(() -> inLogfmt(line)).or(() -> mayBeText ? inAnyPosition(line) : Optional.empty());
    }

    private Optional<Found> inAnyPosition(String line) {
        if (column.isPresent()) {
            return timeOrNumber(Position.STATED, line, wordStart(line, column.get()));
        }
        if (Character.isWhitespace(line.charAt(0))) {
            // Other indented lines continue a record, whatever they say.
            return inAccessLog(line).or(() -> after(PADDED_LEVEL, Position.AFTER_TAGS, line));
        }
        if (line.charAt(0) == '{' && JSON_TIME.matcher(line).lookingAt()) {
            return after(JSON_TIME, Position.JSON, line).or(() -> inObject(line));
        }
        return at(Position.START, line, afterBracket(line, 0))
                .or(() -> inObject(line))
                .or(() -> afterWord(line))
                .or(() -> after(SERVICE, Position.AFTER_SERVICE, line))
                .or(() -> inAccessLog(line))
                .or(() -> number(Position.START, line, afterBracket(line, 0)))
                .or(() -> afterTags(line))
                .or(() -> inLogfmt(line))
                .or(() -> opening.reset(line).lookingAt()
                        ? at(Position.AFTER_WORD, line, opening.end())
                        : Optional.empty());
    }

    private Optional<Found> byRegex(Matcher match, String line) {
        int group = Math.min(1, match.groupCount());
        if (!match.find() || match.start(group) < 0) {
            return Optional.empty();
        }
        if (hasNamedParts && match.start("date") >= 0 && match.start("time") >= 0) {
            WrittenTime time = spellings.read(match.group("date") + " " + match.group("time"));
            return Optional.of(withZone(line, match.start("date"), match.end("time"), time));
        }
        return Optional.of(withZone(line, match.start(group), match.end(group), spellings.read(match.group(group))));
    }

    private Found withZone(String line, int start, int end, WrittenTime time) {
        WrittenTime whole = spellings.withZoneAfter(time, line, end);
        int zoneLength = whole.text().length() - time.text().length();
        return new Found(Position.STATED, start, end + zoneLength, whole);
    }

    private Optional<Found> after(Pattern beginning, Position position, String line) {
        Matcher match = beginning.matcher(line);
        if (!match.lookingAt()) {
            return Optional.empty();
        }
        int start = afterBracket(line, match.end());
        return position == Position.JSON ? timeOrNumber(position, line, start) : at(position, line, start);
    }

    private Optional<Found> afterWord(String line) {
        int wordEnd = wordEnd(line, 0);
        int next = wordStart(line, 1);
        Optional<WrittenTime> time = spellings.at(line, afterBracket(line, next));
        // In "09 Mar 24 08:15", the day is not 24.
        if (time.isEmpty()
                || (time.get() instanceof Calendar calendar
                        && calendar.year() == Calendar.NO_YEAR
                        && DAY.matcher(line).region(0, wordEnd).matches())) {
            return Optional.empty();
        }
        Position position = Position.AFTER_WORD;
        if (tag.reset(line).lookingAt() && tag.end() >= next) {
            position = Position.AFTER_TAGS;
        } else if (label.reset(line).region(0, wordEnd).matches()) {
            position = Position.AFTER_LABEL;
        }
        return Optional.of(found(position, afterBracket(line, next), time.get()));
    }

    private Optional<Found> inAccessLog(String line) {
        return line.contains(" [") && accessLogTime.reset(line).find()
                ? at(Position.ACCESS_LOG, line, accessLogTime.end())
                : Optional.empty();
    }

    private Optional<Found> afterTags(String line) {
        Optional<Found> found = Optional.empty();
        tag.reset(line);
        for (int i = 0; i < MAX_TAGS && found.isEmpty() && tag.lookingAt(); i++) {
            int end = tag.end();
            found = at(Position.AFTER_TAGS, line, afterBracket(line, end));
            tag.region(end, line.length());
        }
        return found;
    }

    private Optional<Found> inLogfmt(String line) {
        return LogfmtPair.first(line, pair -> inPair(line, pair));
    }

    /** Returns the first key of a logfmt line that has a time, apart from the known one. */
    Optional<String> timeKey(String line, String known) {
        return LogfmtPair.first(
                line, pair -> inPair(line, pair).map(_ -> pair.key()).filter(key -> !key.equals(known)));
    }

    private Optional<Found> inPair(String line, LogfmtPair pair) {
        boolean isWanted = options.time.isPresent() ? options.namesTime(pair.key()) : TIME_KEYS.contains(pair.key());
        return isWanted ? timeOrNumber(Position.LOGFMT, line, pair.valueStart()) : Optional.empty();
    }

    /** Returns the fields of a line that is a JSON object. */
    Optional<Map<String, String>> fields(String line) {
        return options.readsObjects ? JsonRecordParser.fieldsOf(line) : Optional.empty();
    }

    private Optional<Found> inObject(String line) {
        return line.startsWith("{") ? timesInObject(line).findFirst() : Optional.empty();
    }

    /** Returns each time that a JSON object may have. {@link TimeAndKeyFields} chooses that of a record. */
    Stream<Found> timesInObject(String line) {
        return fields(line).stream()
                .flatMap(all -> TimeAndKeyFields.inLog(all, options, spellings).entrySet().stream())
                .filter(field -> options.time.isPresent()
                        ? options.namesTime(field.getKey()) && !field.getValue().isBlank()
                        : spellings.looksLikeTime(field.getKey(), field.getValue())
                                || spellings.isNumberOfEvent(field.getKey(), field.getValue()))
                // A text with escapes is not in the line as it is read.
                .map(field -> found(
                        options.time.isPresent() || TimeSpellings.isUsualName(field.getKey())
                                ? Position.JSON
                                : Position.OTHER_JSON_FIELD,
                        Math.max(0, line.indexOf(field.getValue())),
                        spellings.read(field.getValue())));
    }

    private Optional<Found> timeOrNumber(Position position, String line, int start) {
        return at(position, line, start).or(() -> number(position, line, start));
    }

    private Optional<Found> at(Position position, String line, int start) {
        return spellings.at(line, start).map(time -> found(position, start, time));
    }

    private Optional<Found> number(Position position, String line, int start) {
        return options.timeFormat.isPresent()
                ? Optional.empty()
                : spellings.numberAt(line, start).map(time -> found(position, start, time));
    }

    private static Found found(Position position, int start, WrittenTime time) {
        return new Found(position, start, start + time.text().length(), time);
    }

    /** Returns whether the line begins like "Caused by: " or "Expires: ", so that its times are a part of its message. */
    static boolean isLabelled(String line) {
        return LABELLED.matcher(line).lookingAt();
    }

    static int afterBracket(String line, int position) {
        return line.startsWith("[", position) ? position + 1 : position;
    }

    private static int wordStart(String line, int number) {
        int position = 0;
        for (int i = 0; i < number; i++) {
            position = wordEnd(line, position);
            while (position < line.length() && Character.isWhitespace(line.charAt(position))) {
                position++;
            }
        }
        return position;
    }

    private static int wordEnd(String line, int start) {
        int position = start;
        while (position < line.length() && !Character.isWhitespace(line.charAt(position))) {
            position++;
        }
        return position;
    }
}
