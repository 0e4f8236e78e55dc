package io.tidemark.simulation.queue;

import io.tidemark.simulation.StoreCall;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Faults that last for a while, and then end for good: the store is away or slow, and the function is throttled. Each
 * begins at a store call, so also between the steps of a request.
 */
final class Troubles {
    private static final int BEGINS_ONE_IN = 25;
    private static final int MAX_TROUBLES = 4;
    private static final int MAX_MS = 100_000;
    private static final int SLOW_REQUEST_MS = 1_500;
    private static final int MIN_GAP_MS = 15_000;

    private enum Kind {
        OUTAGE,
        SLOW_STORE,
        THROTTLING,
        CRASH
    }

    private final QueueSimulation simulation;
    private final Random random;
    private final boolean hasCrashes;
    private Kind kind = Kind.OUTAGE;
    private long untilMs;
    private long lastCrashMs;
    private int left = MAX_TROUBLES;

    Troubles(QueueSimulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random();
        this.hasCrashes = random.nextInt(4) == 0;
    }

    /** Lets no further trouble begin, and waits for the end of the last. */
    void end() {
        left = 0;
        simulation.pause(untilMs - simulation.nowMs());
    }

    boolean areOver() {
        return left == 0 && simulation.nowMs() >= untilMs;
    }

    long lastCrashMs() {
        return lastCrashMs;
    }

    boolean throttlesFunction() {
        return is(Kind.THROTTLING);
    }

    private boolean is(Kind wanted) {
        return kind == wanted && simulation.nowMs() < untilMs;
    }

    <T> T intercept(StoreCall call, Supplier<T> action, Runnable crash) {
        if (is(Kind.SLOW_STORE)) {
            simulation.pause(SLOW_REQUEST_MS);
        }
        if (left > 0 && simulation.nowMs() > untilMs + MIN_GAP_MS && random.nextInt(BEGINS_ONE_IN) == 0) {
            left--;
            kind = Kind.values()[random.nextInt(hasCrashes ? 4 : 3)];
            untilMs = simulation.nowMs() + random.nextInt(MAX_MS);
            simulation.model().count(kind.name());
            if (kind == Kind.CRASH) {
                lastCrashMs = simulation.nowMs();
                crash.run();
            }
            if (kind == Kind.OUTAGE && call.isWrite() && random.nextBoolean()) {
                var _ = action.get();
            }
        }
        if (is(Kind.OUTAGE)) {
            throw new StoreUnavailableException(call.isWrite() ? Effect.UNKNOWN : Effect.NONE, "no reply to " + call);
        }
        return action.get();
    }
}
