package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * A record that a client wants to append.
 *
 * @param timestampMs epoch milliseconds, or -1 for no timestamp
 * @param key empty if the record has no key
 * @param value empty for a tombstone
 */
public record NewRecord(long timestampMs, Optional<Bytes> key, Optional<Bytes> value, List<RecordHeader> headers) {
    public NewRecord {
        headers = List.copyOf(headers);
        if (timestampMs < -1) {
            throw new IllegalArgumentException("timestamp " + timestampMs + " is below -1");
        }
    }

    /**
     * Returns the partition that Kafka's default partitioner chooses for the key: a number from 0 to
     * {@code partitionCount - 1}. Empty if the record has no key.
     */
    public Optional<Integer> partitionByKey(int partitionCount) {
        return key.map(bytes -> Utils.toPositive(Utils.murmur2(bytes.toByteArray())) % partitionCount);
    }

    /** Returns the total size of the record's key, value and headers, in bytes. */
    public long payloadBytes() {
        long size = sizeOf(key) + sizeOf(value);
        for (RecordHeader header : headers) {
            size += Bytes.utf8(header.name()).size() + sizeOf(header.value());
        }
        return size;
    }

    private static long sizeOf(Optional<Bytes> payload) {
        return payload.orElse(Bytes.EMPTY).size();
    }
}
