package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class FaultInjectorTest {
    private static final int CALLS = 3_000;
    private static final StoreCall WRITE = new StoreCall(CallType.UPDATE, "p s");
    private static final StoreCall READ = new StoreCall(CallType.GET, "p s");

    private final FaultInjector faults = new FaultInjector().loseAtRandom(new SplittableRandom(5), 3);
    private int applied;

    @Test
    void injectedWriteFailureWithUnknownEffectStillAppliesTheWrite() {
        Map<Effect, Integer> lost = call(WRITE, CALLS);

        int notSent = lost.getOrDefault(Effect.NONE, 0);
        int unknown = lost.getOrDefault(Effect.UNKNOWN, 0);
        assertThat(notSent + unknown).isBetween(CALLS / 4, CALLS / 2);
        assertThat(unknown).isBetween(notSent, 3 * notSent);
        faults.applyLateCalls();
        assertThat(applied).isEqualTo(CALLS - notSent);
    }

    @Test
    void injectedReadFailureIsAlwaysReportedAsSafeToRetry() {
        assertThat(call(READ, CALLS)).containsOnlyKeys(Effect.NONE);
    }

    @Test
    void delayedWriteEventuallyTakesEffect() {
        int calls = 0;
        int notSent = 0;
        while (applied == calls - notSent) {
            notSent += call(WRITE, 1).getOrDefault(Effect.NONE, 0);
            calls++;
        }
        faults.heal();

        assertThat(call(WRITE, 4)).isEmpty();

        assertThat(applied).isEqualTo(calls + 4 - notSent);
    }

    private Map<Effect, Integer> call(StoreCall call, int times) {
        Map<Effect, Integer> lost = new EnumMap<>(Effect.class);
        for (int i = 0; i < times; i++) {
            try {
                int _ = faults.intercept(call, () -> ++applied);
            } catch (StoreUnavailableException e) {
                lost.merge(e.effect(), 1, Integer::sum);
            }
        }
        return lost;
    }
}
