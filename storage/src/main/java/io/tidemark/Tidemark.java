package io.tidemark;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.access.QuotaStore;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryPools;
import io.tidemark.delivery.RecordFilter;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.DeleteRecordsService;
import io.tidemark.log.ErasedKeys;
import io.tidemark.log.FetchPrefetcher;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedFromTime;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.log.PartitionOffsetsAndSizeReader.ActiveProducer;
import io.tidemark.log.ReadableRange;
import io.tidemark.log.ReadableRangeReader;
import io.tidemark.log.RecentHeads;
import io.tidemark.log.UserIdempotencyKeys;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.RecentObjectCache;
import io.tidemark.partition.SharedWindows;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.partition.TailKeyReader;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TimeStepIndex;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.ConditionalProduceService;
import io.tidemark.produce.ErasureService;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RecordProduceService;
import io.tidemark.produce.pacing.Timing;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.range.ConflictSearch;
import io.tidemark.range.Histogram;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.TimeRangeService;
import io.tidemark.record.ValueCheck;
import io.tidemark.registry.RegistryStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.store.retry.RetryingObjectReads;
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.AddPartitionsToTxnService;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionDescription;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The entry point of the library: a durable, ordered log with Kafka's semantics. Stores record batches in an object
 * store such as S3. Stores small batches and all other data in an item store such as DynamoDB. Thread-safe. Several
 * instances and processes may use the same stores at the same time.
 *
 * <p>Operations on records return one result for each partition or record: a value or a Kafka error. If a store does
 * not respond, the error is KAFKA_STORAGE_ERROR. If it is unknown whether the records were appended, the error is
 * REQUEST_TIMED_OUT.
 *
 * <p>Add nothing here that only a host needs, such as the server or a function. Every later release must keep a new
 * public method, and all types that it reaches; see {@code docs/java.md}.
 */
public final class Tidemark {
    private final TopicAdmin topics;
    private final TailWriter tails;
    private final TransactionCoordinator transactions;
    private final AddPartitionsToTxnService addPartitions;
    private final BatchProduceService append;
    private final RecordProduceService appendRecords;
    private final ConditionalProduceService conditionalWrites;
    private final ErasureService erasures;
    private final UserIdempotencyKeys userKeys;
    private final ListOffsetsService listOffsets;
    private final TimeRangeService ranges;
    private final PartitionFetcher fetch;
    private final NewRecordsWatcher newRecords;
    private final FetchPrefetcher prefetcher;
    private final MultiPartitionFetcher multiPartitionFetch;
    private final PartitionOffsetsAndSizeReader descriptions;
    private final KeyIndexStatusReader keyIndexes;
    private final ReadableRangeReader readableRanges;
    private final DeleteRecordsService deleteRecords;
    private final InternalTopicWriter internalTopicWriter;
    private final ServerRegistry servers;
    private final QuotaStore quotas;
    private final RegistryStore registryStore;
    private final GroupStore groups;
    private final QueueService queues;
    private final QueueFunctionService queueFunctions;
    private final SubscriptionService subscriptions;
    private final DeliveryPools deliveryPools = new DeliveryPools();
    private final TableRegistry tables;
    private final TableAdmin tableAdmin;
    private final MaintenanceRunner maintenance;
    private final Function<Scheduler, IntervalWriter> intervalWriters;
    private volatile Supplier<UnaryOperator<DeliveredRecord>> decoders = UnaryOperator::identity;
    private volatile RecordFilter.Compiler filters = RecordFilter.Compiler.NONE;

    public Tidemark(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        this(objects, items, environment, TidemarkSettings.DEFAULT);
    }

    public Tidemark(ObjectStore bucket, ItemStore store, RuntimeEnvironment environment, TidemarkSettings settings) {
        Optional<TimeStepIndex> steps = store instanceof TimeStepIndex index ? Optional.of(index) : Optional.empty();
        ItemStore table = LayoutRaisingItemStore.of(store);
        // Appends, maintenance and heartbeats must see throttling, because they adapt to it. They get the stores
        // as they are. For all other work, a throttled call is repeated.
        ItemStore items = new RetryingItemStore(table, environment);
        ObjectStore objects = SizeRoutingObjectStore.of(bucket, table, environment.executor());
        ObjectStore readable = new RetryingObjectReads(objects, environment);
        TopicCache topicCache = new TopicCache(items, environment.clock());
        TopicAndPartitionFinder partitions = new TopicAndPartitionFinder(topicCache);
        PartitionHeadStore heads = new PartitionHeadStore(items, environment.clock());
        PartitionHeadStore directHeads = new PartitionHeadStore(table, heads);
        // Local objects need no cache. They are in memory, or the operating system caches their files.
        ObjectStore cached = objects.isLocal() ? readable : new RecentObjectCache(readable, settings.cacheBytes());
        PartitionReader partitionReader = new PartitionReader(heads, cached);
        this.topics = new TopicAdmin(items, environment, topicCache, settings.topicDefaults());
        this.tails = new TailWriter(
                directHeads,
                environment,
                settings.sealsInBackground(),
                topicCache::lastSeen,
                Optional.of(new TailKeyReader(cached, environment.clock(), /* usesBucket= */ false)),
                steps);
        this.transactions = new TransactionCoordinator(
                items,
                new TransactionMarkerWriter(topicCache, tails, environment),
                environment,
                settings.maxTransactionTimeout());
        this.addPartitions = new AddPartitionsToTxnService(partitions, transactions);
        this.append = new BatchProduceService(cached, partitions, tails, transactions::addPartitions, environment);
        this.intervalWriters = scheduler -> new IntervalWriter(
                append,
                transactions,
                new Timing(settings.commitInterval(), settings.promptWindow(), settings.maxEarlyFlushes()),
                scheduler,
                environment.clock());
        IdleProducerStore idleProducers = new IdleProducerStore(heads, environment.executor());
        this.appendRecords = new RecordProduceService(append, partitions, partitionReader, idleProducers, environment);
        this.conditionalWrites = new ConditionalProduceService(
                appendRecords, partitions, ConflictSearch.factory(partitionReader, environment));
        this.erasures = new ErasureService(appendRecords, partitions, heads, environment);
        this.userKeys = new UserIdempotencyKeys(partitions, partitionReader, idleProducers, environment.executor());
        Executor lookups = objects.isLocal() ? ParallelTaskRunner.CALLER : environment.executor();
        this.listOffsets = new ListOffsetsService(partitions, partitionReader, steps, lookups, environment.sleeper());
        this.ranges = new TimeRangeService(partitions, partitionReader, environment);
        this.fetch = new PartitionFetcher(partitions, partitionReader, environment);
        this.newRecords = new NewRecordsWatcher(partitions, heads, environment.clock());
        heads.setListener(newRecords::see);
        this.descriptions = new PartitionOffsetsAndSizeReader(partitions, heads, environment.clock());
        this.keyIndexes = new KeyIndexStatusReader(heads);
        this.prefetcher = new FetchPrefetcher(fetch, partitions, heads, environment, objects.isLocal());
        this.multiPartitionFetch = new MultiPartitionFetcher(prefetcher, descriptions, partitionReader, environment);
        this.readableRanges = new ReadableRangeReader(partitions, partitionReader, environment.executor());
        this.deleteRecords = new DeleteRecordsService(partitions, heads, tails, objects, environment.executor());
        this.servers = new ServerRegistry(table);
        this.quotas = new QuotaStore(items, environment);
        this.registryStore = new RegistryStore(items, environment);
        this.groups = new GroupStore(items, environment);
        ErasedKeys erased = new ErasedKeys(items, partitions, fetch);
        DeadLetterTopics deadLetters = new DeadLetterTopics(topics, this::produce, erased);
        this.queues = new QueueService(
                items,
                new QueueService.LogAccess(
                        partitions, groups, fetch, heads, partitionReader, newRecords, listOffsets, deadLetters),
                environment);
        this.queueFunctions = new QueueFunctionService(
                new QueueFunctionService.LogAccess(
                        topics, groups, queues, heads, fetch, deadLetters, () -> decoders.get()),
                deliveryPools.records(),
                environment);
        this.internalTopicWriter = new InternalTopicWriter(partitions, heads, append, transactions);
        this.subscriptions = new SubscriptionService(
                heads.observedItems(),
                new SubscriptionService.LogAccess(
                        topics,
                        partitions,
                        heads,
                        partitionReader,
                        fetch,
                        listOffsets,
                        deadLetters,
                        () -> decoders.get()),
                deliveryPools,
                new RecordFilter.Compiler() {
                    @Override
                    public ResultOrError<RecordFilter> compile(List<String> patterns) {
                        return filters.compile(patterns);
                    }

                    @Override
                    public ResultOrError<RecordFilter> compile(String conditions) {
                        return filters.compile(conditions);
                    }
                },
                environment);
        this.tables = new TableRegistry(items, topics, erased, environment.clock());
        this.tableAdmin = new TableAdmin(tables, topics, readableRanges, environment.executor());
        this.maintenance =
                new MaintenanceRunner(objects, directHeads.observedItems(), environment, settings.maintenance());
    }

    /** Returns the object that creates, deletes, describes, lists and configures topics. */
    public TopicAdmin topics() {
        return topics;
    }

    /** Returns the object that manages subscriptions, and delivers records to their functions. */
    public SubscriptionService subscriptions() {
        return subscriptions;
    }

    /** Returns the object that tells a run which tables to copy. It is internal, and may change. */
    public TableRegistry tables() {
        return tables;
    }

    /** Returns the object that describes and drops tables. It is internal, and may change. */
    public TableAdmin tableAdmin() {
        return tableAdmin;
    }

    /**
     * Appends each batch to its partition, like Kafka's Produce.
     *
     * @return one result for each batch, in the order of the request
     */
    public List<ResultOrError<BatchAppendResult>> produce(ProduceRequest request) {
        return append.produce(request);
    }

    /**
     * Queues produce requests that a client sent without waiting for responses, so that they keep their order.
     *
     * <p>Starts no write, unless the batches grow too much in their topic's codec. Always call the returned supplier.
     * Otherwise these requests stay in memory until another request writes to their partitions, and takes them along.
     *
     * @param requests the requests, in arrival order
     * @param source identifies the client, such as its connection. If a batch has a producer id, that id is its source.
     * @return a supplier that appends the batches. It returns one list per request, with one result per batch.
     */
    public Supplier<List<List<ResultOrError<BatchAppendResult>>>> beginProduce(
            List<ProduceRequest> requests, Object source) {
        Supplier<List<ResultOrError<BatchAppendResult>>> rest = append.beginAll(requests, source);
        return () -> {
            List<ResultOrError<BatchAppendResult>> all = rest.get();
            List<List<ResultOrError<BatchAppendResult>>> answers = new ArrayList<>();
            int from = 0;
            for (ProduceRequest request : requests) {
                int to = from + request.batches().size();
                answers.add(all.subList(from, to));
                from = to;
            }
            return answers;
        };
    }

    /**
     * Creates the object with which a server appends the requests of Kafka clients, once in each
     * {@link TidemarkSettings#commitInterval}. Only for Tidemark's own server; it may change in any release.
     *
     * @param threads run the appends, never on the calling thread
     */
    public IntervalWriter newIntervalWriter(Executor threads) {
        return intervalWriters.apply(Scheduler.on(threads));
    }

    /**
     * Appends records that are not in batches yet. Combines the records of each partition into one batch.
     *
     * <p>If some records are invalid, the valid ones are still appended. But an idempotent request appends all of its
     * records or none.
     *
     * @return one result for each record, in the order of the request
     */
    public List<ResultOrError<RecordAppendResult>> produceRecords(ProduceRecordsRequest request) {
        return appendRecords.produce(request, RecordProduceService.OnInvalid.APPEND_OTHERS);
    }

    /** Returns the object that appends single records. It is internal, and may change. */
    public RecordProduceService recordWrites() {
        return appendRecords;
    }

    /** Returns the object that appends records on a condition. It is internal, and may change. */
    public ConditionalProduceService conditionalWrites() {
        return conditionalWrites;
    }

    /** Returns the object that takes orders to erase the history of a key. It is internal, and may change. */
    public ErasureService erasures() {
        return erasures;
    }

    /** Returns the object that says how much of a topic is indexed by key. It is internal, and may change. */
    public KeyIndexStatusReader keyIndexes() {
        return keyIndexes;
    }

    /**
     * Connects the log to a schema registry. It is internal, and may change.
     *
     * @param checks creates the check for one batch of a topic that validates its values
     * @param decoders creates what decodes the records of one call to a subscriber
     */
    public void useSchemas(Function<TopicName, ValueCheck> checks, Supplier<UnaryOperator<DeliveredRecord>> decoders) {
        append.checkValuesWith(checks);
        this.decoders = decoders;
    }

    /** Lets subscriptions have filters. It is internal, and may change. */
    public void useFilters(RecordFilter.Compiler compiler) {
        this.filters = compiler;
    }

    /**
     * Returns the length, in batches, of the longest tail that this instance has seen since the last call. A high
     * number means that sealing is slow.
     */
    public int takeLongestTail() {
        return tails.takeLongestTail();
    }

    /**
     * Finds offsets by timestamp, or special offsets such as the earliest and the latest, like Kafka's ListOffsets.
     *
     * @return one result for each entry, in the order of the request
     */
    public List<ResultOrError<OffsetLookupResult>> listOffsets(ListOffsetsRequest request) {
        return listOffsets.list(request);
    }

    /** Works like {@link #listOffsets}, but returns empty if that would call a store. It is internal, and may change. */
    public Optional<List<ResultOrError<OffsetLookupResult>>> listOffsetsAtOnce(ListOffsetsRequest request) {
        return listOffsets.listAtOnce(request);
    }

    /** Finds offsets like {@link #listOffsets}, but accepts several entries for the same partition. */
    public List<ResultOrError<OffsetLookupResult>> listSeveralOffsets(ListOffsetsRequest request) {
        return listOffsets.listAllowingDuplicates(request);
    }

    /**
     * Finds where a reader must start to get every record from a time on: the offset that {@link #listOffsets} finds,
     * or the end of the log if no record matches. Asking for the end with a second call could skip a record that is
     * appended between the two calls.
     *
     * @return one offset for each entry, in the order of the request
     */
    public List<ResultOrError<Long>> findOffsetsOrEnd(ListOffsetsRequest request) {
        return listOffsets.findOffsetsOrEnd(request);
    }

    /** Reads complete batches of one partition. The first batch may begin before the requested offset. */
    public FetchResult fetch(FetchRequest request) {
        return fetch.fetch(request);
    }

    /**
     * Reads from the offset that {@link #findOffsetsOrEnd} finds, with fewer requests than the two calls need. Ignores
     * the offset and the maximum wait of the request.
     *
     * @param timestamp epoch milliseconds, or a special value of {@link ListOffsetsRequest.OffsetQuery}
     */
    public ResultOrError<FetchedFromTime> fetchFromTime(long timestamp, FetchRequest request) {
        return fetch.fetchFromTime(timestamp, request);
    }

    /**
     * Reads complete batches of several partitions, with one size limit for all of them. Does not wait for new records.
     *
     * @param maxSizeBytes maximum size of all batches together. Only the first partition that has records may exceed
     *     this size.
     * @param buffers allocates a buffer of the given size, for example {@code ByteBuffer::allocate}. Several threads
     *     may call it. The returned batches are valid until the caller reuses these buffers. If it returns an empty
     *     buffer, that partition gets a result without batches.
     * @return one result for each request, in the order of the requests
     */
    public List<FetchResult> fetch(List<FetchRequest> requests, int maxSizeBytes, IntFunction<ByteBuffer> buffers) {
        return multiPartitionFetch.fetch(requests, maxSizeBytes, RecentHeads.NONE, buffers);
    }

    /**
     * Works like {@link #fetch(List, int, IntFunction)}, but finds new records through heads that this instance has
     * seen in the last half second. So the offsets in a result can be that old. Use it for a reader that goes on to
     * wait with {@link #newRecords}.
     */
    public List<FetchResult> fetchRecent(
            List<FetchRequest> requests, int maxSizeBytes, IntFunction<ByteBuffer> buffers) {
        return multiPartitionFetch.fetch(requests, maxSizeBytes, newRecords::recentHead, buffers);
    }

    /** Returns the object that lets the readers of a server wait without a thread. It is internal, and may change. */
    public NewRecordsWatcher newRecords() {
        return newRecords;
    }

    /**
     * Reads one page of the records between two times, from all selected partitions. The first page fixes where each
     * partition ends. Each record that exists during the whole read is returned exactly once.
     *
     * @param pageToken empty for the first page, then the token of the page before. With {@code latest}, a query
     *     that follows gets only the records that are appended from now on.
     */
    public ResultOrError<RangePage> readRange(RangeQuery query, Optional<String> pageToken, PageLimits limits) {
        return readRange(query, pageToken, limits, bytes -> {});
    }

    /**
     * Works like {@link #readRange(RangeQuery, Optional, PageLimits)}, and tells how much it searches.
     *
     * @param searched gets the sizes of the stored batches that the call has searched, on any thread. For a query without
     *     a text or filter, these are only the batches that gave no record.
     */
    public ResultOrError<RangePage> readRange(
            RangeQuery query, Optional<String> pageToken, PageLimits limits, LongConsumer searched) {
        return ranges.read(query, pageToken, limits, searched);
    }

    /**
     * Counts the records between two times in buckets. Without a time, the histogram begins with the oldest record or
     * ends after the newest. Records without a timestamp are not counted.
     */
    public ResultOrError<Histogram> histogram(RangeSelection selection, int buckets, RequestDeadline deadline) {
        RangeQuery all = new RangeQuery(selection, Optional.empty(), RangeQuery.Order.PARTITION, /* follows= */ false);
        return histogram(all, buckets, Optional.empty(), deadline);
    }

    /**
     * Works like {@link #histogram(RangeSelection, int, RequestDeadline)} for the matches of a query.
     *
     * @param pageToken empty at first, then the token of the histogram before, to count further
     */
    public ResultOrError<Histogram> histogram(
            RangeQuery query, int buckets, Optional<String> pageToken, RequestDeadline deadline) {
        return histogram(query, buckets, pageToken, deadline, bytes -> {});
    }

    /**
     * Works like {@link #histogram(RangeQuery, int, Optional, RequestDeadline)}, and tells how much it reads.
     *
     * @param searched gets the sizes of the stored batches that the call has read, on any thread
     */
    public ResultOrError<Histogram> histogram(
            RangeQuery query,
            int buckets,
            Optional<String> pageToken,
            RequestDeadline deadline,
            LongConsumer searched) {
        return ranges.histogram(query, buckets, pageToken, deadline, searched);
    }

    /**
     * Works like {@link #histogram(RangeQuery, int, Optional, RequestDeadline, LongConsumer)}, with one bucket for each
     * minute, hour, day, week, month or year in a zone. The times of the query can cut the first and the last one.
     */
    public ResultOrError<Histogram> histogram(
            RangeQuery query,
            ChronoUnit unit,
            ZoneId zone,
            Optional<String> pageToken,
            RequestDeadline deadline,
            LongConsumer searched) {
        return ranges.histogram(query, unit, zone, pageToken, deadline, searched);
    }

    /** Returns the object that cuts reads into splits. It is internal, and may change. */
    public TimeRangeService ranges() {
        return ranges;
    }

    /** Returns the object that reads batches in the background, for {@link #fetch(List, int, IntFunction)}. */
    public FetchPrefetcher prefetcher() {
        return prefetcher;
    }

    /** Returns where the log of each partition begins and ends, in the order of the list. Reads no records. */
    public List<ResultOrError<PartitionOffsetsAndSize>> status(List<TopicPartition> asked) {
        return descriptions.status(asked);
    }

    /**
     * Returns the offsets at which readers can still get records, to compute their lag.
     *
     * @param slowest the offset of the slowest reader in each partition
     */
    public Map<TopicPartition, ResultOrError<ReadableRange>> readableRanges(Map<TopicPartition, Long> slowest) {
        return readableRanges.read(slowest);
    }

    /** Returns the idempotent producers that have recently written to a partition, like Kafka's DescribeProducers. */
    public ResultOrError<List<ActiveProducer>> producers(TopicPartition partition) {
        return descriptions.producers(partition);
    }

    /**
     * Raises the log start offset of partitions. Readers no longer see the records below the log start.
     *
     * @return the new log start offset of each partition (Kafka calls it the low watermark), in the order of the
     *     request
     */
    public List<ResultOrError<Long>> deleteRecords(DeleteRecordsRequest request) {
        return deleteRecords.delete(request);
    }

    /** Returns the pools that limit the memory of the log, for metrics. It is internal, and may change. */
    public List<MemoryBudget> memoryPools() {
        List<MemoryBudget> pools = new ArrayList<>(append.memoryPools());
        pools.addAll(List.of(
                deliveryPools.batches(),
                deliveryPools.records().budget(),
                WorkMemory.PROCESS.budget(),
                SharedWindows.MEMORY));
        tails.steps().ifPresent(steps -> pools.add(steps.memory()));
        return pools;
    }

    /** Returns the registry that lists the servers of this deployment that accept Kafka clients. */
    public ServerRegistry servers() {
        return servers;
    }

    /** Returns the stored quotas of clients. Only for Tidemark's own server; it may change in any release. */
    public QuotaStore quotas() {
        return quotas;
    }

    /** Returns what a server with logins needs for idempotency keys. It is internal, and may change. */
    public UserIdempotencyKeys userKeys() {
        return userKeys;
    }

    /** Returns the items of the schema registry. It is internal, and may change. */
    public RegistryStore registryStore() {
        return registryStore;
    }

    /** Returns the configs and the lists of queues of groups. It is internal, and may change. */
    public GroupStore groups() {
        return groups;
    }

    /** Returns the object that manages queues, and hands out their records. It is internal, and may change. */
    public QueueService queues() {
        return queues;
    }

    /** Returns the object that sets and calls the functions of queues. It is internal, and may change. */
    public QueueFunctionService queueFunctions() {
        return queueFunctions;
    }

    /** Returns the object that writes to internal topics. Clients cannot write to these topics. */
    public InternalTopicWriter internalTopicWriter() {
        return internalTopicWriter;
    }

    /**
     * Returns a producer id and epoch, like Kafka's InitProducerId.
     *
     * <p>If the request has a transactional id, earlier producers with this transactional id can no longer write after
     * the call. If one of them has an open transaction, this call aborts the transaction and returns
     * CONCURRENT_TRANSACTIONS. Then the client must retry.
     */
    public ResultOrError<ProducerEpoch> initProducer(InitProducerIdParameters request) {
        return transactions.initProducer(request);
    }

    /**
     * Adds partitions to the transaction of a producer, like Kafka's AddPartitionsToTxn. Producers since Kafka 4.0 do
     * not call this, because each append also adds its partition to the transaction.
     *
     * @param deadline after this deadline, no partition is added
     * @return one result for each partition, in the order of the list. If one partition does not exist, no partition is
     *     added, and the existing ones get OPERATION_NOT_ATTEMPTED.
     */
    public List<ResultOrError<TopicPartition>> addToTransaction(
            String transactionalId, ProducerEpoch producer, List<TopicPartition> added, RequestDeadline deadline) {
        return addPartitions.add(transactionalId, producer, added, deadline);
    }

    /**
     * Commits or aborts the transaction of a producer in all partitions, like Kafka's EndTxn. When this method returns,
     * the decision is stored and final. Partitions that have no transaction marker yet get it later.
     *
     * @return the producer id and epoch for the next transaction
     */
    public ResultOrError<EndTransactionResult> endTransaction(EndTransactionRequest request) {
        return transactions.endTransaction(request);
    }

    /** Returns the state of a transactional id, or TRANSACTIONAL_ID_NOT_FOUND. */
    public ResultOrError<TransactionDescription> describeTransaction(String transactionalId) {
        return transactions.describe(transactionalId);
    }

    /** Runs the action for every transactional id, in no particular order. */
    public void forEachTransaction(Consumer<TransactionDescription> action) {
        transactions.forEach(action);
    }

    /** Returns one page of the sorted transactional ids. {@code after} is the token from the previous page, if any. */
    public ResultOrError<TransactionDescription.Page> transactions(Optional<String> after) {
        return transactions.list(after);
    }

    /**
     * Discards the producer ids that this process has reserved. Call this after a snapshot restore (Lambda SnapStart),
     * before the first request. Otherwise, all processes restored from one snapshot would assign the same producer ids.
     */
    public void restored() {
        transactions.dropCachedState();
    }

    /**
     * Runs the pending maintenance tasks. Concurrent calls and crashes are safe.
     *
     * @return a report of the work done. The next call retries failed and skipped partitions.
     */
    public MaintenanceReport maintain(MaintenanceRequest request) {
        return maintenance.run(request);
    }

    /** For hosts that start helpers. Not part of the stable API. */
    public MaintenanceRunner maintenance() {
        return maintenance;
    }
}
