package io.tidemark.server.kafka.records;

import io.tidemark.Tidemark;
import io.tidemark.log.FetchPrefetcher;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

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
    private static final Duration MEMORY_PAUSE = Duration.ofMillis(20);

    /**
     * Decides which thread may prefetch a consumer's next records. If the last fetch returned at most this many
     * batches, the network thread may do it. Otherwise a worker thread does it, so that the network thread stays
     * responsive.
     */
    private static final int MAX_BATCHES_OF_CHEAP_READ = 128;

    private final Tidemark tidemark;
    private final NewRecordsWatcher watcher;
    private final FetchMemoryLimiter memory;
    private final Executor workers;
    private final FetchRequestConverter topics;
    private final List<FetchRequest> reads;
    private final CompletableFuture<KafkaReply> reply = new CompletableFuture<>();
    private final long endNanos;

    PendingFetch(
            Tidemark tidemark,
            NewRecordsWatcher watcher,
            FetchMemoryLimiter memory,
            Executor workers,
            FetchRequestConverter topics) {
        this.tidemark = tidemark;
        this.watcher = watcher;
        this.memory = memory;
        this.workers = workers;
        this.topics = topics;
        this.reads = topics.reads();
        Duration wait = topics.maxWait().compareTo(MAX_WAIT) < 0 ? topics.maxWait() : MAX_WAIT;
        this.endNanos = System.nanoTime() + wait.toNanos();
    }

    CompletableFuture<KafkaReply> reply() {
        return reply;
    }

    void run() {
        try {
            read();
        } catch (RuntimeException | Error e) {
            reply.completeExceptionally(e);
        }
    }

    private void read() {
        long changes = watcher.startWatching(
                reads.stream().map(FetchRequest::partition).collect(Collectors.toSet()));
        Map<TopicPartition, PartitionOffsets> idle = idle();
        List<FetchRequest> busy = reads.stream()
                .filter(read -> !idle.containsKey(read.partition()))
                .toList();
        long size = busy.stream().mapToLong(FetchRequest::maxSizeBytes).sum();
        Optional<FetchMemoryLimiter.Reservation> reserved = memory.reserve(Math.min(size, topics.maxBytes()));
        if (reserved.isEmpty()) {
            CompletableFuture.delayedExecutor(MEMORY_PAUSE.toMillis(), TimeUnit.MILLISECONDS, workers)
                    .execute(this::run);
            return;
        }
        try {
            List<FetchResult> answers = merge(tidemark.fetch(busy, topics.maxBytes()), idle);
            reserved.get().shrinkTo(sizeBytes(answers));
            answerOrWait(answers, changes, reserved.get());
        } catch (RuntimeException | Error e) {
            reserved.get().release();
            throw e;
        }
    }

    /**
     * Returns the partitions in which the consumer is caught up, according to recently cached offsets. The fetch skips
     * reading them.
     */
    private Map<TopicPartition, PartitionOffsets> idle() {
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
            answers.add(offsets == null ? fetched.get(next++) : FetchedBatches.none(offsets, read.offset()));
        }
        return answers;
    }

    private void answerOrWait(List<FetchResult> answers, long changes, FetchMemoryLimiter.Reservation reserved) {
        long leftNanos = endNanos - System.nanoTime();
        if (leftNanos <= 0 || isEnough(answers)) {
            answer(answers, reserved);
            return;
        }
        // A fetch keeps no records in memory while it waits. It reads them again after the wait.
        reserved.release();
        Optional<List<FetchResult>> empty = sizeBytes(answers) == 0 ? Optional.of(answers) : Optional.empty();
        CompletableFuture<?> unused = watcher.nextChange(offsets(answers), changes)
                .completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS)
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
        try {
            List<FetchRequest> next = readsToPrefetch(answers);
            boolean isCheap = isCheapToRead(answers);
            // Prefetch only after the response is sent. Otherwise the prefetch would slow the response down.
            reply.complete(new KafkaReply(Optional.of(topics.response(answers, reserved::allocate)), () -> {
                reserved.release();
                next.forEach(read -> prefetch(read, isCheap));
            }));
        } catch (RuntimeException | Error e) {
            reserved.release();
            reply.completeExceptionally(e);
        }
    }

    private boolean isCheapToRead(List<FetchResult> answers) {
        return tidemark.prefetcher().hasLocalStores()
                && answers.size() == 1
                && answers.get(0) instanceof FetchedBatches fetched
                && fetched.batches().size() <= MAX_BATCHES_OF_CHEAP_READ;
    }

    /**
     * Starts to read the records that the consumer will probably fetch next. If the read is cheap and no other prefetch
     * exists, it runs on the calling network thread. This saves a thread switch. Otherwise a worker thread runs it.
     *
     * @param isCheap whether the read uses only storage on this machine, and will probably return few batches
     */
    private void prefetch(FetchRequest read, boolean isCheap) {
        FetchPrefetcher prefetcher = tidemark.prefetcher();
        Executor executor = isCheap && prefetcher.isEmpty() ? Runnable::run : workers;
        prefetcher.start(read, executor);
    }

    /** Predicts the consumer's next reads. Includes only partitions where the consumer lags by more than one fetch. */
    private List<FetchRequest> readsToPrefetch(List<FetchResult> answers) {
        List<FetchRequest> next = new ArrayList<>();
        // Do not prefetch if the per-partition size limits add up to more than fetch.max.bytes. It is then unknown how
        // much the next fetch will read from each partition.
        if (reads.stream().mapToLong(FetchRequest::maxSizeBytes).sum() > topics.maxBytes()) {
            return next;
        }
        for (int i = 0; i < reads.size(); i++) {
            FetchRequest read = reads.get(i);
            if (answers.get(i) instanceof FetchedBatches fetched && fetched.sizeBytes() <= read.maxSizeBytes()) {
                long answered = fetched.nextOffset() - read.offset();
                long behind = fetched.offsets().end(read.isolation()) - fetched.nextOffset();
                if (answered > 0 && behind > answered) {
                    next.add(read.withOffset(fetched.nextOffset()));
                }
            }
        }
        return next;
    }

    private boolean isEnough(List<FetchResult> answers) {
        return reads.isEmpty()
                || topics.hasUnknownTopic()
                || answers.stream().anyMatch(answer -> !(answer instanceof FetchedBatches))
                || availableBytes(answers) >= topics.minBytes()
                || skipsOffsets(answers);
    }

    /**
     * Returns the size to compare with {@code fetch.min.bytes}. If a partition has more records than fit into the
     * response, it counts with its whole size limit, as in Kafka. Waiting would not make its part any larger.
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

    /**
     * Returns whether the fetch found only a gap in some partition, for example after a compaction. Such a result has
     * no batches, but its next offset is above the requested offset.
     */
    private boolean skipsOffsets(List<FetchResult> answers) {
        return IntStream.range(0, reads.size())
                .anyMatch(i -> answers.get(i) instanceof FetchedBatches fetched
                        && fetched.batches().isEmpty()
                        && fetched.nextOffset() > reads.get(i).offset());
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
