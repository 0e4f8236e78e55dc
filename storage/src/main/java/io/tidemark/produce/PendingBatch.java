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
     * Cached epoch and sequence numbers of this batch's producer. Maintenance offloads idle producers: it moves their
     * state from the head into separate items. This cache avoids reading the producer's item for each append attempt.
     *
     * @param validUpTo the high watermark before the item was read. If maintenance offloads a producer that wrote at or
     *     above this offset, the item must be read again.
     */
    private record OffloadedState(long validUpTo, Optional<ProducerState> state) {}

    /**
     * A transaction that the coordinator has confirmed as open. It can still end before the batch is appended. To
     * detect that, this record keeps two values of the head, read before asking the coordinator.
     *
     * @param fencingCounter a counter in the head that is incremented to make in-flight appends fail
     */
    private record ConfirmedTransaction(ProducerTransaction transaction, long fencingCounter, long highWatermark) {
        /**
         * Returns whether the transaction may have ended since the coordinator confirmed that it is open.
         *
         * <p>The end of a transaction changes the head in one of two ways. It may increment {@code fencingCounter},
         * which makes in-flight appends fail. Or it stores a new producer epoch. That epoch is no longer visible if
         * maintenance has moved the idle producer out of the head. So this method returns true if the counter has
         * changed, or if the producer may have been moved.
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
     * Returns when this batch arrived or, if later, when the coordinator confirmed its transaction. The value is not a
     * clock time; it comes from a counter that orders events in this process.
     *
     * <p>A cached head that was read before then may lack the producer's latest writes. Never use such a head to reject
     * the batch or to report a duplicate.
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
     * Returns whether this batch's cached copy of its producer's state is up to date. If not, the caller must read the
     * producer's own item, where maintenance stores the state of an idle producer. Call this only if the head does not
     * list the producer.
     */
    boolean knowsOffloadedState(PartitionHead head) {
        return head.fencing().offloadedBelow() <= offloaded.validUpTo();
    }

    Optional<ProducerState> offloadedState() {
        return offloaded.state();
    }

    /**
     * Caches the state of this batch's producer for later append attempts. The state of an idle producer is in a
     * separate item, not in the head, so reading it costs extra.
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
     * <p>A delayed batch must not join its producer's next transaction. The epoch cannot prevent that, because clients
     * before Kafka 4.0 keep one epoch for many transactions. So the batch remembers the first transaction passed with
     * {@code isCurrent} set, and refuses all others.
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
     * Records the coordinator's confirmation that the transaction is open in this partition. A cached head from before
     * the confirmation is then too old to justify rejecting this batch.
     *
     * @param before the head, read before asking the coordinator
     * @param confirmedAt when the coordinator responded, as a value of the counter that orders head reads in this
     *     process
     */
    void transactionConfirmed(ProducerTransaction transaction, PartitionHead before, long confirmedAt) {
        confirmed = Optional.of(new ConfirmedTransaction(
                transaction, before.fencing().fencingCounter(), before.offsets().high()));
        staleUntil = confirmedAt;
    }

    /**
     * Returns whether this batch is the client's retry after a rejection for a reused sequence number.
     *
     * <p>A batch with a sequence number of an earlier transaction could be new, or a delayed duplicate. To find out,
     * Tidemark rejects it once. The client retries only if the batch is new, so Tidemark accepts the retry.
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
