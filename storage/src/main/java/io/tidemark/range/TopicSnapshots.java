package io.tidemark.range;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.topic.Topic;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Reads the partitions of a topic for one call. Thread-safe. */
record TopicSnapshots(Topic topic, PartitionReader reader, EarlyDownloads downloads, Executor executor) {
    static final int PARTITIONS_AT_ONCE = 32;

    /** Thrown if a partition has no head, usually because the topic was deleted during the call. */
    static final class MissingHeadException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Calls the query with a new snapshot, and again if maintenance moves the data meanwhile. */
    <T> T read(int partition, Function<PartitionSnapshot, T> query) {
        return reader.read(topic.partition(partition), query).orElseThrow(MissingHeadException::new);
    }

    /** Works like {@link #read(int, Function)}, but first tries a snapshot of this call. */
    <T> T read(PartitionSnapshot known, Function<PartitionSnapshot, T> query) {
        return PartitionReader.tryOnce(() -> query.apply(known))
                .orElseGet(() -> read(known.partition().partition(), query));
    }

    /** Returns what a page has read; empty if it has used the key index. */
    OptionalLong readBytes(RangeQuery query, ReadBudget budget) {
        return newSearch(query, budget).usesIndex() ? OptionalLong.empty() : OptionalLong.of(budget.spentBytes());
    }

    /** Returns the search for one partition. */
    KeySearch newSearch(RangeQuery query, ReadBudget budget) {
        Set<Long> keyHashes = Set.of();
        if (query.filter().isPresent() && topic.config().hasKeyIndex()) {
            keyHashes = query.filter().get().keyHashes();
        }
        return new KeySearch(
                keyHashes, query.selection().times(), reader.isLocal() ? ParallelTaskRunner.CALLER : executor, budget);
    }

    <T, R> List<R> inParallel(List<T> parts, Function<T, R> call) {
        return ParallelTaskRunner.map(executor, PARTITIONS_AT_ONCE, parts, call);
    }
}
