package io.tidemark.produce;

import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.RecordError;
import io.tidemark.record.ResultOrError;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Appends single records. Chooses their partitions as Kafka's producer does, and creates one batch for each partition.
 * Invalid records are rejected, and the valid records are appended. Thread-safe.
 *
 * <p>In an idempotent request, nothing is appended to a partition if one of its records is invalid. The client can then
 * correct that record and safely resend the whole request.
 */
public final class RecordProduceService {
    private final BatchProduceService append;
    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final RuntimeEnvironment environment;

    public RecordProduceService(
            BatchProduceService append,
            TopicAndPartitionFinder partitions,
            PartitionReader reader,
            RuntimeEnvironment environment) {
        this.append = append;
        this.partitions = partitions;
        this.reader = reader;
        this.environment = environment;
    }

    /** Appends the records. Returns the results in the order of the request. */
    public List<ResultOrError<RecordAppendResult>> produce(ProduceRecordsRequest request) {
        Set<Integer> named = new HashSet<>();
        request.records().forEach(entry -> entry.partition().ifPresent(named::add));
        // If the topic lookup throws, guard() turns the exception into a Kafka error. guard() needs a partition only
        // for the error message, so we can pass any partition.
        int anyPartition = named.isEmpty() ? 0 : Collections.min(named);
        ResultOrError<Topic> topic = PartitionErrorConverter.guard(
                new TopicPartition(request.topic(), anyPartition), () -> partitions.topic(request.topic(), named));
        if (topic instanceof ResultOrError.Failure<Topic> refused) {
            return Collections.nCopies(request.records().size(), ResultOrError.failure(refused.details()));
        }
        return produce(request, ((ResultOrError.Success<Topic>) topic).value());
    }

    private List<ResultOrError<RecordAppendResult>> produce(ProduceRecordsRequest request, Topic topic) {
        List<PartitionRecords> groups = grouped(request, topic);
        if (request.producer().isPresent() && groups.size() > 1) {
            return refused(
                    request,
                    "The records of an idempotent request must go to one partition, but these go to " + groups.size()
                            + ". Send one request for each partition.");
        }
        if (request.producer().isPresent() && topic.partitionCount() > 1 && request.hasRecordWithoutKeyOrPartition()) {
            return refused(
                    request,
                    "An idempotent record needs a key or a partition. Otherwise it could go to another partition when"
                            + " you send it again, and would not be recognised as a duplicate.");
        }
        List<ResultOrError<PendingBatch>> batches =
                groups.stream().map(group -> batch(request, topic, group)).toList();
        List<ResultOrError<BatchAppendResult>> produced =
                append.begin(batches, Optional.empty()).get();
        Map<Integer, ResultOrError<RecordAppendResult>> answers = new TreeMap<>();
        for (int i = 0; i < groups.size(); i++) {
            ResultOrError<BatchAppendResult> answer = produced.get(i);
            ResultOrError<Map<Long, Long>> timestamps =
                    batches.get(i).then(batch -> answer.then(offsets -> storedTimestamps(batch, offsets)));
            answers.putAll(groups.get(i).answers(answer, timestamps));
        }
        return List.copyOf(answers.values());
    }

    /**
     * Reads the stored record timestamps of a batch that the client has sent again. The response to a retry must report
     * the timestamps of the original append.
     *
     * @return the timestamps by offset; empty if the batch is not a duplicate
     */
    private ResultOrError<Map<Long, Long>> storedTimestamps(PendingBatch batch, BatchAppendResult produced) {
        if (!batch.isDuplicate()) {
            return ResultOrError.of(Map.of());
        }
        return PartitionErrorConverter.guard(
                batch.name(),
                () -> ResultOrError.of(reader.read(batch.partition(), snapshot -> timestamps(snapshot, produced))
                        .orElse(Map.of())));
    }

    private static Map<Long, Long> timestamps(PartitionSnapshot snapshot, BatchAppendResult batch) {
        Map<Long, Long> timestamps = new HashMap<>();
        Iterator<BatchByteRange> ranges =
                snapshot.batchRangesFrom(Math.max(batch.baseOffset(), snapshot.logStartOffset()));
        if (ranges.hasNext()) {
            snapshot.load(ranges.next()).stream()
                    .filter(stored -> stored.baseOffset() == batch.baseOffset())
                    .forEach(stored ->
                            stored.readTimestamps(record -> timestamps.put(record.offset(), record.timestampMs())));
        }
        return timestamps;
    }

    private static List<ResultOrError<RecordAppendResult>> refused(ProduceRecordsRequest request, String message) {
        return Collections.nCopies(
                request.records().size(), ResultOrError.failure(KafkaError.INVALID_REQUEST, message));
    }

    private List<PartitionRecords> grouped(ProduceRecordsRequest request, Topic topic) {
        int keyless = keylessPartition(request, topic);
        Map<Integer, PartitionRecords> groups = new LinkedHashMap<>();
        for (int i = 0; i < request.records().size(); i++) {
            ProduceRecordsRequest.RecordWithPartition entry = request.records().get(i);
            int partition = entry.partition().orElseGet(() -> chosen(entry.record(), topic, keyless));
            groups.computeIfAbsent(partition, PartitionRecords::new).add(i, entry.record());
        }
        return List.copyOf(groups.values());
    }

    /** Chooses the partition for the records that have neither a key nor a partition. */
    private int keylessPartition(ProduceRecordsRequest request, Topic topic) {
        if (topic.partitionCount() == 1) {
            return 0;
        }
        return request.idempotencyKey()
                .map(key -> Math.floorMod(IdempotencyKey.producerId(topic.id(), key), topic.partitionCount()))
                .orElseGet(() -> environment.random().nextInt(topic.partitionCount()));
    }

    private static int chosen(NewRecord newRecord, Topic topic, int keyless) {
        return newRecord.partitionByKey(topic.partitionCount()).orElse(keyless);
    }

    private ResultOrError<PendingBatch> batch(ProduceRecordsRequest request, Topic topic, PartitionRecords group) {
        TopicPartition name = new TopicPartition(topic.name(), group.partition());
        PendingBatch.Client client =
                new PendingBatch.Client(request.transactionalId(), true, request.deadline(), Optional.empty());
        return PartitionErrorConverter.guard(
                name,
                () -> TopicAndPartitionFinder.findWritable(topic, group.partition())
                        .then(found -> prepare(request, topic, group)
                                .map(content -> append.accept(name, found, content, client))));
    }

    private ResultOrError<ValidatedBatch> prepare(ProduceRecordsRequest request, Topic topic, PartitionRecords group) {
        ResultOrError<ValidatedBatch> prepared = write(request, topic, group);
        // Build the batch again without its invalid records. One error lists only a limited number of them, so repeat
        // until none is left. Skip this for an idempotent request: its batch must succeed or fail as a whole.
        while (prepared instanceof ResultOrError.Failure<ValidatedBatch> refused
                && idAndSequence(request, topic).isEmpty()
                && group.rejectInvalid(refused.details())) {
            prepared = write(request, topic, group);
        }
        return prepared;
    }

    private ResultOrError<ValidatedBatch> write(ProduceRecordsRequest request, Topic topic, PartitionRecords group) {
        List<RecordError> tooLarge = tooLarge(group.records());
        if (!tooLarge.isEmpty()) {
            return ResultOrError.failure(
                    new KafkaErrorDetails(KafkaError.MESSAGE_TOO_LARGE, "some records are too large", tooLarge));
        }
        boolean transactional = request.transactionalId().isPresent();
        return append.prepare(
                        topic,
                        BatchWriter.write(
                                group.records(),
                                CompressionCodec.UNCOMPRESSED,
                                idAndSequence(request, topic),
                                transactional))
                .then(batch -> BatchProduceService.checkProducer(
                        request.transactionalId(), request.idempotencyKey().isPresent(), batch));
    }

    private static Optional<ProducerIdAndSequence> idAndSequence(ProduceRecordsRequest request, Topic topic) {
        return request.producer()
                .or(() -> request.idempotencyKey()
                        .map(key -> IdempotencyKey.idAndSequence(
                                topic.id(), key, request.records().size())));
    }

    private static List<RecordError> tooLarge(List<NewRecord> records) {
        List<RecordError> errors = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            long size = records.get(i).payloadBytes();
            if (size > ProduceLimits.MAX_RECORD_BYTES) {
                errors.add(new RecordError(
                        i,
                        KafkaError.MESSAGE_TOO_LARGE,
                        "the record has " + size + " bytes; the limit is " + ProduceLimits.MAX_RECORD_BYTES
                                + ", because a larger record does not fit into an answer. Send it with a Kafka client,"
                                + " to the Kafka port of a server."));
            }
        }
        return errors;
    }
}
