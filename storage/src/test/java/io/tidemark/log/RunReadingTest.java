package io.tidemark.log;

import static io.tidemark.log.RunTestTopic.keyed;
import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.sweep.SweepEnvironment.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.BatchReference.Run;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.LogSegment.Block;
import io.tidemark.layout.RecordSummary;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.AuditFinding;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.SegmentCompression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests everything that reads runs: fetch, lookups, merge, compaction, sweep and audit. */
final class RunReadingTest {
    private static final Map<String, String> KEPT = Map.of("retention.ms", "-1");

    private final RunTestTopic log = new RunTestTopic(1, KEPT);

    static long[] seeds() {
        return SeededTestRunner.seeds(3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Exhaustive
    void runsAnswerLikeTheSameBatchesInLayout2(long seed) {
        Random random = new Random(seed);
        RunTestTopic singles = new RunTestTopic(2, KEPT);
        for (int i = 0; i < 40; i++) {
            List<Bytes> batches = new ArrayList<>();
            for (int count = 1 + random.nextInt(5); count > 0; count--) {
                long[] times = random.longs(1 + random.nextInt(3), 10L * i - 1, 10L * i + 100)
                        .toArray();
                batches.add(keyed("k", random.nextInt(300), times));
            }
            batches.forEach(batch -> value(TestEnvironment.produce(singles.process(), singles.name, batch)));
            if (random.nextInt(5) == 0) {
                batches.forEach(batch -> value(TestEnvironment.produce(log.process(), log.name, batch)));
            } else {
                log.commit(log.upload(batches));
            }
        }
        assertSameAnswers(singles, random);

        long start = 1L + random.nextInt(50);
        log.deleteBefore(log.name, start);
        singles.deleteBefore(singles.name, start);
        log.maintain();
        log.passes(Duration.ofHours(2));
        log.swept();
        assertSameAnswers(singles, random);

        // A trim would cut the deleted records off the first batch.
        log.passes(Duration.ofHours(25));
        log.maintain(
                StoreInterceptor.NONE,
                new MaintenanceRequest(
                        Duration.ofMinutes(10),
                        Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE),
                        Set.of(log.topic.name())));
        assertThat(log.segments()).isNotEmpty();
        assertSameAnswers(singles, random);
    }

    private void assertSameAnswers(RunTestTopic expected, Random random) {
        long low = log.head(log.id).offsets().low();
        for (long offset = low; offset <= log.head(log.id).offsets().high(); offset++) {
            int limit = random.nextInt(4_000);
            assertThat(log.fetch(log.name, offset, limit).bytes())
                    .as("%d bytes from offset %d", limit, offset)
                    .isEqualTo(expected.fetch(expected.name, offset, limit).bytes());
        }
        TestProcess process = log.process();
        TestProcess other = expected.process();
        for (long time = -3; time < 500; time++) {
            assertThat(TestEnvironment.list(process, log.name, time))
                    .as("time %d", time)
                    .isEqualTo(TestEnvironment.list(other, expected.name, time));
        }
        log.assertAudited("runs");
    }

    @Test
    void fetchDoesNotReadARunOfOneBatchThatExceedsItsLimit() {
        log.appendRun(keyed("a", 5_000, 1));
        log.appendRun(keyed("b", 5_000, 2));
        FaultInjector calls = new FaultInjector();

        TestEnvironment.fetch(log.process(calls), log.name, 0, 8_000, IsolationLevel.READ_UNCOMMITTED);

        assertThat(calls.count(StoreCall.CallType.GET_OBJECT)).isEqualTo(1);
    }

    @Test
    void oneFlippedBitInTheFirstBatchFailsItsWholeRunAndNoOther() {
        int firstBatchBytes = batch(1, 2).size();
        for (int position = Long.BYTES; position < firstBatchBytes; position++) {
            boolean isLeaderEpoch = position >= 12 && position < 16;
            if (isLeaderEpoch) {
                continue;
            }
            RunTestTopic damaged = new RunTestTopic(position, KEPT);
            Run run = damaged.upload(List.of(batch(1, 2), batch(3)));
            damaged.commit(run);
            damaged.appendRun(batch(4), batch(5));
            String key = run.object().objectKey();
            byte[] content =
                    damaged.objects().get(key, 0, run.sizeBytes()).orElseThrow().toByteArray();
            content[position] ^= 1;
            damaged.objects().delete(List.of(key));
            damaged.objects().putIfAbsent(key, Bytes.wrap(content));

            assertCorrupt(damaged, 2);
            assertThat(damaged.fetch(damaged.name, 3, 1_000).batches())
                    .extracting(StoredBatch::baseOffset)
                    .containsExactly(3L, 4L);
        }
    }

    @ParameterizedTest
    @CsvSource({"0,1", "0,-1", "-1,0"})
    void runWhoseBytesOrOffsetsDoNotAddUpIsCorrupt(int moreBytes, int moreOffsets) {
        Run run = log.upload(List.of(batch(1, 2), batch(3)));
        log.commit(new Run(run.object(), true, 0, run.sizeBytes() + moreBytes, 2 + moreOffsets, 1, 3));

        assertCorrupt(log, 0);
    }

    private static void assertCorrupt(RunTestTopic log, long offset) {
        assertThat(TestEnvironment.fetch(log.process(), log.name, offset, 1, IsolationLevel.READ_UNCOMMITTED))
                .isInstanceOfSatisfying(
                        FetchResult.FailedFetch.class,
                        failed -> assertThat(failed.details().error()).isEqualTo(KafkaError.CORRUPT_MESSAGE));
        assertThat(log.audit().findings()).extracting(AuditFinding::rule).containsExactly(AuditRule.BATCH_IS_VALID);
    }

    @ParameterizedTest
    @CsvSource({"11,30", "9,30", "10,29", "10,31"})
    void deepAuditReportsWrongTimestampsOfARun(long minMs, long maxMs) {
        Run run = log.upload(List.of(batch(20, 10), batch(30)));
        log.commit(new Run(run.object(), true, 0, run.sizeBytes(), 2, minMs, maxMs));

        assertThat(log.audit(AuditScope.quick()).findings()).isEmpty();
        assertThat(log.audit().findings()).extracting(AuditFinding::rule).containsExactly(AuditRule.BATCH_IS_VALID);
    }

    @ParameterizedTest
    @CsvSource({"2,10,30", "4,10,30", "3,11,30", "3,10,29"})
    void deepAuditReportsWrongSummaryOfABlock(long count, long minMs, long maxMs) {
        log.appendRun(batch(20, 10), batch(30));
        log.mergeAll();
        LogSegment good = log.segments().get(0);
        Block wrong = new Block(
                0,
                0,
                30,
                Optional.of(new RecordSummary(count, minMs, maxMs)),
                good.blocks().get(0).storedBytes());
        LogSegment bad = new LogSegment(0, 2, good.object(), good.sizeBytes(), good.newestObjectMs(), List.of(wrong));
        log.items().put(LogSegment.key(log.id, 0), bad.encode(), List.of());

        assertThat(log.audit().findings())
                .extracting(AuditFinding::rule)
                .containsExactly(AuditRule.SEGMENT_MATCHES_ITEM);
    }

    @Test
    void blockWithAPartOfARunHasItsSmallestTimestampAndItsOwnCount() {
        log.appendRun(keyed("a", 200_000, 100));
        log.appendRun(keyed("b", 100_000, 50), keyed("c", 10, 300, 200));
        log.mergeAll();

        assertThat(log.segments().get(0).blocks())
                .extracting(block -> block.records().orElseThrow())
                .containsExactly(new RecordSummary(2, 50, 100), new RecordSummary(2, 50, 300));
        log.assertAudited("merged");
    }

    @Test
    void segmentsOfLayout2AndOfRunsLieInOnePartition() {
        SegmentForms.configure(log.process(), log.topic.name(), SegmentCompression.NONE);
        log.append(log.topic, 0, 5);
        log.mergeAll();
        assertThat(log.head(log.id).layout()).isEqualTo(2);
        log.append(log.topic, 0, 6);
        log.appendRun(batch(7), batch(8));
        log.mergeAll();

        assertThat(log.head(log.id).tail()).isEmpty();
        assertThat(log.head(log.id).layout()).isEqualTo(3);
        assertThat(log.segments())
                .extracting(RunReadingTest::recordsOf)
                .containsExactly(Optional.empty(), Optional.of(new RecordSummary(3, -1, 8)));
    }

    @Test
    void compactionDescribesTheRecordsThatRemain() {
        RunTestTopic compacted = new RunTestTopic(1, Map.of("cleanup.policy", "compact"));
        compacted.appendRun(keyed("a", 1, 10, 900), keyed("b", 1, 20, 30, 40), keyed("a", 1, 50));
        compacted.mergeAll();
        compacted.mergeAll();

        assertThat(compacted.head(compacted.id).offsets().cleaned()).isEqualTo(6);
        assertThat(recordsOf(compacted.segments().get(0))).contains(new RecordSummary(2, 40, 50));
        compacted.assertAudited("compacted");
    }

    private static Optional<RecordSummary> recordsOf(LogSegment segment) {
        return segment.blocks().stream()
                .flatMap(block -> block.records().stream())
                .reduce(RecordSummary::plus);
    }
}
