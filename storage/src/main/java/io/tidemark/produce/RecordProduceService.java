package io.tidemark.produce;

import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Appends single records. Chooses their partitions as Kafka's producer does, and creates one batch for each partition.
 * Invalid records are rejected, and the valid records are appended. Records that exceed one batch become several, which
 * are appended one after the other. Thread-safe.
 *
 * <p>In an idempotent request, nothing is appended if one of its records is invalid. The client can then correct that
 * record or leave it out, and safely resend the request. Its records are never split, because the parts could differ
 * between two tries.
 */
public final class RecordProduceService {
    private final BatchProduceService append;
    private final TopicAndPartitionFinder partitions;
    private final PartitionReader reader;
    private final IdleProducerStore idleProducers;
    private final RuntimeEnvironment environment;

    public RecordProduceService(
            BatchProduceService append,
            TopicAndPartitionFinder partitions,
            PartitionReader reader,
            IdleProducerStore idleProducers,
            RuntimeEnvironment environment) {
        this.append = append;
        this.partitions = partitions;
        this.reader = reader;
        this.idleProducers = idleProducers;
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
                new TopicPartition(request.topic(), anyPartition),
                () -> append.besideLayout(() -> partitions.topic(request.topic(), named)));
        if (topic instanceof ResultOrError.Failure<Topic> refused) {
            return Collections.nCopies(request.records().size(), ResultOrError.failure(refused.details()));
        }
        return produce(request, ((ResultOrError.Success<Topic>) topic).value());
    }

    List<ResultOrError<RecordAppendResult>> produce(ProduceRecordsRequest request, Topic topic) {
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
        for (List<PartitionRecords> open = groups; !open.isEmpty(); ) {
            appendNextParts(request, topic, open);
            open = open.stream().filter(group -> !group.isAnswered()).toList();
        }
        Map<Integer, ResultOrError<RecordAppendResult>> answers = new TreeMap<>();
        groups.forEach(group -> answers.putAll(group.answers()));
        return List.copyOf(answers.values());
    }

    /** Appends one batch to the partition of each group. */
    private void appendNextParts(ProduceRecordsRequest request, Topic topic, List<PartitionRecords> groups) {
        List<ResultOrError<PendingBatch>> batches =
                groups.stream().map(group -> batch(request, topic, group)).toList();
        if (batches.stream().anyMatch(RecordProduceService::hasInvalidRecord) && isKeyUnused(request, topic, groups)) {
            for (int i = 0; i < groups.size(); i++) {
                groups.get(i).requestRefused(batches.get(i));
            }
            return;
        }
        List<ResultOrError<BatchAppendResult>> produced =
                append.begin(batches, Optional.empty()).get();
        for (int i = 0; i < groups.size(); i++) {
            answerPart(groups.get(i), batches.get(i), produced.get(i));
        }
    }

    /** A batch with too many records does not count: clients send its halves under further keys. */
    private static boolean hasInvalidRecord(ResultOrError<PendingBatch> batch) {
        return batch instanceof ResultOrError.Failure<PendingBatch> refused
                && (!refused.details().recordErrors().isEmpty()
                        || (isTooLarge(refused) && refused.details().name().isEmpty()));
    }

    /** Returns false if that is not certain. Records that an earlier try has stored must get their offsets. */
    private boolean isKeyUnused(ProduceRecordsRequest request, Topic topic, List<PartitionRecords> groups) {
        List<Integer> numbers = groups.stream()
                .map(PartitionRecords::partition)
                .filter(number -> number < topic.partitionCount())
                .toList();
        return request.idempotencyKey().isPresent()
                && PartitionErrorConverter.guard(
                                new TopicPartition(topic.name(), numbers.get(0)),
                                () -> ResultOrError.of(findKey(request, topic, numbers)))
                        .equals(ResultOrError.of(Optional.empty()));
    }

    /** Appends all records to one partition as one batch, if the check allows it. */
    List<ResultOrError<RecordAppendResult>> produceOnCondition(
            ProduceRecordsRequest request, Topic topic, int partition, ConditionCheck condition) {
        PartitionRecords group = new PartitionRecords(partition, /* isOneBatch= */ true);
        for (int i = 0; i < request.records().size(); i++) {
            group.add(i, request.records().get(i).record());
        }
        ResultOrError<PendingBatch> pending = batch(request, topic, group);
        answerPart(group, pending, pending.then(batch -> append.appendOnCondition(batch, condition)));
        return List.copyOf(new TreeMap<>(group.answers()).values());
    }

    private void answerPart(
            PartitionRecords group, ResultOrError<PendingBatch> pending, ResultOrError<BatchAppendResult> produced) {
        ResultOrError<IntFunction<RecordAppendResult>> results =
                produced.then(stored -> pending.then(batch -> results(batch, stored, group.part())));
        if (results instanceof ResultOrError.Failure<?> failure) {
            group.partFailed(failure.details());
        } else {
            group.partStored(((ResultOrError.Success<IntFunction<RecordAppendResult>>) results).value());
        }
    }

    /** Returns the result of each record by its index in the batch. A retry gets the timestamps of the first append. */
    private ResultOrError<IntFunction<RecordAppendResult>> results(
            PendingBatch batch, BatchAppendResult stored, List<NewRecord> sent) {
        return earlierRecords(batch, stored, sent).map(earlier -> index -> {
            long offset = stored.baseOffset() + index;
            long sentMs = stored.logAppendTimeMs().orElse(sent.get(index).timestampMs());
            EarlierRecord found = earlier.getOrDefault(offset, new EarlierRecord(sentMs, false));
            // After a lost reply of the store, a batch is a duplicate of its own first try.
            boolean repeated = found.differs() || (batch.isDuplicate() && !batch.isOutcomeUnknown());
            return new RecordAppendResult(
                    batch.name().partition(), offset, found.timestampMs(), repeated, found.differs());
        });
    }

    private ResultOrError<Map<Long, EarlierRecord>> earlierRecords(
            PendingBatch batch, BatchAppendResult stored, List<NewRecord> sent) {
        if (!batch.isDuplicate()) {
            return ResultOrError.of(Map.of());
        }
        return PartitionErrorConverter.guard(
                batch.name(),
                () -> ResultOrError.of(reader.read(
                                batch.partition(),
                                snapshot -> EarlierRecord.compare(snapshot, stored.baseOffset(), sent))
                        .orElse(Map.of())));
    }

    private static List<ResultOrError<RecordAppendResult>> refused(ProduceRecordsRequest request, String message) {
        return Collections.nCopies(
                request.records().size(), ResultOrError.failure(KafkaError.INVALID_REQUEST, message));
    }

    private List<PartitionRecords> grouped(ProduceRecordsRequest request, Topic topic) {
        int keyless = keylessPartition(request, topic);
        boolean isIdempotent = idAndSequence(request, topic).isPresent();
        Map<Integer, PartitionRecords> groups = new LinkedHashMap<>();
        for (int i = 0; i < request.records().size(); i++) {
            ProduceRecordsRequest.RecordWithPartition entry = request.records().get(i);
            int partition = entry.partition().orElseGet(() -> chosen(entry.record(), topic, keyless));
            groups.computeIfAbsent(partition, number -> new PartitionRecords(number, isIdempotent))
                    .add(i, entry.record());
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

    /** Returns the first of these partitions that has stored records under the request's idempotency key. */
    Optional<Integer> findKey(ProduceRecordsRequest request, Topic topic, List<Integer> numbers) {
        int index = ParallelTaskRunner.map(
                        environment.executor(),
                        numbers,
                        number -> hasStoredUnderKey(request, topic, topic.partition(number)))
                .indexOf(true);
        return index < 0 ? Optional.empty() : Optional.of(numbers.get(index));
    }

    /** Without this, the sender would take the records for not stored, and send them again under another key. */
    private boolean hasStoredUnderKey(ProduceRecordsRequest request, Topic topic, PartitionId partition) {
        return request.idempotencyKey()
                .map(key -> IdempotencyKey.producerId(topic.id(), key))
                .flatMap(id -> reader.read(partition, snapshot -> idleProducers.find(partition, snapshot.head(), id)))
                .flatMap(Function.identity())
                .isPresent();
    }

    private ResultOrError<ValidatedBatch> prepare(ProduceRecordsRequest request, Topic topic, PartitionRecords group) {
        ResultOrError<ValidatedBatch> prepared = writePart(request, topic, group);
        // Build the batch again without its invalid records. One error lists only a limited number of them, so repeat
        // until none is left. Skip this for a batch that must succeed or fail as a whole.
        while (prepared instanceof ResultOrError.Failure<ValidatedBatch> refused
                && !group.isOneBatch()
                && group.rejectInvalid(refused.details())) {
            prepared = writePart(request, topic, group);
        }
        return prepared instanceof ResultOrError.Failure<ValidatedBatch> refused
                        && hasStoredUnderKey(request, topic, topic.partition(group.partition()))
                ? ResultOrError.failure(IdempotencyKey.refusedRepetition(refused.details()))
                : prepared;
    }

    /** Writes a batch with as many of the next records as fit. If not even one fits, that one is the part that fails. */
    private ResultOrError<ValidatedBatch> writePart(
            ProduceRecordsRequest request, Topic topic, PartitionRecords group) {
        List<NewRecord> records = group.part();
        List<RecordError> tooLarge = tooLarge(records);
        if (!tooLarge.isEmpty()) {
            return ResultOrError.failure(
                    new KafkaErrorDetails(KafkaError.MESSAGE_TOO_LARGE, "some records are too large", tooLarge));
        }
        int maxBytes = topic.config().batchRules().maxBatchSizeBytes();
        int count = Math.max(1, BatchWriter.countFitting(records, maxBytes));
        ResultOrError<ValidatedBatch> prepared = write(request, topic, records.subList(0, count));
        // A batch can also grow in the topic's codec, or exceed segment.bytes.
        while (count > 1 && isTooLarge(prepared)) {
            count /= 2;
            prepared = write(request, topic, records.subList(0, count));
        }
        if (count < records.size() && group.isOneBatch()) {
            return ResultOrError.failure(whyNotOneBatch(request, topic, group, count));
        }
        group.limitPart(count);
        return prepared;
    }

    /** Names an invalid record first. Otherwise a client would store some halves before it meets that record. */
    private KafkaErrorDetails whyNotOneBatch(
            ProduceRecordsRequest request, Topic topic, PartitionRecords group, int fitting) {
        List<NewRecord> records = group.part();
        int maxBytes = topic.config().batchRules().maxBatchSizeBytes();
        String limit = "; max.message.bytes is " + maxBytes + ". ";
        for (int i = 0; i < records.size(); i++) {
            ResultOrError<ValidatedBatch> alone = write(request, topic, records.subList(i, i + 1));
            String name = "Record " + (i + 1) + " of the " + records.size() + " for partition " + group.partition();
            if (isTooLarge(alone)) {
                String text = name + " is too large, with " + records.get(i).payloadBytes() + " bytes" + limit
                        + "Raise that, or leave the record out.";
                return errorOfRecord(i, KafkaError.MESSAGE_TOO_LARGE, text);
            }
            if (alone instanceof ResultOrError.Failure<ValidatedBatch> refused
                    && !refused.details().recordErrors().isEmpty()) {
                RecordError own = refused.details().recordErrors().get(0);
                return errorOfRecord(i, own.error(), name + " is invalid: " + own.message());
            }
        }
        String text = "Only the first " + fitting + " of the " + records.size() + " records for partition "
                + group.partition() + " fit into one batch" + limit
                + "Each fits alone. Send fewer: a request with an Idempotency-Key, a producer id or a condition is not"
                + " split.";
        return new KafkaErrorDetails(KafkaError.MESSAGE_TOO_LARGE, text).named(ErrorName.TOO_MANY_RECORDS);
    }

    private static KafkaErrorDetails errorOfRecord(int index, KafkaError error, String text) {
        return new KafkaErrorDetails(error, text, List.of(new RecordError(index, error, text)));
    }

    private static boolean isTooLarge(ResultOrError<?> prepared) {
        return prepared instanceof ResultOrError.Failure<?> refused
                && refused.details().recordErrors().isEmpty()
                && Set.of(KafkaError.MESSAGE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE)
                        .contains(refused.details().error());
    }

    private ResultOrError<ValidatedBatch> write(ProduceRecordsRequest request, Topic topic, List<NewRecord> records) {
        boolean transactional = request.transactionalId().isPresent();
        return append.prepare(
                        topic,
                        BatchWriter.write(
                                records, CompressionCodec.UNCOMPRESSED, idAndSequence(request, topic), transactional))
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
