package io.tidemark.partition;

import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Places;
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
 * The first batches of a partition that reach a time, as the head or the time index names them. No record before them
 * matches. So a match in them is the answer, if the log had these batches when its head was read.
 *
 * @param segment present if the batches are in a segment. Only the segment's item can show that they are still current.
 */
public record Place(
        PartitionSnapshot snapshot, long timestampMs, BatchByteRange range, Optional<Places.InSegment> segment) {
    /** Returns the place for a time, with at most one query. Returns empty if only a search can tell. */
    public static Optional<Place> find(PartitionSnapshot snapshot, long timestampMs) {
        PartitionHead head = snapshot.head();
        Optional<Place> place = timestampMs > head.timeIndex().maxTimestampMs()
                ? among(head.tailWithOffsets(), snapshot, timestampMs)
                : snapshot.indexEntry(timestampMs).flatMap(entry -> of(entry, snapshot, timestampMs));
        // The entry can be newer than the head, and older than a deletion.
        return place.filter(found -> found.range.lastOffset() >= head.offsets().low()
                && found.range.lastOffset() < head.offsets().high());
    }

    private static Optional<Place> of(TimeIndexEntry entry, PartitionSnapshot snapshot, long timestampMs) {
        PartitionHead.Offsets offsets = snapshot.head().offsets();
        return entry.places().flatMap(places -> {
            if (places instanceof Places.InPage page) {
                // Only segments are compacted. So the head shows whether the log still had the batches of a page.
                return among(page.withOffsets(entry.offset()), snapshot, timestampMs)
                        .filter(place -> place.range.baseOffset() >= offsets.merged());
            }
            // This only saves a useless read. `cleaned` moves after the objects are replaced.
            return in((Places.InSegment) places, snapshot, timestampMs)
                    .filter(place -> place.range.baseOffset() >= offsets.cleaned());
        });
    }

    private static Optional<Place> among(
            List<BatchReferenceWithOffset> references, PartitionSnapshot snapshot, long timestampMs) {
        for (BatchReferenceWithOffset batch : references) {
            if (batch.maxTimestampMs() >= timestampMs) {
                return Optional.of(new Place(snapshot, timestampMs, BatchByteRange.of(batch), Optional.empty()));
            }
        }
        return Optional.empty();
    }

    private static Optional<Place> in(Places.InSegment segment, PartitionSnapshot snapshot, long timestampMs) {
        for (Span span : segment.spans()) {
            if (span.maxTimestampMs() >= timestampMs) {
                BatchByteRange range = BatchByteRange.of(segment.objectKey(snapshot.partition()), span);
                return Optional.of(new Place(snapshot, timestampMs, range, Optional.of(segment)));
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

    /** Returns the first match in the batches of this place. There is none if it was deleted. */
    Optional<OffsetAndTimestamp> matchIn(List<StoredBatch> batches) {
        return snapshot.firstAtOrAfter(timestampMs, batches);
    }
}
