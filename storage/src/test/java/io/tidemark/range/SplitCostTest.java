package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.range.RangeQuery.Order;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.ItemQueryResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what a page costs whose token has one cursor, in a process that has not seen the read before. */
@Isolated
final class SplitCostTest {
    private final List<RangeRecord> records = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void itemsBehindTheEndOfACursorCostNothing(boolean isMerged) {
        TimedLog log = new TimedLog(1);
        appendItems(log, 4, isMerged);
        RangeQuery query = CountedRead.query(log, TimeRange.ALL, Order.TIME);
        double inShortLog = read(log, query, 5, 35, Integer.MAX_VALUE).units();

        appendItems(log, 64, isMerged);

        assertThat(read(log, query, 5, 35, Integer.MAX_VALUE).units()).isEqualTo(inShortLog);
        assertThat(records).hasSize(30);
    }

    @Test
    void cursorBackwardsLoadsOnlyTheTwoLargeSegmentsThatItCrosses() {
        TimedLog log = new TimedLog(1);
        for (int segment = 0; segment < 5; segment++) {
            log.append(10, 1, 900_000).merge();
        }
        List<ItemQueryResult> answers = new ArrayList<>();
        RangeQuery query = CountedRead.query(log, TimeRange.ALL, Order.NEWEST);
        TestProcess reader = log.process(new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                T result = action.get();
                if (result instanceof ItemQueryResult items) {
                    answers.add(items);
                }
                return result;
            }
        });

        RangePage page =
                TestEnvironment.value(reader.readRange(query, token(log, query, 39, 41), CountedRead.limits(10)));

        assertThat(page.records()).hasSize(2);
        assertThat(answers).flatMap(ItemQueryResult::entries).hasSize(2);
    }

    @Test
    void oneCursorOfAWideTopicGetsTheWholePage() {
        List<RemoteProcess.Cost> costs = new ArrayList<>();
        for (int partitions : List.of(1, 16)) {
            TimedLog log = new TimedLog(partitions);
            for (int segment = 0; segment < 10; segment++) {
                log.append(1, 10, 500).merge();
            }
            costs.add(read(log, CountedRead.query(log, TimeRange.ALL, Order.TIME), 0, 100, 100));
            assertThat(records).hasSize(100);
        }

        assertThat(costs.get(1).roundTrips()).isEqualTo(costs.get(0).roundTrips());
    }

    private static void appendItems(TimedLog log, int count, boolean isMerged) {
        for (int i = 0; i < count; i++) {
            log.append(1, 10, 500).passes(Duration.ofHours(1));
            if (isMerged) {
                log.merge();
            } else {
                log.run(StoreInterceptor.NONE, MaintenanceStepName.SEAL);
            }
        }
    }

    private static Optional<String> token(TimedLog log, RangeQuery query, long from, long end) {
        long timeMs = query.isBackward() ? Long.MAX_VALUE : 0;
        return Optional.of(PageToken.encode(log.topic(), query, List.of(new PartitionCursor(0, from, end, timeMs))));
    }

    private RemoteProcess.Cost read(TimedLog log, RangeQuery query, long from, long end, int limit) {
        RemoteProcess process = new RemoteProcess(log);
        records.clear();
        return process.cost(() -> records.addAll(TestEnvironment.value(
                        process.tidemark.readRange(query, token(log, query, from, end), CountedRead.limits(limit)))
                .records()));
    }
}
