package io.tidemark.range;

import io.tidemark.record.RequestDeadline;
import io.tidemark.record.StoredRecord;
import java.util.function.ToLongFunction;

/**
 * When a page of a time range ends. It also ends after 10 seconds, and after a bounded amount of reading.
 *
 * @param sizeOf returns how many of {@code maxBytes} a record needs, such as the size of its JSON. It must count at
 *     least key, value and headers.
 */
public record PageLimits(int maxRecords, int maxBytes, ToLongFunction<StoredRecord> sizeOf, RequestDeadline deadline) {
    public PageLimits {
        if (maxRecords < 1 || maxBytes < 1) {
            throw new IllegalArgumentException("a page must have room for a record");
        }
    }
}
