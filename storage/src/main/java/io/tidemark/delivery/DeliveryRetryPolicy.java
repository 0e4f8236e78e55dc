package io.tidemark.delivery;

import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.Attempts;
import io.tidemark.layout.SubscriptionCursor.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides what happens when a subscription's function fails to process records. Does no I/O.
 *
 * <p>To find the bad record, each retry sends half as many records (8, 4, 2, 1). That record is retried with backoff,
 * and finally goes to the dead-letter topic.
 *
 * <p>If there is no dead-letter topic, delivery waits at the bad record and keeps retrying it. The same happens after
 * {@link #MAX_DEAD_IN_A_ROW} records in a row went to the dead-letter topic.
 */
record DeliveryRetryPolicy(Subscription subscription) {
    /**
     * Maximum number of consecutive records sent to the dead-letter topic. At this limit, the subscriber function
     * itself is probably broken. If one more record fails, delivery blocks and keeps retrying that record.
     */
    static final int MAX_DEAD_IN_A_ROW = 10;

    /** Retry delay while delivery is blocked by a record that keeps failing. */
    static final Duration WAITING_PAUSE = Duration.ofMinutes(15);

    /**
     * Retry delays after the first, second, … failure of a record. The last delay is also used after all later
     * failures.
     */
    private static final List<Duration> RETRY_DELAYS = List.of(
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Duration.ofMinutes(1),
            Duration.ofMinutes(2),
            Duration.ofMinutes(4),
            Duration.ofMinutes(8),
            WAITING_PAUSE);

    /** Ends before the next check of each minute, or the one after it. */
    private static final Duration OWN_FAILURE_PAUSE = Duration.ofSeconds(30);

    /** From this refusal in a row on, each halves the batch. The function may meet a rate limit in the middle of it. */
    private static final int HALVING_REFUSAL = 3;

    private static final int MAX_ERROR_LENGTH = 200;

    /**
     * What to store after an attempt to deliver records to a subscriber.
     *
     * @param cursor the subscription's new delivery progress in the partition
     * @param deadLetter the record to append to the dead-letter topic, if any. Store it before the cursor. Otherwise a
     *     crash in between would skip the record.
     */
    record Decision(SubscriptionCursor cursor, Optional<DeliveredRecord> deadLetter) {
        private static Decision goOn(SubscriptionCursor cursor) {
            return new Decision(cursor, Optional.empty());
        }
    }

    /** Decides how delivery continues, based on the result of invoking the subscriber. */
    Decision afterCall(SubscriptionCursor cursor, RecordsToDeliver sent, Response response, Instant now) {
        if (response instanceof Response.Failed failed) {
            return afterFailure(cursor, sent, failed, now);
        }
        if (response instanceof Response.Unavailable unavailable) {
            int first = unavailable.firstLeft();
            SubscriptionCursor atRecord = first == 0
                    ? cursor
                    : handled(cursor, sent.records().get(first).record().offset());
            int batchSize = atRecord.attempts().refusals() + 1 < HALVING_REFUSAL
                    ? atRecord.attempts().batchSize()
                    : (sent.records().size() + 1) / 2;
            return Decision.goOn(afterRefusal(atRecord, unavailable, batchSize, now));
        }
        return Decision.goOn(handled(cursor, sent.end()));
    }

    /**
     * Handles a record that is too large to send to the subscriber function. The record goes to the dead-letter topic
     * if there is one, and otherwise blocks delivery. It does not count towards {@link #MAX_DEAD_IN_A_ROW}, because the
     * function has not failed.
     */
    Decision forTooLarge(SubscriptionCursor cursor, DeliveredRecord record, Instant now) {
        String error = "the record at offset " + record.record().offset() + " is too large for an event"
                + (subscription.settings().filters().isEmpty() ? "" : ", or for the filters");
        return subscription.deadLetters().isEmpty()
                ? giveUp(cursor, record, cursor.attempts().tries(), error, now)
                : deadLetter(cursor, record, cursor.attempts().deadInARow(), error);
    }

    /**
     * Moves the cursor past offsets that need no call. If the function has failed for one of them, for example before
     * the filters were changed, the next record does not inherit these tries.
     */
    SubscriptionCursor passOver(SubscriptionCursor cursor, long next) {
        if (next <= cursor.next()) {
            return cursor;
        }
        Attempts before = cursor.attempts();
        Attempts none = new Attempts(0, 0, 0, Instant.EPOCH, before.deadInARow(), "");
        boolean waitedForStore = before.refusals() == 0 && before.notBefore().isAfter(Instant.EPOCH);
        boolean hasFailed = before.tries() > 0 || cursor.state() == State.WAITING || waitedForStore;
        return hasFailed ? cursor.at(next).with(State.ACTIVE, none) : cursor.at(next);
    }

    private SubscriptionCursor handled(SubscriptionCursor cursor, long next) {
        int doubled = 2 * cursor.attempts().batchSize();
        int batchSize = doubled < subscription.settings().batchSize() ? doubled : 0;
        return cursor.at(next).with(State.ACTIVE, new Attempts(batchSize, 0, 0, Instant.EPOCH, 0, ""));
    }

    /** Plans the next try after a failure that is not the fault of the function. It is always equally soon. */
    static SubscriptionCursor afterOwnFailure(SubscriptionCursor cursor, String error, Instant now) {
        Attempts before = cursor.attempts();
        return cursor.with(
                cursor.state(),
                new Attempts(
                        before.batchSize(),
                        before.tries(),
                        before.refusals(),
                        now.plus(OWN_FAILURE_PAUSE),
                        before.deadInARow(),
                        shortened(error)));
    }

    private static SubscriptionCursor afterRefusal(
            SubscriptionCursor cursor, Response.Unavailable response, int batchSize, Instant now) {
        Attempts before = cursor.attempts();
        int refusals = before.refusals() + 1;
        Duration own = response.mayRun() ? SubscriberInvoker.CALL_LIMIT : pauseAfter(refusals);
        Duration pause = response.retryAfter().isZero() || response.mayRun() ? own : response.retryAfter();
        return cursor.with(
                cursor.state(),
                new Attempts(
                        batchSize,
                        before.tries(),
                        refusals,
                        now.plus(pause),
                        before.deadInARow(),
                        shortened(response.error())));
    }

    private Decision afterFailure(
            SubscriptionCursor cursor, RecordsToDeliver sent, Response.Failed failed, Instant now) {
        int count = sent.records().size();
        if (failed.firstFailed().isEmpty() && count > 1) {
            Attempts halved = new Attempts(
                    (count + 1) / 2, 0, 0, Instant.EPOCH, cursor.attempts().deadInARow(), shortened(failed.error()));
            return Decision.goOn(cursor.with(cursor.state(), halved));
        }
        int first = failed.firstFailed().orElse(0);
        DeliveredRecord record = sent.records().get(first);
        SubscriptionCursor atRecord =
                first == 0 ? cursor : handled(cursor, record.record().offset());
        if (failed.rejected().contains(first) && subscription.deadLetters().isPresent()) {
            // A function that rejects a record is not broken, so this is no further one in a row.
            return deadLetter(atRecord, record, atRecord.attempts().deadInARow(), failed.error());
        }
        int tries = atRecord.attempts().tries() + 1;
        if (atRecord.state() == State.WAITING
                || tries >= subscription.settings().tries()) {
            return giveUp(atRecord, record, tries, failed.error(), now);
        }
        return Decision.goOn(
                atRecord.with(State.ACTIVE, failedAlone(atRecord, tries, now.plus(pauseAfter(tries)), failed.error())));
    }

    /**
     * Handles a record that has no retries left. The record either goes to the dead-letter topic or blocks delivery.
     */
    private Decision giveUp(SubscriptionCursor cursor, DeliveredRecord record, int tries, String error, Instant now) {
        int inARow = cursor.attempts().deadInARow();
        boolean waits =
                cursor.state() == State.WAITING || subscription.deadLetters().isEmpty() || inARow >= MAX_DEAD_IN_A_ROW;
        if (waits) {
            return Decision.goOn(
                    cursor.with(State.WAITING, failedAlone(cursor, tries, now.plus(WAITING_PAUSE), error)));
        }
        return deadLetter(cursor, record, inARow + 1, error);
    }

    private static Decision deadLetter(SubscriptionCursor cursor, DeliveredRecord record, int inARow, String error) {
        SubscriptionCursor passed = cursor.at(record.record().offset() + 1)
                .with(State.ACTIVE, new Attempts(1, 0, 0, Instant.EPOCH, inARow, shortened(error)))
                .with(cursor.totals().plus(0, 1, 0));
        return new Decision(passed, Optional.of(record));
    }

    private static Attempts failedAlone(SubscriptionCursor cursor, int tries, Instant notBefore, String error) {
        return new Attempts(1, tries, 0, notBefore, cursor.attempts().deadInARow(), shortened(error));
    }

    private static Duration pauseAfter(int failures) {
        return RETRY_DELAYS.get(Math.min(failures, RETRY_DELAYS.size()) - 1);
    }

    /**
     * Shortens an error message. The message is stored with the subscription's progress, and a small item is cheaper to
     * write.
     */
    static String shortened(String error) {
        return error.length() <= MAX_ERROR_LENGTH ? error : error.substring(0, MAX_ERROR_LENGTH) + "…";
    }
}
