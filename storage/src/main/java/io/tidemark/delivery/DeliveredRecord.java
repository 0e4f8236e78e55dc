package io.tidemark.delivery;

import io.tidemark.common.Bytes;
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
 * @param decodedKey present if the subscription asks for JSON, and the key can be decoded; the same holds for
 *     {@code decodedValue}. The {@code record} keeps the stored bytes.
 * @param deliveryCount present if a queue sends the record; 1 for its first delivery
 */
public record DeliveredRecord(
        TopicPartition source,
        long sourceOffset,
        TimestampType timestampType,
        StoredRecord record,
        Optional<Json> decodedKey,
        Optional<Json> decodedValue,
        Optional<Integer> deliveryCount) {
    /** Size of the JSON of a record without topic name, key, value and headers; rounded up. */
    private static final int FIELDS_BYTES = 250;

    /**
     * Maximum JSON size of one byte of a header value. Each byte is sent as a number in an array, and the longest is
     * {@code "-128,"}.
     */
    private static final int HEADER_BYTE_BYTES = 5;

    /** Maximum JSON size of one character of a header name. The longest form is a Unicode escape. */
    private static final int NAME_CHAR_BYTES = 6;

    /** Maximum JSON size of the names of a decoded key's or value's format and schema. */
    private static final int SCHEMA_METADATA_BYTES = 80;

    /**
     * A decoded key or value.
     *
     * @param dataFormat the type of its schema: AVRO, JSON or PROTOBUF
     */
    public record Json(String dataFormat, int schemaId, Bytes text) {}

    /** Creates a record that is not decoded. */
    public DeliveredRecord(TopicPartition source, long sourceOffset, TimestampType timestampType, StoredRecord record) {
        this(source, sourceOffset, timestampType, record, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public DeliveredRecord withJson(Optional<Json> key, Optional<Json> value) {
        return new DeliveredRecord(source, sourceOffset, timestampType, record, key, value, deliveryCount);
    }

    public DeliveredRecord withDeliveryCount(int count) {
        return new DeliveredRecord(
                source, sourceOffset, timestampType, record, decodedKey, decodedValue, Optional.of(count));
    }

    /**
     * Returns an upper limit for the size of this record in the JSON payload that is sent to the subscriber function.
     */
    public long maxJsonBytes() {
        long bytes = FIELDS_BYTES + 2L * source.topic().value().length();
        bytes += jsonBytes(record.key(), decodedKey) + jsonBytes(record.value(), decodedValue);
        for (RecordHeader header : record.headers()) {
            bytes += FIELDS_BYTES / 10
                    + (long) NAME_CHAR_BYTES * header.name().length()
                    + (long) HEADER_BYTE_BYTES * header.value().map(Bytes::size).orElse(0);
        }
        return bytes;
    }

    /** The stored bytes stay in memory beside the decoded ones, so the larger of the two counts. */
    private static long jsonBytes(Optional<Bytes> stored, Optional<Json> decoded) {
        return Math.max(base64Bytes(stored), base64Bytes(decoded.map(Json::text)))
                + (decoded.isPresent() ? SCHEMA_METADATA_BYTES : 0);
    }

    private static long base64Bytes(Optional<Bytes> payload) {
        return payload.map(bytes -> (bytes.size() + 2L) / 3 * 4).orElse(0L);
    }
}
