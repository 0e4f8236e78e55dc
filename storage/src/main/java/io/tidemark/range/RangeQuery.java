package io.tidemark.range;

import io.tidemark.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a reader wants from a time range. It must be the same for all pages of one read.
 *
 * @param contains only records whose key or value has these bytes; empty for all records
 * @param follows whether the read goes on with new records. Otherwise it ends where the log ended at the first page.
 * @param ignoresCase whether {@code contains} is UTF-8 whose capital and small letters count as equal
 * @param filter a further test for the records. Each page needs a new one, with the same id.
 * @param orContains another spelling of {@code contains}. A record may have either. A page token is not bound to it.
 * @param aggregation takes the records in place of the page. Each page needs a new one, with the same id.
 */
public record RangeQuery(
        RangeSelection selection,
        Optional<Bytes> contains,
        Order order,
        boolean follows,
        boolean ignoresCase,
        Optional<RecordFilter> filter,
        Optional<Bytes> orContains,
        Optional<Aggregation> aggregation) {
    public RangeQuery {
        if (follows && order == Order.NEWEST) {
            throw new IllegalArgumentException("a read backwards cannot follow new records");
        }
    }

    /** Creates a query whose pages have records. */
    public RangeQuery(
            RangeSelection selection,
            Optional<Bytes> contains,
            Order order,
            boolean follows,
            boolean ignoresCase,
            Optional<RecordFilter> filter,
            Optional<Bytes> orContains) {
        this(selection, contains, order, follows, ignoresCase, filter, orContains, Optional.empty());
    }

    /** Creates a query with one spelling of its text. */
    public RangeQuery(
            RangeSelection selection,
            Optional<Bytes> contains,
            Order order,
            boolean follows,
            boolean ignoresCase,
            Optional<RecordFilter> filter) {
        this(selection, contains, order, follows, ignoresCase, filter, Optional.empty());
    }

    /** Creates a query in which letter case counts. */
    public RangeQuery(RangeSelection selection, Optional<Bytes> contains, Order order, boolean follows) {
        this(selection, contains, order, follows, /* ignoresCase= */ false, Optional.empty());
    }

    /** The order of the partitions. The records of one partition come in offset order, or in the reverse of it. */
    public enum Order {
        /** Always continues with the partition whose next record is the oldest. Sorted partitions give a sorted answer. */
        TIME,

        /** Reads one partition after the other. It reads less, so it is best for exports. */
        PARTITION,

        /**
         * Reads each partition from its end backwards. Always continues with the partition whose next record is the
         * newest. Such a read cannot follow.
         */
        NEWEST
    }

    /**
     * Returns the query that gives the same records to an aggregation. Its order is {@link Order#PARTITION}, because
     * only there no scanner runs ahead of the page token, or at the same time as another.
     */
    public RangeQuery into(Aggregation target) {
        return new RangeQuery(
                selection,
                contains,
                Order.PARTITION,
                /* follows= */ false,
                ignoresCase,
                filter,
                orContains,
                Optional.of(target));
    }

    RangeQuery withoutFollowing() {
        return new RangeQuery(
                selection, contains, order, /* follows= */ false, ignoresCase, filter, orContains, aggregation);
    }

    /** Returns the id of the filter and the aggregation together; empty if the query has neither. */
    Optional<String> contentId() {
        List<String> ids = new ArrayList<>();
        filter.ifPresent(present -> ids.addAll(present.ids()));
        aggregation.ifPresent(present -> ids.add(present.id()));
        return ids.isEmpty() ? Optional.empty() : Optional.of(RecordFilter.joinIds(ids));
    }

    boolean isBackward() {
        return order == Order.NEWEST;
    }

    /** Returns whether the timestamp of a record is not enough to select or aggregate it. */
    boolean testsContent() {
        return contains.isPresent() || orContains.isPresent() || filter.isPresent() || aggregation.isPresent();
    }

    boolean isFilterSpent() {
        return filter.isPresent() && filter.get().isSpent();
    }
}
