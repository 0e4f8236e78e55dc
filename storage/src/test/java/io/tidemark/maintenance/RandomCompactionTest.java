package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs random appends, deletions and maintenance runs on a compacted partition. Maintenance runs can overlap, fail or
 * crash. No record may be lost, and no deleted record may reappear. In the end, all maintenance work must be complete.
 *
 * <p>{@link SeededTestRunner} explains how to repeat a failed sequence, and how to run more of them.
 */
@ResourceLock(SilencedLogger.LOCK)
@Exhaustive
final class RandomCompactionTest {
    private static final int STEPS = 60;
    private static final int CHECK_EVERY = 6;
    private static final int MAX_CALL = 120;
    private static final Duration BUDGET = Duration.ofMinutes(10);
    private static final Set<MaintenanceStepName> ON_PARTITIONS = EnumSet.complementOf(
            EnumSet.of(MaintenanceStepName.SWEEP, MaintenanceStepName.PURGE, MaintenanceStepName.END_TRANSACTIONS));

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    @Test
    void compactionLosesNoRecordsUnderRandomOperations() throws InterruptedException {
        SeededTestRunner.forEach(2, 8, seed -> new RandomCompactionCase(seed).run());
    }

    /** One random test case. Call {@link #run()} only once. Not thread-safe. */
    private static final class RandomCompactionCase {
        private final Random random;
        private final CompactedTopicEnvironment compacted;
        private final RandomCompactedLog log;
        private int number;

        RandomCompactionCase(long seed) {
            this.random = new Random(seed);
            this.compacted = new CompactedTopicEnvironment(
                    seed,
                    "min.cleanable.dirty.ratio",
                    "0",
                    "delete.retention.ms",
                    random.nextInt(3) == 0 ? "0" : "3600000",
                    "min.compaction.lag.ms",
                    random.nextInt(3) == 0 ? "172800000" : "0");
            this.log = new RandomCompactedLog(random, compacted);
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                IntStream.range(0, random.nextInt(12)).forEach(_ -> log.append(number++));
                maintain(2);
                if (step % CHECK_EVERY == 0) {
                    CompactionOfTransactionsTest.check(compacted, "step " + step);
                }
            }
            log.endAll();
            CompactionOfTransactionsTest.check(compacted, "before the end");
            completeWithScheduledRuns();
            CompactionOfTransactionsTest.check(compacted, "in the end");
        }

        /**
         * Runs maintenance once, with random failures, crashes and concurrent operations.
         *
         * @param depth maximum number of concurrent maintenance runs
         */
        private void maintain(int depth) {
            compacted.chooseSegmentForm(compacted.topic.name());
            FaultInjector stores = new FaultInjector();
            if (random.nextInt(4) == 0) {
                Stop stop = random.nextBoolean() ? Stop.BEFORE : Stop.AFTER;
                int at = 1 + random.nextInt(MAX_CALL);
                stores = random.nextBoolean() ? stores.failAt(at, stop) : stores.stopAt(at, stop);
            }
            int meets = depth > 1 && random.nextBoolean() ? 1 + random.nextInt(MAX_CALL) : -1;
            Duration each = Duration.ofSeconds(List.of(0, 0, 4, 15, 70).get(random.nextInt(5)));
            stores.beforeEach((_, number) -> {
                compacted.passes(each);
                if (number == meets) {
                    other(depth - 1);
                }
            });
            try {
                run(stores);
            } catch (StoreUnavailableException stopped) {
                // expected: the maintenance run has crashed, and a later run continues its work
            }
        }

        private void run(FaultInjector stores) {
            switch (random.nextInt(8)) {
                case 0, 1 ->
                    new LimitedCompactionRunner(compacted, random.nextBoolean() ? 100 : 1 << 20)
                            .run(stores, random.nextInt(30), _ -> {});
                case 2, 3 -> run(stores, MaintenanceRequest.due(BUDGET));
                case 4 -> {
                    compacted.passes(Duration.ofHours(25));
                    run(stores, named(EnumSet.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE)));
                }
                case 5 ->
                    run(stores, named(Set.of(List.copyOf(ON_PARTITIONS).get(random.nextInt(ON_PARTITIONS.size())))));
                case 6 -> run(stores, named(ON_PARTITIONS));
                default -> {
                    compacted.passes(Duration.ofHours(random.nextInt(30)));
                    run(stores, MaintenanceRequest.due(BUDGET));
                }
            }
        }

        private MaintenanceRequest named(Set<MaintenanceStepName> steps) {
            return new MaintenanceRequest(BUDGET, steps, Set.of(compacted.topic.name()));
        }

        private void run(FaultInjector stores, MaintenanceRequest request) {
            var _ = compacted.maintain(stores, request);
        }

        private void other(int depth) {
            switch (random.nextInt(5)) {
                case 0 -> IntStream.range(0, random.nextInt(20)).forEach(_ -> log.append(number++));
                case 1 -> {
                    long low = compacted.offsets().low();
                    long high = compacted.offsets().high();
                    compacted.deleteBefore(random.nextInt(9) == 0 ? high : low + (high - low) / 5);
                }
                default -> maintain(depth);
            }
        }

        /**
         * Runs scheduled maintenance for several simulated days, and checks that no work is left.
         *
         * <p>As a safety net, the sweep schedules partitions that need maintenance but are missing from the queue. That
         * would hide scheduling bugs, so this method deletes the queue entries that the sweep adds.
         */
        private void completeWithScheduledRuns() {
            for (int day = 0; day < 6; day++) {
                Set<ItemKey> queued = queue();
                compacted.swept();
                queue().stream()
                        .filter(key -> !queued.contains(key))
                        .forEach(key -> compacted.items().delete(key, List.of()));
                for (int run = 0; run < 5; run++) {
                    MaintenanceReport report = compacted.runDue(StoreInterceptor.NONE);
                    assertThat(report.failed()).isEmpty();
                    assertThat(report.skipped()).isEmpty();
                    compacted.passes(Duration.ofMinutes(280));
                }
            }
            PartitionHead head = compacted.head(compacted.partition);
            PartitionHead.Offsets offsets = head.offsets();
            assertThat(head.tail()).isEmpty();
            assertThat(Math.max(offsets.low(), offsets.merged())).isEqualTo(offsets.high());
            assertThat(Math.max(offsets.low(), offsets.cleaned())).isEqualTo(offsets.high());
            assertThat(compacted.segments()).allMatch(segment -> segment.lastOffset() >= offsets.low());
            assertThat(compacted.itemsOf(compacted.partition))
                    .noneMatch(entry -> entry.key().sortKey().startsWith("B#"));
            assertThat(queue()).as("remaining due entries").isEmpty();
        }

        private Set<ItemKey> queue() {
            return IntStream.range(0, PartitionMaintenanceTask.SHARDS)
                    .mapToObj(shard -> PartitionMaintenanceTask.due(shard, Instant.ofEpochMilli(Long.MAX_VALUE), 1_000))
                    .map(range -> compacted.items().query(range))
                    .map(ItemQueryResult::entries)
                    .flatMap(List::stream)
                    .filter(entry ->
                            MaintenanceQueueEntry.decode(entry.key(), entry.item()) instanceof PartitionMaintenanceTask)
                    .map(ItemQueryResult.ItemWithKey::key)
                    .collect(Collectors.toSet());
        }
    }
}
