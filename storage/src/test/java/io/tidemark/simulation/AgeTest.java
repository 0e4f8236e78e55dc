package io.tidemark.simulation;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.layout.Subscription;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.ReceivedRecord;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Lives through two years of a small installation; without {@code tidemark.thorough}, through 90 days. Its live data would
 * fit into one segment for each partition. So nothing may grow with the days.
 */
@ResourceLock(SilencedLogger.LOCK)
@Exhaustive
final class AgeTest {

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    /** After this time, retention and each expiry have begun. */
    private static final int YOUNG_DAYS = 24;

    private static final int ROUNDS_A_DAY = 4;
    private static final Map<String, Map<String, String>> TOPICS = new TreeMap<>(Map.of(
            "slow",
            Map.of("retention.ms", "-1", TopicConfig.KEY_INDEX, "true"),
            "prices",
            Map.of("cleanup.policy", "compact", TopicConfig.KEY_INDEX, "true"),
            "__consumer_offsets",
            Map.of("cleanup.policy", "compact"),
            "payments",
            Map.of(),
            "window",
            Map.of("retention.ms", "-1")));
    private static final QueueName QUEUE = new QueueName(new TopicName("payments"), new GroupId("workers"));
    private static final PageLimits PAGE = new PageLimits(20, 1 << 20, _ -> 3_000, RequestDeadline.NONE);

    private final Random random = new Random(SeededTestRunner.firstSeed(1));
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final Set<ItemKey> keys = new HashSet<>();
    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final TestEnvironment env = new TestEnvironment(
            new MeteredItemStore(new KeyRecorder(), meter),
            new MeteredObjectStore(store.objects(), meter),
            random,
            Runnable::run);
    private final TestProcess log = env.process();

    /** The largest value of each count, in the current period. */
    private final Map<String, Double> peaks = new TreeMap<>();

    private int round;

    private int received;
    private int delivered;

    private final class KeyRecorder extends ForwardingItemStore {
        KeyRecorder() {
            super(store.items());
        }

        @Override
        public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
            keys.add(key);
            return super.put(key, item, conditions);
        }

        @Override
        public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
            keys.add(key);
            return super.update(key, update);
        }
    }

    @Test
    void itemsObjectsAndRequestsDoNotGrowWithTheDays() {
        TOPICS.forEach((name, configs) -> env.create(name, 1, configs));
        value(log.internalTopicWriter().becomeLeader(partition("__consumer_offsets"), Optional.empty(), "server"));
        value(log.queues().admin().create(QUEUE, Optional.of(QueueEntry.EARLIEST), List.of()));
        value(log.subscriptions()
                .put(
                        new SubscriptionRequest(
                                new TopicName("slow"),
                                "audit",
                                "function",
                                Optional.of(Subscription.Settings.EARLIEST),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                List.of(),
                                Duration.ZERO),
                        1_000,
                        /* startsPaused= */ false));
        Map<String, Double> young = live(YOUNG_DAYS);

        Map<String, Double> old = live(SeededTestRunner.size(90, 730) - YOUNG_DAYS);

        assertThat(old)
                .isNotEmpty()
                .allSatisfy((name, count) ->
                        assertThat(count).as(name).isLessThanOrEqualTo(2 * young.getOrDefault(name, 0.0) + 2));
        assertThat(received).isEqualTo(round);
        assertThat(delivered).isEqualTo(round);
        assertThat(env.fetch(partition("slow"), 0, 1 << 24).batches()).hasSize(round);
        assertThat(env.audit().findings()).isEmpty();
    }

    private Map<String, Double> live(int days) {
        peaks.clear();
        for (int i = 0; i < days * ROUNDS_A_DAY; i++, round++) {
            count("writes", this::write);
            count("queue", this::work);
            count("subscription", this::deliver);
            for (int run = 0; run < 2; run++) {
                env.passes(Duration.ofDays(1).dividedBy(2L * ROUNDS_A_DAY));
                count(
                        "maintenance",
                        () -> assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(5)))
                                        .failed())
                                .isEmpty());
            }
            if (i % ROUNDS_A_DAY == 0) {
                TOPICS.keySet().forEach(this::read);
                countStored();
            }
        }
        return new TreeMap<>(peaks);
    }

    /** Each producer and each transactional id is used once. One transaction in three is left to its timeout. */
    private void write() {
        append("slow", Optional.empty(), "event", Optional.of("v".repeat(2_500)));
        append("prices", Optional.empty(), "price " + random.nextInt(10), Optional.of("v"));
        append("__consumer_offsets", Optional.empty(), "group " + (round - 8), Optional.empty());
        Optional<String> id = Optional.of("job " + round);
        ProducerEpoch producer = newProducer(id);
        for (String topic : List.of("payments", "__consumer_offsets", "window")) {
            append(topic, id, producer, "group " + round, Optional.of("v"));
        }
        int outcome = random.nextInt(3);
        if (outcome < 2) {
            value(log.endTransaction(new EndTransactionRequest(
                    id.orElseThrow(), producer.producerId(), producer.epoch(), outcome == 1)));
        }
        env.deleteBefore(partition("window"), Math.max(0, 2L * round - 99));
    }

    private ProducerEpoch newProducer(Optional<String> id) {
        return value(log.initProducer(InitProducerIdParameters.begin(id, Duration.ofMinutes(1))));
    }

    private void append(String topic, Optional<String> id, String key, Optional<String> text) {
        append(topic, id, newProducer(id), key, text);
    }

    private void append(String topic, Optional<String> id, ProducerEpoch producer, String key, Optional<String> text) {
        NewRecord record =
                new NewRecord(env.clock().millis(), Optional.of(Bytes.utf8(key)), text.map(Bytes::utf8), List.of());
        Bytes batch = BatchWriter.write(
                List.of(record),
                CompressionCodec.UNCOMPRESSED,
                Optional.of(RawBatchBuilder.idAndSequence(producer.producerId(), producer.epoch(), 0)),
                id.isPresent());
        PartitionBatch entry = new PartitionBatch(partition(topic), batch);
        value(
                topic.startsWith("__")
                        ? log.internalTopicWriter()
                                .append(entry, id, true, new ProduceRequest.Leader("server", Optional.empty()))
                        : log.produce(new ProduceRequest(id, List.of(entry))).get(0));
    }

    private void work() {
        for (ReceivedRecord record : value(
                        log.queues().receive(QUEUE, new Acknowledgements(List.of(), Optional.empty()), PAGE))
                .records()) {
            received++;
            value(log.queues()
                    .acknowledge(
                            QUEUE,
                            new Acknowledgements(
                                    List.of(new Acknowledgement(
                                            record.lock(), Acknowledgement.Type.ACCEPT, Optional.empty())),
                                    Optional.empty())));
        }
    }

    private void deliver() {
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        log.subscriptions().wakeDueAndMeasureLag(starts::add);
        log.subscriptions()
                .wake(
                        List.of(value(log.topics().describe(new TopicName("slow")))
                                .partition(0)),
                        starts::add);
        starts.forEach(start -> log.subscriptions()
                .deliver(
                        start,
                        (_, records) -> {
                            delivered += records.size();
                            return new Response.Handled();
                        },
                        RequestDeadline.NONE,
                        _ -> {}));
    }

    private void read(String topic) {
        long low =
                value(TestEnvironment.list(log, partition(topic), -2)).offset().orElseThrow();
        long timeMs = random.nextLong(
                TestEnvironment.START.toEpochMilli(), env.clock().millis());
        count(
                "fetch of " + topic,
                () -> TestEnvironment.fetch(
                        env.process(), partition(topic), low, 50_000, IsolationLevel.READ_COMMITTED));
        count("lookup in " + topic, () -> value(TestEnvironment.list(env.process(), partition(topic), timeMs)));
        for (RangeQuery.Order order : List.of(RangeQuery.Order.TIME, RangeQuery.Order.NEWEST)) {
            RangeSelection day = new RangeSelection(
                    new TopicName(topic),
                    Set.of(),
                    Optional.of(timeMs),
                    Optional.of(timeMs + Duration.ofDays(1).toMillis()),
                    IsolationLevel.READ_COMMITTED);
            count(
                    "a day of " + topic,
                    () -> value(env.process()
                            .readRange(new RangeQuery(day, Optional.empty(), order, false), Optional.empty(), PAGE)));
        }
    }

    private void count(String operation, Runnable action) {
        StoreUsage before = meter.reading();
        action.run();
        StoreUsage used = meter.reading().minus(before);
        note(
                operation + ": units",
                used.itemReads().chargedUnits() + used.itemWrites().writeUnits());
        note(
                operation + ": requests to the bucket",
                (double) used.objectReads().gets() + used.objectWrites().puts());
    }

    private void countStored() {
        keys.removeIf(key -> store.items().get(key).isEmpty());
        keys.stream()
                .collect(Collectors.groupingBy(AgeTest::kind, Collectors.counting()))
                .forEach((kind, count) -> note("items " + kind, count.doubleValue()));
        note("objects", store.objects().list("", "", ObjectStore.MAX_LISTED).size());
    }

    private static String kind(ItemKey key) {
        return key.partitionKey().charAt(0)
                + (key.partitionKey().startsWith("P#") ? " " + key.sortKey().charAt(0) : "");
    }

    private void note(String name, double count) {
        peaks.merge(name, count, Math::max);
    }

    private static TopicPartition partition(String topic) {
        return new TopicPartition(new TopicName(topic), 0);
    }
}
