package io.tidemark.produce;

/**
 * The result of appending one record.
 *
 * @param timestampMs the timestamp of the record in epoch milliseconds. On a LogAppendTime topic, this is the time of
 *     the append. For a duplicate, this is the timestamp of the stored record.
 */
public record RecordAppendResult(int partition, long offset, long timestampMs) {}
