package io.tidemark.api.delivery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.DeliveryFilters;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.QueryParameters;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RequestBinder;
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
import io.tidemark.wire.Move;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionList;
import io.tidemark.wire.SubscriptionProgress;
import io.tidemark.wire.SubscriptionSettings;
import io.tidemark.wire.SubscriptionState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Reads and writes the JSON of subscriptions. */
public record SubscriptionJson(String clusterId, boolean showsSecrets) {

    /** The warning of a redrive, also that of a queue. */
    public static final String NOTHING_TO_REDRIVE =
            "Nothing to send: there is no new dead letter, and a redrive sends each dead letter only once.";

    private static final int MAX_FUNCTION_LENGTH = 500;

    private static final int MAX_REPLAY_CHARS = 16_384;
    private static final long NO_END_MS = Instant.parse("9999-12-31T23:59:59Z").toEpochMilli();

    static SubscriptionRequest request(TopicName topic, String name, SubscriptionSettings wanted) {
        return new SubscriptionRequest(
                topic,
                name,
                checkedFunction(wanted.function()),
                wanted.start().map(TimestampParser::start),
                wanted.batchSize(),
                wanted.tries(),
                wanted.deadLetters(),
                wanted.decode(),
                wanted.filters().stream().map(SubscriptionJson::pattern).toList(),
                Duration.ofMillis(wanted.batchWindowMs().orElse(0L)));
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
            throw body.invalid("to", "is the exclusive end of the range, so it must be after from");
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
                new Replay.Selection(fromMs, toMs, conditions.isEmpty() ? "" : pattern(conditions)), restarts);
    }

    /** Throws what a PUT with this body would, as far as that needs no store. */
    public static void check(TopicName topic, String name, String text) {
        SubscriptionRequest request = request(topic, name, RequestBinder.read(text, SubscriptionSettings.class));
        HttpErrorConverter.valueOf(SubscriptionCreator.check(request));
        if (!request.filters().isEmpty()) {
            HttpErrorConverter.valueOf(EventFilter.ofSubscription(request.filters()));
        }
    }

    static String checkedFunction(String function) {
        if (function.length() > MAX_FUNCTION_LENGTH) {
            throw RequestBinder.invalid("function", "is longer than " + MAX_FUNCTION_LENGTH + " characters");
        }
        return function;
    }

    private static String pattern(JsonNode pattern) {
        String text = StrictJsonMapper.text(pattern);
        if (StrictUtf8Codec.encode(text).isEmpty()) {
            throw RequestBinder.invalid("filters", "has an unpaired surrogate");
        }
        return text;
    }

    SubscriptionList list(TopicName topic, List<SubscriptionStatus> subscriptions) {
        return RestResourcePathAndName.topic(clusterId, topic)
                .page(
                        "subscriptions",
                        subscriptions.stream().map(this::subscription),
                        SubscriptionData::subscriptionName,
                        SubscriptionList::new);
    }

    SubscriptionData subscription(SubscriptionStatus status) {
        return subscription(status, Optional.empty(), List.of());
    }

    SubscriptionData subscription(SubscriptionStatus status, Optional<Boolean> isCalling, List<Move> moves) {
        Subscription subscription = status.subscription();
        Settings settings = subscription.settings();
        String name = subscription.name().value();
        OpenEnum<SubscriptionState> state = state(status.state(), status.isDone());
        return new SubscriptionData(
                /* warning= */ Optional.empty(),
                RestResourcePathAndName.topic(clusterId, subscription.topic())
                        .child("subscriptions", "subscription", name)
                        .metadata(),
                clusterId,
                subscription.topic().value(),
                name,
                shown(settings.function()),
                start(settings.start()),
                settings.batchSize(),
                settings.tries(),
                subscription.deadLetters().isPresent(),
                settings.decodes(),
                Math.toIntExact(settings.batchWindow().toMillis()),
                settings.filters().stream().map(StrictJsonMapper::read).toList(),
                subscription.replay().map(replay -> replay(status, replay)),
                state,
                state.is(SubscriptionState.WAITING) ? Optional.of(reason(status)) : Optional.empty(),
                status.deadLetters().map(deadLetters -> deadLetters.pending()),
                status.deadLetters()
                        .flatMap(deadLetters -> deadLetters.redrive())
                        .map(this::redrive),
                status.partitions().stream()
                        .map(progress -> progress(progress, status.isDone()))
                        .toList(),
                isCalling,
                moves);
    }

    private static OpenEnum<SubscriptionState> state(State state, boolean isDone) {
        if (isDone) {
            return OpenEnum.of(SubscriptionState.DONE);
        }
        return switch (state) {
            case ACTIVE -> OpenEnum.of(SubscriptionState.ACTIVE);
            case PAUSED -> OpenEnum.of(SubscriptionState.PAUSED);
            case WAITING -> OpenEnum.of(SubscriptionState.WAITING);
        };
    }

    private static SubscriptionData.Replay replay(SubscriptionStatus status, Replay replay) {
        Replay.Selection selection = replay.selection();
        return new SubscriptionData.Replay(
                Replay.ownerOf(status.subscription().name()).value(),
                replay.mark(),
                total(status, Totals::handled),
                total(status, Totals::uncompared),
                sum(status, SubscriptionStatus.Progress::heldBack),
                selection.fromMs(),
                selection.toMs() == NO_END_MS ? null : selection.toMs(),
                selection.conditions());
    }

    private SubscriptionData.Redrive redrive(SubscriptionStatus redrive) {
        String lastError = redrive.partitions().stream()
                .findFirst()
                .map(progress -> progress.cursor().attempts().lastError())
                .orElse("");
        long lag = sum(redrive, SubscriptionStatus.Progress::lag);
        return new SubscriptionData.Redrive(
                state(redrive.state(), /* isDone= */ lag == 0),
                lag,
                total(redrive, Totals::deadLetters),
                lag == 0 ? "" : shown(lastError));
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
                + waiting.get(0).partition() + " is blocked at offset " + first.next() + ": "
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

    private SubscriptionProgress progress(SubscriptionStatus.Progress progress, boolean isDone) {
        SubscriptionCursor cursor = progress.cursor();
        Instant notBefore = cursor.attempts().notBefore();
        return new SubscriptionProgress(
                progress.partition(),
                state(progress.state(), isDone),
                cursor.next(),
                progress.lag(),
                progress.behind().map(Duration::toSeconds).orElse(0L),
                cursor.attempts().tries(),
                cursor.totals().deadLetters(),
                cursor.totals().skipped(),
                shown(cursor.attempts().lastError()),
                ErrorName.atStartOf(cursor.attempts().lastError()).map(ErrorName::name),
                notBefore.isAfter(Instant.EPOCH) ? Optional.of(notBefore.toString()) : Optional.empty());
    }
}
