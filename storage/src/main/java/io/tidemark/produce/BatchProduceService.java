package io.tidemark.produce;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.record.ValueCheck;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Handles Kafka's Produce. A request goes through these stages:
 *
 * <ol>
 *   <li>Validate the batches. An invalid batch is never stored.
 *   <li>Wait for a flush, which performs the other stages for many requests together; see {@link FlushQueue}.
 *   <li>Check producer epochs and sequence numbers. A duplicate is acknowledged, but not stored again.
 *   <li>Tell the transaction coordinator to which partitions the transaction writes.
 *   <li>Store all batches in one object.
 *   <li>Commit the batches of each partition with an update of its head.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class BatchProduceService {
    /** The estimated heap size of one entry in a list of invalid records, including its message. */
    private static final int RECORD_ERROR_BYTES = 256;

    /** The value checks of a process without a schema registry. They refuse every value. */
    public static final Function<TopicName, ValueCheck> NO_REGISTRY = _ -> (_, _) -> Optional.of(new KafkaErrorDetails(
            KafkaError.POLICY_VIOLATION,
            "The topic has " + TopicConfig.SCHEMA_VALIDATE + ", but this process has no schema registry."
                    + " Write through the HTTP API or the Kafka API."));

    private final GrowthMemory growth = new GrowthMemory(HeapShare.GROWN_BATCHES.bytes() * 7 / 8);
    private final MemoryBudget recordErrors = new MemoryBudget("record_errors", HeapShare.GROWN_BATCHES.bytes() / 8);
    private final TopicAndPartitionFinder partitions;
    private final BatchValidator validator;
    private final FailedBatches failed = new FailedBatches();
    private final BatchAppendPipeline pipeline;
    private final FlushQueue queue;
    private final TransactionPartitionAdder partitionAdder;
    private final RuntimeEnvironment environment;
    private final RetentionWarnings retentionWarnings;
    private final Function<TopicName, ValueCheck> valueChecks;

    /** @param valueChecks creates the check for one batch of a topic that validates its values */
    public BatchProduceService(
            ObjectStore objects,
            TopicAndPartitionFinder partitions,
            TailWriter tails,
            TransactionPartitionAdder partitionAdder,
            Function<TopicName, ValueCheck> valueChecks,
            RuntimeEnvironment environment) {
        this.valueChecks = valueChecks;
        this.partitions = partitions;
        this.validator = new BatchValidator(
                ProduceLimits.MAX_APPENDED_INFLATED_BYTES, tails.memoryIndex().isPresent());
        this.pipeline = new BatchAppendPipeline(objects, partitions, tails, partitionAdder, environment);
        this.queue = new FlushQueue(pipeline, failed, tails.heads(), objects.isLocal(), environment);
        this.partitionAdder = partitionAdder;
        this.environment = environment;
        this.retentionWarnings = new RetentionWarnings(environment.clock());
    }

    /** Appends each batch to its partition. Returns the results in the order of the request. */
    public List<ResultOrError<BatchAppendResult>> produce(ProduceRequest request) {
        return start(List.of(request), Optional.empty(), Supplier::get);
    }

    /**
     * Validates several requests that a client has sent without waiting for responses. Queues their batches, so that
     * they keep their order. Starts no flush yet, unless the batches do not all fit into memory.
     *
     * @param source identifies the client, for example by its connection
     * @return a supplier that appends the batches. Always call it.
     */
    public Supplier<List<ResultOrError<BatchAppendResult>>> beginAll(List<ProduceRequest> requests, Object source) {
        // The caller may begin more requests before it appends these. So their memory is released when this method
        // returns. Otherwise a later request could wait for it forever.
        return start(requests, Optional.of(source), append -> append);
    }

    /**
     * Validates the requests in {@linkplain RequestValidation parts} that fit into memory. Appends each part except the
     * last one, which is only queued.
     *
     * @param finish receives a supplier that appends the last part and returns all results. The memory of the last part
     *     stays reserved until {@code finish} returns.
     */
    private <T> T start(
            List<ProduceRequest> requests,
            Optional<Object> source,
            Function<Supplier<List<ResultOrError<BatchAppendResult>>>, T> finish) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        CompletableFuture<Void> stored = new CompletableFuture<>();
        List<ResultOrError<BatchAppendResult>> results = new ArrayList<>();
        List<ResultOrError<PendingBatch>> part = new ArrayList<>();
        try {
            for (ProduceRequest request : requests) {
                RequestValidation validation = newValidation(request, answered);
                part.addAll(validation.nextPart(stored));
                while (!validation.isComplete()) {
                    results.addAll(begin(List.copyOf(part), source).get());
                    part.clear();
                    stored.complete(null);
                    stored = new CompletableFuture<>();
                    environment.sleeper().await(validation.awaitMemory(stored));
                    part.addAll(validation.nextPart(stored));
                }
            }
            Supplier<List<ResultOrError<BatchAppendResult>>> last = begin(part, source);
            return finish.apply(
                    () -> Stream.concat(results.stream(), last.get().stream()).toList());
        } finally {
            stored.complete(null);
            answered.complete(null);
        }
    }

    /** Checks a batch by the rules of its topic, and returns what to store. */
    ResultOrError<ValidatedBatch> prepare(Topic topic, Bytes batch) {
        Optional<ValueCheck> values =
                topic.config().validatesValues() ? Optional.of(valueChecks.apply(topic.name())) : Optional.empty();
        return validator.prepare(
                batch, topic.config().batchRules(), values, environment.clock().instant());
    }

    public List<MemoryBudget> memoryPools() {
        return List.of(growth.budget(), recordErrors);
    }

    /**
     * Runs {@code read}, which reads a topic. The first write of a process also needs the store's layout version, so
     * that is read in parallel.
     */
    <T> T besideLayout(Supplier<T> read) {
        return pipeline.besideLayout(read);
    }

    FailedBatches failedBatches() {
        return failed;
    }

    FlushQueue queue() {
        return queue;
    }

    /**
     * Returns whether the topic is configured to commit without waiting for the commit interval; false if the topic
     * cannot be read.
     */
    boolean isCommitImmediate(TopicName name) {
        return PartitionErrorConverter.guard(name, () -> partitions.topic(name, List.of()))
                        instanceof ResultOrError.Success<Topic> found
                && found.value().config().isCommitImmediate();
    }

    TransactionBinder newTransactionBinder() {
        return new TransactionBinder(partitionAdder);
    }

    /**
     * Returns a validation of the request's batches. It stores nothing.
     *
     * @param answered completes when the results are no longer in memory
     */
    RequestValidation newValidation(ProduceRequest request, CompletableFuture<?> answered) {
        return new RequestValidation(
                request.batches(),
                batch -> countRecordErrors(
                        PartitionErrorConverter.guard(
                                batch.partition(), () -> validate(request, batch), error -> notValidated(batch, error)),
                        answered),
                growth);
    }

    private ResultOrError<PendingBatch> notValidated(PartitionBatch batch, KafkaErrorDetails failure) {
        if (failure.error().retriable()) {
            failed.add(batch.partition(), batch.batch(), failure.error());
        }
        return ResultOrError.failure(failure);
    }

    private ResultOrError<PendingBatch> validate(ProduceRequest request, PartitionBatch batch) {
        // A batch of 2 KB can decompress to 64 MiB, and a request can have thousands.
        if (request.batches().size() > 1) {
            CpuBudget.check("Resend the batches that failed with this error.");
        }
        PendingBatch.Client client = new PendingBatch.Client(
                request.transactionalId(), request.addsPartitions(), request.deadline(), request.leader());
        ResultOrError<ResolvedPartition> partition = request.leader().isPresent()
                ? partitions.find(batch.partition())
                : partitions.findWritable(batch.partition());
        return partition.then(found -> prepare(found.topic(), batch.batch())
                .then(content -> checkProducer(request.transactionalId(), false, content))
                .map(content -> accept(batch.partition(), found, content, client)));
    }

    /**
     * Reserves memory for a batch's list of invalid records, and drops the list if no memory is free. A request can
     * have thousands of such lists.
     */
    private ResultOrError<PendingBatch> countRecordErrors(
            ResultOrError<PendingBatch> checked, CompletableFuture<?> answered) {
        if (checked instanceof ResultOrError.Failure<PendingBatch> refused) {
            KafkaErrorDetails details = refused.details();
            long bytes = (long) details.recordErrors().size() * RECORD_ERROR_BYTES;
            if (bytes > 0 && !recordErrors.tryReserve(bytes)) {
                return ResultOrError.failure(details.error(), details.message());
            }
            CompletableFuture<?> _ = answered.whenComplete((_, _) -> recordErrors.release(bytes));
        }
        return checked;
    }

    /** Returns the pending append for a batch that has passed all checks. */
    PendingBatch accept(
            TopicPartition name, ResolvedPartition found, ValidatedBatch content, PendingBatch.Client client) {
        retentionWarnings.check(found.topic(), content);
        return new PendingBatch(name, found, content, client);
    }

    /**
     * Rejects a transactional batch if its request has no transactional id. Also rejects a batch with a reserved
     * producer id if its request has no {@code Idempotency-Key}.
     *
     * <p>Producer ids of 2^62 or more are reserved for requests with an {@code Idempotency-Key}. A partition accepts
     * only one batch for each reserved id. If a normal producer used such an id, its later batches would be dropped as
     * duplicates.
     */
    static ResultOrError<ValidatedBatch> checkProducer(
            Optional<String> transactionalId, boolean hasIdempotencyKey, ValidatedBatch batch) {
        if (batch.transactional() && transactionalId.isEmpty()) {
            return ResultOrError.failure(
                    KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    "The batch is transactional, but the request has no transactional id. Add it to the request.");
        }
        boolean reserved = batch.producer()
                .filter(idAndSequence -> IdempotencyKey.isProducerId(idAndSequence.producerId()))
                .isPresent();
        if (reserved && !hasIdempotencyKey) {
            return ResultOrError.failure(
                    KafkaError.INVALID_RECORD,
                    "Producer ids from " + IdempotencyKey.LOWEST_PRODUCER_ID
                            + " on are reserved for idempotency keys. Use a producer id from InitProducerId.");
        }
        return ResultOrError.of(batch);
    }

    /**
     * Puts the valid batches into a queue, so that they cannot overtake the client's earlier batches. Starts no flush
     * yet.
     *
     * @param source identifies the client, for example by its connection
     * @return a supplier that appends the batches, and returns the results in request order. Always call it.
     */
    Supplier<List<ResultOrError<BatchAppendResult>>> begin(
            List<ResultOrError<PendingBatch>> validated, Optional<Object> source) {
        QueuedRequest request = new QueuedRequest(validated, Optional.empty());
        queue.add(request, source);
        return () -> queue.await(request);
    }

    /** Appends a valid batch if its condition is true. */
    ResultOrError<BatchAppendResult> appendOnCondition(PendingBatch batch, ConditionCheck condition) {
        pipeline.appendOnCondition(batch, condition);
        return batch.answer().orElseThrow();
    }
}
