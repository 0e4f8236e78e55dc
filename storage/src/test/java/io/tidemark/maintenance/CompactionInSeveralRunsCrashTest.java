package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoreUnavailableException;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests crashes and concurrent changes during a compaction that takes several maintenance runs. No record may be lost,
 * and the compaction must eventually complete.
 */
@Exhaustive
final class CompactionInSeveralRunsCrashTest {
    /**
     * A time limit that is too short to compact the whole test log. The unit is store calls, because each store call
     * advances the test clock by 1 ms.
     */
    private static final int SHORT_LIMIT = 19;

    /** Whether the maintenance run under test has enough time to complete the compaction. */
    enum RunLength {
        STOPS_EARLY(SHORT_LIMIT),
        COMPLETES(LimitedCompactionRunner.ENDLESS);

        private final int calls;

        RunLength(int calls) {
            this.calls = calls;
        }
    }

    /** The ways in which a second process compacts the same partition concurrently. */
    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum OtherCompaction {
        WITH_LITTLE_TIME(compacted -> new LimitedCompactionRunner(compacted).run(SHORT_LIMIT)),
        WITH_SMALL_MAP(compacted -> new LimitedCompactionRunner(compacted, 100).run(LimitedCompactionRunner.ENDLESS)),
        WITH_SMALL_MAP_AND_LITTLE_TIME(compacted -> new LimitedCompactionRunner(compacted, 100).run(1)),
        WITH_MORE_NEW_RECORDS(compacted -> {
            for (int i = 0; i < 16; i++) {
                compacted.append("k" + i % 8 + "@" + i);
            }
            compacted.run(EnumSet.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE));
            new LimitedCompactionRunner(compacted).run(SHORT_LIMIT);
        });

        private final Consumer<CompactedTopicEnvironment> action;

        OtherCompaction(Consumer<CompactedTopicEnvironment> action) {
            this.action = action;
        }
    }

    static Stream<Arguments> crashPoints() {
        return Stream.of(RunLength.values())
                .flatMap(run -> Stream.of(Stop.values()).map(stop -> Arguments.of(run, stop)));
    }

    @ParameterizedTest
    @MethodSource("crashPoints")
    void unfinishedCompactionIsCompletedAfterACrash(RunLength run, Stop stop) {
        int calls = callsOf(run);
        for (int at = 1; at <= calls; at += SeededTestRunner.CALL_STEP) {
            String where = run + ", " + stop + " call " + at + " of " + calls;
            CompactedTopicEnvironment compacted = startCompaction(at);
            FaultInjector stopping = new FaultInjector().stopAt(at, stop);
            try {
                new LimitedCompactionRunner(compacted).run(stopping, run.calls, _ -> {});
            } catch (StoreUnavailableException stopped) {
                assertThat(stopping.count()).as(where).isGreaterThanOrEqualTo(at);
            }
            assertSoundAndCompleted(compacted, at, where);
        }
    }

    @ParameterizedTest
    @EnumSource(CompactionCrashTest.ChangeDuringCompaction.class)
    @SuppressWarnings("EnumOrdinal") // the ordinal only decides which calls are tested
    void compactionLosesNoRecordsWhileAnotherProcessChangesTheLog(CompactionCrashTest.ChangeDuringCompaction other) {
        eachThirdCall(other.ordinal(), other.toString(), other.action);
    }

    @ParameterizedTest
    @EnumSource(OtherCompaction.class)
    @SuppressWarnings("EnumOrdinal") // the ordinal only decides which calls are tested
    void twoCompactionsAtTheSameTimeLoseNoRecords(OtherCompaction other) {
        eachThirdCall(other.ordinal(), other.toString(), other.action);
    }

    private static void eachThirdCall(int from, String what, Consumer<CompactedTopicEnvironment> other) {
        for (RunLength run : RunLength.values()) {
            int calls = callsOf(run);
            for (int at = 1 + from % 3; at <= calls; at += 3) {
                String where = run + ", " + what + " before call " + at + " of " + calls;
                CompactedTopicEnvironment compacted = startCompaction(at);
                int atCall = at;
                new LimitedCompactionRunner(compacted).run(new FaultInjector(), run.calls, call -> {
                    if (call == atCall) {
                        other.accept(compacted);
                    }
                });
                assertSoundAndCompleted(compacted, at, where);
            }
        }
    }

    private static void assertSoundAndCompleted(CompactedTopicEnvironment compacted, int at, String where) {
        compacted.assertNoRecordLost(where);
        if (at % 4 == 0) {
            compacted.assertAudited(where);
        }
        compacted.passes(CompactedTopicEnvironment.DAY.plusHours(1));
        for (int run = 0; run < 2; run++) {
            compacted.run(EnumSet.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE));
            new LimitedCompactionRunner(compacted).runUntilIdle(SHORT_LIMIT);
            compacted.passes(CompactedTopicEnvironment.DAY.plusHours(1));
        }
        CompactionOfTransactionsTest.check(compacted, where + ", in the end");
        assertThat(Math.max(compacted.offsets().low(), compacted.offsets().cleaned()))
                .as(where)
                .isEqualTo(compacted.offsets().high());
        Set<Long> there = Set.copyOf(compacted.existingOffsets());
        assertThat(compacted.fetchAll(compacted.offsets().low(), 1 << 20))
                .as(where)
                .filteredOn(record -> there.contains(record.offset()))
                .extracting(StoredRecord::key)
                .doesNotHaveDuplicates();
    }

    private static int callsOf(RunLength run) {
        CompactedTopicEnvironment compacted = startCompaction(1);
        FaultInjector watched = new FaultInjector();
        MaintenanceStepResult outcome = new LimitedCompactionRunner(compacted).run(watched, run.calls, _ -> {});
        assertThat(outcome)
                .isInstanceOf(
                        run == RunLength.COMPLETES
                                ? MaintenanceStepResult.Done.class
                                : MaintenanceStepResult.Unfinished.class);
        return watched.count();
    }

    /** Returns a log whose compaction has started but not finished. */
    private static CompactedTopicEnvironment startCompaction(long seed) {
        CompactedTopicEnvironment compacted = RandomCompactedLog.filled(seed, 4, 2);
        assertThat(new LimitedCompactionRunner(compacted).run(SHORT_LIMIT))
                .isInstanceOf(MaintenanceStepResult.Unfinished.class);
        return compacted;
    }
}
