package io.tidemark.queue.function;

import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.queue.function.CallSource.RefusedDeadLetter;
import io.tidemark.queue.function.DeadLetterReader.DeadLetterCall;
import io.tidemark.queue.function.RunningCalls.Started;
import io.tidemark.queue.group.QueueFunction.Failure;
import java.time.Clock;
import java.util.Optional;

/**
 * Decides what the response to a call means for later calls: their pause, the last error and the redrive. Not
 * thread-safe.
 */
record ResponseRecorder(CallSource source, RunLease lease, Backlog backlog, RefusedRecords refused, Clock clock) {
    private static final int MAX_ERROR_CHARS = 200;

    /** How long a call counts after the URL has ended its connection. Most often its process has stopped. */
    private static final long DROPPED_CALL_MS = 30_000;

    /** Call it when the queue has stored what the response means for the records. */
    void record(Started ended) {
        Call call = ended.call();
        Response response = ended.response().join();
        if (response instanceof Response.Unavailable refusal) {
            recordRefusal(call, refusal, ended.isMade());
        } else if (!call.sent().isEmpty()) {
            lease.note(function -> function.with(function.pause().afterAnswer()));
        }
        if (response instanceof Response.Failed failed) {
            recordError(failed.error(), "");
        }
        switch (call) {
            case DeadLetterCall deadLetters -> finishDeadLetters(deadLetters, response);
            case QueueCall records -> {
                if (!(response instanceof Response.Unavailable)) {
                    backlog.succeeded(records.lock().partition());
                }
            }
        }
        // This comes last, because a failure of the store repeats all that is before it.
        if (response.mayRun()) {
            long untilMs = response instanceof Response.Failed
                    ? lease.function().runs().unusedEnd(clock.millis() + DROPPED_CALL_MS)
                    : ended.untilMs();
            lease.note(function -> function.with(function.runs().withLostCall(untilMs, clock.millis())));
        }
    }

    private void recordRefusal(Call call, Response.Unavailable refusal, boolean isMade) {
        long nowMs = clock.millis();
        if (!isMade) {
            lease.note(function -> function.with(
                    function.pause().afterOwnFailure(function.settings().concurrency(), nowMs)));
        } else if (!refusal.mayTakeOthers()) {
            lease.note(function -> function.with(
                    function.pause().afterRefusal(function.settings().concurrency(), refusal.retryAfter(), nowMs)));
        } else if (call instanceof QueueCall records) {
            refused.add(records, nowMs);
            lease.note(function -> function.with(function.pause().afterRefusedRecord()));
        }
        recordError(refusal.error(), advice(call, refusal));
    }

    private String advice(Call call, Response.Unavailable refusal) {
        if (call instanceof DeadLetterCall deadLetters
                && refusal.firstUntried() < call.sent().size()) {
            DeliveredRecord first = call.sent().get(refusal.firstUntried());
            String position = "offset " + first.sourceOffset() + " of " + first.source() + ".";
            return (deadLetters.isRefusedAlone(refusal)
                            ? ". The redrive created a new dead letter for "
                            : ". The redrive is waiting at ")
                    + position;
        }
        return backlog.blocked()
                .map(partition -> ". Partition " + partition
                        + " is blocked by records that the function refused, so later records are waiting."
                        + " If the function cannot process them, make it return status 400 or 500, so that"
                        + " they become dead letters.")
                .orElse("");
    }

    /** Appends the new dead letters before it moves the redrive, so that a crash can double them, but not lose them. */
    private void finishDeadLetters(DeadLetterCall deadLetters, Response response) {
        Optional<RefusedDeadLetter> refusal = source.appendFailed(deadLetters, response, clock.millis());
        if (refusal.isEmpty()) {
            lease.note(function -> deadLetters.passedIn(function, response));
            backlog.succeeded(Backlog.REDRIVE);
            if (lease.function().isRedriveDue(clock.millis())) {
                backlog.addRedrive();
            }
            return;
        }
        String error = "cannot store a dead letter: " + refusal.get().details().message();
        if (refusal.get().details().error().retriable()) {
            backlog.failed(Backlog.REDRIVE, clock.millis());
            recordError(error, "");
        } else {
            lease.note(function -> deadLetters.stoppedIn(function, refusal.get().offset()));
            recordError(error, " The redrive has stopped. Fix the dead-letter topic's config, and redrive again.");
        }
    }

    /** @param advice follows the error, which may be cut */
    void recordError(String error, String advice) {
        int chars = Math.min(error.codePointCount(0, error.length()), MAX_ERROR_CHARS);
        String shortened = error.substring(0, error.offsetByCodePoints(0, chars));
        Failure failure = new Failure((shortened.equals(error) ? error : shortened + "…") + advice, clock.millis());
        lease.note(function -> function.with(failure));
    }
}
