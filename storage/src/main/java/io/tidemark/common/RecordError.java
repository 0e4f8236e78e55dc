package io.tidemark.common;

/**
 * The error of one record in a rejected batch.
 *
 * @param batchIndex index of the record in its batch; the first record has 0
 * @param error the error of this record. The error of the whole batch can be a different one.
 * @param message the reason in words
 */
public record RecordError(int batchIndex, KafkaError error, String message) {
    public RecordError {
        if (batchIndex < 0) {
            throw new IllegalArgumentException("batchIndex " + batchIndex + " is negative");
        }
    }
}
