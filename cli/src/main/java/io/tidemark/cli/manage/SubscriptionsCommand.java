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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark subscriptions}. */
@Command(
        name = "subscriptions",
        description = "manage the subscriptions that call a function with new records",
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
        @Option(names = "--function", paramLabel = "FUNCTION", description = "a Lambda function, or on a laptop a URL")
        Optional<String> function = Optional.empty();

        @Option(names = "--batch-size", paramLabel = "N", description = "the most records in one call")
        Optional<Integer> batchSize = Optional.empty();

        @Option(names = "--tries", paramLabel = "N", description = "how often a failing record is tried")
        Optional<Integer> tries = Optional.empty();

        @Option(
                names = "--dead-letters",
                paramLabel = "true|false",
                arity = "1",
                description = "keep records that failed too often in a topic")
        Optional<Boolean> deadLetters = Optional.empty();

        @Option(
                names = "--decode",
                paramLabel = "true|false",
                arity = "1",
                description = "give the function JSON for keys and values that have a schema")
        Optional<Boolean> decode = Optional.empty();

        @Option(
                names = "--filters",
                paramLabel = "JSON",
                description =
                        "send only records that match one of these patterns of Lambda's event filters; [] for all")
        Optional<String> filters = Optional.empty();

        @Option(
                names = "--batch-window-ms",
                paramLabel = "N",
                converter = Milliseconds.class,
                description = "how long to wait for a full batch, such as 500 or 5s")
        Optional<Duration> batchWindow = Optional.empty();

        ObjectNode putInto(ObjectNode body) {
            filters.ifPresent(value -> body.set("filters", patterns(value)));
            batchWindow.ifPresent(value -> body.put("batch_window_ms", value.toMillis()));
            function.ifPresent(value -> body.put("function", value));
            batchSize.ifPresent(value -> body.put("batch_size", value));
            tries.ifPresent(value -> body.put("tries", value));
            deadLetters.ifPresent(value -> body.put("dead_letters", value));
            decode.ifPresent(value -> body.put("decode", value));
            return body;
        }

        private static JsonNode patterns(String text) {
            if (!StrictJsonMapper.isJson(text, 1) || !text.strip().startsWith("[")) {
                throw new CommandFailure(
                        "--filters must be a JSON list, such as '[{\"value\":{\"type\":[\"paid\"]}}]'.");
            }
            return StrictJsonMapper.read(text);
        }
    }

    @Override
    public void run() {
        list(Optional.empty());
    }

    @Command(description = "list the subscriptions of all topics (default), or of one")
    void list(@Parameters(paramLabel = "TOPIC", arity = "0..1") Optional<String> topic) {
        ApiClient api = connection.connect();
        List<String> topics = topic.map(List::of)
                .orElseGet(() -> api.list("/topics").stream()
                        .map(found -> found.path("topic_name").asText())
                        .toList());
        List<JsonNode> subscriptions = topics.stream()
                .map(name -> ApiCall.topicPath(name) + "/subscriptions")
                .flatMap(path -> (topic.isPresent() ? api.list(path) : api.listIfAllowed(path)).stream())
                .map(SubscriptionsCommand::withLag)
                .toList();
        listing.print(subscriptions, COLUMNS);
        subscriptions.forEach(this::noteWhyItWaits);
    }

    private void noteWhyItWaits(JsonNode subscription) {
        String names = subscription.path("topic_name").asText() + " "
                + subscription.path("subscription_name").asText() + ": ";
        if (subscription.has("reason")) {
            listing.note(names + subscription.path("reason").asText());
        }
        if (subscription.at("/redrive/state").asText().equals("WAITING")) {
            listing.note(names + "Its redrive waits: "
                    + subscription.at("/redrive/last_error").asText());
        }
    }

    private void noteDeadLetters(JsonNode subscription) {
        long pending = subscription.path("pending_dead_letters").asLong();
        if (pending > 0) {
            listing.note("Dead letters that are not redriven yet: " + pending);
        }
        long left = subscription.at("/redrive/lag").asLong();
        if (left > 0) {
            listing.note("Redrive: " + subscription.at("/redrive/state").asText() + ", " + left + " left");
        }
    }

    private void noteHeldBack(JsonNode subscription) {
        long offsets = subscription.at("/replay/held_back").asLong();
        if (offsets > 0) {
            listing.warn("The replay waits for an open transaction, and then also sends the records that it holds"
                    + " back. Offsets that are held back: " + offsets + ".");
        }
    }

    @Command(aliases = "lag", description = "show a subscription, and its lag in each partition")
    void describe(@Mixin Name name) {
        JsonNode subscription = withLag(connection.connect().json(ApiCall.get(name.path())));
        listing.print(
                List.of(subscription),
                "state",
                "lag",
                "function",
                "batch_size",
                "batch_window_ms",
                "tries",
                "dead_letters",
                "decode");
        subscription.path("filters").forEach(pattern -> listing.note("Filter: " + pattern));
        subscription
                .optional("replay")
                .ifPresent(replay -> listing.note("Replay from "
                        + subscription.path("start").asText()
                        + (replay.hasNonNull("to")
                                ? " to "
                                        + Instant.ofEpochMilli(replay.path("to").asLong())
                                : "") + " " + replay.path("conditions").asText()));
        noteHeldBack(subscription);
        noteDeadLetters(subscription);
        noteWhyItWaits(subscription);
        if (listing.isTable()) {
            List<JsonNode> partitions = new ArrayList<>();
            subscription.path("partitions").forEach(partitions::add);
            listing.note("");
            listing.print(
                    partitions, "partition_id", "state", "next_offset", "lag", "lag_seconds", "retry_at", "last_error");
        }
    }

    @Command(description = "create a subscription")
    void create(
            @Mixin Name name,
            @Mixin Settings settings,
            @Option(names = "--start", paramLabel = "TIME", description = SeekTarget.DESCRIPTION)
                    Optional<String> start,
            @Mixin ZoneOption times) {
        if (settings.function.isEmpty()) {
            throw new CommandFailure("Name the function to call with --function.");
        }
        ObjectNode body = settings.putInto(JsonNodeFactory.instance.objectNode());
        start.ifPresent(text -> body.put("start", SeekTarget.start(text, times)));
        ApiClient api = connection.connect();
        if (api.find(name.path()).isPresent()) {
            throw new CommandFailure(
                    "The subscription " + name.name + " exists. Change it with tidemark subscriptions configure"
                            + (start.isEmpty() ? "." : ", and move it with tidemark subscriptions seek."));
        }
        api.bytes(ApiCall.json("PUT", name.path(), body).repeatable());
        listing.say("Created the subscription " + name.name + ".");
    }

    @Command(description = "change the settings of a subscription")
    void configure(@Mixin Name name, @Mixin Settings settings) {
        ApiClient api = connection.connect();
        ObjectNode current = ((ObjectNode) api.json(ApiCall.get(name.path())))
                .retain(
                        "function",
                        "start",
                        "batch_size",
                        "tries",
                        "dead_letters",
                        "decode",
                        "filters",
                        "batch_window_ms");
        api.bytes(ApiCall.json("PUT", name.path(), settings.putInto(current)).repeatable());
        listing.say("Changed the subscription " + name.name + ".");
    }

    @Command(description = "move a subscription to a time")
    void seek(
            @Mixin Name name,
            @Option(names = "--to", paramLabel = "TIME", required = true, description = SeekTarget.DESCRIPTION)
                    String time,
            @Mixin SeekOptions seek) {
        ObjectNode body = seek.bodyFor(time);
        seek.run(connection.connect(), name.path() + ":seek", body, "subscription", listing);
    }

    @Command(description = "stop calling the function; returns when the last call has ended")
    void pause(@Mixin Name name) throws InterruptedException {
        ApiClient api = connection.connect();
        Polling.untilLastCall(api, name.path(), post(api, name, "pause"), "", listing);
        listing.say("Paused the subscription " + name.name + ".");
    }

    @Command(description = "call the function again")
    void resume(@Mixin Name name) {
        act(name, "resume", "Resumed");
    }

    @Command(description = "send the dead letters to the function again")
    void redrive(@Mixin Name name) {
        act(name, "redrive", "Sending the dead letters of");
    }

    @Command(description = "send the records of a time range to the function again, while new records go on")
    void replay(
            @Mixin Name name,
            @Mixin ReplayOptions selection,
            @Option(
                            names = "--wait",
                            description = "return when the replay has ended; fail if it has left a record out")
                    boolean waits)
            throws InterruptedException {
        Map<String, String> fields = selection.fields();
        ApiClient api = connection.connect();
        RecordCount count = selection.count(api, name.topic, fields);
        if (count.records() == 0 && !count.isHeldBack()) {
            throw new CommandFailure("No record from " + fields.get("from") + " to " + fields.getOrDefault("to", "now")
                    + " is selected. Nothing was replayed.");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        fields.forEach((field, text) ->
                body.set(field, field.equals("filters") ? StrictJsonMapper.read(text) : body.textNode(text)));
        // A repetition could come after the end of the replay, and would then start a second one.
        JsonNode replay = api.json(ApiCall.json("POST", name.path() + ":replay", body));
        if (replay.path("state").asText().equals("PAUSED")) {
            String names = name.topic + " " + replay.path("subscription_name").asText();
            throw new CommandFailure("This replay already exists, and is paused. `tidemark subscriptions resume "
                    + names + "` continues it. To restart it, first run `tidemark subscriptions delete " + names
                    + "`.");
        }
        listing.say("Replaying " + PartitionRange.count(count.records())
                + (replay.path("filters").isEmpty() ? "" : ", or those of them that pass the filters,")
                + " as the subscription " + replay.path("subscription_name").asText() + ".");
        noteHeldBack(replay);
        if (waits) {
            awaitEnd(api, name, replay);
        }
    }

    private void awaitEnd(ApiClient api, Name owner, JsonNode replay) throws InterruptedException {
        Set<String> told = new HashSet<>(Set.of("ACTIVE", "DONE"));
        JsonNode done = Polling.until(api, owner.path() + "-replay", replay, now -> {
            if (!now.at("/replay/mark").equals(replay.at("/replay/mark"))) {
                throw new CommandFailure("Another replay has replaced this one, so its result is unknown.");
            }
            String state = now.path("state").asText();
            if (told.add(state + now.path("reason").asText())) {
                listing.warn(
                        ("The replay is " + state + ". " + now.path("reason").asText()).strip());
            }
            return state.equals("DONE");
        });
        if (sum(done, "dead_letters") + sum(done, "skipped") > 0) {
            throw new CommandFailure("The replay has ended, but has left records out. New dead letters in "
                    + DeadLetterNames.forSubscription(owner.topic, owner.name) + ": " + sum(done, "dead_letters")
                    + ". Offsets that were deleted first: " + sum(done, "skipped") + ".");
        }
        long handled = done.at("/replay/handled").asLong();
        if (handled == 0) {
            throw new CommandFailure(
                    "The replay has sent no record. The filters of " + owner.name + " or an erasure left all out.");
        }
        listing.say("The replay is done. The function has handled " + PartitionRange.count(handled) + ".");
    }

    @Command(description = "delete a subscription with its redrive and its replay; its dead letters stay")
    void delete(@Mixin Name name) {
        connection.connect().bytes(ApiCall.delete(name.path()));
        listing.say("Deleted the subscription " + name.name + ".");
        if (!DeadLetterNames.isForSubscription(name.topic) && !name.name.endsWith("-replay")) {
            listing.summarize("Its dead letters, if any, stay in the topic "
                    + DeadLetterNames.forSubscription(name.topic, name.name) + ".");
        }
    }

    private void act(Name name, String action, String done) {
        JsonNode answer = post(connection.connect(), name, action);
        listing.say(answer.path("warning").asText(done + " the subscription " + name.name + "."));
    }

    private static JsonNode post(ApiClient api, Name name, String action) {
        return api.json(new ApiCall("POST", name.path() + ":" + action, Map.of(), Bytes.EMPTY, false));
    }

    private static JsonNode withLag(JsonNode subscription) {
        return ((ObjectNode) subscription).put("lag", sum(subscription, "lag"));
    }

    private static long sum(JsonNode subscription, String field) {
        return subscription.path("partitions").findValues(field).stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }
}
