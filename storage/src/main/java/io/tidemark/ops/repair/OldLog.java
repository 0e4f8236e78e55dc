package io.tidemark.ops.repair;

import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.ErasureRequests.State;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.RecordSummary;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The partition in the table that a restored table came from. It fills the holes of the restored partition, in offset order.
 * Used by one thread.
 */
final class OldLog {
    private final String name;
    private final long restoredEnd;
    private final Supplier<ErasureRequests> requests;

    /** Empty without an old table, or if that has deleted the topic. */
    private final Optional<LogWalk> walk;

    OldLog(Optional<LogRepair.Stores> old, Topic topic, PartitionId partition, long restoredEnd) {
        this.name = topic.name() + "-" + partition.partition();
        this.restoredEnd = restoredEnd;
        this.requests = () -> ErasureRequests.read(old.orElseThrow().items(), partition);
        this.walk = old.flatMap(stores -> new PartitionHeadStore(stores.items())
                .read(partition)
                .map(head -> new LogWalk(stores, partition, head)));
    }

    /**
     * Returns the batches of a sound piece. For a hole, returns those that the old table has at its offsets.
     *
     * @throws RepairException if the old table has another history there
     */
    Remains remainsOf(LogWalk.Piece piece) {
        BatchByteRange range = piece.range();
        return piece.batches()
                .map(Remains::sound)
                .or(() -> walk.map(old -> checked(range, Remains.of(range, read(old, range)))))
                .orElseGet(() -> Remains.of(range, List.of()));
    }

    /** Returns whether the erasure request with this tombstone has had its pass in the old table. */
    boolean hasErased(long tombstone) {
        return walk.isPresent()
                && requests.get()
                        .where(request -> request.offset() == tombstone && request.state() != State.ERASED)
                        .isEmpty();
    }

    boolean hasAllOf(BatchByteRange range) {
        return Remains.of(range, read(walk.orElseThrow(), range)).isWhole();
    }

    private List<StoredBatch> read(LogWalk old, BatchByteRange hole) {
        require(old.head().offsets().high() >= restoredEnd, hole, "it ends before the restored table does");
        long storedMs = hole.inObject()
                .flatMap(bytes -> ObjectId.ofKey(bytes.key()))
                .map(ObjectId::timeMs)
                .orElse(Long.MIN_VALUE);
        List<StoredBatch> found = new ArrayList<>();
        for (long next = hole.baseOffset(); next <= hole.lastOffset(); ) {
            Optional<LogWalk.Piece> piece =
                    old.at(next).filter(any -> any.range().baseOffset() <= hole.lastOffset());
            if (piece.isEmpty()) {
                break;
            }
            // This shows a write to the restored table, even if a producer has sent the same records again.
            require(piece.get().part().newestObjectMs() >= storedMs, hole, "its records were stored earlier");
            for (StoredBatch batch : piece.get().batches().orElse(List.of())) {
                if (batch.lastOffset() >= next && batch.baseOffset() <= hole.lastOffset()) {
                    take(batch, hole, old.head().offsets()).ifPresent(found::add);
                }
            }
            next = piece.get().range().lastOffset() + 1;
        }
        return found;
    }

    private Optional<StoredBatch> take(StoredBatch batch, BatchByteRange hole, PartitionHead.Offsets old) {
        // Whatever removes records keeps the first and the last offset of their batch.
        require(
                batch.baseOffset() >= hole.baseOffset() && batch.lastOffset() <= hole.lastOffset(),
                hole,
                "its batches begin at different offsets");
        if (batch.isControl() && !hole.isBlock()) {
            // A run has no marker, but a repair of the old table may have put one on an offset that it gave up.
            require(batch.maxTimestampMs() == MarkerPlanner.TIMESTAMP, hole, "it has a transaction marker there");
            return Optional.empty();
        }
        require(batch.maxTimestampMs() <= hole.maxTimestampMs(), hole, "it has later timestamps");
        return BatchCompactor.withoutRecordsBelow(batch, old.low());
    }

    private Remains checked(BatchByteRange hole, Remains remains) {
        RecordSummary found = remains.records();
        require(found.count() <= hole.maxRecordCount(), hole, "it has more records");
        require(
                found.count() == 0 || found.minTimestampMs() >= hole.minTimestampMs(),
                hole,
                "it has earlier timestamps");
        if (hole.records().isPresent() && found.count() == hole.maxRecordCount()) {
            // A block, and a reference of layout 2, only have a lower bound for their times.
            boolean knowsFirstTime = !hole.isBlock() && hole.minTimestampMs() != SegmentOrPage.NO_TIMESTAMP;
            require(
                    found.maxTimestampMs() == hole.maxRecordTimestampMs()
                            && (!knowsFirstTime || found.minTimestampMs() == hole.minTimestampMs()),
                    hole,
                    "it has different timestamps");
        }
        // Compaction changes the size of a batch also when it only notes that a tombstone will expire.
        boolean isRewritten = !remains.missing().isEmpty()
                || remains.batches().stream()
                        .anyMatch(batch -> batch.deleteHorizonMs().isPresent());
        require(remains.isWhole() || isRewritten, hole, "its batches have a different size");
        return remains;
    }

    private void require(boolean holds, BatchByteRange hole, String otherwise) {
        if (!holds) {
            throw new RepairException("the old table has a different history than the restored table. At offsets "
                    + hole.baseOffset() + " to " + hole.lastOffset() + " of " + name + ", " + otherwise
                    + ". Check both names. If something has written to the restored table, restore the table again.");
        }
    }
}
