package io.tidemark;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.log.DeleteRecordsService;
import io.tidemark.log.FetchPrefetcher;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.log.ReadableRangeReader;
import io.tidemark.log.UserIdempotencyKeys;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.ConditionalProduceService;
import io.tidemark.produce.ErasureService;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.RecordProduceService;
import io.tidemark.range.TimeRangeService;
import io.tidemark.transaction.AddPartitionsToTxnService;
import io.tidemark.transaction.TransactionCoordinator;
import java.util.function.Function;

/**
 * The services of the log itself: topics, appends, reads and transactions. All of them are thread-safe.
 *
 * <p>An operation on records returns one result for each partition or record: a value or a Kafka error. If a store does
 * not respond, the error is KAFKA_STORAGE_ERROR. If it is unknown whether the records were appended, the error is
 * REQUEST_TIMED_OUT.
 *
 * @param intervalWriters creates the writer that appends the requests of Kafka clients once in each {@link
 *     TidemarkSettings#commitInterval}
 */
public record Log(
        TopicAdmin topics,
        BatchProduceService batchWrites,
        RecordProduceService recordWrites,
        ConditionalProduceService conditionalWrites,
        Function<Scheduler, IntervalWriter> intervalWriters,
        InternalTopicWriter internalTopicWriter,
        UserIdempotencyKeys userKeys,
        TailWriter tails,
        ListOffsetsService lookups,
        TimeRangeService ranges,
        PartitionFetcher fetcher,
        MultiPartitionFetcher multiFetcher,
        FetchPrefetcher prefetcher,
        NewRecordsWatcher newRecords,
        PartitionOffsetsAndSizeReader partitions,
        ReadableRangeReader readableRanges,
        KeyIndexStatusReader keyIndexes,
        DeleteRecordsService deletions,
        ErasureService erasures,
        TransactionCoordinator transactions,
        AddPartitionsToTxnService transactionPartitions) {}
