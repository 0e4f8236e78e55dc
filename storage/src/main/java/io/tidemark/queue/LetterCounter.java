package io.tidemark.queue;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.group.GroupId;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.Optional;

/**
 * Counts the letters of one queue. Only their headers tell them from those of other queues and of deleted topics. So it reads
 * the oldest letters, and the rest too if the dead-letter topic is shared. Not thread-safe.
 */
final class LetterCounter {
    private static final int FETCH_BYTES = 1 << 20;
    private static final int MAX_FETCHES = 32;

    private final Topic source;
    private final GroupId group;
    private boolean isShared;
    private long count;

    /** @param isShared whether the group has another queue that writes letters */
    LetterCounter(Topic source, GroupId group, boolean isShared) {
        this.source = source;
        this.group = group;
        this.isShared = isShared;
    }

    /** Returns empty if the letters cannot be read, or if a shared topic has too many. */
    Optional<Long> count(PartitionFetcher fetcher, Topic letters) {
        TopicPartition first = new TopicPartition(letters.name(), 0);
        FetchRequest request = new FetchRequest(
                first, 0, FETCH_BYTES, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty());
        for (int fetches = 0; fetches < MAX_FETCHES && !CpuBudget.isUsedUp(); fetches++) {
            FetchResult result = fetcher.fetch(request, new ResolvedPartition(letters, letters.partition(0)));
            if (result instanceof FetchResult.OutOfRange deleted) {
                request = request.withOffset(deleted.logStartOffset());
            } else if (result instanceof FetchedBatches fetched) {
                long from = request.offset();
                for (StoredBatch batch : fetched.visibleBatches(request.isolation())) {
                    batch.visit(
                            HeapShare.LARGEST_PIECE_BYTES,
                            (record, isTooLarge) -> record.offset() < from || take(record));
                }
                if (!isShared || fetched.nextOffset() >= fetched.highWatermark()) {
                    return Optional.of(count + fetched.highWatermark() - fetched.nextOffset());
                }
                request = request.withOffset(fetched.nextOffset());
            } else {
                break;
            }
        }
        return Optional.empty();
    }

    private boolean take(StoredRecord record) {
        if (DeadLetter.of(source, group, record).isPresent()) {
            count++;
        } else {
            isShared |= record.headers().stream()
                    .anyMatch(header -> header.name().startsWith(DeadLetterWriter.HEADER_PREFIX));
        }
        return true;
    }
}
