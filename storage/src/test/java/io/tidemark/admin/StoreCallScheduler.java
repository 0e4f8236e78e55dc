package io.tidemark.admin;

import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.run.ActorScheduler;
import io.tidemark.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Runs several operations concurrently, but only one store call at a time. The seed decides which operation makes the
 * next call and which one crashes, so a failed test can be repeated.
 */
final class StoreCallScheduler {
    private final Random random;
    private final int stopOneIn;
    private final Runnable invariant;
    private final ActorScheduler scheduler;

    /**
     * Creates a scheduler for one call of {@link #run}.
     *
     * @param stopOneIn the crash rate: 20 means a 1 in 20 chance before and after each store call. 0 disables crashes.
     * @param invariant a check that runs after each store call
     */
    StoreCallScheduler(long seed, int stopOneIn, Runnable invariant) {
        this.random = new Random(seed);
        this.stopOneIn = stopOneIn;
        this.invariant = invariant;
        this.scheduler = new ActorScheduler(random, () -> {});
    }

    /**
     * Returns the interceptor for one concurrent operation, such as creating a topic. The operation must make all its
     * store calls through this interceptor. Each call then waits for its turn, and may get a simulated crash.
     */
    StoreInterceptor newOperation() {
        FaultInjector faults = new FaultInjector().beforeEach((_, _) -> scheduler.awaitTurn(0));
        return faults.loseIf(_ -> crash(faults.triggered()))
                .before(new FaultInjector().afterEach(_ -> invariant.run()));
    }

    /**
     * Runs the operations concurrently, until each has finished or crashed.
     *
     * @param actions one for each call of {@link #newOperation}, in the same order
     */
    void run(List<Runnable> actions) throws InterruptedException {
        List<Runnable> actors = new ArrayList<>();
        actions.forEach(action -> actors.add(() -> runUntilStopped(action)));
        scheduler.run(actors);
    }

    private static void runUntilStopped(Runnable action) {
        try {
            action.run();
        } catch (StoreUnavailableException stopped) {
            // expected: this exception simulates a crash of the operation
        }
    }

    /**
     * Decides at random whether the code under test crashes just before or just after a store call. Once it has
     * crashed, all its later store calls fail.
     */
    private Optional<Loss> crash(boolean hasCrashed) {
        if (hasCrashed || stops()) {
            return Optional.of(Loss.NO_EFFECT_UNKNOWN);
        }
        return stops() ? Optional.of(Loss.LOST_REPLY) : Optional.empty();
    }

    private boolean stops() {
        return stopOneIn > 0 && random.nextInt(stopOneIn) == 0;
    }
}
