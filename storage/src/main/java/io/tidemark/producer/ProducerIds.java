package io.tidemark.producer;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * The producer ids that are not counted. The counter of idempotent producers stays below all of them.
 *
 * <p>IAM cannot see a transactional id in a request, so the producer id is the secret that protects a transaction.
 */
public final class ProducerIds {
    /** Secret ids end below 2^53, because JavaScript and jq round larger numbers. */
    private static final long LOWEST_SECRET = 1L << 52;

    private static final long LOWEST_UNREGISTERED = 1L << 61;

    private ProducerIds() {}

    /** Returns the id for the producer of a transactional id. */
    public static long newSecret(RandomGenerator random) {
        return LOWEST_SECRET + random.nextLong(LOWEST_SECRET);
    }

    public static boolean isSecret(long id) {
        return id / LOWEST_SECRET == 1;
    }

    /** Returns what HTTP readers see of an id. A secret one always gets the same alias, which cannot be used in its place. */
    public static long forReaders(long id) {
        return isSecret(id)
                ? LOWEST_SECRET
                        | (ByteBuffer.wrap(IdempotencyKey.sha256("producer " + id))
                                        .getLong()
                                >>> 12)
                : id;
    }

    /** Returns an id that an idempotent producer can take without a request. */
    public static long newUnregistered(RandomGenerator random) {
        return LOWEST_UNREGISTERED + random.nextLong(LOWEST_UNREGISTERED);
    }
}
