package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.util.Optional;

/**
 * A batch from a client that has passed all checks and can be stored. The base offset in its header is 0, because the
 * real base offset is known only after the append. Readers write the real base offset into the header.
 *
 * @param bytes the record batch (format 2), with the correct maximum timestamp in its header
 * @param uncompressedSizeBytes the size of the batch that the producer has sent, without compression
 * @param recordCount number of records, at least 1. The batch gets the same number of offsets.
 * @param minTimestampMs the smallest record timestamp; a negative one counts as -1
 * @param maxTimestampMs the largest record timestamp, or -1 if all timestamps are negative
 * @param logAppendTimeMs the time of the append if the topic uses LogAppendTime; otherwise empty
 * @param producer the producer and the sequence of an idempotent batch; empty for other batches
 * @param transactional whether the batch is part of a transaction
 * @param timeEntries with offsets from 0. It ends at half the size of the batch or at 64 KiB, and is empty if nobody
 *     reads it.
 */
public record ValidatedBatch(
        Bytes bytes,
        int uncompressedSizeBytes,
        int recordCount,
        long minTimestampMs,
        long maxTimestampMs,
        Optional<Long> logAppendTimeMs,
        Optional<ProducerIdAndSequence> producer,
        boolean transactional,
        TimeEntries timeEntries) {
    public ValidatedBatch {
        if (recordCount < 1) {
            throw new IllegalArgumentException("a batch needs at least one record, not " + recordCount);
        }
    }
}
