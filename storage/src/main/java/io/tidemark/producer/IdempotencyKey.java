package io.tidemark.producer;

import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.Sha256;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.topic.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Key that a client sends with a request to make retries safe. Tidemark derives a producer id from the key. The
 * partition then deduplicates retries as it does for an idempotent producer.
 */
public final class IdempotencyKey {
    public static final int MAX_LENGTH = 255;

    /**
     * Start of the producer ids that are reserved for requests with an {@code Idempotency-Key}. To detect retries,
     * Tidemark treats each key as an idempotent producer with such an id. The ids that InitProducerId returns are
     * lower.
     */
    public static final long LOWEST_PRODUCER_ID = 1L << 62;

    public static final KafkaErrorDetails REUSED = new KafkaErrorDetails(
                    KafkaError.INVALID_REQUEST,
                    "An earlier request with this Idempotency-Key had a different number of"
                            + " records, and may have stored some of these records."
                            + " Send only the records that are missing from the topic, with a new Idempotency-Key.")
            .named(ErrorName.IDEMPOTENCY_KEY_REUSED);

    private IdempotencyKey() {}

    /** Returns the error for a request that is invalid, but whose key has stored records. */
    public static KafkaErrorDetails refusedRepetition(KafkaErrorDetails reason) {
        return new KafkaErrorDetails(
                        KafkaError.INVALID_REQUEST,
                        "An earlier request with this Idempotency-Key stored records, possibly the"
                                + " same ones. This request was rejected: " + reason.message())
                .named(ErrorName.IDEMPOTENCY_KEY_HAS_RECORDS);
    }

    /**
     * Converts a request's {@code Idempotency-Key} to a producer id, epoch and sequence number. A retry gets the same
     * values, so the partition recognizes its batch as a duplicate.
     *
     * @param requestRecords the number of records of the request, in all partitions. It serves as the sequence number,
     *     so that each partition remembers it; see {@link #judgeRepeated}.
     */
    public static ProducerIdAndSequence idAndSequence(TopicId topic, String key, int requestRecords) {
        return new ProducerIdAndSequence(producerId(topic, key), (short) 0, requestRecords);
    }

    public static long producerId(TopicId topic, String key) {
        long hash = ByteBuffer.wrap(sha256(topic + "/" + key)).getLong();
        return LOWEST_PRODUCER_ID | (hash & (LOWEST_PRODUCER_ID - 1));
    }

    /**
     * Judges a batch whose key the partition knows. It is a duplicate even if its records differ. But it must have as
     * many records as the stored batch, because the answer names an offset for each record.
     */
    public static SequenceRules.Verdict judgeRepeated(
            ProducerState known, ProducerIdAndSequence idAndSequence, int recordCount) {
        ProducerState.Batch stored = known.batches().get(0);
        // Stored data of layout 2 can have the sequence number 0, which says nothing about the request.
        int requestRecords = known.nextSequence() - stored.recordCount();
        boolean isSameSize = stored.recordCount() == recordCount
                && (requestRecords == 0 || requestRecords == idAndSequence.baseSequence());
        return isSameSize
                ? new SequenceRules.Verdict.AlreadyAppended(stored.baseOffset())
                : new SequenceRules.Verdict.InvalidBatch(REUSED);
    }

    /**
     * Returns whether this producer id was computed from an idempotency key. Such a producer appends only one batch to
     * a partition.
     */
    public static boolean isProducerId(long producerId) {
        return producerId >= LOWEST_PRODUCER_ID;
    }

    static byte[] sha256(String text) {
        return Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8));
    }
}
