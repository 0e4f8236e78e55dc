package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.log.IsolationLevel;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.ActorScheduler;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Random simulation of transactions in one topic. Simulated producers, consumers and maintenance use the topic at the
 * same time. At the end, all transactions must have ended, and the stored data must have no errors.
 */
final class TransactionSimulation {
    /**
     * Each simulation picks one of these fault rates. 80 means that about one store call in 80 fails; 0 means no
     * faults.
     */
    private static final int[] FAULTS_ONE_IN = {0, 80, 40, 15};

    /**
     * Limits the error of a process's clock, because transaction timeouts need clocks that differ by at most one
     * second. The unit is {@link #stepMs}, which is at most 60 ms. Each clock is then at most 480 ms ahead or behind.
     */
    private static final int MAX_SKEW_STEPS = 8;

    private static final int MAX_PARTITIONS = 4;
    private static final int MAX_TRANSACTIONAL = 4;
    private static final int READ_ONE_IN = 4;
    private static final String FEW_BYTES = "2000";
    /**
     * Makes one simulated consumer slow: 4 means that about 1 in 4 of its store calls is delayed. So maintenance has
     * time to seal or merge the batches that the consumer is reading.
     */
    private static final int SLOW_STALL_ONE_IN = 4;

    private static final int USUAL_STALL_ONE_IN = 40;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /**
     * Durations by which the simulated clock may jump forward. After the longest jump, partitions forget their idle
     * producers, because these expire after one day.
     */
    private static final List<Duration> JUMPS =
            List.of(MINUTE, Duration.ofMinutes(20), Duration.ofHours(2), Duration.ofHours(25));

    private final Random random;
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final TopicEnvironment env;
    private final TransactionSimulationModel model;
    private final ActorScheduler scheduler;
    private final SimulatedProcess.FaultRates faults;
    private final List<Duration> jumps;
    private final int stepMs;
    private final List<Runnable> actors = new ArrayList<>();

    TransactionSimulation(long seed) {
        this.random = new Random(seed);
        WrittenKeyRecorder written = new WrittenKeyRecorder(store.items());
        int partitions = 1 + random.nextInt(MAX_PARTITIONS);
        this.env = new TopicEnvironment(written, store.objects(), partitions, new Random(seed), Runnable::run);
        this.model = new TransactionSimulationModel(env, written, random(), READ_ONE_IN);
        this.scheduler = new ActorScheduler(random(), this::observe);
        this.jumps = random.nextInt(3) == 0 ? JUMPS : List.of();
        this.stepMs = 1 + random.nextInt(60);
        this.faults = new SimulatedProcess.FaultRates(
                FAULTS_ONE_IN[random.nextInt(FAULTS_ONE_IN.length)], Duration.ofMillis((long) MAX_SKEW_STEPS * stepMs));
    }

    /**
     * Runs the simulation, and returns the sum of the high watermarks of all partitions. A test uses this to check that
     * the same seed gives the same result.
     */
    long run() throws InterruptedException {
        if (random.nextInt(3) == 0) {
            configure("retention.bytes", FEW_BYTES);
        }
        addActors();
        scheduler.run(actors);
        configure("retention.bytes", "-1");
        configure("retention.ms", "-1");
        checkAtRest();
        store.close();
        return sumOfHighWatermarks();
    }

    private void configure(String name, String value) {
        TopicEnvironment.value(env.process()
                .topics()
                .alterConfigs(TopicEnvironment.TOPIC, List.of(TopicConfigChange.set(name, value))));
    }

    private long sumOfHighWatermarks() {
        long offsets = 0;
        for (int i = 0; i < model.partitionCount(); i++) {
            offsets += model.partition(i).now().high();
        }
        return offsets;
    }

    private void addActors() {
        int transactional = 1 + random.nextInt(MAX_TRANSACTIONAL);
        int ids = 1 + random.nextInt(transactional);
        // The producers share one server, so that their batches and markers can share head updates.
        SimulatedProcess shared = process();
        for (int i = 0; i < transactional; i++) {
            String name = "t" + i;
            actors.add(new TransactionalProducer(
                    name,
                    "id-" + i % ids,
                    List.of(process(), shared.newClient(), shared.newClient()),
                    model,
                    batches(name)));
        }
        actors.add(new NonTransactionalProducer(process(), model, batches("p"), false));
        // Test an idempotent producer only in simulations without clock jumps. A jump of a day makes the partition
        // forget the producer's sequence numbers. The partition would then store a retried batch twice.
        if (jumps.isEmpty()) {
            actors.add(new NonTransactionalProducer(process(), model, batches("i"), true));
        }
        for (int i = 0; i < 2; i++) {
            int partition = random.nextInt(model.partitionCount());
            actors.add(new IsolationLevelConsumerActor(
                    process(faults.stalledOneIn(i == 0 ? SLOW_STALL_ONE_IN : USUAL_STALL_ONE_IN)),
                    model,
                    partition,
                    IsolationLevel.READ_COMMITTED,
                    random()));
            actors.add(new MaintenanceAndClockActor(
                    process(), model, new MaintenanceAndClockActor.Time(env.clock(), jumps), random(), env));
        }
        int partition = random.nextInt(model.partitionCount());
        actors.add(new IsolationLevelConsumerActor(
                process(), model, partition, IsolationLevel.READ_UNCOMMITTED, random()));
    }

    private SimulatedBatchBuilder batches(String sender) {
        return new SimulatedBatchBuilder(sender, env.clock(), random());
    }

    private SimulatedProcess process() {
        return process(faults);
    }

    private SimulatedProcess process(SimulatedProcess.FaultRates faults) {
        return new SimulatedProcess(env, scheduler, random(), faults);
    }

    private Random random() {
        return new Random(random.nextLong());
    }

    private void observe() {
        model.observe();
        env.clock().advance(Duration.ofMillis(1 + scheduler.step() % stepMs));
    }

    /**
     * Checks the stored data after all simulated clients have finished. Maintenance must have ended all transactions,
     * and deleted all objects that no item refers to.
     */
    private void checkAtRest() {
        TestProcess process = env.process(watched());
        // A transaction can have a timeout of at most 15 minutes. So 16 minutes later, maintenance must abort all
        // transactions that are still open.
        env.clock().advance(Duration.ofMinutes(16));
        maintain(process);
        if (!jumps.isEmpty() && faults.oneIn() > 0) {
            // With clock jumps and store failures, an open transaction can lose its entry in the maintenance queue.
            // Maintenance then does not abort it. Wait for the daily sweep, which restores missing entries.
            passDays(process, 1);
        }
        assertNothingIsOpen();
        passDays(process, 5);
        // Maintenance sweeps only once a day, so some unused objects may be left. One sweep notes them, and a later one
        // deletes them.
        MaintenanceRequest sweep = new MaintenanceRequest(MINUTE, Set.of(MaintenanceStepName.SWEEP), Set.of());
        assertThat(process.maintain(sweep).failed()).isEmpty();
        env.clock().advance(Duration.ofDays(36));
        assertThat(process.maintain(sweep).failed()).isEmpty();
        assertNothingIsOpen();
        AuditReport report = new DataIntegrityAudit(env.objects(), env.items(), env.clock(), Runnable::run)
                .run(TestAudits.EVERYTHING);
        assertThat(report.findings()).isEmpty();
        assertThat(report.orphanObjects()).isZero();
    }

    private StoreInterceptor watched() {
        return new FaultInjector().afterEach(_ -> model.observe());
    }

    private void passDays(TestProcess process, int days) {
        for (int hours = 0; hours < 24 * days; hours += 8) {
            env.clock().advance(Duration.ofHours(8));
            maintain(process);
            env.clock().advance(MINUTE);
            maintain(process);
        }
    }

    private void maintain(TestProcess process) {
        MaintenanceReport report = process.maintain(MaintenanceRequest.due(MINUTE));
        assertThat(report.failed()).isEmpty();
        assertThat(report.skipped()).isEmpty();
    }

    private void assertNothingIsOpen() {
        assertThat(model.coordinator().unended()).isEmpty();
        for (int i = 0; i < model.partitionCount(); i++) {
            assertThat(env.head(i).transactions()).isEqualTo(OpenTransactions.NONE);
            ExpectedPartitionRecords.TransactionalLogBounds now =
                    model.partition(i).now();
            assertThat(now.stable()).isEqualTo(now.high());
            model.readCommitted(i);
        }
    }
}
