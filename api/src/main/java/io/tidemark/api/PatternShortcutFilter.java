package io.tidemark.api;

import io.tidemark.range.RecordFilter;
import io.tidemark.record.StoredRecord;

/**
 * A prefilter that drops only the records that the patterns rule out without parsing, so some records that pass do not
 * match. An aggregation uses it, because it evaluates the patterns itself while it reads its own fields. Thread-safe.
 */
record PatternShortcutFilter(PatternFilter patterns) implements RecordFilter {
    @Override
    public String id() {
        return patterns.id();
    }

    @Override
    public boolean matches(StoredRecord record) {
        return !patterns.conditions().rulesOut(record);
    }

    @Override
    public Verdict test(StoredRecord record, boolean isTooLarge) {
        if (isTooLarge) {
            return Verdict.UNKNOWN;
        }
        return matches(record) ? Verdict.YES : Verdict.NO;
    }

    /** This filter has no budget of its own. A page ends when the request's CPU time is used up. */
    @Override
    public boolean isSpent() {
        return false;
    }
}
