package io.tidemark.producer;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.nio.charset.StandardCharsets;

/**
 * The transactional id of a producer. The producer chooses it, and keeps it after a restart.
 *
 * @param value the id, which has 1 to {@link #MAX_SIZE_BYTES} bytes in UTF-8
 */
public record TransactionalId(String value) {
    /** Maximum size of an id. Kafka has no such limit, but here the id is a part of item keys. */
    public static final int MAX_SIZE_BYTES = 512;

    public TransactionalId {
        if (!isValid(value)) {
            throw new IllegalArgumentException("a transactional id must have 1 to " + MAX_SIZE_BYTES
                    + " bytes in UTF-8, not " + value.length() + " characters");
        }
    }

    /** Checks an id from a client. Returns the id, or INVALID_REQUEST if it is not valid. */
    public static ResultOrError<TransactionalId> parse(String text) {
        return isValid(text)
                ? ResultOrError.of(new TransactionalId(text))
                : ResultOrError.failure(
                        KafkaError.INVALID_REQUEST,
                        "A transactional id must have 1 to " + MAX_SIZE_BYTES + " bytes in UTF-8, but this one has "
                                + text.getBytes(StandardCharsets.UTF_8).length + ".");
    }

    private static boolean isValid(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length > 0
                && bytes.length <= MAX_SIZE_BYTES
                && new String(bytes, StandardCharsets.UTF_8).equals(text);
    }

    @Override
    public String toString() {
        return value;
    }
}
