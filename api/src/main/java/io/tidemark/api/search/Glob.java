package io.tidemark.api.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operand of a comparison in which each {@code *} stands for any characters, such as {@code {"glob":"/api/*"}}.
 * Unlike Lambda's {@code wildcard}, it also matches the digits of a number, and can ignore the case. Thread-safe.
 */
final class Glob {
    private static final String NAME = "glob";
    private static final String NAME_IGNORING_CASE = "glob-ignore-case";

    private final boolean ignoresCase;

    /** The texts between the asterisks. */
    private final List<Bytes> pieces;

    private final List<TwoWaySearch> searches;

    private Glob(String pattern, boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
        this.pieces = Stream.of(pattern.split("\\*", -1)).map(this::bytesOf).toList();
        this.searches = pieces.stream().map(TwoWaySearch::new).toList();
    }

    static JsonNode operand(String pattern, boolean ignoresCase) {
        return JsonNodeFactory.instance.objectNode().put(ignoresCase ? NAME_IGNORING_CASE : NAME, pattern);
    }

    /** Returns empty for any other operand. */
    static Optional<Glob> of(JsonNode operand) {
        boolean ignoresCase = operand.has(NAME_IGNORING_CASE);
        JsonNode pattern = operand.path(ignoresCase ? NAME_IGNORING_CASE : NAME);
        return operand.size() == 1 && pattern.isTextual()
                ? Optional.of(new Glob(pattern.asText(), ignoresCase))
                : Optional.empty();
    }

    boolean matches(String text) {
        Bytes all = bytesOf(text);
        Bytes first = pieces.getFirst();
        Bytes last = pieces.getLast();
        if (pieces.size() == 1) {
            return all.equals(first);
        }
        int middle = all.size() - first.size() - last.size();
        return middle >= 0
                && all.slice(0, first.size()).equals(first)
                && all.slice(all.size() - last.size(), last.size()).equals(last)
                && hasInOrder(all.slice(first.size(), middle), 1, pieces.size() - 1);
    }

    /** Returns whether some part of the text matches. */
    boolean occursIn(String text) {
        return hasInOrder(bytesOf(text), 0, pieces.size());
    }

    private boolean hasInOrder(Bytes text, int fromPiece, int toPiece) {
        Bytes rest = text;
        for (int i = fromPiece; i < toPiece; i++) {
            int found = searches.get(i).indexIn(rest);
            if (found < 0) {
                return false;
            }
            rest = rest.part(found + pieces.get(i).size(), rest.size());
        }
        return true;
    }

    private Bytes bytesOf(String text) {
        return Bytes.utf8(ignoresCase ? text.toUpperCase(Locale.ROOT) : text);
    }
}
