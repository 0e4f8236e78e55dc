package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.record.StoredRecord;
import java.util.Optional;
import java.util.Set;

/** A test that selects the records of one page of a time range. Several threads call it at once. */
public interface RecordFilter {
    /** Whether a record is wanted. */
    enum Verdict {
        YES,
        NO,
        /** The record is too large for the test. A read returns it without content. */
        UNKNOWN,
        /** The record is left out, but only because a value cannot be compared. The answer counts it. */
        UNCOMPARED
    }

    /** Returns the filter for the records whose key has exactly these bytes. It uses the topic's key index, if there is one. */
    static RecordFilter ofKey(Bytes key) {
        return new SameKeyFilter(key);
    }

    /** Returns a text that differs between filters that select different records. A page token is bound to it. */
    String id();

    /** Returns the {@link #id} in the form that combines with those of other filters. */
    default FilterId tokenId() {
        return FilterId.of(id());
    }

    /** Returns whether the record is wanted. The answer must be right also after {@link #isSpent}. */
    boolean matches(StoredRecord record);

    /**
     * Works like {@link #matches}, for a filter that can judge some large records, or cannot judge some others.
     *
     * @param isTooLarge whether the record is too large for a page, and therefore comes without its value. A key or
     *     headers that are too large by themselves are missing too.
     */
    default Verdict test(StoredRecord record, boolean isTooLarge) {
        if (isTooLarge) {
            return Verdict.UNKNOWN;
        }
        return matches(record) ? Verdict.YES : Verdict.NO;
    }

    /** Returns the value for which a record has got {@link Verdict#UNCOMPARED}. */
    default Optional<Uncompared.Example> uncomparedIn(StoredRecord record) {
        return Optional.empty();
    }

    /** Returns whether the tests have done enough work for one page. The page then ends as soon as it has advanced. */
    boolean isSpent();

    /** Returns hashes of the key index, of which each wanted record has one; none to test all records. Their values are internal. */
    default Set<Long> keyHashes() {
        return Set.of();
    }
}
