package io.tidemark.simulation.run;

import io.tidemark.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The background threads of a simulated server. Its tasks run on the actors that wait for its answers, so the
 * {@link ActorScheduler} decides their order too. Only the actor that has the turn may use it.
 */
final class ClientDrivenScheduler implements Scheduler {
    private static final Duration STEP = Duration.ofMillis(10);

    private final ActorScheduler actors;
    private final List<Task> tasks = new ArrayList<>();

    private record Task(long notBefore, Runnable action) {}

    ClientDrivenScheduler(ActorScheduler actors) {
        this.actors = actors;
    }

    @Override
    public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        tasks.add(new Task(actors.step() + (delay.isZero() ? 0 : 1 + delay.dividedBy(STEP)), task));
    }

    /** Runs tasks until the answer is there, and returns it. */
    <T> T await(CompletableFuture<T> answer) {
        while (!answer.isDone()) {
            Optional<Task> next = tasks.stream()
                    .filter(task -> task.notBefore() <= actors.step())
                    .findFirst();
            next.ifPresent(tasks::remove);
            next.ifPresentOrElse(task -> task.action().run(), () -> actors.awaitTurn(1));
        }
        Throwable failure = answer.handle((_, thrown) -> thrown).join();
        if (failure != null && (failure instanceof ProcessCrash || failure.getCause() instanceof ProcessCrash)) {
            throw new ProcessCrash();
        }
        return answer.join();
    }
}
