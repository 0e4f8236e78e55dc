package io.tidemark.queue;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.queue.group.GroupId;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.Optional;

/**
 * Counts the dead letters of one queue. Not thread-safe.
 *
 * <p>A dead-letter topic can also contain dead letters from other queues or from deleted topics, and only the headers
 * tell them apart. So this class always reads the oldest records. It reads the rest only if the topic is shared with
 * another queue, and otherwise counts their offsets.
 */
final class DeadLetterCounter {
    private static final int FETCH_BYTES = 1 << 20;
    private static final int MAX_FETCHES = 32;

    private final Topic source;
    private final GroupId group;
    private boolean isShared;
    private long count;

    /** @param isShared whether the group has another queue that writes dead letters */
    DeadLetterCounter(Topic source, GroupId group, boolean isShared) {
        this.source = source;
        this.group = group;
        this.isShared = isShared;
    }

    /**
     * Returns the count, or empty if the dead letters cannot be read, or if a shared topic has too many to read them
     * all.
     */
    Optional<Long> count(PartitionFetcher fetcher, Topic deadLetters, PartitionHead.Offsets log) {
        TopicPartition first = new TopicPartition(deadLetters.name(), 0);
        long next = log.low();
        for (int fetches = 0; next < log.high() && (fetches == 0 || isShared); fetches++) {
            FetchRequest request = new FetchRequest(
                    first, next, FETCH_BYTES, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty());
            if (fetches == MAX_FETCHES
                    || CpuBudget.isUsedUp()
                    || !(fetcher.fetch(request) instanceof FetchedBatches fetched)) {
                return Optional.empty();
            }
            for (StoredBatch batch : fetched.visibleBatches(request.isolation())) {
                batch.visit(HeapShare.LARGEST_PIECE_BYTES, (record, _) -> {
                    if (record.offset() >= request.offset()) {
                        take(record);
                    }
                    return true;
                });
            }
            next = fetched.nextOffset();
        }
        return Optional.of(count + log.dropped().keptBetween(Math.min(next, log.high()), log.high()));
    }

    private void take(StoredRecord record) {
        if (DeadLetter.of(source, group, record).isPresent()) {
            count++;
        } else {
            isShared |= record.headers().stream()
                    .anyMatch(header -> header.name().startsWith(DeadLetterNames.QUEUE_HEADER_PREFIX));
        }
    }
}
