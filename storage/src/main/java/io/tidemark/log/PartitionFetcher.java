package io.tidemark.log;

import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.store.RuntimeEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.IntFunction;

/**
 * Reads complete batches of one partition, like Kafka's Fetch. The first batch contains the requested offset, so it can
 * begin before this offset. Thread-safe.
 *
 * <p>Kafka's implementation is {@code kafka.server.ReplicaManager.readFromLog} and
 * {@code kafka.cluster.Partition.readRecords}.
 */
public final class PartitionFetcher {
    /** Maximum total size of the batches in a response. Equals Kafka's default {@code fetch.max.bytes}. */
    public static final int MAX_SIZE_BYTES = 55 << 20;

    /** A fetch waits at most this long for new records, even if the request allows a longer wait. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(20);

    /** How often a fetch reads the head again while it waits for new records. */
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
        return fetch(request, ByteBuffer::allocate);
    }

    /** Works like {@link #fetch(FetchRequest)}, but reads the batches into a buffer from {@code buffers}. */
    FetchResult fetch(FetchRequest request, IntFunction<ByteBuffer> buffers) {
        return PartitionErrorConverter.guard(
                request.partition(), () -> answer(request, buffers), FetchResult.FailedFetch::new);
    }

    /** Reads batches from a partition that the caller has already looked up. Does not wait for new records. */
    public FetchResult fetch(FetchRequest request, ResolvedPartition found) {
        return PartitionErrorConverter.guard(
                request.partition(), () -> read(request, found, ByteBuffer::allocate), FetchResult.FailedFetch::new);
    }

    private FetchResult answer(FetchRequest request, IntFunction<ByteBuffer> buffers) {
        ResultOrError<ResolvedPartition> found = LeaderEpochValidator.check(request.currentLeaderEpoch())
                .then(current -> partitions.find(request.partition()));
        return found instanceof ResultOrError.Success<ResolvedPartition> success
                ? poll(request, success.value(), buffers)
                : new FetchResult.FailedFetch(((ResultOrError.Failure<ResolvedPartition>) found).details());
    }

    private FetchResult poll(FetchRequest request, ResolvedPartition found, IntFunction<ByteBuffer> buffers) {
        long waitMs = Math.min(request.maxWait().toMillis(), MAX_WAIT.toMillis());
        long attempts = 1 + waitMs / POLL_INTERVAL.toMillis();
        for (long attempt = 1; ; attempt++) {
            FetchResult answer = read(request, found, buffers);
            boolean isEmpty = answer instanceof FetchedBatches fetched && fetched.nextOffset() == request.offset();
            if (!isEmpty || attempt >= attempts) {
                return answer;
            }
            environment.sleeper().sleep(POLL_INTERVAL);
            if (Thread.currentThread().isInterrupted()) {
                return answer;
            }
        }
    }

    private FetchResult read(FetchRequest request, ResolvedPartition found, IntFunction<ByteBuffer> buffers) {
        return reader.read(found.id(), snapshot -> read(request, snapshot, buffers))
                .orElseGet(() -> new FetchResult.FailedFetch(partitions.missingHead(found.topic())));
    }

    private static FetchResult read(FetchRequest request, PartitionSnapshot snapshot, IntFunction<ByteBuffer> buffers) {
        long low = snapshot.logStartOffset();
        long high = snapshot.highWatermark();
        if (request.offset() >= low && request.offset() <= high) {
            return new FetchBatchCollector(request, snapshot, buffers).read();
        }
        KafkaErrorDetails refusal = new KafkaErrorDetails(
                KafkaError.OFFSET_OUT_OF_RANGE,
                "Offset " + request.offset() + " is out of range: the log start offset is " + low
                        + " and the end offset is " + high + ".");
        return new FetchResult.OutOfRange(refusal, low, high);
    }
}
