package io.tidemark;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.cluster.InternalTopicWriter;
import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.access.QuotaStore;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedFromTime;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.NewRecordsWatcher;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader.ActiveProducer;
import io.tidemark.log.ReadableRange;
import io.tidemark.log.UserIdempotencyKeys;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.partition.keyindex.KeyIndexStatusReader;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.ConditionalProduceService;
import io.tidemark.produce.ErasureService;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.produce.RecordProduceService.OnInvalid;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.function.QueueFunctionService;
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
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionDescription;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The services of one process, with short forms of the calls that tests make most. */
public final class TestProcess {
    private final TidemarkServices services;
    private final LogStores stores;
    private final Log log;
    private volatile Function<TopicName, ValueCheck> valueChecks = RecordPlugins.NONE.valueChecks();
    private volatile Supplier<UnaryOperator<DeliveredRecord>> decoders = RecordPlugins.NONE.decoders();
    private volatile DeliveryFilter.Compiler filters = RecordPlugins.NONE.filters();

    public TestProcess(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
        this(objects, items, environment, TidemarkSettings.DEFAULT);
    }

    public TestProcess(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment, TidemarkSettings settings) {
        this(LogStores.of(objects, items, environment), settings);
    }

    public TestProcess(LogStores stores, TidemarkSettings settings) {
        DeliveryFilter.Compiler currentFilters = new DeliveryFilter.Compiler() {
            @Override
            public ResultOrError<DeliveryFilter> compile(List<String> patterns) {
                return filters.compile(patterns);
            }

            @Override
            public ResultOrError<DeliveryFilter> compile(String conditions) {
                return filters.compile(conditions);
            }
        };
        RecordPlugins current =
                new RecordPlugins(topic -> valueChecks.apply(topic), () -> decoders.get(), currentFilters);
        this.services = new TidemarkServices(stores, settings, current);
        this.stores = stores;
        this.log = services.log();
    }

    public TidemarkServices services() {
        return services;
    }

    public Log log() {
        return log;
    }

    /** Replaces all plugins from now on. A process starts with {@link RecordPlugins#NONE}. */
    public void use(RecordPlugins plugins) {
        valueChecks = plugins.valueChecks();
        decoders = plugins.decoders();
        filters = plugins.filters();
    }

    public void useDecoders(Supplier<UnaryOperator<DeliveredRecord>> replacement) {
        decoders = replacement;
    }

    public void useFilters(DeliveryFilter.Compiler replacement) {
        filters = replacement;
    }

    public TopicAdmin topics() {
        return services.log().topics();
    }

    /** Returns the topics as a process with other defaults would create them, such as one of an earlier release. */
    public TopicAdmin topicsWith(TopicDefaults defaults) {
        return new TestProcess(stores, TidemarkSettings.DEFAULT.withTopicDefaults(defaults)).topics();
    }

    public ConditionalProduceService conditionalWrites() {
        return services.log().conditionalWrites();
    }

    public ErasureService erasures() {
        return services.log().erasures();
    }

    public KeyIndexStatusReader keyIndexes() {
        return services.log().keyIndexes();
    }

    public NewRecordsWatcher newRecords() {
        return services.log().newRecords();
    }

    public TimeRangeService ranges() {
        return services.log().ranges();
    }

    public UserIdempotencyKeys userKeys() {
        return services.log().userKeys();
    }

    public InternalTopicWriter internalTopicWriter() {
        return services.log().internalTopicWriter();
    }

    public SubscriptionService subscriptions() {
        return services.consumers().subscriptions();
    }

    public GroupStore groups() {
        return services.consumers().groups();
    }

    public QueueService queues() {
        return services.consumers().queues();
    }

    public QueueFunctionService queueFunctions() {
        return services.consumers().queueFunctions();
    }

    public TableRegistry tables() {
        return services.operations().tables();
    }

    public TableAdmin tableAdmin() {
        return services.operations().tableAdmin();
    }

    public ServerRegistry servers() {
        return services.operations().servers();
    }

    public QuotaStore quotas() {
        return services.operations().quotas();
    }

    public RegistryStore registryStore() {
        return services.operations().registryStore();
    }

    public MaintenanceRunner maintenance() {
        return services.operations().maintenance();
    }

    public List<ResultOrError<BatchAppendResult>> produce(ProduceRequest request) {
        return log.batchWrites().produce(request);
    }

    public Supplier<List<List<ResultOrError<BatchAppendResult>>>> beginProduce(
            List<ProduceRequest> requests, Object source) {
        Supplier<List<ResultOrError<BatchAppendResult>>> rest =
                log.batchWrites().beginAll(requests, source);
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

    public IntervalWriter newIntervalWriter(Executor threads) {
        return log.intervalWriters().apply(Scheduler.on(threads));
    }

    public List<ResultOrError<RecordAppendResult>> produceRecords(ProduceRecordsRequest request) {
        return log.recordWrites().produce(request, OnInvalid.APPEND_OTHERS);
    }

    public int takeLongestTail() {
        return log.tails().takeLongestTail();
    }

    public List<ResultOrError<OffsetLookupResult>> listOffsets(ListOffsetsRequest request) {
        return log.lookups().list(request);
    }

    public List<ResultOrError<OffsetLookupResult>> listSeveralOffsets(ListOffsetsRequest request) {
        return log.lookups().listAllowingDuplicates(request);
    }

    public List<ResultOrError<Long>> findOffsetsOrEnd(ListOffsetsRequest request) {
        return log.lookups().findOffsetsOrEnd(request);
    }

    public FetchResult fetch(FetchRequest request) {
        return log.fetcher().fetch(request);
    }

    public ResultOrError<FetchedFromTime> fetchFromTime(long timestamp, FetchRequest request) {
        return log.fetcher().fetchFromTime(timestamp, request);
    }

    public List<FetchResult> fetch(List<FetchRequest> requests, int maxSizeBytes, IntFunction<ByteBuffer> buffers) {
        return log.multiFetcher().fetch(requests, maxSizeBytes, buffers);
    }

    public ResultOrError<RangePage> readRange(RangeQuery query, Optional<String> pageToken, PageLimits limits) {
        return readRange(query, pageToken, limits, _ -> {});
    }

    public ResultOrError<RangePage> readRange(
            RangeQuery query, Optional<String> pageToken, PageLimits limits, LongConsumer searched) {
        return log.ranges().read(query, pageToken, limits, searched);
    }

    public ResultOrError<Histogram> histogram(RangeSelection selection, int buckets, RequestDeadline deadline) {
        RangeQuery all = new RangeQuery(selection, Optional.empty(), RangeQuery.Order.PARTITION, /* follows= */ false);
        return histogram(all, buckets, Optional.empty(), deadline);
    }

    public ResultOrError<Histogram> histogram(
            RangeQuery query, int buckets, Optional<String> pageToken, RequestDeadline deadline) {
        return histogram(query, buckets, pageToken, deadline, _ -> {});
    }

    public ResultOrError<Histogram> histogram(
            RangeQuery query,
            int buckets,
            Optional<String> pageToken,
            RequestDeadline deadline,
            LongConsumer searched) {
        return log.ranges().histogram(query, buckets, pageToken, deadline, searched);
    }

    public List<ResultOrError<PartitionOffsetsAndSize>> status(List<TopicPartition> asked) {
        return log.partitions().status(asked);
    }

    public Map<TopicPartition, ResultOrError<ReadableRange>> readableRanges(Map<TopicPartition, Long> slowest) {
        return log.readableRanges().read(slowest);
    }

    public ResultOrError<List<ActiveProducer>> producers(TopicPartition partition) {
        return log.partitions().producers(partition);
    }

    public List<ResultOrError<Long>> deleteRecords(DeleteRecordsRequest request) {
        return log.deletions().delete(request);
    }

    public ResultOrError<ProducerEpoch> initProducer(InitProducerIdParameters request) {
        return log.transactions().initProducer(request);
    }

    public List<ResultOrError<TopicPartition>> addToTransaction(
            String transactionalId, ProducerEpoch producer, List<TopicPartition> added, RequestDeadline deadline) {
        return log.transactionPartitions().add(transactionalId, producer, added, deadline);
    }

    public ResultOrError<EndTransactionResult> endTransaction(EndTransactionRequest request) {
        return log.transactions().endTransaction(request);
    }

    public ResultOrError<TransactionDescription> describeTransaction(String transactionalId) {
        return log.transactions().describe(transactionalId);
    }

    public ResultOrError<TransactionDescription.Page> transactions(Optional<String> after) {
        return log.transactions().list(after);
    }

    public MaintenanceReport maintain(MaintenanceRequest request) {
        return maintenance().run(request);
    }
}
