package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.wire.AcknowledgementBatch;
import io.tidemark.wire.AcknowledgementData;
import io.tidemark.wire.AcknowledgementResult;
import io.tidemark.wire.AcknowledgementResults;
import io.tidemark.wire.Consent;
import io.tidemark.wire.DeliveryList;
import io.tidemark.wire.DeliveryQuery;
import io.tidemark.wire.NewQueue;
import io.tidemark.wire.NewQueueFunction;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.QueueFunctionData;
import io.tidemark.wire.QueueList;
import io.tidemark.wire.QueuePartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark queues}. */
@Command(
        name = "queues",
        description = "manage the queues in which workers share the records of a topic",
        addMethodSubcommands = false,
        footer = {
            "  tidemark queues create orders billing --start earliest",
            "  tidemark queues receive orders billing --limit 5 --then accept",
            "  tidemark queues set-function orders billing --function http://127.0.0.1:9000/ --concurrency 20",
            "  tidemark queues seek orders billing --to -1h"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class QueuesCommand implements Runnable {
    private static final String[] COLUMNS = {
        "topic_name",
        "group_id",
        "lag",
        "held",
        "dead_letters",
        "dead_letter_topic",
        "waiting",
        "lag_seconds",
        "retry_backoff_ms"
    };

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    /** The two names of a queue. */
    static final class Name {
        @Parameters(index = "0", paramLabel = "TOPIC")
        String topic = "";

        @Parameters(index = "1", paramLabel = "GROUP", description = "the group of the workers")
        String group = "";

        String path() {
            return pathOf(topic, group);
        }
    }

    enum Outcome {
        ACCEPT,
        RELEASE,
        REJECT
    }

    @Override
    public void run() {
        list(Optional.empty());
    }

    @Command(description = "list the queues of all topics (default), or of one")
    void list(@Parameters(paramLabel = "TOPIC", arity = "0..1") Optional<String> topic) {
        ApiClient api = connection.connect();
        // A topic that does not exist is an error, and no empty list.
        topic.ifPresent(name -> api.bytes(ApiCall.get(ApiCall.topicPath(name))));
        listing.print(read(api, topic), COLUMNS);
    }

    static List<QueueData> read(ApiClient api, Optional<String> topic) {
        return api.list("/queues", QueueList.class).stream()
                .filter(queue -> topic.map(queue.topicName()::equals).orElse(true))
                .flatMap(queue -> api.find(pathOf(queue.topicName(), queue.groupId()), QueueData.class).stream())
                .toList();
    }

    @Command(aliases = "lag", description = "show a queue, and its lag in each partition")
    void describe(@Mixin Name name) {
        QueueData queue = connection.connect().get(name.path(), QueueData.class);
        listing.print(List.of(queue), COLUMNS);
        if (listing.isTable()) {
            listing.note("");
            listing.print(
                    queue.partitions(),
                    "partition_id",
                    "start_offset",
                    "lag",
                    "held",
                    "skipped",
                    "waiting",
                    "lag_seconds");
        }
        QueueFunctionData function = queue.function();
        if (listing.isTable() && function != null) {
            listing.note("");
            listing.print(List.of(function), "state", "function", "concurrency", "batch_size", "decode", "redrive_lag");
            if (function.lastError() != null) {
                listing.note("");
                listing.print(List.of(function), "last_error_time", "last_error");
            }
        }
        long dead = queue.partitions().stream().mapToLong(QueuePartition::dead).sum();
        if (dead > 0) {
            listing.note("Records that wait for their dead letter: " + dead
                    + ". If they stay, the dead-letter topic refuses them, and the log of the service says why.");
        }
    }

    @Command(description = "create a queue, unless it exists")
    void create(
            @Mixin Name name,
            @Option(names = "--start", paramLabel = "TIME", description = SeekTarget.DESCRIPTION)
                    Optional<String> start,
            @Option(
                            names = "--dead-letters",
                            paramLabel = "true|false",
                            arity = "1",
                            description =
                                    "keep the records that workers give up in the topic dlq.GROUP, or for a group's further queues in a topic that begins with it (default: true)")
                    Optional<Boolean> deadLetters,
            @Option(
                            names = "--retry-backoff-ms",
                            paramLabel = "N",
                            converter = Milliseconds.class,
                            description =
                                    "how long a released record waits, such as 30s; it doubles each time (default: 10s)")
                    Optional<Duration> retryBackoff,
            @Mixin ZoneOption times) {
        NewQueue body = new NewQueue(
                start.map(text -> SeekTarget.start(text, times)), deadLetters, retryBackoff.map(Duration::toMillis));
        ApiClient api = connection.connect();
        if (api.exists(name.path())) {
            listing.say("The queue " + name.group + " exists, and was not changed. Move it with tidemark queues seek.");
            return;
        }
        QueueData queue = api.call(ApiCall.json("PUT", name.path(), body).repeatable(), QueueData.class);
        listing.say("Created the queue " + name.group + ". Its lag is " + queue.lag() + ".");
        long waitMs = queue.retryBackoffMs();
        if (waitMs == 0 && retryBackoff.isEmpty()) {
            listing.warn("The group has no wait after a failure. Check its share.isolation.level too.");
        }
        retryBackoff
                .filter(wanted -> wanted.toMillis() != waitMs)
                .ifPresent(wanted -> listing.say(
                        "The group keeps its wait of " + waitMs + " ms. Change it with tidemark groups configure "
                                + name.group + " tidemark.retry.backoff.ms=" + wanted.toMillis()));
    }

    @Command(description = "take records of one partition, as a worker does; each call counts as a delivery")
    void receive(
            @Mixin Name name,
            @Option(
                            names = {"-n", "--limit"},
                            paramLabel = "N",
                            defaultValue = "10",
                            description = "at most so many records (default: 10)")
                    int limit,
            @Option(
                            names = "--max-wait-ms",
                            paramLabel = "N",
                            defaultValue = "0",
                            converter = Milliseconds.class,
                            description = "how long to wait for records, such as 500 or 5s")
                    Duration maxWait,
            @Option(
                            names = "--then",
                            paramLabel = "accept|release|reject",
                            description =
                                    "what to do after printing (default: nothing, so they return when the lock ends)")
                    Optional<Outcome> then,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            description = "with --then: why they have failed, for their dead letters")
                    Optional<String> reason) {
        ApiClient api = connection.connect();
        DeliveryQuery query = new DeliveryQuery(
                List.of(),
                Optional.empty(),
                Optional.of(limit),
                Optional.of(maxWait.toMillis()),
                Optional.empty(),
                Optional.empty());
        DeliveryList received =
                api.call(ApiCall.json("POST", name.path() + "/deliveries:receive", query), DeliveryList.class);
        List<JsonNode> records = received.data();
        listing.printTrees(
                records.stream()
                        .map(record -> listing.isTable() ? asRow(record) : record)
                        .toList(),
                "partition_id",
                "offset",
                "delivery",
                "key",
                "value");
        if (received.full()) {
            listing.note("The queue has more records, but a partition is at its limit of held and waiting ones.");
        }
        if (then.isPresent() && !records.isEmpty()) {
            acknowledge(api, name, records, then.get(), reason);
        }
    }

    private static JsonNode asRow(JsonNode record) {
        ObjectNode row = ((ObjectNode) record.deepCopy()).set("delivery", record.path("delivery_count"));
        for (String part : List.of("key", "value")) {
            JsonNode decoded = record.path("decoded_" + part).path("data");
            JsonNode data = decoded.isMissingNode() ? record.path(part).path("data") : decoded;
            row.put(part, data.isContainerNode() ? data.toString() : data.asText(""));
        }
        return row;
    }

    private static void acknowledge(
            ApiClient api, Name name, List<JsonNode> records, Outcome outcome, Optional<String> reason) {
        if (outcome == Outcome.ACCEPT && records.stream().anyMatch(record -> record.has("too_large"))) {
            throw new CommandFailure("A record is too large for HTTP, and came without content. Nothing was accepted.");
        }
        List<AcknowledgementData> all = records.stream()
                .map(record -> record.path("lock").asText())
                .distinct()
                .map(lock -> new AcknowledgementData(
                        lock, AcknowledgementData.Type.valueOf(outcome.name()), Optional.empty(), reason))
                .toList();
        ApiCall call = ApiCall.json(
                "POST", name.path() + "/deliveries:acknowledge", new AcknowledgementBatch(all, Optional.empty()));
        if (api.call(call.repeatable(), AcknowledgementResults.class)
                .results()
                .contains(AcknowledgementResult.LOCK_LOST)) {
            throw new CommandFailure("The lock of some records has ended. They will be delivered again.");
        }
    }

    @Command(description = "move a queue to a time; the locks of its workers end")
    void seek(
            @Mixin Name name,
            @Option(names = "--to", paramLabel = "TIME", required = true, description = SeekTarget.DESCRIPTION)
                    String time,
            @Mixin SeekOptions seek) {
        Function<List<Consent>, ApiCall> call = seek.callToTime(name.path(), time);
        ApiClient api = connection.connect();
        seek.run(
                SeekOptions.allowedBy(time),
                allow -> api.call(call.apply(allow), QueueData.class).moves(),
                "queue",
                listing);
    }

    @Command(name = "set-function", description = "let a queue call a function, or change the settings that you name")
    void setFunction(
            @Mixin Name name,
            @Option(
                            names = "--function",
                            paramLabel = "FUNCTION",
                            description = "a Lambda function, or on a laptop a URL")
                    Optional<String> function,
            @Option(
                            names = "--concurrency",
                            paramLabel = "N",
                            description = "the most calls at the same time (default: 10)")
                    Optional<Integer> concurrency,
            @Option(
                            names = "--batch-size",
                            paramLabel = "N",
                            description = "the most records in one call (default: 10)")
                    Optional<Integer> batchSize,
            @Option(
                            names = "--decode",
                            paramLabel = "true|false",
                            arity = "1",
                            description = "give the function JSON for keys and values that have a schema")
                    Optional<Boolean> decode) {
        ApiClient api = connection.connect();
        Optional<QueueFunctionData> current =
                Optional.ofNullable(api.get(name.path(), QueueData.class).function());
        NewQueueFunction body = new NewQueueFunction(
                function.or(() -> current.map(QueueFunctionData::function))
                        .orElseThrow(() -> new CommandFailure("Name the function to call with --function.")),
                concurrency.or(() -> current.map(QueueFunctionData::concurrency)),
                batchSize.or(() -> current.map(QueueFunctionData::batchSize)),
                decode.or(() -> current.map(QueueFunctionData::decode)),
                /* startPaused= */ false);
        QueueData queue =
                api.call(ApiCall.json("PUT", name.path() + "/function", body).repeatable(), QueueData.class);
        listing.say(
                pauseOf(queue).isPaused()
                        ? "The function of " + name.group + " is set, and stays paused until tidemark queues resume."
                        : "The queue " + name.group + " calls the function.");
    }

    @Command(name = "remove-function", description = "stop calling the function of a queue; the queue stays")
    void removeFunction(@Mixin Name name) {
        connection.connect().bytes(ApiCall.delete(name.path() + "/function"));
        listing.say("The queue " + name.group + " calls no function any more.");
    }

    @Command(description = "stop calling the function until resume; returns when the last call has ended")
    void pause(@Mixin Name name) throws InterruptedException {
        ApiClient api = connection.connect();
        Polling.untilLastCall(
                api, name.path(), QueueData.class, control(api, name, "pause"), QueuesCommand::pauseOf, listing);
        listing.say("Paused the function of " + name.group + ".");
    }

    @Command(description = "call the function again, also if it waits after a refusal")
    void resume(@Mixin Name name) {
        control(connection.connect(), name, "resume");
        listing.say("Resumed the function of " + name.group + ".");
    }

    @Command(description = "send the dead letters of a queue to its function again")
    void redrive(@Mixin Name name) {
        QueueData queue = control(connection.connect(), name, "redrive");
        listing.say(
                queue.warning()
                        .orElse(
                                "Checking " + queue.deadLetterTopic() + ". The function gets only the letters from "
                                        + queue.topicName()
                                        + " that no earlier redrive has sent, if there are any. tidemark queues describe shows the progress."));
        listing.say("A redrive closes no letter. They stay open for the queue " + name.group + " of "
                + queue.deadLetterTopic() + ", whose workers would handle them again.");
    }

    private static QueueData control(ApiClient api, Name name, String action) {
        return api.call(
                ApiCall.json("POST", name.path() + ":" + action, JsonNodeFactory.instance.objectNode()),
                QueueData.class);
    }

    private static Polling.Pause pauseOf(QueueData queue) {
        QueueFunctionData function = queue.function();
        if (function == null) {
            return new Polling.Pause(/* isPaused= */ false, /* isCalling= */ false);
        }
        return new Polling.Pause(function.state() == QueueFunctionData.State.PAUSED, function.isCalling());
    }

    @Command(description = "delete a queue; the records and the dead letters stay")
    void delete(@Mixin Name name) {
        connection.connect().bytes(ApiCall.delete(name.path()));
        listing.say("Deleted the queue " + name.group + ".");
    }

    static String pathOf(String topic, String group) {
        return ApiCall.topicPath(topic) + "/queues/" + ApiCall.encode(group);
    }
}
