package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.LogSegment;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** Tests that the lag of maintenance shows passes that fall behind, although each run renews their queue entry. */
final class CompactionLagTest {
    private static final Duration ALARM = Duration.ofHours(1);

    private final CompactedTopicEnvironment env = new CompactedTopicEnvironment(7, "segment.ms", "1");

    @Test
    void lagGrowsWhileSegmentsComeFasterThanPassesEnd() {
        List<Duration> lags = lagsOfRuns(40, _ -> true);

        assertThat(lags.subList(30, 40)).allMatch(lag -> lag.compareTo(ALARM) > 0);
        assertThat(lags.get(39)).isGreaterThan(lags.get(20));
        env.runDue(StoreInterceptor.NONE);
        env.passes(Duration.ofMinutes(10));
        assertThat(env.runDue(StoreInterceptor.NONE).lags().oldestDue().orElse(Duration.ZERO))
                .isLessThan(ALARM);
    }

    @Test
    void passOfSeveralHoursIsNoLagIfNothingWaitsBehindIt() {
        for (int i = 0; i < 20; i++) {
            env.append("old" + i + "=v@1");
            env.merge();
        }
        env.compact();
        env.configure("min.cleanable.dirty.ratio", "0");

        assertThat(lagsOfRuns(15, run -> run == 0).subList(1, 15)).allMatch(lag -> lag.compareTo(ALARM) < 0);
        assertThat(env.offsets().cleaned()).as("the pass is not over").isEqualTo(20);
    }

    /** A read of a segment takes the whole time of a run. */
    private List<Duration> lagsOfRuns(int runs, IntPredicate appends) {
        List<Duration> lags = new ArrayList<>();
        for (int run = 0; run < runs; run++) {
            if (appends.test(run)) {
                env.append("k" + run + "=v@1");
            }
            env.passes(Duration.ofMinutes(11));
            MaintenanceReport report = env.runDue(new FaultInjector()
                    .beforeFirst(
                            call -> call.kind() == StoreCall.CallType.GET_OBJECT
                                    && call.key().startsWith(LogSegment.KEY_PREFIX),
                            () -> env.passes(Duration.ofMinutes(9))));
            assertThat(report.failed()).isEmpty();
            lags.add(report.lags().oldestDue().orElse(Duration.ZERO));
        }
        return lags;
    }

    @Test
    void mapOfKeysGrowsWithTheMemory() {
        assertThat(MaintenanceSettings.USUAL.compactionMapBytes())
                .isEqualTo(Runtime.getRuntime().maxMemory() / 8);
        assertThat(MaintenanceSettings.USUAL.withMergeMemoryBytes(2L << 30).compactionMapBytes())
                .isEqualTo(1 << 30);
        assertThat(MaintenanceSettings.USUAL.withMergeMemoryBytes(64L << 30).compactionMapBytes())
                .isEqualTo(Integer.MAX_VALUE);
    }
}
