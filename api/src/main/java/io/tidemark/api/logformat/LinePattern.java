package io.tidemark.api.logformat;

import io.tidemark.api.logformat.ParsedLine.Field;
import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A format such as {@code <_> job <name> took <ms> ms}: literal text, and placeholders in angle brackets. A placeholder
 * ends where the literal text after it first occurs, and nothing backtracks. Its value excludes the spaces around it.
 * Thread-safe.
 */
final class LinePattern implements LogFormat {
    private static final int MAX_CHARS = 1_000;
    private static final String DROPPED = "_";
    private static final String LOGFMT_REST = "*logfmt";

    private final Literal start;
    private final List<Placeholder> placeholders;

    /** @param following the literal text after it. It is empty only at the end of the pattern. */
    private record Placeholder(String name, boolean isInQuotes, Literal following) {}

    private LinePattern(Literal start, List<Placeholder> placeholders) {
        this.start = start;
        this.placeholders = placeholders;
    }

    /** @throws IllegalArgumentException if the string is not a valid pattern; the message says what to write */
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
        return new LinePattern(new Literal(literals.getFirst()), placeholders(names, literals));
    }

    private static String nameAt(String pattern, int bracket) {
        int end = pattern.indexOf('>', bracket);
        String name = pattern.substring(bracket + 1, Math.max(bracket + 1, end));
        if (!name.matches("[^\\s<\\\\*]*[^\\s<\\\\*.]|\\*json|\\*logfmt")) {
            throw new IllegalArgumentException("the < at position " + (bracket + 1)
                    + " of the pattern does not start a placeholder, such as <name>, <_>, <*json> or"
                    + " <*logfmt>. Write \\< for the character itself");
        }
        return name;
    }

    private static char escapedAt(String pattern, int backslash) {
        if (pattern.startsWith("t", backslash + 1)) {
            return '\t';
        }
        if (pattern.startsWith("n", backslash + 1)) {
            return '\n';
        }
        if (pattern.startsWith("<", backslash + 1) || pattern.startsWith("\\", backslash + 1)) {
            return pattern.charAt(backslash + 1);
        }
        throw new IllegalArgumentException("a pattern supports only the escapes \\t, \\n, \\< and \\\\."
                + " It is not a regular expression, so all other characters match literally");
    }

    /** @param literals the text before each name, and that after the last one */
    private static List<Placeholder> placeholders(List<String> names, List<String> literals) {
        List<Placeholder> all = new ArrayList<>();
        long quotes = 0;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            Literal following = new Literal(literals.get(i + 1));
            boolean isLast = i == names.size() - 1;
            if (name.startsWith("*") && !(isLast && following.isEmpty())) {
                throw new IllegalArgumentException("<" + name + "> takes the rest of the line, so it must come last");
            }
            if (following.isEmpty() && !isLast) {
                throw new IllegalArgumentException(
                        "the pattern needs some text between <" + name + "> and <" + names.get(i + 1) + ">");
            }
            quotes += literals.get(i).chars().filter(each -> each == '"').count();
            boolean isClosed = literals.stream().skip(i + 1).anyMatch(later -> later.contains("\""));
            all.add(new Placeholder(name, quotes % 2 == 1 && isClosed, following));
        }
        return all;
    }

    @Override
    public Optional<ParsedLine> parse(Bytes line) {
        int at = start.endOfMatchAt(line, 0);
        if (at < 0) {
            return Optional.empty();
        }
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < placeholders.size(); i++) {
            Placeholder placeholder = placeholders.get(i);
            if (placeholder.name().startsWith("*")) {
                Bytes rest = Ascii.suffix(line, Ascii.afterPadding(line, at));
                return Optional.of(withRest(fields, placeholder.name(), rest));
            }
            int end = endOf(placeholder, line, at);
            if (end < 0 || (i < placeholders.size() - 1 && hasTabOrLineBreak(line, at, end))) {
                return Optional.empty();
            }
            if (!placeholder.name().equals(DROPPED)) {
                fields.add(new Field(placeholder.name(), withoutPadding(line, at, end)));
            }
            at = placeholder.following().endOfMatchAt(line, end);
        }
        return Ascii.afterPadding(line, at) == line.size()
                ? Optional.of(new ParsedLine(fields, Optional.empty()))
                : Optional.empty();
    }

    private static Bytes withoutPadding(Bytes line, int from, int to) {
        int end = Ascii.beforePadding(line, from, to);
        int start = Math.min(end, Ascii.afterPadding(line, from));
        return line.slice(start, end - start);
    }

    /**
     * A pattern with only spaces between its placeholders would resemble any sentence, so it never reports a hidden
     * field.
     */
    @Override
    public boolean mayHide(String field, Bytes text) {
        boolean hasField = placeholders.stream().anyMatch(each -> each.name().equals(field));
        boolean hasOnlySpaces = start.isBlank()
                && placeholders.stream().allMatch(each -> each.following().isBlank());
        return hasField && !hasOnlySpaces && hasLiteralsInOrder(text);
    }

    /** Returns whether a text has all literal parts of this pattern in their order, with anything around them. */
    boolean hasLiteralsInOrder(Bytes text) {
        Literal literal = start;
        int found = literal.indexIn(text, 0);
        for (int i = 0; i < placeholders.size() && found >= 0; i++) {
            int at = literal.endOfMatchAt(text, found);
            literal = placeholders.get(i).following();
            found = literal.indexIn(text, at);
        }
        return found >= 0;
    }

    /** Returns where the literal text after the placeholder begins, or -1 if the placeholder does not fit. */
    private static int endOf(Placeholder placeholder, Bytes line, int from) {
        Literal following = placeholder.following();
        if (following.isEmpty()) {
            return line.size();
        }
        // A run of spaces is one separator, and not several with an empty word between them.
        boolean isWord = following.isOneSpace() && (from == 0 || line.at(from - 1) == ' ');
        int end = following.indexIn(line, isWord ? Ascii.afterPadding(line, from) : from);
        if (end < 0 || !placeholder.isInQuotes()) {
            return end;
        }
        int quote = Ascii.closingQuote(line, from);
        if (following.beginsWithQuote()) {
            // The search may have stopped at an escaped quote.
            return following.endOfMatchAt(line, quote) >= 0 ? quote : -1;
        }
        return end <= quote ? end : -1;
    }

    private static boolean hasTabOrLineBreak(Bytes text, int from, int to) {
        for (int i = from; i < to; i++) {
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
        return new ParsedLine(fields, pairs.get().rest());
    }
}
