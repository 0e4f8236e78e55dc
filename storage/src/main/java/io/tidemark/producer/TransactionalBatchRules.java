package io.tidemark.producer;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.record.ProducerIdAndSequence;
import java.util.Optional;

/**
 * Adds a transaction check to {@link SequenceRules}. While a producer has an open transaction in a partition, its
 * batches must be transactional and have that transaction's epoch. Does no I/O.
 *
 * <p>Clients before Kafka 4.0 use one epoch for many transactions. This class cannot tell those transactions apart;
 * {@code PendingBatch.tryBindTo} does that.
 *
 * <p>Kafka's implementation is {@code ProducerAppendInfo.appendDataBatch}.
 */
public final class TransactionalBatchRules {
    private TransactionalBatchRules() {}

    /**
     * Decides whether a batch is accepted, is a duplicate, or is rejected.
     *
     * @param known the state of the producer in the partition; empty if the partition does not know the producer
     * @param open producer id and epoch of the producer's open transaction in the partition; empty if none is open
     */
    public static SequenceRules.Verdict decide(
            Optional<ProducerState> known,
            ProducerIdAndSequence idAndSequence,
            int recordCount,
            boolean transactional,
            Optional<ProducerEpoch> open) {
        SequenceRules.Verdict verdict = SequenceRules.decide(known, idAndSequence, recordCount);
        if (!(verdict instanceof SequenceRules.Verdict.Next) || open.isEmpty()) {
            return verdict;
        }
        if (!transactional) {
            return refused(
                    KafkaError.INVALID_TXN_STATE,
                    "Producer " + idAndSequence.producerId()
                            + " has an open transaction in this partition. Until it ends,"
                            + " all batches of this producer must belong to it.");
        }
        return open.get().equals(producerEpoch(idAndSequence))
                ? verdict
                : refused(
                        KafkaError.CONCURRENT_TRANSACTIONS,
                        "An earlier transaction of producer " + idAndSequence.producerId()
                                + " has not ended in this partition yet. Send the batch again.");
    }

    /** Returns the producer id and epoch of a batch, without its sequence number. */
    public static ProducerEpoch producerEpoch(ProducerIdAndSequence idAndSequence) {
        return new ProducerEpoch(idAndSequence.producerId(), idAndSequence.producerEpoch());
    }

    private static SequenceRules.Verdict refused(KafkaError error, String message) {
        return new SequenceRules.Verdict.InvalidBatch(new KafkaErrorDetails(error, message));
    }
}
