package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.oracle.ComparedLog.ProduceOutcome;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Writes transactions to Tidemark, for tests that compare it with a Kafka broker. Uses the producer ids and epochs that
 * the broker has assigned, so that Kafka and Tidemark store identical batches. Used by one thread.
 */
final class TidemarkTransactions {
    private final TidemarkLog log;
    private final Optional<KafkaTransactions> overNetwork;
    private final BatchProduceService append;
    private final TransactionMarkerWriter markers;
    private final TopicCache topics;

    TidemarkTransactions(KafkaAndTidemarkLog both) {
        TestStores stores = both.stores();
        Clock clock = both.clock();
        RuntimeEnvironment environment = new RuntimeEnvironment(clock, new Random(2), _ -> {}, Runnable::run);
        TailWriter tails = new TailWriter(new PartitionHeadStore(stores.items()), environment);
        this.log = both.tidemark();
        this.overNetwork = both.connection().map(KafkaTransactions::new);
        this.topics = new TopicCache(stores.items(), clock);
        this.append = new BatchProduceService(
                stores.objects(),
                new TopicAndPartitionFinder(topics),
                tails,
                TransactionWritingProcess.ALLOW_ALL,
                BatchProduceService.NO_REGISTRY,
                environment);
        this.markers = new TransactionMarkerWriter(topics, tails, environment);
    }

    ProduceOutcome produce(String topic, String transactionalId, Bytes batch) {
        PartitionBatch sent = new PartitionBatch(TidemarkLog.partition(topic, 0), batch);
        return TidemarkLog.answered(append.produce(new ProduceRequest(Optional.of(transactionalId), List.of(sent)))
                .get(0));
    }

    void end(String topic, ProducerEpoch transaction, boolean committed) {
        TopicName name = new TopicName(topic);
        markers.end(
                name,
                topics.cachedOrRead(name).orElseThrow().partition(0),
                TransactionWritingProcess.numbered(transaction),
                committed,
                true);
    }

    ListOffsetsOutcome listCommitted(String topic, long timestamp) {
        if (overNetwork.isPresent()) {
            return overNetwork.get().listCommitted(topic, timestamp);
        }
        return log.listOffsets(
                        IsolationLevel.READ_COMMITTED,
                        List.of(new ListOffsetsRequest.OffsetQuery(
                                TidemarkLog.partition(topic, 0), timestamp, Optional.empty())))
                .get(0);
    }

    ReadCommittedResult fetchCommitted(String topic, long offset, int maxSizeBytes) {
        if (overNetwork.isPresent()) {
            return overNetwork.get().fetchCommitted(topic, offset, maxSizeBytes);
        }
        FetchRequest request = new FetchRequest(
                TidemarkLog.partition(topic, 0),
                offset,
                maxSizeBytes,
                IsolationLevel.READ_COMMITTED,
                Duration.ZERO,
                Optional.empty());
        return log.fetchAnswer(request) instanceof FetchedBatches fetched
                ? new ReadCommittedResult(
                        TidemarkLog.read(fetched),
                        fetched.abortedTransactions().stream()
                                .map(each -> new ReadCommittedResult.Aborted(each.producerId(), each.firstOffset()))
                                .toList())
                : new ReadCommittedResult(TidemarkLog.read(log.fetchAnswer(request)), List.of());
    }
}
