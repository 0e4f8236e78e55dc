package io.tidemark.log;

import io.tidemark.partition.PartitionReader;

/** What all partitions of one fetch share. */
record FetchScope(PartitionReader reader, RecentHeads recent, SmallObjectBudget smallObjects) {
    FetchScope(PartitionReader reader, RecentHeads recent) {
        this(reader, recent, new SmallObjectBudget());
    }
}
