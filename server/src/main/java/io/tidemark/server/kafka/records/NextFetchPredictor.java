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
 * <p>The predicted fetch is <i>expensive</i> if it needs network calls to AWS, or if it reads many batches. The server
 * then prefetches: it reads the batches in the background, before the fetch arrives.
 *
 * <p>Otherwise the predicted fetch is <i>cheap</i>, and the server prefetches nothing. When the fetch arrives, the
 * server reads straight into the response buffer, which saves a copy.
 */
final class NextFetchPredictor {
    /** Maximum number of batches in a cheap read. The next read is assumed to have as many as the last one. */
    private static final int MAX_BATCHES_OF_CHEAP_READ = 128;

    private final FetchPrefetcher prefetcher;
    private final Executor workers;

    /**
     * The cheap read that was predicted last, for any consumer. Earlier predictions are forgotten, so those reads run
     * on a worker thread as usual.
     */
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
     * @return an action that starts to read the batches of the next fetch, if that fetch is expensive. Run the action
     *     after the response is sent.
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
        return () -> prefetcher.start(expensive, workers);
    }

    /** Returns whether the consumer is behind: this response covers some offsets, but even more remain to be read. */
    private static boolean isBehind(FetchRequest read, FetchedBatches fetched) {
        long answered = fetched.nextOffset() - read.offset();
        long remaining = fetched.offsets().end(read.isolation()) - fetched.nextOffset();
        return answered > 0 && remaining > answered;
    }

    private static boolean isSmall(FetchRequest read, FetchedBatches fetched) {
        return fetched.sizeBytes() <= read.maxSizeBytes() && read.maxSizeBytes() <= FetchPrefetcher.MAX_ANSWER_BYTES;
    }
}
