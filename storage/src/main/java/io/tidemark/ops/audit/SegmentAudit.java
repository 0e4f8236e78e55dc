package io.tidemark.ops.audit;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.Frames;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.layout.LogSegment.BlockRange;
import io.tidemark.layout.RecordSummary;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.FrameCodec;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Checks that each segment of a partition is complete and matches its metadata in DynamoDB. Not thread-safe.
 */
record SegmentAudit(
        EarlyDownloads objects,
        PartitionUnderAudit partition,
        TimeIndexAudit index,
        TransactionAudit transactions,
        AuditReportBuilder findings) {
    /**
     * Checks one segment. Its item must list the blocks in the right order, and its object must have the right length.
     * A deep audit also reads and checks all batches in the object.
     */
    void check(LogSegment segment) {
        String where = partition.name() + " segment " + segment.beginOffset();
        List<BlockRange> blocks = segment.blockRanges();
        if (!areInOrder(blocks)) {
            findings.add(AuditRule.SEGMENT_MATCHES_ITEM, where, "its blocks are not in order");
            return;
        }
        String key = segment.objectKey(partition.id());
        if (!blocks.isEmpty() && !hasLength(key, segment.storedBytes(), where)) {
            return;
        }
        List<SpanAudit> spans = index.spansOf(segment);
        boolean isIntact = true;
        Iterator<BlockRange> next =
                objects.along(blocks.iterator(), range -> partition.deep() ? List.of(inObject(key, range)) : List.of());
        while (next.hasNext()) {
            BlockRange range = next.next();
            findings.countBatch();
            if (partition.deep()) {
                isIntact &= checkContent(key, range, spans);
            } else {
                index.check(
                        range.block().baseOffset(),
                        range.lastOffset(),
                        range.block().maxTimestampMs());
            }
        }
        // Damaged batches say nothing about the entries that name them.
        if (isIntact) {
            spans.forEach(audit -> audit.fault().ifPresent(fault -> index.reportLocations(audit.entry(), fault)));
        }
    }

    /** Checks only that the object of the segment has the right length, unless the log start has passed it. */
    void checkLength(LogSegment segment) {
        if (!segment.blocks().isEmpty()
                && segment.lastOffset() >= partition.offsets().low()) {
            hasLength(
                    segment.objectKey(partition.id()),
                    segment.storedBytes(),
                    partition.name() + " segment " + segment.beginOffset());
        }
    }

    /** Returns what {@link #check} reads of a segment, without the blocks of a large one. */
    List<ObjectRange> rangesOf(LogSegment segment) {
        List<ObjectRange> ranges = new ArrayList<>();
        if (!segment.blocks().isEmpty() && areInOrder(segment.blockRanges())) {
            ranges.add(endOf(segment.objectKey(partition.id()), segment.storedBytes()));
            ranges.addAll(partition.deep() ? EarlyDownloads.blocksIfSmall(partition.id(), segment) : List.of());
        }
        return ranges;
    }

    private static ObjectRange endOf(String key, long sizeBytes) {
        return new ObjectRange(key, sizeBytes - 1, 2);
    }

    private static ObjectRange inObject(String key, BlockRange block) {
        return BatchByteRange.of(key, block).inObject().orElseThrow();
    }

    private static boolean areInOrder(List<BlockRange> ranges) {
        if (!ranges.isEmpty() && ranges.get(0).block().position() != 0) {
            return false;
        }
        return ranges.stream()
                .allMatch(range -> range.sizeBytes() > 0
                        && range.lastOffset() >= range.block().baseOffset());
    }

    /** Returns whether an object has the expected length, and reports a problem if not. Reads only its end. */
    private boolean hasLength(String key, long sizeBytes, String where) {
        Optional<Bytes> end = objects.get(endOf(key, sizeBytes));
        if (end.isEmpty()) {
            findings.add(AuditRule.OBJECT_IS_COMPLETE, where, "object " + key + " is missing");
            return false;
        }
        if (end.get().size() != 1) {
            String difference = end.get().isEmpty() ? " is too short" : " is too long";
            findings.add(AuditRule.OBJECT_IS_COMPLETE, where, "object " + key + difference);
            return false;
        }
        return true;
    }

    /** Returns whether all batches of the block could be read. */
    private boolean checkContent(String key, BlockRange range, List<SpanAudit> spans) {
        Block block = range.block();
        String where = partition.name() + " block " + block.baseOffset();
        Optional<Bytes> read = objects.get(inObject(key, range));
        if (read.isEmpty() || read.get().size() < inObject(key, range).length()) {
            findings.add(AuditRule.OBJECT_IS_COMPLETE, where, "object " + key + " is too short");
            return false;
        }
        try {
            Bytes batches = range.frames()
                    .map(frames -> decompress(frames, read.get(), spans))
                    .orElse(read.get());
            BlockContent content = readBlock(batches, block.position(), spans);
            if (!matches(content, range)) {
                findings.add(
                        AuditRule.SEGMENT_MATCHES_ITEM, where, "the item has " + range + ", the object has " + content);
            }
            return true;
        } catch (CorruptBatchException e) {
            findings.add(AuditRule.BATCH_IS_VALID, where, "object " + key + ": " + e.getMessage());
            return false;
        }
    }

    private static Bytes decompress(Frames frames, Bytes stored, List<SpanAudit> spans) {
        byte[] content = new byte[frames.sizeBytes()];
        FrameCodec.decompress(stored, ByteBuffer.wrap(content));
        for (Frames frame : frames.split(stored)) {
            spans.forEach(audit -> audit.check(frame));
        }
        return Bytes.wrap(content);
    }

    private boolean matches(BlockContent content, BlockRange range) {
        if (content.firstOffset() != range.block().baseOffset()
                || content.lastOffset() > range.lastOffset()
                || content.maxTimestampMs() != range.block().maxTimestampMs()) {
            return false;
        }
        if (range.block().records().isPresent()
                && !describes(range.block().records().get(), content.records())) {
            return false;
        }
        return partition.mayHaveGaps() || (!content.hasGaps() && content.lastOffset() == range.lastOffset());
    }

    /** Returns whether a stored summary is true. Its smallest timestamp is only a lower bound. */
    private static boolean describes(RecordSummary stored, RecordSummary real) {
        return stored.count() == real.count()
                && stored.maxTimestampMs() == real.maxTimestampMs()
                && stored.minTimestampMs() <= real.minTimestampMs();
    }

    /**
     * Summary of the batches that the audit has read from a block. The audit compares it with the block's metadata in
     * the segment item.
     *
     * @param hasGaps whether offsets are missing between the batches
     */
    private record BlockContent(
            long firstOffset, long lastOffset, long maxTimestampMs, boolean hasGaps, RecordSummary records) {
        BlockContent with(StoredBatch batch, RecordSummary added) {
            return new BlockContent(
                    firstOffset,
                    batch.lastOffset(),
                    Math.max(maxTimestampMs, batch.maxTimestampMs()),
                    hasGaps || batch.baseOffset() != lastOffset + 1,
                    records.plus(added));
        }
    }

    private BlockContent readBlock(Bytes block, int blockPosition, List<SpanAudit> spans) {
        long firstOffset = batchAt(block, 0).baseOffset();
        BlockContent content = new BlockContent(firstOffset, firstOffset - 1, -1, false, RecordSummary.NONE);
        for (int position = 0; position < block.size(); ) {
            StoredBatch batch = batchAt(block, position);
            if (batch.baseOffset() <= content.lastOffset()) {
                throw corrupt("the batch at offset " + batch.baseOffset() + " follows offset " + content.lastOffset());
            }
            RecordSummary records = BatchAudit.checkRecords(batch);
            transactions.check(batch);
            index.check(batch.baseOffset(), batch.baseOffset(), batch.maxTimestampMs());
            for (SpanAudit audit : spans) {
                audit.check(batch, blockPosition + position);
            }
            content = content.with(batch, records);
            position += batch.sizeBytes();
        }
        return content;
    }

    private static StoredBatch batchAt(Bytes block, int position) {
        Bytes rest = block.slice(position, block.size() - position);
        if (rest.size() < Long.BYTES) {
            throw corrupt("there are " + rest.size() + " extra bytes after the last batch");
        }
        return StoredBatch.at(rest.asByteBuffer().getLong(0), rest);
    }

    private static CorruptBatchException corrupt(String detail) {
        return new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, detail);
    }
}
