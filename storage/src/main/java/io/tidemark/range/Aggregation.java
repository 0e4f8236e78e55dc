package io.tidemark.range;

import io.tidemark.record.StoredRecord;

/**
 * Takes the selected records of one page in place of that page, each of them once. One thread calls it at a time. The
 * partitions come in ascending order, and so do the offsets of each.
 */
public interface Aggregation {
    /** What is known about an offered record. */
    enum Match {
        /** The query selects it. */
        WHOLE,
        /** The query selects it, but it is too large for a page, and comes without its content. */
        WITHOUT_CONTENT,
        /** It is too large for the query's filter, so nobody knows whether the query selects it. */
        UNDECIDED
    }

    /** Returns a text that differs between aggregations. A page token is bound to it. */
    String id();

    /**
     * Adds a record. Returns false, and adds nothing, if the page is full. The next page then begins with this record.
     * The first record of a page must be accepted, or the read would never advance.
     */
    boolean offer(int partition, StoredRecord record, Match match);

    /** Returns the accepted records that had a value which it could not use. */
    Uncompared uncompared();
}
