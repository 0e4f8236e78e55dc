package io.tidemark.produce;

/**
 * The result of appending one record.
 *
 * @param timestampMs the timestamp of the record in epoch milliseconds. On a LogAppendTime topic, this is the time of
 *     the append. For a duplicate, this is the timestamp of the stored record.
 * @param repeated whether an earlier request with the same idempotency key or sequence number has stored a record at
 *     this offset. This request has then stored nothing there.
 * @param differs whether that record has another key, value or headers. False if retention or compaction has removed it.
 */
public record RecordAppendResult(int partition, long offset, long timestampMs, boolean repeated, boolean differs) {}
