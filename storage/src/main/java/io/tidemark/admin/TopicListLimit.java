package io.tidemark.admin;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.partition.TopicCache;
import io.tidemark.topic.Topic;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Refuses new topics when the list of all topics would be too large for the heap. Maintenance and the group coordinator
 * read that list, also at each start. Thread-safe.
 *
 * <p>Counting reads all topics. So a process counts only after it has written many, and the limit is not exact.
 */
final class TopicListLimit {
    /** While the list is full, it is counted again after this time. Another process may have deleted topics. */
    private static final Duration PAUSE = Duration.ofSeconds(10);

    private final UncachedTopicReader store;
    private final Clock clock;
    private final long limitBytes;
    private long writtenBytes;
    private Optional<Instant> fullAt = Optional.empty();

    TopicListLimit(UncachedTopicReader store, Clock clock, long limitBytes) {
        this.store = store;
        this.clock = clock;
        this.limitBytes = limitBytes;
    }

    /** Runs a write that makes the list longer, or returns POLICY_VIOLATION. */
    ResultOrError<Topic> ifWithinLimit(Supplier<ResultOrError<Topic>> write) {
        if (isFull()) {
            return ResultOrError.failure(
                    KafkaError.POLICY_VIOLATION,
                    "There is not enough memory for more topics."
                            + " Delete unused topics, or give the process a larger heap.");
        }
        return write.get().map(this::count);
    }

    private synchronized Topic count(Topic written) {
        writtenBytes += TopicCache.heapBytesOf(written);
        return written;
    }

    private synchronized boolean isFull() {
        Instant now = clock.instant();
        if (fullAt.map(time -> now.isAfter(time.plus(PAUSE))).orElse(writtenBytes >= limitBytes / 32)) {
            fullAt = storedBytes() >= limitBytes ? Optional.of(now) : Optional.empty();
            writtenBytes = 0;
        }
        return fullAt.isPresent();
    }

    private long storedBytes() {
        long bytes = 0;
        Optional<String> next = Optional.empty();
        do {
            TopicListPage page = store.page(next);
            bytes += page.topics().stream().mapToLong(TopicCache::heapBytesOf).sum();
            next = page.next();
        } while (next.isPresent());
        return bytes;
    }
}
