package io.tidemark.log;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.PartitionReader;
import io.tidemark.store.RuntimeEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Reads several partitions with one size limit for all of them, like Kafka's Fetch. Does not wait for new records.
 * Thread-safe.
 */
public final class MultiPartitionFetcher {
    /** A fetch reads no more partitions when it has loaded this much beside twice its limit. */
    private static final int MAX_DROPPED_BYTES = 8 << 20;

    private final FetchPrefetcher prefetcher;
    private final PartitionOffsetsAndSizeReader descriptions;
    private final RecentHeads recentHeads;
    private final PartitionReader reader;
    private final RuntimeEnvironment environment;

    public MultiPartitionFetcher(
            FetchPrefetcher prefetcher,
            PartitionOffsetsAndSizeReader descriptions,
            RecentHeads recentHeads,
            PartitionReader reader,
            RuntimeEnvironment environment) {
        this.prefetcher = prefetcher;
        this.descriptions = descriptions;
        this.recentHeads = recentHeads;
        this.reader = reader;
        this.environment = environment;
    }

    /**
     * Returns one result for each request, in the order of the requests. Ignores their {@code maxWait}.
     *
     * @param maxSizeBytes maximum size of all batches together. As in Kafka, the first batch is returned even if it is
     *     too large. If no space is left for a partition, its result has watermarks but no batches.
     * @param buffers allocates a buffer of the given size, on any thread. The returned batches are valid until the
     *     caller reuses these buffers. If it returns an empty buffer, that partition gets a result without batches.
     */
    public List<FetchResult> fetch(List<FetchRequest> requests, int maxSizeBytes, IntFunction<ByteBuffer> buffers) {
        return fetch(requests, maxSizeBytes, RecentHeads.NONE, buffers);
    }

    /**
     * Works like {@link #fetch(List, int, IntFunction)}, but uses the heads that this process has seen in the last half
     * second. So the offsets in a result can be that old. Use it for a reader that then waits with a {@link
     * NewRecordsWatcher}.
     */
    public List<FetchResult> fetchRecent(
            List<FetchRequest> requests, int maxSizeBytes, IntFunction<ByteBuffer> buffers) {
        return fetch(requests, maxSizeBytes, recentHeads, buffers);
    }

    private List<FetchResult> fetch(
            List<FetchRequest> requests, int maxSizeBytes, RecentHeads recent, IntFunction<ByteBuffer> buffers) {
        return reader.sharingDownloads(
                requests.size(),
                environment.sleeper(),
                shared -> fetch(requests, maxSizeBytes, new FetchScope(shared, recent), buffers));
    }

    private List<FetchResult> fetch(
            List<FetchRequest> requests, int maxSizeBytes, FetchScope scope, IntFunction<ByteBuffer> buffers) {
        List<FetchResult> answers = new ArrayList<>(requests.size());
        long left = Math.min(maxSizeBytes, PartitionFetcher.MAX_SIZE_BYTES);
        long maxLoadedBytes = 2 * Math.max(0, left) + MAX_DROPPED_BYTES;
        FetchBuffers counted = new FetchBuffers(buffers);
        boolean isFirst = true;
        while (answers.size() < requests.size()) {
            List<FetchRequest> rest = requests.subList(answers.size(), requests.size());
            if (!isFirst && (left <= 0 || counted.allocatedBytes() > maxLoadedBytes)) {
                answers.addAll(offsetsOnly(rest));
                return answers;
            }
            int limit = (int) Math.max(left, 0);
            List<FetchRequest> group = rest.subList(0, countFitting(rest, left)).stream()
                    .map(request -> limited(request, limit))
                    .toList();
            boolean isAloneFirst = isFirst && group.size() == 1;
            List<FetchResult> read = ParallelTaskRunner.map(
                    environment.executor(),
                    group,
                    request -> prefetcher.fetch(
                            request, scope, isAloneFirst ? counted::allocate : counted.forFittingBatches(request)));
            for (int i = 0; i < group.size(); i++) {
                FetchRequest request = group.get(i);
                FetchResult answer = read.get(i);
                if (!isFirst) {
                    answer = withoutLargeBatch(request, answer, Math.min(left, request.maxSizeBytes()));
                } else if (counted.wasRefused(request)) {
                    answer = prefetcher.fetch(request, scope, counted::allocate);
                }
                answers.add(answer);
                left -= sizeBytes(answer);
                isFirst &= sizeBytes(answer) == 0;
            }
        }
        return answers;
    }

    /**
     * Returns how many partitions to fetch in parallel, counted from the start of the list. The sum of their size
     * limits must fit into the space that remains in the response. Always returns at least 1.
     */
    private static int countFitting(List<FetchRequest> requests, long remainingBytes) {
        int count = 1;
        long size = requests.get(0).maxSizeBytes();
        while (count < requests.size() && count < LookupRound.MAX_AT_ONCE) {
            size += requests.get(count).maxSizeBytes();
            if (size > remainingBytes) {
                return count;
            }
            count++;
        }
        return count;
    }

    private static FetchRequest limited(FetchRequest request, int maxSizeBytes) {
        return new FetchRequest(
                request.partition(),
                request.offset(),
                Math.min(request.maxSizeBytes(), maxSizeBytes),
                request.isolation(),
                Duration.ZERO,
                request.currentLeaderEpoch(),
                request.wantedRecords());
    }

    private List<FetchResult> offsetsOnly(List<FetchRequest> requests) {
        List<ResultOrError<PartitionOffsetsAndSize>> described = descriptions.status(
                requests.stream().map(FetchRequest::partition).toList());
        List<FetchResult> answers = new ArrayList<>(requests.size());
        for (int i = 0; i < requests.size(); i++) {
            FetchResult answer = switch (described.get(i)) {
                case ResultOrError.Success(var found) ->
                    FetchedBatches.none(found.offsets(), requests.get(i).offset());
                case ResultOrError.Failure(var details) -> new FetchResult.FailedFetch(details);
            };
            answers.add(answer);
        }
        return answers;
    }

    /**
     * Removes all batches from a result that is too large. {@link PartitionFetcher} can exceed the size limit, because
     * it always returns the first batch.
     */
    private static FetchResult withoutLargeBatch(FetchRequest request, FetchResult answer, long allowed) {
        if (answer instanceof FetchedBatches fetched && sizeBytes(answer) > allowed) {
            return fetched.withoutBatches(request.offset());
        }
        return answer;
    }

    private static long sizeBytes(FetchResult answer) {
        return answer instanceof FetchedBatches fetched ? fetched.sizeBytes() : 0;
    }
}
