package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine;

/** Runs {@code load} against a real server, with a topic, files and a clock that the test controls. */
final class LoadRig {
    private final URI server;
    private final ApiClient api;
    private final Path directory;
    private final String topic = UUID.randomUUID().toString();
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
    private boolean isEarlierRelease;

    /** A file operation. */
    interface Change {
        void run() throws IOException;
    }

    /** With so small batches, a load of a few dozen lines needs several requests for each partition. */
    LoadRig(URI server, Path parent, int partitions) {
        this.server = server;
        this.api = CommandLine.populateCommand(new ConnectionOptions(), "--url", server.toString())
                .connect();
        this.directory = parent.resolve(topic);
        io(() -> Files.createDirectory(directory));
        api.createTopic(topic, Optional.of(partitions), Map.of("retention.ms", "-1", "max.message.bytes", "2500"));
    }

    static void io(Change change) {
        try {
            change.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ApiClient api() {
        return api;
    }

    String topic() {
        return topic;
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    void pass(Duration time) {
        now.updateAndGet(before -> before.plus(time));
    }

    void append(String name, String text) {
        append(name, text.getBytes(UTF_8));
    }

    void append(String name, byte[] bytes) {
        io(() -> Files.write(path(name), bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        touch(name);
    }

    /** Keeps the file, and gives it other content. */
    void overwrite(String name, String text) {
        io(() -> Files.writeString(path(name), text));
        touch(name);
    }

    void rename(String from, String to) {
        io(() -> Files.move(path(from), path(to)));
    }

    void copy(String from, String to) {
        io(() -> Files.copy(path(from), path(to)));
        touch(to);
    }

    /** Works like the program gzip. */
    void gzip(String name) {
        io(() -> {
            try (OutputStream packed = new GZIPOutputStream(Files.newOutputStream(path(name + ".gz")))) {
                Files.copy(path(name), packed);
            }
            Files.setLastModifiedTime(path(name + ".gz"), Files.getLastModifiedTime(path(name)));
            Files.delete(path(name));
        });
    }

    private void touch(String name) {
        pass(Duration.ofMillis(1));
        io(() -> Files.setLastModifiedTime(path(name), FileTime.from(now.get())));
    }

    /** Loads files. An argument that does not begin with a minus is the name of one. */
    CommandResult load(String... arguments) {
        return run(server.toString(), _ -> true, arguments);
    }

    /** Loads a log as release 0.5.0 reads its JSON objects, an export with its aborted records, or joined files unchanged. */
    void loadAsEarlierReleases(String... arguments) {
        isEarlierRelease = true;
        assertThat(load(arguments).status()).isZero();
        isEarlierRelease = false;
    }

    /** Loads files through a proxy. If a request fails, all later ones do, as if the process had died there. */
    CommandResult load(IntFunction<Fate> fates, String... arguments) {
        return run(fates, _ -> true, arguments);
    }

    /** Loads files, and returns how many bytes the server has sent for that. */
    long bytesForLoad(String... arguments) throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(server.toString(), _ -> Fate.FORWARD)) {
            assertThat(run(proxy.url(), _ -> true, arguments).err()).isEmpty();
            return proxy.answerBytes();
        }
    }

    /** Appends records to the topic of the checkpoints, as many other loads do over time. */
    void addCheckpoints(List<String> checkpoints) {
        api.createTopic(LoadCheckpoints.TOPIC, Optional.of(1), Map.of("retention.ms", "-1"));
        for (int i = 0; i < checkpoints.size(); i += 500) {
            api.bytes(PartitionWriter.append(
                    ApiCall.topicPath(LoadCheckpoints.TOPIC) + "/partitions/0/records",
                    checkpoints.stream()
                            .skip(i)
                            .limit(500)
                            .map(checkpoint -> new NewRecord(
                                    System.currentTimeMillis(),
                                    Optional.empty(),
                                    Optional.of(Bytes.utf8(checkpoint)),
                                    List.of()))
                            .toList(),
                    Optional.empty()));
        }
    }

    /** Makes the next start write a summary. */
    void age() {
        addCheckpoints(Collections.nCopies(2_000, "{}"));
    }

    /** Follows a file. At each pause, the test gets its number, from 1 on, and returns false to kill the command. */
    CommandResult follow(IntPredicate pauses, String... arguments) {
        return run(
                server.toString(),
                pauses,
                Stream.concat(Stream.of(arguments), Stream.of("--follow")).toArray(String[]::new));
    }

    CommandResult follow(IntFunction<Fate> fates, IntPredicate pauses, String name) {
        return run(fates, pauses, name, "--follow");
    }

    private CommandResult run(IntFunction<Fate> fates, IntPredicate pauses, String... arguments) {
        AtomicReference<Fate> last = new AtomicReference<>(Fate.FORWARD);
        IntFunction<Fate> untilDeath = number -> {
            boolean isDead = last.get() == Fate.FAIL_BEFORE || last.get() == Fate.FAIL_AFTER;
            last.set(isDead ? Fate.FAIL_BEFORE : fates.apply(number));
            return last.get();
        };
        try (UnreliableProxy proxy = new UnreliableProxy(server.toString(), untilDeath)) {
            return run(proxy.url(), pauses, arguments);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CommandResult run(String url, IntPredicate pauses, String... arguments) {
        AtomicInteger pauseCount = new AtomicInteger();
        InstantSource time = now::get;
        LoadCommand command = new LoadCommand(new LoadClock(time.withZone(ZoneOffset.UTC), pause -> {
            pass(pause);
            if (!pauses.test(pauseCount.incrementAndGet())) {
                throw new CommandFailure("killed");
            }
        }));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .parseArgs(Stream.concat(
                                Stream.of("--url", url, topic),
                                Stream.of(arguments)
                                        .map(word -> word.startsWith("-")
                                                ? word
                                                : path(word).toString()))
                        .toArray(String[]::new));
        if (isEarlierRelease) {
            command.input = command.input.asEarlierReleases().get(0).withUnfiltered(Long.MAX_VALUE);
        }
        try {
            return new CommandResult(command.call(), out.toString(), err.toString());
        } catch (CommandFailure e) {
            return new CommandResult(1, out.toString(), err + e.getMessage());
        }
    }

    /** Returns the records of the topic, one partition after the other. */
    List<JsonNode> records() {
        List<JsonNode> records = new ArrayList<>();
        String path = ApiCall.topicPath(topic) + "/records?order=partition&value_format=string";
        for (String query = ""; ; ) {
            JsonNode page = api.json(ApiCall.get(path + query));
            page.path("data").forEach(records::add);
            if (!page.has("next_page_token")) {
                return records;
            }
            query = "&page_token=" + ApiCall.encode(page.path("next_page_token").asText());
        }
    }

    List<String> values() {
        return records().stream()
                .map(record -> record.at("/value/data").asText())
                .toList();
    }
}
