package io.tidemark.server.kafka.records;

import io.tidemark.concurrent.Scheduler;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * A Fetch request that is not answered yet. Reads the requested records. If there are fewer than the client wants,
 * waits for new records and reads again.
 */
final class PendingFetch {
    /**
     * Maximum time for which a fetch waits for records. If the client allows a longer time, it gets an empty response
     * earlier, and sends its request again.
     */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** If there is no free memory for the records, a fetch tries again after this time. */
    private static final Duration MEMORY_PAUSE = Duration.ofMillis(100);

    private final MultiPartitionFetcher fetcher;
    private final NewRecordsWatcher watcher;
    private final FetchMemoryLimiter memory;
    private final NextFetchPredictor predictor;
    private final Scheduler workers;
    private final ServerEnvironment environment;
    private final FetchRequestConverter request;
    private final TrafficMetrics traffic;
    private final KafkaQuotas quotas;
    private final ClientRequestContext source;
    private final List<FetchRequest> reads;
    private final CompletableFuture<KafkaReply> reply = new CompletableFuture<>();
    private final long endNanos;

    /** The objects that all fetches share. */
    record FetchServices(
            MultiPartitionFetcher fetcher,
            NewRecordsWatcher watcher,
            FetchMemoryLimiter memory,
            NextFetchPredictor predictor,
            TrafficMetrics traffic,
            KafkaQuotas quotas,
            Scheduler workers,
            ServerEnvironment environment) {}

    PendingFetch(FetchServices services, FetchRequestConverter request, ClientRequestContext source) {
        this.fetcher = services.fetcher();
        this.watcher = services.watcher();
        this.memory = services.memory();
        this.predictor = services.predictor();
        this.workers = services.workers();
        this.environment = services.environment();
        this.request = request;
        this.traffic = services.traffic();
        this.quotas = services.quotas();
        this.source = source;
        this.reads = request.reads();
        Duration wait = request.maxWait().compareTo(MAX_WAIT) < 0 ? request.maxWait() : MAX_WAIT;
        this.endNanos = environment.nanoTime() + wait.toNanos();
    }

    CompletableFuture<KafkaReply> reply() {
        return reply;
    }

    void run() {
        if (!source.isOpen().getAsBoolean()) {
            reply.complete(KafkaReply.none());
            return;
        }
        try {
            read();
        } catch (RuntimeException | Error e) {
            reply.completeExceptionally(e);
        }
    }

    private void read() {
        Map<TopicPartition, PartitionOffsets> idle = caughtUpPartitions();
        List<FetchRequest> busy = reads.stream()
                .filter(read -> !idle.containsKey(read.partition()))
                .toList();
        long size = busy.stream().mapToLong(FetchRequest::maxSizeBytes).sum();
        long wantedBytes = Math.min(size, request.maxBytes());
        FetchMemoryLimiter.Reservation reserved = memory.reserve(wantedBytes);
        int maxBytes = reserved.sizeBytes() < wantedBytes ? (int) reserved.sizeBytes() : request.maxBytes();
        try {
            List<FetchResult> fetched = mayWait()
                    ? fetcher.fetchRecent(busy, maxBytes, reserved::allocateForRead)
                    : fetcher.fetch(busy, maxBytes, reserved::allocateForRead);
            answerOrWait(merge(fetched, idle), reserved);
        } catch (RuntimeException | Error e) {
            reserved.release();
            throw e;
        }
    }

    private boolean mayWait() {
        return !request.maxWait().isZero() && request.minBytes() > 0;
    }

    /**
     * Returns the partitions in which the consumer is caught up, according to recently cached offsets. The fetch skips
     * reading them.
     *
     * <p>Cached offsets can be stale. A fetch that waits is woken when a poll finds a change. A fetch that does not wait
     * would return the stale offsets, so it reads all its partitions.
     */
    private Map<TopicPartition, PartitionOffsets> caughtUpPartitions() {
        if (!mayWait()) {
            return Map.of();
        }
        Map<TopicPartition, PartitionOffsets> idle = new HashMap<>();
        for (FetchRequest read : reads) {
            watcher.recentOffsets(read.partition())
                    .filter(offsets -> offsets.end(read.isolation()) == read.offset())
                    .ifPresent(offsets -> idle.put(read.partition(), offsets));
        }
        return idle;
    }

    private List<FetchResult> merge(List<FetchResult> fetched, Map<TopicPartition, PartitionOffsets> idle) {
        List<FetchResult> answers = new ArrayList<>();
        int next = 0;
        for (FetchRequest read : reads) {
            PartitionOffsets offsets = idle.get(read.partition());
            if (offsets == null) {
                answers.add(fetched.get(next));
                next++;
            } else {
                answers.add(FetchedBatches.none(offsets, read.offset()));
            }
        }
        return answers;
    }

    private void answerOrWait(List<FetchResult> answers, FetchMemoryLimiter.Reservation reserved) {
        long leftNanos = endNanos - environment.nanoTime();
        if (leftNanos > 0 && reserved.lacksCapacity() && sizeBytes(answers) == 0 && !hasError(answers)) {
            reserved.release();
            workers.schedule(Duration.ofNanos(Math.min(leftNanos, MEMORY_PAUSE.toNanos())), this::run);
            return;
        }
        if (leftNanos <= 0 || isEnough(answers)) {
            answer(answers, reserved);
            return;
        }
        // A fetch keeps no records in memory while it waits. It reads them again after the wait.
        reserved.release();
        Optional<List<FetchResult>> empty = sizeBytes(answers) == 0 ? Optional.of(answers) : Optional.empty();
        CompletableFuture<?> _ = environment
                .completeOnTimeout(watcher.nextChange(offsets(answers)), false, Duration.ofNanos(leftNanos))
                .thenAcceptAsync(
                        isChanged -> {
                            if (isChanged || empty.isEmpty()) {
                                run();
                            } else {
                                answer(empty.get(), reserved);
                            }
                        },
                        workers);
    }

    private void answer(List<FetchResult> answers, FetchMemoryLimiter.Reservation reserved) {
        CompletableFuture<?> _ = CompletableFuture.completedFuture(answers)
                .thenCompose(all -> replyWithinQuota(all, reserved))
                .whenComplete((made, failure) -> {
                    if (failure == null) {
                        reply.complete(made);
                    } else {
                        reserved.release();
                        reply.completeExceptionally(failure);
                    }
                });
    }

    /** A response that does not fit loses its records, as in a broker. The consumer asks again after its throttle time. */
    private CompletableFuture<KafkaReply> replyWithinQuota(
            List<FetchResult> answers, FetchMemoryLimiter.Reservation reserved) {
        FetchResponse response = request.response(answers, reserved::allocate);
        reserved.fitToBuffers();
        return quotas.admits(response, source).thenApply(fits -> {
            if (!fits) {
                reserved.release();
                return KafkaReply.of(FetchResponse.of(new FetchResponseData()));
            }
            count(answers);
            Runnable startPrefetches = predictor.plan(reads, answers, request.maxBytes());
            // Prefetch only after the response is sent. Otherwise the prefetch would slow the response down.
            return new KafkaReply(Optional.of(response), () -> {
                reserved.release();
                startPrefetches.run();
            });
        });
    }

    private void count(List<FetchResult> answers) {
        for (int i = 0; i < reads.size(); i++) {
            if (answers.get(i) instanceof FetchedBatches fetched
                    && !fetched.batches().isEmpty()) {
                traffic.addRead(source.user(), reads.get(i).partition().topic(), fetched.sizeBytes());
            }
        }
    }

    private boolean hasError(List<FetchResult> answers) {
        return request.hasRefusedTopic() || answers.stream().anyMatch(answer -> !(answer instanceof FetchedBatches));
    }

    private boolean isEnough(List<FetchResult> answers) {
        return reads.isEmpty() || hasError(answers) || availableBytes(answers) >= request.minBytes();
    }

    /**
     * Returns the size to compare with {@code fetch.min.bytes}, which decides whether the fetch waits for more records.
     *
     * <p>If a partition has more records than fit into the response, waiting would not help. As in Kafka, this method
     * then counts the partition's size limit instead of the bytes that were read.
     *
     * <p>The empty batch for a gap at the end counts as no bytes. kafkajs does not skip that batch, so it would fetch
     * again and again without a pause.
     */
    private long availableBytes(List<FetchResult> answers) {
        long size = 0;
        for (int i = 0; i < reads.size(); i++) {
            FetchRequest read = reads.get(i);
            FetchedBatches fetched = (FetchedBatches) answers.get(i);
            boolean hasMore = fetched.nextOffset() < fetched.offsets().end(read.isolation());
            size += hasMore ? read.maxSizeBytes() : fetched.sizeBytes();
        }
        return Math.max(size, sizeBytes(answers));
    }

    private Map<TopicPartition, PartitionOffsets> offsets(List<FetchResult> answers) {
        Map<TopicPartition, PartitionOffsets> offsets = new HashMap<>();
        for (int i = 0; i < reads.size(); i++) {
            FetchedBatches fetched = (FetchedBatches) answers.get(i);
            offsets.put(reads.get(i).partition(), fetched.offsets());
        }
        return offsets;
    }

    private static long sizeBytes(List<FetchResult> answers) {
        long size = 0;
        for (FetchResult answer : answers) {
            if (answer instanceof FetchedBatches fetched) {
                size += fetched.sizeBytes();
            }
        }
        return size;
    }
}
