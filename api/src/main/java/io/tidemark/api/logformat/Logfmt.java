package io.tidemark.api.logformat;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import io.tidemark.record.JsonEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The format {@code logfmt}: a line in which every word is a pair, such as {@code level=info msg="job done"}. A later
 * line with other text, such as a stack trace, begins the rest.
 */
final class Logfmt {
    /** Limits memory use: a pair can be three bytes in the line, but needs about a hundred on the heap. */
    private static final int MAX_PAIRS = 10_000;

    /** Other punctuation would let a URL or a prefix such as {@code INFO:root:} pass as a part of the key. */
    private static final String PUNCTUATION_OF_KEYS = "_-./@#$";

    private Logfmt() {}

    static Optional<ParsedLine> parse(Bytes text) {
        List<Field> pairs = new ArrayList<>();
        int at = Ascii.afterSpaces(text, 0);
        while (at < text.size()) {
            int pairsBefore = pairs.size();
            int next = addLine(text, at, pairs);
            if (next < 0) {
                return parsed(pairs.subList(0, pairsBefore), Optional.of(Ascii.suffix(text, at)));
            }
            at = Ascii.afterSpaces(text, next);
        }
        return parsed(pairs, Optional.empty());
    }

    private static Optional<ParsedLine> parsed(List<Field> pairs, Optional<Bytes> rest) {
        return pairs.isEmpty() ? Optional.empty() : Optional.of(new ParsedLine(pairs, rest));
    }

    /** Adds the pairs of one line and returns its end. Returns -1 at a word that is not a pair. */
    private static int addLine(Bytes text, int start, List<Field> pairs) {
        int at = start;
        while (at < text.size() && !Ascii.isLineBreak(text.at(at))) {
            if (Ascii.isSpace(text.at(at))) {
                at++;
                continue;
            }
            int equals = afterKey(text, at);
            if (equals == at || Ascii.at(text, equals) != '=' || pairs.size() == MAX_PAIRS) {
                return -1;
            }
            int from = equals + 1;
            boolean isQuoted = Ascii.at(text, from) == '"';
            int end = isQuoted ? Ascii.closingQuote(text, from + 1) + 1 : Ascii.afterWord(text, from);
            if (end != text.size() && !Ascii.isSpace(Ascii.at(text, end))) {
                return -1;
            }
            Bytes value = text.slice(from, end - from);
            pairs.add(new Field(text.slice(at, equals - at).utf8(), isQuoted ? JsonEscapes.unquote(value) : value));
            at = end;
        }
        return at;
    }

    private static int afterKey(Bytes line, int from) {
        int end = from;
        while (end < line.size() && isInKey(line.at(end))) {
            end++;
        }
        return end;
    }

    /** A negative byte belongs to a character beyond ASCII. */
    private static boolean isInKey(byte character) {
        return character < 0 || Character.isLetterOrDigit(character) || PUNCTUATION_OF_KEYS.indexOf(character) >= 0;
    }
}
