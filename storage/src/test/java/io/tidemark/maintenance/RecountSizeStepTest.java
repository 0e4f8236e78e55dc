package io.tidemark.maintenance;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.topic.SegmentCompression.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.partition.LogStartUpdateBuilder;
import io.tidemark.simulation.EventLog;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizes of a partition must be what a consumer can fetch, and what the objects of the segments take. */
final class RecountSizeStepTest {
    private static final long GIB = 1L << 30;

    private final EventLog log = new EventLog();

    /** Writes three segments of 100 records each, on three days. */
    private void writeThreeSegments() {
        for (int day = 0; day < 3; day++) {
            log.append(10, 10).merge();
        }
    }

    private PartitionHead head() {
        return log.head(log.partition);
    }

    private PartitionOffsetsAndSize status() {
        return value(log.process().status(List.of(log.events)).getFirst());
    }

    private long fetchableBytes(long fromOffset) {
        FetchedBatches fetched = log.fetch(log.events, fromOffset, 1 << 20);
        return fetched.sizeBytes();
    }

    private void assertExactSizes() {
        PartitionHead.Offsets offsets = head().offsets();
        long objectBytes = log.segments().stream()
                .filter(segment -> !segment.blocks().isEmpty())
                .mapToLong(segment -> log.stored(segment).size())
                .sum();

        assertThat(status().sizeBytes()).as("size").isEqualTo(fetchableBytes(offsets.low()));
        assertThat(status().storedBytes())
                .as("stored size")
                .isEqualTo(objectBytes + fetchableBytes(Math.max(offsets.low(), offsets.merged())));
    }

    private void configure(String name, String setting) {
        value(log.process().topics().alterConfigs(log.topic.name(), List.of(TopicConfigChange.set(name, setting))));
    }

    private void runScheduledMaintenanceForDays(int days) {
        for (int day = 0; day < days; day++) {
            log.mergeAll();
        }
    }

    private MaintenanceStepInput job(Instant end) {
        Topic topic = value(log.process().topics().describe(log.topic.name()));
        return new MaintenanceStepInput(topic, log.partition, head(), log.now(), end);
    }

    private MaintenanceStepResult recount(StoreInterceptor interceptor) {
        return recount(interceptor, job(Instant.MAX));
    }

    private MaintenanceStepResult recount(StoreInterceptor interceptor, MaintenanceStepInput job) {
        return new RecountSizeStep(log.items(interceptor), log.clock()).run(job);
    }

    private void updateHead(ItemUpdate.Builder update) {
        log.items().update(PartitionHead.key(log.partition), update.build());
    }

    private static ItemUpdate.Builder newUpdate() {
        return ItemUpdate.builder().when(ItemFormatVersion.currentCondition());
    }

    @Test
    void retentionByTimeLowersBothSizes() {
        log.append(10, 10).merge();
        log.passes(Duration.ofDays(10));
        log.append(log.topic, 0, log.now().toEpochMilli());
        configure("retention.ms", "" + Duration.ofDays(7).toMillis());

        runScheduledMaintenanceForDays(1);

        assertThat(head().offsets().low()).isEqualTo(100);
        assertExactSizes();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 150, 300, 310})
    void deletedRecordsLeaveBothSizesOnceTheyAreTrimmed(int offset) {
        writeThreeSegments();
        log.append(1, 10);

        log.deleteBefore(log.events, offset);
        runScheduledMaintenanceForDays(2);

        assertExactSizes();
    }

    @Test
    void deletedRecordsThatWereNeverMergedLeaveASizeOfZero() {
        log.append(40, 1);

        log.deleteBefore(log.events, 40);
        log.passes(Duration.ofMinutes(30));
        log.maintain();

        assertThat(status().sizeBytes()).isZero();
        assertThat(status().storedBytes()).isZero();
    }

    @Test
    void compactionLowersBothSizes() {
        log.append(10, 1);
        for (int i = 0; i < 50; i++) {
            log.appendAgain(i % 10);
        }
        runScheduledMaintenanceForDays(1);

        configure("cleanup.policy", "compact");
        runScheduledMaintenanceForDays(1);

        assertThat(status().sizeBytes()).isLessThan(Bytes.concat(log.sent()).size() / 5);
        assertExactSizes();
    }

    @Test
    void erasureLowersBothSizes() {
        writeThreeSegments();
        value(log.process().erasures().erase(log.events, EventLog.keyOf(7), RequestDeadline.NONE));
        long before = status().sizeBytes();

        runScheduledMaintenanceForDays(2);

        assertThat(status().sizeBytes()).isLessThan(before);
        assertExactSizes();
    }

    @ParameterizedTest
    @CsvSource({"NONE, ZSTD", "ZSTD, NONE"})
    void joinThatChangesTheFormChangesTheStoredSize(SegmentCompression before, SegmentCompression after) {
        log.configure(before);
        writeThreeSegments();
        log.append(10, 10).merge();
        recount(StoreInterceptor.NONE);

        log.configure(after);
        runScheduledMaintenanceForDays(3);

        log.onlySegment(after);
        assertExactSizes();
    }

    @Test
    void unchangedPartitionCostsOneRead() {
        writeThreeSegments();
        recount(StoreInterceptor.NONE);
        log.append(1, 10);
        FaultInjector calls = new FaultInjector();

        assertThat(recount(calls)).isEqualTo(MaintenanceStepResult.idle());

        assertThat(calls.calls()).hasSize(1).noneMatch(StoreCall::isWrite);
    }

    @Test
    void appendDuringARecountStaysInTheSize() {
        writeThreeSegments();
        log.deleteBefore(log.events, 100);

        MaintenanceStepResult result =
                recount(new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> log.append(1, 10)));

        assertThat(result).isInstanceOf(MaintenanceStepResult.Done.class);
        assertExactSizes();
    }

    @ParameterizedTest
    @EnumSource
    void recountThatLosesItsWriteIsAppliedOnce(FaultInjector.Loss loss) {
        writeThreeSegments();
        log.deleteBefore(log.events, 100);
        FaultInjector faults = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, loss);

        assertThatThrownBy(() -> recount(faults)).isInstanceOf(StoreUnavailableException.class);
        recount(StoreInterceptor.NONE);
        // With these, the size alone does not show that it was corrected.
        log.append(20, 10);
        faults.applyLateCalls();

        assertExactSizes();
    }

    @Test
    void retentionBySizeThatBeganBeforeARecountDoesNotSubtractAgain() {
        writeThreeSegments();
        log.deleteBefore(log.events, 100);
        configure("retention.bytes", "1");
        MaintenanceStepInput stale = job(Instant.MAX);
        recount(StoreInterceptor.NONE);

        new RetentionStep(log.items(), log.objects()).run(stale);

        assertExactSizes();
    }

    @Test
    void mergeThatBeganBeforeARecountIsFollowedByAnother() {
        writeThreeSegments();
        log.deleteBefore(log.events, 100);
        log.append(10, 10).passes(Duration.ofHours(25));
        log.run(MaintenanceStepName.SEAL);
        FaultInjector race =
                new FaultInjector().beforeFirst(StoreCall::isForObjects, () -> recount(StoreInterceptor.NONE));

        assertThat(log.runDue(race).done()).containsKey(MaintenanceStepName.MERGE);

        assertExactSizes();
    }

    /** For {@code retention.bytes}, release 0.12.0 sets the size without touching any other attribute. */
    @Test
    void correctionOfTheOldReleaseDuringARecountIsNotSubtractedAgain() {
        log.configure(NONE);
        writeThreeSegments();
        log.deleteBefore(log.events, 200);
        Runnable oldRelease = () -> updateHead(newUpdate().set(PartitionHead.SIZE, ItemValue.of(fetchableBytes(200))));

        recount(new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, oldRelease));

        assertExactSizes();
    }

    /** Release 0.12.0 also adds its correction when it moves the log start. It has no condition that a recount fails. */
    @Test
    void correctionOfTheOldReleaseAfterARecountIsRepaired() {
        log.configure(NONE);
        writeThreeSegments();
        log.deleteBefore(log.events, 200);
        ItemUpdate.Builder oldRelease =
                LogStartUpdateBuilder.move(head(), 300).add(PartitionHead.SIZE, -head().sizeBytes());
        recount(StoreInterceptor.NONE);

        updateHead(oldRelease);

        assertThat(status().sizeBytes()).isNotNegative();
        recount(StoreInterceptor.NONE);
        log.append(1, 10);
        assertExactSizes();
    }

    /** Release 0.12.0 leaves a partition like this when its last records expire. */
    @Test
    void sweepSchedulesAnIdlePartitionWhoseSizeIsOutdated() {
        writeThreeSegments();
        runScheduledMaintenanceForDays(3);
        updateHead(LogStartUpdateBuilder.move(head(), 300));
        log.run(MaintenanceStepName.REMOVE);

        log.swept();
        runScheduledMaintenanceForDays(1);

        assertThat(status().sizeBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1, PT1M", "100, PT100M", "50000, PT24H"})
    void largePartitionWaitsAMinuteForEachGibAndAtMostADay(long gib, Duration interval) {
        writeThreeSegments();
        updateHead(newUpdate().add(PartitionHead.SIZE, gib * GIB));
        recount(StoreInterceptor.NONE);
        assertExactSizes();
        updateHead(newUpdate().add(PartitionHead.SIZE, gib * GIB));
        log.deleteBefore(log.events, 100);

        assertThat(recount(StoreInterceptor.NONE))
                .isEqualTo(MaintenanceStepResult.idleUntil(log.now().plus(interval)));

        log.passes(interval);
        recount(StoreInterceptor.NONE);
        assertExactSizes();
    }

    @Test
    void largePartitionThatRunsOutOfTimeWaitsBeforeItsNextAttempt() {
        writeThreeSegments();
        updateHead(newUpdate().add(PartitionHead.SIZE, 100 * GIB));

        assertThat(recount(StoreInterceptor.NONE, job(log.now()))).isEqualTo(MaintenanceStepResult.Unfinished.INSTANCE);

        assertThat(recount(StoreInterceptor.NONE))
                .isEqualTo(MaintenanceStepResult.idleUntil(log.now().plus(Duration.ofMinutes(100))));
    }
}
