package io.tidemark.log;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Reads complete batches of one partition, like Kafka's Fetch. The first batch contains the requested offset, so it can
 * begin before this offset. A fetch ends before a damaged or missing batch, and fails only if it begins there.
 * Thread-safe.
 *
 * <p>Kafka's implementation is {@code kafka.server.ReplicaManager.readFromLog} and
 * {@code kafka.cluster.Partition.readRecords}.
 */
public final class PartitionFetcher {
    /** Maximum total size of the batches in a response. Equals Kafka's default {@code fetch.max.bytes}. */
    public static final int MAX_SIZE_BYTES = 55 << 20;

    /** A fetch waits at most this long for new records, even if the request allows a longer wait. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(20);

    /**
     * How often a Lambda function reads the head again while it waits. A server has {@link NewRecordsWatcher} instead.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final RuntimeEnvironment environment;

    public PartitionFetcher(
            TopicAndPartitionFinder partitions, PartitionReader reader, RuntimeEnvironment environment) {
        this.partitions = partitions;
        this.reader = reader;
        this.environment = environment;
    }

    /**
     * Reads batches from the requested offset on. If there are no such batches yet, waits for new records, up to the
     * maximum wait of the request.
     */
    public FetchResult fetch(FetchRequest request) {
        Duration wait = request.maxWait().compareTo(MAX_WAIT) < 0 ? request.maxWait() : MAX_WAIT;
        long endMs = environment.clock().millis() + wait.toMillis();
        long leftMs = wait.toMillis();
        while (true) {
            FetchResult answer = fetch(request, newScope(), ByteBuffer::allocate);
            leftMs = Math.min(leftMs, endMs - environment.clock().millis());
            if (leftMs <= 0
                    || !(answer instanceof FetchedBatches fetched)
                    || fetched.nextOffset() != request.offset()) {
                return answer;
            }
            long pauseMs = Math.min(leftMs, POLL_INTERVAL.toMillis());
            environment.sleeper().sleep(Duration.ofMillis(pauseMs));
            // The pauses count too, so that the wait ends even if the clock is set back.
            leftMs -= pauseMs;
            if (Thread.currentThread().isInterrupted()) {
                return answer;
            }
        }
    }

    /**
     * Reads from the offset that {@link ListOffsetsService#findOffsetsOrEnd} finds, with fewer requests than the two
     * calls need. Ignores the offset and the maximum wait of the request.
     *
     * @param timestamp epoch milliseconds, or a special value of {@link ListOffsetsRequest.OffsetQuery}
     */
    public ResultOrError<FetchedFromTime> fetchFromTime(long timestamp, FetchRequest request) {
        return PartitionErrorConverter.guard(
                request.partition(),
                () -> OffsetFinder.check(timestamp)
                        .then(_ -> find(request))
                        .then(found -> beforeDamage(
                                        0,
                                        until -> reader.read(
                                                found.id(),
                                                snapshot -> readFromTime(timestamp, request, snapshot, until)))
                                .map(ResultOrError::of)
                                .orElseGet(() -> ResultOrError.failure(partitions.missingHead(found.topic())))));
    }

    private static FetchedFromTime readFromTime(
            long timestamp, FetchRequest request, PartitionSnapshot snapshot, long until) {
        Function<FetchRequest, FetchBatchCollector> collector =
                fetch -> new FetchBatchCollector(fetch, snapshot, ByteBuffer::allocate, new SmallObjectBudget(), until);
        return collector.apply(request).readFromTime(timestamp).orElseGet(() -> {
            // Only a lookup can be sure that nothing matches; see docs/internals/reads.md#design-decisions.
            long offset = new OffsetFinder(snapshot, timestamp, request.isolation(), false)
                    .resolve()
                    .offsetOrEnd();
            return new FetchedFromTime(
                    offset, collector.apply(request.withOffset(offset)).read());
        });
    }

    /** Reads batches from a partition that the caller has already looked up. Does not wait for new records. */
    public FetchResult fetch(FetchRequest request, ResolvedPartition found) {
        return fetch(request, found, newScope(), ByteBuffer::allocate);
    }

    /**
     * Works like {@link #fetch(FetchRequest, ResolvedPartition)}, but first tries a head that the caller already has.
     */
    public FetchResult fetch(FetchRequest request, ResolvedPartition found, PartitionHead head) {
        return fetch(request, found, new FetchScope(reader, (_, _) -> Optional.of(head)), ByteBuffer::allocate);
    }

    /**
     * Works like {@link #fetch(FetchRequest, ResolvedPartition)}, but tries a recent head, and reads into the caller's
     * buffers.
     */
    public FetchResult fetch(
            FetchRequest request, ResolvedPartition found, RecentHeads recent, IntFunction<ByteBuffer> buffers) {
        return fetch(request, found, new FetchScope(reader, recent), buffers);
    }

    /** Returns a scope for a fetch that reads current heads. */
    FetchScope newScope() {
        return new FetchScope(reader, RecentHeads.NONE);
    }

    /** Reads batches into a buffer from {@code buffers}. Does not wait for new records. */
    FetchResult fetch(FetchRequest request, FetchScope scope, IntFunction<ByteBuffer> buffers) {
        ResultOrError<ResolvedPartition> found =
                PartitionErrorConverter.guard(request.partition(), () -> find(request));
        return switch (found) {
            case ResultOrError.Success(var partition) -> fetch(request, partition, scope, buffers);
            case ResultOrError.Failure(var details) -> new FetchResult.FailedFetch(details);
        };
    }

    FetchResult fetch(
            FetchRequest request, ResolvedPartition found, FetchScope scope, IntFunction<ByteBuffer> buffers) {
        return PartitionErrorConverter.guard(
                request.partition(),
                () -> beforeDamage(request.offset(), until -> read(request, found, scope, buffers, until)),
                FetchResult.FailedFetch::new);
    }

    /**
     * Runs a read, and passes it the offset at which it must end. If the read hits a corrupt or missing batch after
     * {@code from}, it is repeated up to that batch. Otherwise a reader would never get the intact records before the
     * damage.
     */
    private static <T> T beforeDamage(long from, LongFunction<T> read) {
        try {
            return read.apply(Long.MAX_VALUE);
        } catch (CorruptBatchException e) {
            if (e.firstOffset() <= from) {
                throw e;
            }
            return read.apply(e.firstOffset());
        } catch (StoreUnavailableException e) {
            if (e.getCause() instanceof StalePartitionHeadException missing && missing.firstOffset() > from) {
                return read.apply(missing.firstOffset());
            }
            throw e;
        }
    }

    private ResultOrError<ResolvedPartition> find(FetchRequest request) {
        return LeaderEpochValidator.check(request.currentLeaderEpoch()).then(_ -> partitions.find(request.partition()));
    }

    private FetchResult read(
            FetchRequest request,
            ResolvedPartition found,
            FetchScope scope,
            IntFunction<ByteBuffer> buffers,
            long until) {
        Function<PartitionSnapshot, FetchResult> query =
                snapshot -> read(request, snapshot, buffers, scope.smallObjects(), until);
        return scope.recent()
                .find(found.id(), request)
                .map(cached -> scope.reader().read(found.id(), cached, query))
                .orElseGet(() -> scope.reader().read(found.id(), query))
                .orElseGet(() -> new FetchResult.FailedFetch(partitions.missingHead(found.topic())));
    }

    private static FetchResult read(
            FetchRequest request,
            PartitionSnapshot snapshot,
            IntFunction<ByteBuffer> buffers,
            SmallObjectBudget smallObjects,
            long until) {
        long low = snapshot.logStartOffset();
        long high = snapshot.highWatermark();
        // An offset below the log start is still valid if only a gap from a restore lies in between, because the reader
        // has then missed no record.
        if (request.offset() <= high && !snapshot.head().offsets().dropped().hasMissedRecords(request.offset(), low)) {
            FetchRequest inLog = request.withOffset(Math.max(request.offset(), low));
            return new FetchBatchCollector(inLog, snapshot, buffers, smallObjects, until).read();
        }
        KafkaErrorDetails refusal = new KafkaErrorDetails(
                KafkaError.OFFSET_OUT_OF_RANGE,
                "Offset " + request.offset() + " is out of range: the log start offset is " + low
                        + " and the end offset is " + high + ".");
        return new FetchResult.OutOfRange(refusal, low, high);
    }
}
