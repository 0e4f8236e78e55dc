package io.tidemark.queue;

import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Reads the log for share consumers. It uses the heads that the server has seen, where a Fetch would. Thread-safe. */
record BatchReader(PartitionFetcher fetcher, PartitionHeadStore heads, NewRecordsWatcher watcher) {

    /** Reads in one request the heads that {@link #offsets} would read one by one. */
    void prepare(List<QueuePartition> partitions) {
        heads.readAll(partitions.stream()
                .filter(each -> watcher.recentOffsets(each.topicPartition()).isEmpty())
                .map(QueuePartition::id)
                .toList());
    }

    /** Returns offsets that may be some seconds old. Throws {@link StaleQueueException} if there is no head. */
    PartitionOffsets offsets(QueuePartition partition) {
        return watcher.recentOffsets(partition.topicPartition())
                .orElseGet(() -> SharedPartition.offsetsOf(required(partition, heads.read(partition.id()))));
    }

    /** Returns a head of any age. It is at least as new as that of each earlier {@link #read}. */
    PartitionHead head(QueuePartition partition) {
        return required(partition, heads.cachedOrRead(partition.id()).map(PartitionHeadStore.CachedHead::head));
    }

    private static PartitionHead required(QueuePartition partition, Optional<PartitionHead> head) {
        return head.orElseThrow(() -> new StaleQueueException("partition " + partition.number() + " has no head"));
    }

    /** Reads at least one batch, and may stop before the end of the range. */
    ReadWindow read(OpenQueue queue, int number, OffsetRange wanted, int maxBytes, IntFunction<ByteBuffer> buffers) {
        FetchRequest request = new FetchRequest(
                queue.topicPartition(number),
                wanted.from(),
                maxBytes,
                queue.isolation(),
                Duration.ZERO,
                Optional.empty(),
                wanted.to() - wanted.from());
        ResolvedPartition found =
                new ResolvedPartition(queue.topic(), queue.topic().partition(number));
        return ReadWindow.of(
                wanted.from(), fetcher.fetch(request, found, watcher::recentHead, buffers), queue.isolation());
    }
}
