package io.tidemark.ops.repair;

import io.tidemark.layout.ObjectId;
import io.tidemark.record.TransactionMarker;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.NavigableMap;

/**
 * What the repair of one partition does.
 *
 * @param recoveredRecords how many records come from the old table
 * @param lostRecords how many records are given up. Where an item does not know its records, each offset counts.
 * @param lostObjects the keys of the first objects with lost records
 * @param failedErasures the offsets of lost tombstones whose erasure requests have not had their pass
 */
public record RepairPlan(
        Topic topic,
        PartitionId partition,
        long recoveredRecords,
        long lostRecords,
        List<Loss> losses,
        List<String> lostObjects,
        List<Long> failedErasures,
        Steps steps) {
    /** Lost offsets. Their records had times within these bounds; a bound of -1 is not known. */
    public record Loss(long firstOffset, long lastOffset, long minTimestampMs, long maxTimestampMs) {
        public Loss through(Loss later) {
            return new Loss(
                    firstOffset,
                    later.lastOffset,
                    Math.min(minTimestampMs, later.minTimestampMs),
                    Math.max(maxTimestampMs, later.maxTimestampMs));
        }
    }

    /**
     * What is written again.
     *
     * @param segments the damaged segments
     * @param mergeFrom the head's {@code merged} when the plan was made
     * @param mergeTo the batches up to this offset are merged, because only a segment can have gaps; -1 if none are
     * @param fingerprints for the first offset of a piece, the entry at or below it has its {@link Remains#fingerprint}
     * @param finishedErasures the offsets of lost tombstones whose keys have no record left
     * @param needsSwap whether a stopped swap must be finished, because a segment that it replaces is gone
     */
    public record Steps(
            List<DamagedSegment> segments,
            long mergeFrom,
            long mergeTo,
            NavigableMap<Long, TransactionMarker> markers,
            NavigableMap<Long, Long> fingerprints,
            List<Long> finishedErasures,
            boolean needsSwap) {}

    public record DamagedSegment(long beginOffset, long lastOffset, ObjectId object) {}

    boolean isSound() {
        return steps.segments().isEmpty() && steps.mergeTo() < 0 && !steps.needsSwap();
    }

    boolean losesNoMoreThan(RepairPlan shown) {
        return lostRecords <= shown.lostRecords
                && losses.stream()
                        .allMatch(loss -> shown.losses.stream()
                                .anyMatch(known ->
                                        known.firstOffset <= loss.firstOffset && loss.lastOffset <= known.lastOffset));
    }
}
