package io.tidemark.api.delivery;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Failure;
import io.tidemark.queue.group.QueueFunction.Settings;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads and writes the JSON of the function of a queue. */
public final class QueueFunctionJson {
    private static final long DEFAULT_CONCURRENCY = 10;
    private static final long DEFAULT_BATCH_SIZE = 10;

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

    public static Settings readPut(String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(
                text, List.of("function", "concurrency", "batch_size", "decode", SubscriptionJson.START_PAUSED));
        body.flag(SubscriptionJson.START_PAUSED);
        return new Settings(
                SubscriptionJson.function(body),
                body.number("concurrency", 1, QueueFunctionService.MAX_CONCURRENCY)
                        .orElse(DEFAULT_CONCURRENCY)
                        .intValue(),
                body.number("batch_size", 1, QueueService.MAX_RECORDS)
                        .orElse(DEFAULT_BATCH_SIZE)
                        .intValue(),
                body.flag("decode").orElse(false));
    }

    /** Returns the function for the log of changes. */
    public static String logged(Settings settings) {
        return UrlSecrets.hostOf(settings.function());
    }

    public static ObjectNode write(QueueFunction function, long redriveLag, Sight sight, long nowMs) {
        Settings settings = function.settings();
        Optional<Failure> failure = function.lastFailure();
        Optional<String> lostCalls = function.runs()
                .filledUntilMs(settings.concurrency(), nowMs)
                .map(untilMs -> "Calls without an answer take all places until " + Instant.ofEpochMilli(untilMs)
                        + ". :resume frees them.");
        Optional<String> error = failure.map(last ->
                        shown(last.error(), sight) + lostCalls.map(". "::concat).orElse(""))
                .or(() -> lostCalls);
        return JsonNodeFactory.instance
                .objectNode()
                .put("function", sight == Sight.HOST ? logged(settings) : shown(settings.function(), sight))
                .put("concurrency", settings.concurrency())
                .put("batch_size", settings.batchSize())
                .put("decode", settings.decodes())
                .put("state", state(function, lostCalls.isPresent(), nowMs))
                .put("is_calling", function.runs().isCalling(nowMs))
                .put("last_error", sight == Sight.HOST ? null : error.orElse(null))
                .put(
                        "last_error_time",
                        failure.map(last -> Instant.ofEpochMilli(last.atMs()).toString())
                                .orElse(null))
                .put("redrive_lag", redriveLag);
    }

    private static String shown(String text, Sight sight) {
        return sight == Sight.ALL ? text : UrlSecrets.hide(text);
    }

    private static String state(QueueFunction function, boolean isFullOfLostCalls, long nowMs) {
        if (function.isStopped()) {
            return "PAUSED";
        }
        if (isFullOfLostCalls
                || function.pause().refusals() > 0
                || function.pause().untilMs() > nowMs) {
            return "WAITING";
        }
        return function.runs().isCalling(nowMs) ? "RUNNING" : "IDLE";
    }
}
