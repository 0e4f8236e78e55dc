package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.StoredBatchLocations;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A compacted partition whose ten keys are replaced all the time, so that it gets a segment every ten minutes. */
@ResourceLock(SilencedLogger.LOCK)
@Exhaustive
final class BusyKeysTest {

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final int SEGMENTS_A_DAY = 144;

    private final CompactedTopicEnvironment log =
            new CompactedTopicEnvironment(1, "segment.ms", "60000", "min.cleanable.dirty.ratio", "0.1");

    /** Returns the calls of the last pass. */
    private int addSegments(int count) {
        TestProcess process = log.process();
        FaultInjector calls = new FaultInjector();
        for (int i = 1; i <= count; i++) {
            List<NewRecord> records = IntStream.range(0, 10)
                    .mapToObj(key -> new NewRecord(
                            log.clock().millis(),
                            Optional.of(Bytes.utf8("k" + key)),
                            Optional.of(Bytes.utf8("v")),
                            List.of()))
                    .toList();
            TestEnvironment.value(TestEnvironment.produce(
                    process, CompactedTopicEnvironment.ORDERS, BatchWriter.plain(records, Optional.empty())));
            log.passes(Duration.ofMinutes(10));
            if (i == count) {
                log.run(Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE));
                assertThat(log.run(calls, MaintenanceStepName.COMPACT).done()).isNotEmpty();
            }
            assertThat(process.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)))
                            .failed())
                    .isEmpty();
        }
        return calls.count();
    }

    private int callsOfReads() {
        FaultInjector calls = new FaultInjector();
        TestProcess reader = log.process(calls);
        assertThat(((FetchedBatches) TestEnvironment.fetch(
                                reader, CompactedTopicEnvironment.ORDERS, 0, 1 << 20, IsolationLevel.READ_COMMITTED))
                        .batches())
                .hasSize(1);
        assertThat(log.offsetAt(reader, TestEnvironment.START.toEpochMilli()))
                .contains(log.offsets().high() - 10);
        return calls.count();
    }

    @Test
    void oldPartitionCostsWhatAYoungOneCosts() {
        int pass = addSegments(SEGMENTS_A_DAY);
        int reads = callsOfReads();

        for (int day = 1; day < SeededTestRunner.size(4, 365); day++) {
            assertThat(addSegments(SEGMENTS_A_DAY)).isLessThanOrEqualTo(pass + 1);
            assertThat(callsOfReads()).isLessThanOrEqualTo(reads);
            assertThat(log.segments()).hasSizeLessThanOrEqualTo(40);
            assertThat(StoredBatchLocations.entries(log.items(), log.partition)).hasSizeLessThanOrEqualTo(40);
        }
    }

    @Test
    void backlogIsJoinedInChunks() {
        int backlog = 5_000;
        for (int i = 0; i < backlog; i++) {
            log.items()
                    .put(
                            LogSegment.key(log.partition, i),
                            new LogSegment(
                                            i,
                                            i,
                                            ObjectId.create(
                                                    log.now(), log.environment().random()),
                                            0,
                                            0,
                                            List.of())
                                    .encode(),
                            List.of());
            log.items()
                    .put(
                            TimeIndexEntry.key(log.partition, 1, i),
                            new TimeIndexEntry(i, i, i - 1, 0).encode(),
                            List.of());
        }
        ItemUpdate.Builder head = ItemUpdate.builder();
        List.of(PartitionHead.HIGH, PartitionHead.SEALED, PartitionHead.MERGED, PartitionHead.CLEANED)
                .forEach(offset -> head.set(offset, ItemValue.of(backlog)));
        log.items().update(PartitionHead.key(log.partition), head.build());
        List<Integer> joins = new ArrayList<>();

        for (int run = 0; run < 24; run++) {
            log.passes(Duration.ofMinutes(10));
            joins.add(log.runDue(StoreInterceptor.NONE).done().getOrDefault(MaintenanceStepName.JOIN, 0));
        }

        assertThat(joins).filteredOn(count -> count > 0).containsExactly(8, 8, 4);
        assertThat(log.segments()).hasSize(1);
        assertThat(StoredBatchLocations.entries(log.items(), log.partition)).hasSize(1);
    }
}
