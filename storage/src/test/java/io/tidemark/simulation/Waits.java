package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Counts how long an operation waits for its stores, without sleeping. The table answers after 6 ms, and the bucket after
 * 30 ms with 80 MB/s. Up to 128 calls run side by side, as on AWS.
 *
 * <p>Each task has its own thread, and time passes only while all of them wait. So load changes no count. Other tests
 * can take the spare memory of the JVM, so a class that uses this must be {@code @Isolated}.
 */
public final class Waits implements StoreInterceptor, Executor, RuntimeEnvironment.Sleeper {
    private static final long TABLE_MICROS = 6_000;
    private static final long BUCKET_MICROS = 30_000;
    private static final long BYTES_PER_MICRO = 80;
    private static final int CONNECTIONS = 128;

    private final Queue<Reply> replies =
            new PriorityQueue<>(Comparator.comparingLong(Reply::micros).thenComparingLong(Reply::number));
    private final Queue<Reply> connections = new PriorityQueue<>(Comparator.comparingLong(Reply::micros));
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private long micros;
    private long coreFreeMicros;
    private int roundTrips;
    private long calls;

    /** @param roundTrips the longest chain of calls of which each began after the reply to the one before */
    public record Count(int roundTrips, Duration time) {}

    private record Reply(long micros, long number, int roundTrips, FutureTask<Boolean> arrival) {}

    /** Runs the operation. Fails if one of its calls or tasks outlives it. */
    public Count count(Runnable operation) {
        micros = 0;
        coreFreeMicros = 0;
        roundTrips = 0;
        connections.clear();
        FutureTask<Boolean> whole = new FutureTask<>(operation, true);
        execute(whole);
        while (settle(whole)) {
            Reply reply = nextReply();
            reply.arrival().run();
        }
        join(whole);
        assertThat(threads).as("tasks that run on after the answer").isEmpty();
        return new Count(roundTrips, Duration.ofNanos(1_000 * micros));
    }

    /** Waits until no thread can go on. Returns whether the operation still needs a reply. */
    private boolean settle(Future<?> whole) {
        // A thread can wake one that was already looked at. So two looks in a row must see the same.
        List<Object> before = List.of();
        while (true) {
            List<Object> now = threads.stream().map(this::awaitStop).toList();
            if (now.equals(before)) {
                return !whole.isDone();
            }
            before = now;
        }
    }

    /** Returns what the thread waits for, or the thread itself if it has ended. */
    @SuppressWarnings("FutureReturnValueIgnored") // only its identity is needed
    private Object awaitStop(Thread thread) {
        for (int looks = 0; threads.contains(thread); looks++) {
            if (LockSupport.getBlocker(thread) instanceof FutureTask<?> task && !task.isDone()) {
                return task;
            }
            assertThat(Thread.currentThread().isInterrupted())
                    .as("the test has timed out")
                    .isFalse();
            LockSupport.parkNanos(Math.min(1_000_000, 10_000L * looks));
        }
        return thread;
    }

    private synchronized Reply nextReply() {
        Reply reply = replies.remove();
        micros = reply.micros();
        roundTrips = Math.max(roundTrips, reply.roundTrips());
        return reply;
    }

    /** Returns when the task waits or has ended. */
    @Override
    public void execute(Runnable task) {
        Thread thread = new DaemonThreadFactory("counted").newThread(() -> {
            try {
                task.run();
            } finally {
                threads.remove(Thread.currentThread());
            }
        });
        threads.add(thread);
        thread.start();
        awaitStop(thread);
    }

    @Override
    public <T> T intercept(StoreCall call, Supplier<T> action) {
        T result = action.get();
        long bytes =
                result instanceof Optional<?> found && found.orElse(null) instanceof Bytes content ? content.size() : 0;
        boolean isBucket = call.isForObjects() && !call.key().startsWith("D#");
        join(send(isBucket ? BUCKET_MICROS + bytes / BYTES_PER_MICRO : TABLE_MICROS)
                .arrival());
        return result;
    }

    private synchronized Reply send(long durationMicros) {
        Reply reply = after(micros + durationMicros, roundTrips + 1);
        if (connections.size() == CONNECTIONS) {
            Reply last = connections.remove();
            if (last.micros() > micros) {
                reply = after(last.micros() + durationMicros, last.roundTrips() + 1);
            }
        }
        connections.add(reply);
        replies.add(reply);
        return reply;
    }

    private Reply after(long endMicros, int trips) {
        return new Reply(endMicros, calls++, trips, new FutureTask<>(() -> true));
    }

    /** Returns the time since the operation began. */
    public synchronized Duration elapsed() {
        return Duration.ofNanos(1_000 * micros);
    }

    /** Waits as if a call took this long. */
    public void pass(Duration duration) {
        join(send(duration.toNanos() / 1_000).arrival());
    }

    /** Lets the calling thread compute for this time. All threads share one core, as in a function. */
    public void work(Duration duration) {
        join(takeCore(duration.toNanos() / 1_000).arrival());
    }

    private synchronized Reply takeCore(long durationMicros) {
        coreFreeMicros = Math.max(micros, coreFreeMicros) + durationMicros;
        Reply reply = after(coreFreeMicros, roundTrips);
        replies.add(reply);
        return reply;
    }

    /** A pause is no wait for a store. */
    @Override
    public void sleep(Duration duration) {}

    @Override
    public void await(CompletableFuture<?> future) {
        FutureTask<Boolean> done = new FutureTask<>(() -> true);
        CompletableFuture<?> _ = future.whenComplete((_, _) -> done.run());
        join(done);
    }

    private static void join(Future<?> task) {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
