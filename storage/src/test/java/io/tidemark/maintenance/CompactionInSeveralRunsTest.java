package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.CompactionCursor;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.SeededTestRunner;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests compactions that are too long for one maintenance run, so that later runs must continue them. */
final class CompactionInSeveralRunsTest {
    private static final ProducerEpoch FIRST = new ProducerEpoch(7, (short) 0);
    private static final int SMALL = 100;

    @ParameterizedTest
    @CsvSource({"1, 18", "2, 18", "3, 20", "4, 25", "5, 30", "6, 40", "7, 60"})
    @Exhaustive
    void interruptingCompactionDoesNotChangeItsResult(long seed, int storeCallsPerRun) {
        CompactedTopicEnvironment one = RandomCompactedLog.filled(seed, 14, 2);
        LimitedCompactionRunner whole = new LimitedCompactionRunner(one);
        assertThat(whole.run(LimitedCompactionRunner.ENDLESS)).isInstanceOf(MaintenanceStepResult.Done.class);
        CompactedTopicEnvironment other = RandomCompactedLog.filled(seed, 14, 2);
        LimitedCompactionRunner limited = new LimitedCompactionRunner(other);
        long end = other.offsets().merged();

        int runs = 1;
        for (; limited.run(storeCallsPerRun) instanceof MaintenanceStepResult.Unfinished; runs++) {
            assertThat(other.offsets().cleaned()).isLessThan(end);
            other.assertNoRecordLost("seed " + seed + ", run " + runs);
        }

        assertThat(runs).isGreaterThan(1);
        assertThat(other.offsets()).isEqualTo(one.offsets());
        assertThat(other.offsets().cleaned()).isEqualTo(end);
        assertThat(limited.batches()).isEqualTo(whole.batches());
        assertThat(limited.abortedTransactionKeys()).isEqualTo(whole.abortedTransactionKeys());
        // Later runs store later delete horizons, which compress to other sizes.
        assertThat(other.segments())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("object", "blocks.storedBytes")
                .isEqualTo(one.segments());
        assertThat(limited.cursor()).as("remaining cursor").isEmpty();
        CompactionOfTransactionsTest.check(other, "seed " + seed + ", in the end");
    }

    /** Each maintenance run gets so little time or memory that compaction needs several runs. */
    @ParameterizedTest
    @CsvSource({"1, 1, 1000000", "2, 12, 100", "3, 17, 1000000", "4, 25, 1000"})
    @Exhaustive
    void timeAndMemoryLimitsDoNotChangeTheCompactionResult(long seed, int storeCallsPerRun, int mapSizeBytes) {
        CompactedTopicEnvironment one = RandomCompactedLog.filled(seed, 3, 7);
        LimitedCompactionRunner whole = new LimitedCompactionRunner(one);
        whole.runUntilIdle(LimitedCompactionRunner.ENDLESS);
        CompactedTopicEnvironment other = RandomCompactedLog.filled(seed, 3, 7);
        LimitedCompactionRunner limited = new LimitedCompactionRunner(other, mapSizeBytes);

        int runs = limited.runUntilIdle(storeCallsPerRun);

        assertThat(runs).isGreaterThan(1);
        assertThat(other.offsets()).isEqualTo(one.offsets());
        assertThat(records(other)).isEqualTo(records(one));
        CompactionOfTransactionsTest.check(other, "seed " + seed + ", in the end");
    }

    @Test
    void compactionWithVeryShortTimeLimitStillCompactsOneSegment() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.env(20);
        for (int i = 0; i < 4; i++) {
            compacted.append("k" + i + "=a@100", "j=a@100");
            compacted.merge();
        }
        compacted.compact();
        compacted.append("k1=b@101");
        compacted.merge();
        LimitedCompactionRunner limited = new LimitedCompactionRunner(compacted);
        List<Long> ends = compacted.segments().stream()
                .map(segment -> segment.lastOffset() + 1)
                .toList();

        for (long end : ends.subList(0, 4)) {
            assertThat(limited.run(1)).isInstanceOf(MaintenanceStepResult.Unfinished.class);
            assertThat(limited.cursor().map(CompactionCursor::next)).contains(end);
        }
        assertThat(limited.run(1)).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(compacted.offsets().cleaned()).isEqualTo(ends.get(4));
        assertThat(limited.run(1)).isInstanceOf(MaintenanceStepResult.Idle.class);
    }

    /** Each store call takes nine seconds, so one maintenance run cannot finish the compaction. */
    @Test
    void severalScheduledRunsCompleteOneLongCompaction() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.filled(19, 14, 2);
        long end = compacted.offsets().merged();
        int runs = 0;
        for (; compacted.offsets().cleaned() < end; runs++) {
            assertThat(runs).isLessThan(16);
            FaultInjector slow = new FaultInjector().beforeEach((_, _) -> compacted.passes(Duration.ofSeconds(9)));
            MaintenanceReport report = compacted.runDue(slow);
            assertThat(report.failed()).isEmpty();
            assertThat(report.skipped()).isEmpty();
        }

        assertThat(runs).isGreaterThan(1);
        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates();
        compacted.assertConsistent("by the schedule");
    }

    /**
     * A commit marker must stay as long as a record of its transaction exists. Here the record and the marker are in
     * different segments, and each run compacts one segment. So the later run must remember that the record exists.
     */
    @Test
    void transactionMarkerIsKeptWhileItsRecordsExist() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.env(21);
        compacted.appendIn(FIRST, "k=a@100");
        compacted.merge();
        long commit = compacted.end(FIRST, true);
        compacted.append("j=b@101");
        compacted.merge();
        compacted.compact();
        compacted.append("j=c@102");
        compacted.merge();
        LimitedCompactionRunner limited = new LimitedCompactionRunner(compacted);

        limited.run(1);
        assertThat(limited.cursor().map(CompactionCursor::producers)).contains(Set.of(7L));
        limited.runUntilIdle(1);

        assertThat(limited.batches())
                .filteredOn(left -> left.startsWith(commit + ".."))
                .singleElement()
                .asString()
                .contains("marker")
                .doesNotContain("horizon");
    }

    /**
     * An unfinished compaction saves its position, so that the next run can resume there. Here a slow process saves its
     * position after another process has completed the compaction. The next compaction must ignore that stale position,
     * or it would skip segments.
     */
    @Test
    void outdatedCompactionProgressIsIgnored() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.filled(22, 3, 3);
        LimitedCompactionRunner limited = new LimitedCompactionRunner(compacted);
        limited.run(1);
        CompactionCursor late = limited.cursor().orElseThrow();
        assertThat(new LimitedCompactionRunner(compacted, SMALL).run(LimitedCompactionRunner.ENDLESS))
                .isInstanceOf(MaintenanceStepResult.Done.class);
        compacted
                .items()
                .put(
                        CompactionCursor.key(compacted.partition),
                        skippingAllSegments(late, compacted).encode(),
                        List.of());

        limited.runUntilIdle(LimitedCompactionRunner.ENDLESS);

        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates();
        assertThat(limited.cursor()).as("the next pass deletes the cursor").isEmpty();
        compacted.assertConsistent("overtaken");
    }

    private static CompactionCursor skippingAllSegments(CompactionCursor cursor, CompactedTopicEnvironment compacted) {
        return new CompactionCursor(
                cursor.cleaned(), cursor.scanEnd(), compacted.offsets().merged(), cursor.producers());
    }

    @Test
    void compactionCompletesIfLaterRunHasLessMemory() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.env(23);
        for (int i = 0; i < 13; i++) {
            // Small segments share their download. So only one with an outdated record takes time of its own.
            compacted.append("a" + i + "=0@" + i, "a" + i + "=1@" + i, "b" + i + "=2@" + i);
            compacted.merge();
            if (i == 8) {
                compacted.compact();
            }
        }
        LimitedCompactionRunner small = new LimitedCompactionRunner(compacted, 48);
        long cleaned = compacted.offsets().cleaned();
        do {
            assertThat(new LimitedCompactionRunner(compacted).run(22))
                    .isInstanceOf(MaintenanceStepResult.Unfinished.class);
        } while (small.cursor().orElseThrow().next() <= cleaned + 3);
        long next = small.cursor().orElseThrow().next();

        assertThat(small.run(LimitedCompactionRunner.ENDLESS)).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(compacted.offsets().cleaned()).isGreaterThan(cleaned).isLessThan(next);
        small.runUntilIdle(40);

        assertThat(compacted.offsets().cleaned()).isEqualTo(compacted.offsets().merged());
        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates();
        compacted.assertConsistent("with a smaller map");
    }

    @Test
    void segmentsCreatedDuringCompactionAreLeftForTheNextCompaction() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.filled(24, 4, 2);
        LimitedCompactionRunner limited = new LimitedCompactionRunner(compacted);
        long mapped = compacted.offsets().merged();
        assertThat(limited.run(20)).isInstanceOf(MaintenanceStepResult.Unfinished.class);
        assertThat(limited.cursor().map(CompactionCursor::scanEnd)).contains(mapped);
        for (int i = 0; i < 8; i++) {
            compacted.append("k" + i + "=merged meanwhile@" + i);
        }
        compacted.merge();

        assertThat(limited.run(LimitedCompactionRunner.ENDLESS))
                .isInstanceOfSatisfying(
                        MaintenanceStepResult.Done.class,
                        done -> assertThat(done.more()).isTrue());
        assertThat(compacted.offsets().cleaned()).isEqualTo(mapped);
        limited.runUntilIdle(LimitedCompactionRunner.ENDLESS);
        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates();
        compacted.assertConsistent("merged meanwhile");
    }

    @Test
    void cleanupPolicyChangeBetweenCompactionRunsLosesNoRecords() {
        CompactedTopicEnvironment compacted = RandomCompactedLog.filled(25, 4, 2);
        LimitedCompactionRunner limited = new LimitedCompactionRunner(compacted);
        assertThat(limited.run(20)).isInstanceOf(MaintenanceStepResult.Unfinished.class);
        compacted.setPolicy("delete");
        assertThat(compacted.compact().done()).isEmpty();
        compacted.append("=keyless@1");
        compacted.append("k1=newer@2");
        compacted.merge();
        compacted.setPolicy("compact");
        assertThat(limited.cursor()).isPresent();

        assertThat(compacted.compact().done()).containsEntry(MaintenanceStepName.COMPACT, 2);

        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates().doesNotContain(Optional.empty());
        compacted.assertConsistent("compacted again");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 30, 1_000})
    void deletingRecordsBetweenCompactionRunsLosesNoOtherRecords(int behindTheCursor) {
        CompactedTopicEnvironment compacted = RandomCompactedLog.filled(26, 4, 3);
        LimitedCompactionRunner limited = new LimitedCompactionRunner(compacted);
        assertThat(limited.run(22)).isInstanceOf(MaintenanceStepResult.Unfinished.class);
        long next = limited.cursor().orElseThrow().next();
        compacted.deleteBefore(
                Math.min(next + behindTheCursor, compacted.offsets().high()));
        compacted.run(EnumSet.of(MaintenanceStepName.REMOVE));

        limited.runUntilIdle(3);

        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates();
        CompactionOfTransactionsTest.check(
                compacted, "log start " + compacted.offsets().low());
    }

    @Test
    @Exhaustive
    void randomOperationsBetweenCompactionRunsLoseNoRecords() throws InterruptedException {
        SeededTestRunner.forEach(2, 5, CompactionInSeveralRunsTest::compactWithRandomOperations);
    }

    private static void compactWithRandomOperations(long seed) {
        Random random = new Random(seed);
        CompactedTopicEnvironment compacted = RandomCompactedLog.env(seed);
        RandomCompactedLog log = new RandomCompactedLog(random, compacted);
        for (int i = 0; i < 140; i++) {
            switch (random.nextInt(16)) {
                case 0, 1 -> compacted.merge();
                case 2 ->
                    compacted.deleteBefore(compacted.offsets().low()
                            + random.nextInt(1 + (int) compacted.offsets().high() / 10));
                case 3 ->
                    compacted.run(EnumSet.of(
                            MaintenanceStepName.REMOVE,
                            MaintenanceStepName.REBUILD_INDEX,
                            MaintenanceStepName.RETENTION));
                case 4, 5, 6 -> {
                    new LimitedCompactionRunner(compacted, random.nextBoolean() ? SMALL : 1 << 20)
                            .run(random.nextInt(30));
                    CompactionOfTransactionsTest.check(compacted, "seed " + seed + ", step " + i);
                }
                default -> log.append(i);
            }
        }
        log.endAll();
        compacted.merge();
        new LimitedCompactionRunner(compacted).runUntilIdle(15);

        CompactionOfTransactionsTest.check(compacted, "seed " + seed + ", in the end");
        assertThat(remainingKeys(compacted)).doesNotHaveDuplicates();
    }

    private static List<StoredRecord> records(CompactedTopicEnvironment compacted) {
        return compacted.fetchAll(compacted.offsets().low(), 1 << 20);
    }

    private static List<Optional<Bytes>> remainingKeys(CompactedTopicEnvironment compacted) {
        Set<Long> there = Set.copyOf(compacted.existingOffsets());
        return records(compacted).stream()
                .filter(record -> there.contains(record.offset()))
                .map(StoredRecord::key)
                .toList();
    }
}
