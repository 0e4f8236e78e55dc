package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.client.transport.LineWriter;
import io.tidemark.client.transport.LineWriter.Failure;
import io.tidemark.client.transport.LineWriter.Line;
import io.tidemark.client.transport.Problem;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.wire.ProblemData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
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
            "The topic is created if necessary. For a file with its own timestamps, use tidemark load.",
            "",
            "  tidemark write orders '{\"item\":\"tea\"}' --key customer-41 --header source=web",
            "  tidemark write orders --subject orders-value < orders.jsonl",
            "  tidemark write accounts 20 --key ann --if-end 42 --same-key",
            "  tail -F app.log | tidemark write app",
            "  printf 'ann:tea\\nbob:\\n' | tidemark write drinks --key-separator : --tombstone"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class WriteCommand implements Callable<Integer> {
    // Lines without a key change their partition with each request. And these many may be stored although the command
    // fails.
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
            description = "a header for each record. Can be repeated")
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
            description = "write the records atomically, and only if their partition has no record at or"
                    + " after this offset. Otherwise, exit with status 3")
    Optional<Long> ifEnd = Optional.empty();

    @Option(
            names = "--same-key",
            description = "with --if-end, only records with one of the keys being written count as a conflict")
    boolean sameKey;

    @Mixin
    ZoneOption times;

    @Mixin
    ConnectionOptions connection;

    private final List<Line> waiting = new ArrayList<>();
    private ApiClient api;
    private LineWriter writer;
    private long waitingBytes;
    private Progress progress;
    private volatile boolean isStopped;

    /** All lines up to this one are stored, and none after {@link #lastPossible}. A shutdown hook reads both. */
    private volatile long written;

    private volatile long lastPossible;

    @Override
    public Integer call() {
        format.validate(spec.commandLine(), !words.isEmpty());
        if (sameKey && ifEnd.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--same-key requires --if-end");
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
        api = connection.connect().patientAfterContact();
        writer = new LineWriter(api, ApiCall.topicPath(topic), this::warn);
        if (format.tombstone) {
            warn("a tombstone is written to only one partition."
                    + " \"tidemark erase\" finds all partitions that have the key.");
        }
        progress = new Progress(spec.commandLine().getErr());
        Thread onStop = new Thread(this::stop, "count");
        Runtime.getRuntime().addShutdownHook(onStop);
        try {
            if (readsLines()) {
                writeLines(record);
            } else {
                add(record, Bytes.utf8(String.join(" ", words)));
            }
            return ifEnd.isPresent() ? sendOnCondition(ifEnd.get()) : sendRest();
        } catch (CommandFailure e) {
            throw count().isEmpty()
                    ? e
                    : new CommandFailure((e.getMessage() + e.hint()).replaceFirst("(?<![.?])$", ".") + count());
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(onStop);
            } catch (IllegalStateException processIsEnding) {
                // The hook prints the count.
            }
        }
    }

    /** After a signal, waits up to 5 seconds for the answer that makes the count exact. */
    private void stop() {
        isStopped = true;
        for (int i = 0; i < 500 && lastPossible > written; i++) {
            LockSupport.parkNanos(10_000_000);
        }
        progress.clear();
        warn("Stopped." + count());
    }

    /** A count that is not exact has other words, so that a script cannot take it for an exact one. */
    private String count() {
        long certain = written;
        long last = lastPossible;
        if (!readsLines()) {
            return certain > 0 ? " The record is stored." : last > 0 ? " The record may be stored." : "";
        }
        String open = last == certain + 1 ? "Line " + last : "Lines " + (certain + 1) + " to " + last;
        return last <= certain
                ? " Lines written: " + certain + "."
                : " Lines written for certain: " + certain + ". " + open + " may be stored too.";
    }

    private int sendRest() {
        send();
        if (written == 0) {
            requireNoValueReadAsOption();
        }
        Output.of(spec).println(summary());
        return ExitCode.OK;
    }

    /** A VALUE such as -Keep is read as the option -K, and the command then finds no input. */
    private void requireNoValueReadAsOption() {
        List<String> suspects = new ArrayList<>();
        headers.forEach(header -> suspects.add("-H" + header));
        format.key.ifPresent(key -> suspects.add("-k" + key));
        // -K: is a usual way to give a separator, but -Keep is a word.
        format.separator.filter(text -> text.matches("(?sU)\\w.*")).ifPresent(text -> suspects.add("-K" + text));
        for (String word : suspects) {
            if (spec.commandLine().getParseResult().originalArgs().contains(word)) {
                throw new ParameterException(
                        spec.commandLine(),
                        word + " was interpreted as an option, and the input is empty."
                                + " Put -- before a VALUE that begins with -");
            }
        }
    }

    private String summary() {
        return "Wrote " + written + (written == 1 ? " record" : " records") + " to " + topic + ".";
    }

    private boolean readsLines() {
        return words.isEmpty() && !format.needsNoInput();
    }

    private String position(long number) {
        return readsLines() ? "line " + number : "The record";
    }

    /** Sends what it has whenever the input pauses, so that a slow stream is not held back. */
    private void writeLines(ObjectNode record) {
        InputLines lines = new InputLines(System.in);
        try {
            for (Optional<Bytes> line = lines.next(); line.isPresent(); line = lines.next()) {
                add(record, line.get());
                if (!lines.isReady()) {
                    send();
                    progress.clear();
                } else {
                    progress.show(() -> "written: " + written);
                }
            }
        } catch (IOException e) {
            throw new CommandFailure("Standard input cannot be read: " + e.getMessage());
        } finally {
            progress.clear();
        }
    }

    private void add(ObjectNode record, Bytes content) {
        long number = written + waiting.size() + 1;
        try {
            format.putInto(record, content, position(number));
        } catch (CommandFailure e) {
            // The user can then go on with this line.
            send();
            throw e;
        }
        ifEnd.ifPresent(_ -> record.put("id", Long.toString(number)));
        String json = record.toString();
        long size = waitingBytes + json.length();
        if (ifEnd.isPresent() && (number > HttpLimits.MAX_BATCH_ENTRIES || size > HttpLimits.MAX_CARRIED_BYTES)) {
            throw new CommandFailure("With --if-end, all records are sent in one request, which is limited to "
                    + HttpLimits.MAX_BATCH_ENTRIES + " records and " + HttpLimits.MAX_CARRIED_BYTES + " bytes.");
        }
        if (waiting.size() == MAX_REQUEST_RECORDS || size > MAX_REQUEST_BYTES) {
            send();
        }
        waiting.add(new Line(number, () -> json, json.length()));
        waitingBytes += json.length();
    }

    /** Stores the waiting records, unless they must all be one request. */
    private void send() {
        if (ifEnd.isPresent()) {
            return;
        }
        List<Failure> failures = store(() -> writer.storeAll(waiting));
        if (!failures.isEmpty()) {
            throw explain(failures);
        }
        waiting.clear();
        waitingBytes = 0;
    }

    private int sendOnCondition(long endOffset) {
        if (waiting.isEmpty()) {
            throw new CommandFailure("Standard input has no record to write.");
        }
        ObjectNode condition = JsonNodeFactory.instance.objectNode();
        condition.put("scope", sameKey ? "key" : "partition").put("end_offset", endOffset);
        List<String> entries = waiting.stream().map(Line::json).toList();
        List<Failure> failures = store(() -> writer.storeTogether(waiting, entries, condition));
        if (!failures.isEmpty()) {
            Problem problem = failures.get(0).problem();
            if (!problem.isConflict()) {
                String lead = problem.mayHaveApplied() ? "" : "Nothing was stored: ";
                throw failures.get(0).thrown().orElse(new CommandFailure(lead + problem.message()));
            }
            warn(problem.message());
            return CONFLICT;
        }
        JsonNode last = writer.lastReport();
        Output.of(spec)
                .println(summary() + " The next offset in partition " + last.path("partition_id") + " is "
                        + (last.path("offset").asLong() + 1) + ".");
        return ExitCode.OK;
    }

    /** Creates a topic that is missing. Only the offset 0 of {@code --if-end} can be meant for such a topic. */
    private List<Failure> store(Supplier<List<Failure>> attempt) {
        List<Failure> failures = counted(attempt);
        boolean isMissing =
                !failures.isEmpty() && failures.get(0).problem().kafkaError().equals("UNKNOWN_TOPIC_OR_PARTITION");
        if (!isMissing || written != 0 || ifEnd.orElse(0L) != 0) {
            return failures;
        }
        boolean isCreated = createTopic();
        if (!isCreated) {
            return failures;
        }
        return counted(attempt);
    }

    /** Sends the waiting lines, and notes which of them are stored. */
    private List<Failure> counted(Supplier<List<Failure>> attempt) {
        long end = written + waiting.size();
        lastPossible = end;
        while (isStopped) {
            // The count at a signal must stay true until the process has ended.
            lastPossible = written;
            LockSupport.park();
        }
        List<Failure> failures = attempt.get();
        LongStream failed = failures.stream().mapToLong(each -> each.line().number());
        written = failed.min().orElse(end + 1) - 1;
        boolean isKnown = failures.stream().noneMatch(each -> each.problem().mayHaveApplied());
        lastPossible = isKnown && failures.size() == end - written ? written : end;
        return failures;
    }

    private boolean createTopic() {
        String hint = api.hints().newTopic(topic);
        boolean isNew = api.createTopic(topic, Optional.empty(), Map.of());
        if (isNew) {
            Output.of(spec).println("Created the topic " + topic + ".");
            if (!hint.isEmpty()) {
                warn("the topic " + topic + " is new." + hint);
            }
        }
        return isNew;
    }

    /** A record that does not fit its schema refuses its whole request, which names it by its position there. */
    private RuntimeException explain(List<Failure> failures) {
        Failure cause = failures.get(0);
        if (cause.problem().mayHaveApplied()) {
            String lead = "The outcome of the first attempt is unknown, and a retry was rejected: ";
            return new CommandFailure((cause.problem().status() / 100 == 4 ? lead : "")
                    + cause.problem().message());
        }
        ProblemData error = cause.problem().body();
        String reason = error.reason().orElse(cause.problem().message());
        if (cause.problem().code() == SchemaError.NO_SUBJECT.code()
                && !format.subjects().isEmpty()) {
            return new CommandFailure(reason
                    + format.subjects().stream().map(api.hints()::subject).collect(Collectors.joining()));
        }
        if (cause.thrown().isPresent() && (format.subjects().isEmpty() || !cause.blamesARecord())) {
            return cause.thrown().get();
        }
        String field = error.reason().isPresent() ? error.field().orElse("") + ": " : "";
        return new CommandFailure(position(cause.line().number()) + " was rejected: " + field + reason);
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println("tidemark: " + Terminal.safe(warning));
    }
}
