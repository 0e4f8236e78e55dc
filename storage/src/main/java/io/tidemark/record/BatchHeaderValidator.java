package io.tidemark.record;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Checks the header of a client's batch before any record is read. Makes the checks in the same order as Kafka.
 *
 * <p>Kafka makes these checks in {@code UnifiedLog.analyzeAndValidateRecords}, and then in
 * {@code LogValidator.validateBatch}. Tidemark also returns INVALID_RECORD in four cases that Kafka accepts:
 *
 * <ul>
 *   <li>attribute bits that a producer must not set (6 to 15). For example, bit 6 changes the meaning of the base
 *       timestamp. The server cannot clear these bits, because then the checksum would be wrong.
 *   <li>an unknown codec number
 *   <li>a producer id with a negative epoch
 *   <li>a transactional batch without a producer id, because no marker could end its transaction
 * </ul>
 */
final class BatchHeaderValidator {
    private static final int UNUSED_ATTRIBUTES = 0xFFC0;

    private BatchHeaderValidator() {}

    static ResultOrError<SerializedBatch> check(SerializedBatch batch, BatchValidationSettings rules) {
        return checkSizeAndChecksum(batch, rules)
                .then(BatchHeaderValidator::checkCounts)
                .then(BatchHeaderValidator::checkProducer)
                .then(BatchHeaderValidator::checkAttributes);
    }

    private static ResultOrError<SerializedBatch> checkSizeAndChecksum(
            SerializedBatch batch, BatchValidationSettings rules) {
        DefaultRecordBatch header = batch.kafka();
        if (header.baseOffset() != 0) {
            return invalid("the base offset is " + header.baseOffset() + "; send 0, the server assigns offsets");
        }
        if (header.sizeInBytes() > rules.maxBatchSizeBytes()) {
            return tooLarge(header.sizeInBytes(), rules);
        }
        if (!header.isValid()) {
            return ResultOrError.failure(
                    KafkaError.CORRUPT_MESSAGE, "the CRC-32C of the batch does not match; it was damaged in transit");
        }
        return ResultOrError.of(batch);
    }

    static <T> ResultOrError<T> tooLarge(long sizeBytes, BatchValidationSettings rules) {
        return ResultOrError.failure(
                KafkaError.MESSAGE_TOO_LARGE,
                "the batch has " + sizeBytes + " bytes, max.message.bytes allows " + rules.maxBatchSizeBytes());
    }

    private static ResultOrError<SerializedBatch> checkCounts(SerializedBatch batch) {
        long offsets = batch.lastOffsetDelta() + 1L;
        if (offsets <= 0 || batch.recordCount() != offsets) {
            return invalid("the header has " + batch.recordCount() + " records and " + offsets
                    + " offsets; both numbers must be equal and at least 1");
        }
        return ResultOrError.of(batch);
    }

    private static ResultOrError<SerializedBatch> checkProducer(SerializedBatch batch) {
        DefaultRecordBatch header = batch.kafka();
        if (header.isControlBatch()) {
            return invalid("clients cannot send control records; only the server writes them");
        }
        if (header.hasProducerId() && (header.baseSequence() < 0 || header.producerEpoch() < 0)) {
            return invalid("producer " + header.producerId() + " sent epoch " + header.producerEpoch()
                    + " and base sequence " + header.baseSequence() + "; both must be 0 or higher");
        }
        if (header.isTransactional() && !header.hasProducerId()) {
            return invalid("a transactional batch needs a producer id; request one with InitProducerId");
        }
        return ResultOrError.of(batch);
    }

    private static ResultOrError<SerializedBatch> checkAttributes(SerializedBatch batch) {
        if ((batch.attributes() & UNUSED_ATTRIBUTES) != 0) {
            return invalid("attributes 0x" + Integer.toHexString(batch.attributes())
                    + " contain bits that a producer must not set; use only bits 0 to 4");
        }
        if (batch.codec().isEmpty()) {
            return invalid("attributes 0x" + Integer.toHexString(batch.attributes())
                    + " contain an unknown codec number; use 0 to 4 in the lowest three bits");
        }
        return ResultOrError.of(batch);
    }

    private static ResultOrError<SerializedBatch> invalid(String message) {
        return ResultOrError.failure(KafkaError.INVALID_RECORD, message);
    }
}
