package io.tidemark.simulation.run;

import io.tidemark.store.ConditionWaiter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides which simulated client (actor) runs next. Each actor has its own thread, but only one actor runs at a time.
 * One random source makes all choices, so the same seed always gives the same order.
 *
 * <p>Time is counted in steps. In one step, one actor runs until it calls {@link #awaitTurn} or finishes.
 */
public final class ActorScheduler {
    private static final long TIMEOUT_SECONDS = ConditionWaiter.PATIENCE.toSeconds();

    /** Index of the simulated client (actor) that the current thread runs. */
    private final ThreadLocal<Integer> currentActor = new ThreadLocal<>();

    private final Random random;
    private final Runnable observer;
    private final Semaphore arrivals = new Semaphore(0);
    private final Queue<Turn> arrived = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final List<DelayedRequest> late = new ArrayList<>();

    // These fields need no lock, because they change only while no simulated client runs. The semaphores make each
    // change visible to the clients' threads.
    private boolean stopping;
    private long step;

    /**
     * Message from a simulated client (actor) to the scheduler: it waits for its next turn, or it has finished.
     *
     * @param notBefore the scheduler step until which the actor wants to pause
     * @param granted the scheduler releases this semaphore to let the actor run
     */
    private record Turn(int actor, long notBefore, boolean ended, Semaphore granted) {}

    private record DelayedRequest(long step, Supplier<?> request) {}

    /** @param observer runs after each store call, for example to check the stored data */
    public ActorScheduler(Random random, Runnable observer) {
        this.random = random;
        this.observer = observer;
    }

    /**
     * Runs all simulated clients (actors) until they finish. A simulated fault can delay the effect of a store call.
     * Calls that are still delayed at the end take effect then.
     */
    public void run(List<Runnable> actors) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < actors.size(); i++) {
            int actor = i;
            threads.add(new Thread(() -> act(actor, actors.get(actor)), "actor-" + i));
        }
        threads.forEach(Thread::start);
        grantTurns(actors.size());
        for (Thread thread : threads) {
            thread.join(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
        }
        land(Long.MAX_VALUE);
        if (!failures.isEmpty()) {
            throw new AssertionError("an actor failed at step " + step, failures.peek());
        }
    }

    /**
     * Blocks the calling simulated client until the scheduler lets it run again.
     *
     * @param stallSteps minimum number of steps to wait. The wait can be shorter if no other client is ready to run.
     */
    public void awaitTurn(int stallSteps) {
        Turn turn = new Turn(currentActor.get(), step + stallSteps, false, new Semaphore(0));
        arrive(turn);
        turn.granted.acquireUninterruptibly();
        if (stopping) {
            throw new ProcessCrash();
        }
    }

    /**
     * Simulates a store call that arrives late: runs {@code request} after {@code steps} scheduler steps. Not
     * thread-safe: only the simulated client that has the turn may call this method.
     */
    void later(int steps, Supplier<?> request) {
        late.add(new DelayedRequest(step + steps, request));
    }

    /**
     * Runs a store call and returns its result. After the call, runs the callback that the test passed to the
     * constructor, for example to check the stored data.
     */
    public <T> T observed(Supplier<T> call) {
        T answer = call.get();
        observer.run();
        return answer;
    }

    public long step() {
        return step;
    }

    private void act(int actor, Runnable actions) {
        currentActor.set(actor);
        try {
            awaitTurn(0);
            actions.run();
        } catch (ProcessCrash stopped) {
            // Not a failure of this client: the scheduler throws this to stop all clients after the first failure.
        } catch (RuntimeException | Error failure) {
            failures.add(failure);
        }
        arrive(new Turn(actor, 0, true, new Semaphore(0)));
    }

    private void arrive(Turn turn) {
        arrived.add(turn);
        arrivals.release();
    }

    private void grantTurns(int actors) throws InterruptedException {
        List<Turn> waiting = new ArrayList<>();
        int running = actors;
        int expected = actors;
        while (running > 0) {
            if (!arrivals.tryAcquire(expected, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("an actor did not return from step " + step);
            }
            for (; expected > 0; expected--) {
                Turn turn = arrived.remove();
                if (turn.ended) {
                    running--;
                } else {
                    waiting.add(turn);
                }
            }
            endStep();
            if (running > 0) {
                chosen(waiting).granted.release();
                expected = 1;
            }
        }
    }

    private void endStep() {
        if (stopping) {
            return;
        }
        try {
            step++;
            land(step);
        } catch (RuntimeException | Error failure) {
            failures.add(failure);
        }
        stopping = !failures.isEmpty();
    }

    private Turn chosen(List<Turn> waiting) {
        waiting.sort(Comparator.comparingInt(Turn::actor));
        List<Turn> ready =
                waiting.stream().filter(turn -> turn.notBefore <= step).toList();
        List<Turn> from = ready.isEmpty() ? waiting : ready;
        Turn turn = from.get(random.nextInt(from.size()));
        waiting.remove(turn);
        return turn;
    }

    private void land(long upTo) {
        List<DelayedRequest> due =
                late.stream().filter(request -> request.step <= upTo).toList();
        late.removeAll(due);
        for (DelayedRequest delayed : due) {
            var _ = delayed.request.get();
        }
    }
}
