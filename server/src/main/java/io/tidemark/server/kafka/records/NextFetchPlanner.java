package io.tidemark.server.kafka.records;

import io.tidemark.log.FetchPrefetcher;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Prepares for the next fetch of a consumer that is behind. Thread-safe.
 *
 * <p>An expensive read starts at once in the background. A cheap read is only remembered, and runs when the fetch
 * arrives: it can then read straight into the buffer of the response.
 */
final class NextFetchPlanner {
    /** A read from local stores is cheap if the consumer's last read has returned at most this many batches. */
    private static final int MAX_BATCHES_OF_CHEAP_READ = 128;

    private final FetchPrefetcher prefetcher;
    private final Executor workers;

    /** The next read of the consumer that was answered last. Worker threads serve the other consumers. */
    private volatile Optional<FetchRequest> nextCheapRead = Optional.empty();

    NextFetchPlanner(FetchPrefetcher prefetcher, Executor workers) {
        this.prefetcher = prefetcher;
        this.workers = workers;
    }

    /** Returns whether this is the cheap read that was predicted last. */
    boolean isNextCheapRead(FetchRequest read) {
        return nextCheapRead.equals(Optional.of(read));
    }

    /**
     * Predicts the reads that follow a fetch.
     *
     * @param answers one result for each read
     * @param maxBytes the size limit of the whole response
     * @return an action that starts the prefetches
     */
    Runnable plan(List<FetchRequest> reads, List<FetchResult> answers, int maxBytes) {
        List<FetchRequest> expensive = new ArrayList<>();
        long totalLimit = 0;
        for (int i = 0; i < reads.size(); i++) {
            FetchRequest read = reads.get(i);
            totalLimit += read.maxSizeBytes();
            if (answers.get(i) instanceof FetchedBatches fetched && isBehind(read, fetched) && isSmall(read, fetched)) {
                FetchRequest next = read.withOffset(fetched.nextOffset());
                if (prefetcher.hasLocalStores() && fetched.batches().size() <= MAX_BATCHES_OF_CHEAP_READ) {
                    nextCheapRead = Optional.of(next);
                } else {
                    expensive.add(next);
                }
            }
        }
        // If the partitions together can exceed the limit, it is unknown how much the next fetch reads from each.
        if (totalLimit > maxBytes) {
            return () -> {};
        }
        return () -> expensive.forEach(read -> prefetcher.start(read, workers));
    }

    /** Returns whether the consumer lags by more than one response. */
    private static boolean isBehind(FetchRequest read, FetchedBatches fetched) {
        long answered = fetched.nextOffset() - read.offset();
        long remaining = fetched.offsets().end(read.isolation()) - fetched.nextOffset();
        return answered > 0 && remaining > answered;
    }

    private static boolean isSmall(FetchRequest read, FetchedBatches fetched) {
        return fetched.sizeBytes() <= read.maxSizeBytes() && read.maxSizeBytes() <= FetchPrefetcher.MAX_ANSWER_BYTES;
    }
}
