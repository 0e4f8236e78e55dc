package io.tidemark.ops.repair;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.maintenance.compaction.SegmentWriter;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.StoredBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the object of one segment for a plan: the sound batches, those of the old table, and new markers. Used once. */
final class SegmentMender implements AutoCloseable {
    private final LogRepair.Stores stores;
    private final RepairPlan plan;
    private final SegmentSwapper swapper;
    private final PartitionHead head;
    private final long beginOffset;
    private final ObjectId object;
    private Optional<SegmentWriter> writer = Optional.empty();
    private long writtenOffsets;

    SegmentMender(
            LogRepair.Stores stores, RepairPlan plan, SegmentSwapper swapper, PartitionHead head, long beginOffset) {
        this.stores = stores;
        this.plan = plan;
        this.swapper = swapper;
        this.head = head;
        this.beginOffset = beginOffset;
        this.object = swapper.newObjectId();
    }

    /**
     * Returns a segment for the offsets of these consecutive parts of the log. It has nothing below the log start.
     *
     * @throws StalePartitionHeadException if one of the two tables no longer has what the plan has seen
     */
    LogSegment write(List<? extends SegmentOrPage> parts, OldLog old) {
        long from = Math.max(beginOffset, head.offsets().low());
        long last = parts.getLast().lastOffset();
        LogWalk walk = new LogWalk(stores, plan.partition(), head);
        for (long next = from; next <= last; ) {
            Optional<LogWalk.Piece> piece =
                    walk.at(next).filter(any -> any.range().baseOffset() <= last);
            if (!walk.head().equals(head)) {
                throw new StalePartitionHeadException("offset " + next + " has moved");
            }
            piece.ifPresent(found -> write(found.range(), old.remainsOf(found), from));
            next = piece.map(found -> found.range().lastOffset()).orElse(last) + 1;
        }
        if (writtenOffsets < last + 1 - from) {
            swapper.allowGaps();
        }
        long newestMs =
                parts.stream().mapToLong(SegmentOrPage::newestObjectMs).max().orElseThrow();
        long oldestMs = parts.get(0) instanceof LogSegment segment
                ? segment.swapped().map(LogSegment.Swapped::oldestMs).orElse(Long.MAX_VALUE)
                : Long.MAX_VALUE;
        return writer.map(open -> open.commit(last, newestMs))
                .orElseGet(() -> new LogSegment(beginOffset, last, object, 0, newestMs, List.of()))
                .with(new LogSegment.Swapped(from, oldestMs));
    }

    private void write(BatchByteRange range, Remains remains, long from) {
        // The user has agreed only to the losses of the plan, and its markers fit only these losses.
        Map.Entry<Long, Long> planned = plan.steps().fingerprints().floorEntry(range.baseOffset());
        if (remains.fingerprint() != (planned == null ? Remains.WHOLE : planned.getValue())) {
            throw new StalePartitionHeadException("the records at offset " + range.baseOffset() + " have changed");
        }
        List<StoredBatch> batches = new ArrayList<>(remains.batches());
        plan.steps()
                .markers()
                .subMap(range.baseOffset(), range.lastOffset() + 1)
                .forEach((offset, marker) -> batches.add(StoredBatch.at(offset, marker.bytes())));
        batches.sort(Comparator.comparingLong(StoredBatch::baseOffset));
        for (StoredBatch batch : batches) {
            BatchCompactor.withoutRecordsBelow(batch, from).ifPresent(kept -> add(kept, range.minTimestampMs()));
        }
    }

    private void add(StoredBatch batch, long minTimestampMs) {
        if (writer.isEmpty()) {
            writer = Optional.of(new SegmentWriter(
                    stores.objects(),
                    plan.partition(),
                    beginOffset,
                    batch.baseOffset(),
                    object,
                    plan.topic().config().segmentCompression()));
        }
        writer.get().add(batch, minTimestampMs);
        writtenOffsets += batch.recordCount();
    }

    @Override
    public void close() {
        writer.ifPresent(SegmentWriter::close);
    }
}
