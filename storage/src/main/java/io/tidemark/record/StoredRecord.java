package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * A record that was read from the log.
 *
 * @param timestampMs the timestamp from the producer, in epoch milliseconds. On a LogAppendTime topic, it is the time
 *     of the append.
 * @param key empty if the record has no key
 * @param value empty for a tombstone
 */
public record StoredRecord(
        long offset, long timestampMs, Optional<Bytes> key, Optional<Bytes> value, List<RecordHeader> headers) {
    public StoredRecord {
        headers = List.copyOf(headers);
    }

    /** Returns a record without key, value and headers. */
    public static StoredRecord withoutContent(long offset, long timestampMs) {
        return new StoredRecord(offset, timestampMs, Optional.empty(), Optional.empty(), List.of());
    }
}
