package io.tidemark.log;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds partitions that occur more than once in a request, and builds the error for these duplicates. */
final class DuplicatePartitionInRequestCheck {
    private DuplicatePartitionInRequestCheck() {}

    static <P> Set<P> of(List<P> partitions) {
        Set<P> seen = new HashSet<>();
        Set<P> duplicates = new HashSet<>();
        for (P partition : partitions) {
            if (!seen.add(partition)) {
                duplicates.add(partition);
            }
        }
        return duplicates;
    }

    static <T> ResultOrError<T> refuse(Object partition) {
        return ResultOrError.failure(
                KafkaError.INVALID_REQUEST, "Partition " + partition + " appears more than once in this request.");
    }
}
