package io.tidemark.partition;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.RecordSummary;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.Span;
import io.tidemark.record.TransactionMarker;
import io.tidemark.store.ObjectRange;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The smallest unit in which the log is read: a single batch, a run of batches, a block of batches in a segment, or a
 * transaction marker.
 *
 * @param sizeBytes the size of the batches, also if they are stored compressed
 * @param lastOffset end of the range, inclusive. Compaction may have removed the record at this offset.
 * @param records describes the records without the markers; empty for a block of layout 2
 * @param maxTimestampMs upper bound for the record timestamps, not always exact after compaction; -1 if no record has a
 *     timestamp
 */
public record BatchByteRange(
        BatchSource source,
        int sizeBytes,
        long baseOffset,
        long lastOffset,
        Optional<RecordSummary> records,
        long maxTimestampMs) {

    /** Where the bytes of a {@link BatchByteRange} come from. */
    public sealed interface BatchSource {

        /**
         * The bytes are in an object.
         *
         * @param position position of the first byte in the object; in a compressed one, after decompression
         * @param frames the frames that contain the bytes; empty if the object is not compressed
         */
        record Stored(String objectKey, long position, ContentKind content, Optional<Frames> frames)
                implements BatchSource {}

        /** A transaction marker. Markers are not stored in objects; their bytes are built on demand. */
        record GeneratedMarker(TransactionMarker marker) implements BatchSource {}
    }

    /** The kind of data in a {@link BatchByteRange}. */
    public enum ContentKind {
        /**
         * A single batch. Its bytes contain the base offset 0, because offsets are assigned after the object is
         * written.
         */
        BATCH,

        /** Several batches without gaps between their offsets. Each of them is stored like a {@link #BATCH}. */
        RUN,

        /** Consecutive batches of a segment, stored with their real base offsets. */
        BLOCK,

        /** The first part of a block, cut off at the size limit of a fetch. It may end in the middle of a batch. */
        CUT_BLOCK
    }

    /** Splits a segment into its blocks, or a page into its references. Returns them in offset order. */
    public static List<BatchByteRange> of(PartitionId partition, SegmentOrPage part) {
        return switch (part) {
            case LogSegment segment -> of(partition, segment);
            case BatchReferencePage page -> of(page);
        };
    }

    private static List<BatchByteRange> of(BatchReferencePage page) {
        List<BatchByteRange> ranges = new ArrayList<>(page.references().size());
        for (BatchReferenceWithOffset batch : page.referencesWithOffsets()) {
            ranges.add(of(batch));
        }
        return ranges;
    }

    public static BatchByteRange of(BatchReferenceWithOffset batch) {
        return new BatchByteRange(
                source(batch.reference()),
                batch.reference().sizeBytes(),
                batch.baseOffset(),
                batch.lastOffset(),
                Optional.of(batch.reference().records()),
                batch.maxTimestampMs());
    }

    private static BatchSource source(BatchReference reference) {
        return switch (reference) {
            case BatchReference.InObject batch -> {
                boolean isRun = batch instanceof BatchReference.Run run && run.hasSeveralBatches();
                yield new BatchSource.Stored(
                        batch.object().objectKey(),
                        batch.position(),
                        isRun ? ContentKind.RUN : ContentKind.BATCH,
                        Optional.empty());
            }
            case BatchReference.Marker marker -> new BatchSource.GeneratedMarker(marker.content());
        };
    }

    private static List<BatchByteRange> of(PartitionId partition, LogSegment segment) {
        String objectKey = segment.objectKey(partition);
        List<BatchByteRange> ranges = new ArrayList<>(segment.blocks().size());
        for (LogSegment.BlockRange block : segment.blockRanges()) {
            ranges.add(of(objectKey, block));
        }
        return ranges;
    }

    /** Returns a block of the segment with this object as a range. */
    public static BatchByteRange of(String objectKey, LogSegment.BlockRange range) {
        LogSegment.Block block = range.block();
        return new BatchByteRange(
                new BatchSource.Stored(objectKey, block.position(), ContentKind.BLOCK, range.frames()),
                Math.toIntExact(range.sizeBytes()),
                block.baseOffset(),
                range.lastOffset(),
                block.records(),
                block.maxTimestampMs());
    }

    /** Returns a span of a segment as a range. It is read like a small block. */
    static BatchByteRange of(String objectKey, Span span) {
        return new BatchByteRange(
                new BatchSource.Stored(objectKey, span.position(), ContentKind.BLOCK, span.frames()),
                span.sizeBytes(),
                span.baseOffset(),
                span.lastOffset(),
                Optional.empty(),
                span.maxTimestampMs());
    }

    /**
     * Returns the stored bytes that a read needs; empty for a marker outside of a segment. In a compressed segment, these
     * are whole frames, even if the range is only a part of them.
     */
    public Optional<ObjectRange> inObject() {
        return source instanceof BatchSource.Stored stored
                ? Optional.of(new ObjectRange(stored.objectKey(), storedPosition(stored), storedBytes()))
                : Optional.empty();
    }

    private static long storedPosition(BatchSource.Stored stored) {
        return stored.frames().isPresent() ? stored.frames().get().storedPosition() : stored.position();
    }

    /** Returns how many bytes a read of this range takes from the store. */
    public int storedBytes() {
        Optional<Frames> frames = frames();
        return frames.isPresent() ? frames.get().storedBytes() : sizeBytes;
    }

    /** Returns the frames that contain this range, if it is in a compressed segment. */
    Optional<Frames> frames() {
        return source instanceof BatchSource.Stored stored ? stored.frames() : Optional.empty();
    }

    public static List<ObjectRange> inObjects(List<BatchByteRange> ranges) {
        return ranges.stream().flatMap(range -> range.inObject().stream()).toList();
    }

    /** Returns a lower bound for the record timestamps; -1 if it is not known. */
    public long minTimestampMs() {
        return records.map(RecordSummary::minTimestampMs).orElse(SegmentOrPage.NO_TIMESTAMP);
    }

    /** Returns an upper bound for the record timestamps. Where possible, it leaves out the times of markers. */
    public long maxRecordTimestampMs() {
        return records.map(RecordSummary::maxTimestampMs).orElse(maxTimestampMs);
    }

    /** Returns the number of records, or the number of offsets if that is not known. */
    public long maxRecordCount() {
        return records.map(RecordSummary::count).orElse(lastOffset - baseOffset + 1);
    }

    /** Returns whether this range is a block of a segment, or the first part of such a block. */
    public boolean isBlock() {
        return contains(ContentKind.BLOCK) || contains(ContentKind.CUT_BLOCK);
    }

    /** Returns whether this range is a run of several batches. */
    public boolean isRun() {
        return contains(ContentKind.RUN);
    }

    /** Returns whether this range may end in the middle of a batch. */
    boolean isCut() {
        return contains(ContentKind.CUT_BLOCK);
    }

    private boolean contains(ContentKind content) {
        return source instanceof BatchSource.Stored stored && stored.content() == content;
    }

    /** Returns this block truncated to at most {@code maxSizeBytes}. If this is not a block, returns it unchanged. */
    public BatchByteRange cutTo(long maxSizeBytes) {
        if (!isBlock() || sizeBytes <= maxSizeBytes) {
            return this;
        }
        BatchSource.Stored whole = (BatchSource.Stored) source;
        BatchSource cut =
                new BatchSource.Stored(whole.objectKey(), whole.position(), ContentKind.CUT_BLOCK, whole.frames());
        return new BatchByteRange(cut, (int) maxSizeBytes, baseOffset, lastOffset, records, maxTimestampMs);
    }

    /**
     * Returns whether {@code next} begins exactly where this batch range ends in the same object, so that one request
     * can read both batch ranges.
     */
    boolean isFollowedBy(BatchByteRange next) {
        return source instanceof BatchSource.Stored here
                && next.source instanceof BatchSource.Stored there
                && here.objectKey().equals(there.objectKey())
                && storedPosition(here) + storedBytes() == storedPosition(there);
    }
}
