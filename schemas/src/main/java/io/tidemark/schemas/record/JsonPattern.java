package io.tidemark.schemas.record;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.schemas.json.PatternSyntax;

/** A pattern of a JSON Schema. It is compiled with RE2/J, whose time grows only in line with the text. */
record JsonPattern(Pattern compiled, RegexSize size) {
    private static final int MAX_REPETITIONS = 1_000;

    /** @throws MisfitException if the pattern cannot be used */
    static JsonPattern compile(String text) {
        String forRe2 = PatternSyntax.toRe2(text);
        try {
            RegexSize size = RegexSize.of(forRe2);
            if (size.repetitions() > MAX_REPETITIONS) {
                throw unusable(text, "the product of its nested repetition counts exceeds " + MAX_REPETITIONS);
            }
            return new JsonPattern(Pattern.compile(forRe2), size);
        } catch (PatternSyntaxException e) {
            throw unusable(
                    text,
                    e.getDescription() + ". RE2 does not support lookahead, lookbehind, backreferences, or repetition"
                            + " counts above " + MAX_REPETITIONS);
        } catch (IllegalArgumentException e) {
            throw unusable(text, String.valueOf(e.getMessage()));
        }
    }

    private static MisfitException unusable(String text, String cause) {
        return new MisfitException("its pattern " + MisfitException.quoted(text) + " cannot be used: " + cause);
    }

    boolean isFoundIn(String text) {
        return compiled.matcher(text).find();
    }
}
