package io.tidemark.oracle;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/** Adapter that converts Tidemark's results to Kafka's types, so that tests can compare them with a broker's. */
final class TidemarkLog implements ComparedLog {
    private final TestProcess tidemark;

    TidemarkLog(TestProcess tidemark) {
        this.tidemark = tidemark;
    }

    @Override
    public Errors createTopic(String topic, int partitions, Map<String, String> configs) {
        return answered(
                tidemark.topics().create(new NewTopic(topic, Optional.of(partitions), configs)),
                _ -> Errors.NONE,
                TidemarkLog::errorOf);
    }

    @Override
    public SortedMap<Integer, ProduceOutcome> produce(String topic, SortedMap<Integer, Bytes> batches) {
        List<PartitionBatch> sent = new ArrayList<>();
        batches.forEach((partition, batch) -> sent.add(new PartitionBatch(partition(topic, partition), batch)));
        List<ResultOrError<BatchAppendResult>> answers = tidemark.produce(new ProduceRequest(Optional.empty(), sent));
        SortedMap<Integer, ProduceOutcome> appended = new TreeMap<>();
        for (int i = 0; i < sent.size(); i++) {
            appended.put(
                    sent.get(i).partition().partition(),
                    answered(answers.get(i), TidemarkLog::appended, TidemarkLog::refused));
        }
        return appended;
    }

    @Override
    public List<ListOffsetsOutcome> listOffsets(String topic, int partitions, long timestamp) {
        List<ListOffsetsRequest.OffsetQuery> asked = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            asked.add(new ListOffsetsRequest.OffsetQuery(partition(topic, partition), timestamp, Optional.empty()));
        }
        return listOffsets(asked);
    }

    List<ListOffsetsOutcome> listOffsets(List<ListOffsetsRequest.OffsetQuery> asked) {
        return listOffsets(IsolationLevel.READ_UNCOMMITTED, asked);
    }

    List<ListOffsetsOutcome> listOffsets(IsolationLevel isolation, List<ListOffsetsRequest.OffsetQuery> asked) {
        return tidemark.listOffsets(new ListOffsetsRequest(isolation, false, asked)).stream()
                .map(answer ->
                        answered(answer, TidemarkLog::listed, refusal -> ListOffsetsOutcome.refused(errorOf(refusal))))
                .toList();
    }

    /** Fetches without waiting for new records. On failure, all returned offsets are -1, as in Kafka. */
    @Override
    public FetchOutcome fetch(String topic, int partition, long offset, int maxSizeBytes) {
        return read(fetchAnswer(new FetchRequest(
                partition(topic, partition),
                offset,
                maxSizeBytes,
                IsolationLevel.READ_UNCOMMITTED,
                Duration.ZERO,
                Optional.empty())));
    }

    static FetchOutcome read(FetchResult answer) {
        if (answer instanceof FetchedBatches fetched) {
            return new FetchOutcome(
                    Errors.NONE,
                    fetched.highWatermark(),
                    fetched.lastStableOffset(),
                    fetched.logStartOffset(),
                    fetched.batches().stream().map(StoredBatch::bytesWithOffset).toList());
        }
        return FetchOutcome.refused(
                answer instanceof FetchResult.OutOfRange outOfRange
                        ? errorOf(outOfRange.details())
                        : errorOf(((FetchResult.FailedFetch) answer).details()));
    }

    FetchResult fetchAnswer(FetchRequest request) {
        return tidemark.fetch(request);
    }

    @Override
    public DeleteRecordsOutcome deleteRecords(String topic, int partition, long offset) {
        Optional<Long> before = offset == -1 ? Optional.empty() : Optional.of(offset);
        return answered(
                tidemark.deleteRecords(new DeleteRecordsRequest(
                                new TopicName(topic),
                                List.of(new DeleteRecordsRequest.PartitionDeletion(partition, before))))
                        .get(0),
                low -> new DeleteRecordsOutcome(Errors.NONE, low),
                refusal -> new DeleteRecordsOutcome(errorOf(refusal), -1));
    }

    static TopicPartition partition(String topic, int partition) {
        return new TopicPartition(new TopicName(topic), partition);
    }

    static ProduceOutcome answered(ResultOrError<BatchAppendResult> answer) {
        return answered(answer, TidemarkLog::appended, TidemarkLog::refused);
    }

    private static ProduceOutcome appended(BatchAppendResult produced) {
        return new ProduceOutcome(
                Errors.NONE,
                produced.baseOffset(),
                produced.logAppendTimeMs().orElse(-1L),
                produced.logStartOffset(),
                List.of());
    }

    private static ProduceOutcome refused(KafkaErrorDetails refusal) {
        return new ProduceOutcome(
                errorOf(refusal),
                -1,
                -1,
                -1,
                refusal.recordErrors().stream().map(RecordError::batchIndex).toList());
    }

    private static ListOffsetsOutcome listed(OffsetLookupResult listed) {
        return new ListOffsetsOutcome(
                Errors.NONE,
                listed.offset().orElse(-1L),
                listed.timestampMs().orElse(-1L),
                listed.leaderEpoch().orElse(-1));
    }

    private static Errors errorOf(KafkaErrorDetails refusal) {
        return Errors.forCode(refusal.error().code());
    }

    private static <T, R> R answered(
            ResultOrError<T> answer, Function<T, R> given, Function<KafkaErrorDetails, R> refused) {
        return answer instanceof ResultOrError.Success<T> value
                ? given.apply(value.value())
                : refused.apply(((ResultOrError.Failure<T>) answer).details());
    }
}
