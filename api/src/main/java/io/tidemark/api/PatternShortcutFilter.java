package io.tidemark.api;

import io.tidemark.range.RecordFilter;
import io.tidemark.record.StoredRecord;

/**
 * Leaves out only the records that the patterns rule out without a scan, so it also selects records that do not match.
 * It is for an aggregation, which tests the patterns itself in the scan for its own fields. Thread-safe.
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

    /** The request's CPU time ends a page. */
    @Override
    public boolean isSpent() {
        return false;
    }
}
