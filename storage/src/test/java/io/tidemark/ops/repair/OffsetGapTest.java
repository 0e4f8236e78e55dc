package io.tidemark.ops.repair;

import static io.tidemark.ops.repair.RestorableLog.ORDERS;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.RequestDeadline;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.ConditionalWriteOutcome;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.WriteCondition;
import io.tidemark.range.Histogram;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests readers of a restored partition. It has records at the offsets 0 and 1, and then a jump. */
final class OffsetGapTest {
    private static final RangeSelection ALL = new RangeSelection(
            ORDERS.topic(), Set.of(), Optional.empty(), Optional.empty(), IsolationLevel.READ_COMMITTED);

    private final RestorableLog log;
    private final Optional<String> tokenAtZero;
    private final long gapEnd;

    OffsetGapTest() {
        RestorableLog live = new RestorableLog(1, "delete");
        live.adopt();
        tokenAtZero = follow(live, Optional.empty()).nextToken();
        live.append(10, "a", "b");
        log = live.restoreAs("restored");
        log.cutOverFrom(Optional.empty());
        gapEnd = log.head().offsets().high();
    }

    @ParameterizedTest
    @EnumSource
    void fetchFromATrimmedGapContinuesAtTheLogStart(IsolationLevel isolation) {
        log.append(10, "c");
        log.deleteBefore(gapEnd);

        for (long offset : new long[] {2, 3, gapEnd - 1}) {
            assertThat(((FetchedBatches) fetch(offset, isolation)).batches())
                    .extracting(StoredBatch::baseOffset)
                    .containsExactly(gapEnd);
        }
    }

    @Test
    void fetchFromAGapThatRetentionHasPassedMovesToTheEnd() {
        value(log.process()
                .topics()
                .alterConfigs(ORDERS.topic(), List.of(TopicConfigChange.set("retention.ms", "3600000"))));
        log.live(2);

        assertThat(log.low()).isEqualTo(gapEnd);
        assertThat(((FetchedBatches) fetch(2, IsolationLevel.READ_COMMITTED)).nextOffset())
                .isEqualTo(gapEnd);
    }

    @Test
    void fetchThatWouldMissARecordOnEitherSideOfTheGapIsOutOfRange() {
        log.append(10, "c", "d");

        log.deleteBefore(gapEnd);
        assertThat(List.of(Long.MIN_VALUE, -1L, 1L))
                .allMatch(offset -> fetch(offset, IsolationLevel.READ_COMMITTED) instanceof FetchResult.OutOfRange);
        log.deleteBefore(gapEnd + 1);
        assertThat(fetch(2, IsolationLevel.READ_COMMITTED)).isInstanceOf(FetchResult.OutOfRange.class);
    }

    @Test
    void lostOffsetsAreTheRecordsOnBothSidesOfTheGap() {
        log.append(10, "c", "d");
        log.deleteBefore(gapEnd + 1);

        assertThat(follow(log, tokenAtZero).lost())
                .containsExactly(new RangePage.LostOffsets(0, 0, 2), new RangePage.LostOffsets(0, gapEnd, gapEnd + 1));
    }

    @Test
    void conditionAtTheStartOfATrimmedGapIsChecked() {
        log.append(10, "c");
        log.deleteBefore(gapEnd);

        assertThat(writeIfUnchangedSince(2, "other")).isInstanceOf(ConditionalWriteOutcome.Results.class);
        assertThat(writeIfUnchangedSince(2, "c"))
                .isInstanceOfSatisfying(
                        ConditionalWriteOutcome.Unmet.class,
                        unmet -> assertThat(unmet.reason()).isNotEqualTo(ConditionalWriteOutcome.Reason.DELETED));
        assertThat(writeIfUnchangedSince(1, "other"))
                .isEqualTo(new ConditionalWriteOutcome.Unmet(ConditionalWriteOutcome.Reason.DELETED, 0, gapEnd));
    }

    @Test
    void upperBoundOfAnUnfinishedHistogramLeavesOutTheGap() {
        log.append(10, "c", "d");
        RangeQuery query = new RangeQuery(ALL, Optional.empty(), RangeQuery.Order.TIME, false);
        FaultInjector slow = new FaultInjector().afterEach(_ -> log.passes(Duration.ofMinutes(1)));

        Histogram first = value(log.process(slow).histogram(query, 1, Optional.empty(), RequestDeadline.NONE, _ -> {}));

        assertThat(first.nextToken()).isPresent();
        assertThat(first.buckets()).isNotEmpty().allMatch(bucket -> bucket.atMost() >= 2 && bucket.atMost() <= 4);
    }

    private FetchResult fetch(long offset, IsolationLevel isolation) {
        return TestEnvironment.fetch(log.process(), ORDERS, offset, 1 << 20, isolation);
    }

    private static RangePage follow(RestorableLog log, Optional<String> token) {
        PageLimits limits = new PageLimits(100, 4 << 20, _ -> 100, RequestDeadline.NONE);
        return value(log.process()
                .readRange(new RangeQuery(ALL, Optional.empty(), RangeQuery.Order.TIME, true), token, limits));
    }

    private ConditionalWriteOutcome writeIfUnchangedSince(long end, String key) {
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                ORDERS.topic(),
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(0), log.record(key, 10))),
                Optional.empty(),
                Optional.empty());
        WriteCondition condition =
                new WriteCondition(WriteCondition.Scope.KEY, Map.of(), Optional.of(end), Optional.empty());
        return log.process().conditionalWrites().produce(request, condition, _ -> {});
    }
}
