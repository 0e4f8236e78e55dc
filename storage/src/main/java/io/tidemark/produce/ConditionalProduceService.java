package io.tidemark.produce;

import static java.util.stream.Collectors.toSet;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.produce.ConditionalWriteOutcome.Invalid;
import io.tidemark.produce.ConditionalWriteOutcome.OtherTopic;
import io.tidemark.produce.ConditionalWriteOutcome.Results;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.topic.Topic;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Appends records as one batch, if a {@link WriteCondition} is true. This class finds the partition and its offset. The
 * check is a step of the append; see {@link BatchAppendPipeline#appendOnCondition}. Thread-safe.
 */
public final class ConditionalProduceService {
    /** Is below each log start. With it, a request can be a repetition, but cannot be stored. */
    private static final long NO_OFFSET = -1;

    private final RecordProduceService records;
    private final TopicAndPartitionFinder partitions;
    private final ConditionCheck.Factory checks;

    public ConditionalProduceService(
            RecordProduceService records, TopicAndPartitionFinder partitions, ConditionCheck.Factory checks) {
        this.records = records;
        this.partitions = partitions;
        this.checks = checks;
    }

    /**
     * Appends all records, or none.
     *
     * @param request has at least one record
     * @param searched gets the number of bytes of each read of the check
     */
    public ConditionalWriteOutcome produce(
            ProduceRecordsRequest request, WriteCondition condition, LongConsumer searched) {
        if (request.producer().isPresent()) {
            return new Invalid("A write with a producer id or in a transaction cannot have a condition."
                    + " To retry a conditional write safely, send an Idempotency-Key.");
        }
        if (condition.scope() == WriteCondition.Scope.KEY
                && request.records().stream()
                        .anyMatch(entry -> entry.record().key().isEmpty())) {
            return new Invalid("If the condition's scope is key, each record needs a key."
                    + " Add a key, or set the scope to partition.");
        }
        ResultOrError<ConditionalWriteOutcome> outcome = PartitionErrorConverter.guard(
                request.topic(),
                () -> topic(request, condition).map(topic -> produce(request, condition, topic, searched)));
        return outcome.orElseGet(error -> allFail(request, error));
    }

    private static Results allFail(ProduceRecordsRequest request, KafkaErrorDetails error) {
        return new Results(Collections.nCopies(request.records().size(), ResultOrError.failure(error)));
    }

    /** Reads the topic again if the request knows more than the cache. */
    private ResultOrError<Topic> topic(ProduceRecordsRequest request, WriteCondition condition) {
        Set<Integer> named = new HashSet<>(condition.endOffsets().keySet());
        request.records().forEach(entry -> entry.partition().ifPresent(named::add));
        return partitions
                .topic(request.topic(), named)
                .then(topic -> isOther(topic, condition)
                        ? partitions.topicNow(request.topic(), List.of())
                        : ResultOrError.of(topic));
    }

    private static boolean isOther(Topic topic, WriteCondition condition) {
        return condition.topicId().filter(id -> !id.equals(topic.id())).isPresent();
    }

    private ConditionalWriteOutcome produce(
            ProduceRecordsRequest request, WriteCondition condition, Topic topic, LongConsumer searched) {
        if (isOther(topic, condition)) {
            return new OtherTopic();
        }
        Optional<String> fault = faultOfPosition(request, condition, topic);
        if (fault.isPresent()) {
            return partitionOfEarlierTry(request, topic)
                    .map(partition -> append(request, topic, partition, NO_OFFSET, Set.of(), searched))
                    .orElseGet(() -> new Invalid(fault.get()));
        }
        int partition = partitionOf(request.records().get(0), topic.partitionCount());
        if (TopicAndPartitionFinder.find(topic, partition) instanceof ResultOrError.Failure<?> missing) {
            return allFail(request, missing.details());
        }
        Set<Bytes> keys = condition.scope() == WriteCondition.Scope.KEY
                ? request.records().stream()
                        .map(entry -> entry.record().key().orElseThrow())
                        .collect(toSet())
                : Set.of();
        return append(request, topic, partition, condition.offsetOf(partition).orElseThrow(), keys, searched);
    }

    /**
     * Says why the request has no certain partition and offset. A request that passes goes to the same partition each
     * time that it passes, also if partitions are added between its tries. So it cannot be stored twice.
     */
    private static Optional<String> faultOfPosition(
            ProduceRecordsRequest request, WriteCondition condition, Topic topic) {
        int count = topic.partitionCount();
        if (count > 1 && request.hasRecordWithoutKeyOrPartition()) {
            return Optional.of("A record with a condition needs a key or a partition, because the topic has " + count
                    + " partitions and an offset belongs to one of them.");
        }
        Set<Integer> chosen = request.records().stream()
                .map(entry -> partitionOf(entry, count))
                .collect(toSet());
        if (chosen.size() > 1) {
            return Optional.of("The records of a conditional write must all go to one partition, but these go to "
                    + chosen.size() + " partitions. Send one request for each partition.");
        }
        int partition = chosen.iterator().next();
        if (condition.offsetOf(partition).isEmpty()) {
            return Optional.of(
                    "The records go to partition " + partition + ", but the condition has no offset for it.");
        }
        Set<Integer> listed = condition.endOffsets().keySet();
        if (!listed.stream().allMatch(topic::hasPartition)) {
            return Optional.of("The condition has an offset for a partition that does not exist."
                    + " The topic's highest partition number is " + (count - 1) + ".");
        }
        boolean isNamed =
                request.records().stream().anyMatch(entry -> entry.partition().isPresent());
        if (topic.hasGrown() && !isNamed && listed.size() != 1 && listed.size() != count) {
            return Optional.of("Partitions were added to the topic, so a key may have moved, and the offset may"
                    + " belong to another partition. Specify the partition of the records, or read the key again.");
        }
        return Optional.empty();
    }

    /** Looks for the request's idempotency key wherever it went while the topic had fewer partitions. */
    private Optional<Integer> partitionOfEarlierTry(ProduceRecordsRequest request, Topic topic) {
        if (!topic.hasGrown() || request.idempotencyKey().isEmpty()) {
            return Optional.empty();
        }
        List<Integer> earlier = IntStream.rangeClosed(1, topic.partitionCount())
                .mapToObj(count -> partitionOf(request.records().get(0), count))
                .distinct()
                .filter(topic::hasPartition)
                .toList();
        return records.findKey(request, topic, earlier);
    }

    private static int partitionOf(RecordWithPartition entry, int partitionCount) {
        return entry.partition()
                .or(() -> entry.record().partitionByKey(partitionCount))
                .orElse(0);
    }

    private ConditionalWriteOutcome append(
            ProduceRecordsRequest request,
            Topic topic,
            int partition,
            long offset,
            Set<Bytes> keys,
            LongConsumer searched) {
        ConditionCheck check = checks.create(topic, partition, offset, keys, request.deadline(), searched);
        List<ResultOrError<RecordAppendResult>> results = records.produceOnCondition(request, topic, partition, check);
        if (results.get(0) instanceof ResultOrError.Failure<RecordAppendResult> failed) {
            return failed.details().equals(AppendDecision.CONDITION_UNMET)
                    ? check.unmet().orElseThrow()
                    : new Results(results);
        }
        return new Results(results);
    }
}
