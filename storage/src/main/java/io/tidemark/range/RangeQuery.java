package io.tidemark.range;

import java.util.Optional;

/**
 * What a reader wants from a time range. It must be the same for all pages of one read.
 *
 * @param filter selects records by their content. Each page needs a new one, with the same id.
 * @param follows whether the read goes on with new records. Otherwise it ends where the log ended at the first page.
 * @param aggregation takes the records in place of the page. Each page needs a new one, with the same id.
 */
public record RangeQuery(
        RangeSelection selection,
        Optional<RecordFilter> filter,
        Order order,
        boolean follows,
        Optional<Aggregation> aggregation) {
    public RangeQuery {
        if (follows && order == Order.NEWEST) {
            throw new IllegalArgumentException("a backward read cannot follow new records");
        }
    }

    /** Creates a query whose pages have records. */
    public RangeQuery(RangeSelection selection, Optional<RecordFilter> filter, Order order, boolean follows) {
        this(selection, filter, order, follows, Optional.empty());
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
        return new RangeQuery(selection, filter, Order.PARTITION, /* follows= */ false, Optional.of(target));
    }

    RangeQuery withoutFollowing() {
        return new RangeQuery(selection, filter, order, /* follows= */ false, aggregation);
    }

    /** Returns the id of the filter and the aggregation together. */
    FilterId contentId() {
        FilterId ofFilter = filter.map(RecordFilter::tokenId).orElse(FilterId.NONE);
        return aggregation.isPresent()
                ? ofFilter.and(FilterId.of(aggregation.get().id()))
                : ofFilter;
    }

    boolean isBackward() {
        return order == Order.NEWEST;
    }

    /** Returns whether the timestamp of a record is not enough to select or aggregate it. */
    boolean testsContent() {
        return filter.isPresent() || aggregation.isPresent();
    }

    boolean isFilterSpent() {
        return filter.isPresent() && filter.get().isSpent();
    }
}
