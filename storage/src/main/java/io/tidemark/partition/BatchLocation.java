package io.tidemark.partition;

import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Span;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A batch location: the first batches of a partition that have a timestamp of at least {@code timestampMs}, according
 * to the head or the time index. No earlier record matches. So a match in these batches is the result of the lookup,
 * provided that they were part of the log when the head was read.
 *
 * @param segment present if the batches are in a segment. Only the segment's item can show that they are still current.
 */
public record BatchLocation(
        PartitionSnapshot snapshot,
        long timestampMs,
        BatchByteRange range,
        Optional<BatchLocations.InSegment> segment) {
    /**
     * Returns the batch location for a timestamp, with at most one query. Returns empty if a search is needed instead.
     */
    public static Optional<BatchLocation> find(PartitionSnapshot snapshot, long timestampMs) {
        PartitionHead head = snapshot.head();
        Optional<BatchLocation> location = timestampMs > head.timeIndex().maxTimestampMs()
                ? among(head.tailWithOffsets(), snapshot, timestampMs)
                : snapshot.indexEntry(timestampMs).flatMap(entry -> of(entry, snapshot, timestampMs));
        // The index entry can be newer than the head, or refer to deleted records. So the batches may be outside the
        // log.
        return location.filter(
                found -> found.range.lastOffset() >= head.offsets().low()
                        && found.range.lastOffset() < head.offsets().high());
    }

    private static Optional<BatchLocation> of(TimeIndexEntry entry, PartitionSnapshot snapshot, long timestampMs) {
        PartitionHead.Offsets offsets = snapshot.head().offsets();
        return entry.locations().flatMap(locations -> switch (locations) {
            // Only segments are compacted, so the batches of a page are current as long as they are not merged.
            case BatchLocations.InPage page ->
                among(page.withOffsets(entry.offset()), snapshot, timestampMs)
                        .filter(location -> location.range.baseOffset() >= offsets.merged());
            // This filter only saves a useless read. It cannot prove that the batches are current, because
            // compaction advances the cleaned offset only after it has replaced the objects.
            case BatchLocations.InSegment segment ->
                in(segment, snapshot, timestampMs).filter(location -> location.range.baseOffset() >= offsets.cleaned());
        });
    }

    private static Optional<BatchLocation> among(
            List<BatchReferenceWithOffset> references, PartitionSnapshot snapshot, long timestampMs) {
        for (BatchReferenceWithOffset batch : references) {
            if (batch.maxTimestampMs() >= timestampMs) {
                return Optional.of(
                        new BatchLocation(snapshot, timestampMs, BatchByteRange.of(batch), Optional.empty()));
            }
        }
        return Optional.empty();
    }

    private static Optional<BatchLocation> in(
            BatchLocations.InSegment segment, PartitionSnapshot snapshot, long timestampMs) {
        for (Span span : segment.spans()) {
            if (span.maxTimestampMs() >= timestampMs) {
                BatchByteRange range = BatchByteRange.of(segment.objectKey(snapshot.partition()), span);
                return Optional.of(new BatchLocation(snapshot, timestampMs, range, Optional.of(segment)));
            }
        }
        return Optional.empty();
    }

    /** Returns the key of the item that {@link #isCurrent} needs, if any. */
    Optional<ItemKey> segmentKey() {
        return segment.map(known -> LogSegment.key(snapshot.partition(), known.beginOffset()));
    }

    /**
     * Returns whether no compaction had replaced the object when the head was read.
     *
     * @param segments items that were read after the head
     */
    boolean isCurrent(Map<ItemKey, Item> segments) {
        return segment.isEmpty()
                || segmentKey()
                        .map(segments::get)
                        .filter(item -> LogSegment.refersTo(item, segment.get().object()))
                        .isPresent();
    }

    /**
     * Returns the first match in the batches that were read from this location. Returns empty if that record has been
     * deleted.
     */
    Optional<OffsetAndTimestamp> matchIn(List<StoredBatch> batches) {
        return snapshot.firstAtOrAfter(timestampMs, batches);
    }
}
