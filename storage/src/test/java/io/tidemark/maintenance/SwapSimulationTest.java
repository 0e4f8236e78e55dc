package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SwapItem;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.run.ActorScheduler;
import io.tidemark.simulation.run.SimulatedProcess;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoredObject;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Three processes maintain one partition, with crashes, lost replies and late writes, while others read it. The clock jumps
 * by hours and days, so a stalled process is one that was frozen. Half of the reads are by key, mostly with a key index.
 * The table is copied at random moments. Until a copy is 24 hours old, it is read again whenever an object has been deleted.
 */
@ResourceLock(SilencedLogger.LOCK)
@Exhaustive
final class SwapSimulationTest {

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    @Test
    void joinsTrimsAndPassesLoseNothingAndBringNothingBack() throws InterruptedException {
        List<Integer> joins = new ArrayList<>();
        List<Boolean> mixed = new ArrayList<>();
        SeededTestRunner.forEach(6, 60, seed -> {
            Simulation simulation = new Simulation(seed, /* erases= */ false);
            joins.add(simulation.run());
            mixed.add(simulation.hasMixedForms);
        });

        assertThat(joins).as("joins under faults").anyMatch(count -> count > 0);
        // Only each third seed mixes the forms.
        if (mixed.size() >= 3) {
            assertThat(mixed).as("logs with plain and compressed segments").contains(true);
        }
    }

    @Test
    void erasuresRemoveExactlyTheRequestedRecords() throws InterruptedException {
        List<Integer> erased = new ArrayList<>();
        SeededTestRunner.forEach(4, 60, seed -> {
            Simulation simulation = new Simulation(seed, /* erases= */ true);
            simulation.run();
            erased.add(simulation.erasedUnderFaults);
        });

        assertThat(erased).as("records that were erased under faults").anyMatch(count -> count > 0);
    }

    private static final class Simulation {

        private static final int ROUNDS = 26;
        private static final int TIMES = 60;

        private final Random random;
        private final boolean erases;
        private final boolean compacts;
        private final CompactedTopicEnvironment log;
        private final ActorScheduler scheduler;
        private final SegmentForms forms;
        private boolean hasMixedForms;
        private final Set<StoredRecord> seen = new HashSet<>();
        private final Set<StoredRecord> gone = new HashSet<>();
        private List<LogSegment> segments = List.of();
        private final Map<TestEnvironment, List<StoredRecord>> backups = new LinkedHashMap<>();
        private List<String> objects = List.of();
        private boolean isOver;
        private int joins;
        private int erasedUnderFaults;

        Simulation(long seed, boolean erases) {
            this.erases = erases;
            this.forms = new SegmentForms(seed);
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.compacts = random.nextInt(3) > (erases ? 1 : 0);
            this.log = new CompactedTopicEnvironment(
                    seed,
                    "cleanup.policy",
                    "delete",
                    "min.cleanable.dirty.ratio",
                    random.nextBoolean() ? "0" : "0.3",
                    "segment.ms",
                    "60000");
            this.scheduler = new ActorScheduler(random, () -> {
                observe();
                readBackups();
            });
        }

        int run() throws InterruptedException {
            int oneIn = List.of(0, 100, 50, 25).get(random.nextInt(4));
            List<Runnable> actors = new ArrayList<>(List.of(this::write));
            for (int i = 0; i < 3; i++) {
                actors.add(repeat(oneIn, this::maintain));
            }
            actors.add(repeat(0, this::read));
            actors.add(repeat(0, this::read));
            actors.add(repeat(0, this::lookUp));
            actors.add(repeat(0, _ -> backUp()));
            scheduler.run(actors);
            observe();
            log.assertNoRecordLost("after the faults");
            assertThat(log.audit().findings())
                    .allMatch(finding -> finding.rule() == AuditRule.ORPHANS_ARE_DELETED
                            || finding.detail().endsWith(".keys is damaged"));
            erasedUnderFaults = (int) gone.stream()
                    .filter(record -> log.isRequested(record)
                            && record.offset() >= log.offsets().low())
                    .count();
            log.open().forEach(producer -> log.end(producer, true));
            for (int run = 0; run < 14; run++) {
                backUp();
                log.passes(Duration.ofHours(13));
                assertThat(log.runDue(StoreInterceptor.NONE).failed()).isEmpty();
                readBackups();
            }
            int joinsUnderFaults = joins;
            log.run(Set.of(MaintenanceStepName.INDEX_KEYS));
            observe();
            log.assertConsistent("at rest");
            log.assertRangesEqualAScan("at rest");
            log.sweepAllOrphans();
            assertThat(log.audit().orphanObjects()).isZero();
            assertThat(SwapItem.read(log.items(), log.partition).swap()).isEmpty();
            assertThat(segments)
                    .noneMatch(segment -> segment.isReservation()
                            || segment.hasRecordsBelow(log.offsets().low())
                            || isCovered(segment));
            if (erases) {
                checkErasures();
            }
            return joinsUnderFaults;
        }

        private void checkErasures() {
            assertThat(existing()).noneMatch(log::isRequested);
            assertThat(ErasureRequests.read(log.items(), log.partition).requests())
                    .isEmpty();
            log.setPolicy("compact");
            for (int run = 0; run < 3; run++) {
                log.passes(Duration.ofHours(25));
                assertThat(log.runDue(StoreInterceptor.NONE).failed()).isEmpty();
                log.assertConsistent("compacted after the erasures");
            }
        }

        private void backUp() {
            if (isOver || random.nextInt(3) == 0) {
                backups.put(log.copyOfTable(), log.visibleRecords());
            }
        }

        private void readBackups() {
            List<String> before = objects;
            objects = SizeRoutingObjectStore.bucketOf(log.objects()).list("", "", ObjectStore.MAX_LISTED).stream()
                    .map(StoredObject::key)
                    .toList();
            backups.keySet()
                    .removeIf(copy -> !copy.now().plus(Duration.ofHours(24)).isAfter(log.now()));
            if (!objects.equals(before) && !objects.containsAll(before)) {
                backups.forEach(
                        (copy, records) -> assertThat(log.readFrom(copy)).isEqualTo(records));
            }
        }

        private boolean isCovered(LogSegment segment) {
            return segments.stream().anyMatch(other -> other.covers(segment));
        }

        private Runnable repeat(int faultsOneIn, Consumer<SimulatedProcess> action) {
            SimulatedProcess process = new SimulatedProcess(
                    log,
                    scheduler,
                    random,
                    new SimulatedProcess.FaultRates(faultsOneIn, faultsOneIn == 0 ? 15 : 60, Duration.ofMinutes(1)));
            return () -> {
                while (!isOver) {
                    action.accept(process);
                    scheduler.awaitTurn(random.nextInt(120));
                }
            };
        }

        private void write() {
            int firstCompacted = compacts ? random.nextInt(erases ? ROUNDS : ROUNDS / 2) : -1;
            for (int round = 0; round < ROUNDS; round++) {
                changeIndex(round);
                forms.chooseNext(log.process(), log.topic.name());
                if (round == firstCompacted) {
                    log.setPolicy("compact,delete");
                }
                for (ProducerEpoch producer : log.open()) {
                    log.end(producer, random.nextBoolean());
                }
                log.append(record(round), record(round), record(round));
                if (random.nextInt(3) == 0) {
                    log.appendIn(new ProducerEpoch(round, (short) 0), record(round), record(round));
                }
                while (erases && random.nextInt(3) == 0) {
                    log.erase("k" + random.nextInt(14));
                }
                pause(random.nextInt(60));
                if (random.nextInt(7) == 0) {
                    log.deleteBefore(Math.min(
                            log.head(log.partition).lastStableOffset(),
                            log.offsets().low() + random.nextInt(8)));
                }
                pause(random.nextInt(300));
                if (random.nextInt(3) > 0) {
                    // The others alone would finish too few merges for many joins.
                    log.merge();
                    observe();
                } else {
                    log.passes(Duration.ofHours(random.nextBoolean() ? 3 : 26));
                }
            }
            isOver = true;
        }

        private void pause(int steps) {
            long end = scheduler.step() + steps;
            while (scheduler.step() < end) {
                scheduler.awaitTurn((int) (end - scheduler.step()));
            }
        }

        private void changeIndex(int round) {
            if (round % 9 == 0) {
                log.configure(TopicConfig.KEY_INDEX, "" + (random.nextInt(4) > 0));
            }
            switch (random.nextInt(12)) {
                case 0 -> log.objects().delete(log.keyFiles());
                case 1 -> log.keyFiles().forEach(file -> log.damageObject(file, random.nextInt()));
                case 2 -> log.configure("retention.bytes", round > ROUNDS * 2 / 3 ? "1500" : "-1");
                default -> {}
            }
        }

        private String record(int round) {
            return "k" + random.nextInt(14) + (random.nextInt(5) == 0 ? "" : "=v" + round) + "@"
                    + (random.nextInt(8) == 0 ? random.nextInt(TIMES) : 2 * round);
        }

        private void maintain(SimulatedProcess process) {
            MaintenanceRequest request = switch (random.nextInt(erases ? 12 : 9)) {
                case 9, 10 ->
                    new MaintenanceRequest(
                            Duration.ofMinutes(10), Set.of(MaintenanceStepName.ERASE), Set.of(log.topic.name()));
                case 0 -> new MaintenanceRequest(Duration.ofMinutes(10), Set.of(MaintenanceStepName.SWEEP), Set.of());
                case 5, 6 ->
                    new MaintenanceRequest(
                            Duration.ofMinutes(10),
                            Set.of(MaintenanceStepName.COMPACT, MaintenanceStepName.INDEX_KEYS),
                            Set.of(log.topic.name()));
                case 1, 2, 3, 4 ->
                    new MaintenanceRequest(
                            Duration.ofMinutes(10), Set.of(MaintenanceStepName.JOIN), Set.of(log.topic.name()));
                default -> new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(log.topic.name()));
            };
            try {
                Instant begin = log.now();
                Optional<MaintenanceReport> report = process.ask(tidemark -> tidemark.maintain(request));
                if (!process.wasFaulty() && log.now().equals(begin)) {
                    assertThat(report.orElseThrow().failed()).isEmpty();
                }
            } catch (StoreUnavailableException e) {
                assertThat(e).hasMessageFindingMatch("blocked|at call");
            }
        }

        private void read(SimulatedProcess process) {
            boolean isBackward = random.nextBoolean();
            Set<StoredRecord> goneBefore = Set.copyOf(gone);
            Bytes someKey = Bytes.utf8("k" + random.nextInt(14));
            Optional<Bytes> key = random.nextBoolean() ? Optional.of(someKey) : Optional.empty();
            List<StoredRecord> before = log.visibleRecords().stream()
                    .filter(record -> key.isEmpty() || record.key().equals(key))
                    .toList();
            List<RangePage> pages = process.ask(reader -> log.readPages(
                            reader,
                            isBackward ? RangeQuery.Order.NEWEST : RangeQuery.Order.TIME,
                            key.isPresent() ? 1 + random.nextInt(6) : 10 + random.nextInt(100),
                            key))
                    .orElseThrow();
            assertThat(CompactedTopicEnvironment.recordsOf(pages))
                    .doesNotHaveDuplicates()
                    .isSortedAccordingTo(
                            Comparator.comparingLong(record -> isBackward ? -record.offset() : record.offset()))
                    .noneMatch(record -> log.wasAborted(record) || goneBefore.contains(record))
                    .containsAll(log.visibleRecords().stream()
                            .filter(before::contains)
                            .toList());
        }

        private void lookUp(SimulatedProcess process) {
            long timeMs = random.nextInt(TIMES);
            long high = log.offsets().high();
            List<StoredRecord> before = existing();
            long found = process.ask(reader -> log.offsetAt(reader, timeMs))
                    .orElseThrow()
                    .orElse(high);
            assertThat(existing()).noneMatch(record -> record.offset() < found && record.timestampMs() >= timeMs);
            if (found < high) {
                assertThat(before).anyMatch(record -> record.offset() == found && record.timestampMs() >= timeMs);
            }
        }

        private List<StoredRecord> existing() {
            return log.fetchAll(log.offsets().low(), 1 << 20);
        }

        /** Scans the log after each change of a segment. */
        private void observe() {
            List<LogSegment> before = segments;
            segments = log.segments();
            if (segments.equals(before)) {
                return;
            }
            joins += before.size() == segments.size() && segments.stream().anyMatch(this::isCovered) ? 1 : 0;
            hasMixedForms |= segments.stream()
                            .filter(segment -> segment.sizeBytes() > 0)
                            .map(LogSegment::compression)
                            .distinct()
                            .count()
                    > 1;
            Set<StoredRecord> existing = Set.copyOf(existing());
            assertThat(existing).noneMatch(gone::contains);
            assertThat(compacts ? log.requiredRecords() : log.sentRecords())
                    .allMatch(record -> existing.contains(record) || log.isRequested(record));
            seen.addAll(existing);
            seen.stream().filter(record -> !existing.contains(record)).forEach(gone::add);
        }
    }
}
