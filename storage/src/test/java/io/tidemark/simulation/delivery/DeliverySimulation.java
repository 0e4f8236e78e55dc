package io.tidemark.simulation.delivery;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.delivery.SubscriptionStatus;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.HeadChangeNotifyingItemStore;
import io.tidemark.simulation.PrefixFilter;
import io.tidemark.simulation.ReadCommittedFilter;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.ActorScheduler;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Random simulation of one subscription. In the end, all records must be delivered, even if events from DynamoDB
 * Streams are lost. The seed decides whether the subscription has a filter, and whether it has a batch window.
 */
final class DeliverySimulation {
    static final String NAME = "billing";

    private static final TopicName DEAD = new TopicName("orders.billing.dead");
    private static final int[] FAULTS_ONE_IN = {0, 60, 25, 10};
    private static final Duration MAX_SKEW = Duration.ofSeconds(10);
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_MINUTES = 90;

    private final Random random;
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final List<PartitionId> stream = new ArrayList<>();
    private final TopicEnvironment env;
    private final SubscriptionRequest request;
    private final SimulatedFunction function;
    private final ActorScheduler scheduler;
    private final SimulatedProcess.FaultRates faults;

    DeliverySimulation(long seed) {
        this.random = new Random(seed);
        this.env = new TopicEnvironment(
                new HeadChangeNotifyingItemStore(store.items(), stream::add),
                store.objects(),
                2,
                new Random(seed),
                Runnable::run);
        this.request = request(seed % 2 == 1, seed % 4 >= 2);
        this.function = new SimulatedFunction(random(), !request.filters().isEmpty());
        this.scheduler = new ActorScheduler(random(), () -> env.clock().advance(Duration.ofMillis(7)));
        this.faults = new SimulatedProcess.FaultRates(FAULTS_ONE_IN[random.nextInt(FAULTS_ONE_IN.length)], MAX_SKEW);
    }

    private static SubscriptionRequest request(boolean hasFilter, boolean hasWindow) {
        return new SubscriptionRequest(
                TopicEnvironment.TOPIC,
                NAME,
                "function",
                Optional.of(Settings.EARLIEST),
                Optional.of(5),
                Optional.of(3),
                Optional.of(true),
                Optional.empty(),
                hasFilter ? List.of(SimulatedFunction.WANTED) : List.of(),
                Duration.ofMillis(hasWindow ? 1_200 : 0));
    }

    /**
     * Runs the simulation, and returns {@link SimulatedFunction#calls}. A test uses this to check that the same seed
     * gives the same result.
     */
    Map<Integer, Long> run() throws InterruptedException {
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        List<Runnable> actors = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            actors.add(new RecordWriter(process(), random(), "p" + i));
            actors.add(new DeliveryActor(process(), function, starts, random()));
        }
        actors.add(new DeliveryActor(process(), function, starts, random()));
        actors.add(new DeliveryStarterActor(process(), env.clock(), stream, starts, random()));
        actors.add(new SubscriptionUser(process(), request, function, env, random()));
        scheduler.run(actors);
        function.setBroken(false);
        deliverTheRest();
        function.check(committed(), dead());
        env.assertAudited("at the end");
        store.close();
        return function.calls();
    }

    private SimulatedProcess process() {
        return new SimulatedProcess(env, scheduler, random(), faults);
    }

    private Random random() {
        return new Random(random.nextLong());
    }

    /**
     * Delivers the remaining records, as if all events of DynamoDB Streams were discarded. Only Tidemark's
     * periodic check of subscriptions, which runs once a minute, starts these deliveries.
     */
    private void deliverTheRest() {
        TestProcess process = env.process(
                StoreInterceptor.NONE,
                new RuntimeEnvironment(env.clock(), random(), env.clock()::advance, Runnable::run));
        process.useFilters(PrefixFilter::compile);
        value(process.subscriptions().resume(TopicEnvironment.TOPIC, NAME));
        for (int minutes = 0; !isCaughtUp(process); minutes++) {
            assertThat(minutes).as("minutes of delivery: %s", status(process)).isLessThan(MAX_MINUTES);
            env.passes(Duration.ofMinutes(1));
            List<SubscriptionAndPartition> starts = new ArrayList<>();
            process.subscriptions().wakeDueAndMeasureLag(starts::add);
            starts.forEach(start -> process.subscriptions()
                    .deliver(start, (_, records) -> function.handle(records), RequestDeadline.NONE, _ -> {}));
            if (minutes == MAX_MINUTES / 2 && status(process).state() == State.WAITING) {
                // Too many consecutive failures have blocked the subscription. Resume it, as a user would.
                value(process.subscriptions().resume(TopicEnvironment.TOPIC, NAME));
            }
        }
    }

    private static boolean isCaughtUp(TestProcess process) {
        return status(process).partitions().stream().allMatch(partition -> partition.lag() == 0);
    }

    private static SubscriptionStatus status(TestProcess process) {
        return value(process.subscriptions().describe(TopicEnvironment.TOPIC, NAME));
    }

    private Map<Integer, List<Long>> committed() {
        Map<Integer, List<Long>> offsets = new HashMap<>();
        int partitions =
                value(env.process().topics().describe(TopicEnvironment.TOPIC)).partitionCount();
        for (int i = 0; i < partitions; i++) {
            offsets.put(
                    i,
                    read(TopicEnvironment.partition(i)).stream()
                            .filter(function::wants)
                            .map(StoredRecord::offset)
                            .toList());
        }
        return offsets;
    }

    private Map<Integer, Set<Long>> dead() {
        Map<Integer, Set<Long>> offsets = new HashMap<>();
        for (StoredRecord deadLetter : read(new TopicPartition(DEAD, 0))) {
            Map<String, String> headers = new HashMap<>();
            deadLetter
                    .headers()
                    .forEach(header -> headers.put(
                            header.name(), header.value().orElseThrow().utf8()));
            offsets.computeIfAbsent(Integer.valueOf(headers.get("tidemark-partition")), _ -> new HashSet<>())
                    .add(Long.valueOf(headers.get("tidemark-offset")));
        }
        return offsets;
    }

    private List<StoredRecord> read(TopicPartition partition) {
        List<StoredRecord> records = new ArrayList<>();
        long next = 0;
        while (true) {
            FetchedBatches fetched = (FetchedBatches)
                    TestEnvironment.fetch(env.process(), partition, next, MAX_BYTES, IsolationLevel.READ_COMMITTED);
            if (fetched.nextOffset() == next) {
                return records;
            }
            records.addAll(ReadCommittedFilter.shown(fetched, next));
            next = fetched.nextOffset();
        }
    }
}
