package io.tidemark.queue.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;

/** The id of a group that can have configs and queues. Kafka's coordinator also accepts longer ids. */
public record GroupId(String value) {
    public static final int MAX_SIZE_BYTES = 255;

    /** @throws IllegalArgumentException if the id is invalid. Use {@link #parse} for ids from clients. */
    public GroupId {
        if (!isValid(value)) {
            throw new IllegalArgumentException("invalid group id: " + value);
        }
    }

    /** Checks an id from a client. Returns the id, or INVALID_REQUEST. */
    public static ResultOrError<GroupId> parse(String value) {
        return isValid(value)
                ? ResultOrError.of(new GroupId(value))
                : ResultOrError.failure(
                        KafkaError.INVALID_REQUEST,
                        "The id of a group with configs or queues must have 1 to " + MAX_SIZE_BYTES
                                + " bytes of UTF-8.");
    }

    public static boolean isValid(String value) {
        return !value.isEmpty()
                && value.length() <= MAX_SIZE_BYTES
                && UTF_8.newEncoder().canEncode(value)
                && value.getBytes(UTF_8).length <= MAX_SIZE_BYTES;
    }

    @Override
    public String toString() {
        return value;
    }
}
