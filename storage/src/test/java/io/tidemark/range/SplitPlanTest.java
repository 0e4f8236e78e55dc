package io.tidemark.range;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.RequestDeadline;
import io.tidemark.range.RangeQuery.Order;
import io.tidemark.range.SplitPlan.Split;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.TimedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts what a plan costs, and checks its limits. {@code RandomSplitsTest} compares its splits with a scan. */
@Exhaustive
final class SplitPlanTest {
    private static final int SPLIT_BYTES = 1 << 20;

    /** Five segments of 3 MB. */
    private static final TimedLog LOG = new TimedLog(1);

    static {
        for (int segment = 0; segment < 5; segment++) {
            LOG.appendBatchesOf16Kb(200).merge();
        }
    }

    private static SplitPlan.Limits limits(long bytes, int splits) {
        return new SplitPlan.Limits(bytes, splits, RequestDeadline.NONE);
    }

    /** It reads the topic, the head, the first segment, and the others. */
    @ParameterizedTest
    @CsvSource({"TIME, 4", "PARTITION, 4", "NEWEST, 4"})
    void planReadsAFewItemsAndNoBatch(Order order, int requests) {
        RemoteProcess process = new RemoteProcess(LOG);
        List<Split> splits = new ArrayList<>();

        RemoteProcess.Cost cost = process.cost(() -> splits.addAll(value(process.tidemark
                        .ranges()
                        .plan(CountedRead.query(LOG, TimeRange.ALL, order), Optional.empty(), limits(SPLIT_BYTES, 100)))
                .splits()));

        assertThat(cost.gets()).isZero();
        assertThat(cost.requests()).isEqualTo(requests);
        assertThat(splits).hasSizeBetween(16, 22).allSatisfy(split -> {
            assertThat(split.bytes()).isBetween(1L, (long) SPLIT_BYTES);
            assertThat(split.token().orElseThrow()).hasSizeLessThan(60);
            assertThat(split.timeMs())
                    .isEqualTo(TimedLog.timeOf(order == Order.NEWEST ? split.to() - 1 : split.from()));
        });
        assertThat(splits.stream().mapToLong(Split::bytes).sum()).isEqualTo(1_000L * TimedLog.BATCH_BYTES);
    }

    @ParameterizedTest
    @EnumSource(Order.class)
    void restIsEstimatedOnlyForTheWantedTimes(Order order) {
        RangeQuery query =
                CountedRead.query(LOG, TimeRange.between(TimedLog.timeOf(3_200), TimedLog.timeOf(9_600)), order);

        SplitPlan plan = value(LOG.process().ranges().plan(query, Optional.empty(), limits(SPLIT_BYTES, 1)));

        assertThat(plan.splits()).extracting(split -> split.token().isPresent()).containsExactly(true, false);
        assertThat(plan.splits().stream().mapToLong(Split::bytes).sum() / TimedLog.BATCH_BYTES)
                .isBetween(380L, 420L);
    }

    @ParameterizedTest
    @EnumSource(Order.class)
    void plansWithoutTimeStillReachTheEnd(Order order) {
        RangeQuery query = CountedRead.query(LOG, TimeRange.ALL, order);
        SplitPlan.Limits late = new SplitPlan.Limits(SPLIT_BYTES, 100, new RequestDeadline(Instant.MIN));
        long offsets = 0;
        Optional<String> token = Optional.empty();
        do {
            SplitPlan plan = value(LOG.process().ranges().plan(query, token, late));
            assertThat(plan.splits().get(0).bytes()).isBetween(1L, (long) TimedLog.BLOCK_BYTES);
            offsets += plan.splits().get(0).to() - plan.splits().get(0).from();
            token = plan.nextToken();
        } while (token.isPresent());

        assertThat(offsets).isEqualTo(1_000L * TimedLog.RECORDS_PER_BATCH);
    }

    @Test
    void manyTinyBatchesAreCutByTheirNumber() {
        TimedLog log = new TimedLog(1).append(1_200, 1, 10);

        SplitPlan plan = value(log.process()
                .ranges()
                .plan(CountedRead.query(log, TimeRange.ALL, Order.TIME), Optional.empty(), limits(SPLIT_BYTES, 9)));

        assertThat(plan.splits()).extracting(Split::to).containsExactly(1_000L, 1_200L);
    }

    @Test
    void tokenOfAWideHistogramStaysShortAndItsSplitsHaveEachPartition() {
        TimedLog log = new TimedLog(100).append(3, 1, 10);
        RangeQuery query = CountedRead.query(log, TimeRange.ALL, Order.PARTITION);
        long count = 0;
        Optional<String> token = Optional.empty();
        do {
            SplitPlan plan = value(log.process().ranges().plan(query, 1, token, limits(1, 41)));
            List<String> tokens = plan.splits().stream()
                    .flatMap(split -> split.token().stream())
                    .toList();
            for (String split : tokens) {
                count += value(log.process().histogram(query, 1, Optional.of(split), RequestDeadline.NONE))
                        .buckets()
                        .get(0)
                        .atLeast();
            }
            token = plan.nextToken();
            assertThat(tokens).hasSizeBetween(1, 41);
            assertThat(token.orElse("")).hasSizeLessThan(70);
        } while (token.isPresent());

        assertThat(count).isEqualTo(300);
    }
}
