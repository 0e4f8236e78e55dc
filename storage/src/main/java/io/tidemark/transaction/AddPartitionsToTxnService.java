package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adds partitions to an open transaction before the producer writes to them, like Kafka's AddPartitionsToTxn. */
public final class AddPartitionsToTxnService {
    private static final KafkaErrorDetails NOT_ATTEMPTED = new KafkaErrorDetails(
            KafkaError.OPERATION_NOT_ATTEMPTED,
            "Not added: another partition in the request does not exist or cannot be written to.");

    private final TopicAndPartitionFinder partitions;
    private final TransactionCoordinator coordinator;

    public AddPartitionsToTxnService(TopicAndPartitionFinder partitions, TransactionCoordinator coordinator) {
        this.partitions = partitions;
        this.coordinator = coordinator;
    }

    /**
     * Adds all partitions or none. If one partition does not exist, the existing ones get OPERATION_NOT_ATTEMPTED.
     * If a topic cannot be read, they get its error, because librdkafka gives up a transaction after that code.
     *
     * @return one result for each partition, in the order of the list
     */
    public List<ResultOrError<TopicPartition>> add(
            String transactionalId, ProducerEpoch producer, List<TopicPartition> added, RequestDeadline deadline) {
        List<ResultOrError<ResolvedPartition>> answers = added.stream()
                .map(partition -> PartitionErrorConverter.guard(partition, () -> partitions.findWritable(partition)))
                .toList();
        List<ResolvedPartition> found = new ArrayList<>();
        answers.forEach(answer -> answer.map(found::add));
        ResultOrError<ProducerAndTransactionNumber> addedTo = found.size() < answers.size()
                ? ResultOrError.failure(storageError(answers).orElse(NOT_ATTEMPTED))
                : coordinator.addPartitions(transactionalId, producer, found, true, deadline);
        List<ResultOrError<TopicPartition>> results = new ArrayList<>();
        for (int i = 0; i < added.size(); i++) {
            TopicPartition partition = added.get(i);
            results.add(answers.get(i).then(_ -> addedTo.map(_ -> partition)));
        }
        return results;
    }

    private static Optional<KafkaErrorDetails> storageError(List<ResultOrError<ResolvedPartition>> answers) {
        for (ResultOrError<ResolvedPartition> answer : answers) {
            if (answer instanceof ResultOrError.Failure<ResolvedPartition> failed
                    && failed.details().error() == KafkaError.KAFKA_STORAGE_ERROR) {
                return Optional.of(failed.details());
            }
        }
        return Optional.empty();
    }
}
