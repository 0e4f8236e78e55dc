package io.tidemark.queue.function;

import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.layout.QueueFunctionItem;
import io.tidemark.queue.QueueHandle;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Calls;
import io.tidemark.queue.group.QueueFunction.Runs;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The right of one run to start calls, and the run's view of the stored function. After the store has failed, each method
 * can be repeated. Not thread-safe.
 */
final class RunLease {
    /**
     * How long the lease and the locks of records last. They outlast a call, so a run that cannot reach the store has no
     * call left when the next run begins.
     */
    static final Duration TIME = SubscriberInvoker.CALL_TIMEOUT.plusSeconds(30);

    private static final Duration RENEWAL = Duration.ofSeconds(15);

    private final QueueFunctionStore store;
    private final Clock clock;
    private final long run;
    private QueueFunctionItem stored;
    private boolean isDeleted;
    /** The changes that the next write also stores. A request may change the item before that, so they are no values. */
    private final List<UnaryOperator<QueueFunction>> unsaved = new ArrayList<>();

    private QueueFunction noted;

    RunLease(QueueFunctionStore store, QueueFunctionItem stored, Clock clock) {
        this.store = store;
        this.stored = stored;
        this.noted = stored.function();
        this.clock = clock;
        this.run = store.random().nextLong();
    }

    QueueFunction function() {
        return noted;
    }

    private QueueFunction withNotes(QueueFunction function) {
        QueueFunction changed = function;
        for (UnaryOperator<QueueFunction> note : unsaved) {
            changed = note.apply(changed);
        }
        return changed;
    }

    /** @param change may be applied twice, if the reply to a write is lost */
    void note(UnaryOperator<QueueFunction> change) {
        QueueFunction changed = change.apply(noted);
        if (!changed.equals(noted)) {
            unsaved.add(change);
            noted = changed;
        }
    }

    /** Returns false if another run has the lease. */
    boolean take() {
        changeRuns(runs -> runs.isLeased(clock.millis()) && !isOwn(runs) ? runs : renewed(runs));
        return coversCall();
    }

    /**
     * Reads the function again, and renews the lease if that is due. Returns false if the lease is lost.
     *
     * @param whenCleared runs if a request has cleared the last error
     */
    boolean keep(QueueHandle queue, Runnable whenCleared) {
        boolean hadFailure = stored.function().lastFailure().isPresent();
        see(store.find(queue));
        if (hadFailure && stored.function().lastFailure().isEmpty()) {
            whenCleared.run();
        }
        changeRuns(runs -> isOwn(runs) && !lasts(runs, TIME.minus(RENEWAL)) ? renewed(runs) : runs);
        return coversCall();
    }

    /** Returns whether a call that starts now ends before the lease does. */
    boolean coversCall() {
        Runs runs = stored.function().runs();
        return !isDeleted && isOwn(runs) && lasts(runs, SubscriberInvoker.CALL_TIMEOUT);
    }

    /** Returns whether a call that starts now ends before a lock that was acquired at this time. */
    boolean lockCoversCall(long lockedMs) {
        return clock.millis() + SubscriberInvoker.CALL_TIMEOUT.toMillis() < lockedMs + TIME.toMillis();
    }

    /** Gives up the lease, and stores how many calls of this run may still be running. Returns false if no run is needed. */
    boolean release(int calls, long untilMs) {
        changeRuns(runs -> {
            List<Calls> earlier = Stream.concat(
                            runs.earlier().stream().filter(each -> each.run() != run),
                            Stream.of(new Calls(run, calls, untilMs)))
                    .filter(each -> each.count() > 0 && each.untilMs() > clock.millis())
                    .toList();
            return isOwn(runs) ? new Runs(0, 0, earlier) : new Runs(runs.holder(), runs.leasedUntilMs(), earlier);
        });
        return !isDeleted && !stored.function().runs().isLeased(clock.millis());
    }

    private boolean isOwn(Runs runs) {
        return runs.holder() == run;
    }

    private boolean lasts(Runs runs, Duration time) {
        return runs.isLeased(clock.millis() + time.toMillis());
    }

    private Runs renewed(Runs runs) {
        return new Runs(run, clock.millis() + TIME.toMillis(), runs.earlier());
    }

    /** Stores the notes now. */
    void save() {
        changeRuns(UnaryOperator.identity());
    }

    private void changeRuns(UnaryOperator<Runs> change) {
        Optional<QueueFunctionItem> written = isDeleted
                ? Optional.empty()
                : store.change(stored, function -> {
                    QueueFunction changed = withNotes(function);
                    return changed.with(change.apply(changed.runs()));
                });
        unsaved.clear();
        see(written);
    }

    private void see(Optional<QueueFunctionItem> item) {
        isDeleted = item.isEmpty();
        stored = item.orElse(stored);
        noted = withNotes(stored.function());
    }
}
