package io.tidemark.simulation;

import io.tidemark.concurrent.Scheduler;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Simulated time for tests with several threads, which are called actors. Only one actor runs at a time. When all
 * actors wait, the time jumps to the end of the shortest wait. So the actors always run in the same order, and no real
 * time passes.
 */
public final class VirtualTime implements RuntimeEnvironment.Sleeper, Scheduler {
    private final Queue<Wait> waiting =
            new PriorityQueue<>(Comparator.comparing(Wait::end).thenComparing(Wait::number));
    private final Semaphore turnEnded = new Semaphore(0);
    private final List<Throwable> failures = new ArrayList<>();

    // These fields need no lock, because only one thread runs at a time. The semaphores make each change visible to the
    // next thread.
    private Duration now = Duration.ZERO;
    private long waits;

    private final Consumer<Duration> whenTimePasses;

    public VirtualTime() {
        this(passed -> {});
    }

    /** @param whenTimePasses gets each jump of the time in whole milliseconds, for example to move a clock */
    public VirtualTime(Consumer<Duration> whenTimePasses) {
        this.whenTimePasses = whenTimePasses;
    }

    private record Wait(Duration end, long number, Semaphore over) {}

    /** Runs each task on its own thread in simulated time, until all have finished. Throws if a task has failed. */
    public void run(List<Runnable> actors) throws InterruptedException {
        actors.forEach(this::execute);
        for (Wait first = waiting.poll(); first != null; first = waiting.poll()) {
            whenTimePasses.accept(Duration.ofMillis(first.end().toMillis() - now.toMillis()));
            now = first.end();
            first.over().release();
            if (!turnEnded.tryAcquire(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("an actor did not return at " + now);
            }
        }
        if (!failures.isEmpty()) {
            throw new AssertionError("an actor failed", failures.get(0));
        }
    }

    @Override
    public void execute(Runnable actor) {
        schedule(Duration.ZERO, actor);
    }

    /** Adds an actor that starts after the delay. A running actor may call this too. */
    @Override
    public void schedule(Duration delay, Runnable actor) {
        Wait start = waitFor(delay);
        new Thread(() -> act(start, actor), "actor-" + start.number()).start();
    }

    /** Makes the calling thread wait for this duration of simulated time. Other test threads can run meanwhile. */
    @Override
    public void sleep(Duration duration) {
        Wait wait = waitFor(duration);
        turnEnded.release();
        wait.over().acquireUninterruptibly();
    }

    @Override
    public void await(CompletableFuture<?> future) {
        if (future.isDone()) {
            return;
        }
        Semaphore over = new Semaphore(0);
        CompletableFuture<?> unused =
                future.whenComplete((result, failure) -> waiting.add(new Wait(now, waits++, over)));
        turnEnded.release();
        over.acquireUninterruptibly();
    }

    private Wait waitFor(Duration duration) {
        Wait wait = new Wait(now.plus(duration), waits++, new Semaphore(0));
        waiting.add(wait);
        return wait;
    }

    private void act(Wait start, Runnable actor) {
        start.over().acquireUninterruptibly();
        try {
            actor.run();
        } catch (RuntimeException | Error failure) {
            failures.add(failure);
        }
        turnEnded.release();
    }
}
