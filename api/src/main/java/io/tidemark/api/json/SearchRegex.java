package io.tidemark.api.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.record.RegexSize;
import java.util.function.Predicate;

/**
 * A regular expression that a user searches for. RE2/J never backtracks, so its time is at most the length of a text
 * times the steps of the expression. Thread-safe.
 */
final class SearchRegex implements Predicate<Bytes> {
    private static final int MAX_STEPS = 1_000;

    /** A page ends between two records. A record that may need more than this watches the CPU budget itself. */
    private static final long MAX_UNWATCHED_COST = 10_000_000;

    private static final int CHARS_BETWEEN_CHECKS = 4_096;

    private final Pattern pattern;
    private final long steps;

    /** @throws IllegalArgumentException if the expression is invalid or too large */
    SearchRegex(String text, boolean ignoresCase) {
        try {
            this.steps = Math.max(text.length(), RegexSize.of(text).steps());
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    e.getDescription() + ". RE2 has no lookahead, lookbehind or backreference", e);
        }
        if (steps > MAX_STEPS) {
            throw new IllegalArgumentException(
                    "it can have at most " + MAX_STEPS + " characters when all repetitions are expanded");
        }
        // As in grep, ^ and $ stand for the ends of each line.
        this.pattern = Pattern.compile(text, Pattern.MULTILINE | (ignoresCase ? Pattern.CASE_INSENSITIVE : 0));
    }

    /** Returns how many times as long as a search for a text this can take. */
    long cost() {
        return steps;
    }

    @Override
    public boolean test(Bytes data) {
        return WorkMemory.PROCESS.call(2L * data.size(), () -> {
            String text = data.utf8();
            return pattern.matcher(steps * text.length() > MAX_UNWATCHED_COST ? new WatchedText(text) : text)
                    .find();
        });
    }

    /** Refuses the request in the middle of a match, when its CPU time is used up. */
    private record WatchedText(String text) implements CharSequence {
        @Override
        public char charAt(int index) {
            if (index % CHARS_BETWEEN_CHECKS == 0) {
                CpuBudget.check("Use a simpler regular expression.");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
