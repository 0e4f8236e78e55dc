package io.tidemark.delivery;

import io.tidemark.record.Bytes;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.topic.TopicPartition;
import java.util.Optional;

/**
 * A record to send to a subscriber.
 *
 * <p>Usually, {@code sourceOffset} equals {@code record.offset()}. They can differ if a failed record is delivered
 * again from a dead-letter topic. Then {@code record.offset()} is the offset in the dead-letter topic.
 *
 * @param source the partition to which the record was first written
 * @param sourceOffset the record's offset in {@code source}
 */
public record DeliveredRecord(
        TopicPartition source, long sourceOffset, TimestampType timestampType, StoredRecord record) {
    /** Size of the JSON of a record without topic name, key, value and headers; rounded up. */
    private static final int FIELDS_BYTES = 250;

    /**
     * Maximum JSON size of one byte of a header value. Each byte is sent as a number in an array, and the longest is
     * {@code "-128,"}.
     */
    private static final int HEADER_BYTE_BYTES = 5;

    /** Maximum JSON size of one character of a header name. The longest form is a Unicode escape. */
    private static final int NAME_CHAR_BYTES = 6;

    /**
     * Returns an upper limit for the size of this record in the JSON payload that is sent to the subscriber function.
     */
    public long maxJsonBytes() {
        long bytes = FIELDS_BYTES + 2L * source.topic().value().length();
        bytes += base64Bytes(record.key()) + base64Bytes(record.value());
        for (RecordHeader header : record.headers()) {
            bytes += FIELDS_BYTES / 10
                    + (long) NAME_CHAR_BYTES * header.name().length()
                    + (long) HEADER_BYTE_BYTES * header.value().map(Bytes::size).orElse(0);
        }
        return bytes;
    }

    private static long base64Bytes(Optional<Bytes> payload) {
        return payload.map(bytes -> (bytes.size() + 2L) / 3 * 4).orElse(0L);
    }
}
