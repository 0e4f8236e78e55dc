package io.tidemark;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.layout.Subscription;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.produce.WriteCondition;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.range.PageLimits;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TimedLog;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the round trips of each reader that goes through a whole partition. None may wait once for each block. */
@Isolated
@Exhaustive
final class LongReaderWaitsTest {
    private static final int BLOCKS = 100;

    /** Each has 100 pieces that a reader could wait for. */
    enum Shape {
        BLOCKS_OF_A_SEGMENT,
        SMALL_SEGMENTS,
        UNMERGED_BATCHES;

        TimedLog log() {
            TimedLog log = new TimedLog(1).withKeys();
            for (int i = 0; i < BLOCKS; i++) {
                log.append(1, 10, this == BLOCKS_OF_A_SEGMENT ? 27_000 : 1_000);
                if (this == SMALL_SEGMENTS) {
                    log.merge();
                }
            }
            return this == BLOCKS_OF_A_SEGMENT ? log.merge() : log;
        }
    }

    @ParameterizedTest
    @CsvSource({"BLOCKS_OF_A_SEGMENT, 47", "SMALL_SEGMENTS, 14", "UNMERGED_BATCHES, 12"})
    void subscriptionCatchesUp(Shape shape, int roundTrips) {
        TimedLog log = shape.log();
        value(log.process()
                .subscriptions()
                .put(
                        new SubscriptionRequest(
                                log.topic().name(),
                                "all",
                                "function",
                                Optional.of(Subscription.Settings.EARLIEST),
                                Optional.of(500),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                List.of(),
                                Duration.ZERO),
                        1_000,
                        /* startsPaused= */ false));
        List<SubscriptionAndPartition> starts = new ArrayList<>();
        log.process().subscriptions().wake(List.of(log.topic().partition(0)), starts::add);
        AtomicInteger delivered = new AtomicInteger();

        assertWaits(
                log,
                roundTrips,
                process -> process.tidemark
                        .subscriptions()
                        .deliver(
                                starts.get(0),
                                (_, records) -> {
                                    delivered.addAndGet(records.size());
                                    return new Response.Handled();
                                },
                                RequestDeadline.NONE,
                                _ -> {}));

        assertThat(delivered).hasValue(10 * BLOCKS);
    }

    @ParameterizedTest
    @CsvSource({"BLOCKS_OF_A_SEGMENT, 84", "SMALL_SEGMENTS, 29", "UNMERGED_BATCHES, 27"})
    void queueCatchesUp(Shape shape, int roundTrips) {
        TimedLog log = shape.log();
        QueueName queue = new QueueName(log.topic().name(), new GroupId("all"));
        value(log.process().queues().admin().create(queue, Optional.of(QueueEntry.EARLIEST), List.of()));
        PageLimits limits = new PageLimits(
                200, 6_000_000, record -> record.value().orElseThrow().size(), RequestDeadline.NONE);

        assertWaits(log, roundTrips, process -> {
            for (int received = 0; received < 10 * BLOCKS; received += 200) {
                assertThat(value(process.tidemark
                                        .queues()
                                        .receive(queue, new Acknowledgements(List.of(), Optional.empty()), limits))
                                .records())
                        .hasSize(200);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"BLOCKS_OF_A_SEGMENT, 19", "SMALL_SEGMENTS, 12", "UNMERGED_BATCHES, 10"})
    void conditionIsCheckedFromTheLogStart(Shape shape, int roundTrips) {
        TimedLog log = shape.log();

        assertWaits(log, roundTrips, process -> writeUnlessPresent(process.tidemark, log, "new"));

        assertThat(log.head(log.topic().partition(0)).offsets().high()).isEqualTo(10 * BLOCKS + 1);
    }

    @Test
    void conflictBeforeADamagedBatchIsReported() {
        TimedLog log = new TimedLog(1).withKeys().append(6, 10, 27_000);
        log.damageBatch(log.partition(0), 3);

        assertThat(writeUnlessPresent(log.process(), log, "25"))
                .isEqualTo(new ConditionalWriteOutcome.Unmet(ConditionalWriteOutcome.Reason.CHANGED, 0, 25));
        assertThat(writeUnlessPresent(log.process(), log, "55").toString()).contains("cannot be read at offset 30");
    }

    @Test
    void smallReceivesOfABacklogShareTheirDownloads() {
        TimedLog log = Shape.BLOCKS_OF_A_SEGMENT.log();
        QueueName queue = new QueueName(log.topic().name(), new GroupId("all"));
        value(log.process().queues().admin().create(queue, Optional.of(QueueEntry.EARLIEST), List.of()));
        PageLimits five = new PageLimits(5, 6_000_000, _ -> 27_000, RequestDeadline.NONE);
        RemoteProcess process = new RemoteProcess(log);

        RemoteProcess.Cost cost = process.cost(() -> {
            for (int i = 0; i < 80; i++) {
                assertThat(value(process.tidemark
                                        .queues()
                                        .receive(queue, new Acknowledgements(List.of(), Optional.empty()), five))
                                .records())
                        .hasSize(5);
            }
        });

        // A receive waits twice by itself, and a new process once for the layout. A fetch for each of the 40 blocks
        // would add 80 waits.
        assertThat(cost.roundTrips() - 2 * 80 - 1).isLessThanOrEqualTo(31);
    }

    private static ConditionalWriteOutcome writeUnlessPresent(TestProcess process, TimedLog log, String key) {
        NewRecord record = new NewRecord(1, Optional.of(Bytes.utf8(key)), Optional.empty(), List.of());
        return process.conditionalWrites()
                .produce(
                        new ProduceRecordsRequest(
                                log.topic().name(),
                                List.of(new RecordWithPartition(Optional.of(0), record)),
                                Optional.empty(),
                                Optional.empty()),
                        new WriteCondition(WriteCondition.Scope.KEY, Map.of(), Optional.of(0L), Optional.empty()),
                        _ -> {});
    }

    @ParameterizedTest
    @CsvSource({"100, 27000, 23", "1600, 1600, 71"})
    void mergeCopiesAllBatches(int batches, int valueBytes, int roundTrips) {
        TimedLog log = new TimedLog(1).append(batches, 10, valueBytes);
        log.passes(Duration.ofHours(25));
        log.run(StoreInterceptor.NONE, MaintenanceStepName.SEAL);

        assertWaits(log, roundTrips, process -> process.tidemark.maintain(request(log, MaintenanceStepName.MERGE)));

        assertThat(log.head(log.topic().partition(0)).offsets().merged()).isEqualTo(10L * batches);
    }

    @ParameterizedTest
    @CsvSource({"BLOCKS_OF_A_SEGMENT, 21", "SMALL_SEGMENTS, 21"})
    void compactionReadsAllTwice(Shape shape, int roundTrips) {
        TimedLog log = shape.log();
        value(log.process()
                .topics()
                .alterConfigs(log.topic().name(), List.of(TopicConfigChange.set("cleanup.policy", "compact"))));

        assertWaits(log, roundTrips, process -> process.tidemark.maintain(request(log, MaintenanceStepName.COMPACT)));

        assertThat(log.head(log.topic().partition(0)).offsets().cleaned()).isEqualTo(10 * BLOCKS);
    }

    @ParameterizedTest
    @CsvSource({"BLOCKS_OF_A_SEGMENT, 20", "SMALL_SEGMENTS, 18", "UNMERGED_BATCHES, 17"})
    void auditChecksEachBatch(Shape shape, int roundTrips) {
        TimedLog log = shape.log();
        for (boolean isDeep : List.of(true, false)) {
            AuditScope scope = new AuditScope(
                    isDeep,
                    AuditScope.DEFAULT_MAX_ORPHAN_AGE,
                    Set.of(log.topic().name()));

            assertWaits(
                    log,
                    roundTrips,
                    process -> assertThat(new DataIntegrityAudit(
                                            process.objects, process.items, log.clock(), process.environment.executor())
                                    .run(scope))
                            .isEqualTo(log.audit(scope)));
        }
    }

    private static MaintenanceRequest request(TimedLog log, MaintenanceStepName step) {
        return new MaintenanceRequest(
                Duration.ofMinutes(10), Set.of(step), Set.of(log.topic().name()));
    }

    private static void assertWaits(TimedLog log, int roundTrips, Consumer<RemoteProcess> reader) {
        RemoteProcess process = new RemoteProcess(log);
        long memoryBefore = WorkMemory.PROCESS.budget().usedBytes();

        assertThat(process.cost(() -> reader.accept(process)).roundTrips()).isLessThanOrEqualTo(roundTrips);
        assertThat(WorkMemory.PROCESS.budget().usedBytes()).isEqualTo(memoryBefore);
    }
}
