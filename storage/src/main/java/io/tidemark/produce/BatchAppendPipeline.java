package io.tidemark.produce;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.StoreLayout;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.produce.AppendDecision.Prerequisite;
import io.tidemark.produce.GroupCommitAppender.Outcome;
import io.tidemark.produce.PendingBatch.UnconfirmedTransaction;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the I/O of an append: checks the producers, uploads the batches, and commits them. Each stage skips batches
 * that already have a result. See {@link BatchProduceService} for an overview. Thread-safe.
 */
final class BatchAppendPipeline {
    private static final Logger LOG = LoggerFactory.getLogger(BatchAppendPipeline.class);

    private static final KafkaErrorDetails TOO_LATE = new KafkaErrorDetails(
            KafkaError.REQUEST_TIMED_OUT, "There was not enough time left to append the batch. Send it again.");

    private static final KafkaErrorDetails GAVE_UP = new KafkaErrorDetails(
            KafkaError.REQUEST_TIMED_OUT, "The batch could not be appended after several attempts. Send it again.");

    private static final KafkaErrorDetails TOO_MANY_PRODUCERS = new KafkaErrorDetails(
            KafkaError.THROTTLING_QUOTA_EXCEEDED,
            "This partition has " + AppendDecision.MAX_PRODUCERS + " producers with open transactions, which is the"
                    + " limit. Try again when some of them have ended, or use fewer producers.");

    /** Maximum attempts to append one batch, for example after conflicts with concurrent appends. */
    private static final int MAX_ATTEMPTS = 20;

    private static final int MAX_USED_SEQUENCES = 1_000;

    private final BatchObjectWriter objects;
    private final FirstWrite firstWrite;
    private final TopicAndPartitionFinder partitions;
    private final TailWriter tails;
    private final PartitionHeadStore heads;
    private final GroupCommitAppender appender;
    private final TransactionPartitionAdder partitionAdder;
    private final RuntimeEnvironment environment;

    /**
     * The batches that were rejected with {@link AppendDecision#USED_SEQUENCE}. If the client retries such a batch, it
     * is new and not a delayed duplicate, so it is accepted.
     */
    private final LruCache<UsedSequence, Boolean> usedSequences = new LruCache<>(MAX_USED_SEQUENCES);

    private record UsedSequence(PartitionId partition, Optional<ProducerIdAndSequence> idAndSequence) {
        static UsedSequence of(PendingBatch batch) {
            return new UsedSequence(batch.partition(), batch.content().producer());
        }
    }

    BatchAppendPipeline(
            ObjectStore objects,
            TopicAndPartitionFinder partitions,
            TailWriter tails,
            TransactionPartitionAdder partitionAdder,
            RuntimeEnvironment environment) {
        this.partitions = partitions;
        this.tails = tails;
        this.heads = tails.heads();
        this.appender = new GroupCommitAppender(tails, environment);
        this.partitionAdder = partitionAdder;
        this.environment = environment;
        this.objects = new BatchObjectWriter(objects, heads, environment);
        this.firstWrite = new FirstWrite(environment.executor(), objects.isLocal());
    }

    /** Checks the producers, and stores the batches in one object, in list order. Call {@link #commit} next. */
    void checkAndStore(List<PendingBatch> flushed) {
        flushed.forEach(batch -> batch.inheritedError().ifPresent(batch::fail));
        List<PendingBatch> batches = unanswered(flushed);
        for (PendingBatch batch : batches) {
            if (usedSequences.get(UsedSequence.of(batch)).isPresent()) {
                usedSequences.remove(UsedSequence.of(batch));
                batch.setSentAgain();
            }
        }
        checkProducers(batches);
        refuseReusedKeys(batches);
        List<PendingBatch> accepted = unanswered(batches);
        // The head is prefetched during the upload only for a single batch. With several partitions, the commits read
        // their heads in parallel anyway.
        if (accepted.size() == 1) {
            firstWrite.run(
                    FirstWrite.Stage.UPLOAD,
                    () -> store(accepted),
                    () -> heads.cachedOrRead(accepted.get(0).partition()));
        } else {
            store(accepted);
        }
    }

    <T> T besideLayout(Supplier<T> read) {
        List<T> result = new ArrayList<>(1);
        firstWrite.run(FirstWrite.Stage.TOPIC, () -> result.add(read.get()), () -> StoreLayout.read(heads.items()));
        return result.get(0);
    }

    /**
     * Takes the batch of a conditional write through all stages on this thread, until it has a result. It does not join
     * a flush, because the other batches of that flush would have to wait while its condition is checked.
     */
    void appendOnCondition(PendingBatch batch, ConditionCheck condition) {
        batch.setCondition(condition);
        batch.arrived(heads.nextLogicalTime(), Optional.empty());
        batch.guard(() -> {
            decideAgain(batch, new ThrottlingPauses(environment));
            store(unanswered(List.of(batch)));
            commitAlone(batch);
        });
    }

    /**
     * If one partition has rejected a request for reusing an idempotency key, rejects the request's batches for all
     * other partitions too.
     */
    private static void refuseReusedKeys(List<PendingBatch> batches) {
        ResultOrError<BatchAppendResult> refusal = ResultOrError.failure(IdempotencyKey.REUSED);
        Set<Optional<ProducerIdAndSequence>> refused = batches.stream()
                .filter(batch -> batch.answer().filter(refusal::equals).isPresent())
                .map(batch -> batch.content().producer())
                .collect(toSet());
        if (!refused.isEmpty()) {
            unanswered(batches).stream()
                    .filter(batch -> refused.contains(batch.content().producer()))
                    .forEach(batch -> batch.answer(refusal));
        }
    }

    private static List<PendingBatch> unanswered(List<PendingBatch> batches) {
        List<PendingBatch> unanswered = new ArrayList<>(batches);
        unanswered.removeIf(batch -> batch.answer().isPresent());
        return unanswered;
    }

    /**
     * Detects duplicates and invalid sequence numbers before the upload. Also adds partitions to their transaction.
     * Skips a batch whose producer has an earlier batch in progress, because its expected sequence is not known yet.
     * Such a batch is checked when it is appended.
     */
    private void checkProducers(List<PendingBatch> batches) {
        Map<PartitionId, List<PendingBatch>> unchecked = batches.stream()
                .filter(batch -> batch.isFirstOfProducer() && !fitsCachedHead(batch))
                .collect(groupingBy(PendingBatch::partition, LinkedHashMap::new, toList()));
        Map<List<Object>, List<UnconfirmedTransaction>> byProducer =
                ParallelTaskRunner.map(environment.executor(), List.copyOf(unchecked.values()), this::prepareAll)
                        .stream()
                        .flatMap(List::stream)
                        .collect(groupingBy(begun -> begun.batch().transactionKey(), LinkedHashMap::new, toList()));
        ParallelTaskRunner.map(environment.executor(), List.copyOf(byProducer.values()), begun -> {
            addToTransaction(begun);
            return true;
        });
    }

    /**
     * Returns whether the cached head already allows the append. That is true for most batches, which then need neither
     * a store call nor another thread before their upload.
     */
    private boolean fitsCachedHead(PendingBatch batch) {
        return heads.cached(batch.partition())
                .filter(seen -> AppendDecision.decide(seen, batch) instanceof AppendDecision.Append)
                .isPresent();
    }

    private List<UnconfirmedTransaction> prepareAll(List<PendingBatch> batches) {
        List<UnconfirmedTransaction> begun = new ArrayList<>();
        batches.forEach(batch -> batch.guard(() -> {
            try {
                prepare(batch).ifPresent(begun::add);
            } catch (StoreUnavailableException e) {
                // Throttling can be ignored here, because the commit checks the batch again. Backing off there delays
                // no other partition.
                if (!ThrottlingRetry.wasRefused(e)) {
                    throw e;
                }
            }
        }));
        return begun;
    }

    /**
     * Checks a batch against the partition head. Sets the batch's result if it is a duplicate or is rejected.
     *
     * @return the transaction to which the partition must be added before the append, if any
     */
    private Optional<UnconfirmedTransaction> prepare(PendingBatch batch) {
        for (int i = 0; i < MAX_ATTEMPTS && batch.answer().isEmpty(); i++) {
            Optional<CachedHead> seen = heads.cachedOrRead(batch.partition());
            if (seen.isEmpty()) {
                batch.answer(ResultOrError.failure(
                        partitions.missingHead(batch.found().topic())));
                return Optional.empty();
            }
            AppendDecision decision = AppendDecision.decide(seen.get(), batch);
            if (decision instanceof AppendDecision.Append) {
                return Optional.empty();
            }
            if (decision == Prerequisite.TRANSACTION) {
                return Optional.of(new UnconfirmedTransaction(batch, seen.get().head()));
            }
            if (decision != Prerequisite.CHECKED_CONDITION) {
                follow(decision, seen.get().head(), batch);
            } else if (batch.condition().orElseThrow().checkPart(seen.get().head())) {
                // The condition holds up to this head, but a busy partition already has newer records. The appender
                // checks those while the other appends of this process wait.
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private void follow(AppendDecision decision, PartitionHead head, PendingBatch batch) {
        switch (decision) {
            case AppendDecision.Duplicate duplicate -> {
                batch.setDuplicate();
                batch.appendedAt(duplicate.baseOffset(), head);
            }
            case AppendDecision.Reject reject -> {
                if (reject.details().equals(AppendDecision.USED_SEQUENCE)) {
                    usedSequences.put(UsedSequence.of(batch), true);
                }
                batch.answer(ResultOrError.failure(reject.details()));
            }
            case Prerequisite.NEWER_HEAD -> heads.read(batch.partition());
            case Prerequisite.OFFLOADED_STATE -> {
                long producerId = batch.content().producer().orElseThrow().producerId();
                batch.setOffloadedState(head, tails.offloadedProducers().read(batch.partition(), producerId));
            }
            case Prerequisite.NEW_OBJECT -> store(List.of(batch));
            default -> {
                PartitionHead offloaded = tails.offloadedProducers()
                        .offloadAll(batch.partition(), head, environment.clock().instant());
                if (offloaded.producers().size() >= AppendDecision.MAX_PRODUCERS) {
                    batch.answer(ResultOrError.failure(TOO_MANY_PRODUCERS));
                }
            }
        }
    }

    /** Adds partitions to one producer's transaction, with a single call to the transaction coordinator. */
    private void addToTransaction(List<UnconfirmedTransaction> asked) {
        failLate(asked.stream().map(UnconfirmedTransaction::batch).toList());
        List<UnconfirmedTransaction> partitions =
                asked.stream().filter(begun -> begun.batch().answer().isEmpty()).toList();
        if (partitions.isEmpty()) {
            return;
        }
        PendingBatch first = partitions.get(0).batch();
        List<ResolvedPartition> found =
                partitions.stream().map(begun -> begun.batch().found()).toList();
        ResultOrError<ProducerAndTransactionNumber> answer = PartitionErrorConverter.guard(
                first.name(),
                () -> partitionAdder.add(
                        first.transactionalId().orElseThrow(), first.producerEpoch(), found, first.addsPartitions()));
        long logicalTime = heads.nextLogicalTime();
        for (UnconfirmedTransaction begun : partitions) {
            switch (answer) {
                case ResultOrError.Success(var transaction) ->
                    begun.batch().transactionConfirmed(transaction, begun.head(), logicalTime);
                case ResultOrError.Failure(var details) -> begun.batch().answer(ResultOrError.failure(details));
            }
        }
    }

    private void failLate(List<PendingBatch> batches) {
        batches.stream().filter(this::isLate).forEach(batch -> batch.fail(TOO_LATE));
    }

    private void store(List<PendingBatch> batches) {
        failLate(batches);
        List<PendingBatch> inTime = unanswered(batches);
        if (!inTime.isEmpty()) {
            objects.store(inTime).ifPresent(error -> inTime.forEach(batch -> batch.fail(error)));
        }
    }

    /**
     * Finishes one batch after a group commit, unless the batch needs a retry. The caller does any retry. Does not
     * throw, so that the other batches of the group are still finished.
     */
    private void handleWithoutRetry(PendingBatch batch, Supplier<Outcome> outcome) {
        try {
            batch.guard(() -> {
                if (outcome.get() != Outcome.NotConfirmed.DECIDE_AGAIN) {
                    handle(outcome.get(), batch);
                }
            });
        } catch (Error e) {
            LOG.error("append failed, partition={}", batch.name(), e);
            if (batch.answer().isEmpty()) {
                batch.answer(ResultOrError.failure(BatchAppendResult.OUTCOME_UNKNOWN));
            }
        }
    }

    /**
     * Appends uploaded batches to one partition, in rounds, until each has a result. A round first tries all remaining
     * batches together, to save head updates. Then it finishes the first remaining batch alone, because that batch may
     * need extra work, such as a new upload.
     */
    void commit(List<PendingBatch> ofPartition) {
        List<PendingBatch> batches = unanswered(ofPartition);
        for (PendingBatch batch : batches) {
            batch.queuePosition()
                    .ifPresent(queuePosition -> queuePosition.awaitPreviousReady(environment.sleeper()::await));
        }
        for (List<PendingBatch> left = batches; !left.isEmpty(); left = unanswered(left)) {
            if (left.size() > 1) {
                Iterator<Supplier<Outcome>> outcomes = appender.append(left).iterator();
                left.forEach(batch -> handleWithoutRetry(batch, outcomes.next()));
            }
            unanswered(left).stream().findFirst().ifPresent(batch -> batch.guard(() -> commitAlone(batch)));
        }
    }

    private void commitAlone(PendingBatch batch) {
        ThrottlingPauses pauses = new ThrottlingPauses(environment);
        for (int i = 0; i < MAX_ATTEMPTS && batch.answer().isEmpty(); i++) {
            Outcome outcome = appender.append(List.of(batch)).get(0).get();
            if (outcome == Outcome.NotConfirmed.DECIDE_AGAIN) {
                decideAgain(batch, pauses);
            } else {
                handle(outcome, batch);
            }
        }
        if (batch.answer().isEmpty()) {
            batch.fail(GAVE_UP);
        }
    }

    private void decideAgain(PendingBatch batch, ThrottlingPauses pauses) {
        Optional<KafkaErrorDetails> failedBefore = batch.queuePosition()
                .flatMap(queuePosition -> queuePosition.awaitPrevious(environment.sleeper()::await));
        if (failedBefore.isPresent()) {
            batch.fail(failedBefore.get());
            return;
        }
        pauses.run(
                List.of(batch), () -> prepare(batch).ifPresent(transaction -> addToTransaction(List.of(transaction))));
    }

    private void handle(Outcome outcome, PendingBatch batch) {
        if (outcome instanceof Outcome.Appended appended) {
            finishAppend(appended, batch);
        } else if (outcome == Outcome.NotConfirmed.NO_HEAD) {
            batch.answer(
                    ResultOrError.failure(partitions.missingHead(batch.found().topic())));
        } else if (outcome == Outcome.NotConfirmed.TOO_LATE) {
            batch.fail(TOO_LATE);
        } else if (outcome == Outcome.NotConfirmed.GAVE_UP) {
            batch.fail(GAVE_UP);
        } else if (batch.content().producer().isEmpty()
                || batch.leaderToken().isPresent()
                || batch.condition().isPresent()) {
            batch.answer(ResultOrError.failure(BatchAppendResult.OUTCOME_UNKNOWN));
        } else {
            // The append may or may not have happened. The batch is idempotent, so it is safe to try again.
            batch.setOutcomeUnknown();
        }
    }

    private void finishAppend(Outcome.Appended appended, PendingBatch batch) {
        if (appended.added() == 0) {
            return;
        }
        TopicName topic = batch.name().topic();
        if (isLate(batch)) {
            // The deadline has passed, so skip the sealing. But still schedule maintenance. Only an append to an empty
            // tail schedules it, so the next append would not do so.
            tails.scheduleIfTailWasEmpty(topic, batch.partition(), appended.head(), appended.added());
        } else {
            tails.appended(topic, batch.partition(), appended.head(), appended.added());
        }
    }

    private boolean isLate(PendingBatch batch) {
        return batch.deadline().hasPassed(environment.clock());
    }
}
