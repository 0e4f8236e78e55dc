package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.StoreLayout;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.NewStores;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * Test environment with an item store, an object store, and a clock that only tests move. Tests can start several
 * Tidemark processes in it, which are simulated within the JVM of the test. By default, all data is in memory, and
 * sleeps return immediately.
 */
public class TestEnvironment {
    public static final Instant START = Instant.parse("2026-03-04T05:06:07.089Z");

    private static final Duration BUDGET = Duration.ofMinutes(10);
    private static final int MAX_ITEMS = 1_000;

    private final ManualClock clock = new ManualClock(START.toEpochMilli());
    private final Set<String> partitionKeys = ConcurrentHashMap.newKeySet();
    private final Layout2ItemStore layout2;
    private final ItemStore items;
    private final ObjectStore objects;
    private final RuntimeEnvironment environment;
    private Optional<SegmentForms> forms = Optional.empty();

    public TestEnvironment(long seed) {
        this(NewStores.create(), new Random(seed));
    }

    private TestEnvironment(NewStores store, RandomGenerator random) {
        this(store.items(), store.objects(), random, Runnable::run);
    }

    protected TestEnvironment(ItemStore items, ObjectStore objects, RandomGenerator random, Executor executor) {
        this.layout2 = new Layout2ItemStore(new KeyRecorder(items, partitionKeys));
        this.items = new SharedClockItemStore(layout2, clock);
        this.objects = objects;
        this.environment = new RuntimeEnvironment(clock, random, _ -> {}, executor);
    }

    /**
     * Item store with its own clock, like DynamoDB. All processes get the same time from {@code now}, even if their own
     * clocks are wrong.
     */
    private static final class SharedClockItemStore extends ForwardingItemStore {
        private final Clock clock;

        SharedClockItemStore(ItemStore items, Clock clock) {
            super(items);
            this.clock = clock;
        }

        @Override
        public Instant now(Clock processClock) {
            return clock.instant();
        }
    }

    /** Remembers all partition keys, because a store cannot list them. */
    private static final class KeyRecorder extends ForwardingItemStore {
        private final Set<String> keys;

        KeyRecorder(ItemStore items, Set<String> keys) {
            super(items);
            this.keys = keys;
        }

        @Override
        public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
            keys.add(key.partitionKey());
            return super.put(key, item, conditions);
        }

        @Override
        public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
            keys.add(key.partitionKey());
            return super.update(key, update);
        }
    }

    /** Returns an environment with a copy of all items, and the same bucket. Its clock stays at the time of the copy. */
    public final TestEnvironment copyOfTable() {
        TestEnvironment copy = new TestEnvironment(
                EmbeddedStore.inMemory().items(), objects, new Random(clock.millis()), Runnable::run);
        copy.passes(Duration.between(START, now()));
        scan().forEach((key, item) -> copy.items.put(key, item, List.of()));
        return copy;
    }

    /** Returns all items that were written through this environment. */
    public final Map<ItemKey, Item> scan() {
        Map<ItemKey, Item> all = new TreeMap<>();
        for (String key : partitionKeys) {
            new ItemIterator(items, ItemRangeQuery.allOf(key, MAX_ITEMS))
                    .forEachRemaining(entry -> all.put(entry.key(), entry.item()));
        }
        return all;
    }

    public final ItemStore items() {
        return items;
    }

    /** Returns the item store of this environment. Its calls go through the interceptor, which can make them fail. */
    public final ItemStore items(StoreInterceptor interceptor) {
        return new InterceptedItemStore(items, interceptor);
    }

    public final ObjectStore objects() {
        return SizeRoutingObjectStore.of(objects, items, environment.executor());
    }

    /** Returns the object store of this environment. Its calls go through the interceptor, which can make them fail. */
    public final ObjectStore objects(StoreInterceptor interceptor) {
        return SizeRoutingObjectStore.of(
                new InterceptedObjectStore(objects, interceptor), items(interceptor), environment.executor());
    }

    public final ManualClock clock() {
        return clock;
    }

    public final RuntimeEnvironment environment() {
        return environment;
    }

    public final Instant now() {
        return clock.instant();
    }

    /** Moves the clock of this environment forward. */
    public final void passes(Duration time) {
        clock.advance(time);
    }

    /** Starts a simulated Tidemark process. It uses the stores of this environment, and its caches are empty. */
    public final TestProcess process() {
        return process(StoreInterceptor.NONE);
    }

    /**
     * Starts a simulated Tidemark process whose store calls go through the interceptor. So a test can make these calls
     * fail.
     */
    public final TestProcess process(StoreInterceptor interceptor) {
        return process(interceptor, environment);
    }

    public final TestProcess process(StoreInterceptor interceptor, RuntimeEnvironment other) {
        return new TestProcess(objects(interceptor), items(interceptor), other);
    }

    /** Creates a topic with a broker's retention of seven days, so that maintenance also has records to expire. */
    public final Topic create(String name, int partitions, Map<String, String> configs) {
        return value(process()
                .topicsWith(TopicDefaults.KAFKA)
                .createInternal(new NewTopic(name, Optional.of(partitions), configs)));
    }

    /**
     * Configures the form of the topic's next segments. Random tests call this before each run of maintenance. Their seed
     * decides whether they get plain, compressed or mixed segments.
     */
    public final synchronized void chooseSegmentForm(TopicName topic) {
        if (layout2.isOn()) {
            SegmentForms.configure(process(), topic, SegmentCompression.NONE);
            return;
        }
        if (forms.isEmpty()) {
            forms = Optional.of(new SegmentForms(environment.random().nextLong()));
        }
        forms.get().chooseNext(process(), topic);
    }

    /** Sets whether appends and merges leave the items of layout 2, as a process of release 0.2.0 does. */
    public final void storeLayout2(boolean isOn) {
        layout2.turn(isOn);
    }

    /** Makes the store name this layout. The next new process that writes raises it again. */
    public final void nameLayout(long layout) {
        items.put(StoreLayout.key(), StoreLayout.encode(layout), List.of());
    }

    /** Reads the head of a partition from the item store. */
    public final PartitionHead head(PartitionId partition) {
        ItemKey key = PartitionHead.key(partition);
        return PartitionHead.decode(key, items.get(key).orElseThrow());
    }

    /** Returns all items that are stored for the partition. */
    public final List<ItemQueryResult.ItemWithKey> itemsOf(PartitionId partition) {
        ItemQueryResult page = items.query(PartitionItemKeys.everything(partition, MAX_ITEMS));
        assertThat(page.next()).isEmpty();
        return page.entries();
    }

    public static ResultOrError<BatchAppendResult> produce(TestProcess process, TopicPartition partition, Bytes batch) {
        return process.produce(new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(partition, batch))))
                .get(0);
    }

    public static ResultOrError<OffsetLookupResult> list(
            TestProcess process, TopicPartition partition, long timestamp) {
        return list(process, partition, timestamp, IsolationLevel.READ_UNCOMMITTED);
    }

    public static ResultOrError<OffsetLookupResult> list(
            TestProcess process, TopicPartition partition, long timestamp, IsolationLevel isolation) {
        ListOffsetsRequest.OffsetQuery entry =
                new ListOffsetsRequest.OffsetQuery(partition, timestamp, Optional.empty());
        return process.listOffsets(new ListOffsetsRequest(isolation, false, List.of(entry)))
                .get(0);
    }

    public static FetchResult fetch(
            TestProcess process, TopicPartition partition, long offset, int sizeBytes, IsolationLevel isolation) {
        FetchResult result = process.fetch(
                new FetchRequest(partition, offset, sizeBytes, isolation, Duration.ZERO, Optional.empty()));
        if (result instanceof FetchedBatches fetched) {
            List<Bytes> batches =
                    fetched.batches().stream().map(StoredBatch::bytesWithOffset).toList();
            assertThat(Bytes.copyOf(fetched.bytes()))
                    .as("the bytes for Kafka clients")
                    .isEqualTo(Bytes.concat(batches));
        }
        return result;
    }

    /**
     * Fetches batches with READ_UNCOMMITTED. Uses a new Tidemark instance with empty caches, so the response shows what
     * is really stored.
     */
    public final FetchedBatches fetch(TopicPartition partition, long offset, int sizeBytes) {
        return (FetchedBatches) fetch(process(), partition, offset, sizeBytes, IsolationLevel.READ_UNCOMMITTED);
    }

    /** Changes the last byte of a batch in the tail of a partition. The batch must have an object of its own. */
    public final void damageBatch(TopicPartition partition, int index) {
        Topic topic = value(process().topics().describe(partition.topic()));
        BatchReference.InObject batch = (BatchReference.InObject)
                head(topic.partition(partition.partition())).tail().get(index);
        damageObject(batch.object().objectKey(), -1);
    }

    /** Changes one byte of an object. A negative position counts from the end. */
    public final void damageObject(String key, int position) {
        byte[] bytes = objects().get(key, 0, 1 << 24).orElseThrow().toByteArray();
        bytes[Math.floorMod(position, bytes.length)] ^= 1;
        objects().delete(List.of(key));
        objects().putIfAbsent(key, Bytes.wrap(bytes));
    }

    public final void deleteBefore(TopicPartition partition, long offset) {
        DeleteRecordsRequest.PartitionDeletion entry =
                new DeleteRecordsRequest.PartitionDeletion(partition.partition(), Optional.of(offset));
        process().deleteRecords(new DeleteRecordsRequest(partition.topic(), List.of(entry)));
    }

    /** Runs the maintenance that is scheduled for now or earlier. Its store calls go through the interceptor. */
    public final MaintenanceReport runDue(StoreInterceptor interceptor) {
        return maintain(interceptor, MaintenanceRequest.due(BUDGET));
    }

    public final MaintenanceReport maintain(StoreInterceptor interceptor, MaintenanceRequest request) {
        return new MaintenanceRunner(objects(interceptor), items(interceptor), environment, MaintenanceSettings.USUAL)
                .run(request);
    }

    public final AuditReport audit() {
        return audit(TestAudits.EVERYTHING);
    }

    public final AuditReport audit(AuditScope scope) {
        return new DataIntegrityAudit(objects, items, clock, Runnable::run).run(scope);
    }

    /**
     * Checks that an audit of all stored data finds no error. Ignores unreferenced objects, because maintenance deletes
     * them later.
     */
    public final void assertAudited(String where) {
        assertThat(audit().findings())
                .as(where)
                .filteredOn(finding -> finding.rule() != AuditRule.ORPHANS_ARE_DELETED)
                .isEmpty();
    }

    public static <T> T value(ResultOrError<T> answer) {
        if (answer instanceof ResultOrError.Failure<T> refused) {
            throw new AssertionError("refused: " + refused.details());
        }
        return ((ResultOrError.Success<T>) answer).value();
    }
}
