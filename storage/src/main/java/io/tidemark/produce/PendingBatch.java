package io.tidemark.produce;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionFinder.Found;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerTransaction;
import io.tidemark.producer.TransactionalBatchRules;
import io.tidemark.record.CommitDeadline;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * A valid batch that is being appended. Contains everything that this process knows about the batch so far. Used by one
 * thread at a time.
 */
final class PendingBatch {
    private final TopicPartition name;
    private final Found found;
    private final ValidatedBatch content;
    private final Client client;

    private long staleUntil;
    private Optional<ProducerBatchOrder.Place> place = Optional.empty();
    private Optional<BatchReference.InObject> reference = Optional.empty();
    private ParkedState parked = new ParkedState(0, Optional.empty());
    private Optional<ConfirmedTransaction> confirmed = Optional.empty();
    private Optional<ProducerTransaction> firstMet;
    private boolean isSentAgain;
    private boolean outcomeUnknown;
    private boolean isDuplicate;
    private Optional<ResultOrError<BatchAppendResult>> answer = Optional.empty();

    /** @param name the partition as the client has named it */
    PendingBatch(TopicPartition name, Found found, ValidatedBatch content, Client client) {
        this.name = name;
        this.found = found;
        this.content = content;
        this.client = client;
        this.firstMet = client.leader().flatMap(ProduceRequest.Leader::transaction);
    }

    /**
     * What the request says about its client.
     *
     * @param addsPartitions see {@link ProduceRequest#addsPartitions}
     * @param leader see {@link ProduceRequest#leader}
     */
    record Client(
            Optional<String> transactionalId,
            boolean addsPartitions,
            CommitDeadline deadline,
            Optional<ProduceRequest.Leader> leader) {}

    /**
     * The state of a parked producer, as it was read from the producer's item.
     *
     * @param validUpTo the state may be stale once the head field {@code parked} is above this offset
     */
    private record ParkedState(long validUpTo, Optional<ProducerState> state) {}

    /**
     * The transaction that the coordinator has confirmed.
     *
     * @param turn the fencing counter {@code turn} in the head before the coordinator was asked
     * @param highWatermark the high watermark before the coordinator was asked
     */
    private record ConfirmedTransaction(ProducerTransaction transaction, long turn, long highWatermark) {
        /**
         * Returns whether the transaction may have ended in this partition since the coordinator was asked. This is
         * possible if the fencing counter {@code turn} was raised. It is also possible if producers were parked,
         * because a parked state with a newer epoch may have expired since.
         */
        boolean mayHaveEnded(PartitionHead now) {
            return now.guards().turn() != turn || now.guards().parked() > highWatermark;
        }
    }

    /**
     * The first batch of a transaction in a partition.
     *
     * @param head the head as it was before the coordinator was asked
     */
    record BegunTransaction(PendingBatch batch, PartitionHead head) {
        ProducerEpoch producer() {
            return TransactionalBatchRules.producerEpoch(
                    batch.content().producer().orElseThrow());
        }

        /** Returns a value that is equal for all batches that can share one call of the coordinator. */
        List<Object> key() {
            return List.of(producer(), batch.transactionalId(), batch.addsPartitions());
        }
    }

    TopicPartition name() {
        return name;
    }

    Found found() {
        return found;
    }

    PartitionId partition() {
        return found.id();
    }

    ValidatedBatch content() {
        return content;
    }

    Optional<String> transactionalId() {
        return client.transactionalId();
    }

    boolean addsPartitions() {
        return client.addsPartitions();
    }

    CommitDeadline deadline() {
        return client.deadline();
    }

    /**
     * Returns the leader id that the head must contain to accept this batch; empty if the batch comes from a client.
     */
    Optional<String> lead() {
        return client.leader().map(ProduceRequest.Leader::lead);
    }

    /**
     * Returns the logical time when the batch arrived, or when the coordinator last confirmed its transaction. Heads
     * that were read before this moment are stale. The batch must not be rejected or treated as a duplicate because of
     * a stale head.
     */
    long staleUntil() {
        return staleUntil;
    }

    void arrived(long moment, Optional<ProducerBatchOrder.Place> newPlace) {
        staleUntil = moment;
        place = newPlace;
    }

    Optional<ProducerBatchOrder.Place> place() {
        return place;
    }

    Optional<BatchReference.InObject> reference() {
        return reference;
    }

    void storedIn(ObjectId object, int position) {
        reference = Optional.of(new BatchReference.InObject(
                object,
                content.transactional(),
                position,
                content.bytes().size(),
                content.recordCount() - 1,
                content.maxTimestampMs()));
    }

    /**
     * Returns whether {@link #parkedState} is up to date. If not, the producer's item must be read again. Call this
     * only if the head does not contain the producer.
     */
    boolean knowsParkedState(PartitionHead head) {
        return head.guards().parked() <= parked.validUpTo();
    }

    Optional<ProducerState> parkedState() {
        return parked.state();
    }

    /** @param before the head as it was before the state was read */
    void setParkedState(PartitionHead before, Optional<ProducerState> state) {
        parked = new ParkedState(before.offsets().high(), state);
    }

    /**
     * Returns the transaction that the coordinator has confirmed. Returns empty if this head shows that the transaction
     * may have ended since.
     */
    Optional<ProducerTransaction> confirmedTransaction(PartitionHead head) {
        return confirmed.filter(before -> !before.mayHaveEnded(head)).map(ConfirmedTransaction::transaction);
    }

    /**
     * Returns whether the batch may be appended to this transaction. A batch belongs to the first open transaction that
     * was found for it, and may not join a later one. Otherwise, a late batch could get into the next transaction,
     * because clients before Kafka 4.0 use one epoch for many transactions.
     *
     * @param isCurrent whether the transaction was open after the batch arrived
     */
    boolean mayJoin(ProducerTransaction transaction, boolean isCurrent) {
        if (firstMet.isEmpty() && isCurrent) {
            firstMet = Optional.of(transaction);
        }
        return firstMet.isEmpty() || firstMet.get().equals(transaction);
    }

    /**
     * Records the coordinator's answer that the transaction is open and includes this partition.
     *
     * @param before the head as it was before the coordinator was asked
     * @param moment value of the counter {@code PartitionHeadStore.nextMoment} after the answer
     */
    void transactionConfirmed(ProducerTransaction transaction, PartitionHead before, long moment) {
        confirmed = Optional.of(new ConfirmedTransaction(
                transaction, before.guards().turn(), before.offsets().high()));
        staleUntil = moment;
    }

    /** Returns whether the client has sent the batch again after the answer {@link AppendDecision#USED_SEQUENCE}. */
    boolean isSentAgain() {
        return isSentAgain;
    }

    void setSentAgain() {
        isSentAgain = true;
    }

    /** Remembers that the batch may already be in the log, because the reply to its append was lost. */
    void setOutcomeUnknown() {
        outcomeUnknown = true;
    }

    /** Returns whether the log already contained the batch. If so, the answer has the offsets of the stored batch. */
    boolean isDuplicate() {
        return isDuplicate;
    }

    void setDuplicate() {
        isDuplicate = true;
    }

    Optional<ResultOrError<BatchAppendResult>> answer() {
        return answer;
    }

    /** Sets the answer for the client. From now on, the next batch of the same producer may be appended. */
    void answer(ResultOrError<BatchAppendResult> newAnswer) {
        answer = Optional.of(newAnswer);
        Optional<KafkaErrorDetails> refusal = newAnswer instanceof ResultOrError.Failure<BatchAppendResult> refused
                ? Optional.of(refused.details())
                : Optional.empty();
        place.ifPresent(taken -> taken.leave(refusal));
    }

    /** Answers with this error, or with {@code OUTCOME_UNKNOWN} if the batch may already be in the log. */
    void fail(KafkaErrorDetails error) {
        answer(ResultOrError.failure(outcomeUnknown ? BatchAppendResult.OUTCOME_UNKNOWN : error));
    }

    /** Runs an action for this batch. If it throws an exception, the batch gets the error as its answer. */
    void guard(Runnable action) {
        ResultOrError<Boolean> done = PartitionErrorConverter.guard(name, () -> {
            action.run();
            return ResultOrError.of(true);
        });
        // a batch that already has an answer keeps it, even if a later step fails
        if (done instanceof ResultOrError.Failure<Boolean> failed && answer.isEmpty()) {
            fail(failed.details());
        }
    }

    /** Returns whether the batch has a producer id, and no earlier batch of this producer is pending. */
    boolean isFirstOfProducer() {
        return content.producer().isPresent()
                && place.filter(ProducerBatchOrder.Place::isFirst).isPresent();
    }

    /** Answers with the offsets of the batch in the log. */
    void appendedAt(long baseOffset, PartitionHead head) {
        answer(ResultOrError.of(new BatchAppendResult(
                baseOffset,
                baseOffset + content.recordCount() - 1,
                content.logAppendTimeMs(),
                head.offsets().low())));
    }
}
