package io.tidemark.api.search;

import io.tidemark.range.RecordFilter.Verdict;
import io.tidemark.range.Uncompared.Example;
import java.util.Optional;

/**
 * Says whether a record meets a condition. {@code UNCOMPARED} combines with others as the unknown of SQL does.
 *
 * @param uncompared the value that has led to that verdict
 */
public record FilterResult(Verdict verdict, Optional<Example> uncompared) {
    static final FilterResult YES = new FilterResult(Verdict.YES, Optional.empty());
    static final FilterResult NO = new FilterResult(Verdict.NO, Optional.empty());
    static final FilterResult TOO_COSTLY = new FilterResult(Verdict.UNKNOWN, Optional.empty());

    static FilterResult of(boolean isMet) {
        return isMet ? YES : NO;
    }

    static FilterResult of(Example uncompared) {
        return new FilterResult(Verdict.UNCOMPARED, Optional.of(uncompared));
    }

    boolean isYes() {
        return verdict == Verdict.YES;
    }

    boolean isNo() {
        return verdict == Verdict.NO;
    }

    /** A decimal mark cannot decide while another value that is needed stays unread. */
    FilterResult and(FilterResult other) {
        return isYes() || other.isNo() || (needsDecimalMark() && !other.isYes()) ? other : this;
    }

    FilterResult or(FilterResult other) {
        if (uncompared.isPresent() && other.uncompared.isPresent()) {
            return of(uncompared.get().or(other.uncompared.get()));
        }
        return isNo() || other.isYes() ? other : this;
    }

    private boolean needsDecimalMark() {
        return uncompared.isPresent() && uncompared.get().needsDecimalMark();
    }

    /** Puts the name of an object before that of the example's field. Unparsed text is in no field. */
    FilterResult inside(String name) {
        if (uncompared.isEmpty() || uncompared.get().isUnparsed()) {
            return this;
        }
        Example inner = uncompared.get();
        return of(new Example(name + "." + inner.field(), inner.value(), inner.expected()));
    }
}
