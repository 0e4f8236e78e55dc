package io.tidemark;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.access.QuotaStore;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.delivery.DeadLetterTopics;
import io.tidemark.delivery.DeliveryPools;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.log.DeleteRecordsService;
import io.tidemark.log.ErasedKeys;
import io.tidemark.log.FetchPrefetcher;
import io.tidemark.log.ListOffsetsService;
import io.tidemark.log.MultiPartitionFetcher;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.PartitionFetcher;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.log.ReadableRangeReader;
import io.tidemark.log.UserIdempotencyKeys;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.RecentObjectCache;
import io.tidemark.partition.SharedWindows;
import io.tidemark.partition.TailKeyReader;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.ConditionalProduceService;
import io.tidemark.produce.ErasureService;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.RecordProduceService;
import io.tidemark.produce.pacing.Timing;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.range.ConflictSearch;
import io.tidemark.range.TimeRangeService;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.transaction.AddPartitionsToTxnService;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Builds and connects the services of one process. Several processes may use the same stores at the same time.
 *
 * <p>A host builds this once, and gives each of its classes the services that the class uses.
 */
public final class TidemarkServices {
    private final LogStores stores;
    private final RuntimeEnvironment environment;
    private final TopicCache topicCache;
    private final TopicAndPartitionFinder partitions;
    private final PartitionHeadStore heads;
    /** Shares its cache with {@link #heads}, but does not retry a throttled call. */
    private final PartitionHeadStore directHeads;

    private final ObjectStore cachedObjects;
    private final PartitionReader reader;
    private final DeliveryPools deliveryPools = new DeliveryPools();
    private final Log log;
    private final Consumers consumers;
    private final Operations operations;

    public TidemarkServices(LogStores stores, TidemarkSettings settings, RecordPlugins plugins) {
        this.stores = stores;
        this.environment = stores.environment();
        this.topicCache = new TopicCache(stores.retryingItems, environment.clock());
        this.partitions = new TopicAndPartitionFinder(topicCache);
        this.heads = new PartitionHeadStore(stores.retryingItems, environment.clock());
        this.directHeads = new PartitionHeadStore(stores.items, heads);
        // Local objects need no cache. They are in memory, or the operating system caches their files.
        this.cachedObjects = stores.objects.isLocal()
                ? stores.retryingObjects
                : new RecentObjectCache(stores.retryingObjects, settings.cacheBytes());
        this.reader = new PartitionReader(heads, cachedObjects);
        this.log = newLog(settings, plugins);
        ErasedKeys erased = new ErasedKeys(stores.retryingItems, partitions, log.fetcher());
        this.consumers = newConsumers(plugins, erased);
        this.operations = newOperations(settings, erased);
    }

    /** Returns services with default settings and {@link RecordPlugins#NONE}. */
    public static TidemarkServices withDefaults(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        return new TidemarkServices(
                LogStores.of(objects, items, environment), TidemarkSettings.DEFAULT, RecordPlugins.NONE);
    }

    private Log newLog(TidemarkSettings settings, RecordPlugins plugins) {
        TailWriter tails = new TailWriter(
                directHeads,
                environment,
                settings.sealsInBackground(),
                topicCache::lastSeen,
                Optional.of(new TailKeyReader(cachedObjects, environment.clock(), /* usesBucket= */ false)),
                stores.timeIndex);
        TransactionCoordinator transactions = new TransactionCoordinator(
                stores.retryingItems,
                new TransactionMarkerWriter(topicCache, tails, environment),
                environment,
                settings.maxTransactionTimeout());
        BatchProduceService batchWrites = new BatchProduceService(
                cachedObjects, partitions, tails, transactions::addPartitions, plugins.valueChecks(), environment);
        Timing timing = new Timing(settings.commitInterval(), settings.promptWindow(), settings.maxEarlyFlushes());
        IdleProducerStore idleProducers = new IdleProducerStore(heads, environment.executor());
        RecordProduceService recordWrites =
                new RecordProduceService(batchWrites, partitions, reader, idleProducers, environment);

        boolean isLocal = stores.objects.isLocal();
        Executor lookupThreads = isLocal ? ParallelTaskRunner.CALLER : environment.executor();
        PartitionFetcher fetcher = new PartitionFetcher(partitions, reader, environment);
        FetchPrefetcher prefetcher = new FetchPrefetcher(fetcher, partitions, heads, environment, isLocal);
        NewRecordsWatcher newRecords = new NewRecordsWatcher(partitions, heads, environment.clock());
        heads.setListener(newRecords::see);
        PartitionOffsetsAndSizeReader offsets =
                new PartitionOffsetsAndSizeReader(partitions, heads, environment.clock());

        // On a local disk, decompression would cost more than the space that it saves.
        TopicDefaults topicDefaults =
                isLocal ? settings.topicDefaults() : settings.topicDefaults().withCompressedSegments();

        return new Log(
                new TopicAdmin(stores.retryingItems, environment, topicCache, topicDefaults),
                batchWrites,
                recordWrites,
                new ConditionalProduceService(recordWrites, partitions, ConflictSearch.factory(reader, environment)),
                scheduler -> new IntervalWriter(batchWrites, transactions, timing, scheduler, environment.clock()),
                new InternalTopicWriter(partitions, heads, batchWrites, transactions),
                new UserIdempotencyKeys(partitions, reader, idleProducers, environment.executor()),
                tails,
                new ListOffsetsService(partitions, reader, stores.timeIndex, lookupThreads, environment.sleeper()),
                new TimeRangeService(partitions, reader, environment),
                fetcher,
                new MultiPartitionFetcher(prefetcher, offsets, newRecords::recentHead, reader, environment),
                prefetcher,
                newRecords,
                offsets,
                new ReadableRangeReader(partitions, reader, environment.executor()),
                new KeyIndexStatusReader(heads),
                new DeleteRecordsService(partitions, heads, tails, stores.objects, environment.executor()),
                new ErasureService(recordWrites, partitions, heads, environment),
                transactions,
                new AddPartitionsToTxnService(partitions, transactions));
    }

    private Consumers newConsumers(RecordPlugins plugins, ErasedKeys erased) {
        GroupStore groups = new GroupStore(stores.retryingItems, environment);
        DeadLetterTopics deadLetters = new DeadLetterTopics(log.topics(), log.batchWrites()::produce, erased);
        SubscriptionService subscriptions = new SubscriptionService(
                heads.observedItems(),
                new SubscriptionService.LogAccess(
                        log.topics(),
                        partitions,
                        heads,
                        reader,
                        log.fetcher(),
                        log.lookups(),
                        deadLetters,
                        plugins.decoders()),
                deliveryPools,
                plugins.filters(),
                environment);
        QueueService queues = new QueueService(
                stores.retryingItems,
                new QueueService.LogAccess(
                        partitions, groups, log.fetcher(), heads, reader, log.newRecords(), log.lookups(), deadLetters),
                environment);
        QueueFunctionService queueFunctions = new QueueFunctionService(
                new QueueFunctionService.LogAccess(
                        log.topics(), groups, queues, heads, log.fetcher(), deadLetters, plugins.decoders()),
                deliveryPools.records(),
                environment);
        return new Consumers(subscriptions, groups, queues, queueFunctions);
    }

    private Operations newOperations(TidemarkSettings settings, ErasedKeys erased) {
        TableRegistry tables = new TableRegistry(stores.retryingItems, log.topics(), erased, environment.clock());
        return new Operations(
                new MaintenanceRunner(stores.objects, directHeads.observedItems(), environment, settings.maintenance()),
                tables,
                new TableAdmin(tables, log.topics(), log.readableRanges(), environment.executor()),
                new ServerRegistry(stores.items),
                new QuotaStore(stores.retryingItems, environment),
                stores.registry());
    }

    public Log log() {
        return log;
    }

    public Consumers consumers() {
        return consumers;
    }

    public Operations operations() {
        return operations;
    }

    /** Returns the pools that limit the memory of these services, for metrics. */
    public List<MemoryBudget> memoryPools() {
        List<MemoryBudget> pools = new ArrayList<>(log.batchWrites().memoryPools());
        pools.addAll(List.of(
                deliveryPools.batches(),
                deliveryPools.records().budget(),
                WorkMemory.PROCESS.budget(),
                SharedWindows.MEMORY));
        stores.timeIndex.ifPresent(index -> pools.add(index.memory()));
        return pools;
    }
}
