package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.record.Bytes;
import io.tidemark.schemas.format.SchemaError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark write}: appends one value, or the lines of standard input. */
@Command(
        name = "write",
        description = "write a value, or one record for each line of standard input",
        footer = {
            "It creates the topic if necessary. For a file with its own times, use tidemark load.",
            "",
            "  tidemark write orders '{\"item\":\"tea\"}' --key customer-41 --header source=web",
            "  tidemark write orders --subject orders-value < orders.jsonl",
            "  tidemark write accounts 20 --key ann --if-end 42 --same-key",
            "  tail -F app.log | tidemark write app",
            "  printf 'ann:tea\\nbob:\\n' | tidemark write drinks --key-separator : --tombstone"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class WriteCommand implements Callable<Integer> {
    private static final int MAX_REQUEST_RECORDS = 2_000;
    private static final int MAX_REQUEST_BYTES = 500_000;

    /** The exit status if a record counts against {@code --if-end}. A script then reads and decides again. */
    private static final int CONFLICT = 3;

    @Spec
    CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic to write to")
    String topic;

    @Parameters(index = "1..*", paramLabel = "VALUE", description = "the value; several words are joined with spaces")
    List<String> words = new ArrayList<>();

    @Mixin
    LineFormat format;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=TEXT",
            description = "a header of each record; may be repeated")
    List<String> headers = new ArrayList<>();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "the partition (default: by key, or any)")
    Optional<Integer> partition = Optional.empty();

    @Option(names = "--time", paramLabel = "TIME", description = "the timestamp of each record (default: now)")
    Optional<String> time = Optional.empty();

    @Option(
            names = "--if-end",
            paramLabel = "OFFSET",
            description =
                    "write all records or none, and only if their partition has no record at or after this offset."
                            + " Otherwise the exit status is 3")
    Optional<Long> ifEnd = Optional.empty();

    @Option(names = "--same-key", description = "with --if-end: only records with a key of this write count")
    boolean sameKey;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    private final List<String> waiting = new ArrayList<>();
    private Optional<ConditionalWrite> conditional = Optional.empty();
    private boolean hasWarned;
    private long waitingBytes;
    private long written;

    @Override
    public Integer call() {
        format.validate(spec.commandLine(), !words.isEmpty());
        if (sameKey && ifEnd.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--same-key needs --if-end");
        }
        if (ifEnd.orElse(0L) < 0) {
            throw new ParameterException(spec.commandLine(), "--if-end cannot be negative");
        }
        ObjectNode record = JsonNodeFactory.instance.objectNode();
        for (String header : headers) {
            // rpk has a colon.
            String[] parts = header.split(header.contains("=") ? "=" : ":", 2);
            if (parts.length < 2) {
                throw new ParameterException(spec.commandLine(), "--header " + header + " is not NAME=TEXT");
            }
            record.withArray("headers").addObject().put("name", parts[0]).put("text", parts[1]);
        }
        partition.ifPresent(number -> record.put("partition_id", number));
        time.ifPresent(
                text -> record.put("timestamp", times.parse("--time", text).toString()));
        ApiClient api = connection.connect();
        if (format.tombstone) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "tidemark: a tombstone reaches one partition. \"tidemark erase\" finds all that have the key.");
        }
        conditional = ifEnd.map(offset -> new ConditionalWrite(api, topic, offset, sameKey));
        if (readsLines()) {
            writeLines(api, record);
        } else {
            add(api, record, Bytes.utf8(String.join(" ", words)));
        }
        if (conditional.isPresent()) {
            return sendOnCondition(api, conditional.get());
        }
        send(api);
        Output.of(spec).println(summary());
        return ExitCode.OK;
    }

    private String summary() {
        return "Wrote " + written + (written == 1 ? " record" : " records") + " to " + topic + ".";
    }

    private int sendOnCondition(ApiClient api, ConditionalWrite write) {
        JsonNode stored;
        try {
            stored = write.send(() -> createTopic(api));
        } catch (ApiRefusal e) {
            if (e.status() != 412) {
                throw e;
            }
            warn(String.valueOf(e.getMessage()));
            return CONFLICT;
        }
        stored.findValuesAsText("warning").stream().findFirst().ifPresent(this::warn);
        written = stored.size();
        JsonNode last = stored.path(stored.size() - 1);
        Output.of(spec)
                .println(summary() + " The next offset in partition " + last.path("partition_id") + " is "
                        + (last.path("offset").asLong() + 1) + ".");
        return ExitCode.OK;
    }

    private boolean readsLines() {
        return words.isEmpty() && !format.needsNoInput();
    }

    private String place(long number) {
        return readsLines() ? "line " + number : "The record";
    }

    /** Sends what it has whenever the input pauses, so that a slow stream is not held back. */
    private void writeLines(ApiClient api, ObjectNode record) {
        InputLines lines = new InputLines(System.in);
        try (Progress progress = new Progress(spec.commandLine().getErr())) {
            for (Optional<Bytes> line = lines.next(); line.isPresent(); line = lines.next()) {
                add(api, record, line.get());
                if (!lines.isReady()) {
                    send(api);
                    progress.clear();
                } else {
                    progress.show(() -> "written: " + written);
                }
            }
        } catch (IOException e) {
            throw new CommandFailure("Standard input cannot be read: " + e.getMessage());
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    (e.getMessage() + e.hint()).replaceFirst("(?<![.?])$", ".") + " Lines written: " + written + ".");
        }
    }

    private void add(ApiClient api, ObjectNode record, Bytes line) {
        if (conditional.isPresent()) {
            format.putInto(record, line, place(conditional.get().size() + 1L));
            conditional.get().add(record);
            return;
        }
        try {
            format.putInto(record, line, place(written + waiting.size() + 1));
        } catch (CommandFailure e) {
            // The user can then go on with this line.
            send(api);
            throw e;
        }
        String json = record.toString();
        if (waiting.size() == MAX_REQUEST_RECORDS || waitingBytes + json.length() > MAX_REQUEST_BYTES) {
            send(api);
        }
        waiting.add(json);
        waitingBytes += json.length();
    }

    private void send(ApiClient api) {
        if (!waiting.isEmpty()) {
            send(api, waiting);
        }
        waiting.clear();
        waitingBytes = 0;
    }

    private void send(ApiClient api, List<String> records) {
        // With the key, the request stores all of its records or none, and can be repeated.
        Map<String, String> requestHeaders = Map.of(
                "Content-Type",
                "application/json",
                "Idempotency-Key",
                UUID.randomUUID().toString());
        ApiCall call = new ApiCall(
                "POST",
                ApiCall.topicPath(topic) + "/records",
                requestHeaders,
                Bytes.utf8(String.join("\n", records)),
                true);
        List<JsonNode> results = post(api, call, records.size());
        if (written == 0
                && results.get(0).path("kafka_error").asText().equals("UNKNOWN_TOPIC_OR_PARTITION")
                && createTopic(api)) {
            results = post(api, call, records.size());
        }
        if (records.size() > 1
                && results.stream()
                        .allMatch(result -> result.path("error_code").asText().startsWith("4"))) {
            // Nothing was stored. Smaller requests fit a small max.message.bytes, or find the line that is the cause.
            send(api, records.subList(0, records.size() / 2));
            send(api, records.subList(records.size() / 2, records.size()));
            return;
        }
        requireStored(results);
        results.stream()
                .flatMap(result -> Stream.ofNullable(result.path("warning").textValue()))
                .filter(warning -> !hasWarned)
                .findFirst()
                .ifPresent(this::warn);
        written += records.size();
    }

    private void warn(String warning) {
        hasWarned = true;
        spec.commandLine().getErr().println("tidemark: " + Terminal.safe(warning));
    }

    /** Returns the results of the records. A record that does not fit its schema refuses them all, with one result. */
    private List<JsonNode> post(ApiClient api, ApiCall call, int count) {
        try {
            return Bytes.wrap(api.reports(call, count))
                    .utf8()
                    .lines()
                    .map(line -> api.parse(line.getBytes(StandardCharsets.UTF_8)))
                    .toList();
        } catch (ApiRefusal e) {
            if (format.subjects().isEmpty()) {
                throw e;
            }
            String cause = String.valueOf(e.getMessage()).replaceFirst("^Record \\d+, ", "");
            if (e.status() == 400 || e.status() == 413) {
                return List.of(JsonNodeFactory.instance
                        .objectNode()
                        .put("error_code", e.status())
                        .put("message", cause));
            }
            if (e.is(SchemaError.NO_SUBJECT)) {
                throw new CommandFailure(cause.replaceFirst("^\\w+: ", "")
                        + format.subjects().stream().map(api.hints()::subject).collect(Collectors.joining()));
            }
            throw e;
        }
    }

    private boolean createTopic(ApiClient api) {
        String hint = api.hints().newTopic(topic);
        boolean isNew = api.createTopic(topic, Optional.empty(), Map.of());
        if (isNew) {
            Output.of(spec).println("Created the topic " + topic + ".");
            if (!hint.isEmpty()) {
                spec.commandLine().getErr().println("tidemark: the topic " + topic + " is new." + hint);
            }
        }
        return isNew;
    }

    /** The other records of a refused request have an error too. The message names the record that is the cause. */
    private void requireStored(List<JsonNode> results) {
        Optional<Integer> refused = IntStream.range(0, results.size())
                .filter(i -> results.get(i).path("error_code").asInt() != 200)
                .boxed()
                .min(Comparator.comparing(
                        i -> results.get(i).path("kafka_error").asText().equals("OPERATION_NOT_ATTEMPTED")));
        if (refused.isPresent()) {
            throw new CommandFailure(place(written + refused.get() + 1) + " was refused: "
                    + results.get(refused.get()).path("message").asText());
        }
    }
}
