package io.tidemark.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Simulated client that runs maintenance, deletes records, and advances the clock, in random order. Used by one thread.
 */
final class MaintenanceAndClockActor implements Runnable {
    private static final int STEPS = 18;
    private static final Duration BUDGET = Duration.ofMinutes(10);
    private static final Duration DAYS = Duration.ofDays(2);
    private static final List<MaintenanceStepName> STRUCTURAL = List.of(
            MaintenanceStepName.SEAL,
            MaintenanceStepName.RETENTION,
            MaintenanceStepName.REBUILD_INDEX,
            MaintenanceStepName.REMOVE,
            MaintenanceStepName.MERGE);

    private final SimulatedProcess process;
    private final TransactionSimulationModel model;
    private final Time time;
    private final Random random;
    private final TestEnvironment env;

    /**
     * Clock of the simulation, and how far it may jump.
     *
     * @param jumps durations by which the clock may jump forward; empty if it may not jump
     */
    record Time(ManualClock clock, List<Duration> jumps) {}

    MaintenanceAndClockActor(
            SimulatedProcess process, TransactionSimulationModel model, Time time, Random random, TestEnvironment env) {
        this.env = env;
        this.process = process;
        this.model = model;
        this.time = time;
        this.random = random;
    }

    @Override
    public void run() {
        for (int i = 0; i < STEPS; i++) {
            env.chooseSegmentForm(TopicEnvironment.TOPIC);
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> maintainDuePartitions();
                case 3 -> maintain(EnumSet.copyOf(STRUCTURAL));
                case 4 -> maintain(EnumSet.of(STRUCTURAL.get(random.nextInt(STRUCTURAL.size()))));
                case 5 -> sweep();
                case 6 -> deleteRecords();
                default -> advanceClock();
            }
        }
    }

    /**
     * Runs the scheduled maintenance. Checks that the run ends each transaction that timed out before the run began.
     */
    private void maintainDuePartitions() {
        Set<ProducerAndTransactionNumber> overdue = time.jumps().isEmpty() ? model.overdue(process.now()) : Set.of();
        Optional<MaintenanceReport> report =
                reportWithoutFaults(process.ask(log -> attempt(() -> log.maintain(MaintenanceRequest.due(BUDGET)))));
        if (report.filter(done -> done.skipped().isEmpty()).isPresent()) {
            assertThat(model.open()).as("overdue").noneMatch(overdue::contains);
        }
    }

    /**
     * Runs maintenance, and returns its report. Returns an empty result if the run could not read the maintenance
     * queue. That is allowed, because a later run tries again.
     */
    private static Optional<MaintenanceReport> attempt(Supplier<MaintenanceReport> run) {
        try {
            return Optional.of(run.get());
        } catch (StoreUnavailableException _) {
            return Optional.empty();
        }
    }

    private Optional<MaintenanceReport> reportWithoutFaults(Optional<Optional<MaintenanceReport>> report) {
        if (process.wasFaulty()) {
            return Optional.empty();
        }
        assertThat(report.orElseThrow().orElseThrow().failed()).isEmpty();
        return report.orElseThrow();
    }

    private void maintain(Set<MaintenanceStepName> steps) {
        maintain(DAYS, new MaintenanceRequest(BUDGET, steps, Set.of(TopicEnvironment.TOPIC)));
    }

    private void sweep() {
        maintain(DAYS, new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.SWEEP), Set.of()));
    }

    private void maintain(Duration ahead, MaintenanceRequest request) {
        Optional<MaintenanceReport> _ = reportWithoutFaults(
                process.maintainAhead(ahead, maintenance -> attempt(() -> maintenance.run(request))));
    }

    private void deleteRecords() {
        int partition = random.nextInt(model.partitionCount());
        ExpectedPartitionRecords.TransactionalLogBounds now =
                model.partition(partition).now();
        long before = now.low() + random.nextLong((now.high() - now.low()) / 2 + 1);
        Optional<ResultOrError<Long>> answer = process.ask(log -> log.deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(partition, Optional.of(before)))))
                .get(0));
        if (answer.isPresent() && answer.get() instanceof ResultOrError.Success<Long> success) {
            assertThat(success.value())
                    .isBetween(before, model.partition(partition).now().low());
            return;
        }
        assertThat(process.wasFaulty()).as("%s", answer).isTrue();
    }

    private void advanceClock() {
        if (!time.jumps().isEmpty()) {
            time.clock().advance(time.jumps().get(random.nextInt(time.jumps().size())));
        }
    }
}
