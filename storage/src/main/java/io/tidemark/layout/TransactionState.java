package io.tidemark.layout;

import io.tidemark.producer.ProducerEpoch;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a transactional id.
 *
 * <p>The states have the same meaning as in Kafka's class
 * {@code org.apache.kafka.coordinator.transaction.TransactionState}.
 */
public sealed interface TransactionState {

    /** Returns Kafka's name for this state, as stored in the {@link TransactionItem}. */
    String text();

    /**
     * The producer has a new epoch, and has not begun a transaction with it yet.
     *
     * @param before the old epoch that the producer sent in InitProducerId, if any. It is kept to recognize a retry of
     *     that request (KIP-360).
     */
    record Empty(Optional<ProducerEpoch> before) implements TransactionState {
        static final String TEXT = "Empty";

        @Override
        public String text() {
            return TEXT;
        }
    }

    /** A transaction is open. The producer may write to these partitions. */
    record Ongoing(Instant startedAt, Set<PartitionInTransaction> partitions) implements TransactionState {
        static final String TEXT = "Ongoing";

        public Ongoing {
            partitions = Set.copyOf(partitions);
        }

        public Ongoing with(Collection<PartitionInTransaction> more) {
            Set<PartitionInTransaction> all = new HashSet<>(partitions);
            all.addAll(more);
            return new Ongoing(startedAt, all);
        }

        /** Returns the state after the decision to commit or abort this transaction. The decision is final. */
        public Prepare decided(ProducerEpoch transaction, boolean committed) {
            return new Prepare(transaction, committed, startedAt, partitions);
        }

        @Override
        public String text() {
            return TEXT;
        }
    }

    /**
     * The decision to commit or abort is stored. Some partitions may not have their marker yet. Any process may write
     * the missing markers.
     *
     * @param transaction the producer id and epoch of the transaction that is ending. It can differ from
     *     {@link TransactionItem#next}, because clients since Kafka 4.0 get a new epoch whenever they end a
     *     transaction.
     */
    record Prepare(
            ProducerEpoch transaction, boolean committed, Instant startedAt, Set<PartitionInTransaction> partitions)
            implements TransactionState {
        static final String COMMIT = "PrepareCommit";
        static final String ABORT = "PrepareAbort";

        public Prepare {
            partitions = Set.copyOf(partitions);
        }

        public Complete complete() {
            return new Complete(transaction, committed);
        }

        @Override
        public String text() {
            return committed ? COMMIT : ABORT;
        }
    }

    /**
     * The transaction has ended: each of its partitions contains the marker.
     *
     * @param transaction the producer id and epoch of the transaction
     */
    record Complete(ProducerEpoch transaction, boolean committed) implements TransactionState {
        static final String COMMIT = "CompleteCommit";
        static final String ABORT = "CompleteAbort";

        @Override
        public String text() {
            return committed ? COMMIT : ABORT;
        }
    }
}
