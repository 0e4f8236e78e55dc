package io.tidemark.produce;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.SequenceRules;
import io.tidemark.producer.TransactionalBatchRules;
import io.tidemark.record.ProducerIdAndSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The next action for a batch, such as append or reject, given the state of its partition head. */
sealed interface AppendDecision {
    /** Maximum number of batches listed in a partition head. Further appends wait until the batches move to a page. */
    int MAX_TAIL_LENGTH = BatchReferencePage.MAX_REFERENCES;

    /** Maximum number of idempotent producers in a head. */
    int MAX_PRODUCERS = 1_000;

    /**
     * Retriable error for a batch that reuses a sequence number of an earlier transaction.
     *
     * <p>Such a batch is either a delayed duplicate, or a new batch from KafkaJS, which reuses numbers after a lost
     * response. To find out which, Tidemark returns this error and sees whether the client retries. A delayed duplicate
     * is not retried, because its client no longer waits. So a retried batch is new, and Tidemark appends it.
     */
    KafkaErrorDetails USED_SEQUENCE = new KafkaErrorDetails(
            KafkaError.NOT_LEADER_OR_FOLLOWER,
            "An earlier transaction has a batch with this sequence number. If this is a new batch, send it again.");

    KafkaErrorDetails OTHER_TRANSACTION = new KafkaErrorDetails(
            KafkaError.NOT_LEADER_OR_FOLLOWER,
            "The transaction ended while the batch was waiting. The batch was not appended. Send it again.");

    KafkaErrorDetails OTHER_LEADER = new KafkaErrorDetails(
            KafkaError.FENCED_LEADER_EPOCH, "Another server leads this partition now. Nothing was appended.");

    /** The condition of a conditional write is false. The batch's {@link ConditionCheck} has the details. */
    KafkaErrorDetails CONDITION_UNMET = new KafkaErrorDetails(
            KafkaError.INVALID_REQUEST, "The batch was rejected, because the condition of the write is not met.");

    /**
     * Append the batch.
     *
     * @param producer how the append changes the producer's state in the partition head; empty for a batch without
     *     producer
     */
    record Append(Optional<ProducerChange> producer) implements AppendDecision {}

    /**
     * How an append changes the {@link ProducerState} in the head.
     *
     * @param before the old state; empty if the producer is not in the head
     * @param next the next expected sequence number, and the recent batches for duplicate detection
     * @param begun the transaction that this batch opens in the partition, if any
     */
    record ProducerChange(
            ProducerIdAndSequence idAndSequence,
            Optional<ProducerState> before,
            SequenceRules.Verdict.Next next,
            Optional<ProducerAndTransactionNumber> begun) {

        /**
         * Returns the state that the producer has after the append.
         *
         * @param appended the batch that is appended
         * @param minute the time of the append, from {@link ProducerState#minuteOf}
         */
        ProducerState after(ProducerState.Batch appended, int minute) {
            List<ProducerState.Batch> batches = new ArrayList<>();
            batches.add(appended);
            batches.addAll(next.kept());
            return new ProducerState(idAndSequence.producerEpoch(), next.nextSequence(), minute, batches);
        }
    }

    /** Do not append the batch, because it is a duplicate. Return the offset of the stored batch. */
    record Duplicate(long baseOffset) implements AppendDecision {}

    record Reject(KafkaErrorDetails details) implements AppendDecision {}

    /** An action that the caller must perform before it calls {@link AppendDecision#decide} again. */
    enum Prerequisite implements AppendDecision {
        /** Read the head again, because the cached one may be stale. */
        NEWER_HEAD,
        /**
         * Read the producer's {@link io.tidemark.layout.IdleProducerItem}. The producer is not in the head, so it
         * is either new, or its state was moved to that item.
         */
        OFFLOADED_STATE,
        /**
         * A transactional batch can be appended only if the partition is part of the transaction. The caller must ask
         * the transaction coordinator to add the partition, or to confirm that it was added.
         */
        TRANSACTION,
        /** Store the batch again, because its object is so old that maintenance may have deleted it as an orphan. */
        NEW_OBJECT,
        /** Move idle producers from the head to separate items, because the head has reached its producer limit. */
        FEWER_PRODUCERS,
        /** Continue the batch's {@link ConditionCheck}, because it has not reached the high watermark of this head. */
        CHECKED_CONDITION
    }

    /**
     * Decides the next step in appending a batch, based on the cached partition head. A stale head can make a valid
     * batch look invalid or duplicate. So if the head may be stale, returns {@link Prerequisite#NEWER_HEAD} instead of
     * such a decision.
     */
    static AppendDecision decide(CachedHead seen, PendingBatch batch) {
        // The condition is checked last. Otherwise a retried request would conflict with its own records.
        AppendDecision decision = decideWithoutCondition(seen, batch);
        if (!(decision instanceof Append) || batch.condition().isEmpty()) {
            return decision;
        }
        ConditionCheck condition = batch.condition().get();
        if (condition.unmet().isPresent()) {
            return new Reject(CONDITION_UNMET);
        }
        if (condition.checkedUpTo() == seen.head().offsets().high()) {
            return decision;
        }
        return batch.isFreshEnough(seen) ? Prerequisite.CHECKED_CONDITION : Prerequisite.NEWER_HEAD;
    }

    private static AppendDecision decideWithoutCondition(CachedHead seen, PendingBatch batch) {
        // Clients' partitions have no leader. But each partition of an internal topic is written only by the server
        // that coordinates its groups, which proves that with a leader token; see docs/internals/coordinators.md.
        boolean hasOtherLeader = batch.leaderToken().isPresent()
                && !batch.leaderToken().equals(seen.head().fencing().leaderToken());
        if (hasOtherLeader) {
            return batch.isFreshEnough(seen) ? new Reject(OTHER_LEADER) : Prerequisite.NEWER_HEAD;
        }
        Optional<ProducerIdAndSequence> idAndSequence = batch.content().producer();
        if (idAndSequence.isEmpty()) {
            return appendUnlessTooOld(batch, seen.head(), Optional.empty());
        }
        PartitionHead head = seen.head();
        Optional<ProducerState> inHead = head.knownProducer(idAndSequence.get().producerId());
        if (inHead.isEmpty() && !batch.knowsOffloadedState(head)) {
            return Prerequisite.OFFLOADED_STATE;
        }
        Optional<ProducerState> known = inHead.isPresent() ? inHead : batch.offloadedState();
        return switch (judge(known, idAndSequence.get(), batch, head)) {
            case SequenceRules.Verdict.Next next -> {
                AppendDecision decision = append(next, inHead, seen, batch);
                yield decision == Prerequisite.FEWER_PRODUCERS && !batch.isFreshEnough(seen)
                        ? Prerequisite.NEWER_HEAD
                        : decision;
            }
            case SequenceRules.Verdict.AlreadyAppended duplicate ->
                confirm(new Duplicate(duplicate.baseOffset()), known, inHead, seen, batch);
            case SequenceRules.Verdict.InvalidBatch invalid
            when waitsForLastTransaction(invalid, batch, head) -> Prerequisite.TRANSACTION;
            case SequenceRules.Verdict.InvalidBatch invalid ->
                confirm(new Reject(invalid.details()), known, inHead, seen, batch);
        };
    }

    /**
     * Returns the given decision not to append a batch, with two exceptions: the head may be stale, or the batch may be
     * a new one that {@linkplain #reuse reuses} a sequence number.
     */
    private static AppendDecision confirm(
            AppendDecision notAppended,
            Optional<ProducerState> known,
            Optional<ProducerState> inHead,
            CachedHead seen,
            PendingBatch batch) {
        if (!batch.isFreshEnough(seen)) {
            return Prerequisite.NEWER_HEAD;
        }
        Optional<SequenceRules.Verdict.Next> reuse = known.flatMap(state -> reuse(state, batch, seen.head()));
        if (reuse.isPresent()) {
            return batch.isSentAgain() ? append(reuse.get(), inHead, seen, batch) : new Reject(USED_SEQUENCE);
        }
        return notAppended;
    }

    private static SequenceRules.Verdict judge(
            Optional<ProducerState> known,
            ProducerIdAndSequence idAndSequence,
            PendingBatch batch,
            PartitionHead head) {
        // An HTTP request with an Idempotency-Key acts as a producer of one batch, with an id from a reserved range. If
        // the partition knows that id, the request is a repetition.
        if (IdempotencyKey.isProducerId(idAndSequence.producerId()) && known.isPresent()) {
            return IdempotencyKey.judgeRepeated(
                    known.get(), idAndSequence, batch.content().recordCount());
        }
        boolean transactional = batch.content().transactional();
        // In version 2 of Kafka's transaction protocol (KIP-890), each transaction has a new epoch, and starts at
        // sequence number 0. If the partition does not know the producer, any other number means that a batch is
        // missing.
        boolean mustStartAtZero = known.isEmpty() && transactional && batch.addsPartitions();
        if (mustStartAtZero && idAndSequence.baseSequence() != 0) {
            return SequenceRules.gap(idAndSequence, 0);
        }
        // Kafka's group coordinator gives all its transactional batches the sequence number 0. They would look like
        // duplicates, so they get the expected number instead.
        boolean isFromCoordinator = batch.leaderToken().isPresent();
        return TransactionalBatchRules.decide(
                known,
                isFromCoordinator ? SequenceRules.withNextSequence(known, idAndSequence) : idAndSequence,
                batch.content().recordCount(),
                transactional,
                head.transactions().openOf(idAndSequence.producerId()).map(ProducerAndTransactionNumber::producer));
    }

    /**
     * Checks whether a batch reuses a sequence number of an earlier transaction, as KafkaJS does after a lost response.
     * Such a batch looks like a duplicate, but may have new records; see {@link #USED_SEQUENCE}.
     *
     * @return the verdict for appending the batch, which applies only if the client sends the batch again; empty if the
     *     batch reuses no such number
     */
    private static Optional<SequenceRules.Verdict.Next> reuse(
            ProducerState known, PendingBatch batch, PartitionHead head) {
        // Only the older transaction protocol keeps one epoch, and so one sequence, across transactions.
        if (!batch.content().transactional() || batch.addsPartitions()) {
            return Optional.empty();
        }
        ProducerIdAndSequence idAndSequence = batch.content().producer().orElseThrow();
        long start = head.transactions()
                .openOf(idAndSequence.producerId())
                .flatMap(head.transactions()::firstOffset)
                .orElse(Long.MAX_VALUE);
        return SequenceRules.reuse(known, idAndSequence, batch.content().recordCount(), start);
    }

    /**
     * Returns whether the batch must wait because the producer's previous transaction is still open in this partition.
     * The coordinator must write the marker of that transaction first.
     */
    private static boolean waitsForLastTransaction(
            SequenceRules.Verdict.InvalidBatch invalid, PendingBatch batch, PartitionHead head) {
        return batch.content().transactional()
                && batch.confirmedTransaction(head).isEmpty()
                && invalid.details().error() == KafkaError.CONCURRENT_TRANSACTIONS;
    }

    private static AppendDecision append(
            SequenceRules.Verdict.Next next, Optional<ProducerState> inHead, CachedHead seen, PendingBatch batch) {
        PartitionHead head = seen.head();
        ProducerIdAndSequence idAndSequence = batch.content().producer().orElseThrow();
        Optional<ProducerAndTransactionNumber> begun = Optional.empty();
        if (batch.content().transactional()) {
            // ignore a transaction that has an abort marker: it has ended, although the head still lists it
            Optional<ProducerAndTransactionNumber> open = head.transactions()
                    .openOf(idAndSequence.producerId())
                    .filter(each -> head.transactions().abortMarker(each).isEmpty());
            begun = open.isPresent() ? Optional.empty() : batch.confirmedTransaction(head);
            Optional<ProducerAndTransactionNumber> joined = open.or(() -> batch.confirmedTransaction(head));
            if (joined.isEmpty()) {
                return Prerequisite.TRANSACTION;
            }
            // A delayed batch must not join its producer's next transaction, so it is bound to the first one that is
            // known to be current: one that the coordinator has just confirmed, or one that is open in a fresh head.
            boolean isHeadFresh = batch.isFreshEnough(seen);
            boolean isTransactionCurrent = begun.isPresent() || isHeadFresh;
            boolean mayJoin = batch.tryBindTo(joined.get(), isTransactionCurrent);
            if (!mayJoin) {
                return isHeadFresh ? new Reject(OTHER_TRANSACTION) : Prerequisite.NEWER_HEAD;
            }
        }
        if (inHead.isEmpty() && head.producers().size() >= MAX_PRODUCERS) {
            return Prerequisite.FEWER_PRODUCERS;
        }
        return appendUnlessTooOld(batch, head, Optional.of(new ProducerChange(idAndSequence, inHead, next, begun)));
    }

    private static AppendDecision appendUnlessTooOld(
            PendingBatch batch, PartitionHead head, Optional<ProducerChange> producer) {
        boolean tooOld = batch.reference()
                .filter(reference -> reference.timeMs() < head.objectCutoffMs())
                .isPresent();
        return tooOld ? Prerequisite.NEW_OBJECT : new Append(producer);
    }
}
