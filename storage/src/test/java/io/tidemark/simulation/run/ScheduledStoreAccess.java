package io.tidemark.simulation.run;

import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Injects delays, failures and crashes into the store calls of one simulated process. {@link ActorScheduler} decides
 * when each call runs.
 */
final class ScheduledStoreAccess implements StoreInterceptor, RuntimeEnvironment.Sleeper {
    private static final int MAX_LATE_STEPS = 200;
    private static final int MAX_STALL_STEPS = 300;
    private static final List<Loss> WRITE_FAULTS =
            List.of(Loss.NO_EFFECT, Loss.NO_EFFECT_UNKNOWN, Loss.LATE, Loss.LATE, Loss.LOST_REPLY);

    private final ActorScheduler scheduler;
    private final Random random;
    private final SimulatedProcess.FaultRates faults;
    private final FaultInjector injector;
    private boolean crashed;
    private int failures;

    ScheduledStoreAccess(ActorScheduler scheduler, Random random, SimulatedProcess.FaultRates faults) {
        this.scheduler = scheduler;
        this.random = random;
        this.faults = faults;
        this.injector = new FaultInjector()
                .loseIf(this::chooseFault)
                .delayWith(write -> scheduler.later(1 + random.nextInt(MAX_LATE_STEPS), write));
    }

    /** Returns the number of store calls that have failed. */
    int failures() {
        return failures;
    }

    /** Lets the other simulated clients run for a few steps. Ignores the duration, so that no real time passes. */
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
        try {
            return injector.intercept(call, () -> scheduler.observed(action));
        } catch (StoreUnavailableException e) {
            if (crashed) {
                throw new ProcessCrash();
            }
            throw e;
        }
    }

    private Optional<Loss> chooseFault(StoreCall call) {
        if (faults.oneIn() == 0 || random.nextInt(faults.oneIn()) > 0) {
            return Optional.empty();
        }
        failures++;
        crashed = random.nextInt(3) == 0;
        if (!call.isWrite()) {
            return Optional.of(Loss.NO_EFFECT);
        }
        return Optional.of(WRITE_FAULTS.get(random.nextInt(WRITE_FAULTS.size())));
    }
}
