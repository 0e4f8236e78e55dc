package io.tidemark.range;

import java.util.Optional;

/** A partition that is left to read or to count. It has a cursor if it is begun. */
record PartitionTurn(int partition, Optional<PartitionCursor> cursor) {
    static PartitionTurn of(PartitionCursor cursor) {
        return new PartitionTurn(cursor.partition(), Optional.of(cursor));
    }
}
