package io.tidemark.api.logformat;

import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The formats of one query, in the order in which they are tried. Thread-safe. */
public final class LogFormats {
    private static final int MAX_FORMATS = 10;
    private static final String NO_FIELDS = "none";
    private static final TwoWaySearch OPENING_BRACE = new TwoWaySearch(Bytes.utf8("{"));

    private static final Map<String, LogFormat> NAMED = Map.of(
            "lambda",
            new LambdaFormat(),
            "logfmt",
            Logfmt::parse,
            "access",
            new AccessLogFormat(),
            "json",
            LogFormats::jsonAfterPrefix);

    /** Unfinished reads and replays depend on these, so their meaning must never change. */
    public static final LogFormats DEFAULT = new LogFormats(List.of("lambda", "logfmt", "access"));

    public static final LogFormats NONE = new LogFormats(List.of(NO_FIELDS));

    private final List<String> typed;
    private final List<LogFormat> formats;

    private LogFormats(List<String> typed) {
        this.typed = List.copyOf(typed);
        this.formats = typed.stream()
                .takeWhile(text -> !text.equals(NO_FIELDS))
                .map(text -> NAMED.containsKey(text) ? NAMED.get(text) : LinePattern.compile(text))
                .toList();
    }

    /**
     * Returns the default formats for an empty list.
     *
     * @param typed names of formats, and patterns
     * @throws IllegalArgumentException if one is neither; the message says what to write
     */
    public static LogFormats of(List<String> typed) {
        if (typed.size() > MAX_FORMATS) {
            throw new IllegalArgumentException("a query can have at most " + MAX_FORMATS + " formats");
        }
        if (typed.contains(NO_FIELDS) && typed.indexOf(NO_FIELDS) < typed.size() - 1) {
            throw new IllegalArgumentException("none matches every line, so it must be the last format");
        }
        return typed.isEmpty() ? DEFAULT : new LogFormats(typed);
    }

    /** Returns the fields of the first format that fits. */
    public Optional<ParsedLine> parse(Bytes text) {
        int end = text.size();
        while (end > 0 && (text.at(end - 1) == '\n' || text.at(end - 1) == '\r')) {
            end--;
        }
        Bytes line = text.slice(0, end);
        for (int i = 0; i < formats.size(); i++) {
            Optional<ParsedLine> parsed = formats.get(i).parse(line);
            if (parsed.isPresent()) {
                return parsed;
            }
        }
        return Optional.empty();
    }

    /** Returns false if the user has said, with {@code none}, that any other text has no fields. */
    public boolean reportsUnparsedText() {
        return !typed.contains(NO_FIELDS);
    }

    /**
     * Returns whether a format may give fields to a text that only {@linkplain #looksLikeJsonObject looks like JSON}.
     */
    public boolean mayFitBrokenJson() {
        return typed.contains("json") || formats.stream().anyMatch(LinePattern.class::isInstance);
    }

    /** Returns whether an unparsed text resembles a positional format that has this field. */
    public boolean mayHide(String field, Bytes text) {
        return formats.stream().anyMatch(format -> format.mayHide(field, text));
    }

    /**
     * Returns whether parsing can convert this field to lower case, so that its value may not appear literally in the
     * line.
     */
    public boolean convertsToLowerCase(String field) {
        return field.equals(ParsedLine.LEVEL) && typed.contains("lambda");
    }

    /** Returns whether some line of the format {@code lambda} has this field, such as {@code lambda.status}. */
    public static boolean isFieldOfLambda(String field) {
        return LambdaFormat.hasField(field);
    }

    /** The prefix may have braces too, so the object begins at the first brace before a quote. */
    private static Optional<ParsedLine> jsonAfterPrefix(Bytes line) {
        Bytes rest = line;
        for (int brace = OPENING_BRACE.indexIn(rest); brace >= 0; brace = OPENING_BRACE.indexIn(rest)) {
            rest = rest.part(brace, rest.size());
            if (beginsObject(rest)) {
                return endsObject(rest) ? Optional.of(new ParsedLine(List.of(), Optional.of(rest))) : Optional.empty();
            }
            rest = rest.part(1, rest.size());
        }
        return Optional.empty();
    }

    /** Returns whether a text begins with a brace and a quote, and ends with a brace. Spaces do not count. */
    public static boolean looksLikeJsonObject(Bytes text) {
        return beginsObject(text) && endsObject(text);
    }

    private static boolean beginsObject(Bytes text) {
        int brace = Ascii.afterSpaces(text, 0);
        return Ascii.at(text, brace) == '{' && Ascii.at(text, Ascii.afterSpaces(text, brace + 1)) == '"';
    }

    private static boolean endsObject(Bytes text) {
        int last = text.size() - 1;
        while (Ascii.isSpace(Ascii.at(text, last))) {
            last--;
        }
        return Ascii.at(text, last) == '}';
    }
}
