package io.tidemark.server.kafka.group;

import io.tidemark.Tidemark;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.record.Bytes;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.ResultOrError;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Appends the records of Kafka's group coordinator to {@code __consumer_offsets}. Thread-safe. */
final class CoordinatorLogWriter implements PartitionWriter {
    private static final LogConfig CONFIG = new LogConfig(Map.of());

    private final Tidemark tidemark;
    private final CoordinatorLeaderElection leaderElection;

    /**
     * The transaction in which this thread is committing consumer offsets. Kafka's group coordinator cannot pass it to
     * this class as an argument, so {@link #inTransaction} stores it here.
     */
    private static final ThreadLocal<Transaction> CURRENT = new ThreadLocal<>();

    /** The transactions of all offset commits that the coordinator is still working on. */
    private final Map<VerificationGuard, Transaction> transactions = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * The transaction that an offset commit belongs to.
     *
     * @param mustAddPartition true if the server must add the {@code __consumer_offsets} partition to the transaction.
     *     False for older clients, which add it themselves with AddOffsetsToTxn.
     */
    record Transaction(String transactionalId, boolean mustAddPartition, ProducerAndTransactionNumber transaction) {}

    CoordinatorLogWriter(Tidemark tidemark, CoordinatorLeaderElection leaderElection) {
        this.tidemark = tidemark;
        this.leaderElection = leaderElection;
    }

    /** Runs code that commits consumer offsets, and makes these offsets a part of the given transaction. */
    <T> T inTransaction(Transaction transaction, Supplier<T> call) {
        CURRENT.set(transaction);
        try {
            return call.get();
        } finally {
            CURRENT.remove();
        }
    }

    /**
     * Remembers the current transaction for {@link #append}, which runs later on another thread. Must run inside
     * {@link #inTransaction}.
     *
     * @return a key into {@link #transactions}. Kafka's group coordinator passes this key to {@code append}, which
     *     looks up the transaction with it.
     */
    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition tp, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        VerificationGuard guard = new VerificationGuard();
        transactions.put(guard, CURRENT.get());
        return CompletableFuture.completedFuture(guard);
    }

    @Override
    public long append(TopicPartition tp, VerificationGuard guard, MemoryRecords records, short transactionVersion) {
        CoordinatorPartitionState partition = leaderElection.partition(tp.partition());
        MutableRecordBatch batch = records.batchIterator().next();
        if (batch.isControlBatch()) {
            // Kafka's group coordinator wants to write a commit or abort marker. Skip it: Tidemark already wrote the
            // marker to __consumer_offsets, before it told the coordinator that the transaction had ended.
            partition.openTransactions().remove(batch.producerId());
            return partition.written(1);
        }
        int count = (int) (batch.lastOffset() - batch.baseOffset() + 1);
        Optional<Transaction> transaction =
                batch.isTransactional() ? Optional.ofNullable(transactions.get(guard)) : Optional.empty();
        boolean isFirst = partition.openTransactions().isEmpty();
        boolean isNew = transaction.isPresent() && partition.openTransactions().add(batch.producerId());
        ResultOrError<BatchAppendResult> appended = append(partition, Bytes.copyOf(records.buffer()), transaction);
        if (appended instanceof ResultOrError.Failure<BatchAppendResult> refused) {
            if (isNew) {
                partition.openTransactions().remove(batch.producerId());
            }
            return refused(partition, refused.details(), count);
        }
        if (isFirst) {
            // No transaction was open before this batch, so the coordinator has seen all earlier commit and abort
            // markers that it needs. TransactionEndNotifier can start its next search for markers at this batch.
            partition.markersReadTo(((ResultOrError.Success<BatchAppendResult>) appended)
                    .value()
                    .baseOffset());
        }
        return partition.written(count);
    }

    private ResultOrError<BatchAppendResult> append(
            CoordinatorPartitionState partition, Bytes batch, Optional<Transaction> transaction) {
        return tidemark.internalTopicWriter()
                .append(
                        new PartitionBatch(partition.name(), batch),
                        transaction.map(Transaction::transactionalId),
                        transaction.filter(Transaction::mustAddPartition).isPresent(),
                        new ProduceRequest.Leader(partition.leaderToken(), transaction.map(Transaction::transaction)));
    }

    private long refused(CoordinatorPartitionState partition, KafkaErrorDetails refusal, int count) {
        if (refusal.error() == KafkaError.REQUEST_TIMED_OUT) {
            // The append timed out, so the records may or may not be in the log. Return a wrong offset on purpose:
            // Kafka's coordinator notices the mismatch, and reloads its state from the log.
            return partition.coordinatorOffset() + count + 1;
        }
        if (refusal.error() == KafkaError.FENCED_LEADER_EPOCH) {
            leaderElection.resign(partition);
            throw new NotLeaderOrFollowerException(refusal.message());
        }
        throw Errors.forCode(refusal.error().code()).exception(refusal.message());
    }

    @Override
    public void registerListener(TopicPartition tp, Listener listener) {
        leaderElection.partition(tp.partition()).setListener(Optional.of(listener));
    }

    @Override
    public void deregisterListener(TopicPartition tp, Listener listener) {
        leaderElection.partition(tp.partition()).setListener(Optional.empty());
    }

    @Override
    public LogConfig config(TopicPartition tp) {
        return CONFIG;
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition tp, long deleteBeforeOffset) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("only share groups delete records"));
    }
}
