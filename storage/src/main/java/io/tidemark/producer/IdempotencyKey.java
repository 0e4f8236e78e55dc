package io.tidemark.producer;

import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.topic.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Key that a client sends with a request to make retries safe. Tidemark derives a producer id from the key. The
 * partition then deduplicates retries as it does for an idempotent producer.
 */
public final class IdempotencyKey {
    public static final int MAX_LENGTH = 255;

    /**
     * Start of the producer ids that are reserved for requests with an {@code Idempotency-Key}. To detect retries,
     * Tidemark treats each key as an idempotent producer with such an id. The ids that InitProducerId returns are
     * lower, because they are counted from 0.
     */
    public static final long LOWEST_PRODUCER_ID = 1L << 62;

    private IdempotencyKey() {}

    /**
     * Converts a request's {@code Idempotency-Key} to a producer id, epoch and sequence number. A retry gets the same
     * values, so the partition recognizes its batch as a duplicate.
     */
    public static ProducerIdAndSequence idAndSequence(TopicId topic, String key) {
        long hash = ByteBuffer.wrap(sha256(topic + "/" + key)).getLong();
        return new ProducerIdAndSequence(LOWEST_PRODUCER_ID | (hash & (LOWEST_PRODUCER_ID - 1)), (short) 0, 0);
    }

    /**
     * Returns whether this producer id was computed from an idempotency key. Such a producer appends only one batch to
     * a partition.
     */
    public static boolean isProducerId(long producerId) {
        return producerId >= LOWEST_PRODUCER_ID;
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
