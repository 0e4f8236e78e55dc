package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the items in which the transaction coordinator stores its decisions. A decision to commit or abort must never
 * change, and a partition must never be removed from an open transaction.
 */
final class CoordinatorItemCheck {
    /**
     * Extra time that maintenance gets to abort a transaction, counted from when the transaction is first stored. A
     * transaction can time out while it is being stored. Tidemark then schedules the abort about one second later. The
     * other seconds are a safety margin.
     */
    private static final Duration ABORT_GRACE_PERIOD = Duration.ofSeconds(4);

    private final Map<ProducerAndTransactionNumber, Boolean> decisions = new HashMap<>();
    private final Map<ProducerAndTransactionNumber, Set<PartitionId>> unended = new HashMap<>();
    private final Map<ProducerAndTransactionNumber, Instant> deadlines = new HashMap<>();
    private final Map<ProducerEpoch, ProducerAndTransactionNumber> newest = new HashMap<>();
    private final Map<Long, Short> epochs = new HashMap<>();
    private final Map<ProducerEpoch, String> owners = new HashMap<>();

    /**
     * Validates the new state of a {@link TransactionItem}, and remembers it for later checks.
     *
     * @return the transaction if it has ended (CompleteCommit or CompleteAbort), otherwise empty. The caller then
     *     checks that it is not open in any partition.
     */
    Optional<ProducerAndTransactionNumber> observe(TransactionItem item, Instant now) {
        ProducerEpoch next = item.next();
        assertThat(next.epoch())
                .as("epochs of %s rise", item)
                .isGreaterThanOrEqualTo(epochs.getOrDefault(next.producerId(), (short) 0));
        epochs.put(next.producerId(), next.epoch());
        if (item.state() instanceof TransactionState.Ongoing ongoing) {
            ProducerAndTransactionNumber open = item.openOrNext();
            assertThat(decisions).as("%s has ended and must not continue", open).doesNotContainKey(open);
            newest.put(next, open);
            grow(open, partitions(ongoing.partitions()));
            Instant graceEnd = now.plus(ABORT_GRACE_PERIOD);
            Instant deadline = item.deadline().orElseThrow();
            deadlines.putIfAbsent(open, deadline.isAfter(graceEnd) ? deadline : graceEnd);
        } else if (item.state() instanceof TransactionState.Prepare prepare) {
            ProducerAndTransactionNumber ended = new ProducerAndTransactionNumber(prepare.transaction(), item.number());
            decide(ended, prepare.committed());
            assertThat(partitions(prepare.partitions()))
                    .as("%s ends in all its partitions", prepare)
                    .isEqualTo(unended.get(ended));
        } else if (item.state() instanceof TransactionState.Complete complete) {
            ProducerAndTransactionNumber ended =
                    new ProducerAndTransactionNumber(complete.transaction(), item.number());
            decide(ended, complete.committed());
            unended.remove(ended);
            return Optional.of(ended);
        }
        return Optional.empty();
    }

    private void grow(ProducerAndTransactionNumber transaction, Set<PartitionId> partitions) {
        assertThat(partitions)
                .as("no partition of %s is missing", transaction)
                .containsAll(unended.getOrDefault(transaction, Set.of()));
        unended.put(transaction, partitions);
    }

    private void decide(ProducerAndTransactionNumber transaction, boolean committed) {
        newest.put(transaction.producer(), transaction);
        Boolean before = decisions.putIfAbsent(transaction, committed);
        assertThat(before)
                .as("the end of %s never changes", transaction)
                .satisfiesAnyOf(
                        known -> assertThat(known).isNull(),
                        known -> assertThat(known).isEqualTo(committed));
    }

    private static Set<PartitionId> partitions(Set<PartitionInTransaction> enlisted) {
        Set<PartitionId> partitions = new HashSet<>();
        enlisted.forEach(each -> partitions.add(each.partition()));
        return partitions;
    }

    /**
     * Returns how the transaction ends: true for commit, false for abort. Returns an empty result if this is not
     * decided yet.
     */
    Optional<Boolean> decision(ProducerAndTransactionNumber transaction) {
        return Optional.ofNullable(decisions.get(transaction));
    }

    /** Returns the newest transaction that the producer has begun in this epoch. */
    Optional<ProducerAndTransactionNumber> newest(ProducerEpoch producer) {
        return Optional.ofNullable(newest.get(producer));
    }

    /** Returns whether the partition belongs to the transaction, and the transaction has not ended yet. */
    boolean watches(ProducerAndTransactionNumber transaction, PartitionId partition) {
        return unended.getOrDefault(transaction, Set.of()).contains(partition);
    }

    /** Returns whether a maintenance run that starts at {@code begin} must abort the transaction as timed out. */
    boolean isOverdue(ProducerAndTransactionNumber transaction, Instant begin) {
        return !deadlines.getOrDefault(transaction, Instant.MAX).isAfter(begin);
    }

    /** Returns whether a newer epoch of the same producer has fenced this epoch. */
    boolean isOver(ProducerEpoch producer) {
        return epochs.getOrDefault(producer.producerId(), (short) 0) > producer.epoch();
    }

    /**
     * Returns whether this epoch is fenced by a newer one, and has no unfinished transaction. Tidemark must reject all
     * batches with such an epoch.
     */
    boolean isEnded(ProducerEpoch producer) {
        return isOver(producer)
                && unended.keySet().stream()
                        .noneMatch(transaction -> transaction.producer().equals(producer));
    }

    /**
     * Records that a simulated producer has received this producer id and epoch. Fails if another producer has received
     * the same pair.
     *
     * @param owner the name of the simulated producer
     */
    void given(ProducerEpoch epoch, String owner) {
        assertThat(owners.merge(epoch, owner, (first, _) -> first))
                .as("owner of %s", epoch)
                .isEqualTo(owner);
    }

    /** Returns the transactions that have not reached CompleteCommit or CompleteAbort yet. */
    Set<ProducerAndTransactionNumber> unended() {
        return Set.copyOf(unended.keySet());
    }
}
