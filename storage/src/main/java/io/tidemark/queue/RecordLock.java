package io.tidemark.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.Lease;
import io.tidemark.layout.LeaseToken;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A worker's proof that it got records: it names their lease, and the first and last offset that the worker was sent.
 *
 * <p>The text form ends with a checksum that includes the name of the queue. That only tells a worker about its mistake.
 * The random token is what keeps a made-up lock from settling anything.
 *
 * @param epoch that of the share item. After a seek, the lock is lost.
 */
public record RecordLock(int partition, long epoch, LeaseToken token, long first, long last) {
    private static final int CHECKED_BYTES = Integer.BYTES + 2 * Long.BYTES + LeaseToken.SIZE_BYTES + Short.BYTES;
    private static final int SIZE_BYTES = CHECKED_BYTES + Integer.BYTES;

    /** The number of characters in the text form. */
    public static final int LENGTH = (SIZE_BYTES * 4 + 2) / 3;

    public RecordLock {
        if (partition < 0 || first < 0 || last < first || last - first >= Lease.MAX_OFFSETS) {
            throw new IllegalArgumentException(
                    "a lock cannot have the offsets " + first + " to " + last + " of partition " + partition);
        }
    }

    /** Reads a lock from a client. Returns INVALID_REQUEST unless it is the {@link #text} of a lock of this queue. */
    public static ResultOrError<RecordLock> parse(QueueName queue, String text) {
        return decode(text)
                .filter(lock -> lock.text(queue).equals(text))
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.INVALID_REQUEST,
                        "A lock is truncated or modified, or does not belong to the " + queue + ". Send the " + LENGTH
                                + " characters that came with the record. Nothing was acknowledged."));
    }

    private static Optional<RecordLock> decode(String text) {
        if (text.length() != LENGTH) {
            return Optional.empty();
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            int partition = bytes.getInt();
            long epoch = bytes.getLong();
            LeaseToken token = LeaseToken.read(bytes);
            long first = bytes.getLong();
            return Optional.of(new RecordLock(partition, epoch, token, first, first + bytes.getShort()));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public String text(QueueName queue) {
        ByteBuffer bytes = ByteBuffer.allocate(SIZE_BYTES).putInt(partition).putLong(epoch);
        token.write(bytes).putLong(first).putShort((short) (last - first));
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, CHECKED_BYTES);
        checksum.update((queue.topic() + "/" + queue.group()).getBytes(UTF_8));
        bytes.putInt((int) checksum.getValue());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    public boolean covers(long offset) {
        return first <= offset && offset <= last;
    }
}
