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
     * Cached epoch and sequence numbers of this batch's producer.
     *
     * <p>Maintenance or an append moves the state of an idle producer from the head into a separate item
     * ("offloading"). This cache avoids reading that item again for each append attempt.
     *
     * @param validUpTo the high watermark just before the item was read. If the producer writes again and is offloaded
     *     again, the item changes. The head does not say which producers were offloaded. So the cache counts as stale
     *     once any offloaded producer has a batch at or above this offset.
     */
    private record OffloadedState(long validUpTo, Optional<ProducerState> state) {}

    /**
     * A transaction that the coordinator has confirmed as open. It can still end before the batch is appended. To
     * detect that later, this record keeps two values that the head had before the coordinator was asked.
     *
     * @param fencingCounter a counter in the head. Ending a transaction can increment it, so that delayed appends to
     *     that transaction fail.
     */
    private record ConfirmedTransaction(ProducerTransaction transaction, long fencingCounter, long highWatermark) {
        /**
         * Returns whether the transaction may have ended since the coordinator confirmed that it is open.
         *
         * <p>Ending a transaction can increment the head's {@code fencingCounter}. So a changed counter gives true.
         *
         * <p>Ending a transaction can instead raise the producer's epoch in the head. But maintenance or an append can
         * later move the producer's state to a separate item. The head then no longer shows the new epoch. So the
         * result is also true if such a move may have happened.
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

    /**
     * Returns the fencing token of the server that writes this batch to an internal topic. Only the partition's leader
     * may write there, so the append fails if another server has become leader. Empty for a client's batch.
     */
    Optional<String> leaderToken() {
        return client.leader().map(ProduceRequest.Leader::leaderToken);
    }

    /**
     * Returns when this batch arrived or, if later, when the coordinator confirmed its transaction.
     *
     * <p>A partition head that was read before then may lack the producer's latest writes. Never use such a head to
     * reject the batch or to report a duplicate.
     *
     * @return not a clock time, but a value of a counter that orders events in this process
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
     * Returns whether this batch has an up-to-date copy of its producer's state.
     *
     * <p>The state of an idle producer moves from the head to a separate item. This batch caches that item. If the
     * result is false, the caller must read the item. Call this only if the head has no state for the producer.
     */
    boolean knowsOffloadedState(PartitionHead head) {
        return head.fencing().offloadedBelow() <= offloaded.validUpTo();
    }

    Optional<ProducerState> offloadedState() {
        return offloaded.state();
    }

    /**
     * Caches the state of this batch's producer. An idle producer's state is in a separate item, not in the head. With
     * the cache, later append attempts need not read that item again.
     *
     * @param before the partition head, used to detect later whether the cache is stale. Read the head before the
     *     producer's item. Otherwise a stale state could look up to date.
     */
    void setOffloadedState(PartitionHead before, Optional<ProducerState> state) {
        offloaded = new OffloadedState(before.offsets().high(), state);
    }

    /**
     * Returns this batch's transaction, if the transaction coordinator has already confirmed that it is open. Returns
     * empty if there is no confirmation yet, or if the transaction may have ended since then.
     */
    Optional<ProducerTransaction> confirmedTransaction(PartitionHead head) {
        return confirmed.filter(before -> !before.mayHaveEnded(head)).map(ConfirmedTransaction::transaction);
    }

    /**
     * Returns whether this batch may become part of the given transaction.
     *
     * <p>A delayed batch must not join its producer's next transaction. The epoch cannot prevent that, because clients
     * before Kafka 4.0 keep one epoch for many transactions. So the batch remembers the first transaction that it finds
     * open, and refuses all others.
     *
     * @param isCurrent true if the transaction was certainly open after the batch arrived. If false, the transaction
     *     comes from a cached head that may be stale, so the batch does not remember it.
     */
    boolean mayJoin(ProducerTransaction transaction, boolean isCurrent) {
        if (firstMet.isEmpty() && isCurrent) {
            firstMet = Optional.of(transaction);
        }
        return firstMet.isEmpty() || firstMet.get().equals(transaction);
    }

    /**
     * Remembers that the coordinator has confirmed this batch's transaction as open in this partition. A head that was
     * cached before the confirmation may be stale. It must not be used to reject this batch.
     *
     * @param before the head, read before asking the coordinator
     * @param confirmedAt when the coordinator responded. This is not a clock time, but a value of a counter that orders
     *     events in this process.
     */
    void transactionConfirmed(ProducerTransaction transaction, PartitionHead before, long confirmedAt) {
        confirmed = Optional.of(new ConfirmedTransaction(
                transaction, before.fencing().fencingCounter(), before.offsets().high()));
        staleUntil = confirmedAt;
    }

    /**
     * Returns whether Tidemark has rejected this batch once on purpose, and the client has sent it again.
     *
     * <p>Some clients reuse a sequence number from an earlier transaction. Their new batch then looks like a delayed
     * duplicate of an old batch. To tell the two apart, Tidemark rejects the batch once. If the batch is new, the
     * client retries, and Tidemark accepts the retry. If it is old, the client no longer waits for a response, and does
     * not retry.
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
