package io.tidemark.queue.function;

import io.tidemark.delivery.DeliveryMemory;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls of one run, from their start until their answer is stored. Each has a thread. Not thread-safe. */
final class RunningCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningCalls.class);

    private final SubscriberInvoker invoker;
    private final Executor threads;
    private final DeliveryMemory memory;
    private final RuntimeEnvironment environment;
    private final List<Started> started = new ArrayList<>();
    private long lastEndMs;
    private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(true);

    /** @param untilMs when the call has ended at the latest. It differs for each call of a run. */
    record Started(
            Call call, CompletableFuture<Response> response, int sizeBytes, long atMs, long untilMs, boolean isMade) {}

    RunningCalls(SubscriberInvoker invoker, Executor threads, DeliveryMemory memory, RuntimeEnvironment environment) {
        this.invoker = invoker;
        this.threads = threads;
        this.memory = memory;
        this.environment = environment;
    }

    /** Runs an action that reads up to one event of records. Returns false if there is no memory for that. */
    boolean withCapacity(Runnable action) {
        if (!memory.tryAdd(
                EventCapacity.BYTES,
                started.stream().mapToLong(Started::sizeBytes).sum())) {
            return false;
        }
        try {
            action.run();
            return true;
        } finally {
            memory.release(EventCapacity.BYTES);
        }
    }

    void start(String function, Call call) {
        CompletableFuture<Response> response = call.sent().isEmpty()
                ? CompletableFuture.completedFuture(new Response.Handled())
                : onThread(() -> invoker.call(function, call.sent()))
                        .map(running -> running.exceptionally(RunningCalls::unexpected))
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                new Response.Unavailable("no thread is available to invoke the function", false)));
        add(call, response, /* isMade= */ true);
    }

    /** Adds a call that is not made. */
    void refuse(Call call, String error) {
        add(call, CompletableFuture.completedFuture(new Response.Unavailable(error, false)), /* isMade= */ false);
    }

    private void add(Call call, CompletableFuture<Response> response, boolean isMade) {
        lastEndMs = Math.max(lastEndMs + 1, environment.clock().millis() + SubscriberInvoker.CALL_TIMEOUT.toMillis());
        Started one = new Started(
                call, response, call.sizeBytes(), environment.clock().millis(), lastEndMs, isMade);
        memory.add(one.sizeBytes());
        started.add(one);
    }

    private <T> Optional<CompletableFuture<T>> onThread(Supplier<T> task) {
        try {
            return Optional.of(CompletableFuture.supplyAsync(task, threads));
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            return Optional.empty();
        }
    }

    /** The function may have run. So the delivery counts, or the records could come again for ever. */
    private static Response unexpected(Throwable failure) {
        LOG.error("a function invocation failed unexpectedly", failure);
        return new Response.Failed(Optional.empty(), "the invocation failed unexpectedly; the log has the details");
    }

    boolean hasEnded() {
        return !ended(1).isEmpty();
    }

    /** Returns calls that have their answer. They count until {@link #remove} is called. */
    List<Started> ended(int most) {
        return started.stream()
                .filter(one -> one.response().isDone())
                .limit(most)
                .toList();
    }

    void remove(Started one) {
        started.remove(one);
        memory.release(one.sizeBytes());
    }

    boolean isEmpty() {
        return started.isEmpty();
    }

    boolean waitsForFunction() {
        return started.stream().anyMatch(one -> !one.response().isDone());
    }

    boolean hasDeadLetters() {
        return started.stream().anyMatch(one -> one.call() instanceof DeadLetterReader.DeadLetterCall);
    }

    int count() {
        return started.size();
    }

    int startedAfter(long timeMs) {
        return (int) started.stream().filter(one -> one.atMs() > timeMs).count();
    }

    /** Returns the time at which all calls have ended. */
    long untilMs() {
        return lastEndMs;
    }

    /** Waits until a call has its answer, but at most for this time. */
    void await(Duration most) {
        if (timer.isDone()) {
            Supplier<Boolean> sleep = () -> {
                environment.sleeper().sleep(most);
                return true;
            };
            timer = onThread(sleep).orElseGet(() -> CompletableFuture.completedFuture(sleep.get()));
        }
        CompletableFuture<?>[] events = Stream.concat(
                        Stream.of(timer), started.stream().map(Started::response))
                .toArray(CompletableFuture<?>[]::new);
        environment.sleeper().await(CompletableFuture.anyOf(events));
    }

    @Override
    public void close() {
        started.forEach(one -> memory.release(one.sizeBytes()));
        started.clear();
    }
}
