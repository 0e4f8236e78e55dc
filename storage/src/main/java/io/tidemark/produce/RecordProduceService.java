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
 * Records that exceed one batch become several, which are appended one after the other. All batches are validated
 * before the first one is appended. Thread-safe.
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

    /** What happens to the valid records of a request that also has invalid ones. */
    public enum OnInvalid {
        APPEND_OTHERS,
        /** The valid records get OPERATION_NOT_ATTEMPTED. A partition that does not exist makes its records invalid. */
        APPEND_NOTHING
    }

    /** The records of one batch, and that batch or the reason why it cannot be appended. */
    private record Part(PartitionRecords records, ResultOrError<PendingBatch> batch) {}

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
    public List<ResultOrError<RecordAppendResult>> produce(ProduceRecordsRequest request, OnInvalid onInvalid) {
        Set<Integer> named = new HashSet<>();
        request.records().forEach(entry -> entry.partition().ifPresent(named::add));
        // If the topic lookup throws, guard() turns the exception into a Kafka error. guard() needs a partition only
        // for the error message, so we can pass any partition.
        int anyPartition = named.isEmpty() ? 0 : Collections.min(named);
        ResultOrError<Topic> topic = PartitionErrorConverter.guard(
                new TopicPartition(request.topic(), anyPartition),
                () -> append.besideLayout(() -> partitions.topic(request.topic(), named)));
        return switch (topic) {
            case ResultOrError.Success(var found) -> produce(request, found, onInvalid);
            case ResultOrError.Failure(var details) ->
                Collections.nCopies(request.records().size(), ResultOrError.failure(details));
        };
    }

    List<ResultOrError<RecordAppendResult>> produce(ProduceRecordsRequest request, Topic topic, OnInvalid onInvalid) {
        List<PartitionRecords> groups = grouped(request, topic);
        if (request.producer().isPresent() && groups.size() > 1) {
            return refused(
                    request,
                    "The records of an idempotent request must all go to one partition, but these go to "
                            + groups.size() + " partitions. Send one request for each partition.");
        }
        if (request.producer().isPresent() && topic.partitionCount() > 1 && request.hasRecordWithoutKeyOrPartition()) {
            return refused(
                    request,
                    "An idempotent record needs a key or a partition."
                            + " Otherwise it could go to another partition when you send it again, and would"
                            + " not be recognized as a duplicate.");
        }
        List<List<Part>> partsByPartition = groups.stream()
                .map(group -> split(request, topic, group, onInvalid))
                .toList();
        List<Part> parts = partsByPartition.stream().flatMap(List::stream).toList();
        Optional<KafkaErrorDetails> refusal = refusalOfAll(request, topic, parts, onInvalid);
        if (refusal.isPresent()) {
            parts.forEach(part -> part.records().requestRefused(part.batch(), refusal.get()));
        } else {
            appendInOrder(partsByPartition);
        }
        Map<Integer, ResultOrError<RecordAppendResult>> answers = new TreeMap<>();
        groups.forEach(group -> answers.putAll(group.answers()));
        return List.copyOf(answers.values());
    }

    private List<Part> split(ProduceRecordsRequest request, Topic topic, PartitionRecords group, OnInvalid onInvalid) {
        List<Part> parts = new ArrayList<>();
        while (!group.isEmpty()) {
            ResultOrError<PendingBatch> batch = batch(request, topic, group, onInvalid);
            parts.add(new Part(group.takePart(), batch));
        }
        return parts;
    }

    /** Returns the error for the valid records, if the request must not append them. */
    private Optional<KafkaErrorDetails> refusalOfAll(
            ProduceRecordsRequest request, Topic topic, List<Part> parts, OnInvalid onInvalid) {
        List<KafkaErrorDetails> errors = new ArrayList<>();
        for (Part part : parts) {
            if (part.batch() instanceof ResultOrError.Failure<PendingBatch> refused) {
                errors.add(refused.details());
            }
        }
        boolean isRefused = switch (onInvalid) {
            case APPEND_NOTHING -> !errors.isEmpty();
            case APPEND_OTHERS ->
                request.idempotencyKey().isPresent() && errors.stream().anyMatch(RecordProduceService::blamesARecord);
        };
        if (!isRefused) {
            return Optional.empty();
        }
        // Clients send a request in halves only if all its records have this error.
        KafkaErrorDetails refusal = errors.stream().allMatch(PartitionRecords::isTooMany)
                ? errors.getFirst()
                : PartitionRecords.OTHER_RECORD_REFUSED;
        return switch (isKeyUsed(request, topic, parts)) {
            case ResultOrError.Failure<Boolean> outage -> Optional.of(outage.details());
            // Records that an earlier try has stored must get their offsets.
            case ResultOrError.Success<Boolean> isUsed -> isUsed.value() ? Optional.empty() : Optional.of(refusal);
        };
    }

    /** Appends the first batch of each partition, then the second one, and so on. A failure stops its partition. */
    private void appendInOrder(List<List<Part>> partsByPartition) {
        List<List<Part>> open = partsByPartition;
        while (!open.isEmpty()) {
            List<ResultOrError<PendingBatch>> batches =
                    open.stream().map(parts -> parts.getFirst().batch()).toList();
            List<ResultOrError<BatchAppendResult>> produced =
                    append.begin(batches, Optional.empty()).get();
            List<List<Part>> next = new ArrayList<>();
            for (int i = 0; i < open.size(); i++) {
                Part first = open.get(i).getFirst();
                List<Part> later = open.get(i).subList(1, open.get(i).size());
                answerPart(first.records(), first.batch(), produced.get(i));
                if (produced.get(i) instanceof ResultOrError.Failure<?>) {
                    // Otherwise they would overtake the records that the client sends again.
                    later.forEach(part -> part.records().failed(PartitionRecords.AFTER_FAILED_PART));
                } else if (!later.isEmpty()) {
                    next.add(later);
                }
            }
            open = next;
        }
    }

    /** A batch with too many records does not count: clients send its halves under further keys. */
    private static boolean blamesARecord(KafkaErrorDetails error) {
        return !error.recordErrors().isEmpty()
                || (isTooLarge(ResultOrError.failure(error)) && error.name().isEmpty());
    }

    private ResultOrError<Boolean> isKeyUsed(ProduceRecordsRequest request, Topic topic, List<Part> parts) {
        if (request.idempotencyKey().isEmpty()) {
            return ResultOrError.of(false);
        }
        List<Integer> numbers = parts.stream()
                .map(part -> part.records().partition())
                .filter(topic::hasPartition)
                .toList();
        return PartitionErrorConverter.guard(
                topic.name(),
                () -> ResultOrError.of(findKey(request, topic, numbers).isPresent()));
    }

    /** Appends all records to one partition as one batch, if the check allows it. */
    List<ResultOrError<RecordAppendResult>> produceOnCondition(
            ProduceRecordsRequest request, Topic topic, int partition, ConditionCheck condition) {
        PartitionRecords group = new PartitionRecords(partition, /* isOneBatch= */ true);
        for (int i = 0; i < request.records().size(); i++) {
            group.add(i, request.records().get(i).record());
        }
        ResultOrError<PendingBatch> pending = batch(request, topic, group, OnInvalid.APPEND_NOTHING);
        answerPart(group, pending, pending.then(batch -> append.appendOnCondition(batch, condition)));
        return List.copyOf(new TreeMap<>(group.answers()).values());
    }

    private void answerPart(
            PartitionRecords group, ResultOrError<PendingBatch> pending, ResultOrError<BatchAppendResult> produced) {
        ResultOrError<IntFunction<RecordAppendResult>> results =
                produced.then(stored -> pending.then(batch -> results(batch, stored, group.part())));
        switch (results) {
            case ResultOrError.Success(var byRecord) -> group.stored(byRecord);
            case ResultOrError.Failure(var details) -> group.failed(details);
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
        ResultOrError<Map<Long, EarlierRecord>> earlier = PartitionErrorConverter.guard(
                batch.name(),
                () -> ResultOrError.of(reader.read(
                                batch.partition(),
                                snapshot -> EarlierRecord.compare(snapshot, stored.baseOffset(), sent))
                        .orElse(Map.of())));
        // The partition has a batch with this sequence, but any other error would say that nothing was stored.
        return earlier instanceof ResultOrError.Failure<?>
                ? ResultOrError.failure(BatchAppendResult.OUTCOME_UNKNOWN)
                : earlier;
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

    private ResultOrError<PendingBatch> batch(
            ProduceRecordsRequest request, Topic topic, PartitionRecords group, OnInvalid onInvalid) {
        TopicPartition name = new TopicPartition(topic.name(), group.partition());
        PendingBatch.Client client =
                new PendingBatch.Client(request.transactionalId(), true, request.deadline(), Optional.empty());
        return PartitionErrorConverter.guard(
                name,
                () -> TopicAndPartitionFinder.findWritable(topic, group.partition())
                        .then(found -> prepare(request, topic, group, onInvalid)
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

    private ResultOrError<ValidatedBatch> prepare(
            ProduceRecordsRequest request, Topic topic, PartitionRecords group, OnInvalid onInvalid) {
        ResultOrError<ValidatedBatch> prepared = writePart(request, topic, group);
        // Build the batch again without its invalid records. One error lists only a limited number of them, so repeat
        // until none is left. Skip this for a batch that must succeed or fail as a whole.
        while (prepared instanceof ResultOrError.Failure<ValidatedBatch> refused
                && onInvalid == OnInvalid.APPEND_OTHERS
                && !group.isOneBatch()) {
            boolean hasRejected = group.rejectInvalid(refused.details());
            if (!hasRejected) {
                break;
            }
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
        int maxBytes = topic.config().batchRules().maxBatchSizeBytes();
        int count = Math.max(1, BatchWriter.countFitting(records, maxBytes));
        int checked = group.isOneBatch() ? records.size() : count;
        List<RecordError> tooLarge = tooLarge(records.subList(0, checked));
        if (!tooLarge.isEmpty()) {
            group.limitPart(checked);
            return ResultOrError.failure(
                    new KafkaErrorDetails(KafkaError.MESSAGE_TOO_LARGE, "some records are too large", tooLarge));
        }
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
                        + "Raise that config, or omit the record.";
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
                + "Each record fits on its own. Send fewer records, because a request with an"
                + " Idempotency-Key, a producer id or a condition is not split.";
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
                                + ", because a larger record does not fit into a response."
                                + " Send it with a Kafka client, through a server's Kafka API."));
            }
        }
        return errors;
    }
}
