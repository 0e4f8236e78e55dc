package io.tidemark.ops.repair;

import io.tidemark.layout.RecordSummary;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.record.StoredBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * What a repair has of one run or block. Does no I/O.
 *
 * @param isWhole whether nothing is missing that the item of the run or block describes
 * @param records describes the batches, unless they come from a sound object
 * @param missing the offsets that have neither a record nor a marker. A block may have lacked some of them before.
 */
record Remains(List<StoredBatch> batches, boolean isWhole, RecordSummary records, List<Gap> missing) {
    /** The {@link #fingerprint} of whole remains. */
    static final long WHOLE = -1;

    /** Consecutive offsets, both inclusive. */
    record Gap(long first, long last) {}

    static Remains sound(List<StoredBatch> batches) {
        return new Remains(batches, /* isWhole= */ true, RecordSummary.NONE, List.of());
    }

    /** @param found batches from another place that lie within the offsets of the hole */
    static Remains of(BatchByteRange hole, List<StoredBatch> found) {
        LongSummaryStatistics times = new LongSummaryStatistics();
        Deque<Gap> missing = new ArrayDeque<>(List.of(new Gap(hole.baseOffset(), hole.lastOffset())));
        for (StoredBatch batch : found) {
            batch.readTimestamps(record -> {
                Gap rest = missing.removeLast();
                if (rest.first() < record.offset()) {
                    missing.add(new Gap(rest.first(), record.offset() - 1));
                }
                missing.add(new Gap(record.offset() + 1, rest.last()));
                if (!batch.isControl()) {
                    times.accept(Math.max(SegmentOrPage.NO_TIMESTAMP, record.timestampMs()));
                }
            });
        }
        return new Remains(
                found,
                found.stream().mapToLong(StoredBatch::sizeBytes).sum() == hole.sizeBytes()
                        && hole.records().map(RecordSummary::count).orElse(times.getCount()) == times.getCount(),
                times.getCount() == 0
                        ? RecordSummary.NONE
                        : new RecordSummary(times.getCount(), times.getMin(), times.getMax()),
                missing.stream().filter(gap -> gap.first() <= gap.last()).toList());
    }

    /** Returns a number that changes if the old table loses one more of these records or markers. */
    long fingerprint() {
        return isWhole
                ? WHOLE
                : batches.stream().mapToLong(StoredBatch::recordCount).sum();
    }
}
