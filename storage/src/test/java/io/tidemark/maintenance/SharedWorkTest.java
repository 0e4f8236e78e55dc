package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests runs that go through the same queue at the same time, and helpers. */
final class SharedWorkTest {
    private static final Duration OLD = Duration.ofHours(25);
    private static final Duration CLAIM = MaintenanceRunner.MAX_RUN_TIME.plusMinutes(1);
    private static final int APPENDS = 4;

    /** The tests compare downloaded bytes. Compressed, the segments of these records would count for almost nothing. */
    private static final Map<String, String> CONFIGS =
            Map.of("cleanup.policy", "compact", TopicConfig.SEGMENT_COMPRESSION, "none");

    private final SweepEnvironment env = new SweepEnvironment(5);
    private final SimulatedFunctions functions = functionsOf(env);

    private static SimulatedFunctions functionsOf(TestEnvironment env) {
        return new SimulatedFunctions(env, new MergeLimits(1 << 28, 2), 1_000, 50);
    }

    /** Each partition needs a seal, a merge and a compaction. All share their objects. */
    private static List<PartitionId> fill(SweepEnvironment env, int topics, int partitions) {
        List<PartitionId> ids = new ArrayList<>();
        List<PartitionBatch> batches = new ArrayList<>();
        NewRecord same =
                new NewRecord(1, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.wrap(new byte[200])), List.of());
        for (int i = 0; i < topics; i++) {
            Topic topic = env.create("t" + i, partitions, CONFIGS);
            for (int partition = 0; partition < partitions; partition++) {
                ids.add(topic.partition(partition));
                batches.add(new PartitionBatch(
                        new TopicPartition(topic.name(), partition),
                        BatchWriter.plain(List.of(same), Optional.empty())));
            }
        }
        TestProcess writer = env.process();
        for (int i = 0; i < APPENDS; i++) {
            writer.produce(new ProduceRequest(Optional.empty(), batches)).forEach(TestEnvironment::value);
        }
        env.passes(OLD);
        return ids;
    }

    private static void assertCompacted(TestEnvironment env, List<PartitionId> ids, String where) {
        assertThat(ids)
                .as(where)
                .isNotEmpty()
                .allMatch(id -> env.head(id).offsets().cleaned() == APPENDS);
    }

    @ParameterizedTest
    @CsvSource({"4, 3, 70, 0", "16, 3, 70, 400"})
    @Exhaustive
    void runsAtOnceDoNoMoreThanOne(int runs, int topics, int partitions, int spreadMs) throws InterruptedException {
        SimulatedFunctions one = ranAtOnce(1, topics, partitions, 0);
        SimulatedFunctions many = ranAtOnce(runs, topics, partitions, spreadMs);

        StoreUsage alone = one.meter.reading();
        StoreUsage shared = many.meter.reading();
        double downloaded =
                (double) shared.objectReads().bytes() / alone.objectReads().bytes();
        double gets = (double) shared.objectReads().gets() / alone.objectReads().gets();
        double speed =
                (double) one.time.elapsed().toMillis() / many.time.elapsed().toMillis();
        System.out.printf(
                "%d runs on %d x %d partitions: %.2f of the bytes, %.2f of the gets, %.1f times the speed%n",
                runs, topics, partitions, downloaded, gets, speed);
        assertThat(many.visits()).isEqualTo(one.visits());
        assertThat(shared.objectWrites().bytes()).isEqualTo(alone.objectWrites().bytes());
        assertThat(List.of(downloaded, gets)).allMatch(ratio -> ratio <= 1.2);
        assertThat(speed).isGreaterThan(3);
    }

    @ParameterizedTest
    @CsvSource({"4, 2, 1000, 0", "16, 2, 1000, 0", "16, 2, 1000, 1000", "16, 600, 1, 300", "16, 40, 17, 3000"})
    @Nightly
    void runsAtOnceDoNoMoreThanOneInALargeLog(int runs, int topics, int partitions, int spreadMs)
            throws InterruptedException {
        runsAtOnceDoNoMoreThanOne(runs, topics, partitions, spreadMs);
    }

    private static SimulatedFunctions ranAtOnce(int runs, int topics, int partitions, int spreadMs)
            throws InterruptedException {
        SweepEnvironment env = new SweepEnvironment(5);
        List<PartitionId> ids = fill(env, topics, partitions);
        env.swept();
        SimulatedFunctions functions = new SimulatedFunctions(env, new MergeLimits(1 << 28, 2), 100, 50);
        for (int run = 0; run < runs; run++) {
            functions.start(Duration.ofMillis(env.environment().random().nextInt(spreadMs + 1)), 0);
        }
        functions.finish();
        assertThat(functions.reports)
                .isNotEmpty()
                .allMatch(
                        report -> report.failed().isEmpty() && report.skipped().isEmpty());
        assertCompacted(env, ids, runs + " runs");
        return functions;
    }

    static long[] seeds() {
        return SeededTestRunner.seeds(SeededTestRunner.size(6, 100));
    }

    /** One run crashes and one freezes, each after some claim. A third claims nothing, as release 0.8.0 before a merge. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Exhaustive
    void nothingIsForgottenAfterCrashesAndFreezes(long seed) throws InterruptedException {
        Random random = new Random(seed * 7_919);
        List<PartitionId> ids = fill(env, 2, 35);
        env.swept();
        Function<MaintenanceRunner, MaintenanceReport> due = runner -> runner.run(SharedObjectEnvironment.DUE);
        Duration freeze = Duration.ofSeconds(1L << random.nextInt(13));
        functions.start(Duration.ZERO, new FaultInjector().fail(afterClaim(random)), due);
        functions.start(
                Duration.ZERO,
                new FaultInjector().beforeFirst(afterClaim(random), () -> functions.time.sleep(freeze)),
                due);
        if (seed % 2 == 0) {
            // A lone process claims nothing, and updates the queue. Its quick sweep would not be safe here.
            functions.start(
                    Duration.ofMillis(random.nextInt(200)),
                    new FaultInjector().fail(call -> call.key().startsWith("N sweep")),
                    MaintenanceSettings.ONLY_PROCESS,
                    due);
        }
        functions.start(Duration.ofMillis(random.nextInt(2_000)), 2);
        functions.start(CLAIM, 2);
        functions.finish();

        assertThat(env.runDue(StoreInterceptor.NONE).failed()).isEmpty();
        assertCompacted(env, ids, "seed " + seed);
        env.assertAudited("seed " + seed);
        for (int partition = 0; partition < 35; partition++) {
            assertThat(env.fetch(new TopicPartition(new TopicName("t1"), partition), 0, 1 << 20)
                            .batches())
                    .flatExtracting(StoredBatch::records)
                    .extracting(StoredRecord::offset)
                    .containsExactly(APPENDS - 1L);
        }
    }

    /** Selects all calls from a random one on. That lies among the claims or the first visits. */
    private static Predicate<StoreCall> afterClaim(Random random) {
        int skipped = 1 + random.nextInt(1 << random.nextInt(9));
        AtomicInteger seen = new AtomicInteger();
        return call -> (seen.get() > 0 || (call.isWrite() && call.key().contains(" due#")))
                && seen.incrementAndGet() > skipped;
    }

    @Test
    void claimThatArrivesAfterItsRunLeavesThePartitionQueued() {
        env.append(env.create("orders", 1), 0, 1);
        env.passes(Duration.ofMinutes(15));
        env.swept();
        List<Supplier<?>> late = new ArrayList<>();

        env.runDue(new FaultInjector()
                .delayWith(late::add)
                .lose(call -> call.kind() == StoreCall.CallType.DELETE, 1, FaultInjector.Loss.LATE));
        assertThat(late).map(Supplier::get).hasSize(1);

        assertThat(env.runDue(StoreInterceptor.NONE).done()).containsKey(MaintenanceStepName.SEAL);
    }

    @Test
    void entriesOfAppendsDuringALongMergeWaitForItsEnd() {
        SharedObjectEnvironment log = new SharedObjectEnvironment(3, 20);
        log.write(SharedObjectEnvironment.PAGE);
        log.passes(OLD);
        log.write(1);
        log.passes(Duration.ofMinutes(10));
        List<MaintenanceReport> second = new ArrayList<>();

        log.maintain(
                new FaultInjector().beforeFirst(SharedObjectEnvironment::readsBatches, () -> {
                    log.passes(Duration.ofMinutes(10));
                    second.add(log.runDue(StoreInterceptor.NONE));
                }),
                SharedObjectEnvironment.DUE);

        assertThat(second.get(0).lags().oldestDue()).isPresent();
        assertThat(second.get(0).partitionsVisited()).isZero();
        assertThat(log.runDue(StoreInterceptor.NONE).partitionsVisited()).isEqualTo(3);
    }

    @Test
    void neighboursStayOneGroupIfTheyAreDueAtDifferentTimes() {
        Topic topic = env.create("orders", 11);
        List<PartitionMaintenanceTask> entries = IntStream.range(1, 11)
                .mapToObj(number -> PartitionMaintenanceTask.exactly(
                        topic.name(), topic.partition(number), env.now().plusSeconds(number % 2)))
                .toList();

        assertThat(QueuedPartition.groupsOf(QueuedPartition.of(new MaintenanceQueue(env.items()), entries), 4))
                .map(group ->
                        group.stream().map(queued -> queued.id().partition()).toList())
                .containsExactly(List.of(2, 8), List.of(4, 6, 5, 7), List.of(10, 1, 3, 9));
    }

    @Test
    void mergeDoesNotDownloadThePartitionsBetweenDistantMembers() {
        SharedObjectEnvironment log = new SharedObjectEnvironment(8, 4_000);
        SegmentForms.configure(log.process(), log.topic.name(), SegmentCompression.NONE);
        log.write(SharedObjectEnvironment.PAGE);
        log.passes(OLD);
        for (int partition : List.of(1, 3, 4, 5, 6)) {
            new MaintenanceQueue(log.items())
                    .putClaim(PartitionMaintenanceTask.exactly(
                            log.topic.name(),
                            log.topic.partition(partition),
                            log.now().plusSeconds(60)));
        }
        StoreUsageCounter meter = new StoreUsageCounter();

        // A get passes over 8 KiB. So one reads the partitions 0 to 2, and another one partition 7.
        new MaintenanceRunner(
                        meter.metered(log.objects()),
                        log.items(),
                        log.environment(),
                        MaintenanceSettings.USUAL,
                        new MergeLimits(2 << 20, 1))
                .run(SharedObjectEnvironment.DUE);

        assertThat(log.merged()).containsExactly(16, 0, 16, 0, 0, 0, 0, 16);
        assertThat(meter.reading().objectReads().gets()).isEqualTo(2 * 16);
        assertThat(meter.reading().objectReads().bytes())
                .isEqualTo(meter.reading().objectWrites().bytes() * 4 / 3);
        log.assertAllRecordsAreReadable("merged");
    }

    @Test
    void partitionsThatAreClaimedWhenTheTimeEndsKeepTheirPlace() {
        fill(env, 1, 5);
        Instant before = env.now();

        MaintenanceReport report = env.runDue(new FaultInjector()
                .beforeFirst(call -> call.key().endsWith(" H"), () -> env.passes(Duration.ofMinutes(9))));

        assertThat(report.leftDue()).isEqualTo(5);
        MaintenanceReport next = env.runDue(StoreInterceptor.NONE);
        assertThat(next.partitionsVisited()).isEqualTo(5);
        assertThat(next.lags().oldestDue())
                .isEqualTo(report.lags().oldestDue().map(Duration.between(before, env.now())::plus));
    }

    @ParameterizedTest
    @CsvSource({"31, 5, 0", "32, 5, 1", "70, 5, 2", "70, 1, 1"})
    void runStartsAHelperForEach32DuePartitions(int partitions, int allowed, int started) {
        SharedObjectEnvironment log = new SharedObjectEnvironment(partitions, 20);
        log.write(1);
        log.passes(Duration.ofMinutes(20));
        List<Instant> deadlines = new ArrayList<>();

        log.process().maintenance().run(SharedObjectEnvironment.DUE, new MaintenanceHelpers(allowed, deadlines::add));
        log.process().maintenance().run(SharedObjectEnvironment.DUE, new MaintenanceHelpers(allowed, deadlines::add));

        assertThat(deadlines).isEqualTo(Collections.nCopies(started, log.now().plusSeconds(672)));
    }

    @Test
    void fixedCapacityAndRunsByHandStartNoHelper() {
        fill(env, 1, 32);
        List<Instant> deadlines = new ArrayList<>();
        MaintenanceHelpers helpers = new MaintenanceHelpers(5, deadlines::add);

        env.process()
                .maintenance()
                .run(new MaintenanceRequest(OLD, Set.of(MaintenanceStepName.SEAL), Set.of()), helpers);
        new MaintenanceRunner(
                        env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL.withCapacity(25, 25))
                .run(SharedObjectEnvironment.DUE, helpers);

        assertThat(deadlines).isEmpty();
    }

    @Test
    void runWithAHelperSweepsBeforeItClaims() {
        fill(env, 1, 32);
        FaultInjector calls = new FaultInjector();

        env.process(calls).maintenance().run(SharedObjectEnvironment.DUE, new MaintenanceHelpers(1, _ -> {}));

        assertThat(calls.calls().stream()
                        .takeWhile(call -> !(call.isWrite() && call.key().contains(" due#"))))
                .anyMatch(call -> call.kind() == StoreCall.CallType.LIST_OBJECTS);
    }

    @Test
    void helperOnlyVisitsPartitionsAndOnlyBeforeItsDeadline() {
        List<PartitionId> ids = fill(env, 1, 3);
        FaultInjector calls = new FaultInjector();

        env.process(calls).maintenance().help(env.now());
        assertThat(calls.calls()).isEmpty();

        MaintenanceReport report =
                env.process(calls).maintenance().help(env.now().plusSeconds(1));
        assertCompacted(env, ids, "by a helper");
        assertThat(report.swept()).isEmpty();
        assertThat(report.lags().oldestDue()).isEmpty();
        assertThat(calls.calls()).isNotEmpty().noneMatch(call -> call.key().equals("N run"));
    }
}
