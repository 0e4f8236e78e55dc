package io.tidemark.api.delivery;

import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Failure;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.wire.NewQueueFunction;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.QueueFunctionData;
import io.tidemark.wire.QueueFunctionData.State;
import java.time.Instant;
import java.util.Optional;

/** Reads and writes the JSON of the function of a queue. */
public final class QueueFunctionJson {
    private static final int DEFAULT_CONCURRENCY = 10;
    private static final int DEFAULT_BATCH_SIZE = 10;

    /** How much a caller may see. A URL can have secrets, and an error can quote a record. */
    public enum Sight {
        /** For those who may choose the URL. */
        ALL,
        /** For those who may read the topic, as in a subscription. */
        NO_SECRETS,
        /** Only the host of a URL, and no error. */
        HOST
    }

    private QueueFunctionJson() {}

    public static Settings settings(NewQueueFunction wanted) {
        return new Settings(
                SubscriptionJson.checkedFunction(wanted.function()),
                wanted.concurrency().orElse(DEFAULT_CONCURRENCY),
                wanted.batchSize().orElse(DEFAULT_BATCH_SIZE),
                wanted.decode().orElse(false));
    }

    /** Returns the function for the log of changes. */
    public static String logged(Settings settings) {
        return UrlSecrets.hostOf(settings.function());
    }

    public static QueueFunctionData write(QueueFunction function, long redriveLag, Sight sight, long nowMs) {
        Settings settings = function.settings();
        Optional<Failure> failure = function.lastFailure();
        Optional<String> lostCalls = function.runs()
                .filledUntilMs(settings.concurrency(), nowMs)
                .map(untilMs -> "Invocations without a response use up all of the concurrency until "
                        + Instant.ofEpochMilli(untilMs) + ". Send :resume to release it earlier.");
        Optional<String> error = failure.map(last ->
                        shown(last.error(), sight) + lostCalls.map(". "::concat).orElse(""))
                .or(() -> lostCalls);
        return new QueueFunctionData(
                sight == Sight.HOST ? logged(settings) : shown(settings.function(), sight),
                settings.concurrency(),
                settings.batchSize(),
                settings.decodes(),
                OpenEnum.of(state(function, lostCalls.isPresent(), nowMs)),
                function.runs().isCalling(nowMs),
                sight == Sight.HOST ? null : error.orElse(null),
                failure.map(last -> Instant.ofEpochMilli(last.atMs()).toString())
                        .orElse(null),
                redriveLag);
    }

    private static String shown(String text, Sight sight) {
        return sight == Sight.ALL ? text : UrlSecrets.hide(text);
    }

    private static State state(QueueFunction function, boolean isFullOfLostCalls, long nowMs) {
        if (function.isStopped()) {
            return State.PAUSED;
        }
        if (isFullOfLostCalls
                || function.pause().refusals() > 0
                || function.pause().untilMs() > nowMs) {
            return State.WAITING;
        }
        return function.runs().isCalling(nowMs) ? State.RUNNING : State.IDLE;
    }
}
