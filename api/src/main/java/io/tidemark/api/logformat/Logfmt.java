package io.tidemark.api.logformat;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import io.tidemark.record.JsonEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The format {@code logfmt}: a line in which every word is a pair, such as {@code level=info msg="job done"}. */
final class Logfmt {
    /** A pair of three bytes needs a hundred in the heap. */
    private static final int MAX_PAIRS = 10_000;

    /** Other punctuation would let a URL or a prefix such as {@code INFO:root:} pass as a part of the key. */
    private static final String PUNCTUATION_OF_KEYS = "_-./@#$";

    private Logfmt() {}

    static Optional<ParsedLine> parse(Bytes line) {
        List<Field> pairs = new ArrayList<>();
        int at = Ascii.afterSpaces(line, 0);
        while (at < line.size()) {
            int equals = afterKey(line, at);
            if (equals == at || Ascii.at(line, equals) != '=' || pairs.size() == MAX_PAIRS) {
                return Optional.empty();
            }
            int from = equals + 1;
            boolean isQuoted = Ascii.at(line, from) == '"';
            int end = isQuoted ? Ascii.closingQuote(line, from + 1) + 1 : Ascii.afterWord(line, from);
            if (end != line.size() && !Ascii.isSpace(Ascii.at(line, end))) {
                return Optional.empty();
            }
            Bytes value = line.slice(from, end - from);
            pairs.add(new Field(line.slice(at, equals - at).utf8(), isQuoted ? JsonEscapes.unquote(value) : value));
            at = Ascii.afterSpaces(line, end);
        }
        return pairs.isEmpty() ? Optional.empty() : Optional.of(new ParsedLine(pairs, Optional.empty()));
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
