package io.tidemark.ops.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.range.RecordFilter;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One partition in a table with a name. It remembers what was appended, and how each transaction has ended. */
final class RestorableLog {
    static final Duration DAY = Duration.ofDays(1);
    static final TopicPartition ORDERS = new TopicPartition(new TopicName("orders"), 0);

    /** A value of this size is stored in the bucket. */
    static final int LARGE = 5_000;

    final TestEnvironment env;
    final String name;
    final PartitionId partition;

    /** All tables of a test have this clock and this source of ids. */
    private final TestEnvironment first;

    private final NavigableMap<Long, StoredRecord> sent = new TreeMap<>();
    private final Set<Long> aborted = new HashSet<>();
    private final Map<ProducerEpoch, List<Long>> open = new LinkedHashMap<>();

    RestorableLog(long seed, String policy) {
        env = new TestEnvironment(seed);
        first = env;
        name = "live";
        partition = env.create(
                        "orders",
                        1,
                        Map.of("cleanup.policy", policy, "retention.ms", "-1", TopicConfig.KEY_INDEX, "true"))
                .partition(0);
    }

    private RestorableLog(RestorableLog source, String name) {
        this.env = source.env.copyOfTable();
        this.first = source.first;
        this.name = name;
        this.partition = source.partition;
        sent.putAll(source.sent);
        aborted.addAll(source.aborted);
        source.open.forEach((producer, offsets) -> open.put(producer, new ArrayList<>(offsets)));
    }

    /** Returns a copy of the table as it is now, with the same bucket. */
    RestorableLog restoreAs(String newName) {
        return new RestorableLog(this, newName);
    }

    RuntimeEnvironment environment() {
        return first.environment();
    }

    ObjectStore bucket(StoreInterceptor calls) {
        return SizeRoutingObjectStore.bucketOf(env.objects(calls));
    }

    ItemStore table(StoreInterceptor calls) {
        return new ForwardingItemStore(env.items(calls)) {
            @Override
            public Optional<String> tableName() {
                return Optional.of(name);
            }

            @Override
            public Instant now(Clock processClock) {
                return first.now();
            }
        };
    }

    TestProcess process() {
        return process(StoreInterceptor.NONE);
    }

    TestProcess process(StoreInterceptor calls) {
        return new TestProcess(bucket(calls), table(calls), environment());
    }

    LogRepair repairer(Optional<RestorableLog> old, StoreInterceptor calls) {
        return new LogRepair(bucket(calls), table(calls), old.map(log -> log.table(calls)), false, environment());
    }

    List<RepairPlan> plans(Optional<RestorableLog> old) {
        LogRepair.Survey survey = repairer(old, StoreInterceptor.NONE).survey(_ -> {});
        assertThat(survey.problems()).isEmpty();
        return survey.plans();
    }

    /** Repairs with all losses, and returns the plans. */
    List<RepairPlan> repair(Optional<RestorableLog> old) {
        List<RepairPlan> plans = plans(old);
        plans.forEach(repairer(old, StoreInterceptor.NONE)::repair);
        return plans;
    }

    void adopt() {
        new BucketOwnership(bucket(StoreInterceptor.NONE), table(StoreInterceptor.NONE)).adopt(environment());
    }

    Cutover cutover(StoreInterceptor calls) {
        return new Cutover(bucket(calls), table(calls), environment());
    }

    /** The old table is empty if it is deleted. */
    void cutOverFrom(Optional<RestorableLog> old) {
        cutOverFrom(old, StoreInterceptor.NONE);
    }

    void cutOverFrom(Optional<RestorableLog> old, StoreInterceptor calls) {
        cutover(calls).adopt(old.map(log -> log.table(calls)));
    }

    PartitionHead head() {
        return env.head(partition);
    }

    long low() {
        return head().offsets().low();
    }

    /** A value size of -1 gives a tombstone. */
    NewRecord record(String key, int valueBytes) {
        return new NewRecord(
                first.now().toEpochMilli() - environment().random().nextInt(1_000),
                Optional.of(Bytes.utf8(key)),
                Optional.of(valueBytes).filter(size -> size >= 0).map(size -> Bytes.utf8("v".repeat(size))),
                List.of());
    }

    void append(int valueBytes, String... keys) {
        append(Stream.of(keys).map(key -> record(key, valueBytes)).toList());
    }

    void append(List<NewRecord> records) {
        Bytes batch = BatchWriter.write(records, CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        remember(batch, TestEnvironment.produce(process(), ORDERS, batch));
    }

    /** Returns the offset of a new record, if the process acknowledges it. */
    Optional<Long> tryAppend(TestProcess process) {
        Bytes batch =
                BatchWriter.write(List.of(record("k1", 10)), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
        return Optional.of(TestEnvironment.produce(process, ORDERS, batch))
                .filter(answer -> answer instanceof ResultOrError.Success)
                .map(answer -> remember(batch, answer));
    }

    void appendIn(ProducerEpoch transaction, int valueBytes, String key) {
        List<Long> offsets = open.computeIfAbsent(transaction, _ -> new ArrayList<>());
        Bytes batch = BatchWriter.write(
                List.of(record(key, valueBytes)),
                CompressionCodec.UNCOMPRESSED,
                Optional.of(new ProducerIdAndSequence(transaction.producerId(), transaction.epoch(), offsets.size())),
                true);
        BatchProduceService service = new BatchProduceService(
                env.objects(),
                new TopicAndPartitionFinder(topics()),
                tails(),
                TransactionWritingProcess.ALLOW_ALL,
                BatchProduceService.NO_REGISTRY,
                environment());
        offsets.add(remember(
                batch,
                service.produce(new ProduceRequest(Optional.of("t"), List.of(new PartitionBatch(ORDERS, batch))))
                        .get(0)));
    }

    private long remember(Bytes batch, ResultOrError<BatchAppendResult> answer) {
        long base = TestEnvironment.value(answer).baseOffset();
        StoredBatch.at(base, batch).records().forEach(record -> sent.put(record.offset(), record));
        return base;
    }

    void end(ProducerEpoch transaction, boolean commits) {
        end(transaction, commits, StoreInterceptor.NONE);
    }

    void end(ProducerEpoch transaction, boolean commits, StoreInterceptor calls) {
        aborted.addAll(commits ? List.of() : open.getOrDefault(transaction, List.of()));
        new TransactionMarkerWriter(
                        topics(),
                        new TailWriter(new PartitionHeadStore(env.items(calls)), environment()),
                        environment())
                .end(ORDERS.topic(), partition, TransactionWritingProcess.numbered(transaction), commits, true);
        open.remove(transaction);
    }

    List<ProducerEpoch> openTransactions() {
        return List.copyOf(open.keySet());
    }

    private TopicCache topics() {
        return new TopicCache(env.items(), environment().clock());
    }

    private TailWriter tails() {
        return new TailWriter(new PartitionHeadStore(env.items()), environment());
    }

    void deleteBefore(long offset) {
        process()
                .deleteRecords(new DeleteRecordsRequest(
                        ORDERS.topic(), List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))));
    }

    void setPolicy(String policy) {
        TestEnvironment.value(process()
                .topics()
                .alterConfigs(ORDERS.topic(), List.of(TopicConfigChange.set("cleanup.policy", policy))));
    }

    void passes(Duration time) {
        first.passes(time);
    }

    MaintenanceReport maintain(StoreInterceptor calls) {
        return process(calls).maintain(MaintenanceRequest.due(Duration.ofMinutes(10)));
    }

    /** Runs the scheduled maintenance every six hours. */
    void live(int days) {
        for (int run = 0; run < 4 * days; run++) {
            passes(Duration.ofHours(6));
            assertThat(maintain(StoreInterceptor.NONE).failed()).isEmpty();
        }
    }

    /** Moves all batches into a new segment. */
    void merge() {
        passes(Duration.ofHours(25));
        assertThat(run(StoreInterceptor.NONE, MaintenanceStepName.SEAL, MaintenanceStepName.MERGE)
                        .failed())
                .isEmpty();
    }

    MaintenanceReport run(StoreInterceptor calls, MaintenanceStepName... steps) {
        return process(calls)
                .maintain(new MaintenanceRequest(Duration.ofMinutes(10), Set.of(steps), Set.of(ORDERS.topic())));
    }

    /** Returns the run, block or marker with this offset, or the next one. */
    Optional<BatchByteRange> rangeAt(long offset) {
        return new PartitionReader(new PartitionHeadStore(env.items()), env.objects())
                .read(partition, snapshot -> {
                    Iterator<BatchByteRange> ranges = snapshot.batchRangesFrom(offset);
                    return ranges.hasNext() ? Optional.of(ranges.next()) : Optional.<BatchByteRange>empty();
                })
                .orElseThrow();
    }

    /** Deletes the object that has this offset. */
    void lose(long offset) {
        rangeAt(offset)
                .flatMap(BatchByteRange::inObject)
                .ifPresent(bytes -> env.objects().delete(List.of(bytes.key())));
    }

    /** Changes one byte of the run or block that has this offset. */
    void damage(long offset) {
        rangeAt(offset)
                .flatMap(BatchByteRange::inObject)
                .filter(bytes -> env.objects().get(bytes.key(), 0, 1).isPresent())
                .ifPresent(bytes -> env.damageObject(bytes.key(), (int) bytes.position() + bytes.length() - 1));
    }

    /** Returns what a Kafka consumer reads. Its fetches are small, so that it crosses each gap between two of them. */
    List<StoredRecord> fetchAll(IsolationLevel isolation, int fetchBytes) {
        List<StoredRecord> records = new ArrayList<>();
        TestProcess reader = process();
        long end = isolation == IsolationLevel.READ_COMMITTED
                ? head().lastStableOffset()
                : head().offsets().high();
        for (long next = low(); next < end; ) {
            FetchResult result = TestEnvironment.fetch(reader, ORDERS, next, fetchBytes, isolation);
            assertThat(result).isInstanceOf(FetchedBatches.class);
            FetchedBatches fetched = (FetchedBatches) result;
            long from = next;
            fetched.visibleBatches(isolation)
                    .forEach(batch -> batch.records().stream()
                            .filter(record -> record.offset() >= from)
                            .forEach(records::add));
            assertThat(fetched.nextOffset()).isGreaterThan(next);
            next = fetched.nextOffset();
        }
        return records;
    }

    /** Returns the stored records, whatever has become of their transaction. */
    List<StoredRecord> records() {
        return fetchAll(IsolationLevel.READ_UNCOMMITTED, 1 << 20);
    }

    List<Long> offsets() {
        return offsetsOf(records());
    }

    static List<Long> offsetsOf(List<StoredRecord> records) {
        return records.stream().map(StoredRecord::offset).toList();
    }

    List<StoredRecord> read(RangeQuery.Order order, Optional<Bytes> key) {
        RangeQuery query = new RangeQuery(
                new RangeSelection(
                        ORDERS.topic(), Set.of(), Optional.empty(), Optional.empty(), IsolationLevel.READ_COMMITTED),
                key.map(RecordFilter::ofKey),
                order,
                false);
        TestProcess reader = process();
        List<StoredRecord> records = new ArrayList<>();
        Optional<String> token = Optional.empty();
        do {
            RangePage page = TestEnvironment.value(
                    reader.readRange(query, token, new PageLimits(7, 4 << 20, _ -> 100, RequestDeadline.NONE)));
            page.records().forEach(found -> records.add(found.record()));
            token = page.nextToken();
        } while (token.isPresent());
        return records;
    }

    AuditReport audit() {
        return new DataIntegrityAudit(
                        bucket(StoreInterceptor.NONE),
                        table(StoreInterceptor.NONE),
                        environment().clock(),
                        Runnable::run)
                .run(new AuditScope(true, DAY, Set.of(ORDERS.topic())));
    }

    /** Checks the audit, and that each kind of reader gets only records of this history, with the outcome that they had. */
    void assertSound() {
        assertThat(audit().findings()).isEmpty();
        List<StoredRecord> stored = records();
        assertThat(stored).allMatch(record -> record.equals(sent.get(record.offset())));
        long stable = open.values().stream()
                .mapToLong(offsets -> offsets.get(0))
                .min()
                .orElse(Long.MAX_VALUE);
        List<StoredRecord> committed = stored.stream()
                .filter(record -> record.offset() < stable && !aborted.contains(record.offset()))
                .toList();
        assertThat(offsetsOf(fetchAll(IsolationLevel.READ_COMMITTED, 1))).isEqualTo(offsetsOf(committed));
        assertThat(offsetsOf(fetchAll(IsolationLevel.READ_COMMITTED, 4 << 20))).isEqualTo(offsetsOf(committed));
        assertThat(offsetsOf(read(RangeQuery.Order.PARTITION, Optional.empty())))
                .isEqualTo(offsetsOf(committed));
        Optional<Bytes> key = Optional.of(Bytes.utf8("k1"));
        assertThat(offsetsOf(read(RangeQuery.Order.NEWEST, key)))
                .containsExactlyInAnyOrderElementsOf(offsetsOf(committed.stream()
                        .filter(record -> record.key().equals(key))
                        .toList()));
        assertLookupsEqualAScan();
    }

    /** A lookup can also find a marker. */
    private void assertLookupsEqualAScan() {
        TestProcess reader = process();
        NavigableMap<Long, Long> times = new TreeMap<>();
        for (long next = low(); next < head().offsets().high(); ) {
            FetchedBatches fetched = (FetchedBatches)
                    TestEnvironment.fetch(reader, ORDERS, next, 4 << 20, IsolationLevel.READ_UNCOMMITTED);
            fetched.batches()
                    .forEach(batch -> batch.readTimestamps(record -> times.put(record.offset(), record.timestampMs())));
            next = fetched.nextOffset();
        }
        long low = low();
        sent.values().stream()
                .filter(record -> record.offset() % 3 == 0)
                .map(StoredRecord::timestampMs)
                .forEach(time -> assertThat(TestEnvironment.value(TestEnvironment.list(reader, ORDERS, time))
                                .offset())
                        .isEqualTo(times.tailMap(low).entrySet().stream()
                                .filter(entry -> entry.getValue() >= time)
                                .map(Map.Entry::getKey)
                                .findFirst()));
    }

    void assertCanBeCopied() {
        EmbeddedStore target = EmbeddedStore.inMemory();
        LogCopy copy = new LogCopy(
                new LogCopy.Stores(bucket(StoreInterceptor.NONE), table(StoreInterceptor.NONE), ""),
                new LogCopy.Stores(target.objects(), target.items(), ""),
                environment(),
                (_, _) -> _ -> {});
        assertThat(copy.run(true, _ -> {}).audit().findings()).isEmpty();
    }
}
