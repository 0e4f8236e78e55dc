package io.tidemark.produce;

import io.tidemark.common.ResultOrError;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import java.util.List;

/**
 * Adds partitions to a transaction in the transaction coordinator (KIP-890). This must happen before the transaction
 * writes to a partition. Otherwise, the coordinator would not know that this partition needs a marker when the
 * transaction ends.
 */
@FunctionalInterface
public interface TransactionPartitionAdder {
    /**
     * Adds these partitions to the producer's transaction, and stores the new list of partitions. If no transaction is
     * open, begins one.
     *
     * @param adds true to add the partitions; false to only check that they were already added. Pass false for clients
     *     before Kafka 4.0, which send AddPartitionsToTxn themselves.
     * @return the open transaction, or an error if the producer must not write to these partitions
     * @throws io.tidemark.store.StoreUnavailableException if it is unknown whether the partitions were added
     */
    ResultOrError<ProducerAndTransactionNumber> add(
            String transactionalId, ProducerEpoch producer, List<ResolvedPartition> partitions, boolean adds);
}
