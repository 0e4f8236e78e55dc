package io.tidemark.ops.audit;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.RecordSummary;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ObjectRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * Audits the batches of one partition that are not merged into a segment yet. For segments, see {@link SegmentAudit}.
 * Not thread-safe.
 */
record BatchAudit(
        EarlyDownloads objects,
        PartitionUnderAudit partition,
        TimeIndexAudit index,
        TransactionAudit transactions,
        AuditReportBuilder findings) {
    void check(BatchReferenceWithOffset batch) {
        index.check(batch.baseOffset(), batch.baseOffset(), batch.maxTimestampMs());
        if (batch.lastOffset() < partition.offsets().low()) {
            return;
        }
        findings.countBatch();
        String where = partition.name() + " offset " + batch.baseOffset();
        if (batch.reference() instanceof BatchReference.Marker marker) {
            checkContent(batch, marker.content().bytes(), where);
        } else if (batch.reference() instanceof BatchReference.InObject reference && needsRead(reference)) {
            checkObject(batch, reference, where);
        }
    }

    /**
     * Checks that a batch or run really is in the object where the log expects it. Normally reads only the batch's last byte,
     * to see whether the object is long enough. If the audit runs with {@code --deep}, reads and checks the whole
     * batch.
     */
    private void checkObject(BatchReferenceWithOffset batch, BatchReference.InObject reference, String where) {
        String key = reference.object().objectKey();
        ObjectRange range = rangeOf(reference);
        Optional<Bytes> read = objects.get(range);
        if (read.isEmpty()) {
            findings.add(AuditRule.OBJECT_IS_COMPLETE, where, "object " + key + " is missing");
        } else if (read.get().size() < range.length()) {
            findings.add(AuditRule.OBJECT_IS_COMPLETE, where, "object " + key + " is too short");
        } else if (partition.deep()) {
            checkContent(batch, read.get(), where);
        }
    }

    /** Returns what {@link #check} reads for these batches. */
    List<ObjectRange> rangesOf(List<BatchReferenceWithOffset> batches) {
        List<ObjectRange> ranges = new ArrayList<>();
        for (BatchReferenceWithOffset batch : batches) {
            if (batch.lastOffset() >= partition.offsets().low()
                    && batch.reference() instanceof BatchReference.InObject reference
                    && needsRead(reference)) {
                ranges.add(rangeOf(reference));
            }
        }
        return ranges;
    }

    private boolean needsRead(BatchReference.InObject reference) {
        long knownSize = partition.objectSizes().getOrDefault(reference.object().objectKey(), 0L);
        return partition.deep() || knownSize < (long) reference.position() + reference.sizeBytes();
    }

    private ObjectRange rangeOf(BatchReference.InObject reference) {
        int firstByte = partition.deep() ? 0 : reference.sizeBytes() - 1;
        return new ObjectRange(
                reference.object().objectKey(),
                (long) reference.position() + firstByte,
                reference.sizeBytes() - firstByte);
    }

    private void checkContent(BatchReferenceWithOffset reference, Bytes bytes, String where) {
        try {
            List<StoredBatch> batches =
                    BatchLoader.split(BatchByteRange.of(reference), ByteBuffer.wrap(bytes.toByteArray()));
            RecordSummary records = RecordSummary.NONE;
            for (StoredBatch batch : batches) {
                records = records.plus(checkRecords(batch));
                if (batch.lastOffset() >= partition.offsets().low()) {
                    transactions.check(batch);
                }
            }
            if (!matches(reference.reference(), batches, records)) {
                findings.add(AuditRule.BATCH_IS_VALID, where, "the batch does not match its reference");
            }
        } catch (CorruptBatchException e) {
            findings.add(AuditRule.BATCH_IS_VALID, where, String.valueOf(e.getMessage()));
        }
    }

    private static boolean matches(BatchReference reference, List<StoredBatch> batches, RecordSummary records) {
        if (reference instanceof BatchReference.Run run) {
            return run.records().equals(records) && run.hasSeveralBatches() == (batches.size() > 1);
        }
        return batches.get(0).maxTimestampMs() == reference.maxTimestampMs();
    }

    /**
     * Checks the checksum and all records of a batch. No record may have a timestamp above the maximum timestamp in the
     * batch header.
     *
     * @return what the records really contain
     * @throws CorruptBatchException if the checksum, a record or a timestamp is wrong
     */
    static RecordSummary checkRecords(StoredBatch batch) {
        LongSummaryStatistics timestamps = new LongSummaryStatistics();
        batch.verified().readTimestamps(record -> {
            if (record.timestampMs() > batch.maxTimestampMs()) {
                throw new CorruptBatchException(
                        KafkaError.INVALID_RECORD,
                        "the timestamp of the record at offset " + record.offset()
                                + " is above the maximum timestamp of its batch");
            }
            timestamps.accept(Math.max(SegmentOrPage.NO_TIMESTAMP, record.timestampMs()));
        });
        return batch.isControl() || timestamps.getCount() == 0
                ? RecordSummary.NONE
                : new RecordSummary(Math.toIntExact(timestamps.getCount()), timestamps.getMin(), timestamps.getMax());
    }
}
