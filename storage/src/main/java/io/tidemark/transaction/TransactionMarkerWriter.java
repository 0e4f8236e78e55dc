package io.tidemark.transaction;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.FastPathFailures;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicCache;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.TimestampType;
import io.tidemark.record.TransactionResult;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.TransactionEndPlan.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends transactions in partitions, by writing their markers (KIP-98). Thread-safe.
 *
 * <p>Usually, no reads are needed. A commit needs one head update for each partition. An abort needs two head updates
 * and one new item for each partition.
 */
public final class TransactionMarkerWriter {
    static final int MAX_TRIES = 12;

    /** Maximum number of markers in one head update, because the size of an update expression is limited. */
    static final int MAX_SHARED_MARKERS = 32;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private static final Logger LOG = LoggerFactory.getLogger(TransactionMarkerWriter.class);

    private final TopicCache topics;
    private final TailWriter tails;
    private final PartitionHeadStore heads;
    private final RuntimeEnvironment environment;

    public TransactionMarkerWriter(TopicCache topics, TailWriter tails, RuntimeEnvironment environment) {
        this.topics = topics;
        this.tails = tails;
        this.heads = tails.heads();
        this.environment = environment;
    }

    /**
     * Ends a transaction in one partition. Afterwards, the partition rejects late batches of this transaction.
     *
     * <p>Idempotent: repeated or concurrent calls write only one marker. If the transaction has no batches in the
     * partition, or if the partition is deleted, no marker is written.
     *
     * @param topic name of the partition's topic; this topic may already be deleted
     * @param committed true to commit, false to abort
     * @param newEpoch whether the producer gets the next epoch when this transaction ends
     * @throws StoreUnavailableException if the transaction has not ended in this partition; call this method again
     */
    public void end(
            TopicName topic,
            PartitionId partition,
            ProducerAndTransactionNumber transaction,
            boolean committed,
            boolean newEpoch) {
        new End(topic, partition, plan(transaction, committed, newEpoch, timestampType(topic, partition))).run();
    }

    /**
     * Tries once to write the commit markers of several transactions with shared head updates. Their producers must get
     * a new epoch. Each marker keeps its conditions, so a marker that exists already fails the whole update.
     *
     * @return the transactions that have ended in this partition. Call {@link #end} for the others.
     */
    List<ProducerAndTransactionNumber> tryToCommitTogether(
            TopicName topic, PartitionId partition, List<ProducerAndTransactionNumber> transactions) {
        // One update cannot change the state of a producer twice.
        Set<Long> producers = new HashSet<>();
        List<ProducerAndTransactionNumber> sharing = new ArrayList<>(transactions);
        sharing.removeIf(transaction -> !producers.add(transaction.producerId()));
        List<ProducerAndTransactionNumber> ended = new ArrayList<>();
        try {
            TimestampType timestampType = timestampType(topic, partition);
            for (int from = 0; from < sharing.size(); from += MAX_SHARED_MARKERS) {
                List<ProducerAndTransactionNumber> some =
                        sharing.subList(from, Math.min(from + MAX_SHARED_MARKERS, sharing.size()));
                ItemUpdate update = TransactionEndPlan.writeMarkers(some.stream()
                        .map(transaction ->
                                plan(transaction, /* committed= */ true, /* newEpoch= */ true, timestampType))
                        .toList());
                if (heads.update(partition, update) instanceof ConditionalWriteResult.Applied<PartitionHead> applied) {
                    ended.addAll(some);
                    tails.appended(topic, partition, applied.item(), some.size());
                }
            }
        } catch (RuntimeException e) {
            LOG.atLevel(FastPathFailures.levelOf(e)).setCause(e).log("shared markers failed, partition={}", partition);
        }
        return ended;
    }

    private TransactionEndPlan plan(
            ProducerAndTransactionNumber transaction,
            boolean committed,
            boolean newEpoch,
            TimestampType timestampType) {
        ProducerEpoch producer = transaction.producer();
        // Incrementing the epoch cannot overflow, because no producer gets an epoch above Short.MAX_VALUE - 1.
        short markerEpoch = (short) (producer.epoch() + (newEpoch ? 1 : 0));
        BatchReference.Marker marker = new BatchReference.Marker(
                new ProducerEpoch(producer.producerId(), markerEpoch),
                committed ? TransactionResult.COMMIT : TransactionResult.ABORT,
                timestampType,
                environment.clock().millis());
        return new TransactionEndPlan(transaction, marker);
    }

    private TimestampType timestampType(TopicName topic, PartitionId partition) {
        return topics.cachedOrRead(topic)
                .filter(found -> found.id().equals(partition.topic()))
                .map(found -> found.config().batchRules().timestampType())
                .orElse(TimestampType.CREATE_TIME);
    }

    /**
     * Performs the store writes that end one transaction in one partition. {@link TransactionEndPlan} decides which
     * write comes next. Used by one thread.
     */
    private final class End {
        private final TopicName topic;
        private final PartitionId partition;
        private final TransactionEndPlan plan;

        End(TopicName topic, PartitionId partition, TransactionEndPlan plan) {
            this.topic = topic;
            this.partition = partition;
            this.plan = plan;
        }

        void run() {
            Step step = plan.begin();
            for (int tries = 1; !(step instanceof Step.NothingToDo); tries++) {
                if (tries > MAX_TRIES) {
                    throw new StoreUnavailableException(
                            Effect.UNKNOWN,
                            "transaction " + plan.transaction() + " has not ended in partition " + partition + " after "
                                    + MAX_TRIES + " attempts");
                }
                step = performOrRestart(step, tries);
            }
        }

        /**
         * Performs {@code step} and returns the next step. If the store is unavailable, restarts from the first step,
         * which is safe because all steps are idempotent.
         */
        private Step performOrRestart(Step step, int tries) {
            try {
                return perform(step);
            } catch (StoreUnavailableException e) {
                if (tries == MAX_TRIES) {
                    throw e;
                }
                LOG.debug(
                        "no response while ending a transaction, partition={} transaction={} effect={}",
                        partition,
                        plan.transaction(),
                        e.effect());
                environment.sleeper().sleep(RETRY_PAUSE);
                return plan.begin();
            }
        }

        private Step perform(Step step) {
            return switch (step) {
                case Step.WriteMarker write -> writeMarker(write.update());
                case Step.CloseAborted closing -> {
                    AbortedTransaction aborted = closing.aborted();
                    ItemKey key = AbortedTransaction.key(partition, aborted.markerOffset());
                    heads.items().put(key, aborted.encode(), List.of());
                    yield updateHead(closing.close());
                }
                case Step.IncrementFencingCounter next -> updateHead(next.update());
                case Step.SealTail seal -> {
                    tails.seal(partition, seal.head());
                    yield plan.begin();
                }
                case Step.NothingToDo _ -> step;
            };
        }

        private Step writeMarker(ItemUpdate update) {
            return switch (heads.update(partition, update)) {
                case ConditionalWriteResult.ConditionFailed(var current) -> plan.afterConflict(current);
                case ConditionalWriteResult.Applied(var head) -> {
                    tails.appended(topic, partition, head, 1);
                    yield plan.afterMarker(head);
                }
            };
        }

        private Step updateHead(ItemUpdate update) {
            ConditionalWriteResult<PartitionHead> outcome = heads.update(partition, update);
            return outcome instanceof ConditionalWriteResult.ConditionFailed<PartitionHead> failed
                    ? plan.afterConflict(failed.current())
                    : new Step.NothingToDo();
        }
    }
}
