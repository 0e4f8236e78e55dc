package io.tidemark.range;

import io.tidemark.record.StoredRecord;

/** A test that selects the records of one page of a time range. Several threads call it at once. */
public interface RecordFilter {
    /** Returns a text that differs between filters that select different records. A page token is bound to it. */
    String id();

    /** Returns whether the record is wanted. The answer must be right also after {@link #isSpent}. */
    boolean matches(StoredRecord record);

    /** Returns whether the tests have done enough work for one page. The page then ends as soon as it has advanced. */
    boolean isSpent();
}
