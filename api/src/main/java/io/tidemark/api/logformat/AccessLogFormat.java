package io.tidemark.api.logformat;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The format {@code access}: the common and combined logs of Apache and nginx, with optional extra fields at the end.
 */
final class AccessLogFormat implements LogFormat {
    private static final LinePattern START =
            LinePattern.compile("<client> <_> <user> [<time>] \"<request>\" <status> <*json>");
    private static final LinePattern REQUEST = LinePattern.compile("<method> <path> <protocol>");

    /** What follows the status, from the longest form to the shortest. */
    private static final List<LinePattern> ENDS = Stream.of(
                    "<bytes> \"<referer>\" \"<user_agent>\"",
                    "<bytes> \"<referer>\" \"<user_agent>\" <*logfmt>",
                    "<bytes> <*logfmt>",
                    "<bytes>")
            .map(LinePattern::compile)
            .toList();

    /** The logs of proxies and load balancers have other columns, but the same request in quotes. */
    private static final LinePattern QUOTED_REQUEST = LinePattern.compile("\"<_> <_> HTTP/<_>");

    private static final Set<String> FIELDS =
            Set.of("client", "user", "time", "method", "path", "protocol", "status", "bytes", "referer", "user_agent");

    /** Apache and nginx write this for any value that a request does not have. */
    private static final Bytes MISSING = Bytes.utf8("-");

    /** Parses the first line. Further lines, such as a stack trace, become part of {@link ParsedLine#rest}. */
    @Override
    public Optional<ParsedLine> parse(Bytes text) {
        int lineEnd = Ascii.endOfLine(text, 0);
        Optional<ParsedLine> first = parseLine(text.slice(0, lineEnd));
        if (first.isEmpty() || lineEnd == text.size()) {
            return first;
        }
        Bytes later = Ascii.suffix(text, Ascii.afterSpaces(text, lineEnd));
        if (START.parse(later).filter(AccessLogFormat::isStart).isPresent()) {
            // Several requests in one record must be reported, and not counted as the first one.
            return Optional.empty();
        }
        Bytes rest = first.get()
                .rest()
                .map(own -> Ascii.suffix(text, lineEnd - own.size()))
                .orElse(later);
        return Optional.of(new ParsedLine(first.get().fields(), Optional.of(rest)));
    }

    private static Optional<ParsedLine> parseLine(Bytes line) {
        Optional<ParsedLine> start = START.parse(line).filter(AccessLogFormat::isStart);
        if (start.isEmpty()) {
            return Optional.empty();
        }
        for (int i = 0; i < ENDS.size(); i++) {
            Optional<ParsedLine> end = ENDS.get(i).parse(start.get().rest().orElseThrow());
            if (end.isPresent() && isSize(end.get().valueOf("bytes"))) {
                return Optional.of(joined(start.get(), end.get()));
            }
        }
        return Optional.empty();
    }

    @Override
    public boolean mayHide(String field, Bytes text) {
        return FIELDS.contains(field) && QUOTED_REQUEST.hasLiteralsInOrder(text);
    }

    /**
     * Rejects a line with a prefix, such as syslog's, which would shift all fields. Such a line is recognized by having
     * several words in the field {@code user}.
     */
    private static boolean isStart(ParsedLine start) {
        Bytes user = start.valueOf("user");
        Bytes status = start.valueOf("status");
        return Ascii.afterWord(user, 0) == user.size() && status.size() == 3 && isNumber(status);
    }

    private static boolean isSize(Bytes text) {
        return isNumber(text) || text.equals(MISSING);
    }

    private static boolean isNumber(Bytes text) {
        int digits = 0;
        while (Ascii.isDigit(Ascii.at(text, digits))) {
            digits++;
        }
        return digits > 0 && digits == text.size();
    }

    /**
     * Combines the fields of both parts, and splits {@code request} into method, path and protocol, unless it is
     * malformed.
     */
    private static ParsedLine joined(ParsedLine start, ParsedLine end) {
        List<Field> fields = new ArrayList<>();
        for (Field field : start.fields()) {
            Optional<ParsedLine> parts =
                    field.name().equals("request") ? REQUEST.parse(field.value()) : Optional.empty();
            fields.addAll(parts.map(ParsedLine::fields).orElse(List.of(field)));
        }
        fields.addAll(end.fields());
        fields.removeIf(field -> field.value().equals(MISSING));
        return new ParsedLine(fields, end.rest());
    }
}
