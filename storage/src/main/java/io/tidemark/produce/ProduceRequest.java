package io.tidemark.produce;

import io.tidemark.producer.ProducerTransaction;
import io.tidemark.record.CommitDeadline;
import java.util.List;
import java.util.Optional;

/**
 * Record batches to append, at most one for each partition. Each partition gets its own answer.
 *
 * @param transactionalId the transactional id of the producer; transactional batches need it
 * @param addsPartitions whether the request adds its partitions to the transaction. False for clients before Kafka 4.0,
 *     which add partitions with AddPartitionsToTxn before this request.
 * @param deadline after this time, the request starts no new work. If a batch is rejected for this reason, it was not
 *     appended.
 * @param leader the server that appends to an internal topic; empty for requests of clients
 */
public record ProduceRequest(
        Optional<String> transactionalId,
        List<PartitionBatch> batches,
        boolean addsPartitions,
        CommitDeadline deadline,
        Optional<Leader> leader) {
    public ProduceRequest {
        batches = List.copyOf(batches);
    }

    /**
     * The server that leads a partition of an internal topic. Its transactional batches have no valid sequence numbers,
     * so Tidemark assigns them.
     *
     * @param lead the value that identifies this server in the head of the partition. If the head contains another
     *     value, the batch is rejected.
     * @param transaction the transaction to which the batch belongs. If it has ended, the batch is rejected.
     */
    public record Leader(String lead, Optional<ProducerTransaction> transaction) {}

    /** Creates a request of a client. */
    public ProduceRequest(
            Optional<String> transactionalId,
            List<PartitionBatch> batches,
            boolean addsPartitions,
            CommitDeadline deadline) {
        this(transactionalId, batches, addsPartitions, deadline, Optional.empty());
    }

    /** Creates a request that adds its partitions to the transaction. */
    public ProduceRequest(Optional<String> transactionalId, List<PartitionBatch> batches, CommitDeadline deadline) {
        this(transactionalId, batches, true, deadline);
    }

    /** Creates a request without a deadline. */
    public ProduceRequest(Optional<String> transactionalId, List<PartitionBatch> batches) {
        this(transactionalId, batches, CommitDeadline.NONE);
    }
}
