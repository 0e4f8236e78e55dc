package io.tidemark.produce;

import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.TransactionalBatchRules;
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
    private final ResolvedPartition found;
    private final ValidatedBatch content;
    private final Client client;

    /** A head that was requested up to this {@code PartitionHeadStore.nextLogicalTime} is too old for this batch. */
    private long staleUntil;

    private Optional<ProducerBatchOrderEnforcer.QueuePosition> queuePosition = Optional.empty();
    private Optional<BatchReference.InObject> reference = Optional.empty();
    private OffloadedState offloaded = new OffloadedState(0, Optional.empty());
    private Optional<ConfirmedTransaction> confirmed = Optional.empty();
    private Optional<ProducerAndTransactionNumber> firstSeenTransaction;
    private Optional<ConditionCheck> condition = Optional.empty();
    private Runnable onThrottled = () -> {};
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
        this.firstSeenTransaction = client.leader().flatMap(ProduceRequest.Leader::transaction);
    }

    void onThrottled(Runnable listener) {
        onThrottled = listener;
    }

    /** Notes that a store has throttled a call for this batch. */
    void throttled() {
        onThrottled.run();
    }

    /** The fields of the {@link ProduceRequest} that apply to all its batches. */
    record Client(
            Optional<String> transactionalId,
            boolean addsPartitions,
            RequestDeadline deadline,
            Optional<ProduceRequest.Leader> leader) {}

    /**
     * Cached state of a producer that was moved from the head into a separate item ("offloaded"). With this cache,
     * later append attempts need not read that item again.
     *
     * <p>The item changes if the producer writes again and is offloaded again. The head does not say which producer was
     * offloaded. So the cache is stale once any offloaded producer has written at or above {@code validUpTo}.
     *
     * @param validUpTo the high watermark just before the item was read
     */
    private record OffloadedState(long validUpTo, Optional<ProducerState> state) {}

    /**
     * A transaction that the coordinator has confirmed as open. It can still end before the batch is appended; see
     * {@link #mayHaveEnded}.
     *
     * @param fencingCounter the head's fencing counter before the confirmation. Incrementing this counter cancels all
     *     appends in flight.
     * @param highWatermark the head's high watermark before the confirmation
     */
    private record ConfirmedTransaction(
            ProducerAndTransactionNumber transaction, long fencingCounter, long highWatermark) {
        /**
         * Returns whether the transaction may have ended since the coordinator confirmed that it is open. The end of a
         * transaction changes the head in one of two ways:
         *
         * <ul>
         *   <li>If the producer keeps its epoch, the fencing counter is incremented.
         *   <li>Otherwise the head gets the producer's new epoch, and the epoch check rejects the batch. But that
         *       check can miss the new epoch if the producer's state is then moved out of the head. So this method also
         *       returns true if any producer has written since then and was moved out.
         * </ul>
         */
        boolean mayHaveEnded(PartitionHead now) {
            return now.fencing().fencingCounter() != fencingCounter
                    || now.fencing().offloadedBelow() > highWatermark;
        }
    }

    /**
     * The first batch of a transaction in a partition. Before it is appended, the transaction coordinator must confirm
     * that the transaction is open.
     *
     * @param head the partition head, read before asking the coordinator
     */
    record UnconfirmedTransaction(PendingBatch batch, PartitionHead head) {}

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

    int sizeBytes() {
        return content.bytes().size();
    }

    /** Returns the producer of a batch that has one. */
    ProducerEpoch producerEpoch() {
        return TransactionalBatchRules.producerEpoch(content.producer().orElseThrow());
    }

    /** Returns a value that is equal for all batches that one call to the transaction coordinator can confirm. */
    List<Object> transactionKey() {
        return List.of(producerEpoch(), transactionalId(), addsPartitions());
    }

    Optional<String> transactionalId() {
        return client.transactionalId();
    }

    /**
     * Returns whether the request itself adds its partitions to the transaction, as in version 2 of Kafka's transaction
     * protocol (KIP-890). Older clients, such as KafkaJS, send AddPartitionsToTxn first.
     */
    boolean addsPartitions() {
        return client.addsPartitions();
    }

    RequestDeadline deadline() {
        return client.deadline();
    }

    /**
     * Returns the fencing token of the server that writes this batch to an internal topic. Only the partition's leader
     * may write there, so the append fails if another server has become leader. Empty for a client's batch.
     */
    Optional<String> leaderToken() {
        return client.leader().map(ProduceRequest.Leader::leaderToken);
    }

    /**
     * Returns whether the head was requested after this batch arrived, and after the coordinator confirmed its
     * transaction, if it did. An older head may lack the producer's latest writes. Never use such a head to reject the
     * batch or to report a duplicate.
     */
    boolean isFreshEnough(CachedHead head) {
        return head.isNewerThan(staleUntil);
    }

    void arrived(long logicalTime, Optional<ProducerBatchOrderEnforcer.QueuePosition> newPosition) {
        staleUntil = logicalTime;
        queuePosition = newPosition;
    }

    Optional<ProducerBatchOrderEnforcer.QueuePosition> queuePosition() {
        return queuePosition;
    }

    /** Returns the error with which this batch must fail, because its producer's previous batch has failed. */
    Optional<KafkaErrorDetails> inheritedError() {
        return queuePosition.flatMap(ProducerBatchOrderEnforcer.QueuePosition::inheritedError);
    }

    /** Returns the check of the batch's {@link WriteCondition}, if it has one. */
    Optional<ConditionCheck> condition() {
        return condition;
    }

    void setCondition(ConditionCheck check) {
        condition = Optional.of(check);
    }

    Optional<BatchReference.InObject> reference() {
        return reference;
    }

    void storedIn(ObjectId object, int position) {
        reference = Optional.of(BatchReference.Run.of(object, position, content));
    }

    /**
     * Returns whether the cached {@link OffloadedState} of this batch's producer is still valid. If not, the caller
     * must read the producer's {@code IdleProducerItem}. Call this only if the head has no state for the producer.
     */
    boolean knowsOffloadedState(PartitionHead head) {
        return head.fencing().offloadedBelow() <= offloaded.validUpTo();
    }

    Optional<ProducerState> offloadedState() {
        return offloaded.state();
    }

    /**
     * Caches the producer's state that was read from its separate item; see {@link OffloadedState}.
     *
     * @param before a head that was read before the item. With a newer head, the cache could count as valid although
     *     the item has changed between the two reads.
     * @param state empty if the producer has no such item
     */
    void setOffloadedState(PartitionHead before, Optional<ProducerState> state) {
        offloaded = new OffloadedState(before.offsets().high(), state);
    }

    /**
     * Returns this batch's transaction, if the transaction coordinator has already confirmed that it is open. Returns
     * empty if there is no confirmation yet, or if the transaction may have ended since then.
     */
    Optional<ProducerAndTransactionNumber> confirmedTransaction(PartitionHead head) {
        return confirmed.filter(before -> !before.mayHaveEnded(head)).map(ConfirmedTransaction::transaction);
    }

    /**
     * Binds this batch to the transaction, unless it is bound to another one. Returns whether the batch may join it.
     *
     * <p>A delayed batch must not join its producer's next transaction. The epoch cannot prevent that, because clients
     * before Kafka 4.0 keep one epoch for many transactions. So the first call binds this batch to {@code transaction}.
     * Later calls return false for any other transaction.
     *
     * @param isCurrent false if {@code transaction} comes from a head that may be stale. Then this call does not bind
     *     the batch to the transaction, which may have ended before the batch arrived.
     */
    boolean tryBindTo(ProducerAndTransactionNumber transaction, boolean isCurrent) {
        if (firstSeenTransaction.isEmpty() && isCurrent) {
            firstSeenTransaction = Optional.of(transaction);
        }
        return firstSeenTransaction.isEmpty() || firstSeenTransaction.get().equals(transaction);
    }

    /**
     * Remembers that the coordinator has confirmed this batch's transaction as open in this partition.
     *
     * @param before the head, read before asking the coordinator
     * @param confirmedAt the logical time of the coordinator's response. Heads requested before then count as stale;
     *     see {@link #isFreshEnough}.
     */
    void transactionConfirmed(ProducerAndTransactionNumber transaction, PartitionHead before, long confirmedAt) {
        confirmed = Optional.of(new ConfirmedTransaction(
                transaction, before.fencing().fencingCounter(), before.offsets().high()));
        staleUntil = confirmedAt;
    }

    /**
     * Returns whether this batch is the client's retry after the error {@link AppendDecision#USED_SEQUENCE}. Such a
     * retry is appended as a new batch, although an earlier transaction has used its sequence number.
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

    boolean isOutcomeUnknown() {
        return outcomeUnknown;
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

    /** Runs one step of appending this batch. If the step throws, the client gets an error for this batch. */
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

    /**
     * Returns whether this batch is first in its producer's queue of batches that wait to be appended. Returns false
     * for a batch without a producer id.
     */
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
