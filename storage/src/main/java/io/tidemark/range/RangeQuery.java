package io.tidemark.range;

import io.tidemark.record.Bytes;
import io.tidemark.record.StoredRecord;
import java.util.Optional;

/**
 * What a reader wants from a time range. It must be the same for all pages of one read.
 *
 * @param contains only records whose key or value has these bytes; empty for all records
 * @param follows whether the read goes on with new records. Otherwise it ends where the log ended at the first page.
 */
public record RangeQuery(RangeSelection selection, Optional<Bytes> contains, Order order, boolean follows) {
    /** The order of the partitions. The records of one partition always come in offset order. */
    public enum Order {
        /** Always continues with the partition whose next record is the oldest. Sorted partitions give a sorted answer. */
        TIME,

        /** Reads one partition after the other. It reads less, so it is best for exports. */
        PARTITION
    }

    boolean matches(StoredRecord record) {
        return selection.times().contains(record.timestampMs())
                && (contains.isEmpty() || hasText(record.key()) || hasText(record.value()));
    }

    private boolean hasText(Optional<Bytes> data) {
        return data.isPresent() && data.get().contains(contains.orElseThrow());
    }
}
