package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.RecordCount;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.records.ReplayOptions;
import io.tidemark.common.Bytes;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionList;
import io.tidemark.wire.SubscriptionProgress;
import io.tidemark.wire.SubscriptionSettings;
import io.tidemark.wire.SubscriptionState;
import io.tidemark.wire.TopicData;
import io.tidemark.wire.TopicList;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark subscriptions}. */
@Command(
        name = "subscriptions",
        description = "manage subscriptions, which invoke a function with new records, like a Lambda"
                + " event source mapping",
        addMethodSubcommands = false,
        footer = {
            "  tidemark subscriptions create orders billing --function http://127.0.0.1:9000",
            "  tidemark subscriptions configure orders billing --filters '[{\"value\":{\"type\":[\"paid\"]}}]'",
            "  tidemark subscriptions replay orders billing --from 09:00 --to 10:00 --where city=Oslo --wait"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SubscriptionsCommand implements Runnable {
    private static final String[] COLUMNS = {"topic_name", "subscription_name", "state", "lag", "function"};

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    /** The two names of a subscription. */
    static final class Name {
        @Parameters(index = "0", paramLabel = "TOPIC")
        String topic = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "the name of the subscription")
        String name = "";

        String path() {
            return ApiCall.topicPath(topic) + "/subscriptions/" + ApiCall.encode(name);
        }
    }

    /** The settings that can change. */
    static final class Settings {
        @Option(
                names = "--function",
                paramLabel = "FUNCTION",
                description = "the ARN of a Lambda function, or a URL for a local server")
        Optional<String> function = Optional.empty();

        @Option(names = "--batch-size", paramLabel = "N", description = "maximum number of records per invocation")
        Optional<Integer> batchSize = Optional.empty();

        @Option(names = "--tries", paramLabel = "N", description = "maximum number of attempts for a failing record")
        Optional<Integer> tries = Optional.empty();

        @Option(
                names = "--dead-letters",
                paramLabel = "true|false",
                arity = "1",
                description = "write records that fail every attempt to a dead-letter topic")
        Optional<Boolean> deadLetters = Optional.empty();

        @Option(
                names = "--decode",
                paramLabel = "true|false",
                arity = "1",
                description = "decode keys and values that have a schema, and pass them to the function as JSON")
        Optional<Boolean> decode = Optional.empty();

        @Option(
                names = "--filters",
                paramLabel = "JSON",
                description = "deliver only records that match one of these Lambda event filter"
                        + " patterns; [] delivers all records")
        Optional<String> filters = Optional.empty();

        @Option(
                names = "--batch-window-ms",
                paramLabel = "N",
                converter = Milliseconds.class,
                description = "how long to wait for a full batch, such as 500 or 5s")
        Optional<Duration> batchWindow = Optional.empty();

        /** Returns these options, with the current settings for those that the user has left out. */
        SubscriptionSettings over(Optional<SubscriptionData> current, Optional<String> start) {
            return new SubscriptionSettings(
                    function.or(() -> current.map(SubscriptionData::function))
                            .orElseThrow(() -> new CommandFailure("Specify the function to invoke with --function.")),
                    start,
                    batchSize.or(() -> current.map(SubscriptionData::batchSize)),
                    tries.or(() -> current.map(SubscriptionData::tries)),
                    deadLetters.or(() -> current.map(SubscriptionData::deadLetters)),
                    decode.or(() -> current.map(SubscriptionData::decode)),
                    filters.map(Settings::patterns)
                            .or(() -> current.map(SubscriptionData::filters))
                            .orElse(List.of()),
                    batchWindow.map(Duration::toMillis).or(() -> current.map(now -> (long) now.batchWindowMs())),
                    /* startPaused= */ false);
        }

        private static List<JsonNode> patterns(String text) {
            if (!StrictJsonMapper.isJson(text, 1) || !text.strip().startsWith("[")) {
                throw new CommandFailure(
                        "--filters must be a JSON list, such as '[{\"value\":{\"type\":[\"paid\"]}}]'.");
            }
            return StrictJsonMapper.read(text).valueStream().toList();
        }
    }

    @Override
    public void run() {
        list(Optional.empty());
    }

    @Command(description = "list the subscriptions of one topic, or of all topics (default)")
    void list(@Parameters(paramLabel = "TOPIC", arity = "0..1") Optional<String> topic) {
        ApiClient api = connection.connect();
        List<String> topics = topic.map(List::of)
                .orElseGet(() -> api.list("/topics", TopicList.class).stream()
                        .map(TopicData::topicName)
                        .toList());
        List<SubscriptionData> subscriptions = topics.stream()
                .map(name -> ApiCall.topicPath(name) + "/subscriptions")
                .flatMap(path -> (topic.isPresent()
                                ? api.list(path, SubscriptionList.class)
                                : api.listIfAllowed(path, SubscriptionList.class))
                        .stream())
                .toList();
        listing.printTrees(
                subscriptions.stream().map(SubscriptionsCommand::withLag).toList(), COLUMNS);
        subscriptions.forEach(this::noteWhyItWaits);
    }

    private void noteWhyItWaits(SubscriptionData subscription) {
        String names = subscription.topicName() + " " + subscription.subscriptionName() + ": ";
        subscription.reason().ifPresent(reason -> listing.note(names + reason));
        subscription
                .redrive()
                .filter(redrive -> redrive.state().is(SubscriptionState.WAITING))
                .ifPresent(redrive -> listing.note(names + "Its redrive is waiting: " + redrive.lastError()));
    }

    private void noteDeadLetters(SubscriptionData subscription) {
        long pending = subscription.pendingDeadLetters().orElse(0L);
        if (pending > 0) {
            listing.note("Dead letters that have not been redriven yet: " + pending);
        }
        subscription
                .redrive()
                .filter(redrive -> redrive.lag() > 0)
                .ifPresent(redrive -> listing.note("Redrive: " + redrive.state() + ", " + redrive.lag() + " left"));
    }

    private void noteHeldBack(SubscriptionData subscription) {
        long offsets =
                subscription.replay().map(SubscriptionData.Replay::heldBack).orElse(0L);
        if (offsets > 0) {
            listing.warn("The replay is waiting for an open transaction, and will then also send the records"
                    + " that the transaction holds back. Offsets that are held back: " + offsets + ".");
        }
    }

    @Command(aliases = "lag", description = "show a subscription, and its lag in each partition")
    void describe(@Mixin Name name) {
        SubscriptionData subscription = connection.connect().get(name.path(), SubscriptionData.class);
        listing.printTrees(
                List.of(withLag(subscription)),
                "state",
                "lag",
                "function",
                "batch_size",
                "batch_window_ms",
                "tries",
                "dead_letters",
                "decode");
        subscription.filters().forEach(pattern -> listing.note("Filter: " + pattern));
        subscription.replay().ifPresent(replay -> {
            String end = replay.to() == null ? "" : " to " + Instant.ofEpochMilli(replay.to());
            listing.note("Replay from " + subscription.start() + end + " " + replay.conditions());
        });
        noteHeldBack(subscription);
        noteDeadLetters(subscription);
        noteWhyItWaits(subscription);
        if (listing.isTable()) {

            listing.note("");
            listing.print(
                    subscription.partitions(),
                    "partition_id",
                    "state",
                    "next_offset",
                    "lag",
                    "lag_seconds",
                    "retry_at",
                    "last_error");
        }
    }

    @Command(description = "create a subscription")
    void create(
            @Mixin Name name,
            @Mixin Settings settings,
            @Option(
                            names = "--start",
                            paramLabel = "TIME",
                            description = "where to start: " + SeekTarget.DESCRIPTION
                                    + " (default: latest, which skips the existing records)")
                    Optional<String> start,
            @Mixin ZoneOption times) {
        SubscriptionSettings body = settings.over(Optional.empty(), start.map(text -> SeekTarget.start(text, times)));
        ApiClient api = connection.connect();
        if (api.exists(name.path())) {
            throw new CommandFailure(
                    "The subscription " + name.name + " already exists. Change it with tidemark subscriptions configure"
                            + (start.isEmpty() ? "." : ", and move it with tidemark subscriptions seek."));
        }
        api.bytes(ApiCall.json("PUT", name.path(), body).repeatable());
        listing.say("Created the subscription " + name.name + ".");
    }

    @Command(description = "change the settings of a subscription")
    void configure(@Mixin Name name, @Mixin Settings settings) {
        ApiClient api = connection.connect();
        SubscriptionData current = api.get(name.path(), SubscriptionData.class);
        SubscriptionSettings body = settings.over(Optional.of(current), Optional.of(current.start()));
        api.bytes(ApiCall.json("PUT", name.path(), body).repeatable());
        listing.say("Changed the subscription " + name.name + ".");
    }

    @Command(description = "reset a subscription's offsets to a time")
    void seek(
            @Mixin Name name,
            @Option(names = "--to", paramLabel = "TIME", required = true, description = SeekTarget.DESCRIPTION)
                    String time,
            @Mixin SeekOptions seek) {
        Function<List<RiskyChange>, ApiCall> call = seek.callToTime(name.path(), time);
        ApiClient api = connection.connect();
        seek.run(
                SeekOptions.allowedBy(time),
                allow -> api.call(call.apply(allow), SubscriptionData.class).moves(),
                "subscription",
                listing);
    }

    @Command(description = "pause a subscription, and wait for running invocations to finish")
    void pause(@Mixin Name name) throws InterruptedException {
        ApiClient api = connection.connect();
        Polling.untilLastCall(
                api,
                name.path(),
                SubscriptionData.class,
                post(api, name, "pause"),
                SubscriptionsCommand::pauseOf,
                listing);
        listing.say("Paused the subscription " + name.name + ".");
    }

    @Command(description = "resume a paused subscription")
    void resume(@Mixin Name name) {
        act(name, "resume", "Resumed");
    }

    @Command(description = "send the dead letters to the function again")
    void redrive(@Mixin Name name) {
        act(name, "redrive", "Sending the dead letters of");
    }

    @Command(
            description =
                    "send the records in a time range to the function again, while new records continue to be delivered")
    void replay(
            @Mixin Name name,
            @Mixin ReplayOptions selection,
            @Option(
                            names = "--wait",
                            description = "wait for the replay to finish, and fail if any record was not delivered")
                    boolean waits)
            throws InterruptedException {
        Map<String, String> fields = selection.fields();
        ApiClient api = connection.connect();
        RecordCount count = selection.count(api, name.topic, fields);
        if (count.records() == 0 && !count.isHeldBack()) {
            throw new CommandFailure("There are no matching records from " + fields.get("from") + " to "
                    + fields.getOrDefault("to", "now") + ". Nothing was replayed.");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        fields.forEach((field, text) ->
                body.set(field, field.equals("filters") ? StrictJsonMapper.read(text) : body.textNode(text)));
        // A repetition could come after the end of the replay, and would then start a second one.
        SubscriptionData replay = api.call(ApiCall.json("POST", name.path() + ":replay", body), SubscriptionData.class);
        if (replay.state().is(SubscriptionState.PAUSED)) {
            String names = name.topic + " " + replay.subscriptionName();
            throw new CommandFailure("This replay already exists, and is paused. `tidemark subscriptions resume "
                    + names + "` continues it. To restart it, first run `tidemark subscriptions delete " + names
                    + "`.");
        }
        listing.say("Replaying " + PartitionRange.count(count.records())
                + (replay.filters().isEmpty() ? "" : ", or those of them that pass the filters,")
                + " as the subscription " + replay.subscriptionName() + ".");
        noteHeldBack(replay);
        if (waits) {
            awaitEnd(api, name, replay);
        }
    }

    private void awaitEnd(ApiClient api, Name owner, SubscriptionData replay) throws InterruptedException {
        Set<String> told = new HashSet<>(Set.of("ACTIVE", "DONE"));
        Optional<Long> mark = replay.replay().map(SubscriptionData.Replay::mark);
        SubscriptionData done = Polling.until(api, owner.path() + "-replay", SubscriptionData.class, replay, now -> {
            if (!now.replay().map(SubscriptionData.Replay::mark).equals(mark)) {
                throw new CommandFailure("Another replay has replaced this one, so its result is unknown.");
            }
            String reason = now.reason().orElse("");
            if (told.add(now.state() + reason)) {
                listing.warn(("The replay is " + now.state() + ". " + reason).strip());
            }
            return now.state().is(SubscriptionState.DONE);
        });
        long deadLetters = sum(done, SubscriptionProgress::deadLetters);
        long skipped = sum(done, SubscriptionProgress::skipped);
        if (deadLetters + skipped > 0) {
            throw new CommandFailure(
                    "The replay has finished, but some records were not delivered. New dead letters in "
                            + DeadLetterNames.forSubscription(owner.topic, owner.name) + ": " + deadLetters
                            + ". Offsets that were deleted before delivery: " + skipped + ".");
        }
        long handled = done.replay().orElseThrow().handled();
        if (handled == 0) {
            throw new CommandFailure("The replay sent no records. All of them were excluded by the filters of "
                    + owner.name + ", or by an erasure.");
        }
        listing.say("The replay is done. The function has handled " + PartitionRange.count(handled) + ".");
    }

    @Command(
            description = "delete a subscription, and end any redrive or replay in progress; its dead letters are kept")
    void delete(@Mixin Name name) {
        connection.connect().bytes(ApiCall.delete(name.path()));
        listing.say("Deleted the subscription " + name.name + ".");
        if (!DeadLetterNames.isForSubscription(name.topic) && !name.name.endsWith("-replay")) {
            listing.summarize("Its dead letters, if any, are kept in the topic "
                    + DeadLetterNames.forSubscription(name.topic, name.name) + ".");
        }
    }

    private void act(Name name, String action, String done) {
        SubscriptionData subscription = post(connection.connect(), name, action);
        listing.say(subscription.warning().orElse(done + " the subscription " + name.name + "."));
    }

    private static SubscriptionData post(ApiClient api, Name name, String action) {
        return api.call(
                new ApiCall("POST", name.path() + ":" + action, Map.of(), Bytes.EMPTY, false), SubscriptionData.class);
    }

    private static Polling.Pause pauseOf(SubscriptionData subscription) {
        boolean isPaused = subscription.state().is(SubscriptionState.PAUSED)
                || subscription.state().is(SubscriptionState.DONE);
        return new Polling.Pause(isPaused, subscription.isCalling().orElse(false));
    }

    private static JsonNode withLag(SubscriptionData subscription) {
        return WireJson.tree(subscription).put("lag", sum(subscription, SubscriptionProgress::lag));
    }

    private static long sum(SubscriptionData subscription, ToLongFunction<SubscriptionProgress> field) {
        return subscription.partitions().stream().mapToLong(field).sum();
    }
}
