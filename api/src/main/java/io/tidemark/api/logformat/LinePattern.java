package io.tidemark.api.logformat;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A format such as {@code <_> job <name> took <ms> ms}: literal text, and placeholders in angle brackets. A placeholder
 * ends where the literal text after it first occurs, and nothing backtracks. Thread-safe.
 */
final class LinePattern implements LogFormat {
    private static final int MAX_CHARS = 1_000;
    private static final String DROPPED = "_";
    private static final String LOGFMT_REST = "*logfmt";

    private final Bytes start;
    private final List<Placeholder> placeholders;

    /** @param following the literal text after it. It is empty only at the end of the pattern. */
    private record Placeholder(String name, boolean isInQuotes, Bytes following, TwoWaySearch search) {}

    private LinePattern(Bytes start, List<Placeholder> placeholders) {
        this.start = start;
        this.placeholders = placeholders;
    }

    /** @throws IllegalArgumentException if the text is no pattern; the message says what to write */
    static LinePattern compile(String pattern) {
        if (pattern.length() > MAX_CHARS) {
            throw new IllegalArgumentException("a pattern can have at most " + MAX_CHARS + " characters");
        }
        List<String> literals = new ArrayList<>();
        List<String> names = new ArrayList<>();
        StringBuilder literal = new StringBuilder();
        int at = 0;
        while (at < pattern.length()) {
            char next = pattern.charAt(at);
            if (next == '<') {
                names.add(nameAt(pattern, at));
                literals.add(literal.toString());
                literal.setLength(0);
                at += names.getLast().length() + 2;
            } else if (next == '\\') {
                literal.append(escapedAt(pattern, at));
                at += 2;
            } else {
                literal.append(next);
                at++;
            }
        }
        literals.add(literal.toString());
        if (names.isEmpty()) {
            throw new IllegalArgumentException("\"" + pattern + "\" is neither lambda, logfmt, access, json or none,"
                    + " nor a pattern such as '<_> job <name> took <ms> ms'");
        }
        return new LinePattern(Bytes.utf8(literals.getFirst()), placeholders(names, literals));
    }

    private static String nameAt(String pattern, int bracket) {
        int end = pattern.indexOf('>', bracket);
        String name = pattern.substring(bracket + 1, Math.max(bracket + 1, end));
        if (!name.matches("[^\\s<\\\\*]*[^\\s<\\\\*.]|\\*json|\\*logfmt")) {
            throw new IllegalArgumentException("the < at position " + (bracket + 1) + " of the pattern begins no"
                    + " placeholder, such as <name>, <_>, <*json> or <*logfmt>. Write \\< for the character itself");
        }
        return name;
    }

    private static char escapedAt(String pattern, int backslash) {
        if (pattern.startsWith("t", backslash + 1)) {
            return '\t';
        }
        if (pattern.startsWith("<", backslash + 1) || pattern.startsWith("\\", backslash + 1)) {
            return pattern.charAt(backslash + 1);
        }
        throw new IllegalArgumentException("a pattern has only the escapes \\t, \\< and \\\\."
                + " It is no regular expression, so other characters stand for themselves");
    }

    /** @param literals the text before each name, and that after the last one */
    private static List<Placeholder> placeholders(List<String> names, List<String> literals) {
        List<Placeholder> all = new ArrayList<>();
        long quotes = 0;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            Bytes following = Bytes.utf8(literals.get(i + 1));
            boolean isLast = i == names.size() - 1;
            if (name.startsWith("*") && !(isLast && following.isEmpty())) {
                throw new IllegalArgumentException("<" + name + "> takes the rest of the line, so it must come last");
            }
            if (following.isEmpty() && !isLast) {
                throw new IllegalArgumentException(
                        "the pattern needs some text between <" + name + "> and <" + names.get(i + 1) + ">");
            }
            quotes += literals.get(i).chars().filter(each -> each == '"').count();
            all.add(new Placeholder(name, quotes % 2 == 1, following, new TwoWaySearch(following)));
        }
        return all;
    }

    @Override
    public Optional<ParsedLine> parse(Bytes line) {
        if (!Ascii.hasAt(line, 0, start)) {
            return Optional.empty();
        }
        List<Field> fields = new ArrayList<>();
        int at = start.size();
        for (int i = 0; i < placeholders.size(); i++) {
            Placeholder placeholder = placeholders.get(i);
            Bytes rest = line.slice(at, line.size() - at);
            if (placeholder.name().startsWith("*")) {
                return Optional.of(withRest(fields, placeholder.name(), rest));
            }
            int length = lengthOf(placeholder, rest);
            if (length < 0 || (i < placeholders.size() - 1 && hasTabOrLineBreak(rest, length))) {
                return Optional.empty();
            }
            if (!placeholder.name().equals(DROPPED)) {
                fields.add(new Field(placeholder.name(), rest.slice(0, length)));
            }
            at += length + placeholder.following().size();
        }
        return at == line.size() ? Optional.of(new ParsedLine(fields, Optional.empty())) : Optional.empty();
    }

    /** Any sentence has the literals of a pattern that has only spaces between its placeholders. */
    @Override
    public boolean mayHide(String field, Bytes text) {
        boolean hasField = placeholders.stream().anyMatch(each -> each.name().equals(field));
        boolean hasOnlySpaces = isBlank(start) && placeholders.stream().allMatch(each -> isBlank(each.following()));
        return hasField && !hasOnlySpaces && hasLiteralsInOrder(text);
    }

    private static boolean isBlank(Bytes literal) {
        return Ascii.afterSpaces(literal, 0) == literal.size();
    }

    /** Returns whether a text has all literal parts of this pattern in their order, with anything around them. */
    boolean hasLiteralsInOrder(Bytes text) {
        int found = new TwoWaySearch(start).indexIn(text);
        int at = found + start.size();
        for (int i = 0; i < placeholders.size() && found >= 0; i++) {
            Placeholder placeholder = placeholders.get(i);
            found = placeholder.search().indexIn(text.part(at, text.size()));
            at += found + placeholder.following().size();
        }
        return found >= 0;
    }

    /** Returns how many bytes at the start of the text the placeholder takes, or -1 if it does not fit. */
    private static int lengthOf(Placeholder placeholder, Bytes text) {
        Bytes following = placeholder.following();
        int length = following.isEmpty() ? text.size() : placeholder.search().indexIn(text);
        if (length < 0 || !placeholder.isInQuotes()) {
            return length;
        }
        int quote = Ascii.closingQuote(text, 0);
        if (Ascii.at(following, 0) == '"') {
            // The search may have stopped at an escaped quote.
            return Ascii.hasAt(text, quote, following) ? quote : -1;
        }
        return length <= quote ? length : -1;
    }

    private static boolean hasTabOrLineBreak(Bytes text, int length) {
        for (int i = 0; i < length; i++) {
            if (Ascii.isTabOrLineBreak(text.at(i))) {
                return true;
            }
        }
        return false;
    }

    private static ParsedLine withRest(List<Field> fields, String kind, Bytes rest) {
        Optional<ParsedLine> pairs = kind.equals(LOGFMT_REST) ? Logfmt.parse(rest) : Optional.empty();
        if (pairs.isEmpty()) {
            return new ParsedLine(fields, Optional.of(rest));
        }
        fields.addAll(pairs.get().fields());
        return new ParsedLine(fields, Optional.empty());
    }
}
