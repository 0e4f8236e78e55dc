package io.tidemark.partition;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;

/** Builds the head update that raises the log start offset, for DeleteRecords and retention. */
public final class LogStartUpdateBuilder {
    private LogStartUpdateBuilder() {}

    /**
     * Builds a head update that deletes records by raising the log start offset. The update fails if the log start was
     * changed concurrently.
     *
     * <p>A new page enters the time index only if it raises the maximum timestamp that the head stores. So if the
     * update deletes all pages and segments, it also resets that maximum. Otherwise a deleted record from the year 2100
     * would keep all new pages out of the index.
     *
     * @param head the head as it was last read
     * @param low the new log start offset: above the current log start, and at most the high watermark
     */
    public static ItemUpdate.Builder move(PartitionHead head, long low) {
        PartitionHead.Offsets offsets = head.offsets();
        if (low <= offsets.low() || low > offsets.high()) {
            throw new IllegalArgumentException("the new log start " + low
                    + " must be above the current log start and at most the high watermark: " + offsets);
        }
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(PartitionHead.LOW, ItemValue.of(offsets.low())))
                .set(PartitionHead.LOW, ItemValue.of(low));
        if (low < offsets.sealed()) {
            return update;
        }
        return update.when(ItemCondition.equal(PartitionHead.SEALED, ItemValue.of(offsets.sealed())))
                .set(PartitionHead.MAX_TIMESTAMP, ItemValue.of(SegmentOrPage.NO_TIMESTAMP))
                .set(PartitionHead.MAX_TIMESTAMP_FROM_OFFSET, ItemValue.of(low));
    }
}
