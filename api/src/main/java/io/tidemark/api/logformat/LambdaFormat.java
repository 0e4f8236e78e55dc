package io.tidemark.api.logformat;

import static java.util.Map.entry;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The format {@code lambda}: the lines of the platform, and those with the prefix of the Node.js or Python runtime.
 * CloudWatch's export puts a time before each of them, and {@code aws logs tail} a time and the name of a log stream.
 */
final class LambdaFormat implements LogFormat {
    private static final LinePattern NODE =
            LinePattern.compile("<lambda.time>\\t<lambda.request_id>\\t<lambda.level>\\t<*json>");
    private static final LinePattern PYTHON =
            LinePattern.compile("[<lambda.level>]\\t<lambda.time>\\t<lambda.request_id>\\t<*json>");

    /** Node.js's runtime writes an uncaught error as JSON, after a title such as "Invoke Error". */
    private static final LinePattern TITLED_ERROR = LinePattern.compile("<message> \\t<*json>");

    private static final Bytes SLASH = Bytes.utf8("/");

    private static final Set<String> PREFIX_FIELDS =
            Set.of("lambda.time", "lambda.request_id", "lambda.level", ParsedLine.LEVEL);

    /** Python's runtime writes an uncaught exception without a time and a request id. */
    private static final LinePattern UNCAUGHT = LinePattern.compile("[<lambda.level>] <*json>");

    private static final Bytes UNCAUGHT_START = Bytes.utf8("[ERROR] ");
    private static final TwoWaySearch TRACEBACK = new TwoWaySearch(Bytes.utf8("Traceback (most recent call last):"));

    private static final List<String> LEVELS =
            List.of("TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR", "FATAL", "CRITICAL");

    /**
     * Levels are converted to the lower case that logging libraries use, so that one condition matches both kinds of
     * lines.
     */
    private static final Map<Bytes, Bytes> IN_LOWER_CASE = LEVELS.stream()
            .collect(Collectors.toUnmodifiableMap(Bytes::utf8, level -> Bytes.utf8(level.toLowerCase(Locale.ROOT))));

    private static final List<TwoWaySearch> LEVELS_IN_PREFIXES = LEVELS.stream()
            .flatMap(level -> Stream.of("\t" + level + "\t", "[" + level + "]\t"))
            .map(mark -> new TwoWaySearch(Bytes.utf8(mark)))
            .toList();

    /** A zero stands for any digit. */
    private static final String TIME = "0000-00-00T00:00:00";

    private static final String TYPE = "lambda.type";
    private static final Set<Bytes> PLATFORM_TYPES = bytes("START", "END", "REPORT");
    private static final Bytes FIRST_LABEL = Bytes.utf8(" RequestId: ");
    private static final TwoWaySearch FIRST_LABEL_ANYWHERE = new TwoWaySearch(FIRST_LABEL);
    private static final TwoWaySearch LABEL_END = new TwoWaySearch(Bytes.utf8(": "));
    private static final Set<Bytes> UNITS = bytes("ms", "MB");

    /** Which of these a REPORT line has depends on the invocation, so no list of patterns would cover them. */
    private static final Map<String, String> LABELS = Map.ofEntries(
            entry("RequestId", "lambda.request_id"),
            entry("Version", "lambda.version"),
            entry("Duration", "lambda.duration_ms"),
            entry("Billed Duration", "lambda.billed_duration_ms"),
            entry("Memory Size", "lambda.memory_size_mb"),
            entry("Max Memory Used", "lambda.max_memory_used_mb"),
            entry("Init Duration", "lambda.init_duration_ms"),
            entry("Restore Duration", "lambda.restore_duration_ms"),
            entry("Billed Restore Duration", "lambda.billed_restore_duration_ms"),
            entry("Status", "lambda.status"),
            entry("Error Type", "lambda.error_type"),
            entry("XRAY TraceId", "lambda.xray_trace_id"));

    private static Set<Bytes> bytes(String... texts) {
        return Stream.of(texts).map(Bytes::utf8).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether a field is specific to this format. {@code level} is not, because other logs have it too. */
    static boolean hasField(String field) {
        return isOfPlatform(field) || (PREFIX_FIELDS.contains(field) && !field.equals(ParsedLine.LEVEL));
    }

    private static boolean isOfPlatform(String field) {
        return field.equals(TYPE) || LABELS.containsValue(field);
    }

    @Override
    public Optional<ParsedLine> parse(Bytes line) {
        int start = afterCloudWatchPrefix(line);
        Bytes event = Ascii.suffix(line, start);
        if (start > 0 && LogFormats.looksLikeJsonObject(event)) {
            return Optional.of(new ParsedLine(List.of(), Optional.of(event)));
        }
        return parseEvent(event);
    }

    /** Returns 0 if the line has no such prefix. The time of Node.js's own prefix is followed by a tab. */
    private static int afterCloudWatchPrefix(Bytes line) {
        if (!isTime(line) || Ascii.at(line, Ascii.afterWord(line, 0)) != ' ') {
            return 0;
        }
        int start = Ascii.afterWord(line, 0) + 1;
        Bytes word = wordAt(line, start);
        boolean isStream = word.contains(SLASH) && word.at(0) != '{';
        return isStream ? start + word.size() + 1 : start;
    }

    private static Optional<ParsedLine> parseEvent(Bytes line) {
        if (isTime(line)) {
            return NODE.parse(line)
                    .filter(LambdaFormat::hasPrefix)
                    .map(LambdaFormat::withErrorObject)
                    .map(LambdaFormat::withDefaultLevel);
        }
        if (Ascii.hasAt(line, 0, UNCAUGHT_START) && TRACEBACK.test(line)) {
            return UNCAUGHT.parse(line).map(LambdaFormat::withDefaultLevel);
        }
        if (Ascii.at(line, 0) == '[') {
            return PYTHON.parse(line).filter(LambdaFormat::hasPrefix).map(LambdaFormat::withDefaultLevel);
        }
        return platformLine(line);
    }

    @Override
    public boolean mayHide(String field, Bytes text) {
        if (isOfPlatform(field) && FIRST_LABEL_ANYWHERE.test(text)) {
            return true;
        }
        return PREFIX_FIELDS.contains(field) && LEVELS_IN_PREFIXES.stream().anyMatch(mark -> mark.test(text));
    }

    private static ParsedLine withErrorObject(ParsedLine line) {
        Bytes rest = line.rest().orElseThrow();
        Optional<ParsedLine> error = Ascii.at(rest, 0) == '{' ? Optional.empty() : TITLED_ERROR.parse(rest);
        if (error.flatMap(ParsedLine::rest)
                .filter(LogFormats::looksLikeJsonObject)
                .isEmpty()) {
            return line;
        }
        List<Field> fields = new ArrayList<>(line.fields());
        fields.addAll(error.get().fields());
        return new ParsedLine(fields, error.get().rest());
    }

    private static ParsedLine withDefaultLevel(ParsedLine line) {
        Optional<Bytes> level = Optional.ofNullable(IN_LOWER_CASE.get(line.valueOf("lambda.level")));
        return new ParsedLine(line.fields(), line.rest(), level);
    }

    /**
     * Validates the time and the level, because other programs also start their lines with three tab-separated words.
     */
    private static boolean hasPrefix(ParsedLine line) {
        Bytes time = line.valueOf("lambda.time");
        return isTime(time)
                && Ascii.afterWord(time, 0) == time.size()
                && IN_LOWER_CASE.containsKey(line.valueOf("lambda.level"));
    }

    private static boolean isTime(Bytes text) {
        for (int i = 0; i < TIME.length(); i++) {
            int found = Ascii.at(text, i);
            if (TIME.charAt(i) == '0' ? !Ascii.isDigit(found) : found != TIME.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Reads the type, and then parts such as {@code Billed Duration: 3 ms}. */
    private static Optional<ParsedLine> platformLine(Bytes line) {
        int typeEnd = Ascii.afterWord(line, 0);
        if (!Ascii.hasAt(line, typeEnd, FIRST_LABEL) || !PLATFORM_TYPES.contains(line.slice(0, typeEnd))) {
            return Optional.empty();
        }
        List<Field> fields = new ArrayList<>(List.of(new Field(TYPE, line.slice(0, typeEnd))));
        int at = Ascii.afterSpaces(line, typeEnd);
        while (at < line.size()) {
            int labelLength = LABEL_END.indexIn(line.part(at, line.size()));
            if (labelLength < 0 || fields.size() > LABELS.size() + 1) {
                return Optional.empty();
            }
            int from = Ascii.afterSpaces(line, at + labelLength + 1);
            Bytes value = wordAt(line, from);
            String name = LABELS.get(line.slice(at, labelLength).utf8());
            if (name != null) {
                fields.add(new Field(name, value));
            }
            at = Ascii.afterSpaces(line, from + value.size());
            Bytes unit = wordAt(line, at);
            if (UNITS.contains(unit)) {
                at = Ascii.afterSpaces(line, at + unit.size());
            }
        }
        return Optional.of(new ParsedLine(fields, Optional.empty()));
    }

    private static Bytes wordAt(Bytes line, int from) {
        return line.slice(from, Ascii.afterWord(line, from) - from);
    }
}
