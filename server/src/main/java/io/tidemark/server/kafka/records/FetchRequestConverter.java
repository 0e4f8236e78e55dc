package io.tidemark.server.kafka.records;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchResult.FailedFetch;
import io.tidemark.log.FetchResult.OutOfRange;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.server.kafka.permission.EntryPermissions;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** Splits a Kafka Fetch request into one read per partition, and builds the response from the results. */
final class FetchRequestConverter {
    /** Maximum size of the records in one response. The client gets more records with its next request. */
    static final int MAX_ANSWER_BYTES = 16 << 20;

    private static final long UNKNOWN_OFFSET = -1;

    /** kafka-python 2.0 fetches with this version, and crashes if a partition's answer has only an empty batch. */
    private static final short OLDEST_VERSION = 4;

    private final FetchRequest request;
    private final IsolationLevel isolation;
    private final EntryPermissions permissions;
    /** For each requested partition: the Tidemark fetch request, or an error if the topic is unknown or denied. */
    private final List<ResultOrError<io.tidemark.log.FetchRequest>> reads = new ArrayList<>();

    FetchRequestConverter(FetchRequest request, TopicNameResolver topics, EntryPermissions permissions) {
        this.permissions = permissions;
        this.request = request;
        this.isolation = IsolationAndEpochParser.isolation(request.data().isolationLevel());
        for (FetchTopic topic : request.data().topics()) {
            ResultOrError<TopicName> name = topics.name(topic.topic(), topic.topicId(), permissions);
            topic.partitions().forEach(partition -> reads.add(name.map(found -> read(found, partition))));
        }
    }

    private io.tidemark.log.FetchRequest read(TopicName topic, FetchPartition partition) {
        return new io.tidemark.log.FetchRequest(
                new TopicPartition(topic, partition.partition()),
                partition.fetchOffset(),
                Math.max(0, partition.partitionMaxBytes()),
                isolation,
                Duration.ZERO,
                IsolationAndEpochParser.leaderEpoch(partition.currentLeaderEpoch()));
    }

    /** Returns one Tidemark fetch request for each partition whose topic is valid and allowed. */
    List<io.tidemark.log.FetchRequest> reads() {
        List<io.tidemark.log.FetchRequest> existing = new ArrayList<>();
        reads.forEach(read -> read.map(existing::add));
        return existing;
    }

    boolean hasRefusedTopic() {
        return reads.stream().anyMatch(read -> read instanceof ResultOrError.Failure);
    }

    /** A negative limit counts as 0, here and for a partition, because a fetch reserves memory by its limits. */
    int maxBytes() {
        return Math.clamp(request.maxBytes(), 0, MAX_ANSWER_BYTES);
    }

    int minBytes() {
        return Math.min(request.minBytes(), maxBytes());
    }

    Duration maxWait() {
        return Duration.ofMillis(Math.max(0, request.maxWait()));
    }

    /**
     * Builds the Fetch response.
     *
     * @param answers one result for each request in {@link #reads()}, in the same order
     * @param buffers allocates an off-heap buffer of the given size
     */
    FetchResponse response(List<FetchResult> answers, IntFunction<ByteBuffer> buffers) {
        Iterator<FetchResult> answered = answers.iterator();
        Iterator<ResultOrError<io.tidemark.log.FetchRequest>> read = reads.iterator();
        FetchResponseData response = new FetchResponseData();
        for (FetchTopic topic : request.data().topics()) {
            FetchableTopicResponse fetched =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            for (FetchPartition partition : topic.partitions()) {
                FetchResult answer = result(read.next(), answered);
                PartitionData data = new PartitionData().setPartitionIndex(partition.partition());
                fetched.partitions().add(fill(data, partition.fetchOffset(), answer, buffers));
            }
            response.responses().add(fetched);
        }
        return FetchResponse.of(response);
    }

    private FetchResult result(ResultOrError<io.tidemark.log.FetchRequest> read, Iterator<FetchResult> answered) {
        ResultOrError<FetchResult> result = read.then(allowed -> {
            FetchResult answer = answered.next();
            // The caller may have lost its permission while the fetch waited.
            return permissions.allows(TOPIC, allowed.partition().topic().value())
                    ? ResultOrError.of(answer)
                    : permissions.deniedTopic();
        });
        return result.orElseGet(FailedFetch::new);
    }

    private PartitionData fill(PartitionData data, long offset, FetchResult answer, IntFunction<ByteBuffer> buffers) {
        if (answer instanceof FetchedBatches fetched) {
            return data.setHighWatermark(fetched.highWatermark())
                    .setLastStableOffset(fetched.lastStableOffset())
                    .setLogStartOffset(fetched.logStartOffset())
                    .setAbortedTransactions(aborted(fetched))
                    .setRecords(records(fetched, offset, buffers));
        }
        data.setHighWatermark(UNKNOWN_OFFSET).setRecords(MemoryRecords.EMPTY);
        if (answer instanceof OutOfRange outOfRange) {
            return data.setErrorCode(outOfRange.details().error().code());
        }
        return data.setErrorCode(((FailedFetch) answer).details().error().code());
    }

    private List<AbortedTransaction> aborted(FetchedBatches fetched) {
        return fetched.abortedTransactions().stream()
                .map(aborted -> new AbortedTransaction()
                        .setProducerId(aborted.producerId())
                        .setFirstOffset(aborted.firstOffset()))
                .toList();
    }

    private MemoryRecords records(FetchedBatches fetched, long offset, IntFunction<ByteBuffer> buffers) {
        if (fetched.batches().isEmpty()) {
            // A client may stay in a gap at the end, because the next new record takes it out of there.
            boolean staysInGap = request.version() <= OLDEST_VERSION
                    && fetched.nextOffset() >= fetched.offsets().end(isolation);
            return fetched.nextOffset() > offset && !staysInGap
                    ? emptyBatch(Math.max(offset, fetched.nextOffset() - Integer.MAX_VALUE), fetched.nextOffset() - 1)
                    : MemoryRecords.EMPTY;
        }
        if (fetched.bytes().isDirect()) {
            return MemoryRecords.readableRecords(fetched.bytes());
        }
        // Copy the bytes to off-heap memory once. Otherwise Java would make such a copy for each write to the socket,
        // and a large response needs many writes.
        ByteBuffer copy = buffers.apply(fetched.sizeBytes());
        return MemoryRecords.readableRecords(
                copy.put(fetched.bytes().duplicate()).flip());
    }

    /**
     * Returns an empty batch that lets a consumer skip the offsets of deleted records. Otherwise the consumer would
     * never reach the end of the log. A batch spans less than 2^31 offsets, so it covers only the end of a longer gap.
     */
    private static MemoryRecords emptyBatch(long firstOffset, long lastOffset) {
        ByteBuffer buffer = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                buffer,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                firstOffset,
                lastOffset,
                0,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return MemoryRecords.readableRecords(buffer.rewind());
    }
}
