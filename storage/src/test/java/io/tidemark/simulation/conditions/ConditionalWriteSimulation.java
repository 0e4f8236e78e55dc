package io.tidemark.simulation.conditions;

import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.ActorScheduler;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Random simulation of writes with a condition in one partition. Beside them run producers with and without transactions,
 * deletions, and maintenance that seals, merges, compacts and applies retention. Replies get lost, requests land late,
 * and processes crash.
 */
final class ConditionalWriteSimulation {
    private static final int[] FAULTS_ONE_IN = {0, 80, 40, 15, 6};
    private static final int WRITERS = 4;
    private static final int STEPS = 25;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final List<MaintenanceStepName> MOVING_STEPS = List.of(
            MaintenanceStepName.SEAL,
            MaintenanceStepName.RETENTION,
            MaintenanceStepName.REMOVE,
            MaintenanceStepName.MERGE,
            MaintenanceStepName.COMPACT,
            MaintenanceStepName.JOIN,
            MaintenanceStepName.INDEX_KEYS);

    private final Random random;
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TopicEnvironment env;
    private final LogHistory history;
    private final ActorScheduler scheduler;
    private final SimulatedProcess.FaultRates faults;
    private final int keys;
    private final int stepMs;
    private int values;

    ConditionalWriteSimulation(long seed) {
        this.random = new Random(new Random(seed).nextLong());
        this.env = new TopicEnvironment(store.items(), store.objects(), 1, new Random(seed), Runnable::run);
        this.history = new LogHistory(env);
        this.scheduler = new ActorScheduler(random, this::observe);
        this.faults = new SimulatedProcess.FaultRates(
                FAULTS_ONE_IN[random.nextInt(FAULTS_ONE_IN.length)], Duration.ofMillis(400));
        this.keys = random.nextBoolean() ? 3 : 30;
        this.stepMs = random.nextBoolean() ? 20 : 400;
    }

    /** Runs the simulation, and returns the kinds of answers and of maintenance that it has seen. */
    Set<String> run() throws InterruptedException {
        configure("retention.ms", "-1");
        configure("retention.bytes", random.nextInt(3) == 0 ? "3000" : "-1");
        configure("cleanup.policy", random.nextBoolean() ? "compact,delete" : "delete");
        configure("min.cleanable.dirty.ratio", "0");
        configure("segment.ms", "60000");
        configure("tidemark.key.index", "" + random.nextBoolean());
        // Some clients share a server, so that their batches take turns at its head updates.
        SimulatedProcess server = process();
        List<ConditionalWriter> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            writers.add(new ConditionalWriter(
                    "w" + i, List.of(process(), server.newClient()), env, history, this::newRecord, random));
        }
        List<Runnable> actors = new ArrayList<>(writers);
        for (SimulatedProcess process : List.of(process(), server.newClient())) {
            actors.add(repeated(() -> append(process, Optional.empty(), Optional.empty())));
        }
        for (String id : List.of("t0", "t1")) {
            // A process holds a lock while it reserves producer ids, and the scheduler cannot wait for a lock.
            SimulatedProcess process = id.equals("t0") ? process() : server.newClient();
            actors.add(repeated(() -> transact(process, id)));
            SimulatedProcess maintainer = process();
            actors.add(repeated(() -> maintain(maintainer)));
        }
        scheduler.run(actors);
        endTransactions();
        Set<String> seen = new TreeSet<>();
        writers.forEach(writer -> seen.addAll(writer.check()));
        PartitionHead.Offsets offsets = env.head(0).offsets();
        seen.addAll(offsets.merged() > offsets.low() ? Set.of("merged") : Set.of());
        seen.addAll(offsets.cleaned() > offsets.low() ? Set.of("compacted") : Set.of());
        store.close();
        return seen;
    }

    private void configure(String name, String value) {
        value(env.process().topics().alterConfigs(TOPIC, List.of(TopicConfigChange.set(name, value))));
    }

    private SimulatedProcess process() {
        return new SimulatedProcess(env, scheduler, random, faults);
    }

    private static Runnable repeated(Runnable step) {
        return () -> Stream.generate(() -> step).limit(STEPS).forEach(Runnable::run);
    }

    private void observe() {
        history.observe();
        env.passes(Duration.ofMillis(1 + scheduler.step() % stepMs));
    }

    /** Each value is unique. Some are too large for the table. */
    private NewRecord newRecord() {
        String value = "v" + values++ + " ".repeat(random.nextInt(8) == 0 ? 5_000 : 0);
        return new NewRecord(
                env.clock().millis(),
                Optional.of(Bytes.utf8("k" + random.nextInt(keys))),
                Optional.of(Bytes.utf8(value)),
                List.of());
    }

    private void append(SimulatedProcess process, Optional<String> id, Optional<ProducerIdAndSequence> producer) {
        Bytes batch = BatchWriter.write(List.of(newRecord()), CompressionCodec.UNCOMPRESSED, producer, id.isPresent());
        process.produce("producer", List.of(new ProduceRequest(id, List.of(new PartitionBatch(partition(0), batch)))));
    }

    /** A transaction that fails stays open until the next one of its id aborts it. */
    private void transact(SimulatedProcess process, String id) {
        Optional<ResultOrError<ProducerEpoch>> begun =
                process.ask(log -> log.initProducer(InitProducerIdParameters.begin(Optional.of(id), MINUTE)));
        if (begun.orElse(null) instanceof ResultOrError.Success<ProducerEpoch> success) {
            ProducerEpoch producer = success.value();
            append(
                    process,
                    Optional.of(id),
                    Optional.of(new ProducerIdAndSequence(producer.producerId(), producer.epoch(), 0)));
            process.endTransaction(
                    new EndTransactionRequest(id, producer.producerId(), producer.epoch(), random.nextBoolean()));
        }
    }

    private void maintain(SimulatedProcess process) {
        if (random.nextInt(12) == 0) {
            var deletion =
                    new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(random.nextLong(history.end() + 1)));
            process.ask(log -> log.deleteRecords(new DeleteRecordsRequest(TOPIC, List.of(deletion))));
            return;
        }
        env.chooseSegmentForm(TOPIC);
        Set<MaintenanceStepName> steps = random.nextBoolean()
                ? Set.copyOf(MOVING_STEPS)
                : Set.of(MOVING_STEPS.get(random.nextInt(MOVING_STEPS.size())));
        process.maintainAhead(Duration.ofDays(2), maintenance -> {
            try {
                return maintenance.run(new MaintenanceRequest(Duration.ofHours(1), steps, Set.of(TOPIC)));
            } catch (StoreUnavailableException e) {
                return e;
            }
        });
    }

    /** The history must know the fate of each record. */
    private void endTransactions() {
        env.passes(Duration.ofMinutes(16));
        env.runDue(new FaultInjector().afterEach(_ -> history.observe()));
        assertThat(env.head(0).transactions().open()).isEmpty();
    }
}
