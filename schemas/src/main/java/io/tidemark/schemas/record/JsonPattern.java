package io.tidemark.schemas.record;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/** A pattern of a JSON Schema. It is compiled with RE2/J, whose time grows only in line with the text. */
record JsonPattern(Pattern compiled, RegexSize size) {
    private static final int MAX_REPETITIONS = 1_000;

    /** Matches each escape, so that an escaped backslash does not begin one. */
    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(?:u([0-9a-fA-F]{4})|.)");

    /** @throws MisfitException if the pattern cannot be used */
    static JsonPattern compile(String text) {
        String forRe2 = withRe2Escapes(text);
        try {
            RegexSize size = RegexSize.of(forRe2);
            if (size.repetitions() > MAX_REPETITIONS) {
                throw unusable(text, "the product of its nested counts is above " + MAX_REPETITIONS);
            }
            return new JsonPattern(Pattern.compile(forRe2), size);
        } catch (PatternSyntaxException e) {
            throw unusable(text, e.getDescription() + ". RE2 has no lookahead, lookbehind or backreference");
        } catch (IllegalArgumentException e) {
            throw unusable(text, String.valueOf(e.getMessage()));
        }
    }

    private static String withRe2Escapes(String text) {
        StringBuilder changed = new StringBuilder();
        int copied = 0;
        for (Matcher escape = ESCAPE.matcher(text); escape.find(); ) {
            if (escape.group(1) != null) {
                changed.append(text, copied, escape.start()).append("\\x{" + escape.group(1) + "}");
                copied = escape.end();
            }
        }
        return changed.append(text, copied, text.length()).toString();
    }

    private static MisfitException unusable(String text, String cause) {
        return new MisfitException("its pattern " + MisfitException.quoted(text) + " cannot be used: " + cause);
    }

    boolean isFoundIn(String text) {
        return compiled.matcher(text).find();
    }
}
