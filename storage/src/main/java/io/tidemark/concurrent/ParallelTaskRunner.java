package io.tidemark.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Runs tasks in parallel and waits for all of them, so that no task outlives its request.
 *
 * <p>The calling thread runs the tasks that no other thread has started. Otherwise nested use of this class would
 * deadlock when all threads of the executor are busy.
 */
public final class ParallelTaskRunner {
    /** For tasks that take less time than a switch of threads. They run in their order, up to the first failure. */
    public static final Executor CALLER = Runnable::run;

    private ParallelTaskRunner() {}

    /**
     * Calls the function for each element, in parallel.
     *
     * @return the results in the order of the elements
     * @throws RuntimeException the first failure in list order, thrown after all calls have ended
     */
    public static <T, R> List<R> map(Executor executor, List<T> elements, Function<T, R> call) {
        if (elements.size() == 1 || executor.equals(CALLER)) {
            List<R> results = new ArrayList<>(elements.size());
            for (T element : elements) {
                results.add(call.apply(element));
            }
            return results;
        }
        List<FutureTask<R>> tasks = new ArrayList<>(elements.size());
        for (T element : elements) {
            tasks.add(new FutureTask<>(CpuBudget.shared(() -> call.apply(element))::get));
        }
        for (int i = 1; i < tasks.size(); i++) {
            submit(executor, tasks.get(i));
        }
        tasks.forEach(FutureTask::run);
        return results(tasks);
    }

    /**
     * Calls the function for each element, in groups of {@code groupSize} elements. The calls of one group run in
     * parallel. The next group starts after all of them have ended. This limits the memory that the calls need. After a
     * failure, no further group is started.
     */
    public static <T, R> List<R> map(Executor executor, int groupSize, List<T> elements, Function<T, R> call) {
        List<R> results = new ArrayList<>(elements.size());
        for (int from = 0; from < elements.size(); from += groupSize) {
            int to = Math.min(from + groupSize, elements.size());
            results.addAll(map(executor, elements.subList(from, to), call));
        }
        return results;
    }

    /** Runs the first task in the calling thread, and the second beside it. */
    public static void runBoth(Executor executor, Runnable first, Runnable second) {
        map(executor, List.of(first, second), task -> {
            task.run();
            return task;
        });
    }

    public static void submit(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            // the executor cannot start another thread, so the calling thread will run this task
        }
    }

    private static <R> List<R> results(List<FutureTask<R>> tasks) {
        List<R> results = new ArrayList<>(tasks.size());
        List<Throwable> failures = new ArrayList<>();
        boolean interrupted = false;
        for (FutureTask<R> task : tasks) {
            while (true) {
                try {
                    results.add(task.get());
                    break;
                } catch (ExecutionException e) {
                    failures.add(e.getCause() == null ? e : e.getCause());
                    break;
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (!failures.isEmpty()) {
            throw unchecked(failures.get(0));
        }
        return results;
    }

    public static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException exception ? exception : new IllegalStateException(failure);
    }
}
