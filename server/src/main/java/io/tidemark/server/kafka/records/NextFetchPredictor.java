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
 * Predicts the next fetch of a consumer that is behind, so that the server can answer it faster. Thread-safe.
 *
 * <p>A fetch is <i>expensive</i> if the data is on AWS, or if it reads many batches. The server reads those batches
 * ahead of time, in the background.
 *
 * <p>All other fetches are <i>cheap</i>. For them, the server reads nothing ahead of time. It reads straight into the
 * response buffer when the fetch arrives, which saves a copy.
 */
final class NextFetchPredictor {
    /** Maximum number of batches in a cheap read. The next read is assumed to have as many as the last one. */
    private static final int MAX_BATCHES_OF_CHEAP_READ = 128;

    private final FetchPrefetcher prefetcher;
    private final Executor workers;

    /** The cheap read that was predicted last. A prediction for one consumer replaces the prediction for any other. */
    private volatile Optional<FetchRequest> nextCheapRead = Optional.empty();

    NextFetchPredictor(FetchPrefetcher prefetcher, Executor workers) {
        this.prefetcher = prefetcher;
        this.workers = workers;
    }

    /**
     * Returns whether this is the cheap read that was predicted last. If so, the caller may run it on the network
     * thread, which saves the switch to a worker thread.
     */
    boolean isNextCheapRead(FetchRequest read) {
        return nextCheapRead.equals(Optional.of(read));
    }

    /**
     * Predicts a consumer's next fetch from the fetch that is being answered.
     *
     * @param reads what the current fetch asked for, one entry per partition
     * @param answers one result for each entry of {@code reads}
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
        // Do not prefetch if the size limits of the partitions add up to more than the limit of the response. Then we
        // cannot predict how much the next fetch reads from each partition.
        if (totalLimit > maxBytes) {
            return () -> {};
        }
        return () -> expensive.forEach(read -> prefetcher.start(read, workers));
    }

    /** Returns whether the consumer advanced, and still has more offsets to read than this response covered. */
    private static boolean isBehind(FetchRequest read, FetchedBatches fetched) {
        long answered = fetched.nextOffset() - read.offset();
        long remaining = fetched.offsets().end(read.isolation()) - fetched.nextOffset();
        return answered > 0 && remaining > answered;
    }

    private static boolean isSmall(FetchRequest read, FetchedBatches fetched) {
        return fetched.sizeBytes() <= read.maxSizeBytes() && read.maxSizeBytes() <= FetchPrefetcher.MAX_ANSWER_BYTES;
    }
}
