package io.tidemark.log;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.LogStartUpdateBuilder;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.FullDisk;
import io.tidemark.store.ObjectStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Raises the log start offset of partitions, like Kafka's DeleteRecords (KIP-107). Readers no longer see the records
 * below the log start. Maintenance deletes the stored data later. Thread-safe.
 *
 * <p>Kafka's implementation is {@code kafka.cluster.Partition.deleteRecordsOnLeader}.
 */
public final class DeleteRecordsService {
    private static final int MAX_ATTEMPTS = 20;

    private final TopicAndPartitionFinder partitions;
    private final TailWriter tails;
    private final PartitionHeadStore heads;
    private final ObjectStore objects;
    private final Executor executor;

    public DeleteRecordsService(
            TopicAndPartitionFinder partitions,
            PartitionHeadStore heads,
            TailWriter tails,
            ObjectStore objects,
            Executor executor) {
        this.partitions = partitions;
        this.tails = tails;
        this.heads = heads;
        this.objects = objects;
        this.executor = executor;
    }

    /** Raises the log start of each partition in the request. Returns the new log start offsets in the same order. */
    public List<ResultOrError<Long>> delete(DeleteRecordsRequest request) {
        Set<Integer> duplicates = DuplicatePartitionInRequestCheck.of(request.partitions().stream()
                .map(DeleteRecordsRequest.PartitionDeletion::partition)
                .toList());
        return ParallelTaskRunner.map(executor, request.partitions(), entry -> {
            if (duplicates.contains(entry.partition())) {
                return DuplicatePartitionInRequestCheck.refuse(entry.partition());
            }
            TopicPartition partition = new TopicPartition(request.topic(), entry.partition());
            return PartitionErrorConverter.guard(partition, () -> delete(partition, entry.beforeOffset()));
        });
    }

    private ResultOrError<Long> delete(TopicPartition partition, Optional<Long> beforeOffset) {
        ResultOrError<ResolvedPartition> found = partitions.findWritable(partition);
        if (isCompactOnly(found)) {
            // The cached topic may have an old value of cleanup.policy. So read the topic from the store before
            // rejecting the request.
            found = partitions.findWritableNow(partition);
        }
        if (isCompactOnly(found)) {
            return ResultOrError.failure(
                    KafkaError.POLICY_VIOLATION,
                    "Topic " + partition.topic()
                            + " is compacted (cleanup.policy=compact), so its records cannot be deleted by"
                            + " offset. They are replaced by newer records with the same key.");
        }
        return found.then(writable -> delete(writable.topic(), writable.id(), beforeOffset));
    }

    private static boolean isCompactOnly(ResultOrError<ResolvedPartition> answer) {
        return answer instanceof ResultOrError.Success<ResolvedPartition> found
                && found.value().topic().config().isCompactOnly();
    }

    private ResultOrError<Long> delete(Topic topic, PartitionId partition, Optional<Long> beforeOffset) {
        Optional<PartitionHead> current = heads.read(partition);
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (current.isEmpty()) {
                return ResultOrError.failure(partitions.missingHead(topic));
            }
            PartitionHead head = current.get();
            long low = head.offsets().low();
            long high = head.offsets().high();
            long newLow = beforeOffset.orElse(high);
            if (newLow < 0 || newLow > high) {
                return ResultOrError.failure(
                        KafkaError.OFFSET_OUT_OF_RANGE,
                        "Offset " + newLow + " is out of range: the log start offset is " + low
                                + " and the end offset is " + high + ".");
            }
            if (newLow <= low) {
                return ResultOrError.of(low);
            }
            tails.scheduleMaintenance(topic.name(), partition);
            switch (heads.update(
                    partition, LogStartUpdateBuilder.move(head, newLow).build())) {
                case ConditionalWriteResult.Applied(var moved) -> {
                    if (FullDisk.blocks(objects)) {
                        tails.freeSpaceInNextRun(topic.name(), partition, moved);
                    }
                    return ResultOrError.of(moved.offsets().low());
                }
                case ConditionalWriteResult.ConditionFailed(var stored) -> current = stored;
            }
        }
        return ResultOrError.failure(
                KafkaError.REQUEST_TIMED_OUT,
                "Other requests changed the log start offset " + MAX_ATTEMPTS
                        + " times during this request. Send the request again.");
    }
}
