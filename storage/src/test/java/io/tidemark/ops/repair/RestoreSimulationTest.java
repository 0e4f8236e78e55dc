package io.tidemark.ops.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.layout.TableIdItem;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Lets a log live at random, and then restores and repairs its earlier tables, with the default settings. */
@Exhaustive
@ResourceLock(SilencedLogger.LOCK)
final class RestoreSimulationTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Duration BACKUP_AGE = Duration.ofDays(35);

    /** The table of one second, with the records that it had then. */
    private record Backup(RestorableLog table, Instant time, List<StoredRecord> records) {}

    @Test
    void repairedTableOfUpTo35DaysHasEachRecordThatTheOldTableStillHas() throws InterruptedException {
        SeededTestRunner.forEach(2, 12, seed -> {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            RestorableLog live = new RestorableLog(seed, "delete");
            live.adopt();
            // The second round restores tables of the log that the first round has restored.
            for (int round = 0; round < 2; round++) {
                List<Backup> backups = liveAtRandom(live, random, 90, round);
                assertThat(backups).isNotEmpty();
                Collections.shuffle(backups, random);
                RestorableLog restored = live;
                for (Backup backup : backups.subList(0, Math.min(6, backups.size()))) {
                    restored = backup.table().restoreAs("restored-" + round);
                    assertRepaired(restored, Optional.of(live), backup.records(), restored.repair(Optional.of(live)));
                }
                restored.assertCanBeCopied();
                restored.cutOverFrom(Optional.of(live));
                restored.assertSound();
                live = restored;
            }
            live.live(3);
            live.assertSound();
        });
    }

    @Test
    void repairOfDamageLosesOnlyTheDamagedRunsAndBlocks() throws InterruptedException {
        SeededTestRunner.forEach(4, 40, seed -> {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            RestorableLog log = new RestorableLog(seed, "delete");
            log.adopt();
            liveAtRandom(log, random, 70, 0);
            List<StoredRecord> before = log.records();
            List<BatchByteRange> damaged = damageAtRandom(log, random);

            List<RepairPlan> plans = log.repair(Optional.empty());

            assertRepaired(log, Optional.empty(), before, plans);
            assertThat(log.offsets())
                    .isEqualTo(RestorableLog.offsetsOf(before).stream()
                            .filter(offset -> damaged.stream()
                                    .noneMatch(range -> range.baseOffset() <= offset && offset <= range.lastOffset()))
                            .toList());
            log.assertCanBeCopied();
            liveAtRandom(log, random, 15, 1);
            log.assertSound();
        });
    }

    @Test
    void repairThatIsKilledAtAnyWriteAndRepeatedGivesTheSameLog() throws InterruptedException {
        SeededTestRunner.forEach(2, 8, seed -> {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            RestorableLog live = new RestorableLog(seed, "delete");
            live.adopt();
            liveAtRandom(live, random, 40, 0);
            live.append(RestorableLog.LARGE, "last");
            Backup backup = backUp(live);
            live.deleteBefore(Math.min(live.low() + 3, live.head().offsets().high()));
            live.live(4);
            damageAtRandom(live, random);
            Optional<RestorableLog> old = Optional.of(live);
            RestorableLog whole = backup.table().restoreAs("restored");
            List<RepairPlan> plans = whole.repair(old);
            assertThat(plans).hasSize(1);
            whole.assertSound();

            for (FaultInjector.Stop stop : FaultInjector.Stop.values()) {
                for (int write = 1; ; write++) {
                    RestorableLog killed = backup.table().restoreAs("restored");
                    if (!repairUntilWrite(killed, old, plans.get(0), write, stop)) {
                        break;
                    }
                    killed.repair(old);

                    assertThat(killed.offsets())
                            .as("killed %s write %d", stop, write)
                            .isEqualTo(whole.offsets());
                    assertThat(killed.low()).isEqualTo(whole.low());
                    killed.assertSound();
                }
            }
        });
    }

    @Test
    void cutoverThatIsKilledAtAnyWriteUsesNoOffsetTwice() throws InterruptedException {
        SeededTestRunner.forEach(2, 8, seed -> {
            for (FaultInjector.Stop stop : FaultInjector.Stop.values()) {
                int write = 1;
                while (cutoverBesideStaleClients(seed, write, stop)) {
                    write++;
                }
                assertThat(write).isGreaterThan(20);
            }
        });
    }

    /**
     * Kills a cutover. At random, the operator then first gives up and lets the old table go on. After the cutover, the
     * operator goes back, and that is killed too. Returns whether a cutover came to this write.
     */
    private static boolean cutoverBesideStaleClients(long seed, int write, FaultInjector.Stop stop) {
        Random history = new Random(seed * 0x9E3779B97F4A7C15L);
        RestorableLog live = new RestorableLog(seed, "delete");
        live.adopt();
        liveAtRandom(live, history, 6, 0);
        live.append(RestorableLog.LARGE, "last");
        live.process().initProducer(InitProducerIdParameters.begin(Optional.of("t"), Duration.ofMinutes(1)));
        RestorableLog restored = live.restoreAs("restored");
        Random random = new Random(history.nextLong() + write);
        StaleClients clients = new StaleClients(live, random);
        live.append(10, "dropped");

        boolean wasKilled =
                isKilledAtWrite(write, stop, kill -> restored.cutOverFrom(Optional.of(live), clients.beside(kill)));
        if (!restored.cutover(StoreInterceptor.NONE).ownership().isOwner() && random.nextBoolean()) {
            Optional<String> id = TableIdItem.read(live.env.items());
            live.cutOverFrom(Optional.empty());
            assertThat(TableIdItem.read(live.env.items())).isEqualTo(id);
            live.append(10, "dropped");
            live.assertSound();
        }
        restored.cutOverFrom(Optional.of(live), clients.beside(new FaultInjector()));
        clients.assertGoOnIn(restored);

        StaleClients later = new StaleClients(restored, random);
        wasKilled |= isKilledAtWrite(write, stop, kill -> live.cutOverFrom(Optional.of(restored), later.beside(kill)));
        live.cutOverFrom(Optional.of(restored));
        later.assertGoOnIn(live);
        return wasKilled;
    }

    /** A writer and a reader of the old table that nobody has stopped. */
    private static final class StaleClients {
        private final RestorableLog old;
        private final Random random;
        private final TestProcess process;
        private final Set<Long> positions = new HashSet<>();

        StaleClients(RestorableLog old, Random random) {
            this.old = old;
            this.random = random;
            this.process = old.process();
            positions.add(old.head().offsets().high());
        }

        StoreInterceptor beside(FaultInjector kill) {
            return new StoreInterceptor() {
                @Override
                public <T> T intercept(StoreCall call, Supplier<T> action) {
                    if (random.nextInt(call.isWrite() ? 2 : 10) == 0) {
                        old.tryAppend(process).ifPresent(offset -> positions.add(offset + 1));
                        if (TestEnvironment.fetch(
                                        process,
                                        RestorableLog.ORDERS,
                                        Collections.max(positions),
                                        1 << 20,
                                        IsolationLevel.READ_UNCOMMITTED)
                                instanceof FetchedBatches fetched) {
                            positions.add(fetched.nextOffset());
                        }
                    }
                    return kill.intercept(call, action);
                }
            };
        }

        void assertGoOnIn(RestorableLog next) {
            assertThat(old.tryAppend(process)).isEmpty();
            long first = next.tryAppend(next.process()).orElseThrow();
            assertThat(first).isGreaterThanOrEqualTo(Collections.max(positions));
            long kept = next.offsets().get(next.offsets().size() - 2) + 1;
            for (long position : positions.stream().filter(seen -> seen > kept).toList()) {
                assertThat(next.env
                                .fetch(RestorableLog.ORDERS, position, 1 << 20)
                                .batches())
                        .extracting(StoredBatch::baseOffset)
                        .containsExactly(first);
            }
            next.merge();
            assertThat(next.offsets()).endsWith(first);
            next.assertSound();
        }
    }

    private static boolean repairUntilWrite(
            RestorableLog log, Optional<RestorableLog> old, RepairPlan plan, int write, FaultInjector.Stop stop) {
        return isKilledAtWrite(write, stop, kill -> log.repairer(old, kill).repair(plan));
    }

    /** Returns whether the work came to this write, and was killed there. */
    static boolean isKilledAtWrite(int write, FaultInjector.Stop stop, Consumer<FaultInjector> work) {
        AtomicInteger writes = new AtomicInteger();
        Consumer<StoreCall> killer = call -> {
            if (call.isWrite() && writes.incrementAndGet() >= write) {
                throw new IllegalStateException("killed");
            }
        };
        FaultInjector kill = stop == FaultInjector.Stop.AFTER
                ? new FaultInjector().afterEach(killer)
                : new FaultInjector().beforeEach((call, _) -> killer.accept(call));
        try {
            work.accept(kill);
            return false;
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageEndingWith("killed");
            return true;
        }
    }

    @Test
    void repairBesideWritersAndMaintenanceLosesNothingElse() throws InterruptedException {
        SeededTestRunner.forEach(4, 40, seed -> {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            RestorableLog log = new RestorableLog(seed, "delete");
            log.adopt();
            for (int step = 0; step < 60; step++) {
                write(log, random, 0);
                if (step % 12 == 11) {
                    log.merge();
                }
            }
            List<Long> expected = new ArrayList<>(log.offsets());
            damageAtRandom(log, random)
                    .forEach(range ->
                            expected.removeIf(offset -> range.baseOffset() <= offset && offset <= range.lastOffset()));
            // The pages are due, and the segments can be joined.
            log.passes(Duration.ofHours(23));
            log.maintain(StoreInterceptor.NONE);
            log.passes(Duration.ofHours(2));
            AtomicInteger disturbances = new AtomicInteger(4);
            FaultInjector beside = new FaultInjector().beforeEach((call, _) -> {
                if (random.nextInt(5) == 0) {
                    expected.add(log.head().offsets().high());
                    log.append(RestorableLog.LARGE, "k1");
                } else if (random.nextInt(call.isWrite() ? 4 : 40) == 0 && disturbances.decrementAndGet() >= 0) {
                    log.run(StoreInterceptor.NONE);
                }
            });

            LogRepair repair = log.repairer(Optional.empty(), beside);
            repair.survey(_ -> {}).plans().forEach(repair::repair);

            assertThat(log.offsets()).isEqualTo(expected);
            log.live(2);
            log.assertSound();
        });
    }

    private static void assertRepaired(
            RestorableLog log, Optional<RestorableLog> old, List<StoredRecord> before, List<RepairPlan> plans) {
        log.assertSound();
        List<Long> after = log.offsets();
        List<Long> had = RestorableLog.offsetsOf(before);
        List<Long> lost = had.stream().filter(offset -> !after.contains(offset)).toList();
        assertThat(had).containsAll(after);
        old.map(RestorableLog::offsets).ifPresent(kept -> assertThat(lost).noneMatch(kept::contains));
        List<RepairPlan.Loss> listed =
                plans.stream().flatMap(plan -> plan.losses().stream()).toList();
        assertThat(before.stream().filter(record -> lost.contains(record.offset())))
                .allMatch(record -> listed.stream()
                        .anyMatch(loss -> loss.firstOffset() <= record.offset()
                                && record.offset() <= loss.lastOffset()
                                && loss.minTimestampMs() <= record.timestampMs()
                                && record.timestampMs() <= loss.maxTimestampMs()));
        assertThat(plans.stream().mapToLong(RepairPlan::lostRecords).sum()).isGreaterThanOrEqualTo(lost.size());
        if (!had.isEmpty()) {
            assertThat(log.low()).isLessThanOrEqualTo(had.get(0));
        }
        assertThat(log.plans(old)).isEmpty();
    }

    private static List<BatchByteRange> damageAtRandom(RestorableLog log, Random random) {
        long high = log.head().offsets().high();
        List<BatchByteRange> ranges = random.longs(1 + random.nextInt(6), log.low(), high + 1)
                .boxed()
                .flatMap(offset -> log.rangeAt(offset).stream())
                .filter(range -> range.inObject().isPresent())
                .distinct()
                .toList();
        ranges.forEach(range -> log.damage(range.lastOffset()));
        return ranges;
    }

    /** Returns the backups that DynamoDB would still have. Some are from the middle of a run of maintenance. */
    private static List<Backup> liveAtRandom(RestorableLog log, Random random, int steps, int round) {
        List<Backup> backups = new ArrayList<>();
        int maxHours = 8 + random.nextInt(24);
        for (int step = 0; step < steps; step++) {
            switch (random.nextInt(20)) {
                case 0 -> log.deleteBefore(Math.min(log.head().offsets().high(), log.low() + random.nextInt(12)));
                case 1 -> log.setPolicy(random.nextBoolean() ? "delete" : "compact,delete");
                case 2 ->
                    SegmentForms.configure(
                            log.process(),
                            RestorableLog.ORDERS.topic(),
                            random.nextBoolean() ? SegmentCompression.NONE : SegmentCompression.ZSTD);
                default -> IntStream.range(0, 1 + random.nextInt(3)).forEach(_ -> write(log, random, round));
            }
            log.passes(Duration.ofMinutes(random.nextInt(60 * maxHours)));
            FaultInjector calls = new FaultInjector().afterEach(call -> {
                if (call.isWrite() && random.nextInt(30) == 0) {
                    backups.add(backUp(log));
                }
            });
            assertThat(log.maintain(calls).failed()).isEmpty();
        }
        backups.add(backUp(log));
        Instant oldest = log.environment().clock().instant().minus(BACKUP_AGE);
        backups.removeIf(backup -> backup.time().isBefore(oldest));
        return backups;
    }

    private static Backup backUp(RestorableLog log) {
        return new Backup(log.restoreAs("backup"), log.environment().clock().instant(), log.records());
    }

    /** Some values are so large that a segment has several blocks. */
    private static void write(RestorableLog log, Random random, int round) {
        int size = List.of(-1, 10, 10, RestorableLog.LARGE, RestorableLog.LARGE, 140_000)
                .get(random.nextInt(6));
        String key = "k" + random.nextInt(12);
        long producer = 10L * round + random.nextInt(3);
        Optional<ProducerEpoch> open = log.openTransactions().stream()
                .filter(transaction -> transaction.producerId() % 10 == producer % 10)
                .findFirst();
        switch (random.nextInt(5)) {
            case 0 -> log.append(size, key);
            case 1 -> log.append(size / 2, key, "k" + random.nextInt(12), "once" + random.nextInt());
            case 2 -> open.ifPresent(transaction -> log.end(transaction, random.nextBoolean()));
            default ->
                log.appendIn(
                        open.orElse(new ProducerEpoch(
                                producer, (short) log.head().offsets().high())),
                        size,
                        key);
        }
    }
}
