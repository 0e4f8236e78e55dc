package io.tidemark.produce;

import io.tidemark.producer.ProducerTransaction;
import io.tidemark.record.WriteStartDeadline;
import java.util.List;
import java.util.Optional;

/**
 * Record batches to append, at most one for each partition. Each partition gets its own result.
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
        WriteStartDeadline deadline,
        Optional<Leader> leader) {
    public ProduceRequest {
        batches = List.copyOf(batches);
    }

    /**
     * Identifies a server that appends to an internal topic as the partition leader. Tidemark assigns the sequence
     * numbers of this server's transactional batches.
     *
     * @param leaderToken the server's fencing token. The batch is rejected if the partition head holds another token.
     * @param transaction the batch's transaction. The batch is rejected if the transaction has ended.
     */
    public record Leader(String leaderToken, Optional<ProducerTransaction> transaction) {}

    /** Creates a request that comes from a client, not from a Tidemark server. */
    public ProduceRequest(
            Optional<String> transactionalId,
            List<PartitionBatch> batches,
            boolean addsPartitions,
            WriteStartDeadline deadline) {
        this(transactionalId, batches, addsPartitions, deadline, Optional.empty());
    }

    /** Creates a client request with {@code addsPartitions} set to true. */
    public ProduceRequest(Optional<String> transactionalId, List<PartitionBatch> batches, WriteStartDeadline deadline) {
        this(transactionalId, batches, true, deadline);
    }

    /** Creates a request without a deadline. */
    public ProduceRequest(Optional<String> transactionalId, List<PartitionBatch> batches) {
        this(transactionalId, batches, WriteStartDeadline.NONE);
    }
}
