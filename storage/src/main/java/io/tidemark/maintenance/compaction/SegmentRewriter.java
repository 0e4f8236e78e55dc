package io.tidemark.maintenance.compaction;

import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes consecutive segments again as one, without some records. Streams them to save memory. Used by one thread.
 *
 * <p>If the rewrite is closed before it is complete, no new object remains in the store.
 */
final class SegmentRewriter implements AutoCloseable {
    private final ObjectStore objects;
    private final BatchLoader batches;
    private final PartitionId partition;
    private final List<LogSegment> segments;
    private final long beginOffset;
    private final Supplier<ObjectId> object;
    private final SegmentCompression compression;
    private Optional<SegmentWriter> writer = Optional.empty();

    /** @param object gives the id of the new object; not called if nothing changes */
    SegmentRewriter(
            ObjectStore objects,
            BatchLoader batches,
            PartitionId partition,
            List<LogSegment> segments,
            Supplier<ObjectId> object,
            SegmentCompression compression) {
        this.objects = objects;
        this.batches = batches;
        this.partition = partition;
        this.segments = segments;
        this.beginOffset = segments.get(0).beginOffset();
        this.object = object;
        this.compression = compression;
    }

    /**
     * Rewrites the segment without the records that the filter removes. Returns the new segment, or empty if nothing
     * changed.
     */
    Optional<LogSegment> run(Function<StoredBatch, Optional<StoredBatch>> filter) {
        List<List<BatchByteRange>> pieces = BatchLoader.chunks(partition, segments, beginOffset);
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
        if (!changed) {
            return Optional.empty();
        }
        return Optional.of(finish());
    }

    /** Returns a segment with the records from this offset on. The batch that contains it is cut as by a compaction. */
    LogSegment copyFrom(long from) {
        for (List<BatchByteRange> piece : BatchLoader.chunks(partition, segments, from)) {
            write(batches.load(piece).stream()
                    .flatMap(batch -> BatchCompactor.withoutRecordsBelow(batch, from).stream())
                    .toList());
        }
        return finish();
    }

    private void write(List<StoredBatch> kept) {
        for (StoredBatch batch : kept) {
            if (writer.isEmpty()) {
                writer = Optional.of(new SegmentWriter(
                        objects, partition, beginOffset, batch.baseOffset(), object.get(), compression));
            }
            writer.get().add(batch, batch.findMinTimestampMs());
        }
    }

    private LogSegment finish() {
        long lastOffset = segments.getLast().lastOffset();
        long newestObjectMs =
                segments.stream().mapToLong(LogSegment::newestObjectMs).max().orElseThrow();
        if (writer.isPresent()) {
            return writer.get().commit(lastOffset, newestObjectMs);
        }
        // No batch remains, so no object is written. The segment still covers its offsets, so readers find no gap.
        return new LogSegment(beginOffset, lastOffset, object.get(), 0, newestObjectMs, List.of());
    }

    @Override
    public void close() {
        writer.ifPresent(SegmentWriter::close);
    }
}
