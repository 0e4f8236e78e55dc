package io.tidemark.api.logformat;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The format {@code access}: the common and combined logs of Apache and nginx, also with more at the end. */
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

    /** Apache writes this for a response without a body. A sum could not add it. */
    private static final Field NO_BYTES = new Field("bytes", Bytes.utf8("-"));

    @Override
    public Optional<ParsedLine> parse(Bytes line) {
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

    /** With a prefix, such as that of syslog, each field would get the wrong word. The user would get several. */
    private static boolean isStart(ParsedLine start) {
        Bytes user = start.valueOf("user");
        Bytes status = start.valueOf("status");
        return Ascii.afterWord(user, 0) == user.size() && status.size() == 3 && isNumber(status);
    }

    private static boolean isSize(Bytes text) {
        return isNumber(text) || text.equals(NO_BYTES.value());
    }

    private static boolean isNumber(Bytes text) {
        int digits = 0;
        while (Ascii.isDigit(Ascii.at(text, digits))) {
            digits++;
        }
        return digits > 0 && digits == text.size();
    }

    /** A request such as {@code -} has no method and no path, so it stays whole. */
    private static ParsedLine joined(ParsedLine start, ParsedLine end) {
        List<Field> fields = new ArrayList<>();
        for (Field field : start.fields()) {
            Optional<ParsedLine> parts =
                    field.name().equals("request") ? REQUEST.parse(field.value()) : Optional.empty();
            fields.addAll(parts.map(ParsedLine::fields).orElse(List.of(field)));
        }
        fields.addAll(end.fields());
        fields.remove(NO_BYTES);
        return new ParsedLine(fields, end.rest());
    }
}
