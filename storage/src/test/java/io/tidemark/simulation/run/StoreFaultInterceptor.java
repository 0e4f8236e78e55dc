package io.tidemark.simulation.run;

import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Injects random failures and delays into the store calls of one simulated process. Each call first waits for the
 * {@link ActorScheduler}. Actors can share an instance, because only one actor runs at a time.
 *
 * <p>Unlike {@link io.tidemark.simulation.FaultInjector}, this class lets calls of other processes overtake a delayed
 * call.
 */
final class StoreFaultInterceptor implements StoreInterceptor, RuntimeEnvironment.Sleeper {
    private static final int MAX_LATE_STEPS = 200;
    private static final int MAX_STALL_STEPS = 300;

    private final ActorScheduler scheduler;
    private final Random random;
    private final SimulatedProcess.FaultRates faults;
    private boolean crashed;
    private int failures;

    StoreFaultInterceptor(ActorScheduler scheduler, Random random, SimulatedProcess.FaultRates faults) {
        this.scheduler = scheduler;
        this.random = random;
        this.faults = faults;
    }

    /** Returns the number of store calls that have failed. */
    int failures() {
        return failures;
    }

    /** Pauses the current actor, so that others can continue. */
    @Override
    public void sleep(Duration duration) {
        if (!crashed) {
            scheduler.awaitTurn(random.nextInt(10));
        }
    }

    @Override
    public void await(CompletableFuture<?> future) {
        while (!future.isDone()) {
            scheduler.awaitTurn(1);
        }
    }

    @Override
    public <T> T intercept(StoreCall call, Supplier<T> action) {
        if (crashed) {
            throw new ProcessCrash();
        }
        scheduler.awaitTurn(random.nextInt(faults.stallOneIn()) == 0 ? random.nextInt(MAX_STALL_STEPS) : 0);
        if (crashed) {
            throw new ProcessCrash();
        }
        if (faults.oneIn() == 0 || random.nextInt(faults.oneIn()) > 0) {
            return scheduler.observed(action);
        }
        failures++;
        crashed = random.nextInt(3) == 0;
        boolean effect = call.isWrite() && hasUnknownEffect(action);
        if (crashed) {
            throw new ProcessCrash();
        }
        throw new StoreUnavailableException(effect ? Effect.UNKNOWN : Effect.NONE, "lost " + call);
    }

    /**
     * Chooses at random whether a failed write is lost, applied now, or applied later. Returns true if the error must
     * report the outcome as unknown.
     */
    private boolean hasUnknownEffect(Supplier<?> action) {
        switch (random.nextInt(5)) {
            case 0 -> {
                return false;
            }
            case 1 -> {
                return true;
            }
            case 2, 3 -> {
                scheduler.later(1 + random.nextInt(MAX_LATE_STEPS), action);
                return true;
            }
            default -> {
                scheduler.observed(action);
                return true;
            }
        }
    }
}
