package io.tidemark.range;

import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a reader wants from a time range. It must be the same for all pages of one read.
 *
 * @param contains only records whose key or value has these bytes; empty for all records
 * @param follows whether the read goes on with new records. Otherwise it ends where the log ended at the first page.
 * @param ignoresCase whether {@code contains} is UTF-8 whose capital and small letters count as equal
 * @param filter a further test for the records. Each page needs a new one, with the same id.
 */
public record RangeQuery(
        RangeSelection selection,
        Optional<Bytes> contains,
        Order order,
        boolean follows,
        boolean ignoresCase,
        Optional<RecordFilter> filter) {
    /** Creates a query without a filter. */
    public RangeQuery(
            RangeSelection selection, Optional<Bytes> contains, Order order, boolean follows, boolean ignoresCase) {
        this(selection, contains, order, follows, ignoresCase, Optional.empty());
    }

    /** Creates a query in which letter case counts. */
    public RangeQuery(RangeSelection selection, Optional<Bytes> contains, Order order, boolean follows) {
        this(selection, contains, order, follows, /* ignoresCase= */ false);
    }

    /** The order of the partitions. The records of one partition always come in offset order. */
    public enum Order {
        /** Always continues with the partition whose next record is the oldest. Sorted partitions give a sorted answer. */
        TIME,

        /** Reads one partition after the other. It reads less, so it is best for exports. */
        PARTITION
    }

    /** Returns the test for a record. */
    Predicate<StoredRecord> matcher() {
        Predicate<StoredRecord> isInTime = record -> selection.times().contains(record.timestampMs());
        Predicate<StoredRecord> unfiltered =
                contains.map(text -> isInTime.and(hasText(text))).orElse(isInTime);
        return filter.map(test -> unfiltered.and(test::matches)).orElse(unfiltered);
    }

    boolean isFilterSpent() {
        return filter.isPresent() && filter.get().isSpent();
    }

    private Predicate<StoredRecord> hasText(Bytes text) {
        Predicate<Bytes> occursIn = ignoresCase ? new CaselessText(text)::occursIn : data -> data.contains(text);
        return record -> record.key().filter(occursIn).isPresent()
                || record.value().filter(occursIn).isPresent();
    }
}
