package io.tidemark.api.search;

import io.tidemark.api.search.FilterCondition.Leaf;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import java.util.List;
import java.util.function.Predicate;

/**
 * Says whether JSON may have a field that meets a condition, or that it cannot compare. It parses nothing, but tests
 * the value behind each position of the field's name, at any depth. A wrong position can only let a record through to
 * the parser. Escapes must not hide the name. Thread-safe.
 */
final class FieldProbe implements Predicate<Bytes> {
    private static final List<Bytes> WORDS = List.of(Bytes.utf8("true"), Bytes.utf8("false"), Bytes.utf8("null"));

    private final Leaf condition;
    private final DecimalMark mark;

    /** A name with dots can be spread over several objects. Its last part always ends the name of the field. */
    private final Bytes nameEnd;

    private final TwoWaySearch search;

    FieldProbe(Leaf condition, DecimalMark mark) {
        this.condition = condition;
        this.mark = mark;
        this.nameEnd = Bytes.utf8(condition.name().substring(condition.name().lastIndexOf('.') + 1) + '"');
        this.search = new TwoWaySearch(nameEnd);
    }

    @Override
    public boolean test(Bytes json) {
        Bytes rest = json;
        for (int found = search.indexIn(rest); found >= 0; found = search.indexIn(rest)) {
            int at = json.size() - rest.size() + found;
            int colon = afterSpaces(json, at + nameEnd.size());
            boolean isName = (byteAt(json, at - 1) == '"' || byteAt(json, at - 1) == '.') && byteAt(json, colon) == ':';
            if (isName && !failsAt(json, afterSpaces(json, colon + 1))) {
                return true;
            }
            rest = rest.part(found + nameEnd.size(), rest.size());
        }
        return false;
    }

    /** Judges only a string without escapes, a number without an exponent, and the three words of JSON. */
    private boolean failsAt(Bytes json, int from) {
        int end = byteAt(json, from) == '"' ? afterString(json, from) : afterLiteral(json, from);
        return end > from
                && condition.test(json.slice(from, end - from).utf8(), mark).isNo();
    }

    private static int afterString(Bytes json, int from) {
        int at = from + 1;
        while (at < json.size() && json.at(at) != '"' && json.at(at) != '\\') {
            at++;
        }
        return byteAt(json, at) == '"' ? at + 1 : from;
    }

    private static int afterLiteral(Bytes json, int from) {
        int at = afterDigits(json, byteAt(json, from) == '-' ? from + 1 : from);
        if (at > from && byteAt(json, at) == '.') {
            at = afterDigits(json, at + 1);
        }
        if (at < 0) {
            at = afterWord(json, from);
        }
        return byteAt(json, at) == 'e' || byteAt(json, at) == 'E' ? from : at;
    }

    /** Returns -1 unless one of the {@link #WORDS} starts at this index. */
    private static int afterWord(Bytes json, int from) {
        for (int i = 0; i < WORDS.size(); i++) {
            Bytes word = WORDS.get(i);
            if (json.part(from, word.size()).equals(word)) {
                return from + word.size();
            }
        }
        return -1;
    }

    /** Returns -1 without a digit. */
    private static int afterDigits(Bytes json, int from) {
        int at = from;
        while (byteAt(json, at) >= '0' && json.at(at) <= '9') {
            at++;
        }
        return at > from ? at : -1;
    }

    private static int afterSpaces(Bytes json, int from) {
        int at = from;
        while (byteAt(json, at) > 0 && json.at(at) <= ' ') {
            at++;
        }
        return at;
    }

    private static int byteAt(Bytes json, int at) {
        return at >= 0 && at < json.size() ? json.at(at) : 0;
    }
}
