package io.tidemark.log;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.LruCache;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** Reads what the lag of readers is computed from. A partition usually costs one read of its head. Thread-safe. */
public final class ReadableRangeReader {
    private static final int ENTRY_BYTES = 250;

    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final Executor executor;

    /** The end of the records stays the same as long as the offsets do. So an idle partition is searched once. */
    private final LruCache<PartitionId, ReadableRange> searched =
            new LruCache<>(HeapShare.SMALL_CACHE.bytes(), _ -> ENTRY_BYTES);

    public ReadableRangeReader(TopicAndPartitionFinder partitions, PartitionReader reader, Executor executor) {
        this.partitions = partitions;
        this.reader = reader;
        this.executor = executor;
    }

    /** @param slowest the offset of the slowest reader in each partition. The result is exact from this offset on. */
    public Map<TopicPartition, ResultOrError<ReadableRange>> read(Map<TopicPartition, Long> slowest) {
        Map<TopicPartition, ResultOrError<ReadableRange>> ranges = new HashMap<>();
        // In the order of the topics, each topic is read once even if the cache of topics is too small for all.
        List<Map.Entry<TopicPartition, Long>> asked = slowest.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getKey().topic().value()))
                .toList();
        List<ResultOrError<ReadableRange>> read = ParallelTaskRunner.map(
                executor, LookupRound.MAX_AT_ONCE, asked, each -> read(each.getKey(), each.getValue()));
        for (int i = 0; i < asked.size(); i++) {
            ranges.put(asked.get(i).getKey(), read.get(i));
        }
        return ranges;
    }

    private ResultOrError<ReadableRange> read(TopicPartition partition, long slowest) {
        return PartitionErrorConverter.guard(
                partition, () -> partitions.find(partition).then(found -> read(partition, found, slowest)));
    }

    private ResultOrError<ReadableRange> read(TopicPartition partition, ResolvedPartition found, long slowest) {
        return reader.read(found.id(), snapshot -> range(partition, found.id(), snapshot, slowest))
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(partitions.missingHead(found.topic())));
    }

    private ReadableRange range(TopicPartition partition, PartitionId id, PartitionSnapshot snapshot, long slowest) {
        PartitionOffsets offsets = PartitionOffsets.of(snapshot.head());
        long high = offsets.highWatermark();
        // The records of an open transaction count, because it may commit.
        if (slowest >= high || offsets.lastStableOffset() < high) {
            return new ReadableRange(offsets, high);
        }
        ReadableRange range = searched.get(id)
                .filter(known -> known.offsets().equals(offsets))
                .orElseGet(() -> new ReadableRange(offsets, EndOfRecordsFinder.find(partition, snapshot, high)));
        searched.put(id, range);
        return range;
    }
}
