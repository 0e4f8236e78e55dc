package io.tidemark.api.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.DeliveryFilters;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.api.search.EventFilter;
import io.tidemark.common.ErrorName;
import io.tidemark.delivery.SubscriptionCreator;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.delivery.SubscriptionStatus;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.SubscriptionCursor.Totals;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToLongFunction;

/** Reads and writes the JSON of subscriptions. */
public record SubscriptionJson(String clusterId, boolean showsSecrets) {
    /** With this field, a new subscription or function of a queue gets no call before a request could pause it. */
    public static final String START_PAUSED = "start_paused";

    /** The warning of a redrive, also that of a queue. */
    public static final String NOTHING_TO_REDRIVE =
            "Nothing to send: there is no new dead letter, and a redrive sends each letter only once.";

    private static final int MAX_FUNCTION_LENGTH = 500;
    private static final String DONE = "DONE";
    private static final int MAX_REPLAY_CHARS = 16_384;
    private static final long NO_END_MS = Instant.parse("9999-12-31T23:59:59Z").toEpochMilli();

    static SubscriptionRequest readPut(TopicName topic, String name, String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(
                text,
                List.of(
                        "function",
                        "start",
                        "batch_size",
                        "tries",
                        "dead_letters",
                        "decode",
                        "filters",
                        "batch_window_ms",
                        START_PAUSED));
        body.flag(START_PAUSED);
        return new SubscriptionRequest(
                topic,
                name,
                function(body),
                TimestampParser.start(body),
                body.number("batch_size", Integer.MIN_VALUE, Integer.MAX_VALUE).map(Long::intValue),
                body.number("tries", Integer.MIN_VALUE, Integer.MAX_VALUE).map(Long::intValue),
                body.flag("dead_letters"),
                body.flag("decode"),
                body.list("filters", EventFilter.MAX_PATTERNS).stream()
                        .map(pattern -> pattern(body, pattern))
                        .toList(),
                Duration.ofMillis(body.number("batch_window_ms", Integer.MIN_VALUE, Integer.MAX_VALUE)
                        .orElse(0L)));
    }

    /** @param restarts whether it replaces a replay that has not ended */
    record ReplayRequest(Replay.Selection selection, boolean restarts) {}

    static ReplayRequest readReplay(String text) {
        JsonNode json = StrictJsonMapper.read(text);
        JsonFieldReader body = JsonFieldReader.of(
                StrictJsonMapper.BODY,
                json,
                List.of(
                        "from",
                        "to",
                        "key",
                        "where",
                        "where_ignore_case",
                        "filters",
                        "decimal_mark",
                        "parse",
                        "search",
                        "regex",
                        "exclude",
                        "ignore_case",
                        "restart"));
        boolean restarts = body.flag("restart").orElse(false);
        QueryParameters fields = QueryParameters.ofFields(body.texts("", "filters", "parse", "exclude"));
        long fromMs = TimestampParser.required(fields, "from");
        long toMs = TimestampParser.optional(fields, "to").orElse(NO_END_MS);
        if (toMs <= fromMs) {
            throw body.invalid("to", "is the first time that is left out, so it must be after from");
        }
        if (text.length() > MAX_REPLAY_CHARS) {
            throw HttpErrorException.badRequest("The body has more than " + MAX_REPLAY_CHARS + " characters.");
        }
        ObjectNode conditions = ((ObjectNode) json).remove(List.of("from", "to", "restart"));
        if (DeliveryFilters.hasWildcard(fields)) {
            conditions.put(DeliveryFilters.WILDCARDS, true);
        }
        if (fields.text("search").isPresent()) {
            conditions.put(DeliveryFilters.TEXT_SEARCH, true);
        }
        return new ReplayRequest(
                new Replay.Selection(fromMs, toMs, conditions.isEmpty() ? "" : pattern(body, conditions)), restarts);
    }

    /** Reads {@link #START_PAUSED} of a body that is known to be valid. */
    public static boolean startsPaused(String text) {
        return StrictJsonMapper.read(text).path(START_PAUSED).booleanValue();
    }

    /** Throws what a PUT with this body would, as far as that needs no store. */
    public static void check(TopicName topic, String name, String text) {
        SubscriptionRequest request = readPut(topic, name, text);
        HttpErrorConverter.valueOf(SubscriptionCreator.check(request));
        if (!request.filters().isEmpty()) {
            HttpErrorConverter.valueOf(EventFilter.ofSubscription(request.filters()));
        }
    }

    static String function(JsonFieldReader body) {
        String function = body.required("function", body.text("function"));
        if (function.length() > MAX_FUNCTION_LENGTH) {
            throw body.invalid("function", "is longer than " + MAX_FUNCTION_LENGTH + " characters");
        }
        return function;
    }

    private static String pattern(JsonFieldReader body, JsonNode pattern) {
        String text = StrictJsonMapper.text(pattern);
        if (StrictUtf8Codec.encode(text).isEmpty()) {
            throw body.invalid("filters", "has an unpaired surrogate");
        }
        return text;
    }

    ObjectNode list(TopicName topic, List<SubscriptionStatus> subscriptions) {
        return RestResourcePathAndName.topic(clusterId, topic)
                .page(
                        "subscriptions",
                        "KafkaSubscriptionList",
                        subscriptions.stream().map(this::subscription),
                        "subscription_name");
    }

    ObjectNode subscription(SubscriptionStatus status) {
        Subscription subscription = status.subscription();
        Settings settings = subscription.settings();
        ObjectNode json = RestResourcePathAndName.topic(clusterId, subscription.topic())
                .child("subscriptions", "subscription", subscription.name().value())
                .describe("KafkaSubscription")
                .put("cluster_id", clusterId)
                .put("topic_name", subscription.topic().value())
                .put("subscription_name", subscription.name().value())
                .put("function", shown(settings.function()))
                .put("start", start(settings.start()))
                .put("batch_size", settings.batchSize())
                .put("tries", settings.tries())
                .put("dead_letters", subscription.deadLetters().isPresent())
                .put("decode", settings.decodes())
                .put("batch_window_ms", settings.batchWindow().toMillis());
        json.putArray("filters")
                .addAll(settings.filters().stream().map(StrictJsonMapper::read).toList());
        subscription
                .replay()
                .ifPresent(replay -> json.putObject("replay")
                        .put(
                                "subscription_name",
                                Replay.ownerOf(subscription.name()).value())
                        .put("mark", replay.mark())
                        .put("handled", total(status, Totals::handled))
                        .put("uncompared", total(status, Totals::uncompared))
                        .put("held_back", sum(status, SubscriptionStatus.Progress::heldBack))
                        .put("from", replay.selection().fromMs())
                        .put(
                                "to",
                                replay.selection().toMs() == NO_END_MS
                                        ? null
                                        : replay.selection().toMs())
                        .put("conditions", replay.selection().conditions()));
        json.put("state", status.isDone() ? DONE : status.state().name());
        if (status.state() == State.WAITING && !status.isDone()) {
            json.put("reason", reason(status));
        }
        status.deadLetters().ifPresent(letters -> {
            json.put("pending_dead_letters", letters.pending());
            letters.redrive().ifPresent(redrive -> json.set("redrive", redrive(redrive)));
        });
        ArrayNode partitions = json.putArray("partitions");
        status.partitions().forEach(progress -> put(partitions.addObject(), progress, status.isDone()));
        return json;
    }

    private ObjectNode redrive(SubscriptionStatus redrive) {
        String lastError = redrive.partitions().stream()
                .findFirst()
                .map(progress -> progress.cursor().attempts().lastError())
                .orElse("");
        long lag = sum(redrive, SubscriptionStatus.Progress::lag);
        return StrictJsonMapper.object()
                .put("state", lag == 0 ? DONE : redrive.state().name())
                .put("lag", lag)
                .put("failed_again", total(redrive, Totals::deadLetters))
                .put("last_error", lag == 0 ? "" : shown(lastError));
    }

    private static long total(SubscriptionStatus status, ToLongFunction<Totals> counter) {
        return sum(status, progress -> counter.applyAsLong(progress.cursor().totals()));
    }

    private static long sum(SubscriptionStatus status, ToLongFunction<SubscriptionStatus.Progress> counter) {
        return status.partitions().stream().mapToLong(counter).sum();
    }

    private String reason(SubscriptionStatus status) {
        List<SubscriptionStatus.Progress> waiting = status.partitions().stream()
                .filter(progress -> progress.state() == State.WAITING)
                .toList();
        SubscriptionCursor first = waiting.get(0).cursor();
        return (waiting.size() > 1 ? waiting.size() + " partitions wait. " : "") + "Partition "
                + waiting.get(0).partition() + " waits at offset " + first.next() + ": "
                + shown(first.attempts().lastError());
    }

    private String shown(String text) {
        return showsSecrets ? text : UrlSecrets.hide(text);
    }

    private static String start(long start) {
        if (start == Settings.EARLIEST) {
            return "earliest";
        }
        return start == Settings.LATEST ? "latest" : Instant.ofEpochMilli(start).toString();
    }

    private void put(ObjectNode json, SubscriptionStatus.Progress progress, boolean isDone) {
        json.put("partition_id", progress.partition())
                .put("state", isDone ? DONE : progress.state().name())
                .put("next_offset", progress.cursor().next())
                .put("lag", progress.lag())
                .put("lag_seconds", progress.behind().map(Duration::toSeconds).orElse(0L))
                .put("tries", progress.cursor().attempts().tries())
                .put("dead_letters", progress.cursor().totals().deadLetters())
                .put("skipped", progress.cursor().totals().skipped())
                .put("last_error", shown(progress.cursor().attempts().lastError()));
        ErrorName.atStartOf(progress.cursor().attempts().lastError())
                .ifPresent(name -> json.put("error_name", name.name()));
        Instant notBefore = progress.cursor().attempts().notBefore();
        if (notBefore.isAfter(Instant.EPOCH)) {
            json.put("retry_at", notBefore.toString());
        }
    }
}
