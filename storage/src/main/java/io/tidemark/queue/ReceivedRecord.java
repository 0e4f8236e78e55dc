package io.tidemark.queue;

import io.tidemark.range.RangeRecord;

/**
 * A record that a worker holds now.
 *
 * @param deliveryCount 1 for the first delivery
 * @param lock the same for all records that came from one lease
 */
public record ReceivedRecord(RangeRecord found, int deliveryCount, RecordLock lock) {
    public long offset() {
        return found.record().offset();
    }
}
