package io.tidemark.produce;

import io.tidemark.common.RequestDeadline;
import io.tidemark.producer.ProducerAndTransactionNumber;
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
        RequestDeadline deadline,
        Optional<Leader> leader) {
    public ProduceRequest {
        batches = List.copyOf(batches);
    }

    /**
     * Extra request fields for a Tidemark server that appends to an internal topic, such as {@code __consumer_offsets}.
     * Only one server, the leader, may append to each partition of such a topic.
     *
     * <p>In a request with these fields, Tidemark replaces the sequence numbers of transactional batches. Kafka's group
     * coordinator gives all of them the number 0, so they would look like duplicates.
     *
     * @param leaderToken fencing token; the append fails if another server now leads the partition
     * @param transaction the batch's transaction; the append fails if it has ended
     */
    public record Leader(String leaderToken, Optional<ProducerAndTransactionNumber> transaction) {}

    /** Creates a request that comes from a client, not from a Tidemark server. */
    public ProduceRequest(
            Optional<String> transactionalId,
            List<PartitionBatch> batches,
            boolean addsPartitions,
            RequestDeadline deadline) {
        this(transactionalId, batches, addsPartitions, deadline, Optional.empty());
    }

    /** Creates a client request that itself adds its partitions to the transaction, as in Kafka 4.0. */
    public ProduceRequest(Optional<String> transactionalId, List<PartitionBatch> batches, RequestDeadline deadline) {
        this(transactionalId, batches, true, deadline);
    }

    /** Creates a request without a deadline. */
    public ProduceRequest(Optional<String> transactionalId, List<PartitionBatch> batches) {
        this(transactionalId, batches, RequestDeadline.NONE);
    }
}
