package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerIds;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The transaction coordinator. It assigns producer ids and epochs, records the partitions of each transaction, and
 * commits or aborts transactions. Several processes can run a coordinator for the same transactional ids. Thread-safe.
 */
public final class TransactionCoordinator {
    /**
     * Default for the longest timeout of a transaction. It is the same as Kafka's {@code transaction.max.timeout.ms}.
     */
    public static final Duration DEFAULT_MAX_TIMEOUT = Duration.ofMinutes(15);

    /** Maximum number of transactional ids in one page of {@link #list}. */
    private static final int PAGE_SIZE = 100;

    /**
     * Limits the total number of partitions in the transactions that one {@link #list} call returns. Each transaction
     * is listed with its partitions, and the response must stay below 6 MB.
     */
    private static final int MAX_PAGE_PARTITIONS = 10_000;

    private final TransactionStateStore store;
    private final ProducerIdAllocator producerIds;
    private final LongSupplier secretIds;
    private final TransactionFinalizer completion;
    private final TransactionStateUpdater updater;
    private final ExpiredTransactionCleaner expiry;
    private final RuntimeEnvironment environment;
    private final Duration maxTimeout;

    public TransactionCoordinator(ItemStore items, TransactionMarkerWriter markers, RuntimeEnvironment environment) {
        this(items, markers, environment, DEFAULT_MAX_TIMEOUT);
    }

    /** @param maxTimeout longest timeout that a producer can request for its transactions */
    public TransactionCoordinator(
            ItemStore items, TransactionMarkerWriter markers, RuntimeEnvironment environment, Duration maxTimeout) {
        this.store = new TransactionStateStore(items, environment);
        this.producerIds = new ProducerIdAllocator(items);
        this.secretIds = () -> ProducerIds.newSecret(environment.random());
        this.completion = new TransactionFinalizer(store, markers, environment);
        this.updater = new TransactionStateUpdater(
                store, completion, new TransactionTimeoutScheduler(items, environment), environment.clock());
        this.expiry = new ExpiredTransactionCleaner(store, completion, secretIds);
        this.environment = environment;
        this.maxTimeout = maxTimeout;
    }

    /**
     * Handles Kafka's InitProducerId. Without a transactional id, returns a new producer id. With a transactional id,
     * returns the next epoch of its producer. The new epoch fences older producers.
     *
     * @return the producer id and epoch. If a transaction is still open, returns CONCURRENT_TRANSACTIONS: the
     *     coordinator aborts the transaction, and the producer must send the request again.
     */
    public ResultOrError<ProducerEpoch> initProducer(InitProducerIdParameters request) {
        Optional<KafkaErrorDetails> invalid = InitProducerIdDecider.validate(request, maxTimeout);
        if (request.transactionalId().isEmpty()) {
            return invalid.isPresent() ? ResultOrError.failure(invalid.get()) : newProducerId();
        }
        return TransactionalId.parse(request.transactionalId().get())
                .then(id -> invalid.isPresent() ? ResultOrError.failure(invalid.get()) : nextEpoch(id, request));
    }

    private ResultOrError<ProducerEpoch> newProducerId() {
        try {
            return ResultOrError.of(new ProducerEpoch(producerIds.take(), (short) 0));
        } catch (StoreUnavailableException e) {
            return ResultOrError.failure(KafkaError.COORDINATOR_NOT_AVAILABLE, e.advice());
        }
    }

    private ResultOrError<ProducerEpoch> nextEpoch(TransactionalId id, InitProducerIdParameters request) {
        Instant now = environment.clock().instant();
        // Drop the cached state, so that updater.apply() reads the store. If it starts from cached state, it assumes
        // that a write conflict only means a stale cache, and retries. But the conflict can also mean that a newer
        // producer has just started. The retry would raise the epoch again, and fence that producer.
        store.removeCached(id);
        ResultOrError<TransactionItem> updated = updater.apply(
                id,
                request.deadline(),
                stored -> InitProducerIdDecider.withSecretId(
                        InitProducerIdDecider.decide(id, request, stored, secretIds, now), secretIds));
        return updated.then(item -> {
            if (item.state() instanceof TransactionState.Empty) {
                return ResultOrError.of(item.next());
            }
            return ResultOrError.failure(
                    KafkaError.CONCURRENT_TRANSACTIONS, "The open transaction is being aborted. Try again.");
        });
    }

    /** Like {@link #addPartitions(String, ProducerEpoch, List, boolean, RequestDeadline)}, but without a deadline. */
    public ResultOrError<ProducerAndTransactionNumber> addPartitions(
            String transactionalId, ProducerEpoch producer, List<ResolvedPartition> partitions, boolean adds) {
        return addPartitions(transactionalId, producer, partitions, adds, RequestDeadline.NONE);
    }

    /**
     * Adds partitions to the producer's transaction, all with one write. Call this before the transaction writes to
     * these partitions.
     *
     * @param transactionalId the id from the request; this method validates it
     * @param adds whether to add the partitions. If false, only checks that the client has already added them.
     * @param deadline after this deadline, no partition is added
     * @return the transaction, or an error if the producer may not write to these partitions
     */
    public ResultOrError<ProducerAndTransactionNumber> addPartitions(
            String transactionalId,
            ProducerEpoch producer,
            List<ResolvedPartition> partitions,
            boolean adds,
            RequestDeadline deadline) {
        Instant now = environment.clock().instant();
        Set<PartitionInTransaction> added = partitions.stream()
                .map(found -> new PartitionInTransaction(found.topic().name(), found.id()))
                .collect(Collectors.toSet());
        return TransactionalId.parse(transactionalId)
                .then(id -> updater.apply(
                        id,
                        deadline,
                        stored -> adds
                                ? AddToTransactionDecider.decide(id, producer, added, stored, now)
                                : AddToTransactionDecider.verify(id, producer, added, stored)))
                .map(item -> new ProducerAndTransactionNumber(producer, item.number()));
    }

    /** Commits or aborts a transaction, like Kafka's EndTxn. On success, the decision is durable. */
    public ResultOrError<EndTransactionResult> endTransaction(EndTransactionRequest request) {
        return decideEnd(request).map(item -> EndTransactionResult.of(updater.completed(item, Set.of())));
    }

    /** Stores the decision to commit or abort. The caller must write the markers. */
    ResultOrError<TransactionItem> decideEnd(EndTransactionRequest request) {
        return TransactionalId.parse(request.transactionalId())
                .then(id -> updater.applyWithoutMarkers(
                        id, request.deadline(), stored -> EndTransactionDecider.decide(request, stored, secretIds)));
    }

    /** Creates a queue that writes the commit markers of many transactions together, once in each interval. */
    public CommitMarkerQueue newMarkerQueue(Supplier<Duration> nextInterval, Scheduler scheduler) {
        return new CommitMarkerQueue(this, updater, completion, environment.executor(), nextInterval, scheduler);
    }

    /** Handles Kafka's DescribeTransactions for one id. Returns TRANSACTIONAL_ID_NOT_FOUND for an unknown id. */
    public ResultOrError<TransactionDescription> describe(String transactionalId) {
        return TransactionalId.parse(transactionalId).then(this::describe);
    }

    private ResultOrError<TransactionDescription> describe(TransactionalId id) {
        // Keep the id in double quotes. "tidemark check", also of older releases, looks for it in this message to
        // verify that a gateway passes paths on unchanged.
        return store.read(id)
                .map(item -> ResultOrError.of(TransactionDescription.of(item)))
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.TRANSACTIONAL_ID_NOT_FOUND,
                        "The transactional id \"" + id + "\" does not exist or has expired."));
    }

    /** Runs the action for every transactional id, in no particular order. */
    public void forEach(Consumer<TransactionDescription> action) {
        store.forEach(item -> action.accept(TransactionDescription.of(item)));
    }

    /**
     * Returns one page of the sorted transactional ids.
     *
     * @param after token from the previous page; empty to get the first page
     */
    public ResultOrError<TransactionDescription.Page> list(Optional<String> after) {
        if (after.isEmpty()) {
            return ResultOrError.of(page(Optional.empty()));
        }
        return TransactionalId.parse(after.get()).map(id -> page(Optional.of(id)));
    }

    private TransactionDescription.Page page(Optional<TransactionalId> after) {
        List<TransactionItem> stored = store.list(after, PAGE_SIZE);
        List<TransactionDescription> described = new ArrayList<>();
        int partitions = 0;
        for (TransactionItem item : stored) {
            TransactionDescription next = TransactionDescription.of(item);
            partitions += next.partitions().size();
            if (partitions <= MAX_PAGE_PARTITIONS || described.isEmpty()) {
                described.add(next);
            }
        }
        if (stored.size() < PAGE_SIZE && described.size() == stored.size()) {
            return new TransactionDescription.Page(described, Optional.empty());
        }
        String last = described.getLast().transactionalId();
        return new TransactionDescription.Page(described, Optional.of(last));
    }

    /** Returns the object that maintenance uses to abort transactions after their timeout. */
    public ExpiredTransactionCleaner expiry() {
        return expiry;
    }

    /**
     * Drops the cached items and the reserved producer ids. Call this after the process was restored from a snapshot
     * (AWS Lambda SnapStart). Other processes from the same snapshot would otherwise use the same producer ids.
     */
    public void dropCachedState() {
        producerIds.dropBlock();
        store.clearCache();
    }
}
