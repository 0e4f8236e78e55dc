package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.wire.AcknowledgementBatch;
import io.tidemark.wire.AcknowledgementData;
import io.tidemark.wire.AcknowledgementResult;
import io.tidemark.wire.AcknowledgementResults;
import io.tidemark.wire.DeliveryList;
import io.tidemark.wire.DeliveryQuery;
import io.tidemark.wire.NewQueue;
import io.tidemark.wire.NewQueueFunction;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.QueueFunctionData;
import io.tidemark.wire.QueueList;
import io.tidemark.wire.QueuePartitionData;
import io.tidemark.wire.RiskyChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark queues}. */
@Command(
        name = "queues",
        description = "manage queues, which distribute a topic's records among workers, like Kafka's share groups",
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

        @Parameters(
                index = "1",
                paramLabel = "GROUP",
                description = "the name of the queue, which is also its workers' group ID")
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

    @Command(description = "list the queues of one topic, or of all topics (default)")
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
        long dead =
                queue.partitions().stream().mapToLong(QueuePartitionData::dead).sum();
        if (dead > 0) {
            listing.note("Records waiting to be written to the dead-letter topic: " + dead
                    + ". If this number does not go down, that topic is rejecting them."
                    + " See the server's or function's log for the reason.");
        }
    }

    @Command(description = "create a queue, unless it already exists")
    void create(
            @Mixin Name name,
            @Option(
                            names = "--start",
                            paramLabel = "TIME",
                            description = "where to start: " + SeekTarget.DESCRIPTION
                                    + " (default: latest, which skips the existing records). The group config"
                                    + " share.auto.offset.reset changes this default")
                    Optional<String> start,
            @Option(
                            names = "--dead-letters",
                            paramLabel = "true|false",
                            arity = "1",
                            description = "write records that workers reject or repeatedly fail on to"
                                    + " the dead-letter topic dlq.GROUP."
                                    + " If the group already has a queue on another topic, this queue gets its own"
                                    + " dead-letter topic, which \"queues describe\" shows (default: true)")
                    Optional<Boolean> deadLetters,
            @Option(
                            names = "--retry-backoff-ms",
                            paramLabel = "N",
                            converter = Milliseconds.class,
                            description = "delay before a released record is redelivered, such as 30s;"
                                    + " it doubles with each delivery (default: 10s)")
                    Optional<Duration> retryBackoff,
            @Mixin ZoneOption times) {
        NewQueue body = new NewQueue(
                start.map(text -> SeekTarget.start(text, times)), deadLetters, retryBackoff.map(Duration::toMillis));
        ApiClient api = connection.connect();
        Optional<QueueData> existing = api.find(name.path(), QueueData.class);
        if (existing.isPresent()) {
            listing.say("The queue " + name.group + " already exists, and was not changed.");
            if (start.isPresent()) {
                listing.say("To move it, use tidemark queues seek.");
            }
            if (deadLetters.isPresent() && deadLetters.get() != (existing.get().deadLetterTopic() != null)) {
                listing.say("To turn its dead letters on or off, use tidemark groups configure."
                        + " See docs/reference/delivery.md#dead-letters-of-a-queue.");
            }
            sayIfBackoffDiffers(existing.get(), retryBackoff);
            return;
        }
        QueueData queue = api.call(ApiCall.json("PUT", name.path(), body).repeatable(), QueueData.class);
        listing.say("Created the queue " + name.group + ". Its lag is " + queue.lag() + ".");
        if (start.isEmpty()) {
            describeSkippedRecords(api, queue).forEach(listing::say);
        }
        if (queue.retryBackoffMs() == 0 && retryBackoff.isEmpty()) {
            listing.warn("The group has no retry backoff, so failed records are redelivered immediately."
                    + " Also check its share.isolation.level.");
        }
        sayIfBackoffDiffers(queue, retryBackoff);
    }

    /** The retry backoff is a config of the group, and creating a queue never overwrites it. */
    private void sayIfBackoffDiffers(QueueData queue, Optional<Duration> wanted) {
        if (wanted.isPresent() && wanted.get().toMillis() != queue.retryBackoffMs()) {
            listing.say("The group keeps its retry backoff of " + queue.retryBackoffMs()
                    + " ms. Change it with tidemark groups configure " + Terminal.forShell(queue.groupId())
                    + " tidemark.retry.backoff.ms=" + wanted.get().toMillis());
        }
    }

    /** Returns a sentence if the new queue starts after some of its topic's records, and nothing otherwise. */
    private static List<String> describeSkippedRecords(ApiClient api, QueueData queue) {
        String advice = " To process them, run: tidemark queues seek " + queue.topicName() + " "
                + Terminal.forShell(queue.groupId()) + " --to earliest";
        return TopicLeftovers.unlessRefused("By default, it skips the existing records." + advice, () -> {
            long skipped = countSkippedOffsets(api, queue);
            // Some offsets may have no record, because of compaction or transaction markers.
            return skipped == 0
                    ? List.of()
                    : List.of("It skips up to " + PartitionRange.count(skipped) + " that the topic already had,"
                            + " because it was created without --start earliest." + advice);
        });
    }

    private static long countSkippedOffsets(ApiClient api, QueueData queue) {
        Map<Integer, Long> starts = queue.partitions().stream()
                .collect(Collectors.toMap(QueuePartitionData::partitionId, QueuePartitionData::startOffset));
        return PartitionRange.of(api, queue.topicName(), Optional.empty()).stream()
                .mapToLong(range -> range.sizeBefore(starts.getOrDefault(range.partition(), 0L)))
                .sum();
    }

    @Command(
            description =
                    "receive records from one partition, as a worker does; each call counts as a delivery attempt")
    void receive(
            @Mixin Name name,
            @Option(
                            names = {"-n", "--limit"},
                            paramLabel = "N",
                            defaultValue = "10",
                            description = "maximum number of records (default: 10)")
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
                            description = "how to acknowledge the records after printing them (default:"
                                    + " not at all, so they are redelivered when their lock expires)")
                    Optional<Outcome> then,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            description =
                                    "with --then: the reason for the failure, which is stored in the dead letters")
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
            listing.note(
                    "The queue has more records, but a partition has reached its limit of held and waiting records.");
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
            throw new CommandFailure(
                    "A record is too large for HTTP, so it was delivered without its content. Nothing was accepted.");
        }
        List<AcknowledgementData> all = records.stream()
                .map(record -> record.path("lock").asText())
                .distinct()
                .map(lock -> new AcknowledgementData(
                        lock, AcknowledgementData.Type.valueOf(outcome.name()), Optional.empty(), reason))
                .toList();
        ApiCall call = ApiCall.json(
                "POST", name.path() + "/deliveries:acknowledge", new AcknowledgementBatch(all, Optional.empty()));
        AcknowledgementResults response = api.call(call.repeatable(), AcknowledgementResults.class);
        if (response.results().contains(AcknowledgementResult.LOCK_LOST)) {
            throw new CommandFailure("The lock on some records has expired. They will be delivered again.");
        }
    }

    @Command(description = "reset a queue's offsets to a time; this cancels the locks that workers hold on its records")
    void seek(
            @Mixin Name name,
            @Option(names = "--to", paramLabel = "TIME", required = true, description = SeekTarget.DESCRIPTION)
                    String time,
            @Mixin SeekOptions seek) {
        Function<List<RiskyChange>, ApiCall> call = seek.callToTime(name.path(), time);
        ApiClient api = connection.connect();
        seek.run(
                SeekOptions.allowedBy(time),
                allow -> api.call(call.apply(allow), QueueData.class).moves(),
                "queue",
                listing);
    }

    @Command(
            name = "set-function",
            description = "set the function that a queue invokes, or change individual settings")
    void setFunction(
            @Mixin Name name,
            @Option(
                            names = "--function",
                            paramLabel = "FUNCTION",
                            description = "the ARN of a Lambda function, or a URL for a local server")
                    Optional<String> function,
            @Option(
                            names = "--concurrency",
                            paramLabel = "N",
                            description = "maximum number of concurrent invocations (default: 10)")
                    Optional<Integer> concurrency,
            @Option(
                            names = "--batch-size",
                            paramLabel = "N",
                            description = "maximum number of records per invocation (default: 10)")
                    Optional<Integer> batchSize,
            @Option(
                            names = "--decode",
                            paramLabel = "true|false",
                            arity = "1",
                            description = "decode keys and values that have a schema, and pass them to the"
                                    + " function as JSON")
                    Optional<Boolean> decode) {
        ApiClient api = connection.connect();
        Optional<QueueFunctionData> current =
                Optional.ofNullable(api.get(name.path(), QueueData.class).function());
        NewQueueFunction body = new NewQueueFunction(
                function.or(() -> current.map(QueueFunctionData::function))
                        .orElseThrow(() -> new CommandFailure("Specify the function to invoke with --function.")),
                concurrency.or(() -> current.map(QueueFunctionData::concurrency)),
                batchSize.or(() -> current.map(QueueFunctionData::batchSize)),
                decode.or(() -> current.map(QueueFunctionData::decode)),
                /* startPaused= */ false);
        QueueData queue =
                api.call(ApiCall.json("PUT", name.path() + "/function", body).repeatable(), QueueData.class);
        listing.say(
                pauseOf(queue).isPaused()
                        ? "The function of " + name.group
                                + " is set, and stays paused until you run tidemark queues resume."
                        : "The queue " + name.group + " now invokes the function.");
    }

    @Command(name = "remove-function", description = "stop invoking a queue's function, but keep the queue")
    void removeFunction(@Mixin Name name) {
        connection.connect().bytes(ApiCall.delete(name.path() + "/function"));
        listing.say("The queue " + name.group + " no longer invokes a function.");
    }

    @Command(description = "pause a queue's function, and wait for running invocations to finish")
    void pause(@Mixin Name name) throws InterruptedException {
        ApiClient api = connection.connect();
        Polling.untilLastCall(
                api, name.path(), QueueData.class, control(api, name, "pause"), QueuesCommand::pauseOf, listing);
        listing.say("Paused the function of " + name.group + ".");
    }

    @Command(description = "resume a queue's function, even if it is backing off after a refused invocation")
    void resume(@Mixin Name name) {
        control(connection.connect(), name, "resume");
        listing.say("Resumed the function of " + name.group + ".");
    }

    @Command(description = "send a queue's dead letters to its function again")
    void redrive(@Mixin Name name) {
        QueueData queue = control(connection.connect(), name, "redrive");
        listing.say(queue.warning()
                .orElse("Checking " + queue.deadLetterTopic() + ". The function gets only the dead letters from "
                        + queue.topicName() + " that no earlier redrive has sent, if there are any."
                        + " Run tidemark queues describe to see the progress."));
        listing.say("A redrive does not acknowledge dead letters. They remain available in the queue " + name.group
                + " of " + queue.deadLetterTopic() + ", whose workers would process them again.");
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
        return new Polling.Pause(function.state().is(QueueFunctionData.State.PAUSED), function.isCalling());
    }

    @Command(description = "delete a queue; its records and dead letters are kept")
    void delete(@Mixin Name name) {
        connection.connect().bytes(ApiCall.delete(name.path()));
        listing.say("Deleted the queue " + name.group + ".");
    }

    static String pathOf(String topic, String group) {
        return ApiCall.topicPath(topic) + "/queues/" + ApiCall.encode(group);
    }
}
