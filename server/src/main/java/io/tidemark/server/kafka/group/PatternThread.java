package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.server.kafka.network.ClientPattern;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/**
 * Matches costly patterns of consumers one after the other, while their requests hold no thread. Thread-safe.
 *
 * <p>Such requests wait, and are not refused, because a member without heartbeats loses its partitions. Kafka's
 * coordinator matches each pattern again, without a limit. It gets them no faster than this one thread passes them.
 *
 * <p>The smallest patterns go first. With many topics, usual ones come here too, and must not wait for all others.
 */
final class PatternThread {
    static final int MAX_WAITING = 256;

    /** A usual pattern needs this for some thousand topics. */
    private static final Duration FIRST_TRY = Duration.ofMillis(10);

    /** Measuring takes time too, and a group can have a pattern for each member. */
    private static final int MAX_MEASURED = 10;

    private final CpuLimit firstTry;
    private final CpuLimit secondTry;
    private final Executor thread;
    private final Executor workers;

    // guarded by this
    private final NavigableSet<Waiting> waiting =
            new TreeSet<>(Comparator.comparingLong(Waiting::size).thenComparingLong(Waiting::number));
    private long arrivals;

    /** @param turn completing it runs the match */
    private record Waiting(long size, long number, CompletableFuture<Boolean> turn) {}

    PatternThread(ThreadFactory threads, Executor workers) {
        this(threads, workers, new CpuLimit(0, FIRST_TRY), CpuLimit.UNSHARED);
    }

    PatternThread(ThreadFactory threads, Executor workers, CpuLimit firstTry, CpuLimit secondTry) {
        this.firstTry = firstTry;
        this.secondTry = secondTry;
        this.thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        this.workers = workers;
    }

    /**
     * Runs the work at once. If it is not short, runs it again on this thread, and completes on a worker.
     *
     * @param patterns returns what the work matches
     */
    <T> CompletableFuture<T> call(Supplier<T> work, Supplier<Set<String>> patterns) {
        try {
            return CompletableFuture.completedFuture(firstTry.call(work));
        } catch (CpuLimitException notShort) {
            CompletableFuture<Boolean> turn = new CompletableFuture<>();
            CompletableFuture<T> matched = turn.thenApply(_ -> tryAgain(work));
            long size = patterns.get().stream()
                    .limit(MAX_MEASURED)
                    .mapToLong(PatternThread::sizeOf)
                    .sum();
            enqueue(size, turn).ifPresent(displaced -> displaced.turn().completeExceptionally(busy()));
            return matched.thenApplyAsync(result -> result, workers);
        }
    }

    private static long sizeOf(String pattern) {
        try {
            return ClientPattern.of(pattern).sizeBytes();
        } catch (InvalidRegularExpression storedByEarlierRelease) {
            return 0;
        }
    }

    /** Returns the request that has lost its place to this one, if the queue is full. */
    private synchronized Optional<Waiting> enqueue(long size, CompletableFuture<Boolean> turn) {
        Optional<Waiting> displaced = Optional.empty();
        if (waiting.size() < MAX_WAITING) {
            thread.execute(() -> next().turn().complete(true));
        } else if (size < waiting.last().size()) {
            displaced = Optional.ofNullable(waiting.pollLast());
        } else {
            throw busy();
        }
        waiting.add(new Waiting(size, arrivals++, turn));
        return displaced;
    }

    private synchronized Waiting next() {
        return Objects.requireNonNull(waiting.pollFirst());
    }

    private static CoordinatorLoadInProgressException busy() {
        return new CoordinatorLoadInProgressException(CpuLimitException.busy().getMessage());
    }

    private <T> T tryAgain(Supplier<T> work) {
        try {
            return secondTry.call(work);
        } catch (CpuLimitException e) {
            throw new InvalidRegularExpression(e.getMessage());
        }
    }
}
