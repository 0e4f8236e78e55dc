package io.tidemark.produce;

import io.tidemark.concurrent.ConcurrentWriteBatcher;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionHeadStore.CachedHead;
import io.tidemark.partition.TailWriter;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.retry.ThrottlingRetry;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends already uploaded batches to their partitions. Uses group commit: concurrent batches for one partition share
 * one update of the {@link PartitionHead}. Thread-safe.
 */
final class GroupCommitAppender {
    /** Callers join a group until it has this many batches, which usually fit into one head update. */
    private static final int MAX_GROUP = AppendPlan.MAX_ENTRIES * ProducerState.MAX_BATCHES;

    /** After this many conflicts, an update has only one batch of each producer. */
    private static final int MAX_CONFLICTS = 3;

    /** Maximum number of failed store calls while appending one group of batches. */
    static final int MAX_FAILURES = 6;

    /** Maximum number of consecutive attempts to update the head in which no batch of the group gets an outcome. */
    private static final int MAX_ROUNDS = 200;

    private static final int MAX_CACHED_PARTITIONS = 1_000;
    private static final Duration OUTAGE_PAUSE = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommitAppender.class);

    private final PartitionHeadStore heads;
    private final Optional<InMemoryTimeIndex> memoryIndex;
    private final FullTailBackoff fullTail;
    private final UnknownAppendOutcomeChecker uncertainAppends;
    private final RuntimeEnvironment environment;

    /**
     * The group commit queue of each partition. Eviction is safe: appends stay correct even if a partition briefly has
     * two queues.
     */
    private final LruCache<PartitionId, ConcurrentWriteBatcher<List<PendingBatch>, List<Supplier<Outcome>>>>
            partitions = new LruCache<>(MAX_CACHED_PARTITIONS);

    GroupCommitAppender(TailWriter tails, RuntimeEnvironment environment) {
        this.heads = tails.heads();
        this.memoryIndex = tails.memoryIndex();
        this.fullTail = new FullTailBackoff(tails, environment);
        this.uncertainAppends = new UnknownAppendOutcomeChecker(heads, environment);
        this.environment = environment;
    }

    /** The result of trying to append one batch to its partition. */
    sealed interface Outcome {

        /**
         * The batch is in the log, and its produce result is set.
         *
         * @param added how many references the head update has appended. Only the first batch gets this number, and the
         *     others get 0. So follow-up work, such as sealing, runs only once per update.
         */
        record Appended(PartitionHead head, int added) implements Outcome {}

        /** The append has failed, or its outcome is unknown. */
        enum NotConfirmed implements Outcome {
            /**
             * The state in the head does not allow this append now, for example because the batch is out of order. The
             * caller must call {@link AppendDecision#decide} again to learn what to do with the batch.
             */
            DECIDE_AGAIN,
            /** The partition's head item does not exist. */
            NO_HEAD,
            /** The deadline of the request has passed. */
            TOO_LATE,
            /** The retry limit was reached, because of store failures or write conflicts. */
            GAVE_UP,
            /** The response to the head update was lost, so it is unknown whether the batch is in the log. */
            UNCLEAR
        }
    }

    /**
     * Appends batches of one partition, together with other batches that wait for this partition.
     *
     * @return the outcome of each batch, in the same order
     */
    List<Supplier<Outcome>> append(List<PendingBatch> batches) {
        PartitionId partition = batches.get(0).partition();
        return partitions
                .getOrPut(
                        partition,
                        () -> new ConcurrentWriteBatcher<>(
                                new ConcurrentWriteBatcher.CommitLimits<>(
                                        1, GroupCommitAppender::sizeInGroup, MAX_GROUP),
                                environment.sleeper()::await,
                                callers -> run(partition, callers)))
                .run(batches);
    }

    /**
     * Returns how much of a group's capacity the batches use. A conditional write fills a whole group, so that no other
     * batch is appended between its check and its append.
     */
    private static int sizeInGroup(List<PendingBatch> batches) {
        return batches.get(0).condition().isPresent() ? MAX_GROUP : batches.size();
    }

    private List<Supplier<List<Supplier<Outcome>>>> run(PartitionId partition, List<List<PendingBatch>> callers) {
        List<PendingBatch> all = new ArrayList<>();
        callers.forEach(all::addAll);
        Map<PendingBatch, Supplier<Outcome>> outcomes = new Group(partition, all).run();
        all.forEach(batch -> outcomes.putIfAbsent(batch, () -> Outcome.NotConfirmed.GAVE_UP));
        List<Supplier<List<Supplier<Outcome>>>> results = new ArrayList<>();
        for (List<PendingBatch> batches : callers) {
            results.add(() -> batches.stream().map(outcomes::get).toList());
        }
        return results;
    }

    /** The state of one group commit, across its retries. Used by one thread. */
    private final class Group {
        private final PartitionId partition;
        private final Map<PendingBatch, Supplier<Outcome>> outcomes = new HashMap<>();
        private List<PendingBatch> left;
        private int failures;
        private int fullTails;
        private int conflicts;
        private final ThrottlingPauses throttling = new ThrottlingPauses(environment);

        Group(PartitionId partition, List<PendingBatch> batches) {
            this.partition = partition;
            this.left = batches;
        }

        /** Appends the batches, and returns their outcomes. A batch that was given up has no entry in the result. */
        Map<PendingBatch, Supplier<Outcome>> run() {
            try {
                int rounds = 0;
                while (!left.isEmpty() && rounds < MAX_ROUNDS && failures < MAX_FAILURES) {
                    int before = left.size();
                    appendNextOrPause();
                    removeDone();
                    rounds = left.size() < before ? 0 : rounds + 1;
                }
            } catch (RuntimeException | Error e) {
                // Some batches may already be in the log. Fail only the batches that have no outcome yet.
                removeDone();
                left.forEach(batch -> outcomes.put(batch, () -> {
                    throw e;
                }));
            }
            return outcomes;
        }

        private void removeDone() {
            left = left.stream().filter(batch -> !outcomes.containsKey(batch)).toList();
        }

        private void end(PendingBatch batch, Outcome outcome) {
            outcomes.put(batch, () -> outcome);
        }

        private void appendNextOrPause() {
            try {
                appendNext();
            } catch (StoreUnavailableException e) {
                if (!throttling.pauseAfter(e, left)) {
                    throw e;
                }
            }
        }

        private void appendNext() {
            Optional<CachedHead> head = heads.cachedOrRead(partition);
            // Check the deadlines after reading the head, not before. During a slow read, a client can give up and
            // begin a new transaction. Its old batch must not become part of that transaction.
            left.stream()
                    .filter(batch -> batch.deadline().hasPassed(environment.clock()))
                    .forEach(batch -> end(batch, Outcome.NotConfirmed.TOO_LATE));
            if (head.isEmpty()) {
                left.forEach(batch -> end(batch, Outcome.NotConfirmed.NO_HEAD));
                return;
            }
            if (head.get().head().tail().size() >= AppendDecision.MAX_TAIL_LENGTH) {
                fullTail.sealOrWait(partition, head.get().head(), fullTails++);
                failures = 0;
                return;
            }
            left.get(0).condition().ifPresent(condition -> checkLastPart(left.get(0), condition, head.get()));
            AppendPlan plan = plan(head.get());
            if (!plan.batches().isEmpty()) {
                send(plan, head.get().head());
            }
        }

        /**
         * Checks the condition of a conditional write against the records that were appended while it was waiting. All
         * other appends of this process to the partition are blocked now, so none of them can overtake it. To keep them
         * from waiting long, only one part of the log is checked here. If that part does not reach the high watermark,
         * or if another process has appended first, the check continues outside the group commit.
         */
        private void checkLastPart(PendingBatch batch, ConditionCheck condition, CachedHead head) {
            if (conflicts == 0
                    && !outcomes.containsKey(batch)
                    && AppendDecision.decide(head, batch) == AppendDecision.Prerequisite.CHECKED_CONDITION) {
                condition.checkPart(head.head());
            }
        }

        /**
         * With one batch per producer, DynamoDB computes the offsets during the update. With several, this process must
         * compute them in advance, and the update fails if any other append commits first. So after some conflicts, an
         * update has only one batch per producer, which cannot conflict with other producers.
         */
        private AppendPlan plan(CachedHead head) {
            int maxPerProducer = conflicts < MAX_CONFLICTS ? ProducerState.MAX_BATCHES : 1;
            AppendPlan plan = new AppendPlan(head, environment.clock().instant(), maxPerProducer);
            for (PendingBatch batch : left) {
                if (outcomes.containsKey(batch) || plan.isFullForProducerOf(batch)) {
                    continue;
                }
                if (plan.isFullFor(batch)) {
                    break;
                }
                if (!plan.add(batch)) {
                    end(batch, Outcome.NotConfirmed.DECIDE_AGAIN);
                }
            }
            return plan;
        }

        private void send(AppendPlan plan, PartitionHead before) {
            try {
                // If another writer has changed the head, the update's conditions can be false. Then heads.update()
                // caches the changed head, so the next attempt can use it.
                if (heads.update(partition, plan.update())
                        instanceof ConditionalWriteResult.Applied<PartitionHead> applied) {
                    PartitionHead head = applied.item();
                    appended(plan, head.offsets().high() - plan.recordCount(), head);
                } else {
                    conflicts++;
                }
            } catch (StoreUnavailableException e) {
                LOG.debug("the store did not respond to an append, partition={} effect={}", partition, e.effect());
                if (ThrottlingRetry.wasRefused(e)) {
                    throw e;
                }
                if (e.kind() == Kind.DISK && e.effect() == Effect.NONE) {
                    // the disk is full, so another try would fail, too
                    throw e;
                }
                failures++;
                if (e.effect() == Effect.UNKNOWN) {
                    resolveLostReply(plan, before);
                } else {
                    environment.sleeper().sleep(OUTAGE_PAUSE);
                }
            }
        }

        /** Checks whether a head update was applied, after its response was lost. */
        private void resolveLostReply(AppendPlan plan, PartitionHead before) {
            List<PendingBatch> sent = plan.batches();
            boolean isLate = sent.stream().allMatch(batch -> batch.deadline().hasPassed(environment.clock()));
            UnknownAppendOutcomeChecker.Result result = isLate
                    ? new UnknownAppendOutcomeChecker.Result.Unclear()
                    : uncertainAppends.find(
                            partition,
                            plan.references().get(0),
                            before.offsets().high());
            switch (result) {
                case UnknownAppendOutcomeChecker.Result.FoundInLog found ->
                    appended(plan, found.baseOffset(), found.head());
                case UnknownAppendOutcomeChecker.Result.Unclear _ ->
                    sent.forEach(batch -> end(batch, Outcome.NotConfirmed.UNCLEAR));
                case UnknownAppendOutcomeChecker.Result.NotAppended _ -> {}
            }
        }

        /**
         * Sets the produce result of each appended batch. Call this before the next head update, because a producer's
         * next batch waits until the previous one has a result.
         */
        private void appended(AppendPlan plan, long baseOffset, PartitionHead head) {
            long offset = baseOffset;
            int added = plan.references().size();
            for (PendingBatch batch : plan.batches()) {
                if (memoryIndex.isPresent()) {
                    memoryIndex.get().appended(partition, offset, batch.content(), head);
                }
                batch.appendedAt(offset, head);
                end(batch, new Outcome.Appended(head, added));
                offset += batch.content().recordCount();
                added = 0;
            }
        }
    }
}
