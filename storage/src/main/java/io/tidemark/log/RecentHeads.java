package io.tidemark.log;

import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.PartitionId;
import java.util.Optional;

/** Chooses the cached head that a fetch uses in place of the current one. */
@FunctionalInterface
public interface RecentHeads {
    /** Makes each fetch read the current head. */
    RecentHeads NONE = (_, _) -> Optional.empty();

    /** Returns empty if the fetch must read the current head. */
    Optional<PartitionHead> find(PartitionId partition, FetchRequest request);
}
