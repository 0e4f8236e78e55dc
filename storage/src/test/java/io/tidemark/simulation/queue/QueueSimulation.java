package io.tidemark.simulation.queue;

import static io.tidemark.simulation.TestEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.layout.QueueBoard;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupId;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.HeadChangeNotifyingItemStore;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.simulation.queue.QueueModel.Position;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfigChange;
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
import java.util.SplittableRandom;

/**
 * Runs workers, a producer and an operator on one queue until it has no lag, while {@link QueueModel} checks each write.
 * The seed decides the number of partitions, the configs and the rate of faults. With six partitions, there is a board.
 */
public final class QueueSimulation {
    public static final QueueName QUEUE = new QueueName(TopicEnvironment.TOPIC, new GroupId("billing"));
    public static final long LOCK_MS = 5_000;

    private static final TopicPartition DEAD_LETTERS = new TopicPartition(new TopicName("dlq.billing"), 0);
    private static final int[] PARTITIONS = {1, 1, 2, 6};
    private static final int RARE = 200;
    private static final int[] FAULTS_ONE_IN = {0, RARE, 50, 25};

    /** The operator writes seldom, and its late writes are the most dangerous ones. */
    private static final int OPERATOR_LOSES_ONE_IN = 4;

    private static final Duration MAX_TIME = Duration.ofHours(1);

    private final Random random;
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final WatchedItemStore items;
    private final TopicEnvironment env;
    private final VirtualTime time;
    private final GroupConfig config;
    private final QueueModel model;
    private final int faultsOneIn;

    /** Whether workers begin by hoarding locks, until the share item is full. */
    private final boolean isCrowded;

    private Optional<SimulatedQueueFunction> function = Optional.empty();
    private Optional<Troubles> troubles = Optional.empty();
    private int unfinishedActors;
    private boolean isOver;

    public QueueSimulation(long seed) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.isCrowded = seed % 8 == 0;
        this.items = new WatchedItemStore(store.items(), random());
        this.env = new TopicEnvironment(
                new HeadChangeNotifyingItemStore(items, this::headChanged),
                store.objects(),
                isCrowded ? 1 : pick(PARTITIONS),
                random(),
                Runnable::run);
        this.time = new VirtualTime(env::passes);
        this.faultsOneIn = isCrowded ? RARE : pick(FAULTS_ONE_IN);
        this.config = configure(seed % 2 == 1 ? 1_500 : 0);
        this.model = new QueueModel(env, config);
        items.setListener(model);
    }

    private GroupConfig configure(int backoffMs) {
        value(env.process()
                .topics()
                .alterConfigs(
                        QUEUE.topic(),
                        List.of(
                                TopicConfigChange.set("cleanup.policy", "compact,delete"),
                                TopicConfigChange.set("max.compaction.lag.ms", "60000"))));
        String isolation = random.nextInt(4) == 0 ? "read_uncommitted" : "read_committed";
        List<TopicConfigChange> configs = new ArrayList<>(List.of(
                TopicConfigChange.set("share.auto.offset.reset", "earliest"),
                TopicConfigChange.set("share.record.lock.duration.ms", Long.toString(LOCK_MS)),
                TopicConfigChange.set("share.delivery.count.limit", Integer.toString(2 + random.nextInt(4))),
                TopicConfigChange.set("share.partition.max.record.locks", isCrowded ? "4000" : "100"),
                QueueAdmin.retryBackoff(Duration.ofMillis(backoffMs)),
                TopicConfigChange.set("share.isolation.level", isolation)));
        if (random.nextInt(4) != 0) {
            configs.addAll(QueueAdmin.deadLetterDefaults(QUEUE.group()));
        }
        return value(env.process().groups().alterConfigs(QUEUE.group(), configs));
    }

    /** Gives the queue a function. It then has few other workers, or none. */
    QueueSimulation withFunction() {
        function = Optional.of(new SimulatedQueueFunction(this, Optional.empty()));
        return this;
    }

    /** Gives the queue a function, and no other worker. Its faults end, and then {@link ProgressCheck} watches it. */
    QueueSimulation withFunctionAndTroublesThatEnd() {
        troubles = Optional.of(new Troubles(this));
        function = Optional.of(new SimulatedQueueFunction(this, troubles));
        Duration wait = Duration.ofSeconds(pick(new int[] {0, 10, 150}));
        value(env.process().groups().alterConfigs(QUEUE.group(), List.of(QueueAdmin.retryBackoff(wait))));
        return this;
    }

    /** More records come after the end of the troubles, and one of their calls hangs. */
    private void endTroubles(Troubles ending, QueueProducer producer) {
        producer.append(10, 20_000);
        while (unfinishedActors > 1 && !isOver) {
            pause(1_000);
        }
        ending.end();
        time.execute(endingAllOnFailure(new ProgressCheck(this, function.orElseThrow(), ending)::run));
        function.orElseThrow().letNextCallHang();
        producer.append(random.nextInt(30), 1_500);
    }

    void catchUpReads() {
        items.catchUp();
    }

    private void headChanged(PartitionId partition) {
        function.ifPresent(present -> present.headChanged(partition));
    }

    /** Fails the simulation from a thread whose exceptions are caught. */
    void fail(Throwable failure) {
        isOver = true;
        time.execute(() -> {
            throw new AssertionError(failure);
        });
    }

    /**
     * Returns how often each kind of event has happened.
     *
     * @param others more workers. They report to the model, and end when the simulation is over.
     */
    public Map<String, Integer> run(List<Runnable> others) throws InterruptedException {
        QueueProducer producer = new QueueProducer(this, env, env.process(), random());
        producer.append(isCrowded ? 25 : 15, 1);
        // The first records are old enough for a compaction.
        env.passes(Duration.ofHours(1));
        List<Runnable> actors = new ArrayList<>(others);
        actors.add(finite(() -> {
            producer.append(15, 1_500);
            troubles.ifPresent(ending -> endTroubles(ending, producer));
        }));
        FaultyProcess ofOperator = new FaultyProcess(env, time, model, random(), faultsOneIn, OPERATOR_LOSES_ONE_IN);
        actors.add(finite(new QueueOperator(this, env, ofOperator, random())));
        function.ifPresent(actors::add);
        int workers = troubles.isPresent() ? 0 : isCrowded ? 16 : 1 + random.nextInt(6);
        for (int i = function.isPresent() ? workers / 5 : workers; i > 0; i--) {
            actors.add(new QueueWorker(this, random(), isCrowded ? 12 : 0));
        }
        actors.add(this::endWithoutLag);
        time.run(actors.stream().map(this::endingAllOnFailure).toList());
        model.checkAtTheEnd(records(), deadLetters());
        if (env.items().get(QueueBoard.key(env.topic().id(), QUEUE.group())).isPresent()) {
            model.count("board");
        }
        env.assertAudited("at the end");
        store.close();
        return model.events();
    }

    private Runnable finite(Runnable actor) {
        unfinishedActors++;
        return () -> {
            actor.run();
            unfinishedActors--;
        };
    }

    private Runnable endingAllOnFailure(Runnable actor) {
        return () -> {
            try {
                actor.run();
            } catch (RuntimeException | AssertionError e) {
                isOver = true;
                throw e;
            }
        };
    }

    private void endWithoutLag() {
        QueueAdmin admin = env.process().queues().admin();
        while (!isOver && (unfinishedActors > 0 || value(admin.describe(QUEUE)).lag() > 0)) {
            // Each crash of a run costs seven minutes.
            QueueModel.require(
                    time.elapsed().compareTo(MAX_TIME.multipliedBy(function.isPresent() ? 48 : 1)) < 0,
                    "the queue never drains");
            pause(function.isPresent() ? 20_000 : 2_000);
        }
        isOver = true;
    }

    private Set<Position> records() {
        Set<Position> records = new HashSet<>();
        for (int i = 0; i < env.partitionCount(); i++) {
            int partition = i;
            read(TopicEnvironment.partition(i), env.head(i).offsets().low()).stream()
                    .filter(record -> !hides(record.value().orElseThrow().utf8()))
                    .forEach(record -> records.add(new Position(partition, record.offset())));
        }
        return records;
    }

    private Set<Position> deadLetters() {
        Set<Position> deadLetters = new HashSet<>();
        for (StoredRecord deadLetter : read(DEAD_LETTERS, 0)) {
            QueueModel.require(
                    !hides(deadLetter.value().orElseThrow().utf8()), "an aborted record became a dead letter");
            Map<String, String> headers = new HashMap<>();
            deadLetter
                    .headers()
                    .forEach(header -> headers.put(
                            header.name(), header.value().orElseThrow().utf8()));
            deadLetters.add(new Position(
                    Integer.parseInt(headers.get("__dlq.errors.partition")),
                    Long.parseLong(headers.get("__dlq.errors.offset"))));
        }
        return deadLetters;
    }

    private List<StoredRecord> read(TopicPartition partition, long start) {
        List<StoredRecord> records = new ArrayList<>();
        TestProcess log = env.process();
        long next = start;
        while (TestEnvironment.fetch(log, partition, next, 1 << 20, IsolationLevel.READ_UNCOMMITTED)
                        instanceof FetchedBatches fetched
                && fetched.nextOffset() > next) {
            fetched.visibleBatches(IsolationLevel.READ_UNCOMMITTED).forEach(batch -> records.addAll(batch.records()));
            next = fetched.nextOffset();
        }
        records.removeIf(record -> record.offset() < start);
        return records;
    }

    /** Returns whether the queue must not deliver a record with this value. */
    public boolean hides(String value) {
        return config.readsCommitted() && value.equals(QueueProducer.ABORTED);
    }

    public FaultyProcess faultyProcess() {
        if (troubles.isPresent()) {
            return new FaultyProcess(env, time, model, random(), 0, 0).in(troubles.get());
        }
        return new FaultyProcess(env, time, model, random(), faultsOneIn, faultsOneIn / 2);
    }

    /** Returns what a worker says about a record with this value. */
    public static Acknowledgement.Type verdict(String value, Random random) {
        return switch (value) {
            case "bad" -> Acknowledgement.Type.REJECT;
            case "flaky" -> random.nextInt(5) < 3 ? Acknowledgement.Type.RELEASE : Acknowledgement.Type.ACCEPT;
            default -> Acknowledgement.Type.ACCEPT;
        };
    }

    GroupConfig config() {
        return config;
    }

    public TopicEnvironment env() {
        return env;
    }

    public VirtualTime time() {
        return time;
    }

    public QueueModel model() {
        return model;
    }

    public boolean isOver() {
        return isOver;
    }

    public long nowMs() {
        return env.clock().millis();
    }

    public void pause(long millis) {
        time.sleep(Duration.ofMillis(millis));
    }

    private int pick(int[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    public Random random() {
        return new Random(random.nextLong());
    }
}
