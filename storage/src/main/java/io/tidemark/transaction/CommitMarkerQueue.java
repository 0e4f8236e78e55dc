package io.tidemark.transaction;

import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Writes the commit markers of many transactions once in each commit interval, with one head update for each partition.
 * An idle queue writes at once. A waiting commit holds no thread. Thread-safe.
 *
 * <p>A commit waits only after its decision is stored. If the process stops then, the producer's next request or
 * maintenance writes the markers. Each connection has one commit at a time, which limits the queue.
 */
public final class CommitMarkerQueue {
    private final TransactionCoordinator coordinator;
    private final TransactionStateUpdater updater;
    private final TransactionFinalizer finalizer;
    private final Executor storeCalls;
    private final Supplier<Duration> nextInterval;
    private final Scheduler scheduler;

    // The fields below are guarded by this.
    private final List<Commit> waiting = new ArrayList<>();
    private boolean isIntervalRunning;
    private boolean isStopping;

    private record Commit(TransactionItem decided, CompletableFuture<ResultOrError<EndTransactionResult>> answer) {}

    CommitMarkerQueue(
            TransactionCoordinator coordinator,
            TransactionStateUpdater updater,
            TransactionFinalizer finalizer,
            Executor storeCalls,
            Supplier<Duration> nextInterval,
            Scheduler scheduler) {
        this.coordinator = coordinator;
        this.updater = updater;
        this.finalizer = finalizer;
        this.storeCalls = storeCalls;
        this.nextInterval = nextInterval;
        this.scheduler = scheduler;
    }

    /**
     * Commits or aborts a transaction. Blocks while the decision is stored, and while markers are written that do not
     * wait. Aborts and clients before Kafka 4.0 never wait, because their markers cannot share an update.
     *
     * @param mayWait whether the markers may wait for the interval
     * @param isImmediate says whether a topic forbids that.
     * @return completes when the markers are written, or left to maintenance
     */
    public CompletableFuture<ResultOrError<EndTransactionResult>> endTransaction(
            EndTransactionRequest request, boolean mayWait, Predicate<TopicName> isImmediate) {
        if (!mayWait || !request.committed() || !request.newEpoch()) {
            return CompletableFuture.completedFuture(coordinator.endTransaction(request));
        }
        ResultOrError<TransactionItem> decision = coordinator.decideEnd(request);
        if (!(decision instanceof ResultOrError.Success<TransactionItem> decided
                && decided.value().state() instanceof TransactionState.Prepare prepare)) {
            return CompletableFuture.completedFuture(decision.map(EndTransactionResult::of));
        }
        Commit commit = new Commit(decided.value(), new CompletableFuture<>());
        boolean isUrgent = prepare.partitions().stream()
                .map(PartitionInTransaction::topic)
                .distinct()
                .anyMatch(isImmediate);
        if (isUrgent) {
            write(List.of(commit));
            return commit.answer();
        }
        List<Commit> due;
        synchronized (this) {
            waiting.add(commit);
            if (isIntervalRunning && !isStopping) {
                due = List.of();
            } else {
                due = takeAll();
            }
        }
        write(due);
        return commit.answer();
    }

    /** Writes the markers that wait on another thread, and lets no later commit wait. For a server that stops. */
    public synchronized void stopWaiting() {
        isStopping = true;
        List<Commit> due = takeAll();
        if (!due.isEmpty()) {
            scheduler.execute(() -> write(due));
        }
    }

    private synchronized List<Commit> takeAll() {
        List<Commit> taken = List.copyOf(waiting);
        waiting.clear();
        isIntervalRunning = !taken.isEmpty() && !isStopping;
        if (isIntervalRunning) {
            scheduler.schedule(nextInterval.get(), () -> write(takeAll()));
        }
        return taken;
    }

    private void write(List<Commit> commits) {
        try {
            Map<TransactionItem, Set<PartitionId>> written = finalizer.writeSharedMarkers(
                    commits.stream().map(Commit::decided).toList());
            ParallelTaskRunner.map(storeCalls, commits, commit -> {
                TransactionItem ended =
                        updater.completed(commit.decided(), written.getOrDefault(commit.decided(), Set.of()));
                return commit.answer().complete(ResultOrError.of(EndTransactionResult.of(ended)));
            });
        } catch (RuntimeException | Error e) {
            commits.forEach(commit -> commit.answer().completeExceptionally(e));
        }
    }
}
