package io.tidemark.server.kafka.group;

import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerAndTransactionNumber;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends the records of Kafka's group coordinator to {@code __consumer_offsets}. Thread-safe. */
final class CoordinatorLogWriter implements PartitionWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLogWriter.class);
    private static final LogConfig CONFIG = new LogConfig(Map.of());

    static final int MAX_BATCH_BYTES = CONFIG.maxMessageSize();

    /** A batch of tombstones ends when its keys have about this many characters. It then fits the topic's size limit. */
    private static final int TOMBSTONE_BATCH_CHARS = 200_000;

    private final InternalTopicWriter internalTopics;
    private final CoordinatorLeaderElection leaderElection;
    private final Clock clock;

    /**
     * The transaction in which this thread is committing consumer offsets. Kafka's group coordinator cannot pass it to
     * this class as an argument, so {@link #inTransaction} binds it here.
     */
    private static final ScopedValue<Transaction> CURRENT = ScopedValue.newInstance();

    /** The transactions of all offset commits that the coordinator is still working on. */
    private final Map<VerificationGuard, Transaction> transactions = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * The transaction that an offset commit belongs to.
     *
     * @param mustAddPartition true if the server must add the {@code __consumer_offsets} partition to the transaction.
     *     False for older clients, which add it themselves with AddOffsetsToTxn.
     */
    record Transaction(String transactionalId, boolean mustAddPartition, ProducerAndTransactionNumber transaction) {}

    CoordinatorLogWriter(InternalTopicWriter internalTopics, CoordinatorLeaderElection leaderElection, Clock clock) {
        this.internalTopics = internalTopics;
        this.leaderElection = leaderElection;
        this.clock = clock;
    }

    /** Runs code that commits consumer offsets, and makes these offsets a part of the given transaction. */
    <T> T inTransaction(Transaction transaction, Supplier<T> call) {
        return ScopedValue.where(CURRENT, transaction).call(call::get);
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
            partition.transactionEnded(batch.producerId());
            return partition.written(1);
        }
        int count = (int) (batch.lastOffset() - batch.baseOffset() + 1);
        Optional<Transaction> transaction =
                batch.isTransactional() ? Optional.ofNullable(transactions.get(guard)) : Optional.empty();
        boolean isFirst = partition.openTransactions().isEmpty();
        boolean isNew = false;
        if (transaction.isPresent()) {
            isNew = partition.openTransactions().add(batch.producerId());
        }
        List<CoordinatorRecord> decoded = new ArrayList<>();
        batch.forEach(record -> decoded.add(OffsetRecords.decode(record)));
        ResultOrError<BatchAppendResult> appended = append(partition, partition.leaderToken(), records, transaction);
        return switch (appended) {
            case ResultOrError.Failure(var refusal) -> {
                if (isNew) {
                    partition.openTransactions().remove(batch.producerId());
                }
                yield refused(partition, refusal, decoded);
            }
            case ResultOrError.Success(var stored) -> {
                decoded.forEach(record -> partition.count(batch.producerId(), record));
                if (isFirst) {
                    // No transaction was open before this batch, so the coordinator has seen all earlier commit and
                    // abort markers that it needs. TransactionEndNotifier can start its next search at this batch.
                    partition.markersReadTo(stored.baseOffset());
                }
                yield partition.written(count);
            }
        };
    }

    /** Deletes stored records that the coordinator has not loaded. Call this before it can write to the partition. */
    void delete(CoordinatorPartitionState partition, String leaderToken, List<ApiMessage> keys) {
        int from = 0;
        int chars = 0;
        for (int to = 1; to <= keys.size(); to++) {
            chars += keys.get(to - 1).toString().length();
            if (to == keys.size() || chars >= TOMBSTONE_BATCH_CHARS) {
                MemoryRecords tombstones = OffsetRecords.tombstones(keys.subList(from, to), clock.millis());
                if (append(partition, leaderToken, tombstones, Optional.empty())
                        instanceof ResultOrError.Failure<?> refused) {
                    // The groups must also load while the disk is full. The next load finds the same records again.
                    LOG.warn(
                            "cannot delete the offsets of deleted topics, or members that were not loaded, reason={}",
                            refused.details().message());
                    return;
                }
                from = to;
                chars = 0;
            }
        }
    }

    private ResultOrError<BatchAppendResult> append(
            CoordinatorPartitionState partition,
            String leaderToken,
            MemoryRecords batch,
            Optional<Transaction> transaction) {
        return internalTopics.append(
                new PartitionBatch(partition.name(), Bytes.copyOf(batch.buffer())),
                transaction.map(Transaction::transactionalId),
                transaction.filter(Transaction::mustAddPartition).isPresent(),
                new ProduceRequest.Leader(leaderToken, transaction.map(Transaction::transaction)));
    }

    private long refused(
            CoordinatorPartitionState partition, KafkaErrorDetails refusal, List<CoordinatorRecord> records) {
        if (refusal.error() == KafkaError.FENCED_LEADER_EPOCH) {
            leaderElection.resign(partition);
            throw new NotLeaderOrFollowerException(refusal.message());
        }
        boolean deletesOffsets =
                records.stream().anyMatch(record -> record.key() instanceof OffsetCommitKey && record.value() == null);
        if (refusal.error() == KafkaError.REQUEST_TIMED_OUT || deletesOffsets) {
            // After a timeout, the records may or may not be in the log. And the coordinator tries only once to delete
            // the offsets of a deleted topic. Return a wrong offset on purpose: Kafka's coordinator notices the
            // mismatch, and reloads its state from the log.
            return partition.coordinatorOffset() + records.size() + 1;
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
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("only Kafka's share coordinator deletes records"));
    }
}
