package io.tidemark.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.IndexEntryRecorder;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Random simulation of one partition. Simulated producers, consumers, lookups and maintenance use the partition at the
 * same time. At the end, the stored log must contain exactly the expected records.
 */
final class PartitionSimulation {
    /**
     * Each simulation picks one of these fault rates. 60 means that about one store call in 60 fails; 0 means no
     * faults.
     */
    private static final int[] FAULTS_ONE_IN = {0, 60, 25, 10};

    private static final Duration MAX_SKEW = Duration.ofDays(1);

    private final Random random;
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final IndexEntryRecorder items = new IndexEntryRecorder(store.items());
    private final TopicEnvironment env;
    private final PartitionSimulationModel model;
    private final RandomTimestamps times;
    private final ActorScheduler scheduler;
    private final List<Runnable> actors = new ArrayList<>();
    private final SimulatedProcess.FaultRates faults;

    PartitionSimulation(long seed) {
        this.random = new Random(seed);
        this.env = new TopicEnvironment(items, store.objects(), 1, new Random(seed), Runnable::run);
        this.model = new PartitionSimulationModel(env);
        this.times = new RandomTimestamps(new Random(random.nextLong()));
        this.scheduler = new ActorScheduler(new Random(random.nextLong()), this::observe);
        int oneIn = FAULTS_ONE_IN[random.nextInt(FAULTS_ONE_IN.length)];
        this.faults = new SimulatedProcess.FaultRates(oneIn, MAX_SKEW);
    }

    /**
     * Runs the simulation, and returns the final high watermark. A test uses this to check that the same seed gives the
     * same result.
     */
    long run() throws InterruptedException {
        if (random.nextInt(3) == 0) {
            // The processes race to raise it.
            env.nameLayout(2);
        }
        for (int i = 0; i < 2; i++) {
            actors.add(new NonIdempotentProducer(process(), model, times, random(), "p" + i));
        }
        // These producers share one process. A process can store concurrent batches in one object, and commit them with
        // one head update.
        SimulatedProcess shared = process();
        for (int i = 0; i < 4; i++) {
            actors.add(new NonIdempotentProducer(shared.newClient(), model, times, random(), "s" + i));
        }
        actors.add(new IdempotentProducer(List.of(shared.newClient(), process()), model, times, random(), 2));
        for (int i = 0; i < 2; i++) {
            actors.add(new IdempotentProducer(List.of(process(), process()), model, times, random(), i));
            actors.add(new ConsumerActor(process(), model, random()));
            actors.add(new LookupClientActor(process(), model, times, random()));
            actors.add(new MaintenanceActor(process(), model, env.topic().partition(0), env.clock(), random()));
        }
        scheduler.run(actors);
        checkAtRest();
        store.close();
        return model.now().high();
    }

    private SimulatedProcess process() {
        return new SimulatedProcess(env, scheduler, random(), faults);
    }

    private Random random() {
        return new Random(random.nextLong());
    }

    private void observe() {
        model.observe();
        env.clock().advance(Duration.ofMillis(1 + scheduler.step() % 20));
    }

    /**
     * Checks the log after all simulated clients have finished. Reads all records and looks up every timestamp. The
     * results must match the records that the simulation has appended.
     */
    private void checkAtRest() {
        PartitionSimulationModel.LogBounds now = model.now();
        List<StoredRecord> records = TopicEnvironment.readFrom(env.process(), 0, now.low());
        assertThat(records).hasSize((int) (now.high() - now.low()));
        records.forEach(found -> assertThat(found).isEqualTo(model.recordAt(found.offset())));
        for (long timestamp = -3; timestamp <= times.latestMs() + 1; timestamp++) {
            LookupClientActor.claim(
                    model,
                    model.mark(),
                    timestamp,
                    TopicEnvironment.value(TopicEnvironment.list(env.process(), 0, timestamp)));
        }
        model.checkClaims();
        items.assertAllTrue(model::assertTrue);
    }
}
