package io.tidemark.simulation;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.TransactionPartitionAdder;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Simulated Tidemark process that writes transactions without a transaction coordinator. To end a transaction, the test
 * must call {@link #commit} or {@link #abort} for each partition.
 */
public final class TransactionWritingProcess {
    public static final TransactionPartitionAdder ALLOW_ALL =
            (_, producer, _, _) -> ResultOrError.of(numbered(producer));
    private static final int FETCH_BYTES = 1 << 20;

    private final TopicEnvironment env;
    private final BatchProduceService append;
    private final TransactionMarkerWriter markers;
    private final TestProcess tidemark;

    public TransactionWritingProcess(TopicEnvironment env) {
        this(env, StoreInterceptor.NONE);
    }

    public TransactionWritingProcess(TopicEnvironment env, StoreInterceptor faults) {
        this(env, faults, ALLOW_ALL);
    }

    public TransactionWritingProcess(
            TopicEnvironment env, StoreInterceptor faults, TransactionPartitionAdder partitionAdder) {
        ItemStore items = env.items(faults);
        ObjectStore objects = env.objects(faults);
        TopicCache topics = new TopicCache(items, env.clock());
        TailWriter tails = new TailWriter(new PartitionHeadStore(items), env.environment());
        this.env = env;
        this.append = new BatchProduceService(
                objects,
                new TopicAndPartitionFinder(topics),
                tails,
                partitionAdder,
                BatchProduceService.NO_REGISTRY,
                env.environment());
        this.markers = new TransactionMarkerWriter(topics, tails, env.environment());
        this.tidemark = env.process(faults);
    }

    public static ProducerEpoch transaction(long producerId, int epoch) {
        return new ProducerEpoch(producerId, (short) epoch);
    }

    public static ProducerAndTransactionNumber numbered(ProducerEpoch producer) {
        return new ProducerAndTransactionNumber(producer, 1);
    }

    /**
     * Appends one record as part of a transaction.
     *
     * @param sequence the producer's sequence number for this record; also used as the record's timestamp
     */
    public ResultOrError<BatchAppendResult> write(int partition, ProducerEpoch transaction, int sequence) {
        return produce(
                partition,
                RawBatchBuilder.transactional(
                        RawBatchBuilder.idAndSequence(transaction.producerId(), transaction.epoch(), sequence),
                        transaction + "/" + sequence,
                        sequence));
    }

    public ResultOrError<BatchAppendResult> produce(int partition, Bytes batch) {
        return append.produce(new ProduceRequest(
                        Optional.of("t"), List.of(new PartitionBatch(TopicEnvironment.partition(partition), batch))))
                .get(0);
    }

    public void commit(int partition, ProducerEpoch transaction) {
        markers.end(TopicEnvironment.TOPIC, env.topic().partition(partition), numbered(transaction), true, true);
    }

    public void abort(int partition, ProducerEpoch transaction) {
        markers.end(TopicEnvironment.TOPIC, env.topic().partition(partition), numbered(transaction), false, true);
    }

    public FetchedBatches fetchCommitted(int partition, long offset) {
        return (FetchedBatches) tryFetchCommitted(partition, offset, FETCH_BYTES);
    }

    public FetchResult tryFetchCommitted(int partition, long offset, int sizeBytes) {
        return tidemark.fetch(new FetchRequest(
                TopicEnvironment.partition(partition),
                offset,
                sizeBytes,
                IsolationLevel.READ_COMMITTED,
                Duration.ZERO,
                Optional.empty()));
    }

    public OffsetLookupResult listCommitted(int partition, long timestamp) {
        ListOffsetsRequest.OffsetQuery entry =
                new ListOffsetsRequest.OffsetQuery(TopicEnvironment.partition(partition), timestamp, Optional.empty());
        return TopicEnvironment.value(
                tidemark.listOffsets(new ListOffsetsRequest(IsolationLevel.READ_COMMITTED, false, List.of(entry)))
                        .get(0));
    }

    public TestProcess tidemark() {
        return tidemark;
    }
}
