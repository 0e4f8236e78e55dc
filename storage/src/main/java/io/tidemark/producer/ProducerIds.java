package io.tidemark.producer;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * Creates the producer ids that are random, and do not come from the counter for idempotent producers. That counter
 * stays below all of them.
 *
 * <p>A transactional producer gets a secret id. IAM cannot see the transactional id in a request, so knowing the
 * producer id is what authorizes access to a transaction.
 */
public final class ProducerIds {
    /** Secret ids range from 2^52 to just below 2^53, because JavaScript and jq round larger numbers. */
    private static final long LOWEST_SECRET = 1L << 52;

    private static final long LOWEST_UNREGISTERED = 1L << 61;

    private ProducerIds() {}

    /** Returns a new secret id for a transactional producer. */
    public static long newSecret(RandomGenerator random) {
        return LOWEST_SECRET + random.nextLong(LOWEST_SECRET);
    }

    public static boolean isSecret(long id) {
        return id / LOWEST_SECRET == 1;
    }

    /**
     * Returns the producer id that the HTTP API shows to readers. A secret id is replaced with a stable alias, which
     * cannot be used to access its transaction.
     */
    public static long forReaders(long id) {
        return isSecret(id)
                ? LOWEST_SECRET
                        | (ByteBuffer.wrap(IdempotencyKey.sha256("producer " + id))
                                        .getLong()
                                >>> 12)
                : id;
    }

    /** Returns a random id that an idempotent producer can use without requesting one from the server. */
    public static long newUnregistered(RandomGenerator random) {
        return LOWEST_UNREGISTERED + random.nextLong(LOWEST_UNREGISTERED);
    }
}
