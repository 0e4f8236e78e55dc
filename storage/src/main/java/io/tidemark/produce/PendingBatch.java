package io.tidemark.produce;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TopicPartitionLookup.ResolvedPartition;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerTransaction;
import io.tidemark.producer.TransactionalBatchRules;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.record.WriteStartDeadline;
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
    private final ResolvedPartition found;
    private final ValidatedBatch content;
    private final Client client;

    private long staleUntil;
    private Optional<ProducerBatchOrderEnforcer.QueuePosition> queuePosition = Optional.empty();
    private Optional<BatchReference.InObject> reference = Optional.empty();
    private OffloadedState offloaded = new OffloadedState(0, Optional.empty());
    private Optional<ConfirmedTransaction> confirmed = Optional.empty();
    private Optional<ProducerTransaction> firstMet;
    private boolean isSentAgain;
    private boolean outcomeUnknown;
    private boolean isDuplicate;
    private Optional<ResultOrError<BatchAppendResult>> answer = Optional.empty();

    /** @param name the partition as the client has named it */
    PendingBatch(TopicPartition name, ResolvedPartition found, ValidatedBatch content, Client client) {
        this.name = name;
        this.found = found;
        this.content = content;
        this.client = client;
        this.firstMet = client.leader().flatMap(ProduceRequest.Leader::transaction);
    }

    /** The fields of the {@link ProduceRequest} that apply to all its batches. */
    record Client(
            Optional<String> transactionalId,
            boolean addsPartitions,
            WriteStartDeadline deadline,
            Optional<ProduceRequest.Leader> leader) {}

    /**
     * Cached state of this batch's producer. Maintenance moves an idle producer's state from the head into a separate
     * item. The cache avoids reading that item for each append attempt.
     *
     * @param validUpTo the high watermark before the item was read. The cache is stale once maintenance moves any
     *     producer that has appended since then.
     */
    private record OffloadedState(long validUpTo, Optional<ProducerState> state) {}

    /**
     * A transaction that the coordinator has confirmed as open. {@code fencingCounter} and {@code highWatermark} come
     * from the head, read before asking the coordinator. Comparing them with a newer head shows whether the transaction
     * may have ended since.
     */
    private record ConfirmedTransaction(ProducerTransaction transaction, long fencingCounter, long highWatermark) {
        /**
         * Returns whether the transaction may have ended since the coordinator confirmed that it is open.
         *
         * <p>Ending a transaction increments the head's fencing counter, or stores a new producer epoch in the head.
         * But maintenance moves idle producers out of the head, which hides their new epoch. So this method also
         * returns true if maintenance may have moved this producer.
         */
        boolean mayHaveEnded(PartitionHead now) {
            return now.fencing().fencingCounter() != fencingCounter
                    || now.fencing().offloadedBelow() > highWatermark;
        }
    }

    /**
     * The first batch of a transaction in a partition.
     *
     * @param head the partition head, read before the call to the transaction coordinator
     */
    record BegunTransaction(PendingBatch batch, PartitionHead head) {
        ProducerEpoch producer() {
            return TransactionalBatchRules.producerEpoch(
                    batch.content().producer().orElseThrow());
        }

        /** Returns the grouping key: batches with equal keys share one call to the transaction coordinator. */
        List<Object> key() {
            return List.of(producer(), batch.transactionalId(), batch.addsPartitions());
        }
    }

    TopicPartition name() {
        return name;
    }

    ResolvedPartition found() {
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

    WriteStartDeadline deadline() {
        return client.deadline();
    }

    /** Returns the fencing token of the server that appends to an internal topic. Empty for a client's batch. */
    Optional<String> leaderToken() {
        return client.leader().map(ProduceRequest.Leader::leaderToken);
    }

    /**
     * Returns the moment up to which a read of the head counts as stale for this batch. Never use a stale head to
     * reject the batch or to report a duplicate.
     *
     * <p>The moment is the batch's arrival, or the coordinator's later confirmation of its transaction. It is not a
     * clock time, but the value of a counter that orders events in this process.
     */
    long staleUntil() {
        return staleUntil;
    }

    void arrived(long logicalTime, Optional<ProducerBatchOrderEnforcer.QueuePosition> newPosition) {
        staleUntil = logicalTime;
        queuePosition = newPosition;
    }

    Optional<ProducerBatchOrderEnforcer.QueuePosition> queuePosition() {
        return queuePosition;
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
     * Returns whether {@link #offloadedState()} is still up to date. That is the producer's state, cached from the
     * separate item to which maintenance moves an idle producer. Call this only if the head does not list the producer.
     */
    boolean knowsOffloadedState(PartitionHead head) {
        return head.fencing().offloadedBelow() <= offloaded.validUpTo();
    }

    Optional<ProducerState> offloadedState() {
        return offloaded.state();
    }

    /**
     * Caches the state of this batch's producer, read from the separate item to which maintenance moves an idle
     * producer.
     *
     * @param before the partition head. Read it before the producer's item. Otherwise an outdated state could look up
     *     to date.
     */
    void setOffloadedState(PartitionHead before, Optional<ProducerState> state) {
        offloaded = new OffloadedState(before.offsets().high(), state);
    }

    /** Returns the transaction that the coordinator confirmed as open; empty if it may have ended by now. */
    Optional<ProducerTransaction> confirmedTransaction(PartitionHead head) {
        return confirmed.filter(before -> !before.mayHaveEnded(head)).map(ConfirmedTransaction::transaction);
    }

    /**
     * Returns whether the batch may be appended to this transaction.
     *
     * <p>A batch is bound to the first transaction that is found open after the batch arrives. Otherwise a delayed
     * batch could join the next transaction, which has the same epoch in clients before Kafka 4.0.
     *
     * @param isCurrent whether the transaction was certainly open at some time after the batch arrived
     */
    boolean mayJoin(ProducerTransaction transaction, boolean isCurrent) {
        if (firstMet.isEmpty() && isCurrent) {
            firstMet = Optional.of(transaction);
        }
        return firstMet.isEmpty() || firstMet.get().equals(transaction);
    }

    /**
     * Records the coordinator's confirmation that the transaction is open in this partition.
     *
     * @param before the head, read before asking the coordinator
     * @param logicalTime the value of this process's event counter, {@code PartitionHeadStore.nextLogicalTime()}, after
     *     the coordinator's response. Heads that were read earlier count as stale.
     */
    void transactionConfirmed(ProducerTransaction transaction, PartitionHead before, long logicalTime) {
        confirmed = Optional.of(new ConfirmedTransaction(
                transaction, before.fencing().fencingCounter(), before.offsets().high()));
        staleUntil = logicalTime;
    }

    /**
     * Returns whether Tidemark rejected this batch for reusing a sequence number, and the client sent it again.
     *
     * <p>A batch with a sequence number from an earlier transaction could be a delayed duplicate. The retry proves that
     * the client still waits for this batch, so Tidemark accepts it.
     */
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

    /** Returns whether the log already contained the batch. If so, the client gets the original offsets. */
    boolean isDuplicate() {
        return isDuplicate;
    }

    void setDuplicate() {
        isDuplicate = true;
    }

    Optional<ResultOrError<BatchAppendResult>> answer() {
        return answer;
    }

    /** Sets the result for the client. From now on, the next batch of the same producer may be appended. */
    void answer(ResultOrError<BatchAppendResult> newAnswer) {
        answer = Optional.of(newAnswer);
        Optional<KafkaErrorDetails> refusal = newAnswer instanceof ResultOrError.Failure<BatchAppendResult> refused
                ? Optional.of(refused.details())
                : Optional.empty();
        queuePosition.ifPresent(taken -> taken.leave(refusal));
    }

    /** Fails the batch with this error, or with {@code OUTCOME_UNKNOWN} if the batch may already be in the log. */
    void fail(KafkaErrorDetails error) {
        answer(ResultOrError.failure(outcomeUnknown ? BatchAppendResult.OUTCOME_UNKNOWN : error));
    }

    /** Runs an action for this batch. If the action throws an exception, the batch fails. */
    void guard(Runnable action) {
        ResultOrError<Boolean> done = PartitionErrorConverter.guard(name, () -> {
            action.run();
            return ResultOrError.of(true);
        });
        // a batch that already has a result keeps it, even if a later step fails
        if (done instanceof ResultOrError.Failure<Boolean> failed && answer.isEmpty()) {
            fail(failed.details());
        }
    }

    /** Returns whether the batch has a producer id, and no earlier batch of this producer is pending. */
    boolean isFirstOfProducer() {
        return content.producer().isPresent()
                && queuePosition
                        .filter(ProducerBatchOrderEnforcer.QueuePosition::isFirst)
                        .isPresent();
    }

    /** Sets a successful result, with the batch's offsets in the log. */
    void appendedAt(long baseOffset, PartitionHead head) {
        answer(ResultOrError.of(new BatchAppendResult(
                baseOffset,
                baseOffset + content.recordCount() - 1,
                content.logAppendTimeMs(),
                head.offsets().low())));
    }
}
