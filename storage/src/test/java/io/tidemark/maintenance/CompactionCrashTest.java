package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoreUnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests a crash or a concurrent change while maintenance merges and compacts a log. The tests inject the crash or
 * change at many different store calls. No record may be lost, and later maintenance runs must complete the work.
 */
final class CompactionCrashTest {
    private static final int KEYS = 4;
    private static final long T = 500;

    /** What another process does to the log while the maintenance run is active. */
    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum ChangeDuringCompaction {
        APPEND_NEWER_VALUES(compacted -> {
            for (int i = 0; i < KEYS; i++) {
                compacted.append("k" + i + "=newer@" + (300 + i));
            }
        }),
        APPEND_TOMBSTONES(compacted -> compacted.append("k1@1", "k2@2", "k3@1500")),
        SEAL(compacted -> {
            for (int i = 0; i < 16; i++) {
                compacted.append("k" + i % KEYS + "=sealed@" + i);
            }
        }),
        DELETE_SOME(compacted -> compacted.deleteBefore(14)),
        DELETE_ALL(compacted -> compacted.deleteBefore(compacted.offsets().high())),
        ANOTHER_RUN(compacted -> compacted.runDue(StoreInterceptor.NONE)),
        ANOTHER_COMPACTION(CompactedTopicEnvironment::compact),
        REWRITE_SEGMENTS(CompactionCrashTest::rewriteSegments),
        ANOTHER_COMPACTION_WHEN_MORE_IS_DIRTY(compacted -> {
            SEAL.action.accept(compacted);
            compacted.run(Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE, MaintenanceStepName.COMPACT));
        });

        final Consumer<CompactedTopicEnvironment> action;

        ChangeDuringCompaction(Consumer<CompactedTopicEnvironment> action) {
            this.action = action;
        }
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    @Exhaustive
    void nextRunCompletesCompactionAfterCrash(Stop stop) {
        int calls = countCallsOfRun();
        for (int at = 1; at <= calls; at += SeededTestRunner.CALL_STEP) {
            String where = stop + " call " + at + " of " + calls;
            CompactedTopicEnvironment compacted = filled(at);
            FaultInjector stopping = new FaultInjector().stopAt(at, stop);
            try {
                compacted.runDue(stopping);
            } catch (StoreUnavailableException stopped) {
                assertThat(stopping.count()).as(where).isGreaterThanOrEqualTo(at);
            }
            assertSoundAfterCall(compacted, at, where);
            assertCompleted(compacted, at, where);
        }
    }

    @ParameterizedTest
    @EnumSource(ChangeDuringCompaction.class)
    @SuppressWarnings("EnumOrdinal") // the ordinal only decides which calls are tested
    @Exhaustive
    void compactionLosesNoRecordsWhileAnotherProcessChangesTheLog(ChangeDuringCompaction other) {
        int calls = countCallsOfRun();
        // to save time, test only every second store call
        for (int at = 1 + other.ordinal() % 2; at <= calls; at += 2) {
            String where = other + " before call " + at + " of " + calls;
            CompactedTopicEnvironment compacted = filled(at);
            int atCall = at;
            FaultInjector watched = new FaultInjector().beforeCall(atCall, () -> {
                other.action.accept(compacted);
            });

            MaintenanceReport report = compacted.runDue(watched);

            assertThat(report.failed()).as(where).isEmpty();
            assertSoundAfterCall(compacted, at, where);
            assertCompleted(compacted, at, where);
        }
    }

    @Test
    void compactionCompletesDespiteContinuousAppends() {
        CompactedTopicEnvironment compacted = filled(5);
        FaultInjector watched = new FaultInjector()
                .beforeEach((_, number) -> compacted.append("k" + number % KEYS + "=all the while@" + number));

        MaintenanceReport report = compacted.runDue(watched);

        assertThat(report.done()).containsKeys(MaintenanceStepName.MERGE, MaintenanceStepName.COMPACT);
        assertThat(report.skipped())
                .filteredOn(incident -> !incident.step().equals(Optional.of(MaintenanceStepName.SEAL)))
                .isEmpty();
        compacted.assertConsistent("appends all the while");
    }

    /**
     * While a lookup by timestamp is running, another process appends records and runs maintenance. The result of the
     * lookup must be correct for the log before or after these changes. The special timestamp -3 asks for the record
     * with the largest timestamp.
     */
    @Test
    @Exhaustive
    void timestampLookupStaysCorrectDuringMaintenance() {
        for (long asked : new long[] {-3, 0, 40, T, 900, 1_050}) {
            for (int at = 1; at <= 12; at++) {
                CompactedTopicEnvironment compacted = filled(at);
                List<StoredRecord> before = compacted.fetchAll(0, 1 << 20);
                int atCall = at;
                FaultInjector watched = new FaultInjector().beforeCall(atCall, () -> {
                    for (int i = 0; i < KEYS; i++) {
                        compacted.append("k" + i + "=newest@" + (i == 3 ? 990 : 45));
                    }
                    compacted.passes(CompactedTopicEnvironment.DAY.plusHours(1));
                    compacted.runDue(StoreInterceptor.NONE);
                });
                TestProcess reader = compacted.process(watched);

                Optional<Long> answer = compacted.offsetAt(reader, asked);

                List<StoredRecord> after = compacted.fetchAll(0, 1 << 20);
                assertThat(answer)
                        .as("timestamp %d, run before call %d", asked, at)
                        .isIn(scan(before, asked), scan(after, asked));
            }
        }
    }

    /**
     * While a lookup by timestamp is running, a newer record with the same key arrives, and compaction removes the
     * matching record. The lookup must return the old or the new record, never "no match".
     */
    @Test
    void lookupFindsNewerRecordIfCompactionRemovesTheMatch() {
        for (long asked : new long[] {450, -3}) {
            for (int at = 1; at <= 8; at++) {
                CompactedTopicEnvironment compacted =
                        new CompactedTopicEnvironment(at, "min.cleanable.dirty.ratio", "0");
                compacted.append("k=a@500");
                compacted.append("z=z@100");
                compacted.merge();
                compacted.compact();
                int atCall = at;
                FaultInjector watched = new FaultInjector().beforeCall(atCall, () -> {
                    compacted.append("k=b@600");
                    compacted.merge();
                    compacted.compact();
                });

                assertThat(compacted.offsetAt(compacted.process(watched), asked))
                        .as("timestamp %d, compacted before call %d", asked, at)
                        .isIn(Optional.of(0L), Optional.of(2L));
            }
        }
    }

    /** Simulates a concurrent compaction by copying each segment to a new object. */
    private static void rewriteSegments(CompactedTopicEnvironment compacted) {
        for (LogSegment old : compacted.segments()) {
            ObjectId object = ObjectId.create(compacted.now(), new Random(54));
            LogSegment rewritten = new LogSegment(
                    old.beginOffset(),
                    old.lastOffset(),
                    object,
                    old.sizeBytes(),
                    old.newestObjectMs(),
                    old.blocks(),
                    old.swapped());
            compacted
                    .objects()
                    .get(old.objectKey(compacted.partition), 0, Integer.MAX_VALUE)
                    .ifPresent(content ->
                            compacted.objects().putIfAbsent(rewritten.objectKey(compacted.partition), content));
            compacted
                    .items()
                    .put(
                            LogSegment.key(compacted.partition, old.beginOffset()),
                            rewritten.encode(),
                            List.of(old.unchangedCondition()));
        }
    }

    private static Optional<Long> scan(List<StoredRecord> there, long asked) {
        long timestampMs = asked >= 0
                ? asked
                : there.stream().mapToLong(StoredRecord::timestampMs).max().orElse(Long.MAX_VALUE);
        return CompactedTopicEnvironment.firstAtOrAfter(there, timestampMs);
    }

    /**
     * Checks that no record is missing or wrong. For every fourth {@code callIndex}, also runs the slow consistency
     * check (audit) of all stored items and objects.
     *
     * @param callIndex index of the store call at which the test injected a crash or concurrent change
     */
    private static void assertSoundAfterCall(CompactedTopicEnvironment compacted, int callIndex, String where) {
        compacted.assertNoRecordLost(where);
        if (callIndex % 4 == 0) {
            compacted.assertAudited(where);
        }
    }

    private static void assertCompleted(CompactedTopicEnvironment compacted, int at, String where) {
        for (int run = 0; run < 3; run++) {
            compacted.passes(CompactedTopicEnvironment.DAY);
            MaintenanceReport report = compacted.runDue(StoreInterceptor.NONE);
            assertThat(report.failed()).as(where).isEmpty();
            assertThat(report.skipped()).as(where).isEmpty();
        }
        assertSoundAfterCall(compacted, at + 2, where + ", in the end");
        assertThat(Math.max(compacted.offsets().low(), compacted.offsets().cleaned()))
                .as(where)
                .isEqualTo(compacted.offsets().high());
        assertThat(compacted.fetchAll(compacted.offsets().low(), 1 << 20))
                .as(where)
                .extracting(StoredRecord::key)
                .doesNotHaveDuplicates();
        if (at % 8 == 0) {
            compacted.swept();
            compacted.passes(CompactedTopicEnvironment.DAY);
            compacted.swept();
            assertThat(compacted.audit().orphanObjects()).as(where).isZero();
        }
    }

    /** Returns the number of store calls in one complete maintenance run on the test log. */
    private static int countCallsOfRun() {
        CompactedTopicEnvironment compacted = filled(1);
        FaultInjector watched = new FaultInjector();
        assertThat(compacted.runDue(watched).done())
                .containsKeys(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE, MaintenanceStepName.COMPACT);
        assertThat(compacted.segments()).hasSize(3);
        return watched.count();
    }

    /** Creates a log with a compacted segment, an uncompacted segment, and batches that are in no segment yet. */
    private static CompactedTopicEnvironment filled(long seed) {
        CompactedTopicEnvironment compacted =
                new CompactedTopicEnvironment(seed, "min.cleanable.dirty.ratio", "0", "delete.retention.ms", "1000");
        Random random = new Random(3);
        for (int i = 0; i < 36; i++) {
            if (i == 9) {
                compacted.merge();
                compacted.compact();
            } else if (i == 18) {
                compacted.merge();
            }
            String value = random.nextInt(5) == 0 ? "" : "=v" + i;
            compacted.append("k" + random.nextInt(KEYS) + value + "@" + random.nextInt(1_000));
        }
        compacted.passes(CompactedTopicEnvironment.DAY.plusHours(1));
        // Run the daily sweep of unused objects now. The run under test then skips it, and makes fewer store calls.
        compacted.swept();
        return compacted;
    }
}
