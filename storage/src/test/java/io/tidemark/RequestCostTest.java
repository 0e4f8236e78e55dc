package io.tidemark;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.OffsetLookupResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsage.ItemWrites;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Checks how many requests, bytes and write units each operation needs. These numbers must not grow with the log. */
final class RequestCostTest {
    private static final List<Integer> LENGTHS = List.of(10, 1_000, SeededTestRunner.size(10_000, 100_000));
    private static final int APPENDS_PER_AVERAGE = 320;

    private final StoreUsageCounter meter = new StoreUsageCounter();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final MeteredItemStore items = new MeteredItemStore(store.items(), meter);
    private final MeteredObjectStore objects = new MeteredObjectStore(store.objects(), meter);
    private final TopicEnvironment env = new TopicEnvironment(items, objects, 3, new Random(17), Runnable::run);
    private final TestProcess process = env.process();
    private int produced;

    @Test
    @Exhaustive
    void costPerRequestDoesNotGrowWithLogSize() {
        for (int length : LENGTHS) {
            while (produced < length) {
                append();
            }
            checkAppends();
            checkLookupsInHead();
            checkTimestampLookups();
            checkFetches();
        }
    }

    @Test
    void appendCostsOneObjectWriteAndOneHeadUpdate() {
        value(TopicEnvironment.produce(process, 0, ofSize(100)));

        StoreUsage usual = cost(() -> value(TopicEnvironment.produce(process, 0, ofSize(900))));
        StoreUsage largest = cost(() -> value(TopicEnvironment.produce(process, 0, ofSize(4_000))));
        StoreUsage inBucket = cost(() -> value(TopicEnvironment.produce(process, 0, ofSize(4_001))));

        assertThat(usual.itemWrites()).isEqualTo(new ItemWrites(1, 1, 0, 0, 1 + 1));
        assertThat(largest.itemWrites()).isEqualTo(new ItemWrites(1, 1, 0, 0, 4 + 1));
        assertThat(inBucket.itemWrites()).isEqualTo(new ItemWrites(0, 1, 0, 0, 1));
        assertThat(usual.objectWrites().puts() + largest.objectWrites().puts()).isZero();
        assertThat(inBucket.objectWrites().puts()).isEqualTo(1);
    }

    @Test
    void fetchingManySmallBatchesNeedsFewStoreRequests() {
        for (int i = 0; i < 1_000; i++) {
            append();
        }

        StoreUsage before = meter.reading();
        FetchedBatches fetched = (FetchedBatches) TopicEnvironment.fetch(process, 0, 0, 1 << 20);
        StoreUsage cost = meter.reading().minus(before);

        assertThat(fetched.batches()).hasSize(1_000);
        assertThat(cost.itemReads().gets() + cost.itemReads().queries()).isLessThanOrEqualTo(12);
        assertThat(cost.objectReads().gets()).isZero();
    }

    @Test
    void produceRequestForSeveralPartitionsWritesOneObject() {
        List<PartitionBatch> batches = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            TopicEnvironment.produce(process, i, plain("warm", 1));
            batches.add(new PartitionBatch(TopicEnvironment.partition(i), plain("a", 1)));
        }

        StoreUsage cost = cost(() -> process.produce(new ProduceRequest(Optional.empty(), batches)));

        assertThat(cost.itemWrites().puts()).isEqualTo(1);
        assertThat(cost.itemWrites().updates()).isEqualTo(3);
        assertThat(cost.itemWrites().requests()).isEqualTo(4);
        assertThat(cost.objectWrites().puts()).isZero();
        assertNoReads(cost);
    }

    @Test
    @Exhaustive
    void averageAppendCostsAtMostSixWriteUnitsWithUpTo500ActiveProducers() {
        Map<Integer, Double> maxUnits = new TreeMap<>(Map.of(1, 2.25, 8, 2.3, 64, 4.0, 500, 6.0));
        maxUnits.forEach((producers, max) -> {
            double units = writeUnitsPerAppend(producers);
            assertThat(units).as("%d producers", producers).isLessThanOrEqualTo(max);
        });
    }

    @Test
    @Exhaustive
    @Nightly
    void averageAppendCostsAtMostThreeWriteUnitsWithManyShortLivedProducers() {
        Duration betweenStarts = Duration.ofHours(1).dividedBy(1_000);
        int appendsBetweenStarts = 20;
        StoreUsage before = meter.reading();
        for (int id = 1; id <= 1_000; id++) {
            value(TopicEnvironment.produce(process, 0, idempotent(idAndSequence(id, 0, 0), "once", id)));
            for (int i = 0; i < appendsBetweenStarts; i++) {
                append();
            }
            env.passes(betweenStarts);
        }

        double units = perAppend(meter.reading().minus(before), 1_000 * (1 + appendsBetweenStarts));

        assertThat(units).isLessThanOrEqualTo(3.0);
    }

    @Test
    @Exhaustive
    void concurrentAppendsAreCombinedIntoFewStoreWrites() throws Exception {
        VirtualTime time = new VirtualTime();
        RuntimeEnvironment environment = new RuntimeEnvironment(env.clock(), new Random(17), time, Runnable::run);
        SlowStores stores = new SlowStores(time);
        TestProcess many = env.process(stores, environment);
        value(TopicEnvironment.produce(process, 0, plain("first", 1)));
        List<Runnable> producers = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            String producer = i + "-";
            producers.add(() -> {
                for (int batch = 0; batch < 80; batch++) {
                    value(TopicEnvironment.produce(many, 0, plain(producer + batch, batch)));
                }
            });
        }

        StoreUsage before = meter.reading();
        time.run(producers);

        StoreUsage cost = meter.reading().minus(before);
        int appends = 64 * 80;
        assertThat(stores.objects).isLessThanOrEqualTo(appends / 10);
        assertThat(cost.itemWrites().updates() - stores.seals)
                .as("head updates that append")
                .isLessThanOrEqualTo(appends / 10);
    }

    private void checkAppends() {
        StoreUsage all = cost(() -> {
            for (int i = 0; i < APPENDS_PER_AVERAGE; i++) {
                boolean seals = env.head(0).tail().size() == 15;
                StoreUsage cost = cost(this::append);
                assertThat(cost.objectWrites().puts()).isZero();
                assertThat(cost.itemWrites().updates()).isEqualTo(seals ? 2 : 1);
                assertThat(cost.itemWrites().puts()).isBetween(1L, seals ? 3L : 1L);
                assertNoReads(cost);
            }
            return produced;
        });

        assertThat(perAppend(all, APPENDS_PER_AVERAGE))
                .as("at %d batches", produced)
                .isBetween(2.0, 2.25);
    }

    private void checkLookupsInHead() {
        for (long target : List.of(-1L, -2L, -4L, -5L, -6L, Long.MAX_VALUE, timeMs(produced + 1_000))) {
            StoreUsage cost = cost(() -> value(TopicEnvironment.list(process, 0, target)));

            assertThat(cost.itemReads().gets()).isEqualTo(1);
            assertThat(cost.itemReads().queries()).isZero();
            assertThat(cost.objectReads().gets()).isZero();
        }
    }

    private void checkTimestampLookups() {
        Random random = new Random(produced);
        for (int i = 0; i < 50; i++) {
            int batch = random.nextInt(produced - 8);
            StoreUsage before = meter.reading();
            OffsetLookupResult found = value(TopicEnvironment.list(process, 0, timeMs(batch)));
            StoreUsage cost = meter.reading().minus(before);

            assertThat(found.offset().orElseThrow()).isLessThanOrEqualTo(batch);
            assertThat(cost.itemReads().gets()).as("head and batch").isEqualTo(2);
            assertThat(cost.itemReads().queries())
                    .as("at %d of %d", batch, produced)
                    .isLessThanOrEqualTo(2);
            assertThat(cost.itemReads().returned()).as("items").isLessThanOrEqualTo(4);
            assertThat(cost.objectReads().gets()).isZero();
        }
    }

    private void checkFetches() {
        for (int offset : List.of(0, produced / 2, produced - 1)) {
            StoreUsage before = meter.reading();
            FetchedBatches fetched = (FetchedBatches) TopicEnvironment.fetch(process, 0, offset, 1);
            StoreUsage cost = meter.reading().minus(before);

            assertThat(fetched.batches()).hasSize(1);
            assertThat(fetched.nextOffset()).isEqualTo(offset + 1);
            assertThat(cost.itemReads().gets()).as("head and batch").isEqualTo(2);
            assertThat(cost.itemReads().queries()).isLessThanOrEqualTo(1);
            assertThat(cost.objectReads().gets()).isZero();
        }
    }

    private int append() {
        value(TopicEnvironment.produce(process, 0, plain("a", timeMs(produced))));
        return produced++;
    }

    /** Returns the timestamp of a batch. The timestamps are not in order: 3, 2, 1, 0, 7, 6, 5, 4, … seconds. */
    private static long timeMs(int batch) {
        return 1_000L * (batch ^ 3);
    }

    /** Returns the average write units per append, when idempotent producers append round-robin. */
    private double writeUnitsPerAppend(int producers) {
        TopicName topic = new TopicName("producers-" + producers);
        env.create(topic, 1);
        int rounds = Math.max(2, APPENDS_PER_AVERAGE / producers);
        StoreUsage before = meter.reading();
        for (int sequence = 0; sequence < 2 * rounds; sequence++) {
            if (sequence == rounds) {
                before = meter.reading();
            }
            for (int id = 0; id < producers; id++) {
                Bytes batch = idempotent(idAndSequence(id, 0, sequence), "i", sequence);
                value(TestEnvironment.produce(process, new TopicPartition(topic, 0), batch));
            }
        }
        return perAppend(meter.reading().minus(before), rounds * producers);
    }

    private StoreUsage cost(Supplier<?> operation) {
        StoreUsage before = meter.reading();
        assertThat(operation.get()).isNotNull();
        return meter.reading().minus(before);
    }

    private static double perAppend(StoreUsage cost, int appends) {
        return (double) cost.itemWrites().writeUnits() / appends;
    }

    /** Returns a batch of exactly this size. */
    private static Bytes ofSize(int sizeBytes) {
        int overhead = plain("x".repeat(80), 1).size() - 80;
        Bytes batch = plain("x".repeat(sizeBytes - overhead), 1);
        return batch.size() == sizeBytes ? batch : plain("x".repeat(2 * sizeBytes - overhead - batch.size()), 1);
    }

    private static void assertNoReads(StoreUsage cost) {
        assertThat(cost.itemReads().gets()).isZero();
        assertThat(cost.itemReads().queries()).isZero();
        assertThat(cost.objectReads().gets()).isZero();
    }

    /**
     * Makes each store call take simulated time: about 20 ms to write an object, and 4 ms for all other calls. Without
     * these delays, the appends would never overlap, so none could be combined.
     */
    private static final class SlowStores implements StoreInterceptor {
        private static final long HALF_CALL_MICROS = 2_000;

        private final VirtualTime time;
        private final Random random = new Random(29);
        private int objects;
        private int seals;

        SlowStores(VirtualTime time) {
            this.time = time;
        }

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            objects += call.kind() == StoreCall.CallType.PUT_OBJECT ? 1 : 0;
            seals += call.kind() == StoreCall.CallType.PUT && call.key().contains(" B#") ? 1 : 0;
            long micros = HALF_CALL_MICROS / 2 + random.nextLong(HALF_CALL_MICROS);
            Duration halfCall =
                    Duration.of(call.kind() == StoreCall.CallType.PUT_OBJECT ? 5 * micros : micros, ChronoUnit.MICROS);
            time.sleep(halfCall);
            T answer = action.get();
            time.sleep(halfCall);
            return answer;
        }
    }
}
