package io.tidemark.concurrent;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Group commit: combines the requests of several threads into one commit, to save time and cost. Thread-safe.
 *
 * <p>If no commit is running, a request is committed at once. Requests that arrive during a commit are queued. The
 * first waiting thread then commits the queued requests together. There is no background thread.
 *
 * @param <Q> type of a request
 * @param <R> type of the result of a request
 */
public final class ConcurrentWriteBatcher<Q, R> {
    private final CommitLimits<Q> limits;
    private final Consumer<CompletableFuture<?>> waiter;
    private final Function<List<Q>, List<Supplier<R>>> commit;

    // Write requests are committed in groups, and only a limited number of commits may run at once. At that limit, new
    // requests wait in this queue. Both fields below are guarded by synchronized (queue).
    private final Queue<Waiting<Q, R>> queue = new ArrayDeque<>();
    private int running;

    /**
     * Limits for combining several requests into one commit.
     *
     * @param parallel maximum number of commits that run at the same time
     * @param size returns the size of a request
     * @param maxSize maximum total size of the requests in one commit. A larger request is committed alone.
     */
    public record CommitLimits<Q>(int parallel, ToIntFunction<Q> size, int maxSize) {}

    /**
     * Creates a batcher, which combines the write requests of several threads into one commit.
     *
     * @param waiter blocks until the given future is complete. Tests with simulated time supply their own.
     * @param commit commits a group of requests, and returns one result supplier per request, in order. A supplier that
     *     throws fails only its own request.
     */
    public ConcurrentWriteBatcher(
            CommitLimits<Q> limits,
            Consumer<CompletableFuture<?>> waiter,
            Function<List<Q>, List<Supplier<R>>> commit) {
        this.limits = limits;
        this.waiter = waiter;
        this.commit = commit;
    }

    /** Creates a batcher that runs one commit at a time. Each commit takes all waiting requests. */
    public ConcurrentWriteBatcher(Function<List<Q>, List<Supplier<R>>> commit) {
        this(new CommitLimits<>(1, _ -> 0, 0), CompletableFuture::join, commit);
    }

    /**
     * A request whose thread waits for its result.
     *
     * @param signal wakes the thread. It has the result if another thread has committed the request. It is empty if the
     *     woken thread must now commit the request itself, together with other queued requests.
     */
    private record Waiting<Q, R>(Q request, CompletableFuture<Optional<Supplier<R>>> signal) {}

    /**
     * Commits a request together with those of other threads, and returns its result. Waits for the result even if the
     * thread is interrupted. Otherwise the caller would not know whether the request was committed.
     */
    public R run(Q request) {
        Waiting<Q, R> own = enter(request);
        return own.signal().join().orElseGet(() -> commitGroup(own)).get();
    }

    /**
     * Returns at once if fewer commits are running than the limit allows. Otherwise queues the request and blocks. The
     * wait ends when this thread may commit, or when another thread has committed the request.
     */
    private Waiting<Q, R> enter(Q request) {
        Waiting<Q, R> own = new Waiting<>(request, new CompletableFuture<>());
        synchronized (queue) {
            if (running < limits.parallel()) {
                running++;
                own.signal().complete(Optional.empty());
                return own;
            }
            queue.add(own);
        }
        waiter.accept(own.signal());
        return own;
    }

    private Supplier<R> commitGroup(Waiting<Q, R> own) {
        List<Waiting<Q, R>> group = takeGroup(own);
        List<Supplier<R>> results;
        try {
            results = commit.apply(group.stream().map(Waiting::request).toList());
        } catch (RuntimeException | Error e) {
            results = Collections.nCopies(group.size(), () -> {
                throw e;
            });
        }
        startNext();
        for (int i = 1; i < group.size(); i++) {
            group.get(i).signal().complete(Optional.of(results.get(i)));
        }
        return results.get(0);
    }

    private List<Waiting<Q, R>> takeGroup(Waiting<Q, R> own) {
        List<Waiting<Q, R>> group = new ArrayList<>(List.of(own));
        long size = limits.size().applyAsInt(own.request());
        synchronized (queue) {
            while (!queue.isEmpty()) {
                size += limits.size().applyAsInt(queue.element().request());
                if (size > limits.maxSize()) {
                    break;
                }
                group.add(queue.remove());
            }
        }
        return group;
    }

    /**
     * Lets the first waiting thread, if any, write the next group of queued requests. Called when the previous group's
     * write has ended.
     */
    private void startNext() {
        Optional<Waiting<Q, R>> next;
        synchronized (queue) {
            next = Optional.ofNullable(queue.poll());
            if (next.isEmpty()) {
                running--;
            }
        }
        next.ifPresent(waiting -> waiting.signal().complete(Optional.empty()));
    }
}
