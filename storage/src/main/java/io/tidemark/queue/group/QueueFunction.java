package io.tidemark.queue.group;

import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The function of a queue, and what the runs that call it must tell each other.
 *
 * @param queueId that of the queue's entry. With another id, the function is left from a deleted queue.
 */
public record QueueFunction(
        long queueId,
        Settings settings,
        Runs runs,
        Pause pause,
        Optional<Failure> lastFailure,
        Optional<Redrive> redrive,
        Stop stop) {
    /** What a user has paused. */
    public enum Stop {
        NONE,
        ALL,
        /** A redrive was asked for during the pause, and runs. */
        ALL_BUT_REDRIVE
    }

    /**
     * What a user chooses.
     *
     * @param function the ARN of a Lambda function; on the local server a URL
     * @param concurrency the most calls that run at the same time
     * @param batchSize the most records in one call
     * @param decodes whether the function gets JSON for each key and value that has a schema
     */
    public record Settings(String function, int concurrency, int batchSize, boolean decodes) {}

    /**
     * Who calls the function. Only the holder of the lease starts calls.
     *
     * @param holder the random id of a run
     * @param leasedUntilMs 0 if the lease was released
     * @param earlier the calls of runs that have released the lease, and those whose answer was lost
     */
    public record Runs(long holder, long leasedUntilMs, List<Calls> earlier) {
        public static final Runs NONE = new Runs(0, 0, List.of());

        public Runs {
            earlier = List.copyOf(earlier);
        }

        public boolean isLeased(long nowMs) {
            return leasedUntilMs > nowMs;
        }

        public boolean isCalling(long nowMs) {
            return isLeased(nowMs) || earlierCalls(nowMs) > 0;
        }

        public int earlierCalls(long nowMs) {
            return earlier.stream()
                    .filter(calls -> calls.untilMs() > nowMs)
                    .mapToInt(Calls::count)
                    .sum();
        }

        /** Adds a call that counts until this time. To add it again changes nothing. */
        public Runs withLostCall(long untilMs, long nowMs) {
            Stream<Calls> others = earlier.stream().filter(calls -> calls.untilMs() > nowMs && calls.run() != untilMs);
            return new Runs(
                    holder,
                    leasedUntilMs,
                    Stream.concat(others, Stream.of(new Calls(untilMs, 1, untilMs)))
                            .toList());
        }

        /** Returns the first time from this one on at which no lost call ends. Its end is also its id. */
        public long unusedEnd(long fromMs) {
            return earlier.stream().anyMatch(calls -> calls.run() == fromMs) ? unusedEnd(fromMs + 1) : fromMs;
        }

        /** Returns until when lost calls take all of these permits; empty if they do not. */
        public Optional<Long> filledUntilMs(int permits, long nowMs) {
            return earlier.stream()
                    .filter(calls -> calls.isLost() && calls.untilMs() > nowMs)
                    .map(Calls::untilMs)
                    .sorted(Comparator.reverseOrder())
                    .skip(permits - 1L)
                    .findFirst();
        }

        public Runs withoutLostCalls() {
            return new Runs(
                    holder,
                    leasedUntilMs,
                    earlier.stream().filter(calls -> !calls.isLost()).toList());
        }
    }

    /** Calls of one run that may still be running. At {@code untilMs}, all of them have ended. */
    public record Calls(long run, int count, long untilMs) {
        /** No run waits for a call whose answer was lost. It has its end in the place of a run's id. */
        boolean isLost() {
            return run == untilMs;
        }
    }

    /**
     * How calls slow down after one was refused, for example because the function is throttled.
     *
     * @param refusals how many pauses there were since the function last ran
     * @param calls how many calls may run after the pause; 0 for no limit
     */
    public record Pause(int refusals, long untilMs, int calls) {
        public static final Pause NONE = new Pause(0, 0, 0);

        /** The number of calls doubles after this time. A call that is older does not count towards that number. */
        public static final long DOUBLES_AFTER_MS = 10_000;

        private static final long FIRST_MS = 1_000;
        private static final long LONGEST_MS = 60_000;
        private static final int MAX_DOUBLINGS = 16;

        /** Returns how many calls may run. Once the function runs again, the number doubles every ten seconds. */
        public int allowedCalls(int concurrency, long nowMs) {
            if (nowMs < untilMs) {
                return 0;
            }
            long doublings = refusals > 0 ? 0 : Math.min((nowMs - untilMs) / DOUBLES_AFTER_MS, MAX_DOUBLINGS);
            return calls == 0 ? concurrency : (int) Math.min(concurrency, (long) calls << doublings);
        }

        /**
         * Doubles the pause, and halves the calls. Calls that are refused together count once.
         *
         * @param asked the pause that the function wants; zero if it names none
         */
        public Pause afterRefusal(int concurrency, Duration asked, long nowMs) {
            if (nowMs < untilMs) {
                return new Pause(refusals, Math.max(untilMs, nowMs + asked.toMillis()), calls);
            }
            long pauseMs = asked.isZero()
                    ? Math.min(LONGEST_MS, FIRST_MS << Math.min(refusals, MAX_DOUBLINGS))
                    : asked.toMillis();
            return new Pause(refusals + 1, nowMs + pauseMs, Math.max(1, allowedCalls(concurrency, nowMs) / 2));
        }

        /** A failure of the stores always gets the shortest pause, and makes no later one longer. */
        public Pause afterOwnFailure(int concurrency, long nowMs) {
            return nowMs < untilMs ? this : new Pause(refusals, nowMs + FIRST_MS, allowedCalls(concurrency, nowMs));
        }

        /** Notes the refusal, but lets the calls go on. */
        public Pause afterRefusedRecord() {
            return new Pause(Math.max(1, refusals), untilMs, calls);
        }

        /** Returns whether the last call was refused, or the last pause has ended within a minute. */
        public boolean isRecent(long nowMs) {
            return refusals > 0 || nowMs < untilMs + LONGEST_MS;
        }

        public Pause afterAnswer() {
            return new Pause(0, untilMs, calls);
        }

        public Duration left(long nowMs) {
            return Duration.ofMillis(Math.max(0, untilMs - nowMs));
        }
    }

    /** Why a call has failed, or could not be made. */
    public record Failure(String error, long atMs) {}

    /**
     * The dead letters that the function gets again: the offsets from {@code next} to before {@code end}, in partition
     * 0. It stays when it is done, so that the next redrive begins there.
     *
     * @param batchSize the most dead letters in a call, while the one that fails is searched for; 0 for no limit
     */
    public record Redrive(TopicName topic, TopicId deadLetters, long next, long end, int batchSize) {
        public Redrive at(long offset) {
            return new Redrive(topic, deadLetters, offset, end, batchSize);
        }

        public Redrive endingAt(long offset) {
            return new Redrive(topic, deadLetters, next, offset, batchSize);
        }

        public Redrive inBatchesOf(int size) {
            return new Redrive(topic, deadLetters, next, end, size);
        }
    }

    /** Returns a function that was never called. */
    public static QueueFunction of(long queueId, Settings settings) {
        return new QueueFunction(
                queueId, settings, Runs.NONE, Pause.NONE, Optional.empty(), Optional.empty(), Stop.NONE);
    }

    /** Returns whether a user has paused the calls for the records of the queue. */
    public boolean isStopped() {
        return stop != Stop.NONE;
    }

    /** Returns the redrive, unless it has passed all its offsets. */
    public Optional<Redrive> unfinishedRedrive() {
        return redrive.filter(range -> range.next() < range.end());
    }

    /** A call of an earlier run may have the next dead letters. So the redrive waits for those calls. */
    public boolean isRedriveDue(long nowMs) {
        return unfinishedRedrive().isPresent()
                && stop != Stop.ALL
                && runs.withoutLostCalls().earlierCalls(nowMs) == 0;
    }

    public QueueFunction with(Settings changed) {
        return new QueueFunction(queueId, changed, runs, pause, lastFailure, redrive, stop);
    }

    public QueueFunction with(Runs changed) {
        return new QueueFunction(queueId, settings, changed, pause, lastFailure, redrive, stop);
    }

    public QueueFunction with(Pause changed) {
        return new QueueFunction(queueId, settings, runs, changed, lastFailure, redrive, stop);
    }

    public QueueFunction with(Failure failure) {
        return new QueueFunction(queueId, settings, runs, pause, Optional.of(failure), redrive, stop);
    }

    public QueueFunction with(Redrive changed) {
        return new QueueFunction(queueId, settings, runs, pause, lastFailure, Optional.of(changed), stop);
    }

    public QueueFunction with(Stop changed) {
        return new QueueFunction(queueId, settings, runs, pause, lastFailure, redrive, changed);
    }

    /** Ends the pause after a refusal, and forgets the last error. */
    public QueueFunction cleared() {
        return new QueueFunction(queueId, settings, runs, Pause.NONE, Optional.empty(), redrive, stop);
    }
}
