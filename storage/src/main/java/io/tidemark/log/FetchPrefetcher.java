package io.tidemark.log;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.FastPathFailures;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.store.RuntimeEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the batches for an expected fetch in the background, while the consumer handles the previous response.
 * Thread-safe.
 *
 * <p>Prefetching does not change the responses. Each fetch still takes its offsets from the head. Compacted
 * topics are not prefetched, because their batches can change.
 */
public final class FetchPrefetcher {

    /** Maximum number of prefetched responses in memory. At this limit, no more prefetches start. */
    static final int MAX_ANSWERS =
            (int) Math.min(32, HeapShare.PREFETCHED_BATCHES.bytes() / FetchPrefetcher.MAX_ANSWER_BYTES);

    /** Maximum size of a prefetched response. It is Kafka's default for {@code max.partition.fetch.bytes}. */
    public static final int MAX_ANSWER_BYTES = 1 << 20;

    /** A prefetched response expires after this time. */
    static final Duration MAX_AGE = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(FetchPrefetcher.class);

    private final PartitionFetcher fetch;
    private final TopicAndPartitionFinder partitions;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;
    private final boolean hasLocalStores;
    private final Map<FetchRequest, Prefetch> prefetches = new HashMap<>();

    /**
     * A read in the background.
     *
     * @param claimed true once the read has started or was cancelled; ensures that only one of the two happens
     * @param result the prefetched batches; empty if they cannot be used
     */
    private record Prefetch(Instant expiry, AtomicBoolean claimed, CompletableFuture<Optional<Prefetched>> result) {}

    private record Prefetched(ResolvedPartition partition, FetchedBatches answer) {}

    public FetchPrefetcher(
            PartitionFetcher fetch,
            TopicAndPartitionFinder partitions,
            PartitionHeadStore heads,
            RuntimeEnvironment environment,
            boolean hasLocalStores) {
        this.hasLocalStores = hasLocalStores;
        this.fetch = fetch;
        this.partitions = partitions;
        this.heads = heads;
        this.environment = environment;
    }

    /** Returns whether the stores are on this machine. If so, a fetch needs no network call. */
    public boolean hasLocalStores() {
        return hasLocalStores;
    }

    /** Starts to read the batches for the partitions of one fetch on the executor. */
    public void start(List<FetchRequest> requests, Executor executor) {
        FetchScope scope = fetch.newScope();
        requests.forEach(request -> start(request, scope, executor));
    }

    private void start(FetchRequest request, FetchScope scope, Executor executor) {
        Prefetch prefetch = new Prefetch(
                environment.clock().instant().plus(MAX_AGE), new AtomicBoolean(), new CompletableFuture<>());
        if (request.maxSizeBytes() > MAX_ANSWER_BYTES) {
            return;
        }
        boolean isAdded = add(request, prefetch);
        if (!isAdded) {
            return;
        }
        try {
            executor.execute(() -> run(request, prefetch, scope));
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            // The server is stopping, or cannot start a thread. Skip the prefetch: the fetch also works without it.
            remove(request, prefetch);
        }
    }

    private void run(FetchRequest request, Prefetch prefetch, FetchScope scope) {
        try {
            if (!prefetch.claimed().getAndSet(true)) {
                prefetch.result().complete(find(request).flatMap(partition -> read(request, partition, scope)));
            }
        } catch (RuntimeException e) {
            LOG.atLevel(FastPathFailures.levelOf(e))
                    .setCause(e)
                    .log("prefetch failed, partition={}", request.partition());
        } finally {
            if (prefetch.result().getNow(Optional.empty()).isEmpty()) {
                prefetch.result().complete(Optional.empty());
                remove(request, prefetch);
            }
        }
    }

    private Optional<Prefetched> read(FetchRequest request, ResolvedPartition partition, FetchScope scope) {
        IntFunction<ByteBuffer> buffers = new FetchBuffers(ByteBuffer::allocate).forFittingBatches(request);
        boolean mayBeErased = heads.cached(partition.id())
                .filter(seen -> request.offset() < seen.head().offsets().erased())
                .isPresent();
        if (partition.topic().config().isCompacted()
                || mayBeErased
                || !(fetch.fetch(request, partition, scope, buffers) instanceof FetchedBatches answer)) {
            return Optional.empty();
        }
        // Discard a response that reaches the end of the log, because the next append would make it stale. Also discard
        // a large response, to limit the memory.
        if (reachesEnd(request, answer) || answer.batches().isEmpty() || answer.sizeBytes() > MAX_ANSWER_BYTES) {
            return Optional.empty();
        }
        return Optional.of(new Prefetched(partition, answer));
    }

    /**
     * Answers a request like {@link PartitionFetcher}. Uses the prefetched batches if they are still valid.
     */
    FetchResult fetch(FetchRequest request, FetchScope scope, IntFunction<ByteBuffer> buffers) {
        return PartitionErrorConverter.guard(
                request.partition(),
                () -> take(request)
                        .flatMap(prefetch -> answer(request, scope.recent(), prefetch))
                        .orElseGet(() -> fetch.fetch(request, scope, buffers)),
                FetchResult.FailedFetch::new);
    }

    /**
     * Returns the prefetched response, updated with the partition's current offsets, such as the high watermark.
     * Returns empty if the response cannot be used; the caller must then do a normal fetch.
     */
    private Optional<FetchResult> answer(FetchRequest request, RecentHeads recent, Prefetch prefetch) {
        // Cancel a prefetch that has not started. Waiting for it could deadlock if all executor threads wait here.
        if (!prefetch.claimed().getAndSet(true)) {
            return Optional.empty();
        }
        // Read the head before waiting for the prefetch, so that both reads run in parallel.
        Optional<ResolvedPartition> partition = find(request);
        Optional<PartitionHead> head =
                partition.flatMap(found -> recent.find(found.id(), request).or(() -> heads.read(found.id())));
        if (head.isEmpty() || head.get().offsets().low() > request.offset()) {
            return Optional.empty();
        }
        PartitionOffsets offsets = PartitionOffsets.of(head.get());
        environment.sleeper().await(prefetch.result());
        return prefetch.result()
                .join()
                .filter(prefetched -> prefetched.partition().equals(partition.get()))
                .map(prefetched -> prefetched.answer().withOffsets(offsets))
                .filter(answer -> !reachesEnd(request, answer))
                .map(FetchResult.class::cast);
    }

    private static boolean reachesEnd(FetchRequest request, FetchedBatches answer) {
        return answer.nextOffset() >= answer.offsets().end(request.isolation());
    }

    private Optional<ResolvedPartition> find(FetchRequest request) {
        ResultOrError<ResolvedPartition> found = LeaderEpochValidator.check(request.currentLeaderEpoch())
                .then(_ -> partitions.find(request.partition()));
        return found.toOptional();
    }

    private synchronized boolean add(FetchRequest request, Prefetch prefetch) {
        return prefetches.size() < MAX_ANSWERS && prefetches.putIfAbsent(request, prefetch) == null;
    }

    private synchronized Optional<Prefetch> take(FetchRequest request) {
        if (prefetches.isEmpty()) {
            return Optional.empty();
        }
        return Optional.ofNullable(prefetches.remove(request));
    }

    private synchronized void remove(FetchRequest request, Prefetch prefetch) {
        prefetches.remove(request, prefetch);
    }

    /** Frees the memory of expired responses. Call this regularly. */
    public synchronized void removeExpired() {
        Instant now = environment.clock().instant();
        prefetches.values().removeIf(prefetch -> !now.isBefore(prefetch.expiry()));
    }
}
