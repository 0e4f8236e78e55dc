package io.tidemark.compaction;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes a new version of a segment, without the records that a filter removes. Writes nothing if the filter changes
 * nothing. Streams the segment to save memory. Used by one thread.
 *
 * <p>If the rewrite is closed before it is complete, no new object remains in the store.
 */
final class SegmentRewriter implements AutoCloseable {
    private final ObjectStore objects;
    private final BatchLoader batches;
    private final PartitionId partition;
    private final LogSegment segment;
    private final Supplier<ObjectId> object;
    private final long layout;
    private Optional<SegmentWriter> writer = Optional.empty();

    /**
     * Prepares the compaction of one segment.
     *
     * @param object gives the id under which the compacted segment is stored; not called if compaction changes nothing
     */
    SegmentRewriter(
            ObjectStore objects,
            BatchLoader batches,
            CompactionInput task,
            LogSegment segment,
            Supplier<ObjectId> object) {
        this.objects = objects;
        this.batches = batches;
        this.partition = task.partition();
        this.segment = segment;
        this.object = object;
        this.layout = Math.max(task.head().layout(), segment.layout());
    }

    /**
     * Rewrites the segment without the records that the filter removes. Returns the new segment, or empty if nothing
     * changed.
     */
    Optional<LogSegment> run(OutdatedRecordRemover filter) {
        List<List<BatchByteRange>> pieces = BatchLoader.chunks(partition, List.of(segment), segment.beginOffset());
        boolean changed = false;
        for (int i = 0; i < pieces.size(); i++) {
            List<StoredBatch> read = batches.load(pieces.get(i));
            List<StoredBatch> kept =
                    read.stream().flatMap(batch -> filter.apply(batch).stream()).toList();
            // StoredBatch.equals compares identity, not content. This still detects changes, because filter.apply
            // returns the same instance for an unchanged batch.
            boolean pieceChanged = !read.equals(kept);
            if (pieceChanged && !changed) {
                changed = true;
                pieces.subList(0, i).forEach(piece -> write(batches.load(piece)));
            }
            if (changed) {
                write(kept);
            }
        }
        return changed ? Optional.of(finish()) : Optional.empty();
    }

    private void write(List<StoredBatch> kept) {
        for (StoredBatch batch : kept) {
            if (writer.isEmpty()) {
                writer = Optional.of(
                        new SegmentWriter(objects, partition, segment.beginOffset(), batch.baseOffset(), object.get()));
            }
            writer.get()
                    .add(
                            batch,
                            layout > ItemFormatVersion.CURRENT ? batch.findMinTimestampMs() : LogSegment.NO_TIMESTAMP);
        }
    }

    private LogSegment finish() {
        if (writer.isPresent()) {
            return writer.get().commit(segment.lastOffset(), segment.newestObjectMs(), layout);
        }
        // No batch remains, so no object is written. The segment still covers its offsets, so readers find no gap.
        return new LogSegment(
                segment.beginOffset(), segment.lastOffset(), object.get(), 0, segment.newestObjectMs(), List.of());
    }

    @Override
    public void close() {
        writer.ifPresent(SegmentWriter::close);
    }
}
