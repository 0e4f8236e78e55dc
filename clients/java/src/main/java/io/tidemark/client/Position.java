package io.tidemark.client;

import java.util.Objects;

/**
 * Where a record is stored. Two positions are equal if they name the same place.
 *
 * @param repeated whether an earlier request with your idempotency key had stored the record. That can be a try of this
 *     call whose reply was lost.
 */
public record Position(int partition, long offset, boolean repeated) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Position place && partition == place.partition && offset == place.offset;
    }

    @Override
    public int hashCode() {
        return Objects.hash(partition, offset);
    }
}
