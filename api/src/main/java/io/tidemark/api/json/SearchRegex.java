package io.tidemark.api.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.record.RegexSize;
import java.util.function.Predicate;

/**
 * A regular expression that a user searches for. RE2/J never backtracks, so its run time is bounded by the length of
 * the text times the size of the expression. Thread-safe.
 */
final class SearchRegex implements Predicate<Bytes> {
    private static final int MAX_STEPS = 1_000;

    /**
     * The CPU budget is normally checked between records. A match that may cost more than this also checks it as it
     * runs.
     */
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

    /** Returns the worst-case cost, as a multiple of the cost of searching for a plain string. */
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

    /** Aborts a running match when the request's CPU time is used up. */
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
