package io.tidemark.range;

import io.tidemark.common.RequestDeadline;
import io.tidemark.record.StoredRecord;
import java.util.function.ToLongFunction;

/**
 * When a page of a time range ends. It also ends after 10 seconds, and after a bounded amount of reading.
 *
 * @param sizeOf returns how many of {@code maxBytes} a record needs, such as the size of its JSON. It must count at
 *     least key, value and headers.
 * @param pageBytes ends the page earlier than {@code maxBytes}, after at least one record. It makes no record too large.
 */
public record PageLimits(
        int maxRecords, int maxBytes, ToLongFunction<StoredRecord> sizeOf, RequestDeadline deadline, int pageBytes) {
    public PageLimits {
        if (maxRecords < 1 || maxBytes < 1 || pageBytes < 1) {
            throw new IllegalArgumentException("a page must have room for a record");
        }
        pageBytes = Math.min(pageBytes, maxBytes);
    }

    /** Creates limits for a page that takes all of {@code maxBytes}. */
    public PageLimits(int maxRecords, int maxBytes, ToLongFunction<StoredRecord> sizeOf, RequestDeadline deadline) {
        this(maxRecords, maxBytes, sizeOf, deadline, maxBytes);
    }

    public PageLimits withPageBytes(int bytes) {
        return new PageLimits(maxRecords, maxBytes, sizeOf, deadline, bytes);
    }
}
