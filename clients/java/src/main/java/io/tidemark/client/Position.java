package io.tidemark.client;

import java.util.Objects;

/**
 * Where a record is stored. Two positions are equal if they refer to the same record.
 *
 * @param repeated whether an earlier request with your idempotency key had stored the record. That can be an earlier
 *     attempt of this call whose response was lost.
 */
public record Position(int partition, long offset, boolean repeated) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Position position && partition == position.partition && offset == position.offset;
    }

    @Override
    public int hashCode() {
        return Objects.hash(partition, offset);
    }
}
