package io.tidemark.cluster;

import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.TransactionCoordinator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes to the partitions of internal topics. Each of these partitions has one leader at a time. Appends of former
 * leaders are rejected, even if they do not know yet that they were replaced. Any process may write transaction
 * markers, not only the leader.
 *
 * <p>Thread-safe.
 */
public final class InternalTopicWriter {
    private final TopicAndPartitionFinder partitions;
    private final PartitionHeadStore heads;
    private final BatchProduceService append;
    private final TransactionCoordinator coordinator;

    public InternalTopicWriter(
            TopicAndPartitionFinder partitions,
            PartitionHeadStore heads,
            BatchProduceService append,
            TransactionCoordinator coordinator) {
        this.partitions = partitions;
        this.heads = heads;
        this.append = append;
        this.coordinator = coordinator;
    }

    /**
     * Returns the id of each partition's leader, as set by {@link #becomeLeader}, in partition order. An element is
     * empty if the partition has no leader. Reads all heads with one request.
     */
    public List<Optional<String>> leaders(Topic topic) {
        List<PartitionId> ids = topic.partitions();
        Map<PartitionId, PartitionHead> read = heads.readAll(ids);
        return ids.stream()
                .map(id -> Optional.ofNullable(read.get(id))
                        .flatMap(head -> head.fencing().leaderToken()))
                .toList();
    }

    /**
     * Makes a server the leader of an internal partition, so that only this server can append records to it. Uses a
     * compare-and-set. Afterwards, even in-flight appends of the old leader are rejected.
     *
     * @param expected id of the current leader; empty if there is none
     * @param next id of the new leader; must never have been used before
     * @return the high watermark when the leader changed; FENCED_LEADER_EPOCH if {@code expected} is not the leader
     * @throws io.tidemark.store.StoreUnavailableException if it is unknown whether the leader was replaced
     */
    public ResultOrError<Long> becomeLeader(TopicPartition partition, Optional<String> expected, String next) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(expected.map(leaderToken ->
                                ItemCondition.equal(PartitionHead.LEADER_TOKEN, ItemValue.of(leaderToken)))
                        .orElseGet(() -> ItemCondition.absent(PartitionHead.LEADER_TOKEN)))
                .set(PartitionHead.LEADER_TOKEN, ItemValue.of(next))
                .build();
        return partitions.find(partition).then(found -> {
            if (heads.update(found.id(), update) instanceof ConditionalWriteResult.Applied<PartitionHead> applied) {
                return ResultOrError.of(applied.item().offsets().high());
            }
            return ResultOrError.failure(KafkaError.FENCED_LEADER_EPOCH, "Another server has become the leader.");
        });
    }

    /**
     * Adds the partition to a transaction, like AddPartitionsToTxn. Call it before appending a transactional batch.
     *
     * @param addIfMissing if false, only verifies that the partition is already in the transaction
     * @param deadline after this deadline, no partition is added
     */
    public ResultOrError<ProducerAndTransactionNumber> addToTransaction(
            TopicPartition partition,
            String transactionalId,
            ProducerEpoch producer,
            boolean addIfMissing,
            RequestDeadline deadline) {
        return PartitionErrorConverter.guard(
                partition,
                () -> partitions
                        .find(partition)
                        .then((ResolvedPartition found) -> coordinator.addPartitions(
                                transactionalId, producer, List.of(found), addIfMissing, deadline)));
    }

    /**
     * Appends one batch, and returns its offsets or an error.
     *
     * <p>Do not retry after FENCED_LEADER_EPOCH: another server is the leader now. After REQUEST_TIMED_OUT, the batch
     * may or may not be in the log.
     *
     * @param adds whether the append also adds the partition to the producer's transaction
     */
    public ResultOrError<BatchAppendResult> append(
            PartitionBatch batch, Optional<String> transactionalId, boolean adds, ProduceRequest.Leader leader) {
        ProduceRequest request =
                new ProduceRequest(transactionalId, List.of(batch), adds, RequestDeadline.NONE, Optional.of(leader));
        return append.produce(request).get(0);
    }
}
