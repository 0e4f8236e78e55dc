package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Reads the log of {@code __consumer_offsets}. Thread-safe. */
final class CoordinatorLogReader {
    /** Number of bytes in one read from the log. All partitions are read at the same time. */
    private static final int READ_BYTES = (int) Math.min(8 << 20, HeapShare.SMALL_CACHE.bytes());

    private final PartitionFetcher fetcher;

    CoordinatorLogReader(PartitionFetcher fetcher) {
        this.fetcher = fetcher;
    }

    /**
     * Reads all batches from the offset {@code from} to the current end of the log. Skips offsets below the log start.
     *
     * @return the offset after the last batch
     */
    long read(TopicPartition partition, long from, Consumer<List<StoredBatch>> consumer) {
        long next = from;
        while (true) {
            FetchResult answer = fetcher.fetch(new FetchRequest(
                    partition, next, READ_BYTES, IsolationLevel.READ_UNCOMMITTED, Duration.ZERO, Optional.empty()));
            if (answer instanceof FetchResult.OutOfRange range && range.logStartOffset() > next) {
                next = range.logStartOffset();
            } else if (answer instanceof FetchedBatches fetched) {
                consumer.accept(fetched.batches());
                next = fetched.nextOffset();
                if (next >= fetched.highWatermark()) {
                    return next;
                }
            } else {
                throw failure(answer);
            }
        }
    }

    private static RuntimeException failure(FetchResult answer) {
        return answer instanceof FetchResult.FailedFetch failed
                ? Errors.forCode(failed.details().error().code())
                        .exception(failed.details().message())
                : new IllegalStateException("the log ends before the offset that was read last: " + answer);
    }
}
