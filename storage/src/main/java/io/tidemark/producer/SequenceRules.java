package io.tidemark.producer;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.record.ProducerIdAndSequence;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a batch of an idempotent producer is appended, is a duplicate, or is rejected. Does no I/O.
 *
 * <p>Kafka's implementation is {@code org.apache.kafka.storage.internals.log.ProducerAppendInfo} and {@code
 * ProducerStateEntry}.
 */
public final class SequenceRules {
    private SequenceRules() {}

    /** Result of checking a batch's epoch and sequence number. */
    public sealed interface Verdict {

        /**
         * The batch has the expected sequence number and can be appended.
         *
         * @param kept the producer's earlier batches to remember for duplicate detection, newest first
         * @param nextSequence the sequence number with which the next batch must begin
         */
        record Next(List<ProducerState.Batch> kept, int nextSequence) implements Verdict {}

        /** The batch was already appended, at this offset. */
        record AlreadyAppended(long baseOffset) implements Verdict {}

        record InvalidBatch(KafkaErrorDetails details) implements Verdict {}
    }

    /**
     * Decides whether to append the batch, treat it as a duplicate, or reject it.
     *
     * @param known the state of the producer in the partition; empty if the partition does not know the producer
     * @param idAndSequence the producer id, epoch and first sequence number of the batch
     */
    public static Verdict decide(Optional<ProducerState> known, ProducerIdAndSequence idAndSequence, int recordCount) {
        int next = SequenceNumbers.after(idAndSequence.baseSequence(), recordCount);
        if (known.isEmpty()) {
            return new Verdict.Next(List.of(), next);
        }
        ProducerState state = known.get();
        if (idAndSequence.producerEpoch() < state.epoch()) {
            return refused(
                    KafkaError.INVALID_PRODUCER_EPOCH,
                    "Producer " + idAndSequence.producerId() + " sent epoch " + idAndSequence.producerEpoch()
                            + ", but the partition has batches with a later epoch."
                            + " A newer instance of this producer is active.");
        }
        if (idAndSequence.producerEpoch() > state.epoch()) {
            return idAndSequence.baseSequence() == 0 ? new Verdict.Next(List.of(), next) : gap(idAndSequence, 0);
        }
        Optional<Long> appendedAt = state.offsetOf(idAndSequence.baseSequence(), recordCount);
        if (appendedAt.isPresent()) {
            return new Verdict.AlreadyAppended(appendedAt.get());
        }
        return idAndSequence.baseSequence() == state.nextSequence()
                ? new Verdict.Next(state.batchesKeptOnAppend(), next)
                : gap(idAndSequence, state.nextSequence());
    }

    /**
     * Returns a copy of {@code idAndSequence} with the sequence number that the partition expects next. Kafka's group
     * coordinator gives all its transactional batches the number 0, so they would otherwise look like duplicates.
     */
    public static ProducerIdAndSequence withNextSequence(
            Optional<ProducerState> known, ProducerIdAndSequence idAndSequence) {
        int next = known.filter(state -> state.epoch() == idAndSequence.producerEpoch())
                .map(ProducerState::nextSequence)
                .orElse(0);
        return new ProducerIdAndSequence(idAndSequence.producerId(), idAndSequence.producerEpoch(), next);
    }

    /**
     * Returns the verdict to append a batch although an earlier transaction has used its sequence number. The caller
     * must make sure that the batch is not a duplicate before it appends the batch.
     *
     * <p>This is a workaround for KafkaJS, which does not advance its sequence number after a lost response.
     *
     * @param transactionStart the first offset of the open transaction; {@link Long#MAX_VALUE} if none is open. Batches
     *     below this offset belong to earlier transactions.
     * @return empty if {@code known} has no batch of an earlier transaction with the same epoch and first sequence
     *     number
     */
    public static Optional<Verdict.Next> reuse(
            ProducerState known, ProducerIdAndSequence idAndSequence, int recordCount, long transactionStart) {
        List<ProducerState.Batch> used = known.downFrom(idAndSequence.baseSequence());
        if (idAndSequence.producerEpoch() != known.epoch()
                || used.isEmpty()
                || used.get(0).baseOffset() >= transactionStart) {
            return Optional.empty();
        }
        int next = SequenceNumbers.after(idAndSequence.baseSequence(), recordCount);
        return Optional.of(new Verdict.Next(used.subList(1, used.size()), next));
    }

    /** Rejects a batch that does not begin with the expected sequence number. */
    public static Verdict gap(ProducerIdAndSequence idAndSequence, int expected) {
        return refused(
                KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "Producer " + idAndSequence.producerId() + " sent a batch with sequence number "
                        + idAndSequence.baseSequence()
                        + ". Expected " + expected + ", or a retry of one of its last "
                        + ProducerState.MAX_BATCHES
                        + " batches.");
    }

    private static Verdict refused(KafkaError error, String message) {
        return new Verdict.InvalidBatch(new KafkaErrorDetails(error, message));
    }
}
