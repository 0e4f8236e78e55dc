package io.tidemark.queue.function;

import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.delivery.subscription.SubscriptionStore;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.QueueHandle.Choice;
import io.tidemark.queue.function.RunningCalls.Started;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Pause;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the function of a queue until nothing is due, or its time is over. One thread does all the work in the store, and
 * only the calls have their own. So calls that start or end together share their writes, and these never conflict.
 */
final class FunctionRun {
    /** The time between two looks for work and for changed settings, and what each partition needs of it. */
    private static final long LOOK_MS = 500;

    private static final long LOOK_MS_PER_PARTITION = 10;

    /** How long a run works with the partitions and configs that it knows. */
    private static final long QUEUE_AGE_MS = 15_000;

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final int RETRIES_PER_WARNING = 30;
    private static final Logger LOG = LoggerFactory.getLogger(FunctionRun.class);

    private final CallSource source;
    private final RunLease lease;
    private final RunningCalls calls;
    private final SubscriptionStore heads;
    private final RequestDeadline deadline;
    private final RuntimeEnvironment environment;
    private final Backlog backlog = new Backlog();
    private final RefusedRecords refused = new RefusedRecords();
    private final ResponseRecorder responses;
    private long nextLookMs;
    private long nextOpenMs;
    private boolean needsScan;
    private boolean hasWorkedSinceScan;

    /** @param deadline no call starts after it */
    FunctionRun(
            CallSource source,
            RunLease lease,
            RunningCalls calls,
            SubscriptionStore heads,
            RequestDeadline deadline,
            RuntimeEnvironment environment) {
        this.source = source;
        this.lease = lease;
        this.calls = calls;
        this.heads = heads;
        this.deadline = deadline;
        this.environment = environment;
        this.responses = new ResponseRecorder(source, lease, backlog, refused, environment.clock());
    }

    void run() {
        if (deadline.hasPassed(environment.clock()) || !repeated(lease::take)) {
            return;
        }
        nextLookMs = now() + lookTime().toMillis();
        nextOpenMs = now() + QUEUE_AGE_MS;
        boolean goesOn = repeated(this::scanAll);
        while (goesOn) {
            goesOn = repeated(this::step);
        }
        while (repeated(this::leave)) {
            while (!calls.hasEnded()) {
                calls.await(lookTime());
            }
        }
    }

    /**
     * Repeats an action while the store fails. To give up would lose the answers of calls, and keep the lease and the locks.
     * So it tries for as long as these last.
     */
    private boolean repeated(BooleanSupplier action) {
        long endMs = now() + RunLease.TIME.toMillis();
        for (int retries = 0; ; retries++) {
            try {
                return CpuLimit.UNSHARED.call(action::getAsBoolean);
            } catch (StoreUnavailableException e) {
                if ((now() >= endMs && !calls.waitsForFunction())
                        || !deadline.isWanted().getAsBoolean()) {
                    throw e;
                }
                if (retries % RETRIES_PER_WARNING == 0) {
                    LOG.warn(
                            "a store request failed for the function of the {}, reason={}",
                            queue().name(),
                            e.toString());
                }
                environment.sleeper().sleep(RETRY_PAUSE);
            }
        }
    }

    /** Does the next thing that can be done, or waits for it. Returns false if this run starts no more calls. */
    private boolean step() {
        settle();
        if (deadline.hasPassed(environment.clock()) || (now() >= nextLookMs && !look())) {
            return false;
        }
        int free = freeThreads();
        if (calls.isEmpty() ? needsScan || hasWorkedSinceScan : needsScan && free > 0) {
            see(queue().poll());
        }
        if (free > 0 && backlog.next().isPresent()) {
            boolean hasStarted = startCalls(backlog.next().get(), free);
            if (hasStarted) {
                return true;
            }
        }
        if (calls.isEmpty() && !isNeededSoon()) {
            return false;
        }
        calls.await(Duration.ofMillis(Math.max(1, nextLookMs - now())));
        return true;
    }

    /** Returns false if the queue, its function or the lease is gone. */
    private boolean look() {
        if (now() >= nextOpenMs) {
            if (!source.reopen()) {
                return false;
            }
            nextOpenMs = now() + QUEUE_AGE_MS;
        }
        boolean isKept = lease.keep(queue(), refused::clear);
        nextLookMs = now() + lookTime().toMillis();
        needsScan = true;
        return isKept;
    }

    private Duration lookTime() {
        return Duration.ofMillis(
                Math.max(LOOK_MS, LOOK_MS_PER_PARTITION * queue().topic().partitionCount()));
    }

    /** Reads consistently, because the record that has started this run may be only milliseconds old. */
    private boolean scanAll() {
        see(queue().scan(queue().partitions()));
        return isNeededSoon();
    }

    private void see(List<QueueHandle.Work> scan) {
        List<QueueHandle.Work> work = source.withoutStrays(scan, now());
        QueueFunction function = lease.function();
        backlog.see(
                function.isStopped() ? List.of() : work,
                function.isRedriveDue(now()) && !calls.hasDeadLetters(),
                now());
        needsScan = false;
        hasWorkedSinceScan = false;
    }

    private boolean isNeededSoon() {
        return backlog.dueSoon().isPresent() && RunStarter.resumesSoon(lease.function(), now());
    }

    /** After a refusal, only one call may be allowed. One that hangs must not be that one. */
    private int freeThreads() {
        QueueFunction function = lease.function();
        int concurrency = function.settings().concurrency();
        return Math.min(
                concurrency - function.runs().earlierCalls(now()) - calls.count(),
                function.pause().allowedCalls(concurrency, now()) - calls.startedAfter(now() - Pause.DOUBLES_AFTER_MS));
    }

    /** Returns false if there is no memory for more records. */
    private boolean startCalls(int partition, int free) {
        QueueFunction function = lease.function();
        // A function may refuse only one record. So other records get their turn after a refusal, and then go alone.
        int batchSize = function.pause().refusals() > 1 ? 1 : source.batchSize(function.settings());
        List<Integer> sizes = backlog.callSizes(partition, free, batchSize, QueueHandle.MAX_LOCKS);
        Choice choice = new Choice(function.pause().isRecent(now()), refused.in(partition, now()));
        return calls.withCapacity(() -> {
            long lockedMs = now();
            ResultOrError<CallSource.Taken> taken;
            if (partition == Backlog.REDRIVE) {
                taken = source.takeDeadLetters(function);
            } else {
                taken = source.take(partition, sizes, function.settings(), choice, lockedMs);
            }
            switch (taken) {
                case ResultOrError.Success(var got) -> startTaken(function, partition, got, lockedMs);
                case ResultOrError.Failure(var details) -> {
                    backlog.failed(partition, now());
                    responses.recordError("cannot read the records: " + details.message(), "");
                    // A deleted queue shows as a failure too.
                    nextOpenMs = now();
                }
            }
        });
    }

    private void startTaken(QueueFunction function, int partition, CallSource.Taken got, long lockedMs) {
        backlog.took(partition, got.offsets());
        boolean hasTime = coversCall(lockedMs);
        if (!hasTime) {
            hasTime = renew(partition, got);
        }
        Optional<String> refusal =
                hasTime ? got.refusal() : Optional.of("the function was not invoked, because the store was too slow");
        source.started(got);
        got.calls()
                .forEach(call -> refusal.ifPresentOrElse(
                        error -> calls.refuse(call, error),
                        () -> calls.start(function.settings().function(), call)));
    }

    /** The store can take so long that the lease or the locks would end during the call. */
    private boolean coversCall(long lockedMs) {
        return lease.coversCall() && lease.lockCoversCall(lockedMs);
    }

    private boolean renew(int partition, CallSource.Taken taken) {
        long lockedMs = now();
        return source.renew(partition, taken)
                && lease.keep(queue(), refused::clear)
                && coversCall(lockedMs)
                && !deadline.hasPassed(environment.clock());
    }

    /** Stores the answers of the calls that have ended. */
    private void settle() {
        while (calls.hasEnded()) {
            List<Started> ended = calls.ended(QueueHandle.MAX_LOCKS);
            QueueHandle.Settlement settlement = new QueueHandle.Settlement();
            for (Started one : ended) {
                if (one.call() instanceof QueueCall call) {
                    call.settle(one.response().join(), settlement);
                }
            }
            // The settlement remembers its progress, so each attempt must have the same one.
            repeated(() -> {
                source.settle(settlement);
                return true;
            });
            for (Started one : ended) {
                responses.record(one);
                calls.remove(one);
                needsScan |= one.response().join() instanceof Response.Unavailable;
            }
            hasWorkedSinceScan = true;
            if (ended.stream().anyMatch(one -> one.call() instanceof DeadLetterReader.DeadLetterCall)) {
                lease.save();
            }
        }
    }

    /**
     * Releases the lease, and only then looks for work. A record that arrived before the release has started no run, so this
     * one must see it. It starts the next run by touching a head. Returns whether calls are left.
     */
    private boolean leave() {
        settle();
        boolean isReleased = lease.release(calls.count(), calls.untilMs());
        if (isReleased && scanAll()) {
            heads.wake(queue().topic().partition(Math.max(0, backlog.dueSoon().orElseThrow())));
        }
        return !calls.isEmpty();
    }

    private QueueHandle queue() {
        return source.queue();
    }

    private long now() {
        return environment.clock().millis();
    }
}
