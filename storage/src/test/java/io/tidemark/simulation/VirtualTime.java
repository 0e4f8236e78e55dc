package io.tidemark.simulation;

import io.tidemark.concurrent.DaemonThreadFactory;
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
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Simulated time for tests with several threads, which are called actors. Only one actor runs at a time. When all
 * actors wait, the time jumps to the end of the shortest wait. So the actors always run in the same order, and no real
 * time passes.
 *
 * <p>A test either gives all its work to {@link #run}, or moves the time step by step with {@link #advance}. Only the
 * test's thread and the actors may call this class.
 */
public final class VirtualTime implements RuntimeEnvironment.Sleeper, Scheduler {
    private final Queue<Wait> waiting =
            new PriorityQueue<>(Comparator.comparing(Wait::end).thenComparingLong(Wait::number));
    private final Semaphore turnEnded = new Semaphore(0);
    private final List<Throwable> failures = new ArrayList<>();

    // These fields need no lock, because only one thread runs at a time. The semaphores make each change visible to the
    // next thread.
    private Duration now = Duration.ZERO;
    private long waits;
    private boolean isRunning;

    private final Consumer<Duration> whenTimePasses;

    public VirtualTime() {
        this(_ -> {});
    }

    /** @param whenTimePasses gets each jump of the time in whole milliseconds, for example to move a clock */
    public VirtualTime(Consumer<Duration> whenTimePasses) {
        this.whenTimePasses = whenTimePasses;
    }

    private record Wait(Duration end, long number, Runnable resume) {}

    /** Runs each task on its own thread in simulated time, until all have finished. Throws if a task has failed. */
    public void run(List<Runnable> actors) throws InterruptedException {
        actors.forEach(this::execute);
        giveTurnsWhile(_ -> true);
    }

    /** Lets the time pass, and runs the actors whose wait ends in it. Throws if one has failed. Not for actors. */
    public void advance(Duration duration) {
        Duration end = after(duration);
        try {
            giveTurnsWhile(next -> next.end().compareTo(end) <= 0);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("the test was interrupted at " + now, e);
        }
        jumpTo(end);
    }

    /** Returns the simulated time since the start. */
    public Duration elapsed() {
        return now;
    }

    private void giveTurnsWhile(Predicate<Wait> isDue) throws InterruptedException {
        isRunning = true;
        while (!waiting.isEmpty() && isDue.test(waiting.element())) {
            Wait first = waiting.remove();
            jumpTo(first.end());
            first.resume().run();
            if (!turnEnded.tryAcquire(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("an actor did not return at " + now);
            }
        }
        isRunning = false;
        if (!failures.isEmpty()) {
            throw new AssertionError("an actor failed", failures.get(0));
        }
    }

    private void jumpTo(Duration time) {
        whenTimePasses.accept(Duration.ofMillis(time.toMillis() - now.toMillis()));
        now = time;
    }

    @Override
    public void execute(Runnable actor) {
        schedule(Duration.ZERO, actor);
    }

    /** Adds an actor that starts after the delay. A running actor may call this too. */
    @Override
    public void schedule(Duration delay, Runnable actor) {
        ThreadFactory threads = new DaemonThreadFactory("actor-" + waits);
        resumeAfter(delay, () -> threads.newThread(() -> act(actor)).start());
    }

    /** Makes the calling thread wait for this duration of simulated time. Actors run meanwhile. */
    @Override
    public void sleep(Duration duration) {
        if (!isRunning) {
            // No actor has the turn, so the caller is the test.
            advance(duration);
            return;
        }
        Semaphore over = new Semaphore(0);
        resumeAfter(duration, over::release);
        turnEnded.release();
        over.acquireUninterruptibly();
    }

    /** Makes an actor wait for the future. */
    @Override
    public void await(CompletableFuture<?> future) {
        if (future.isDone()) {
            return;
        }
        Semaphore over = new Semaphore(0);
        CompletableFuture<?> _ = future.whenComplete((_, _) -> resumeAfter(Duration.ZERO, over::release));
        turnEnded.release();
        over.acquireUninterruptibly();
    }

    private void resumeAfter(Duration delay, Runnable resume) {
        waiting.add(new Wait(after(delay), waits++, resume));
    }

    private Duration after(Duration delay) {
        return delay.isNegative() ? now : now.plus(delay);
    }

    private void act(Runnable actor) {
        try {
            actor.run();
        } catch (RuntimeException | Error failure) {
            failures.add(failure);
        }
        turnEnded.release();
    }
}
